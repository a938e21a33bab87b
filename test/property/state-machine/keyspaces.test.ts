import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import {
  type CopiedChange,
  type KeyspaceCommand,
  WHOLE_KEYSPACE,
} from "../../../src/model/keyspaces.ts";
import { fromByteString } from "../../../src/state-machine/bytes.ts";
import { tenantLeaseId } from "../../../src/state-machine/kv/auth/tenants.ts";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import type { KvStateMachineOptions } from "../../../src/state-machine/kv/kv-options.ts";
import { decodeRecord, toKvRecord } from "../../../src/state-machine/kv/rows/stored-record.ts";
import { MemoryStateStage } from "../../../src/state-machine/memory-state-store.ts";
import type { CommandResult } from "../../../src/state-machine/types.ts";
import { KvDriver, put, remove, show } from "../../support/kv-driver.ts";
import { Random } from "../../support/random.ts";
import {
  copied,
  declareTenant,
  largeDeletion,
  NextEntries,
  txnOf,
} from "../../support/keyspace-commands.ts";
import { sized } from "../../support/test-size.ts";

const RUNS = Number(process.env["KEYSPACE_RUNS"] ?? sized({ short: 4, full: 40 }));
const SEEDS = Array.from({ length: RUNS }, (_, at) => at + 1);
const TENANT = { prefix: "t/", secret: 64 };
const KEYS = ["a", "b", "t/a", "t/b", "t/c"];
const { signal } = new AbortController();

/** A random log, with what a member of the first row layout made of it, one entry at a time. */
interface Log {
  readonly commands: readonly KvCommand[];
  readonly results: readonly CommandResult[];
  readonly kv: KvDriver;
  /** For each revision at which an entry ended, the records that were then the latest. */
  readonly states: ReadonlyMap<number, readonly string[]>;
}

function randomChanges(random: Random, kv: KvDriver, keyspace: string): readonly CopiedChange[] {
  const keys = KEYS.filter((key) => key.startsWith(keyspace)).map((key) =>
    key.slice(keyspace.length),
  );
  let revision = Math.max(1, kv.machine.revision() + random.pick([-2, 0, 0, 1, 1, 1, 1, 9]));
  return Array.from({ length: random.below(5) }, () => {
    revision += random.pick([0, 0, 1, 3]);
    return copied(revision, random.pick(keys), random.chance(25) ? null : `${random.below(99)}`, {
      createRevision: random.pick([0, 0, revision, random.between(1, revision)]),
      version: random.pick([1, 2, 3, 16]),
      lease: random.pick([0, 0, 0, 1, 2]),
    });
  });
}

function randomEntry(random: Random, kv: KvDriver, keyspace: string): KeyspaceCommand {
  const next = new NextEntries(kv, keyspace);
  if (kv.machine.auth.state.gateOf(keyspace).state !== "target" && random.chance(70)) {
    return next.close({ state: random.pick(["target", "target", "fenced"]) });
  }
  const revision = Math.max(0, kv.machine.revision() + random.between(-2, 3));
  if (random.chance(15)) {
    return next.open({ revision, hidesHistory: random.chance(20) });
  }
  const changes = randomChanges(random, kv, keyspace);
  const ids = random.take([1, 2], random.below(3));
  return next.copy({
    changes,
    leases: ids.map((id) => ({ id, ttl: random.pick([0, 30, 60]), owner: 0 })),
    part: changes.length === 1 ? random.pick(["whole", "head", "tail"]) : "whole",
    through: random.chance(50) ? (changes.at(-1)?.revision ?? revision) : 0,
    compacts: random.chance(4),
  });
}

function randomCommand(random: Random, kv: KvDriver, keyspace: string): KvCommand {
  const key = random.pick(KEYS);
  const revision = kv.machine.revision();
  const isOfTenant = keyspace !== WHOLE_KEYSPACE && key.startsWith(keyspace);
  const id = isOfTenant ? tenantLeaseId(TENANT, random.between(1, 2)) : random.between(1, 2);
  const leases = [...kv.machine.leases().entries()].map(([id, { number }]) => ({ id, number }));
  return random.weighted<() => KvCommand>([
    [30, () => randomEntry(random, kv, random.chance(97) ? keyspace : TENANT.prefix)],
    [20, () => put(key, `${random.below(99)}`, { lease: random.chance(30) ? id : 0 })],
    [3, () => remove(key)],
    [3, () => txnOf(put(key), put("t/d"))],
    [4, () => largeDeletion(kv, TENANT.prefix)],
    [
      5,
      () => ({ type: "leaseGrant", id, ttl: 9, ...(isOfTenant ? { owner: TENANT.secret } : {}) }),
    ],
    [3, () => ({ type: "leaseRevoke", id })],
    [2, () => ({ type: "leaseExpire", term: 1, leases })],
    [2, () => ({ type: "compact", revision: Math.max(1, revision - random.pick([0, 1, 20])) })],
    [4, () => ({ type: "sweep" })],
  ])();
}

async function randomLog(random: Random): Promise<Log> {
  const kv = new KvDriver();
  const keyspace = random.pick([WHOLE_KEYSPACE, TENANT.prefix]);
  const commands = [declareTenant(TENANT.prefix, TENANT.secret)];
  const results = [...(await kv.apply(...commands))];
  const states = new Map<number, readonly string[]>();
  for (let left = random.between(30, 120); left > 0; left -= 1) {
    // An earlier command stands for a request that arrives late or twice.
    const late = random.pick(commands);
    const command =
      "space" in late && random.chance(15) ? late : randomCommand(random, kv, keyspace);
    const [rows, revision] = [kv.rows(), kv.machine.revision()];
    const [result] = await kv.apply(command);
    if (result?.kind === "rejected") {
      expect(kv.rows(), result.message).toEqual(rows);
    }
    expect(kv.machine.revision()).toBeGreaterThanOrEqual(revision);
    if (command.type === "copyToSpace" && command.space === WHOLE_KEYSPACE) {
      // The entry may have added changes to the revision before it.
      states.delete(command.changes.some((one) => one.revision === revision) ? revision : 0);
    }
    states.set(kv.machine.revision(), kv.shown({}));
    commands.push(command);
    results.push(result!);
  }
  return { commands, results, kv, states };
}

/** Applies the log in random batches, and calls `between` to get the member for the next one. */
async function replay(
  { commands, results }: Log,
  random: Random,
  between: (kv: KvDriver) => KvDriver | Promise<KvDriver>,
): Promise<KvDriver> {
  let kv = new KvDriver();
  while (kv.index < commands.length) {
    kv = await between(kv);
    const bounds = [kv.index, kv.index + random.between(1, 12)] as const;
    expect(await kv.apply(...commands.slice(...bounds))).toEqual(results.slice(...bounds));
    kv.machine.countKeys();
  }
  return kv;
}

async function installed(
  sender: KvDriver,
  options: KvStateMachineOptions,
  formatVersion: number,
): Promise<KvDriver> {
  const [kv, stage] = [new KvDriver(options), new MemoryStateStage()];
  const reader = { kind: "peer", formatVersion } as const;
  const chunks = sender.machine.createSnapshot({ chunkBytesMax: 4096, signal, reader });
  await kv.machine.applySnapshot(chunks, stage);
  kv.index = sender.index;
  kv.store.inner.install(stage, kv.index);
  kv.machine.installed(kv.index);
  return kv;
}

/** Returns what the members compare with each other, and the hash that clients can ask for. */
async function fingerprint({ machine }: KvDriver): Promise<unknown> {
  const chunks: string[] = [];
  for await (const chunk of machine.createSnapshot({ chunkBytesMax: 1 << 20, signal })) {
    chunks.push(Buffer.from(chunk).toString("hex"));
  }
  return { chunks, hash: await machine.hashInTurns(0, { signal }) };
}

async function sweep(kv: KvDriver): Promise<void> {
  while (!kv.machine.compaction().isSwept) {
    await kv.done({ type: "sweep" });
  }
}

function expectOldReads(kv: KvDriver, { states }: Log): void {
  for (const [revision, records] of states) {
    if (revision >= kv.machine.compaction().revision) {
      expect(kv.shown({ revision })).toEqual(records);
      expect(kv.range({ revision, countOnly: true })).toMatchObject({ count: records.length });
    }
  }
}

/** A watcher that applies all events to its cache must end with the latest records. */
function expectEvents(kv: KvDriver): void {
  const revision = Math.max(1, kv.machine.compaction().revision);
  const cache = new Map(kv.shown({ revision }).map((text) => [text.split("=")[0], text]));
  const changedAt = new Map<string, number>();
  kv.machine.readChanges((reader) => {
    const from = { revision: revision + 1, sub: 0 };
    const end = { revision: kv.machine.revision() + 1, sub: 0 };
    for (const change of reader.read({ from, end }).changes) {
      const { record, previous } = reader.records(change)!;
      const text = (row: Uint8Array): string =>
        show(toKvRecord(fromByteString(change.key), decodeRecord(row)));
      // As in etcd, the event that creates a key has no previous record.
      const isCreation = record !== null && decodeRecord(record).createRevision === change.revision;
      // The log breaks the rule of one change for each key and revision, to show that the members
      // still agree on their state. The previous record of a second change is not defined.
      if (changedAt.get(change.key) !== change.revision) {
        expect(previous && text(previous)).toBe(
          isCreation ? null : (cache.get(change.key) ?? null),
        );
      }
      changedAt.set(change.key, change.revision);
      if (record === null) {
        cache.delete(change.key);
      } else {
        cache.set(change.key, text(record));
      }
    }
  });
  expect([...cache.values()].sort()).toEqual(kv.shown({}));
}

describe("a log that closes, fills and opens keyspaces", () => {
  it.each(SEEDS)("gives all members the same results and history, seed %i", async (seed) => {
    const random = new Random(seed);
    const log = await randomLog(random);
    const once = { mayStoreOnce: () => true, latestValueBytesMax: 0 };
    const restarting = (options: KvStateMachineOptions) => (before: KvDriver) =>
      before.index === 0 || random.chance(30) ? new KvDriver(options, { before }) : before;
    const moving = (kv: KvDriver): KvDriver | Promise<KvDriver> =>
      kv.index > 0 && random.chance(40)
        ? installed(kv, random.pick([{}, once]), random.pick(Object.values(FORMAT_VERSIONS)))
        : kv;
    const first = await replay(log, random, restarting({}));
    const newest = await replay(log, random, restarting(once));
    const moved = await replay(log, random, moving);

    expect(first.rows()).toEqual(log.kv.rows());
    const wanted = await fingerprint(log.kv);
    for (const kv of [first, newest, moved]) {
      expect(await fingerprint(kv)).toEqual(wanted);
      expectOldReads(kv, log);
      await sweep(kv);
      expectOldReads(kv, log);
      expectEvents(kv);
    }
    expect(await fingerprint(newest)).toEqual(await fingerprint(first));
  });
});
