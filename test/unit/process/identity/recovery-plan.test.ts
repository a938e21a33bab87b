import { expect, it } from "vitest";
import { isApplyingRecovery } from "../../../../src/core/members/cluster-recovery.ts";
import { LOSS_MARK } from "../../../../src/model/after-loss.ts";
import { type KeyspaceCommand, WHOLE_KEYSPACE } from "../../../../src/model/keyspaces.ts";
import { initialClusterState } from "../../../../src/node.ts";
import { planRecovery } from "../../../../src/process/identity/recovery-plan.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { MemoryStorage } from "../../../../src/storage/memory/memory-storage.ts";
import { append, entry } from "../../../compliance/storage.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";

const BILLION = 1_000_000_000;

function close(attempt: number, state: "fenced" | "target" = "fenced"): KeyspaceCommand {
  return { type: "closeSpace", space: "", attempt, state, copiesUsers: false, plan: "closed" };
}

function open(attempt: number, { step = 0, revision = 0 } = {}): KeyspaceCommand {
  const rest = { hidesHistory: false, plan: "opened" };
  return { type: "openSpace", space: "", attempt, step, revision, ...rest };
}

function grant(id: number): KvCommand {
  return { type: "leaseGrant", id, ttl: 60 };
}

function isEnded({ machine }: KvDriver, id: number): boolean {
  return machine.leases().precedesLoss(machine.leases().get(id)!);
}

/** Recovers from a survivor that has applied the first commands, and applies its whole log. */
async function recovered(
  applied: readonly KvCommand[],
  unapplied: readonly KvCommand[],
  highestKnown = 0,
): Promise<{ readonly kv: KvDriver; readonly storage: MemoryStorage }> {
  const storage = new MemoryStorage();
  const initial = initialClusterState({ nodeId: 1, address: "a:1", storeId: "s" });
  await storage.assign({ clusterId: "old", nodeId: 1, initial });
  const first = storage.lastIndex() + 1;
  const log = [put("base", "v"), ...applied, ...unapplied].map(encodeKvCommand);
  const entries = log.map((data, at) => ({ ...entry(first + at, 2), data }));
  await append(storage, entries, { term: 2, vote: 1, commit: first + applied.length });
  const kv = new KvDriver();
  const { writes: stateWrites } = await kv.applyBytes(log.slice(0, applied.length + 1));
  const appliedIndex = first + applied.length;
  const unchanged = { confState: null, memberBook: null };
  await storage.apply({ appliedIndex, appliedTerm: 2, stateWrites, ...unchanged });

  const raise = { highestKnown, nowMs: 0 };
  await storage.recover(planRecovery(storage, { clusterId: "new", raise }));

  expect(storage.initialState().hardState.commit).toBe(storage.lastIndex());
  const rest = storage.entries(appliedIndex + 1, storage.lastIndex() + 1, Number.MAX_SAFE_INTEGER);
  await kv.applyBytes(rest.kind === "entries" ? rest.entries.map(({ data }) => data) : []);
  return { kv, storage };
}

it("raises the revision after the survivor's last write, and hides the history", async () => {
  const { kv, storage } = await recovered([], [put("late", "v")]);

  const revision = kv.machine.revision();
  expect(revision).toBeGreaterThanOrEqual(3 + BILLION);
  expect(kv.machine.auth.state.gateOf(WHOLE_KEYSPACE).historyFrom).toBe(revision);
  expect(kv.machine.compaction().revision).toBe(revision);
  expect(kv.shown({ key: Buffer.from("late") })).toHaveLength(1);
  expect([storage.memberBook().formatVersion, isApplyingRecovery(storage)]).toEqual([15, true]);
});

it("ends the leases, also those that the survivor had not applied", async () => {
  const { kv } = await recovered([grant(LOSS_MARK.id), grant(1)], [grant(2)]);
  await kv.done(grant(3));
  expect([1, 2, 3].map((id) => isEnded(kv, id))).toEqual([true, true, false]);
});

it("keeps the leases of a fenced cluster", async () => {
  expect(isEnded((await recovered([grant(1)], [close(0)])).kv, 1)).toBe(false);
});

it("raises the revision above that of another survivor", async () => {
  const { kv } = await recovered([], [], 5 * BILLION);
  expect(kv.machine.revision()).toBeGreaterThanOrEqual(6 * BILLION);
});

it.each([
  ["applied", [close(0), open(1, { revision: 5 * BILLION })], []],
  ["not applied", [close(0)], [open(1, { revision: 5 * BILLION })]],
])("raises a promoted standby whose promotion is %s, and keeps its plan", async (_, done, rest) => {
  const { kv } = await recovered(done, rest);
  expect(kv.machine.revision()).toBeGreaterThanOrEqual(6 * BILLION);
  expect(kv.machine.auth.state.gateOf(WHOLE_KEYSPACE).plan).toBe("opened");
});

it.each([
  ["a fenced cluster", [close(0)], []],
  ["a standby", [close(0, "target")], []],
  ["a cluster whose fence is not applied", [], [close(0)]],
  ["a cluster whose opening will be refused", [close(0)], [open(1, { step: 9 })]],
  ["a cluster that is closed again instead", [close(0)], [open(1, { step: 9 }), close(1)]],
])("leaves %s closed", async (_, applied, unapplied) => {
  const { machine } = (await recovered(applied, unapplied)).kv;
  expect(machine.auth.state.gateOf(WHOLE_KEYSPACE).state).not.toBe("open");
  expect(machine.revision()).toBe(2);
});

it("raises the revision of a cluster that requires a login", async () => {
  const changes = [
    { type: "userAdd", name: "root", hash: "h" },
    { type: "roleAdd", name: "root" },
    { type: "userGrantRole", name: "root", role: "root" },
    { type: "enable" },
  ] as const;
  const commands = changes.map((change): KvCommand => ({ type: "auth", change }));
  const { machine } = (await recovered(commands, [])).kv;
  expect(machine.auth.state.mode).toBe("Require");
  expect(machine.revision()).toBeGreaterThan(BILLION);
});
