// Package main is the load of programs in Go: etcd's clientv3. Its argument and what it prints are
// those of ../load.ts; the calls are by the rule of ../calls.ts.
package main

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	stride      = 7919
	valuesBytes = 1024 * 1024
	failuresMax = 100
)

// work is described in ../calls.ts.
type work struct {
	Calls           []string
	Known           uint64
	KeysPerCall     uint64
	HasNewKeys      bool
	ValueBytes      uint64
	HasRandomValues bool
	Watches         int
}

type result struct {
	PerSecond        float64 `json:"perSecond"`
	P50Ms            float64 `json:"p50Ms"`
	P99Ms            float64 `json:"p99Ms"`
	Failures         int64   `json:"failures"`
	Sent             uint64  `json:"sent"`
	ClientCPUSeconds float64 `json:"clientCpuSeconds"`
}

func fail(format string, parts ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", parts...)
	os.Exit(1)
}

func key(run uint32, number uint64) string {
	var bytes [8]byte
	binary.BigEndian.PutUint32(bytes[:4], run)
	binary.BigEndian.PutUint32(bytes[4:], uint32(number))
	return string(bytes[:])
}

// callAt says of which kind the call is, and which key is its first one.
func (w *work) callAt(run uint32, number uint64) (string, uint32, uint64) {
	calls := uint64(len(w.Calls))
	kind, round := w.Calls[number%calls], number/calls
	if kind == "put" && w.HasNewKeys && round%2 == 0 {
		return kind, run, number * w.KeysPerCall
	}
	return kind, 0, number * stride % (w.Known - w.KeysPerCall + 1)
}

type load struct {
	Work          work
	Endpoints     []string
	Clients       int
	Connections   int
	Seconds       int
	WarmupSeconds int
	Run           uint32

	values      string
	from, until time.Time
	sent        atomic.Uint64
	failures    atomic.Int64
}

func (l *load) valueAt(number uint64) string {
	start := number * l.Work.ValueBytes % (valuesBytes - l.Work.ValueBytes)
	return l.values[start : start+l.Work.ValueBytes]
}

func (l *load) call(client *clientv3.Client) error {
	number, keys := l.sent.Add(1)-1, l.Work.KeysPerCall
	kind, run, first := l.Work.callAt(l.Run, number)
	switch kind {
	case "put":
		if keys == 1 {
			_, err := client.Put(context.Background(), key(run, first), l.valueAt(number))
			return err
		}
		puts := make([]clientv3.Op, keys)
		for at := range keys {
			puts[at] = clientv3.OpPut(key(run, first+at), l.valueAt(number*keys+at))
		}
		_, err := client.Txn(context.Background()).Then(puts...).Commit()
		return err
	case "get":
		var others []clientv3.OpOption
		if keys > 1 {
			others = []clientv3.OpOption{clientv3.WithRange(key(1, 0)), clientv3.WithLimit(int64(keys))}
		}
		answer, err := client.Get(context.Background(), key(run, first), others...)
		if err == nil && len(answer.Kvs) != int(keys) {
			return fmt.Errorf("%d keys where %d are known", len(answer.Kvs), keys)
		}
		return err
	case "renew":
		_, err := client.KeepAliveOnce(context.Background(), clientv3.LeaseID(first+1))
		return err
	default:
		fail("no call of the kind %q is known", kind)
		return nil
	}
}

// watch returns a function that waits until all watches have received every event.
func (l *load) watch(connections []*clientv3.Client) func() {
	watched := key(0, 0)
	var running sync.WaitGroup
	for at := range l.Work.Watches {
		answers := connections[at%len(connections)].Watch(context.Background(), watched)
		running.Go(func() {
			for answer := range answers {
				if events := answer.Events; len(events) > 0 && events[len(events)-1].Type == clientv3.EventTypeDelete {
					return
				}
			}
			fail("a watch has ended")
		})
	}
	return func() {
		if l.Work.Watches > 0 {
			if _, err := connections[0].Delete(context.Background(), watched); err != nil {
				fail("the watched key cannot be deleted: %v", err)
			}
		}
		running.Wait()
	}
}

// use has one call under way until the time is over, and returns what the measured ones took.
func (l *load) use(client *clientv3.Client) []time.Duration {
	var took []time.Duration
	for {
		started := time.Now()
		if !started.Before(l.until) {
			return took
		}
		err := l.call(client)
		ended := time.Now()
		if err != nil {
			if l.failures.Add(1) > failuresMax {
				fail("more than %d calls failed, the last one with: %v", failuresMax, err)
			}
		} else if !started.Before(l.from) && !ended.After(l.until) {
			took = append(took, ended.Sub(started))
		}
	}
}

func (l *load) useAll(clients int, connections []*clientv3.Client) []time.Duration {
	var running sync.WaitGroup
	each := make([][]time.Duration, clients)
	for at := range clients {
		running.Go(func() { each[at] = l.use(connections[at%len(connections)]) })
	}
	running.Wait()
	return slices.Concat(each...)
}

func quantileMs(sorted []time.Duration, share float64) float64 {
	if len(sorted) == 0 {
		return 0
	}
	at := min(len(sorted)-1, int(float64(len(sorted))*share))
	return float64(sorted[at]) / float64(time.Millisecond)
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		fail("the CPU time cannot be read: %v", err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

func connect(endpoints []string, count int) []*clientv3.Client {
	connections := make([]*clientv3.Client, max(count, len(endpoints)))
	for at := range connections {
		endpoint := endpoints[at%len(endpoints)]
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
		if err != nil {
			fail("%s: %v", endpoint, err)
		}
		connections[at] = client
	}
	return connections
}

func main() {
	l := &load{}
	if len(os.Args) != 2 {
		fail("usage: %s LOAD", os.Args[0])
	}
	if err := json.Unmarshal([]byte(os.Args[1]), l); err != nil {
		fail("the load cannot be read: %v", err)
	}
	l.values = strings.Repeat("v", valuesBytes)
	if l.Work.HasRandomValues {
		random := make([]byte, valuesBytes)
		rand.Read(random) // Never fails.
		l.values = string(random)
	}
	connections := connect(l.Endpoints, l.Connections)
	awaitEvents := l.watch(connections)
	l.from = time.Now().Add(time.Duration(l.WarmupSeconds) * time.Second)
	l.until = l.from.Add(time.Duration(l.Seconds) * time.Second)
	before := cpuSeconds()
	took := l.useAll(l.Clients, connections)
	awaitEvents()
	cpu := cpuSeconds() - before
	slices.Sort(took)
	err := json.NewEncoder(os.Stdout).Encode(result{
		PerSecond:        float64(len(took)) / float64(l.Seconds),
		P50Ms:            quantileMs(took, 0.5),
		P99Ms:            quantileMs(took, 0.99),
		Failures:         l.failures.Load(),
		Sent:             l.sent.Load(),
		ClientCPUSeconds: cpu,
	})
	if err != nil {
		fail("the result cannot be printed: %v", err)
	}
}
