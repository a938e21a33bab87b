// Package main uses a cluster as programs in Go do: by etcd's clientv3 and the packages beside it.
// Its arguments are the addresses of the members; what it prints is read by ../client-program.ts.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A busy machine answers late, not wrongly.
const hangsAfter = 10 * time.Minute

// call is one row of the table: what is done with the cluster, and what is wrong with the answer.
type call struct {
	name string
	run  func(ctx context.Context, c *clientv3.Client) error
}

// lastingCall goes on while every member is killed once. It calls ready when it is prepared, and
// has from it a channel that is closed when all members are back.
type lastingCall struct {
	name string
	run  func(ctx context.Context, c *clientv3.Client, ready func() <-chan struct{}) error
}

func configuration() clientv3.Config {
	config := clientv3.Config{Endpoints: os.Args[1:], Logger: zap.NewNop()}
	if authority := os.Getenv("ETCDCTL_CACERT"); authority != "" {
		files := transport.TLSInfo{
			TrustedCAFile: authority,
			CertFile:      os.Getenv("ETCDCTL_CERT"),
			KeyFile:       os.Getenv("ETCDCTL_KEY"),
		}
		secured, err := files.ClientConfig()
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		config.TLS = secured
	}
	return config
}

func connect() *clientv3.Client {
	return connectWith(configuration())
}

func connectWith(config clientv3.Config) *clientv3.Client {
	client, err := clientv3.New(config)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return client
}

var output sync.Mutex

func report(name string, err error) {
	output.Lock()
	defer output.Unlock()
	if err == nil {
		fmt.Printf("passed\t%s\n", name)
	} else {
		fmt.Printf("failed\t%s\t%s\n", name, strings.Join(strings.Fields(err.Error()), " "))
	}
}

func try(run func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), hangsAfter)
	defer cancel()
	return run(ctx)
}

func killMembers() {
	output.Lock()
	fmt.Println("kill members")
	output.Unlock()
	if _, err := bufio.NewReader(os.Stdin).ReadString('\n'); err != nil {
		fmt.Fprintln(os.Stderr, "nobody says that the members were killed:", err)
		os.Exit(1)
	}
}

func runLasting(calls []lastingCall) {
	var prepared, running sync.WaitGroup
	killed := make(chan struct{})
	prepared.Add(len(calls))
	for _, each := range calls {
		running.Go(func() {
			// A call that fails before it is ready must not keep the others waiting.
			isReady := sync.OnceFunc(prepared.Done)
			defer isReady()
			client := connect()
			defer client.Close()
			report(each.name, try(func(ctx context.Context) error {
				return each.run(ctx, client, func() <-chan struct{} {
					isReady()
					return killed
				})
			}))
		})
	}
	prepared.Wait()
	killMembers()
	close(killed)
	running.Wait()
}

// mayRepeat tells an election or a lost connection from an answer. The client repeats reads by
// itself, and leaves it to the program whether a write may be done twice.
func mayRepeat(err error) bool {
	var known rpctypes.EtcdError
	if errors.As(err, &known) {
		return known.Code() == codes.Unavailable
	}
	answer, isAnswer := status.FromError(err)
	return isAnswer && (answer.Code() == codes.Unavailable || answer.Code() == codes.Unknown)
}

// answered repeats a request that may be done twice until it is answered.
func answered[T any](ctx context.Context, request func() (T, error)) (T, error) {
	for {
		answer, err := request()
		if err == nil || !mayRepeat(err) {
			return answer, err
		}
		select {
		case <-ctx.Done():
			return answer, fmt.Errorf("no answer in %s; the last error: %w", hangsAfter, err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// done is answered, for what has no answer but an error.
func done(ctx context.Context, request func() error) error {
	_, err := answered(ctx, func() (struct{}, error) { return struct{}{}, request() })
	return err
}

func put(ctx context.Context, c clientv3.KV, key, value string, options ...clientv3.OpOption) error {
	return done(ctx, func() error {
		_, err := c.Put(ctx, key, value, options...)
		return err
	})
}

// expect compares by what is printed, which is also what a person reads in the table.
func expect(what string, found, wanted any) error {
	if fmt.Sprint(found) == fmt.Sprint(wanted) {
		return nil
	}
	return fmt.Errorf("%s: found %v, wanted %v", what, found, wanted)
}

func main() {
	client := connect()
	defer client.Close()
	for _, each := range calls {
		report(each.name, try(func(ctx context.Context) error { return each.run(ctx, client) }))
	}
	runLasting(lastingCalls)
}
