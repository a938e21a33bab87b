// Package main puts the everyday load of a Kubernetes control plane on a store. It reads a setting
// and then commands from standard input, and answers each command with a line of JSON. Its watches
// stay open between the commands. A failed write or watch ends the program.
package main

import (
	"context"
	crypto "crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

const (
	// Each kind of object has a watch, but only the busy kinds are written.
	kinds       = 100
	busyKinds   = 9
	objects     = 1000
	bytesMin    = 1000
	bytesMax    = 10000
	callTimeout = 30 * time.Second
)

// command makes Writes writes one after the other, and then Rate writes a second for Seconds.
type command struct {
	Writes, Rate, Seconds int
}

// result has the latencies of one command, and the counts since the program's start.
type result struct {
	LatenciesMs []float64 `json:"latenciesMs"`
	Writes      int64     `json:"writes"`
	Events      int64     `json:"events"`
}

type object struct {
	key      []byte
	bytes    int
	revision int64
	members  []pb.KVClient
}

type load struct {
	writes, events atomic.Int64
	mutex          sync.Mutex
	// free has the objects that are not being written, so that no comparison needs to fail.
	free        []*object
	turn        int
	latenciesMs []float64
}

func check(err error, what string) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s failed: %v\n", what, err)
		os.Exit(1)
	}
}

// limitTime ends the program unless the timer is stopped in time.
func limitTime(what string) *time.Timer {
	return time.AfterFunc(callTimeout, func() { check(context.DeadlineExceeded, what) })
}

func connect(endpoint string) *grpc.ClientConn {
	security := insecure.NewCredentials()
	address, hasTLS := strings.CutPrefix(strings.TrimPrefix(endpoint, "http://"), "https://")
	if hasTLS {
		security = credentials.NewTLS(nil)
	}
	connection, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(security))
	check(err, "connecting")
	return connection
}

func (l *load) watch(connection *grpc.ClientConn, key, end []byte) {
	stream, err := pb.NewWatchClient(connection).Watch(context.Background())
	check(err, "opening a watch stream")
	create := &pb.WatchCreateRequest{Key: key, RangeEnd: end, PrevKv: true, ProgressNotify: true}
	request := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
	check(stream.Send(request), "creating a watch")
	receive := func() {
		response, err := stream.Recv()
		if response.GetCanceled() {
			err = fmt.Errorf("the server cancelled it: %s", response.CancelReason)
		}
		check(err, "a watch")
		l.events.Add(int64(len(response.Events)))
	}
	receive()
	go func() {
		for {
			receive()
		}
	}()
}

// open lists and watches a kind. As in kube-apiserver, each kind has connections of its own.
func (l *load) open(kind int, endpoints []string) {
	defer limitTime("listing and watching").Stop()
	prefix := fmt.Sprintf("/registry/kind-%d/", kind)
	start, end := []byte(prefix), []byte(clientv3.GetPrefixRangeEnd(prefix))
	var members []pb.KVClient
	// The objects exist already if the store was preheated.
	revisions := map[string]int64{}
	for at, endpoint := range endpoints {
		// gRPC opens a connection only when it is first used.
		connection := connect(endpoint)
		members = append(members, pb.NewKVClient(connection))
		if at == kind%len(endpoints) {
			list, err := members[at].Range(context.Background(), &pb.RangeRequest{Key: start, RangeEnd: end, KeysOnly: true})
			check(err, "a list")
			for _, stored := range list.Kvs {
				revisions[string(stored.Key)] = stored.ModRevision
			}
			l.watch(connection, start, end)
		}
	}
	for number := kind; kind < busyKinds && number < objects; number += busyKinds {
		key := fmt.Sprintf("%sdefault/object-%d", prefix, number)
		bytes := bytesMin + number*(bytesMax-bytesMin)/objects
		l.free = append(l.free, &object{[]byte(key), bytes, revisions[key], members})
	}
}

// take reserves a random object, and chooses the member whose turn it is.
func (l *load) take() (*object, pb.KVClient) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if len(l.free) == 0 {
		check(fmt.Errorf("%d writes are waiting for the store", objects), "keeping the rate")
	}
	at, last := rand.N(len(l.free)), len(l.free)-1
	taken := l.free[at]
	l.free[at] = l.free[last]
	l.free = l.free[:last]
	l.turn++
	return taken, taken.members[l.turn%len(taken.members)]
}

func (l *load) write() {
	defer limitTime("a write").Stop()
	o, member := l.take()
	put := &pb.PutRequest{Key: o.key, Value: make([]byte, o.bytes)}
	crypto.Read(put.Value) // This never fails.
	unchanged := &pb.Compare_ModRevision{ModRevision: o.revision}
	started := time.Now()
	response, err := member.Txn(context.Background(), &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: o.key, Target: pb.Compare_MOD, TargetUnion: unchanged}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: put}}},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: o.key}}}},
	})
	took := time.Since(started)
	if err == nil && !response.Succeeded {
		err = errors.New("the key does not have the revision of its last write")
	}
	check(err, "a write")
	o.revision = response.Header.Revision
	l.writes.Add(1)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.free = append(l.free, o)
	l.latenciesMs = append(l.latenciesMs, 1000*took.Seconds())
}

// arrive begins writes at random times, whether or not earlier writes have been answered.
func (l *load) arrive(rate int, duration time.Duration) {
	var running sync.WaitGroup
	next := time.Now()
	end := next.Add(duration)
	for rate > 0 && next.Before(end) {
		time.Sleep(time.Until(next))
		running.Go(l.write)
		next = next.Add(time.Duration(rand.ExpFloat64() / float64(rate) * float64(time.Second)))
	}
	time.Sleep(time.Until(end))
	running.Wait()
}

func (l *load) run(c command) result {
	l.latenciesMs = []float64{}
	for range c.Writes {
		l.write()
	}
	l.arrive(c.Rate, time.Duration(c.Seconds)*time.Second)
	// An event can arrive after the response to its write. The caller compares the two counts.
	for end := time.Now().Add(callTimeout); l.events.Load() < l.writes.Load() && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
	return result{l.latenciesMs, l.writes.Load(), l.events.Load()}
}

func main() {
	// With more threads, Go's scheduler spins on the cores that the members need.
	runtime.GOMAXPROCS(1)
	// Frequent collections in this program would show in the store's p99.
	debug.SetGCPercent(1000)
	l, input := &load{}, json.NewDecoder(os.Stdin)
	var setting struct{ Endpoints []string }
	check(input.Decode(&setting), "reading the setting")
	for kind := range kinds {
		l.open(kind, setting.Endpoints)
	}
	for {
		var c command
		err := input.Decode(&c)
		if err == io.EOF {
			return
		}
		check(err, "reading a command")
		check(json.NewEncoder(os.Stdout).Encode(l.run(c)), "printing a result")
	}
}
