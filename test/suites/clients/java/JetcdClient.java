import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.File;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Uses a cluster as programs in Java do, by jetcd. Its arguments are the addresses of the members;
 * what it prints is read by ../client-program.ts.
 */
public final class JetcdClient {
  /** A busy machine answers late, not wrongly. */
  private static final long HANGS_AFTER_S = 600;

  private static final Map<String, Call> CALLS = new LinkedHashMap<>();
  private static final Map<String, LastingCall> LASTING_CALLS = new LinkedHashMap<>();

  static {
    CALLS.put("get, put and delete", JetcdClient::keysAndValues);
    CALLS.put("transactions", JetcdClient::transactions);
    CALLS.put("leases", JetcdClient::leases);
    CALLS.put("namespace", JetcdClient::namespaces);
    CALLS.put("members and status", JetcdClient::members);
    LASTING_CALLS.put(
        "every change watched once and in order, members killed meanwhile",
        JetcdClient::lastingWatch);
    LASTING_CALLS.put("a lease kept alive, members killed meanwhile", JetcdClient::lastingLease);
    LASTING_CALLS.put("a lock held, members killed meanwhile", JetcdClient::lastingLock);
    LASTING_CALLS.put("an election, members killed meanwhile", JetcdClient::lastingElection);
    LASTING_CALLS.put(
        "a user who logs in again, members killed meanwhile", JetcdClient::lastingLogin);
  }

  private static String[] addresses;

  /** One row of the table: what is done with the cluster. Throws where an answer is wrong. */
  private interface Call {
    void run(Client client) throws Exception;
  }

  /** Goes on while every member is killed once. */
  private interface LastingCall {
    void run(Client client, Killing killing) throws Exception;
  }

  /** The members are killed once every call is prepared. */
  private record Killing(CountDownLatch prepared, CompletableFuture<Void> done) {
    void await() throws Exception {
      prepared.countDown();
      done.get(HANGS_AFTER_S, TimeUnit.SECONDS);
    }
  }

  private static final class WrongAnswer extends Exception {
    private static final long serialVersionUID = 1;

    WrongAnswer(String message) {
      super(message);
    }
  }

  public static void main(String[] arguments) throws Exception {
    addresses = arguments;
    for (var call : CALLS.entrySet()) {
      attempt(call.getKey(), call.getValue());
    }
    var killing = new Killing(new CountDownLatch(LASTING_CALLS.size()), new CompletableFuture<>());
    var threads = new ArrayList<Thread>();
    for (var call : LASTING_CALLS.entrySet()) {
      var thread =
          new Thread(
              () -> {
                attempt(call.getKey(), client -> call.getValue().run(client, killing));
                // A call that fails before it is prepared must not keep the others waiting.
                killing.prepared.countDown();
              });
      thread.start();
      threads.add(thread);
    }
    killing.prepared.await();
    say("kill members");
    if (System.in.read() < 0) {
      throw new IllegalStateException("nobody says that the members were killed");
    }
    killing.done.complete(null);
    for (var thread : threads) {
      thread.join();
    }
    // Threads of the library would keep the process from its end.
    System.exit(0);
  }

  private static synchronized void say(String... fields) {
    System.out.println(String.join("\t", fields));
  }

  private static Client connect() {
    return builder().build();
  }

  private static ClientBuilder builder() {
    var authority = System.getenv("ETCDCTL_CACERT");
    var scheme = authority == null ? "http://" : "https://";
    var urls = Arrays.stream(addresses).map(address -> scheme + address).toArray(String[]::new);
    var builder = Client.builder().endpoints(urls);
    return authority == null ? builder : builder.sslContext(secured(new File(authority)));
  }

  private static SslContext secured(File authority) {
    var certificate = System.getenv("ETCDCTL_CERT");
    var key = System.getenv("ETCDCTL_KEY");
    try {
      var context = GrpcSslContexts.forClient().trustManager(authority);
      return certificate == null
          ? context.build()
          : context.keyManager(new File(certificate), new File(key)).build();
    } catch (SSLException error) {
      throw new IllegalStateException(error);
    }
  }

  private static void attempt(String name, Call call) {
    try (var client = connect()) {
      call.run(client);
      say("passed", name);
    } catch (Exception fault) {
      say("failed", name, fault.toString().replaceAll("\\s+", " "));
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static void expect(String what, Object found, Object wanted) throws WrongAnswer {
    if (!Objects.equals(found, wanted)) {
      throw new WrongAnswer(what + ": found " + found + ", wanted " + wanted);
    }
  }

  /** Repeats a request that may be done twice: jetcd leaves writes to the program. */
  private static <T> T answered(Supplier<CompletableFuture<T>> request) throws Exception {
    var endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(HANGS_AFTER_S);
    while (true) {
      try {
        return request.get().get(HANGS_AFTER_S, TimeUnit.SECONDS);
      } catch (ExecutionException error) {
        if (!mayRepeat(error.getCause()) || System.nanoTime() > endNs) {
          throw error;
        }
        Thread.sleep(20);
      }
    }
  }

  /** Tells an election or a lost connection from an answer. Some errors come wrapped by jetcd. */
  private static boolean mayRepeat(Throwable error) {
    for (var cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof StatusRuntimeException answer) {
        var code = answer.getStatus().getCode();
        if (code == Status.Code.UNAUTHENTICATED && cause.getCause() != null) {
          // By jetcd itself: its login has failed, for the reason that is inside.
          continue;
        }
        return code == Status.Code.UNAVAILABLE || code == Status.Code.UNKNOWN;
      }
    }
    return false;
  }

  private static <T> T next(BlockingQueue<T> queue) throws Exception {
    var item = queue.poll(HANGS_AFTER_S, TimeUnit.SECONDS);
    if (item == null) {
      throw new TimeoutException("nothing came");
    }
    return item;
  }

  private static List<String> pairs(GetResponse answer) {
    return answer.getKvs().stream()
        .map(kv -> kv.getKey().toString(UTF_8) + "=" + kv.getValue().toString(UTF_8))
        .toList();
  }

  private static List<String> read(KV store, String prefix) throws Exception {
    var option =
        GetOption.builder()
            .isPrefix(true)
            .withSortField(GetOption.SortTarget.KEY)
            .withSortOrder(GetOption.SortOrder.DESCEND)
            .build();
    return pairs(answered(() -> store.get(bytes(prefix), option)));
  }

  private static TxnResponse create(KV store, String key, String value) throws Exception {
    return answered(
        () ->
            store
                .txn()
                .If(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.version(0)))
                .Then(Op.put(bytes(key), bytes(value), PutOption.DEFAULT))
                .Else(Op.get(bytes(key), GetOption.DEFAULT))
                .commit());
  }

  private static long grant(Client client, long seconds) throws Exception {
    return answered(() -> client.getLeaseClient().grant(seconds)).getID();
  }

  private static void keysAndValues(Client client) throws Exception {
    var store = client.getKVClient();
    for (var key : List.of("b", "c", "a")) {
      answered(() -> store.put(bytes("kv/" + key), bytes("of " + key)));
    }
    expect("a prefix", read(store, "kv/"), List.of("kv/c=of c", "kv/b=of b", "kv/a=of a"));
    var all = DeleteOption.builder().isPrefix(true).build();
    answered(() -> store.delete(bytes("kv/"), all));
    expect("after the deletion", read(store, "kv/"), List.of());
  }

  private static void transactions(Client client) throws Exception {
    var store = client.getKVClient();
    create(store, "txn", "first");
    var second = create(store, "txn", "second");
    expect("the second creation", second.isSucceeded(), false);
    expect("what is there", pairs(second.getGetResponses().get(0)), List.of("txn=first"));
  }

  private static void leases(Client client) throws Exception {
    var store = client.getKVClient();
    var leases = client.getLeaseClient();
    var lease = grant(client, 3600);
    var leased = PutOption.builder().withLeaseId(lease).build();
    answered(() -> store.put(bytes("leased"), bytes("here"), leased));
    // What a late answer took is not left any more.
    var left = answered(() -> leases.keepAliveOnce(lease)).getTTL();
    expect("the time after a refresh, " + left + " s, is right", left > 0 && left <= 3600, true);
    var withKeys = LeaseOption.builder().withAttachedKeys().build();
    var keys = answered(() -> leases.timeToLive(lease, withKeys)).getKeys();
    expect("its keys", keys, List.of(bytes("leased")));
    answered(() -> leases.revoke(lease));
    expect("its key after that", read(store, "leased"), List.of());
  }

  private static void namespaces(Client client) throws Exception {
    try (var space = builder().namespace(bytes("space/")).build()) {
      answered(() -> space.getKVClient().put(bytes("key"), bytes("value")));
      expect("inside", read(space.getKVClient(), "key"), List.of("key=value"));
    }
    expect("outside", read(client.getKVClient(), "space/"), List.of("space/key=value"));
  }

  private static void members(Client client) throws Exception {
    var members = answered(() -> client.getClusterClient().listMember()).getMembers();
    expect("the number of members", members.size(), 3);
    for (var member : members) {
      var url = member.getClientURIs().get(0).toString();
      var status = answered(() -> client.getMaintenanceClient().statusMember(url));
      expect("the id at " + url, status.getHeader().getMemberId(), member.getId());
    }
  }

  private static void lastingWatch(Client client, Killing killing) throws Exception {
    var store = client.getKVClient();
    var now = answered(() -> store.get(bytes("watched/"))).getHeader().getRevision();
    try (var watch = new PrefixWatch(client, "watched/", now + 1)) {
      if (!watch.created.await(HANGS_AFTER_S, TimeUnit.SECONDS)) {
        throw new TimeoutException("the watch was not created");
      }
      killing.prepared.countDown();
      var written = 0;
      while (written < 50 || !killing.done.isDone()) {
        create(store, "watched/" + written, "new");
        written += 1;
      }
      for (var number = 0; number < written; number += 1) {
        expect("the next event", next(watch.seen), "PUT watched/" + number);
      }
    }
  }

  /**
   * jetcd resumes a watch by itself, unless gRPC notices a lost connection while it writes to it.
   * gRPC then makes up the code UNKNOWN, and the program must open the watch again. Any other end
   * is the member's fault, and appears among the events.
   */
  private static final class PrefixWatch implements Watch.Listener, AutoCloseable {
    final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    final CountDownLatch created = new CountDownLatch(1);
    private final Client client;
    private final ByteSequence prefix;
    private volatile long nextRevision;
    private volatile Throwable lastError;
    private volatile Watch.Watcher watcher;

    PrefixWatch(Client client, String prefix, long startRevision) {
      this.client = client;
      this.prefix = bytes(prefix);
      this.nextRevision = startRevision;
      open();
    }

    private void open() {
      lastError = null;
      var option =
          WatchOption.builder().isPrefix(true).withCreateNotify(true).withRevision(nextRevision);
      watcher = client.getWatchClient().watch(prefix, option.build(), this);
    }

    @Override
    public void onNext(WatchResponse answer) {
      lastError = null;
      created.countDown();
      for (WatchEvent event : answer.getEvents()) {
        seen.add(event.getEventType() + " " + event.getKeyValue().getKey().toString(UTF_8));
        nextRevision = event.getKeyValue().getModRevision() + 1;
      }
    }

    @Override
    public void onError(Throwable error) {
      lastError = error;
    }

    @Override
    public void onCompleted() {
      if (lastError != null && lastError.getCause() instanceof ClosedChannelException) {
        open();
      } else {
        seen.add("the watch ended after " + lastError);
      }
    }

    @Override
    public void close() {
      watcher.close();
    }
  }

  private static void lastingLease(Client client, Killing killing) throws Exception {
    var lease = grant(client, 60);
    var leased = PutOption.builder().withLeaseId(lease).build();
    var store = client.getKVClient();
    answered(() -> store.put(bytes("alive"), bytes("yes"), leased));
    try (var alive = keepAlive(client, lease)) {
      killing.await();
      answered(() -> client.getLeaseClient().keepAliveOnce(lease));
      expect("its key", read(store, "alive"), List.of("alive=yes"));
    }
    answered(() -> client.getLeaseClient().revoke(lease));
    expect("its key after that", read(store, "alive"), List.of());
  }

  private static CloseableClient keepAlive(Client client, long lease) {
    return client.getLeaseClient().keepAlive(lease, Observers.observer(answer -> {}));
  }

  private static void lastingLock(Client client, Killing killing) throws Exception {
    var locks = client.getLockClient();
    var first = grant(client, 60);
    var second = grant(client, 60);
    try (var one = keepAlive(client, first);
        var other = keepAlive(client, second)) {
      var key = answered(() -> locks.lock(bytes("lock"), first)).getKey();
      var waiting =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return answered(() -> locks.lock(bytes("lock"), second)).getKey();
                } catch (Exception error) {
                  throw new IllegalStateException(error);
                }
              });
      killing.await();
      expect("two have the lock, or the second one gave up", waiting.isDone(), false);
      answered(() -> locks.unlock(key));
      var next = waiting.get(HANGS_AFTER_S, TimeUnit.SECONDS);
      answered(() -> locks.unlock(next));
    }
  }

  private static void lastingElection(Client client, Killing killing) throws Exception {
    var elections = client.getElectionClient();
    var name = bytes("election");
    var lease = grant(client, 60);
    BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
    try (var alive = keepAlive(client, lease)) {
      var place = answered(() -> elections.campaign(name, lease, bytes("first"))).getLeader();
      elections.observe(name, observer(leaders));
      expect("the leader that is observed", next(leaders), "first");
      killing.await();
      answered(() -> elections.proclaim(place, bytes("still the first")));
      var leader = answered(() -> elections.leader(name)).getKv();
      expect("the leader", leader.getValue().toString(UTF_8), "still the first");
      answered(() -> elections.resign(place));
    }
  }

  /** Loses its token whenever a member is killed. The client logs in again by itself. */
  private static void lastingLogin(Client client, Killing killing) throws Exception {
    var name = bytes(System.getenv("ETCDCTL_USER"));
    var password = bytes(System.getenv("ETCDCTL_PASSWORD"));
    try (var user = builder().user(name).password(password).build()) {
      var store = user.getKVClient();
      answered(() -> store.put(bytes("app/key"), bytes("first")));
      killing.prepared.countDown();
      while (!killing.done.isDone()) {
        answered(() -> store.put(bytes("app/key"), bytes("second")));
      }
      expect("its key", read(store, "app/"), List.of("app/key=second"));
      try {
        answered(() -> store.put(bytes("other"), bytes("")));
        throw new WrongAnswer("a key of others was written");
      } catch (ExecutionException error) {
        expect("a refusal", error.getMessage().contains("permission denied"), true);
      }
    }
  }

  private static Election.Listener observer(BlockingQueue<String> leaders) {
    return new Election.Listener() {
      @Override
      public void onNext(LeaderResponse answer) {
        leaders.add(answer.getKv().getValue().toString(UTF_8));
      }

      @Override
      public void onError(Throwable error) {
        leaders.add("the observation ended: " + error);
      }

      @Override
      public void onCompleted() {
        leaders.add("the observation ended");
      }
    };
  }
}
