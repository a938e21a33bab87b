package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"sync"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/client/v3/leasing"
	"go.etcd.io/etcd/client/v3/mirror"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/ordering"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var calls = []call{
	{"get, put and delete", keysAndValues},
	{"an endpoint without a cluster", endpointWithoutCluster},
	{"transactions", transactions},
	{"software transactions that collide", softwareTransactions},
	{"watch: from a revision, filters, previous values", watches},
	{"watch of a compacted revision", compactedWatch},
	{"leases", leases},
	{"namespace", namespaces},
	{"mirror", mirrors},
	{"ordering", orderedReads},
	{"leasing", leasedReads},
	{"naming", names},
	{"the client of Kubernetes", ofKubernetes},
	{"recipes: queue and barrier", recipes},
	{"members, status, hashes, alarms", maintenance},
	{"snapshot", snapshot},
}

// pairs are the keys and values of an answer, in its order.
func pairs(answer *clientv3.GetResponse) []string {
	found := []string{}
	for _, kv := range answer.Kvs {
		found = append(found, fmt.Sprintf("%s=%s", kv.Key, kv.Value))
	}
	return found
}

// endpointWithoutCluster repeats nothing: the client has to go on to the other endpoint by itself.
func endpointWithoutCluster(ctx context.Context, _ *clientv3.Client) error {
	members := configuration()
	members.Endpoints = []string{os.Getenv("NODE_WITHOUT_CLUSTER"), members.Endpoints[0]}
	client, err := clientv3.New(members)
	if err != nil {
		return err
	}
	defer client.Close()
	for number := range 40 {
		if _, err := client.Put(ctx, "elsewhere", strconv.Itoa(number)); err != nil {
			return fmt.Errorf("write %d: %w", number, err)
		}
	}
	return nil
}

func keysAndValues(ctx context.Context, c *clientv3.Client) error {
	for _, key := range []string{"b", "c", "a"} {
		if err := put(ctx, c, "kv/"+key, "old "+key); err != nil {
			return err
		}
	}
	before, err := c.Get(ctx, "kv/a")
	if err != nil {
		return err
	}
	if err := put(ctx, c, "kv/a", "new a"); err != nil {
		return err
	}
	prefix := clientv3.WithPrefix()
	for _, row := range []struct {
		what    string
		options []clientv3.OpOption
		wanted  []string
	}{
		{"a prefix", nil, []string{"kv/a=new a", "kv/b=old b", "kv/c=old c"}},
		{"a limit", []clientv3.OpOption{clientv3.WithLimit(1)}, []string{"kv/a=new a"}},
		{
			"the keys by age",
			[]clientv3.OpOption{
				clientv3.WithSort(clientv3.SortByCreateRevision, clientv3.SortAscend),
				clientv3.WithKeysOnly(),
			},
			[]string{"kv/b=", "kv/c=", "kv/a="},
		},
		{
			"an old revision",
			[]clientv3.OpOption{clientv3.WithRev(before.Header.Revision)},
			[]string{"kv/a=old a", "kv/b=old b", "kv/c=old c"},
		},
	} {
		answer, err := c.Get(ctx, "kv/", append(row.options, prefix)...)
		if err != nil {
			return err
		}
		if err := expect(row.what, pairs(answer), row.wanted); err != nil {
			return err
		}
		if err := expect("the count of "+row.what, answer.Count, 3); err != nil {
			return err
		}
	}
	if err := done(ctx, func() error {
		_, err := c.Delete(ctx, "kv/", prefix)
		return err
	}); err != nil {
		return err
	}
	after, err := c.Get(ctx, "kv/", prefix, clientv3.WithCountOnly())
	if err != nil {
		return err
	}
	return expect("keys after the deletion", after.Count, 0)
}

func transactions(ctx context.Context, c *clientv3.Client) error {
	create := func(value string) (*clientv3.TxnResponse, error) {
		return answered(ctx, func() (*clientv3.TxnResponse, error) {
			return c.Txn(ctx).
				If(clientv3.Compare(clientv3.Version("txn/key"), "=", 0)).
				Then(clientv3.OpPut("txn/key", value), clientv3.OpPut("txn/other", value)).
				Else(clientv3.OpTxn(
					[]clientv3.Cmp{clientv3.Compare(clientv3.Value("txn/key"), "=", "first")},
					[]clientv3.Op{clientv3.OpGet("txn/", clientv3.WithPrefix())},
					nil,
				)).
				Commit()
		})
	}
	// Whether it was this request or the same one before it that created the key is all one.
	if _, err := create("first"); err != nil {
		return err
	}
	second, err := create("second")
	if err != nil {
		return err
	}
	if err := expect("the second creation", second.Succeeded, false); err != nil {
		return err
	}
	inner := second.Responses[0].GetResponseTxn()
	if err := expect("the inner comparison", inner.Succeeded, true); err != nil {
		return err
	}
	found := (*clientv3.GetResponse)(inner.Responses[0].GetResponseRange())
	return expect("the keys", pairs(found), []string{"txn/key=first", "txn/other=first"})
}

func softwareTransactions(ctx context.Context, _ *clientv3.Client) error {
	const counters, countsEach = 3, 10
	failures := make([]error, counters)
	var counting sync.WaitGroup
	for counter := range counters {
		counting.Go(func() {
			client := connect()
			defer client.Close()
			for count := range countsEach {
				// An increment may not be done twice, so it leaves a mark.
				mark := fmt.Sprintf("stm/done/%d/%d", counter, count)
				if failures[counter] = done(ctx, func() error {
					_, err := concurrency.NewSTM(client, func(stm concurrency.STM) error {
						if stm.Get(mark) != "" {
							return nil
						}
						before, _ := strconv.Atoi(stm.Get("stm/count"))
						stm.Put("stm/count", strconv.Itoa(before+1))
						stm.Put(mark, "done")
						return nil
					}, concurrency.WithAbortContext(ctx))
					return err
				}); failures[counter] != nil {
					return
				}
			}
		})
	}
	counting.Wait()
	if err := errors.Join(failures...); err != nil {
		return err
	}
	client := connect()
	defer client.Close()
	answer, err := client.Get(ctx, "stm/count")
	if err != nil {
		return err
	}
	return expect("the count", pairs(answer), []string{"stm/count=30"})
}

// nextEvents waits for so many events of a watch.
func nextEvents(watch clientv3.WatchChan, count int) ([]*clientv3.Event, error) {
	events := []*clientv3.Event{}
	for len(events) < count {
		answer, isOpen := <-watch
		if err := answer.Err(); err != nil {
			return nil, err
		}
		if !isOpen {
			return nil, fmt.Errorf("the watch ended after %d of %d events", len(events), count)
		}
		events = append(events, answer.Events...)
	}
	return events, nil
}

func watches(ctx context.Context, c *clientv3.Client) error {
	start, err := c.Get(ctx, "watch/")
	if err != nil {
		return err
	}
	for _, value := range []string{"1", "2"} {
		if err := put(ctx, c, "watch/key", value); err != nil {
			return err
		}
	}
	if err := done(ctx, func() error {
		_, err := c.Delete(ctx, "watch/key")
		return err
	}); err != nil {
		return err
	}
	deletions, err := nextEvents(c.Watch(ctx, "watch/", clientv3.WithPrefix(), clientv3.WithPrevKV(),
		clientv3.WithFilterPut(), clientv3.WithRev(start.Header.Revision+1)), 1)
	if err != nil {
		return err
	}
	if err := expect("the deletion", deletions[0].Type, clientv3.EventTypeDelete); err != nil {
		return err
	}
	if err := expect("what was deleted", string(deletions[0].PrevKv.Value), "2"); err != nil {
		return err
	}
	current := c.Watch(ctx, "watch/", clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	if created := <-current; !created.Created {
		return fmt.Errorf("the first answer of a watch is %+v", created)
	}
	if err := c.RequestProgress(ctx); err != nil {
		return err
	}
	progress := <-current
	return expect("an answer to a request for progress", progress.IsProgressNotify(), true)
}

func compactedWatch(ctx context.Context, c *clientv3.Client) error {
	if err := put(ctx, c, "compacted", "1"); err != nil {
		return err
	}
	if err := put(ctx, c, "compacted", "2"); err != nil {
		return err
	}
	now, err := c.Get(ctx, "compacted")
	if err != nil {
		return err
	}
	if _, err := answered(ctx, func() (*clientv3.CompactResponse, error) {
		answer, err := c.Compact(ctx, now.Header.Revision)
		if errors.Is(err, rpctypes.ErrCompacted) {
			return answer, nil // by the same request before this one
		}
		return answer, err
	}); err != nil {
		return err
	}
	answer := firstOfWatch(ctx, c)
	for answer.Err() == nil {
		// A member that is behind does not know of the compaction yet, and tells what was there.
		answer = firstOfWatch(ctx, c)
	}
	if err := expect("the error", answer.Err(), rpctypes.ErrCompacted); err != nil {
		return err
	}
	return expect("the compacted revision", answer.CompactRevision, now.Header.Revision)
}

func firstOfWatch(ctx context.Context, c *clientv3.Client) clientv3.WatchResponse {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	return <-c.Watch(watching, "compacted", clientv3.WithRev(1))
}

func leases(ctx context.Context, c *clientv3.Client) error {
	lease, err := answered(ctx, func() (*clientv3.LeaseGrantResponse, error) {
		return c.Grant(ctx, 3600)
	})
	if err != nil {
		return err
	}
	if err := put(ctx, c, "leased", "here", clientv3.WithLease(lease.ID)); err != nil {
		return err
	}
	if _, err := c.KeepAliveOnce(ctx, lease.ID); err != nil {
		return err
	}
	about, err := c.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys())
	if err != nil {
		return err
	}
	if err := expect("its keys", fmt.Sprintf("%s", about.Keys), "[leased]"); err != nil {
		return err
	}
	all, err := c.Leases(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(all.Leases, clientv3.LeaseStatus{ID: lease.ID}) {
		return fmt.Errorf("lease %x is not among %v", lease.ID, all.Leases)
	}
	if err := done(ctx, func() error {
		_, err := c.Revoke(ctx, lease.ID)
		if errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return nil // revoked by the same request before this one
		}
		return err
	}); err != nil {
		return err
	}
	after, err := c.Get(ctx, "leased")
	if err != nil {
		return err
	}
	if err := expect("its key after the revocation", after.Count, 0); err != nil {
		return err
	}
	_, err = c.Put(ctx, "leased", "again", clientv3.WithLease(lease.ID))
	return expect("a put with the revoked lease", err, rpctypes.ErrLeaseNotFound)
}

func namespaces(ctx context.Context, c *clientv3.Client) error {
	space := namespace.NewKV(c, "space/")
	watch := namespace.NewWatcher(c, "space/").Watch(ctx, "key", clientv3.WithCreatedNotify())
	<-watch
	if err := put(ctx, space, "key", "value"); err != nil {
		return err
	}
	events, err := nextEvents(watch, 1)
	if err != nil {
		return err
	}
	if err := expect("the watched key", string(events[0].Kv.Key), "key"); err != nil {
		return err
	}
	outside, err := c.Get(ctx, "space/", clientv3.WithPrefix())
	if err != nil {
		return err
	}
	return expect("the key outside", pairs(outside), []string{"space/key=value"})
}

func mirrors(ctx context.Context, c *clientv3.Client) error {
	if err := put(ctx, c, "mirror/a", "1"); err != nil {
		return err
	}
	syncer := mirror.NewSyncer(c, "mirror/", 0)
	found := []string{}
	base, failures := syncer.SyncBase(ctx)
	for answer := range base {
		found = append(found, pairs(answer)...)
	}
	if err := <-failures; err != nil {
		return err
	}
	if err := expect("the keys", found, []string{"mirror/a=1"}); err != nil {
		return err
	}
	if err := put(ctx, c, "mirror/b", "2"); err != nil {
		return err
	}
	events, err := nextEvents(syncer.SyncUpdates(ctx), 1)
	if err != nil {
		return err
	}
	return expect("the next key", string(events[0].Kv.Key), "mirror/b")
}

func orderedReads(ctx context.Context, c *clientv3.Client) error {
	ordered := ordering.NewKV(c, func(clientv3.Op, clientv3.OpResponse, int64) error {
		return nil // asks again, until a member answers that is as new as the last one
	})
	for value := range 20 {
		if err := put(ctx, c, "ordered", strconv.Itoa(value)); err != nil {
			return err
		}
		if _, err := ordered.Get(ctx, "ordered"); err != nil {
			return err
		}
		answer, err := ordered.Get(ctx, "ordered", clientv3.WithSerializable())
		if err != nil {
			return err
		}
		if err := expect("a read from any member", pairs(answer),
			[]string{fmt.Sprintf("ordered=%d", value)}); err != nil {
			return err
		}
	}
	return nil
}

func leasedReads(ctx context.Context, c *clientv3.Client) error {
	if err := put(ctx, c, "cached", "1"); err != nil {
		return err
	}
	reader, closeReader, err := leasing.NewKV(c, "leasing/")
	if err != nil {
		return err
	}
	defer closeReader()
	writer, closeWriter, err := leasing.NewKV(c, "leasing/")
	if err != nil {
		return err
	}
	defer closeWriter()
	for _, value := range []string{"2", "3"} {
		if _, err := reader.Get(ctx, "cached"); err != nil {
			return err
		}
		if err := put(ctx, writer, "cached", value); err != nil {
			return err
		}
		answer, err := reader.Get(ctx, "cached")
		if err != nil {
			return err
		}
		if err := expect("after a write", pairs(answer), []string{"cached=" + value}); err != nil {
			return err
		}
	}
	return nil
}

func names(ctx context.Context, c *clientv3.Client) error {
	manager, err := endpoints.NewManager(c, "service")
	if err != nil {
		return err
	}
	updates, err := manager.NewWatchChannel(ctx)
	if err != nil {
		return err
	}
	if err := done(ctx, func() error {
		return manager.AddEndpoint(ctx, "service/1", endpoints.Endpoint{Addr: "127.0.0.1:1"})
	}); err != nil {
		return err
	}
	update := <-updates
	if err := expect("updates", len(update), 1); err != nil {
		return err
	}
	if err := expect("the new address", update[0].Endpoint.Addr, "127.0.0.1:1"); err != nil {
		return err
	}
	all, err := answered(ctx, func() (endpoints.Key2EndpointMap, error) {
		all, err := manager.List(ctx)
		if err == nil && len(all) == 0 {
			// The client asks any member for the list, and that one may still be a write behind.
			err = status.Error(codes.Unavailable, "no address is listed")
		}
		return all, err
	})
	if err != nil {
		return err
	}
	return expect("all addresses", all, "map[service/1:{127.0.0.1:1 <nil>}]")
}

func ofKubernetes(ctx context.Context, _ *clientv3.Client) error {
	client, err := kubernetes.New(configuration())
	if err != nil {
		return err
	}
	defer client.Close()
	store := client.Kubernetes
	for _, name := range []string{"a", "b", "c"} {
		if _, err := answered(ctx, func() (kubernetes.PutResponse, error) {
			return store.OptimisticPut(ctx, "/registry/"+name, []byte(name), 0, kubernetes.PutOptions{})
		}); err != nil {
			return err
		}
	}
	conflict, err := store.OptimisticPut(ctx, "/registry/a", []byte("other"), 0,
		kubernetes.PutOptions{GetOnFailure: true})
	if err != nil {
		return err
	}
	if err := expect("a put of an old revision", conflict.Succeeded, false); err != nil {
		return err
	}
	if err := expect("what is there", string(conflict.KV.Value), "a"); err != nil {
		return err
	}
	page, err := store.List(ctx, "/registry/", kubernetes.ListOptions{Limit: 2})
	if err != nil {
		return err
	}
	rest, err := store.List(ctx, "/registry/", kubernetes.ListOptions{
		Limit: 2, Revision: page.Revision, Continue: string(page.Kvs[1].Key) + "\x00",
	})
	if err != nil {
		return err
	}
	if err := expect("the counts of two pages", []int64{page.Count, rest.Count}, []int{3, 1}); err != nil {
		return err
	}
	if err := expect("the second page", string(rest.Kvs[0].Key), "/registry/c"); err != nil {
		return err
	}
	late, err := store.OptimisticDelete(ctx, "/registry/a", 1, kubernetes.DeleteOptions{})
	if err != nil {
		return err
	}
	return expect("a deletion of an old revision", late.Succeeded, false)
}

func recipes(ctx context.Context, c *clientv3.Client) error {
	barrier := recipe.NewBarrier(c, "barrier")
	if err := barrier.Hold(); err != nil {
		return err
	}
	queue := recipe.NewQueue(c, "queue")
	taken := make(chan error, 1)
	go func() {
		if err := barrier.Wait(); err != nil {
			taken <- err
			return
		}
		for _, wanted := range []string{"first", "second"} {
			found, err := queue.Dequeue()
			if err == nil {
				err = expect("the next of the queue", found, wanted)
			}
			if err != nil {
				taken <- err
				return
			}
		}
		taken <- nil
	}()
	for _, value := range []string{"first", "second"} {
		if err := queue.Enqueue(value); err != nil {
			return err
		}
	}
	if err := barrier.Release(); err != nil {
		return err
	}
	select {
	case err := <-taken:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func maintenance(ctx context.Context, c *clientv3.Client) error {
	list, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	if err := expect("the number of members", len(list.Members), 3); err != nil {
		return err
	}
	now, err := c.Get(ctx, "any")
	if err != nil {
		return err
	}
	hashes := map[uint32]bool{}
	for _, member := range list.Members {
		address := member.ClientURLs[0]
		about, err := c.Status(ctx, address)
		if err != nil {
			return err
		}
		if err := expect("the member's id", about.Header.MemberId, member.ID); err != nil {
			return err
		}
		hash, err := answered(ctx, func() (*clientv3.HashKVResponse, error) {
			answer, err := c.HashKV(ctx, address, now.Header.Revision)
			if errors.Is(err, rpctypes.ErrFutureRev) {
				return nil, rpctypes.ErrTimeout // the member is not there yet, so ask again
			}
			return answer, err
		})
		if err != nil {
			return err
		}
		hashes[hash.Hash] = true
		if _, err := c.Defragment(ctx, address); err != nil {
			return err
		}
	}
	if err := expect("different hashes", len(hashes), 1); err != nil {
		return err
	}
	alarms, err := c.AlarmList(ctx)
	if err != nil {
		return err
	}
	if err := expect("alarms", len(alarms.Alarms), 0); err != nil {
		return err
	}
	users, err := c.AuthStatus(ctx)
	if err != nil {
		return err
	}
	return expect("authentication", users.Enabled, true)
}

func snapshot(ctx context.Context, c *clientv3.Client) error {
	answer, err := c.SnapshotWithVersion(ctx)
	if err != nil {
		return err
	}
	defer answer.Snapshot.Close()
	size, err := io.Copy(io.Discard, answer.Snapshot)
	if err != nil {
		return err
	}
	// Pages, and the hash of them all.
	return expect("bytes beyond full pages", size%512, 32)
}
