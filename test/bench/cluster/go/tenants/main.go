// Package main replays the model of a control plane (../../tenants/model.ts) for many tenants. It
// reads a setting and then commands from standard input, and answers each command with a line of
// JSON. It uses gRPC without etcd's client around it, which looks the same to a server and leaves
// more CPU to the members.
package main

import (
	"context"
	crypto "crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
)

const (
	workers     = 8
	callTimeout = 30 * time.Second
	warmUpTime  = 20 * time.Second
	bufferBytes = 4096
	putsAtOnce  = 100
	memoryBytes = 3 << 30
	// A get whose response has at most emptyBytes found no key.
	emptyBytes = 40
	// leaseSeconds is the time to live of the key in which an API server keeps its address.
	leaseSeconds = 15
)

type modelCall struct {
	Kind, Key    string
	Count, Bytes int
}

type setting struct {
	Endpoints []string
	Model     struct {
		Seconds, KeepaliveSeconds int
		Stored                    []struct {
			Prefix      string
			Keys, Bytes int
		}
		Connections []struct {
			Watches []string
			Calls   []modelCall
		}
	}
}

type tenant struct {
	Prefix, Certificate, Key string
}

// command adds tenants, makes WarmUpCalls calls without pauses, and then observes for Seconds.
type command struct {
	Add         []tenant
	WarmUpCalls int
	Seconds     int
}

type result struct {
	LatenciesMs   []float64 `json:"latenciesMs"`
	Failures      int       `json:"failures"`
	Events        int       `json:"events"`
	Notifications int       `json:"notifications"`
}

type replay struct {
	setting
	// calls has each call as often as it is made within the model's time.
	calls  []*call
	mutex  sync.Mutex
	result result
}

type connection struct {
	*grpc.ClientConn
	watch   pb.Watch_WatchClient
	sending sync.Mutex
	lease   atomic.Int64
}

type call struct {
	modelCall
	connection   *connection
	connectAgain func() *connection
}

func check(err error, what string) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s failed: %v\n", what, err)
		os.Exit(1)
	}
}

// limitTime ends the program unless the timer is stopped in time.
func limitTime(what string) *time.Timer {
	return time.AfterFunc(2*callTimeout, func() { check(context.DeadlineExceeded, what) })
}

func inParallel(count int, do func(at int)) {
	var running sync.WaitGroup
	for worker := range workers {
		running.Go(func() {
			for at := worker; at < count; at += workers {
				do(at)
			}
		})
	}
	running.Wait()
}

func endOf(prefix string) []byte {
	return []byte(clientv3.GetPrefixRangeEnd(prefix))
}

func put(key string, bytes int, lease int64) *pb.RequestOp {
	request := &pb.PutRequest{Key: []byte(key), Value: make([]byte, bytes), Lease: lease}
	crypto.Read(request.Value) // This never fails.
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: request}}
}

// update has the shape of an API server's update, but its comparison always holds, so that calls
// need not wait for each other.
func (c *call) update(lease int64) *pb.TxnRequest {
	key := []byte(c.Key)
	never := &pb.Compare_ModRevision{ModRevision: 1}
	get := &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}
	return &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: key, Target: pb.Compare_MOD, Result: pb.Compare_NOT_EQUAL, TargetUnion: never}},
		Success: []*pb.RequestOp{put(c.Key, c.Bytes, lease)},
		Failure: []*pb.RequestOp{{Request: get}},
	}
}

func (c *call) send() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	kv, key := pb.NewKVClient(c.connection), []byte(c.Key)
	switch c.Kind {
	case "get":
		_, err = kv.Range(ctx, &pb.RangeRequest{Key: key})
	case "list", "list-keys", "count":
		_, err = kv.Range(ctx, &pb.RangeRequest{
			Key: key, RangeEnd: endOf(c.Key), KeysOnly: c.Kind == "list-keys", CountOnly: c.Kind == "count",
		})
	case "update":
		_, err = kv.Txn(ctx, c.update(0))
	case "leased-update":
		_, err = kv.Txn(ctx, c.update(c.connection.lease.Load()))
	case "LeaseGrant":
		var lease *pb.LeaseGrantResponse
		lease, err = pb.NewLeaseClient(c.connection).LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: leaseSeconds})
		c.connection.lease.Store(lease.GetID())
	case "Status":
		// etcd's client opens a new connection for this call.
		own := c.connectAgain()
		defer own.Close()
		_, err = pb.NewMaintenanceClient(own).Status(ctx, &pb.StatusRequest{})
	case "progress":
		request := &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
		c.connection.sending.Lock()
		defer c.connection.sending.Unlock()
		err = c.connection.watch.Send(&pb.WatchRequest{RequestUnion: request})
	default:
		check(fmt.Errorf("the kind %q is unknown", c.Kind), "replaying a call")
	}
	return err
}

// repeat begins each call at its time, whether or not the previous one has been answered.
func (r *replay) repeat(c *call) {
	period := time.Duration(r.Model.Seconds) * time.Second / time.Duration(c.Count)
	var run func()
	run = func() {
		time.AfterFunc(period, run)
		started := time.Now()
		err := c.send()
		took := time.Since(started)
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if err != nil {
			if r.result.Failures++; r.result.Failures == 1 {
				fmt.Fprintf(os.Stderr, "%s %s failed: %v\n", c.Kind, c.Key, err)
			}
		} else if c.Kind != "progress" {
			// A progress request has no latency here, because nothing waits for its response.
			r.result.LatenciesMs = append(r.result.LatenciesMs, 1000*took.Seconds())
		}
	}
	time.AfterFunc(rand.N(period), run)
}

func receive(stream pb.Watch_WatchClient) *pb.WatchResponse {
	response, err := stream.Recv()
	if response.GetCanceled() {
		err = fmt.Errorf("the server cancelled it: %s", response.CancelReason)
	}
	check(err, "a watch")
	return response
}

func (r *replay) watch(c *connection, prefix string) {
	defer limitTime("creating a watch").Stop()
	stream, err := pb.NewWatchClient(c).Watch(clientv3.WithRequireLeader(context.Background()))
	check(err, "opening a watch stream")
	create := &pb.WatchCreateRequest{Key: []byte(prefix), RangeEnd: endOf(prefix), PrevKv: true, ProgressNotify: true}
	request := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
	check(stream.Send(request), "creating a watch")
	receive(stream)
	c.watch = stream
	go func() {
		for {
			events := len(receive(stream).Events)
			r.mutex.Lock()
			r.result.Events += events
			if events == 0 {
				r.result.Notifications++
			}
			r.mutex.Unlock()
		}
	}()
}

// connect picks a member at random, as a Service of Kubernetes does.
func (r *replay) connect(pair tls.Certificate) *connection {
	// The default key exchange would only make the setup slower.
	config := &tls.Config{Certificates: []tls.Certificate{pair}, CurvePreferences: []tls.CurveID{tls.X25519}}
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(credentials.NewTLS(config)),
		// As in etcd's client, a call waits while a failed handshake is repeated.
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)),
		grpc.WithReadBufferSize(bufferBytes),
		grpc.WithWriteBufferSize(bufferBytes),
	}
	if silence := time.Duration(r.Model.KeepaliveSeconds) * time.Second; silence > 0 {
		options = append(options, grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: silence}))
	}
	client, err := grpc.NewClient("passthrough:///"+r.Endpoints[rand.N(len(r.Endpoints))], options...)
	check(err, "connecting")
	client.Connect()
	return &connection{ClientConn: client}
}

// fill writes the stored keys and those that the calls expect.
func (r *replay) fill(c *connection, prefix string) {
	defer limitTime("writing a tenant's keys").Stop()
	sizes := map[string]int{}
	for _, stored := range r.Model.Stored {
		for at := range stored.Keys {
			sizes[fmt.Sprintf("%s%sobject-%d", prefix, stored.Prefix, at)] = stored.Bytes
		}
	}
	for _, modelled := range r.Model.Connections {
		for _, one := range modelled.Calls {
			if one.Kind == "update" || one.Kind == "get" && one.Bytes > emptyBytes {
				sizes[prefix+one.Key] = one.Bytes
			}
		}
	}
	var puts []*pb.RequestOp
	for key, bytes := range sizes {
		puts = append(puts, put(key, bytes, 0))
	}
	for some := range slices.Chunk(puts, putsAtOnce) {
		_, err := pb.NewKVClient(c).Txn(context.Background(), &pb.TxnRequest{Success: some})
		check(err, "writing a tenant's keys")
	}
}

// open fills a tenant's store, opens its connections and watches, and returns its calls.
func (r *replay) open(t tenant) (calls []*call) {
	pair, err := tls.X509KeyPair([]byte(t.Certificate), []byte(t.Key))
	check(err, "reading a certificate")
	for at, modelled := range r.Model.Connections {
		c := r.connect(pair)
		if at == 0 {
			r.fill(c, t.Prefix)
		}
		for _, prefix := range modelled.Watches {
			r.watch(c, t.Prefix+prefix)
		}
		for _, one := range modelled.Calls {
			one.Key = t.Prefix + one.Key
			calls = append(calls, &call{one, c, func() *connection { return r.connect(pair) }})
		}
	}
	return calls
}

func (r *replay) add(tenants []tenant) {
	added := make([][]*call, len(tenants))
	inParallel(len(tenants), func(at int) { added[at] = r.open(tenants[at]) })
	for _, c := range slices.Concat(added...) {
		r.repeat(c)
		r.calls = append(r.calls, slices.Repeat([]*call{c}, c.Count)...)
	}
}

// warmUp makes calls without pauses. On a slow machine, it stops early.
func (r *replay) warmUp(calls int) {
	started := time.Now()
	inParallel(calls, func(int) {
		if len(r.calls) > 0 && time.Since(started) < warmUpTime {
			check(r.calls[rand.N(len(r.calls))].send(), "warming up")
		}
	})
}

func (r *replay) takeResult() result {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	taken := r.result
	r.result = result{LatenciesMs: []float64{}}
	return taken
}

func (r *replay) run(c command) result {
	if len(c.Add) > 0 {
		debug.SetGCPercent(100)
		r.add(c.Add)
		r.warmUp(c.WarmUpCalls)
		// A collection with thousands of connections would show in the p99, so none follows this one
		// unless the memory reaches its limit.
		runtime.GC()
		debug.SetGCPercent(-1)
	}
	r.takeResult()
	time.Sleep(time.Duration(c.Seconds) * time.Second)
	return r.takeResult()
}

func main() {
	// With more threads, Go's scheduler spins on the cores that the members need.
	runtime.GOMAXPROCS(1)
	debug.SetMemoryLimit(memoryBytes)
	r, input := &replay{}, json.NewDecoder(os.Stdin)
	check(input.Decode(&r.setting), "reading the setting")
	for {
		var c command
		err := input.Decode(&c)
		if err == io.EOF {
			return
		}
		check(err, "reading a command")
		check(json.NewEncoder(os.Stdout).Encode(r.run(c)), "printing a result")
	}
}
