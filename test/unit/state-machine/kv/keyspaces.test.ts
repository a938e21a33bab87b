import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { FORMAT_VERSION_KEYSPACES } from "../../../../src/model/format-versions.ts";
import {
  COPIED_REVISION_MAX,
  COPY_ITEMS_MAX,
  WHOLE_KEYSPACE,
} from "../../../../src/model/keyspaces.ts";
import { gateKey } from "../../../../src/state-machine/kv/auth/auth-rows.ts";
import { KEYSPACE_CLOSED } from "../../../../src/state-machine/kv/auth/closed-keyspaces.ts";
import {
  decodeKvCommand,
  encodeKvCommand,
  formatVersionOfCommand,
} from "../../../../src/state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { OUTDATED_ENTRY } from "../../../../src/state-machine/kv/commands/keyspace-commands.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";
import {
  copied,
  declareTenant,
  largeDeletion,
  NextEntries,
  txnOf,
} from "../../../support/keyspace-commands.ts";

const TENANT = "t/";
const SECRET = 64;
const LEASE = { id: 1, ttl: 60, owner: 0 };

async function openKeyspace(keyspace: string, storesOnce = true) {
  const kv = new KvDriver({ mayStoreOnce: () => storesOnce });
  await kv.done(declareTenant(TENANT, SECRET));
  return { kv, next: new NextEntries(kv, keyspace) };
}

async function target(keyspace: string, storesOnce = true) {
  const { kv, next } = await openKeyspace(keyspace, storesOnce);
  await kv.done(next.close());
  return { kv, next };
}

async function expectRefused(kv: KvDriver, command: KvCommand, text: string): Promise<void> {
  const state = (): unknown => [kv.rows(), [...kv.machine.leases().entries()]];
  const before = state();
  expect(await kv.apply(command)).toMatchObject([{ message: expect.stringContaining(text) }]);
  expect(state()).toEqual(before);
}

describe("the entries of a keyspace", () => {
  it("are decoded as they were encoded, and need their format version", async () => {
    const { next } = await target(TENANT);
    const changes = [copied(2 ** 48, "a", "1", { lease: -(2n ** 63n) }), copied(5, "b", null)];
    const users = [{ key: Buffer.of(1), value: Buffer.of(2) }];
    for (const command of [
      next.close({ state: "fenced", copiesUsers: true, plan: "plän" }),
      next.copy({ changes, users, leases: [LEASE], part: "tail", through: 9, compacts: true }),
      next.open({ step: 3, revision: 2 ** 40, hidesHistory: true }),
    ]) {
      const data = encodeKvCommand(command);
      expect(decodeKvCommand(data)).toEqual(command);
      expect(formatVersionOfCommand(data)).toBe(FORMAT_VERSION_KEYSPACES);
    }
  });

  it("are refused unless they fit the attempt, the step and the state", async () => {
    const { kv, next } = await target(WHOLE_KEYSPACE);
    const changes = [copied(5, "a", "1")];
    await kv.done(next.copy());
    for (const other of [0, 2]) {
      await expectRefused(kv, next.close({ attempt: other }), OUTDATED_ENTRY.message);
      for (const place of [{ attempt: other }, { step: other }]) {
        await expectRefused(kv, next.copy({ changes, ...place }), OUTDATED_ENTRY.message);
        await expectRefused(kv, next.open(place), OUTDATED_ENTRY.message);
      }
    }
    await expectRefused(kv, next.close({ state: "fenced" }), OUTDATED_ENTRY.message);
    await kv.done(next.open());
    await expectRefused(kv, next.copy({ changes }), OUTDATED_ENTRY.message);
    await kv.done(next.close({ state: "fenced" }));
    await expectRefused(kv, next.copy({ changes }), OUTDATED_ENTRY.message);
  });

  it("change nothing if any part of them is wrong", async () => {
    const { kv, next } = await target(WHOLE_KEYSPACE);
    const good = copied(5, "a", "1");
    const users = [{ key: gateKey(WHOLE_KEYSPACE), value: Buffer.alloc(0) }];
    for (const [fields, text] of [
      [{ changes: [good, copied(6, "b", "", { lease: 2 })] }, "lease not found"],
      [{ changes: [good, copied(6, "", "")] }, "a key is empty"],
      [{ changes: [copied(6, "b", "", { createRevision: 7 })] }, "cannot have the create revision"],
      [{ changes: Array.from({ length: COPY_ITEMS_MAX }, () => good) }, "items"],
      [{ through: COPIED_REVISION_MAX + 1 }, "at most"],
      [{ part: "tail" }, "the head of this change is missing"],
      [{ compacts: true }, "complete revision"],
      [{ users }, "does not include the users"],
      [{ space: "unknown/" }, "no tenant"],
      [{ space: TENANT }, "closed the whole cluster"],
    ] as const) {
      await expectRefused(kv, next.copy({ leases: [LEASE], changes: [good], ...fields }), text);
    }
    await kv.done(next.close({ copiesUsers: true }));
    await expectRefused(kv, next.copy({ users, changes: [good] }), "not a user, role or tenant");
    await expectRefused(kv, declareTenant("u/", 128), "copies its users");
  });
});

describe.each([
  [WHOLE_KEYSPACE, "target"],
  [WHOLE_KEYSPACE, "fenced"],
  [TENANT, "target"],
  [TENANT, "fenced"],
] as const)("the keyspace %j, closed as %s", (keyspace, state) => {
  const grant = (id: number): KvCommand => ({ type: "leaseGrant", id, ttl: 5, owner: SECRET });

  it("refuses every kind of write, also after a restart, until it is opened", async () => {
    const { kv: before, next } = await openKeyspace(keyspace);
    await before.apply(grant(1), put("t/a", "1", { lease: 1 }), next.close({ state }));
    const kv = new KvDriver({}, { before });
    const writes: readonly KvCommand[] = [
      largeDeletion(kv, TENANT),
      put("t/a"),
      put("outside", "", { lease: 1 }),
      remove("t/a"),
      remove("a", "\0"),
      txnOf(put("outside"), txnOf(put("t/b"))),
      { ...txnOf(), failure: [remove("t/a")] },
      grant(2),
      { type: "leaseRevoke", id: 1 },
    ];
    for (const write of writes) {
      await expectRefused(kv, write, KEYSPACE_CLOSED.message);
    }
    await kv.done(next.open());
    for (const write of writes) {
      await kv.done(write);
    }
  });

  it("keeps its leases from expiring, and affects only what belongs to it", async () => {
    const { kv, next } = await openKeyspace(keyspace);
    await kv.apply(grant(1), { type: "leaseGrant", id: 2, ttl: 5 });
    const leases = [1, 2].map((id) => ({ id, number: id }));
    await kv.apply(next.close({ state }), { type: "leaseExpire", term: 1, leases }, put("t0"));

    const ids = [...kv.machine.leases().entries()].map(([id]) => id);
    expect([ids, kv.shown({})]).toEqual(keyspace === TENANT ? [[1], ["t0=@2/2/1"]] : [[1, 2], []]);
  });
});

describe.each([true, false])("a copy (values are stored once: %s)", (storesOnce) => {
  it("continues a revision over several entries, and skips what is sent again", async () => {
    const { kv, next } = await target(WHOLE_KEYSPACE, storesOnce);
    const [a, b] = [copied(9, "a", "1"), copied(9, "b", "2")];
    await kv.done(next.copy({ changes: [a] }));
    await expectRefused(kv, next.open(), "incomplete");
    await expectRefused(kv, { type: "compact", revision: 9 }, KEYSPACE_CLOSED.message);
    await kv.done(next.copy({ changes: [a, b], through: 9 }));
    expect(next.progress.isShifted).toBe(false);
    await kv.apply(next.open(), put("c"));

    expect(kv.shown({})).toEqual(["a=1@9/9/1", "b=2@9/9/1", "c=@10/10/1"]);
  });

  it("does not skip a change that has the revision to which an earlier one was shifted", async () => {
    const { kv, next } = await target(WHOLE_KEYSPACE, storesOnce);
    await kv.done(next.copy({ through: 9 }));
    await kv.done(next.copy({ changes: [copied(9, "a", "old")] }));
    await kv.done(next.copy({ changes: [copied(10, "a", "new")], through: 10 }));

    expect(kv.shown({})).toEqual(["a=new@10/11/1"]);
  });

  it("joins the halves of a change, with a heartbeat between them", async () => {
    const { kv, next } = await target(TENANT, storesOnce);
    await kv.done(next.copy({ part: "head", changes: [copied(9, "ke", "val")] }));
    await kv.done(next.copy());
    expect(kv.shown({})).toEqual([]);
    await kv.done(next.copy({ part: "tail", changes: [copied(9, "y", "ue")] }));

    expect(kv.shown({})).toEqual(["t/key=value@9/9/1"]);
  });

  it("gives a tenant its own leases, and removes one only when it has no keys", async () => {
    const { kv, next } = await target(TENANT, storesOnce);
    const leases = [{ ...LEASE, ttl: 0 }];
    await kv.done(next.copy({ leases: [LEASE], changes: [copied(9, "a", "", { lease: 1 })] }));
    await kv.done(next.copy({ leases, changes: [copied(10, "a", null)] }));
    expect(kv.machine.leases().get(1 ^ SECRET)).toMatchObject({ ttl: 60, owner: SECRET });
    await kv.done(next.copy({ leases }));

    expect([kv.machine.leases().size, kv.machine.revision()]).toEqual([0, 10]);
  });

  it("keeps the history of an unrelated record that it replaces, until that is swept", async () => {
    const last = copied(30, "a", "z", { createRevision: 3, version: 7 });
    const changes = [copied(10, "a", "x"), copied(20, "a", "y"), last];
    const [busy, calm] = [await target(TENANT, storesOnce), await target(TENANT, storesOnce)];
    await busy.kv.done(busy.next.copy({ changes }));
    await calm.kv.done(calm.next.copy({ changes: [last] }));

    expect([9, 19, 29, 30].map((revision) => busy.kv.shown({ revision }))).toEqual([
      [],
      ["t/a=x@10/10/1"],
      ["t/a=y@20/20/1"],
      ["t/a=z@3/30/7"],
    ]);
    for (const { kv } of [busy, calm]) {
      await kv.apply({ type: "compact", revision: 30 }, { type: "sweep" });
    }
    expect(busy.kv.rows()).toHaveLength(calm.kv.rows().length);
  });
});

describe("opening a keyspace with hidden history", () => {
  it.each([
    [WHOLE_KEYSPACE, 102],
    [TENANT, 0],
  ])("leaves no old watch of %j resumable, and compacts up to %i", async (keyspace, compacted) => {
    const { kv, next } = await target(keyspace);
    await kv.done(next.open({ revision: 100, hidesHistory: true }));

    expect(kv.machine.auth.state.gateOf(keyspace).historyFrom).toBe(102);
    expect(Math.max(0, kv.machine.compaction().revision)).toBe(compacted);
  });
});
