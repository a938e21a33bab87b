import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import type { Observation } from "../../../src/backup/archive/change-source.ts";
import { joinPieces } from "../../../src/backup/backup-destination.ts";
import type { Change } from "../../../src/model/changes.ts";
import { hasGates } from "../../../src/snapshot-files/gate-rows.ts";
import { authWrites } from "../../../src/state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../../src/state-machine/kv/auth/auth-state.ts";
import { encodeLease, leaseKey } from "../../../src/state-machine/kv/rows/lease-rows.ts";
import type { Int64 } from "../../../src/utils/bytes.ts";
import { crc32c } from "../../../src/utils/crc32c.ts";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { heldRevision } from "../../../src/model/history-holds.ts";
import type { KeyValue } from "../../../src/model/key-value.ts";
import { Random } from "../../support/random.ts";
import { KvDriver, put, remove } from "../../support/kv-driver.ts";
import { copyAndOpen } from "../../support/revision-jumps.ts";
import type { VirtualTime } from "../../support/virtual-time.ts";

const KEYS = ["a", "a\0", "b", "c", "d", "e", "f", "g"];
const LEASES: readonly Int64[] = [1, -7, 2n ** 62n + 1n];
const USERS = ["ann", "bob", "eve"];
/** The format that a new cluster reports to its backups. */
const FORMAT_VERSION = FORMAT_VERSION_CHECKPOINTS;

type ModelRecord = NonNullable<Change["record"]> & { readonly modRevision: number };

interface Revision {
  readonly revision: number;
  readonly timeMs: number;
  readonly changes: readonly Change[];
  readonly records: ReadonlyMap<string, ModelRecord>;
  /** The granted time to live of each lease when the revision was written. */
  readonly leases: ReadonlyMap<Int64, number>;
}

/** A command or a compaction. Playing the steps again gives the same state. */
type Step = { readonly timeMs: number } & (
  | { readonly kind: "change"; readonly seed: number }
  | { readonly kind: "put"; readonly key: string; readonly value: string }
  | {
      readonly kind: "lease";
      readonly id: Int64;
      readonly ttl: number | null;
      readonly key: string | null;
    }
  | { readonly kind: "jump"; readonly by: number; readonly key: string | null }
  | { readonly kind: "compact" }
);

/**
 * A cluster that forgets nothing: every revision and every set of users, in plain maps. The real
 * state machine gets the same commands, only to write snapshots and rows.
 */
export class ModelCluster {
  /** The revisions that the cluster has had, in order. Those inside a jump are left out. */
  readonly revisions: Revision[];
  readonly userSets: { readonly timeMs: number; readonly names: readonly string[] }[];
  compactedRevision = 0;
  /** The oldest revision that an archiver can read. */
  sweptRevision = 0;
  /** If this is false, the cluster has given up waiting for its archiver. */
  waitsForHold = false;
  #held: readonly number[] = [];
  /** The share of the random changes that are jumps of the revision. */
  jumpPercent = 0;
  readonly clusterId: string;
  /** When this history was the cluster's. It has the earlier revisions in common with another. */
  readonly startedMs: number;
  endedMs: number = Infinity;
  readonly leases: Map<Int64, number> = new Map();
  readonly #time: VirtualTime;
  readonly #driver = new KvDriver();
  readonly #steps: Step[] = [];
  #userRows: readonly KeyValue[] = [];

  constructor(time: VirtualTime, clusterId = "c1") {
    const empty = { revision: 1, timeMs: 0, changes: [], records: new Map(), leases: new Map() };
    this.clusterId = clusterId;
    this.startedMs = time.now();
    this.#time = time;
    this.revisions = [empty];
    this.userSets = [{ timeMs: 0, names: [] }];
  }

  get revision(): number {
    return this.revisions.at(-1)!.revision;
  }

  /** Returns the state at a revision, which may lie inside a jump. */
  at(revision: number): Revision | undefined {
    return revision > this.revision
      ? undefined
      : this.revisions.findLast((one) => one.revision <= revision);
  }

  after(revision: number): Revision | undefined {
    return this.revisions.find((one) => one.revision > revision);
  }

  get stepCount(): number {
    return this.#steps.length;
  }

  /** A cluster that starts from an earlier state of this one, as a copy of its volumes does. */
  async copyAt(stepCount: number, clusterId: string): Promise<ModelCluster> {
    const copy = new ModelCluster(this.#time, clusterId);
    copy.jumpPercent = this.jumpPercent;
    for (const step of this.#steps.slice(0, stepCount)) {
      await copy.#play(step);
    }
    copy.userSets.push({ timeMs: this.#time.now(), names: copy.userSets.at(-1)!.names });
    return copy;
  }

  /** Raises the revision. With a key, a record with a past of its own is copied at the new one. */
  async jump(by: number, key: string | null = null): Promise<void> {
    await this.#play({ kind: "jump", by, key, timeMs: this.#time.now() });
  }

  /** Reports the rows as after the deletion of a tenant, whose gate disappears with it. */
  async forgetGates(): Promise<void> {
    await this.#toggleUser("tenant");
    this.#userRows = this.#userRows.filter((row) => !hasGates([row]));
  }

  async change(random: Random): Promise<void> {
    if (this.jumpPercent > 0 && random.chance(this.jumpPercent)) {
      await this.jump(random.pick([1, 3, 50_000_000, 1e9]), random.pick([null, random.pick(KEYS)]));
      return;
    }
    await this.#play({ kind: "change", seed: random.below(1e9), timeMs: this.#time.now() });
  }

  async put(key: string, value: string): Promise<void> {
    await this.#play({ kind: "put", key, value, timeMs: this.#time.now() });
  }

  /** Revokes the lease if it exists. With a `ttl` it is then granted, and gets the key if any. */
  async lease(id: Int64, ttl: number | null, key: string | null = null): Promise<void> {
    await this.#play({ kind: "lease", id, ttl, key, timeMs: this.#time.now() });
  }

  async compact(): Promise<void> {
    await this.#play({ kind: "compact", timeMs: this.#time.now() });
  }

  async #play(step: Step): Promise<void> {
    this.#steps.push(step);
    if (step.kind === "put") {
      await this.#put(step.key, step.value, 0);
    } else if (step.kind === "jump") {
      await this.#jump(this.revision + step.by, step.key);
    } else if (step.kind === "lease") {
      await this.#replaceLease(step.id, step.ttl);
      await (step.key === null ? undefined : this.#put(step.key, "leased", step.id));
    } else {
      await (step.kind === "change" ? this.#change(new Random(step.seed)) : this.#compact());
    }
  }

  get #stepMs(): number {
    return this.#steps.at(-1)!.timeMs;
  }

  async #change(random: Random): Promise<void> {
    const records = this.revisions.at(-1)!.records;
    const [key, id] = [random.pick(KEYS), random.pick(LEASES)];
    const kind = random.below(20);
    if (kind === 0) {
      await this.#toggleUser(random.pick(USERS));
    } else if (kind <= 3) {
      await this.#replaceLease(id, kind === 1 ? null : random.between(100, 100_000));
    } else if (kind <= 5) {
      await this.#driver.done(remove(key, "e"));
      const deleted = [...records.keys()].filter((name) => name >= key && name < "e");
      this.#commit(deleted.map((name) => [name, null]));
    } else {
      const lease = this.leases.has(id) && random.chance(50) ? id : 0;
      // Few values, so that two histories sometimes make the same change.
      await this.#put(key, `v${random.below(3)}`, lease);
    }
  }

  async #replaceLease(id: Int64, ttl: number | null): Promise<void> {
    const { records } = this.revisions.at(-1)!;
    if (this.leases.delete(id)) {
      await this.#driver.done({ type: "leaseRevoke", id });
      this.#commit(
        [...records].flatMap(([name, { lease }]) => (lease === id ? [[name, null]] : [])),
      );
    }
    if (ttl !== null) {
      this.leases.set(id, ttl);
      await this.#driver.done({ type: "leaseGrant", id, ttl });
    }
  }

  async #put(key: string, value: string, lease: Int64): Promise<void> {
    await this.#driver.done(put(key, value, { lease }));
    const before = this.revisions.at(-1)!.records.get(key);
    const { createRevision = this.revision + 1, version = 0 } = before ?? {};
    this.#commit([
      [key, { createRevision, version: version + 1, lease, value: Buffer.from(value) }],
    ]);
  }

  async #jump(revision: number, key: string | null): Promise<void> {
    const record = { createRevision: revision - 1, version: 7, lease: 0, value: Buffer.from("c") };
    const changes = key === null ? [] : [{ revision, key: Buffer.from(key), record }];
    await copyAndOpen(this.#driver, { revision, changes });
    this.#readUserRows();
    this.#commit(key === null ? [] : [[key, record]], revision);
  }

  #commit(changed: readonly (readonly [string, Change["record"]])[], jumpedTo?: number): void {
    if (changed.length === 0 && jumpedTo === undefined) {
      return;
    }
    const revision = jumpedTo ?? this.revision + 1;
    const records = new Map(this.revisions.at(-1)!.records);
    for (const [key, record] of changed) {
      if (record === null) {
        records.delete(key);
      } else {
        records.set(key, { ...record, modRevision: revision });
      }
    }
    const changes = changed.map(([key, record]) => ({ revision, key: Buffer.from(key), record }));
    this.revisions.push({
      revision,
      timeMs: this.#stepMs,
      changes,
      records,
      leases: new Map(this.leases),
    });
  }

  async #toggleUser(name: string): Promise<void> {
    const before = this.userSets.at(-1)!.names;
    const exists = before.includes(name);
    const change = exists
      ? ({ type: "userDelete", name } as const)
      : ({ type: "userAdd", name, hash: null } as const);
    await this.#driver.done({ type: "auth", change });
    const names = exists ? before.filter((other) => other !== name) : [...before, name].sort();
    this.userSets.push({ timeMs: this.#stepMs, names });
    this.#readUserRows();
  }

  #readUserRows(): void {
    this.#userRows = [...authWrites(AuthState.EMPTY, this.#driver.machine.auth.state)].flatMap(
      (write) => (write.op === "put" ? [{ key: write.key, value: write.value }] : []),
    );
  }

  async #compact(): Promise<void> {
    if (this.revision > this.compactedRevision) {
      this.compactedRevision = this.revision;
      await this.#driver.done({ type: "compact", revision: this.revision });
    }
    this.hold(this.#held);
  }

  hold(revisions: readonly number[]): null {
    this.#held = this.waitsForHold ? revisions : [];
    const held = heldRevision({ name: "", host: "", revisions: this.#held }, this.sweptRevision);
    this.sweptRevision = Math.min(held ?? Infinity, this.compactedRevision);
    return null;
  }

  observe(leases: readonly Int64[]): Observation {
    return {
      clusterId: this.clusterId,
      uptimeMs: this.#time.now() - this.startedMs,
      formatVersion: FORMAT_VERSION,
      revision: this.revision,
      users: this.#userRows,
      hasGates: hasGates(this.#userRows),
      leases: leases.flatMap((id) => {
        const lease = this.#driver.machine.leases().get(id);
        return lease === null ? [] : [{ key: leaseKey(id), value: encodeLease(lease) }];
      }),
    };
  }

  /** Returns null if the cluster does not have the revision. */
  hash(revision: number): number | null {
    const records = revision < this.sweptRevision ? null : this.at(revision)?.records;
    const lines = [...(records ?? [])].map(
      ([key, { value, ...facts }]) =>
        `${key} ${Buffer.from(value).toString()} ${Object.values(facts).join()}`,
    );
    return records ? crc32c(Buffer.from(lines.sort().join("\n"))) : null;
  }

  async snapshot(): Promise<{ readonly revision: number; readonly bytes: Buffer }> {
    const { signal } = new AbortController();
    const { chunks, revision } = this.#driver.machine.openSnapshot({
      chunkBytesMax: 1 << 18,
      signal,
    });
    const header = { program: "0", formatVersion: FORMAT_VERSION, clusterId: this.clusterId };
    return { revision, bytes: await joinPieces(snapshotFile({ ...header, revision }, chunks)) };
  }
}
