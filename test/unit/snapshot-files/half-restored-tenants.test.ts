import { describe, expect, it } from "vitest";
import { RESTORE_PLAN } from "../../../src/model/closure.ts";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { joinPieces, onePiece } from "../../../src/backup/backup-destination.ts";
import { FORMAT_VERSION_KEYSPACES } from "../../../src/model/format-versions.ts";
import type { KeyValue } from "../../../src/model/key-value.ts";
import { isBeingRestored } from "../../../src/model/restore-gate.ts";
import { earlierSnapshot } from "../../../src/snapshot-files/earlier-snapshot.ts";
import { laterSnapshot } from "../../../src/snapshot-files/later-snapshot.ts";
import { openOwnSnapshot } from "../../../src/snapshot-files/own-snapshot.ts";
import { replayedSnapshot } from "../../../src/snapshot-files/replayed-snapshot.ts";
import { namingClosedTenants } from "../../../src/snapshot-files/restored-users.ts";
import type { Snapshot } from "../../../src/snapshot-files/snapshot.ts";
import { withTenantKeys } from "../../../src/snapshot-files/tenant-keys.ts";
import { authWrites } from "../../../src/state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../../src/state-machine/kv/auth/auth-state.ts";
import { copied, declareTenant, NextEntries } from "../../support/keyspace-commands.ts";
import { KvDriver, put } from "../../support/kv-driver.ts";
import { stagedDriver } from "../../support/staged-driver.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const TENANT = "t/";
const { signal } = new AbortController();

/** A cluster with one tenant, whose restores write two keys in two revisions. */
class Cluster {
  readonly kv = new KvDriver();
  readonly #next = new NextEntries(this.kv, TENANT);

  static async create(): Promise<Cluster> {
    const cluster = new Cluster();
    await cluster.kv.done(declareTenant(TENANT, 64));
    await cluster.write();
    return cluster;
  }

  async write(): Promise<number> {
    await this.kv.done(put("neighbour", "1"));
    return this.kv.machine.revision();
  }

  /** Returns the revision at which only the first key is restored. */
  async restore({ finishes = true } = {}): Promise<number> {
    await this.kv.done(this.#next.close({ plan: RESTORE_PLAN }));
    await this.kv.done(this.#next.copy({ changes: [copied(0, "a", "1", { createRevision: 0 })] }));
    const half = this.kv.machine.revision();
    await this.kv.done(this.#next.copy({ changes: [copied(0, "b", "1", { createRevision: 0 })] }));
    if (finishes) {
      await this.kv.done(this.#next.open({ hidesHistory: true }));
    }
    return half;
  }

  users(): readonly KeyValue[] {
    const writes = [...authWrites(AuthState.EMPTY, this.kv.machine.auth.state)];
    return writes.filter((write) => write.op === "put");
  }

  async save(): Promise<Snapshot> {
    const { chunks, revision } = this.kv.machine.openSnapshot({ chunkBytesMax: 1 << 16, signal });
    const header = { program: "1", formatVersion: FORMAT_VERSION_KEYSPACES, clusterId: "c" };
    const bytes = await joinPieces(snapshotFile({ ...header, revision }, chunks));
    return await openOwnSnapshot({ name: "file", read: () => onePiece(bytes) });
  }

  async at(revision: number): Promise<Snapshot> {
    return await earlierSnapshot(await this.save(), { revision });
  }
}

async function stateOf(snapshot: Snapshot): Promise<string> {
  const gate = (await stagedDriver(snapshot)).machine.auth.state.gateOf(TENANT);
  return isBeingRestored(gate) ? "closed" : gate.state;
}

describe("a snapshot that is rewound to a revision", () => {
  it("closes a tenant exactly while its restore was running", async () => {
    const cluster = await Cluster.create();
    const half = await cluster.restore();
    const states = [];
    for (let revision = half - 2; revision <= cluster.kv.machine.revision(); revision += 1) {
      states.push(await stateOf(await cluster.at(revision)));
    }

    expect(states).toEqual(["open", "open", "closed", "closed", "closed", "open"]);
  });

  it("keeps the tenant closed and names it when a restore in place raises the revision", async () => {
    const cluster = await Cluster.create();
    const rewound = namingClosedTenants(await cluster.at(await cluster.restore()));
    const raised = laterSnapshot(rewound, { later: 1e9 });

    expect(await stateOf(raised)).toBe("closed");
    expect(await raised.stageTo({ write: async () => undefined })).toEqual([
      expect.stringMatching(/keeps them closed.*: t\/$/),
    ]);
  });

  it.each([true, false])("tells two restores apart (the second ends: %s)", async (finishes) => {
    const cluster = await Cluster.create();
    const first = await cluster.restore();
    const between = await cluster.write();
    await cluster.write();
    const second = await cluster.restore({ finishes });

    expect(await stateOf(await cluster.at(first))).toBe("closed");
    expect(await stateOf(await cluster.at(between))).toBe("open");
    expect(await stateOf(await cluster.at(second))).toBe("closed");
  });

  it("is refused as the source of a tenant restore if the tenant is incomplete", async () => {
    const cluster = await Cluster.create();
    const [first, second] = [await cluster.restore(), await cluster.restore()];
    const request = { parent: await createTestFolder("half-"), signal, isRequired: true };
    const count = async (revision: number): Promise<number> =>
      await withTenantKeys(
        { ...request, names: [TENANT], snapshot: await cluster.at(revision) },
        async (keys) => keys.count,
      );

    await expect(count(first)).rejects.toThrow("the middle of an earlier restore");
    await expect(count(second)).rejects.toThrow(`--to-revision ${second - 1} `);
    expect(await count(second - 1)).toBe(2);
  });
});

describe("a replay whose users were read after its revision", () => {
  const replayed = (saved: Snapshot, revision: number, users: readonly KeyValue[]): Snapshot =>
    replayedSnapshot(saved, {
      revision,
      users,
      formatVersion: FORMAT_VERSION_KEYSPACES,
      note: () => undefined,
      groups: async function* groups() {
        yield { first: saved.revision + 1, last: revision, leases: [], changes: () => [] };
      },
    });

  it("closes a tenant whose restore began and ended between two polls", async () => {
    const cluster = await Cluster.create();
    await cluster.restore();
    const saved = await cluster.save();
    const before = await cluster.write();
    await cluster.write();
    const half = await cluster.restore();

    expect(await stateOf(replayed(saved, before, cluster.users()))).toBe("open");
    expect(await stateOf(replayed(saved, half, cluster.users()))).toBe("closed");
    await cluster.restore();
    expect(await stateOf(replayed(saved, half, cluster.users()))).toBe("closed");
  });
});
