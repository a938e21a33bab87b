/**
 * Uses a cluster as programs in Node.js do, by etcd3. Its arguments are the addresses of the
 * members; what it prints is read by ../client-program.ts.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { isBrokenCircuitError, noop } from "cockatiel";
import { Etcd3, EtcdLockFailedError, isRecoverableError } from "etcd3";

const hosts = process.argv.slice(2);
const { ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY } = process.env;
const { ETCDCTL_USER: username, ETCDCTL_PASSWORD: password } = process.env;

function connect(options = {}) {
  const read = (path) => (path === undefined ? undefined : readFileSync(path));
  const credentials = {
    rootCertificate: read(ETCDCTL_CACERT),
    certChain: read(ETCDCTL_CERT),
    privateKey: read(ETCDCTL_KEY),
  };
  return new Etcd3({
    hosts,
    ...(ETCDCTL_CACERT === undefined ? {} : { credentials }),
    ...options,
    // Node.js refuses an IP address as the server name of a TLS connection.
    grpcOptions: { "grpc.ssl_target_name_override": "localhost", ...options.grpcOptions },
  });
}

/**
 * Repeats a request that may be done twice: etcd3 gives up after three attempts. It also avoids a
 * member that failed three times for 5 s, and all members can have done so within that time.
 */
async function answered(request) {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!isRecoverableError(error) && !isBrokenCircuitError(error)) {
        throw error;
      }
      await delay(20);
    }
  }
}

function expect(what, found, wanted) {
  if (!isDeepStrictEqual(found, wanted)) {
    throw new Error(`${what}: found ${JSON.stringify(found)}, wanted ${JSON.stringify(wanted)}`);
  }
}

/** True also where the same request before it, whose answer was lost, has created the key. */
async function create(client, key, value) {
  await answered(() =>
    client.if(key, "Create", "==", 0).then(client.put(key).value(value)).commit(),
  );
  return (await answered(() => client.get(key).string())) === value;
}

/** A lease whose grant has failed keeps that error forever, so each attempt needs a new one. */
async function grant(client, seconds, options) {
  return await answered(async () => {
    const lease = client.lease(seconds, options);
    await lease.grant();
    return lease;
  });
}

async function keysAndValues(client) {
  for (const key of ["b", "c", "a"]) {
    await answered(() => client.put(`kv/${key}`).value(`of ${key}`));
  }
  const found = await answered(() =>
    client.getAll().prefix("kv/").sort("Key", "Descend").strings(),
  );
  expect("a prefix", found, { "kv/c": "of c", "kv/b": "of b", "kv/a": "of a" });
  expect("no key", await answered(() => client.get("kv").string()), null);
  await answered(() => client.delete().prefix("kv/"));
  expect("after the deletion", await answered(() => client.getAll().prefix("kv/").count()), 0);
}

async function transactions(client) {
  expect("a creation", await create(client, "txn", "1"), true);
  expect("the second one", await create(client, "txn", "2"), false);
}

async function leases(client) {
  const lease = await grant(client, 3600, { autoKeepAlive: false });
  await answered(() => lease.put("leased").value("here"));
  await answered(() => lease.keepaliveOnce());
  await answered(() => lease.revoke());
  expect("its key after that", await answered(() => client.get("leased").string()), null);
}

async function locks(client) {
  const first = await client.lock("lock").ttl(600).acquire();
  const second = await client
    .lock("lock")
    .acquire()
    .catch((error) => error);
  expect("a lock that somebody has is refused", second instanceof EtcdLockFailedError, true);
  await first.release();
  expect("the lock after that", await client.lock("lock").do(() => "mine"), "mine");
}

async function lastingWatch(client, killing) {
  const seen = [];
  const watcher = await client.watch().prefix("watched/").create();
  watcher.on("put", ({ key }) => seen.push(key.toString()));
  // If a member that is behind confirms a resumed watch, etcd3 goes back to that member's revision.
  // Another interruption at that moment would repeat events.
  let resumeAt = 0;
  watcher.on("connecting", (request) => (resumeAt = Number(request.start_revision)));
  watcher.on("connected", () => {
    watcher.request.start_revision = Math.max(resumeAt, Number(watcher.request.start_revision));
  });
  const written = [];
  while (written.length < 50 || !killing.isOver) {
    const key = `watched/${written.length}`;
    expect("a creation", await create(client, key, "new"), true);
    written.push(key);
  }
  while (seen.length < written.length) {
    await once(watcher, "put");
  }
  expect("every event once and in order", seen, written);
  await watcher.cancel();
}

async function lastingLease(client, killing) {
  const lease = await grant(client, 60);
  const lost = [];
  lease.on("lost", (error) => lost.push(String(error)));
  await answered(() => lease.put("alive").value("yes"));
  await killing.end;
  await answered(() => lease.keepaliveOnce());
  expect("its key", await answered(() => client.get("alive").string()), "yes");
  expect("the errors that end a lease", lost, []);
  await answered(() => lease.revoke());
}

/**
 * Loses its token whenever a member is killed. The client logs in again by itself, but leaves it to
 * the program to repeat a write that was under way meanwhile. Its circuit breakers must be off: the
 * first request to a member that was down would wait for itself if it had to log in.
 */
async function lastingLogin(_client, killing) {
  const user = connect({ auth: { username, password }, faultHandling: { host: () => noop } });
  try {
    do {
      await answered(() => user.put("app/key").value("written")).catch((error) => {
        if (!String(error).includes("revision of auth store is old")) {
          throw error;
        }
      });
    } while (!killing.isOver);
    expect("its key", await answered(() => user.get("app/key").string()), "written");
    const refusal = await answered(() => user.put("other").value("")).catch(String);
    expect("a key of others is refused", String(refusal).includes("permission denied"), true);
  } finally {
    user.close();
  }
}

const CALLS = {
  "get, put and delete": keysAndValues,
  transactions,
  leases,
  locks,
};

const LASTING_CALLS = {
  "every change watched once and in order, members killed meanwhile": lastingWatch,
  "a lease kept alive, members killed meanwhile": lastingLease,
  "a user who logs in again, members killed meanwhile": lastingLogin,
};

async function attempt(name, call, killing) {
  const client = connect();
  try {
    await call(client, killing);
    console.log(`passed\t${name}`);
  } catch (error) {
    console.log(`failed\t${name}\t${String(error).replaceAll(/\s+/g, " ")}`);
  } finally {
    client.close();
  }
}

for (const [name, call] of Object.entries(CALLS)) {
  await attempt(name, call);
}
console.log("kill members");
const killing = { isOver: false };
killing.end = once(process.stdin, "data").then(() => {
  killing.isOver = true;
});
await Promise.all(
  Object.entries(LASTING_CALLS).map(([name, call]) => attempt(name, call, killing)),
);
// A watcher whose call failed would go on connecting, even after its client was closed.
process.exit();
