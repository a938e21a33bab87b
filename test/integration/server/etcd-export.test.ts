import { execFile } from "node:child_process";
import { readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { KV } from "../../../src/gen/methods.ts";
import type { etcdserverpb } from "../../../src/gen/proto.js";
import { exportToEtcd } from "../../../src/snapshot-files/etcd/etcd-export.ts";
import { openSnapshot } from "../../../src/snapshot-files/open-snapshot.ts";
import type { AuthChange } from "../../../src/state-machine/kv/commands/auth-change.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import {
  MemoryStateStage,
  MemoryStateStore,
} from "../../../src/state-machine/memory-state-store.ts";
import { EtcdProcess, findEtcd, findEtcdutl } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { createKvServiceHarness } from "../../support/kv-service-harness.ts";
import { encodeKvRequest, RandomKvRequests } from "../../support/random-kv-requests.ts";
import { copyAndOpen } from "../../support/revision-jumps.ts";
import { callUnary, fakeContext } from "../../support/service-fakes.ts";
import { ALL, KvDriver, put, show } from "../../support/kv-driver.ts";
import { TestClient } from "./grpc-client.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const SIGNAL = new AbortController().signal;

/** The state as a snapshot of an etcd, alone in its folder with the snapshot that it is made of. */
async function exported(machine: KvStateMachine): Promise<string> {
  const folder = await createTestFolder("etcd-export-");
  const file = join(folder, "own");
  const revision = machine.revision();
  const header = { program: "1.2.3", formatVersion: 11, clusterId: "c", revision };
  const chunks = machine.createSnapshot({ chunkBytesMax: 10_000, signal: SIGNAL });
  await writeFile(file, snapshotFile(header, chunks));
  const target = join(folder, "etcd");
  await exportToEtcd(
    { snapshot: await openSnapshot(file), parent: folder, signal: SIGNAL },
    async (pieces) => {
      // A process that is killed now must leave no plaintext behind.
      expect(await readdir(folder)).toEqual(["own"]);
      await writeFile(target, pieces);
    },
  );
  expect(await readdir(folder)).toEqual(["etcd", "own"]);
  return target;
}

async function thereAndBack(
  machine: KvStateMachine,
  notes: readonly unknown[] = [],
): Promise<KvStateMachine> {
  const stage = new MemoryStateStage();
  const snapshot = await openSnapshot(await exported(machine));
  expect(snapshot).toMatchObject({ revision: machine.revision(), origin: "an etcd" });
  expect(await snapshot.stageTo(stage)).toEqual(notes);
  const store = new MemoryStateStore();
  store.install(stage, 1);
  return new KvStateMachine({}, { store });
}

function recordsAt(machine: KvStateMachine, revision: number): readonly string[] | string {
  const found = machine.range({ ...KV_RANGE_DEFAULTS, ...ALL, revision });
  return found.kind === "rejected" ? found.message : found.kvs.map(show);
}

async function randomState(seed: number): Promise<KvStateMachine> {
  const { service, machine } = await createKvServiceHarness({
    keyBytesMax: MIB,
    rangeBytesMax: MIB,
  });
  const requests = new RandomKvRequests(seed);
  for (let sent = 0; sent < 300; sent += 1) {
    const request = requests.next();
    const context = fakeContext({});
    // Many are wrong on purpose.
    await callUnary(service, request.method, encodeKvRequest(request), context).catch(() => null);
    context.end();
  }
  return machine;
}

/** Returns a state with a copied record, whose revision has then risen without a change. */
async function jumpedState(): Promise<KvStateMachine> {
  const kv = new KvDriver();
  const record = { createRevision: 5, version: 3, lease: 0, value: Buffer.from("copied") };
  await kv.done(put("a", "1"));
  await copyAndOpen(kv, {
    revision: 20,
    changes: [{ revision: 9, key: Buffer.from("b"), record }],
  });
  return kv.machine;
}

it.each(["fails", "is interrupted"])("ends and leaves nothing if the saving %s", async (how) => {
  const kv = new KvDriver();
  await kv.apply(...Array.from({ length: 8 }, (_, at) => put(`large/${at}`, "x".repeat(MIB))));
  const file = await exported(kv.machine);
  const [parent, abort, reason] = [dirname(file), new AbortController(), new Error(how)];

  const exporting = exportToEtcd(
    { snapshot: await openSnapshot(join(parent, "own")), parent, signal: abort.signal },
    async (pieces) => {
      for await (const _ of pieces) {
        if (how === "fails") {
          throw reason;
        }
        abort.abort(reason);
      }
    },
  );

  await expect(exporting).rejects.toBe(reason);
  expect(await readdir(parent)).toEqual(["etcd", "own"]);
});

it("keeps a revision that has risen without a change", async () => {
  expect((await thereAndBack(await jumpedState())).revision()).toBe(20);
});

it.each([1, 2, 3])("random state %i has the same records at every revision", async (seed) => {
  const machine = await randomState(seed);

  const back = await thereAndBack(machine);

  for (let revision = 1; revision <= machine.revision() + 1; revision += 1) {
    const records = recordsAt(back, revision);
    expect(records, `at revision ${revision}`).toEqual(recordsAt(machine, revision));
  }
  expect(back.compaction().revision).toBe(machine.compaction().revision);
});

const etcdutl = findEtcdutl();

function showAnswered(record: etcdserverpb.RangeResponse["kvs"][number]): string {
  const { createRevision, modRevision, version } = record;
  return show({
    key: record.key ?? new Uint8Array(0),
    value: record.value ?? new Uint8Array(0),
    createRevision: createRevision ?? 0,
    modRevision: modRevision ?? 0,
    version: version ?? 0,
    lease: 0,
  });
}

it.skipIf(etcdutl === null).each(["random", "jumped"])(
  "etcdutl restores a %s state (needs etcd)",
  async (kind) => {
    const machine = await (kind === "random" ? randomState(4) : jumpedState());
    const file = await exported(machine);
    const data = join(dirname(file), "data");
    await promisify(execFile)(etcdutl!, ["snapshot", "restore", file, "--data-dir", data]);
    const process = await EtcdProcess.start(findEtcd()!.path, data);
    onTestFinished(() => process.stop());
    const client = new TestClient(process.endpoint);
    onTestFinished(() => client.close());
    await eventually(() => client.get("a"));

    for (let revision = 1; revision <= machine.revision() + 1; revision += 1) {
      const answer = client.unary(KV.Range, { ...ALL, revision });
      const records = await answer.then(
        ({ kvs }) => kvs.map(showAnswered),
        (error: unknown) => String(Reflect.get(Object(error), "details")),
      );
      expect(records, `at revision ${revision}`).toEqual(recordsAt(machine, revision));
    }
  },
);

it("users and roles come with it", async () => {
  const kv = new KvDriver();
  const permission = { type: "write", key: "a\0", rangeEnd: "\0" } as const;
  const changes: readonly AuthChange[] = [
    { type: "userAdd", name: "root", hash: "$2b$10$hash" },
    { type: "userAdd", name: "ann", hash: null },
    { type: "roleAdd", name: "root" },
    { type: "roleAdd", name: "r" },
    { type: "roleGrantPermission", name: "r", permission },
    { type: "userGrantRole", name: "ann", role: "r" },
    { type: "userGrantRole", name: "root", role: "root" },
    { type: "enable" },
  ];
  await kv.apply(...changes.map((change) => ({ type: "auth", change }) as const));

  const notes = [expect.stringMatching(/need their password to log in: root\. .*--no-password/)];
  const { settings, users, roles } = (await thereAndBack(kv.machine, notes)).auth.state;

  const before = kv.machine.auth.state;
  const { revision } = before.settings;
  expect(settings).toEqual({ ...before.settings, since: revision });
  expect(roles).toEqual(before.roles);
  expect(users).toEqual(
    new Map(Array.from(before.users, ([name, user]) => [name, { ...user, since: revision }])),
  );
});

it("leases and large values come with it, and trees of several pages", async () => {
  const kv = new KvDriver();
  const id = -(2n ** 62n);
  await kv.apply({ type: "leaseGrant", id, ttl: 60 }, put("a", "x".repeat(MIB), { lease: id }));
  await kv.apply(...Array.from({ length: 10_000 }, (_, at) => put(`many/${at}`, "y")));

  const back = await thereAndBack(kv.machine);

  expect([...back.leases().entries()]).toEqual([[id, { number: 1, ttl: 60 }]]);
  expect(recordsAt(back, 0)).toEqual(recordsAt(kv.machine, 0));
  expect(back.range({ ...KV_RANGE_DEFAULTS, key: Buffer.from("a") })).toMatchObject({
    kvs: [{ largeLease: id }],
  });
});
