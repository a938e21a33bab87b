package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

var lastingCalls = []lastingCall{
	{"every change watched once and in order, members killed meanwhile", lastingWatch},
	{"a lease kept alive, members killed meanwhile", lastingLease},
	{"a lock held, members killed meanwhile", lastingLock},
	{"an election, members killed meanwhile", lastingElection},
	{"a user who logs in again, members killed meanwhile", lastingLogin},
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}

func lastingWatch(ctx context.Context, c *clientv3.Client, ready func() <-chan struct{}) error {
	watch := c.Watch(ctx, "watched/", clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	<-watch
	killed := ready()
	written := 0
	for ; written < 50 || !isClosed(killed); written++ {
		key := fmt.Sprintf("watched/%d", written)
		// A put whose answer was lost may have been carried out: only who creates may repeat.
		if err := done(ctx, func() error {
			_, err := c.Txn(ctx).If(clientv3.Compare(clientv3.Version(key), "=", 0)).
				Then(clientv3.OpPut(key, "")).Commit()
			return err
		}); err != nil {
			return err
		}
	}
	events, err := nextEvents(watch, written)
	if err != nil {
		return err
	}
	for at, event := range events {
		if err := expect("the next event", fmt.Sprint(event.Type, " ", string(event.Kv.Key)),
			fmt.Sprintf("PUT watched/%d", at)); err != nil {
			return err
		}
	}
	answer, err := c.Get(ctx, "watched/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return err
	}
	return expect("the keys", answer.Count, len(events))
}

func newSession(ctx context.Context, c *clientv3.Client) (*concurrency.Session, error) {
	return answered(ctx, func() (*concurrency.Session, error) { return concurrency.NewSession(c) })
}

// end revokes the session's lease, which deletes all that it holds.
func end(ctx context.Context, session *concurrency.Session) error {
	session.Orphan()
	return done(ctx, func() error {
		_, err := session.Client().Revoke(ctx, session.Lease())
		if errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return nil
		}
		return err
	})
}

func lastingLease(ctx context.Context, c *clientv3.Client, ready func() <-chan struct{}) error {
	session, err := newSession(ctx, c)
	if err != nil {
		return err
	}
	if err := put(ctx, c, "alive", "yes", clientv3.WithLease(session.Lease())); err != nil {
		return err
	}
	<-ready()
	if isClosed(session.Done()) {
		return errors.New("the session has ended")
	}
	if _, err := answered(ctx, func() (*clientv3.LeaseKeepAliveResponse, error) {
		return c.KeepAliveOnce(ctx, session.Lease())
	}); err != nil {
		return err
	}
	answer, err := c.Get(ctx, "alive")
	if err != nil {
		return err
	}
	if err := expect("the key", pairs(answer), []string{"alive=yes"}); err != nil {
		return err
	}
	if err := end(ctx, session); err != nil {
		return err
	}
	after, err := c.Get(ctx, "alive")
	if err != nil {
		return err
	}
	return expect("the key after the session", after.Count, 0)
}

func lastingLock(ctx context.Context, c *clientv3.Client, ready func() <-chan struct{}) error {
	holder, err := newSession(ctx, c)
	if err != nil {
		return err
	}
	first := concurrency.NewMutex(holder, "lock")
	if err := done(ctx, func() error { return first.Lock(ctx) }); err != nil {
		return err
	}
	waiter, err := newSession(ctx, c)
	if err != nil {
		return err
	}
	second := concurrency.NewMutex(waiter, "lock")
	if err := expect("a lock that somebody has", done(ctx, func() error {
		return second.TryLock(ctx)
	}), concurrency.ErrLocked); err != nil {
		return err
	}
	locked := make(chan error, 1)
	go func() { locked <- done(ctx, func() error { return second.Lock(ctx) }) }()
	<-ready()
	select {
	case err := <-locked:
		return fmt.Errorf("two have the lock, or the second one gave up: %w", err)
	default:
	}
	if err := done(ctx, func() error { return first.Unlock(ctx) }); err != nil {
		return err
	}
	if err := <-locked; err != nil {
		return err
	}
	return errors.Join(end(ctx, holder), end(ctx, waiter))
}

func lastingElection(ctx context.Context, c *clientv3.Client, ready func() <-chan struct{}) error {
	first, err := newSession(ctx, c)
	if err != nil {
		return err
	}
	leader := concurrency.NewElection(first, "election")
	if err := done(ctx, func() error { return leader.Campaign(ctx, "first") }); err != nil {
		return err
	}
	second, err := newSession(ctx, c)
	if err != nil {
		return err
	}
	successor := concurrency.NewElection(second, "election")
	elected := make(chan error, 1)
	go func() { elected <- done(ctx, func() error { return successor.Campaign(ctx, "second") }) }()
	observed := successor.Observe(ctx)
	if err := expect("the leader", pairs(<-observed)[0][len(leader.Key()):], "=first"); err != nil {
		return err
	}
	<-ready()
	select {
	case err := <-elected:
		return fmt.Errorf("two lead, or the second one gave up: %w", err)
	default:
	}
	// Who cannot resign, because the answer is lost, ends its session.
	if err := leader.Resign(ctx); err != nil && !mayRepeat(err) {
		return err
	}
	if err := end(ctx, first); err != nil {
		return err
	}
	if err := <-elected; err != nil {
		return err
	}
	next, isOpen := <-observed
	if !isOpen {
		return errors.New("the observer was told of no second leader")
	}
	if err := expect("the next leader", string(next.Kvs[0].Value), "second"); err != nil {
		return err
	}
	return end(ctx, second)
}

// lastingLogin loses its token whenever a member is killed. The client logs in again by itself.
func lastingLogin(ctx context.Context, _ *clientv3.Client, ready func() <-chan struct{}) error {
	config := configuration()
	config.Username, config.Password = os.Getenv("ETCDCTL_USER"), os.Getenv("ETCDCTL_PASSWORD")
	user := connectWith(config)
	defer user.Close()
	if err := put(ctx, user, "app/key", "first"); err != nil {
		return err
	}
	killed := ready()
	for !isClosed(killed) {
		if err := put(ctx, user, "app/key", "second"); err != nil {
			return err
		}
	}
	answer, err := user.Get(ctx, "app/key")
	if err != nil {
		return err
	}
	if err := expect("the key", pairs(answer), []string{"app/key=second"}); err != nil {
		return err
	}
	return expect("a key of others", put(ctx, user, "other", ""), rpctypes.ErrPermissionDenied)
}
