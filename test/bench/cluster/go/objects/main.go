// Package main is one phase of ../../objects.ts: it uses a store as kube-apiserver does.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	prefix      = "/registry/pods/"
	bytesMin    = 10_000
	bytesMax    = 20_000
	pageKeys    = 500
	clients     = 32
	connections = 4
)

type phase struct {
	Name              string
	Endpoint          string
	Objects           int
	Calls             int
	CompactionSeconds int

	text string
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// createText makes what objects are cut from. Like a pod, it compresses to about a third.
func createText() string {
	fields := strings.Fields("metadata spec status containers volumes conditions image labels")
	var text strings.Builder
	for text.Len() < 64<<20 {
		fmt.Fprintf(&text, "%s.%s.%s=%016x,",
			fields[rand.IntN(len(fields))], fields[rand.IntN(len(fields))],
			fields[rand.IntN(len(fields))], rand.Uint64())
	}
	return text.String()
}

func (p *phase) object() string {
	start := rand.IntN(len(p.text) - bytesMax)
	return p.text[start : start+bytesMin+rand.IntN(bytesMax-bytesMin)]
}

func key(number int) string {
	return fmt.Sprintf("%steam-%d/pod-%d", prefix, number%500, number)
}

func (p *phase) call(ctx context.Context, client *clientv3.Client, number int) error {
	name := key(rand.IntN(p.Objects))
	switch p.Name {
	case "fill":
		_, err := client.Put(ctx, key(number), p.object())
		return err
	case "page":
		_, err := client.Get(ctx, name,
			clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix)), clientv3.WithLimit(pageKeys))
		return err
	}
	found, err := client.Get(ctx, name)
	if err != nil {
		return err
	}
	if len(found.Kvs) != 1 || len(found.Kvs[0].Value) < bytesMin {
		return fmt.Errorf("%s is missing or too short", name)
	}
	if p.Name == "update" {
		_, err = client.Txn(ctx).
			If(clientv3.Compare(clientv3.ModRevision(name), "=", found.Kvs[0].ModRevision)).
			Then(clientv3.OpPut(name, p.object())).
			Else(clientv3.OpGet(name)).
			Commit()
	}
	return err
}

// list reads every object at one revision, page by page, and returns the time of each page.
func list(ctx context.Context, client *clientv3.Client, objects int) (tookMs []float64) {
	from, revision, found := prefix, int64(0), 0
	for more := true; more; {
		asked := time.Now()
		page, err := client.Get(ctx, from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix)),
			clientv3.WithLimit(pageKeys), clientv3.WithRev(revision))
		check(err)
		tookMs = append(tookMs, time.Since(asked).Seconds()*1000)
		if revision == 0 {
			revision = page.Header.Revision
		}
		found += len(page.Kvs)
		if more = page.More; more {
			from = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
		}
	}
	if found != objects {
		check(fmt.Errorf("the list has %d objects, not %d", found, objects))
	}
	return tookMs
}

// callAll makes the calls with many clients at once, and returns the time of each call.
func (p *phase) callAll(ctx context.Context, all []*clientv3.Client) []float64 {
	tookMs := make([]float64, p.Calls)
	var sent atomic.Int64
	var running sync.WaitGroup
	for at := range clients {
		running.Go(func() {
			for number := int(sent.Add(1)) - 1; number < p.Calls; number = int(sent.Add(1)) - 1 {
				asked := time.Now()
				check(p.call(ctx, all[at%connections], number))
				tookMs[number] = time.Since(asked).Seconds() * 1000
			}
		})
	}
	running.Wait()
	return tookMs
}

// compact keeps the history of one interval, as kube-apiserver does.
func compact(ctx context.Context, client *clientv3.Client, interval time.Duration) {
	var before int64
	for range time.Tick(interval) {
		now, err := client.Get(ctx, prefix)
		check(err)
		if before > 0 {
			_, err = client.Compact(ctx, before)
			check(err)
		}
		before = now.Header.Revision
	}
}

func main() {
	p := &phase{text: createText()}
	check(json.Unmarshal([]byte(os.Args[1]), p))
	ctx := context.Background()
	var all [connections]*clientv3.Client
	for at := range all {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{p.Endpoint}, Logger: zap.NewNop()})
		check(err)
		all[at] = client
	}
	if p.CompactionSeconds > 0 {
		go compact(ctx, all[0], time.Duration(p.CompactionSeconds)*time.Second)
	}
	var tookMs []float64
	started := time.Now()
	if p.Name == "list" {
		tookMs = list(ctx, all[0], p.Objects)
	} else {
		tookMs = p.callAll(ctx, all[:])
	}
	seconds := time.Since(started).Seconds()
	slices.Sort(tookMs)
	check(json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"perSecond": float64(p.Calls) / seconds,
		"p99Ms":     tookMs[len(tookMs)*99/100],
		"longestMs": tookMs[len(tookMs)-1],
	}))
}
