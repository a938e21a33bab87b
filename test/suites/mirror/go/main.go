// This program reads, writes and watches with etcd's Go client at the addresses in its arguments,
// until its standard input ends. It prints one line of JSON for each call and each watch event, and
// exits with 1 as soon as anything fails.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

type object = map[string]any
type attemptsKey struct{}

var (
	order    atomic.Int64
	stopped  atomic.Bool
	printing sync.Mutex
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func emit(line object) {
	printing.Lock()
	defer printing.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(line))
}

func countAttempt(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if attempts, ok := ctx.Value(attemptsKey{}).(*int); ok {
		*attempts++
	}
	return invoke(ctx, method, request, reply, conn, options...)
}

func work(client *clientv3.Client, worker int) {
	seen := map[string]string{}
	for number := 0; !stopped.Load(); number++ {
		key, value := fmt.Sprint("register/", rand.IntN(3)), fmt.Sprint(worker, "-", number)
		attempts := 0
		ctx := context.WithValue(context.Background(), attemptsKey{}, &attempts)
		input, output := object{"key": key, "value": value}, object{"kind": "done"}
		call := order.Add(1)
		switch rand.IntN(3) {
		case 0:
			response, err := client.Get(ctx, key)
			check(err)
			input["kind"], output = "get", object{"kind": "value", "value": nil}
			for _, record := range response.Kvs {
				seen[key] = string(record.Value)
				output["value"] = seen[key]
			}
		case 1:
			_, err := client.Put(ctx, key, value)
			check(err)
			input["kind"], seen[key] = "put", value
		default:
			isUnchanged := clientv3.Compare(clientv3.Value(key), "=", seen[key])
			response, err := client.Txn(ctx).If(isUnchanged).Then(clientv3.OpPut(key, value)).Commit()
			check(err)
			input["kind"], input["expected"] = "compareAndSwap", seen[key]
			output = object{"kind": "swapped", "succeeded": response.Succeeded}
		}
		emit(object{"call": call, "return": order.Add(1), "input": input, "output": output, "attempts": attempts, "atMs": time.Now().UnixMilli()})
		time.Sleep(20 * time.Millisecond)
	}
}

func main() {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: os.Args[1:],
		Logger:    zap.NewNop(),
		// The default of 100 attempts would be a time limit, which a busy machine can exceed.
		MaxUnaryRetries: 10_000,
		DialOptions:     []grpc.DialOption{grpc.WithChainUnaryInterceptor(countAttempt)},
	})
	check(err)
	ctx := context.Background()
	first, err := client.Put(ctx, "first", "")
	check(err)
	go func() {
		var workers sync.WaitGroup
		for worker := range 4 {
			workers.Go(func() { work(client, worker) })
		}
		_, err := io.Copy(io.Discard, os.Stdin)
		check(err)
		stopped.Store(true)
		workers.Wait()
		_, err = client.Put(ctx, "last", "")
		check(err)
	}()
	for response := range client.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(first.Header.Revision)) {
		check(response.Err())
		for _, event := range response.Events {
			emit(object{"watched": string(event.Kv.Value)})
			if string(event.Kv.Key) == "last" {
				return
			}
		}
	}
	log.Fatal("the watch has ended")
}
