// Package main keeps leases, watches a key and writes it, with the default settings of etcd's
// client. Its arguments are the addresses of the members. It prints "ready" once every member has
// its share of the clients. When its input ends, it prints what they saw, as JSON for ../outcome.ts.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	// Each member starts with this many lease streams, and with as many watches.
	clientsOfMember = 8
	leaseSeconds    = 10
	watchedKey      = "watched"
	// A value does not fit into one packet.
	valueBytes   = 2000
	writeEvery   = 100 * time.Millisecond
	writeTimeout = 5 * time.Second
	reopenAfter  = 100 * time.Millisecond
	// The timeout of the steps before and after the fault.
	patience = time.Minute
)

// sighting says when a client learned of a revision.
type sighting struct {
	Revision int64 `json:"revision"`
	AtMs     int64 `json:"atMs"`
}

type observations struct {
	Leases       int          `json:"leases"`
	LeasesKept   int          `json:"leasesKept"`
	Writes       []sighting   `json:"writes"`
	FailedWrites int          `json:"failedWrites"`
	Watches      [][]sighting `json:"watches"`
	// The time at which the last write was started.
	EndMs int64 `json:"endMs"`
}

var (
	started = time.Now()
	mutex   sync.Mutex
	seen    = observations{Writes: []sighting{}}
)

func sight(revision int64) sighting {
	return sighting{revision, time.Since(started).Milliseconds()}
}

func locked(change func()) {
	mutex.Lock()
	defer mutex.Unlock()
	change()
}

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return value
}

func connect(endpoints ...string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()}))
}

// attach creates clients that know all endpoints until the stream that open starts with one of
// them happens to reach the wanted member. open returns the id of the member that responded.
func attach(member uint64, open func(*clientv3.Client) (uint64, error)) *clientv3.Client {
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
		client := connect(os.Args[1:]...)
		// The balancer uses only the connections that are already established.
		time.Sleep(50 * time.Millisecond)
		if reached, err := open(client); err == nil && reached == member {
			return client
		}
		client.Close()
	}
	return must[*clientv3.Client](nil, fmt.Errorf("no client reached member %x", member))
}

// keepLease returns a function that tells whether both the client and the cluster still have the
// lease. Like concurrency.Session, the client gives a lease up when its channel is closed.
func keepLease(member uint64) (isKept func() bool) {
	var lease clientv3.LeaseID
	var renewals <-chan *clientv3.LeaseKeepAliveResponse
	client := attach(member, func(client *clientv3.Client) (uint64, error) {
		granted, err := client.Grant(client.Ctx(), leaseSeconds)
		if err != nil {
			return 0, err
		}
		lease = granted.ID
		renewals = must(client.KeepAlive(client.Ctx(), lease))
		if first, isOpen := <-renewals; isOpen {
			return first.MemberId, nil
		}
		return 0, errors.New("the lease was never renewed")
	})
	lost, lose := context.WithCancel(context.Background())
	go func() {
		renewed, last := time.Now(), member
		for renewal := range renewals {
			renewed, last = time.Now(), renewal.MemberId
		}
		fmt.Fprintf(os.Stderr, "lease %x is lost; member %x had last renewed it at %s\n",
			lease, last, renewed.UTC().Format("15:04:05.000"))
		lose()
	}()
	return func() bool {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		return must(client.TimeToLive(ctx, lease)).TTL > 0 && lost.Err() == nil
	}
}

// watch records the events of a watch that requires a leader. A watch that ends with "no leader"
// is opened again after its last revision. Any other end leaves it without further events.
func watch(member uint64, events *[]sighting) {
	var responses clientv3.WatchChan
	var revision int64
	ctx := clientv3.WithRequireLeader(context.Background())
	client := attach(member, func(client *clientv3.Client) (uint64, error) {
		responses = client.Watch(ctx, watchedKey, clientv3.WithCreatedNotify())
		created := <-responses
		if !created.Created {
			return 0, errors.New("the watch was not created")
		}
		revision = created.Header.Revision
		return created.Header.MemberId, nil
	})
	go func() {
		for {
			var err error
			for response := range responses {
				err = response.Err()
				for _, event := range response.Events {
					revision = event.Kv.ModRevision
					locked(func() { *events = append(*events, sight(revision)) })
				}
			}
			if !errors.Is(err, rpctypes.ErrNoLeader) {
				fmt.Fprintln(os.Stderr, "a watch has ended:", err)
				return
			}
			time.Sleep(reopenAfter)
			responses = client.Watch(ctx, watchedKey, clientv3.WithRev(revision+1))
		}
	}()
}

// write starts puts at a fixed rate, so that a put which hangs does not hold up the next ones.
func write(stop context.Context) {
	client := connect(os.Args[1:]...)
	var puts sync.WaitGroup
	for ; stop.Err() == nil; time.Sleep(writeEvery) {
		puts.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
			defer cancel()
			response, err := client.Put(ctx, watchedKey, strings.Repeat("x", valueBytes))
			locked(func() {
				if err == nil {
					seen.Writes = append(seen.Writes, sight(response.Header.Revision))
				} else {
					seen.FailedWrites++
				}
			})
		})
	}
	locked(func() { seen.EndMs = time.Since(started).Milliseconds() })
	puts.Wait()
}

func haveWatchesCaughtUp() bool {
	mutex.Lock()
	defer mutex.Unlock()
	for _, events := range seen.Watches {
		for _, written := range seen.Writes {
			if len(events) == 0 || events[len(events)-1].Revision < written.Revision {
				return false
			}
		}
	}
	return true
}

func main() {
	endpoints := os.Args[1:]
	seen.Leases = len(endpoints) * clientsOfMember
	seen.Watches = make([][]sighting, seen.Leases)
	leases := make([]func() bool, seen.Leases)
	var attaching sync.WaitGroup
	for index, endpoint := range endpoints {
		client := connect(endpoint)
		member := must(client.Status(client.Ctx(), endpoint)).Header.MemberId
		client.Close()
		for offset := range clientsOfMember {
			at := index*clientsOfMember + offset
			seen.Watches[at] = []sighting{}
			attaching.Go(func() {
				// A lease is renewed after a third of its TTL. Spreading the clients over that
				// time makes the fault hit some of them just before a renewal.
				time.Sleep(leaseSeconds * time.Second / 3 * time.Duration(offset) / clientsOfMember)
				leases[at] = keepLease(member)
				watch(member, &seen.Watches[at])
			})
		}
	}
	attaching.Wait()

	inputEnded, endInput := context.WithCancel(context.Background())
	go func() {
		time.Sleep(time.Second)
		fmt.Println("ready")
		must(io.Copy(io.Discard, os.Stdin))
		endInput()
	}()
	write(inputEnded)

	for deadline := time.Now().Add(patience); !haveWatchesCaughtUp() && time.Now().Before(deadline); {
		time.Sleep(writeEvery)
	}
	for _, isKept := range leases {
		if isKept() {
			seen.LeasesKept++
		}
	}
	locked(func() { fmt.Println(string(must(json.Marshal(seen)))) })
}
