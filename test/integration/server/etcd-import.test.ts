import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Passwords } from "../../../src/api/auth/passwords.ts";
import { saveFromAnyMember } from "../../../src/backup/adapters/member-snapshot.ts";
import { KV } from "../../../src/gen/methods.ts";
import type { etcdserverpb } from "../../../src/gen/proto.js";
import { ConfigurationError } from "../../../src/process/process-outcome.ts";
import { openSnapshot } from "../../../src/snapshot-files/open-snapshot.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRangeResult,
} from "../../../src/state-machine/kv/commands/query.ts";
import {
  MemoryStateStage,
  MemoryStateStore,
} from "../../../src/state-machine/memory-state-store.ts";
import { toInt64 } from "../../../src/utils/bytes.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { fakeFairness } from "../../support/service-fakes.ts";
import { EtcdProcess, findEtcd, findEtcdctl } from "../../support/etcd-process.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { eventually } from "../../support/eventually.ts";
import { encodeKvRequest, RandomKvRequests } from "../../support/random-kv-requests.ts";
import { ALL, hex } from "../../support/kv-driver.ts";
import { newFolder } from "../../support/test-members.ts";
import { bytes, TestClient } from "./grpc-client.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";

const etcd = findEtcd();
const SIGNAL = new AbortController().signal;

/** Everything but the lease. */
function show(record: etcdserverpb.RangeResponse["kvs"][number]): string {
  const { key, value, createRevision, modRevision, version } = record;
  const [name, content] = [key, value].map((part) => hex(part ?? new Uint8Array(0)));
  return `${name}=${content}@${createRevision}/${modRevision}/${version}`;
}

describe.skipIf(etcd === null)("the snapshot of an etcd (needs etcd)", () => {
  let process: EtcdProcess;
  let client: TestClient;
  let folder: string;

  beforeEach(async () => {
    folder = await newFolder();
    process = await EtcdProcess.start(etcd!.path);
    client = new TestClient(process.endpoint);
    await eventually(() => client.get("a"));
  });

  afterEach(async () => {
    client.close();
    await process.stop();
  });

  /** Saved, and restored to a state machine. */
  async function restored(): Promise<{
    readonly machine: KvStateMachine;
    readonly lost: readonly string[];
  }> {
    const file = join(folder, "etcd.snapshot");
    const options = { endpoints: [process.endpoint], timeoutMs: 150_000, signal: SIGNAL };
    await saveFromAnyMember(
      { options, serializable: false, startingOver: () => undefined },
      (pieces) => writeFile(file, pieces),
    );
    return await restoredFrom(file);
  }

  async function restoredFrom(file: string): ReturnType<typeof restored> {
    const stage = new MemoryStateStage();
    const lost = await (await openSnapshot(file)).stageTo(stage);
    const store = new MemoryStateStore();
    store.install(stage, 1);
    return { machine: new KvStateMachine({}, { store }), lost };
  }

  /** All records at a revision, or why they cannot be read. */
  async function recordsOf(revision: number): Promise<readonly string[] | string> {
    try {
      const { kvs } = await client.unary(KV.Range, { ...ALL, revision });
      return kvs.map(show);
    } catch (error) {
      return String(Reflect.get(Object(error), "details"));
    }
  }

  it("gives the same records at every revision", async () => {
    const requests = new RandomKvRequests(7);
    const channel = GrpcChannel.open(process.endpoint);
    for (let sent = 0; sent < 400; sent += 1) {
      const request = requests.next();
      // Many are wrong on purpose.
      const path = `/etcdserverpb.KV/${request.method}`;
      await channel.unary(path, encodeKvRequest(request), { timeoutMs: 150_000 });
    }

    channel.close();

    const { machine, lost } = await restored();

    expect(lost).toEqual([]);
    const last = machine.revision() + 1;
    expect(last).toBeGreaterThan(100);
    for (let revision = 1; revision <= last; revision += 1) {
      const found = machine.range({ ...KV_RANGE_DEFAULTS, ...ALL, revision });
      const records = found.kind === "rejected" ? found.message : found.kvs.map(show);
      expect(records, `at revision ${revision}`).toEqual(await recordsOf(revision));
    }
  });

  it("may have many pages, and values larger than one", async () => {
    await client.put("large", "x".repeat(1_000_000));
    for (let from = 0; from < 5000; from += 100) {
      await client.unary(KV.Txn, {
        success: Array.from({ length: 100 }, (_, at) => ({
          requestPut: { key: bytes(`key/${from + at}`), value: bytes("y".repeat(200)) },
        })),
      });
    }

    const { machine } = await restored();

    const count = (rangeEnd: string): KvRangeResult =>
      machine.range({ ...KV_RANGE_DEFAULTS, key: bytes("key/"), rangeEnd: bytes(rangeEnd) });
    expect(count("key0")).toMatchObject({ count: 5000, revision: 52 });
    const large = machine.range({ ...KV_RANGE_DEFAULTS, key: bytes("large") });
    expect(large).toMatchObject({ kvs: [{ value: { length: 1_000_000 }, modRevision: 2 }] });
  });

  it("is refused where a page is damaged, also if the digest says otherwise", async () => {
    await client.put("a", "1");
    await restored();
    const file = join(folder, "etcd.snapshot");
    const content = (await readFile(file)).subarray(0, -32);
    for (const from of [4096, 0]) {
      // First all pages behind the first meta, then that one too.
      const digest = createHash("sha256").update(content.fill(0xff, from)).digest();
      await writeFile(file, Buffer.concat([content, digest]));

      const opened = openSnapshot(file).then((snapshot) =>
        snapshot.stageTo(new MemoryStateStage()),
      );
      await expect(opened).rejects.toBeInstanceOf(ConfigurationError);
    }
  });

  it.skipIf(findEtcdctl() === null)(
    "brings its leases, and its users with their passwords (needs etcd)",
    async () => {
      // A login must end within the dial timeout, and etcd hashes the password meanwhile.
      const options = [
        `--endpoints=${process.endpoint}`,
        ...["dial", "command"].map((name) => `--${name}-timeout=${WAIT_MAX_MS}ms`),
      ];
      const etcdctl = async (...args: readonly string[]): Promise<string> =>
        (await promisify(execFile)(findEtcdctl()!, [...options, ...args])).stdout;
      const id = /lease (\w+) granted/.exec(await etcdctl("lease", "grant", "1000"))?.[1] ?? "";
      await etcdctl("put", "a", "1", `--lease=${id}`);
      await etcdctl("user", "add", "root:secret");
      await etcdctl("user", "grant-role", "root", "root");
      const { machine, lost } = await restored();
      await etcdctl("auth", "enable");
      const file = join(folder, "with-auth.snapshot");
      await etcdctl("--user=root:secret", "snapshot", "save", file);

      expect(lost).toEqual([expect.stringContaining("need their password to log in: root.")]);
      expect(machine.auth.state.mode).toBe("Off");
      const { hash = "", roles } = machine.auth.state.users.get("root") ?? {};
      expect(roles).toEqual(["root"]);
      const call = { signal: SIGNAL, deadlineMs: Infinity, peer: "127.0.0.1:50000" };
      const passwords = new Passwords(fakeFairness(new SystemClock()));
      expect(await passwords.isRight({ name: "root", password: "secret", hash }, call)).toBe(true);
      const leases = [...machine.leases().entries()];
      expect(leases).toEqual([[toInt64(BigInt(`0x${id}`)), { number: 1, ttl: 1000 }]]);
      expect(machine.range({ ...KV_RANGE_DEFAULTS, key: bytes("a") })).toMatchObject({
        kvs: [{ lease: Number(leases[0]?.[0]) }],
      });
      expect((await restoredFrom(file)).machine.auth.state.mode).toBe("Require");
    },
  );
});
