import { SNAPSHOT_CHUNK_BYTES } from "../../../../src/api/maintenance/snapshot-file.ts";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import { AccessCarrier } from "../../../../src/process/identity/carried-access.ts";
import { raisedSnapshot } from "../../../../src/snapshot-files/later-snapshot.ts";
import { lockingUsers } from "../../../../src/snapshot-files/locked-users.ts";
import type { Snapshot } from "../../../../src/snapshot-files/snapshot.ts";
import { stageRestored } from "../../../../src/snapshot-files/restored-volume.ts";
import { authToText } from "../../../../src/state-machine/kv/auth/auth-rows.ts";
import { accessVersionOf } from "../../../../src/state-machine/kv/auth/restored-access.ts";
import { stageSnapshot } from "../../../../src/state-machine/kv/snapshots/snapshot-reader.ts";
import { MemoryStateStage } from "../../../../src/state-machine/memory-state-store.ts";
import { KvDriver } from "../../../support/kv-driver.ts";
import { Member } from "./member.ts";
import type { Tenant } from "./model.ts";
import type { Place } from "./place.ts";
import type { Site } from "./site.ts";
import type { Checkpoint, TenantWorld } from "./world.ts";

/** Says which old member tells a restore in place about the present users and fences. */
export type Witness = "the leader" | "a follower" | "nobody";

/** A backup of a whole cluster, and what the model knew of its tenants at that time. */
export class Backup {
  readonly name: string;
  readonly tenants: ReadonlyMap<Place, Tenant | null>;
  readonly snapshot: Snapshot;
  readonly #world: TenantWorld;

  /** The caller must be within `cluster.serially`. */
  static async take(world: TenantWorld, member: Member, places: readonly Place[]): Promise<Backup> {
    const { chunks } = member.cluster.kv.machine.openSnapshot({
      chunkBytesMax: SNAPSHOT_CHUNK_BYTES,
      signal: new AbortController().signal,
      reader: { kind: "client" },
    });
    const read = async (): Promise<Backup> => {
      const all: Uint8Array[] = [];
      for await (const chunk of chunks) {
        all.push(chunk);
      }
      return new Backup(world, member, places, all);
    };
    return await world.instantly(read());
  }

  private constructor(
    world: TenantWorld,
    { cluster, clusterId }: Member,
    places: readonly Place[],
    chunks: readonly Uint8Array[],
  ) {
    this.#world = world;
    this.name = world.unique("backup");
    this.tenants = new Map(places.map((place) => [place, place.model.backUp()]));
    this.snapshot = {
      clusterId,
      origin: clusterId,
      revision: cluster.revision,
      formatVersion: FORMAT_VERSIONS.max,
      bytes: 0,
      sha256: "",
      stageTo: async (stage) => {
        await stageSnapshot(ReadableStream.from(chunks), stage);
        return [];
      },
    };
  }

  /** Stops the site's member, and returns the one that replaces it in a restore in place. */
  async restore(site: Site, witness: Witness, checkpoint: Checkpoint): Promise<Member | null> {
    const { member: old, uid } = site;
    const volume = await this.#fillVolume(this.#raisedAbove(old.cluster.revision));
    const carrier = new AccessCarrier({
      storage: { stateView: () => volume.store.view() },
      file: { read: async () => null, write: async () => undefined },
    });
    const choices = {
      isCurrent: witness === "the leader",
      isOwnBackup: this.snapshot.clusterId === old.clusterId,
      usersFromBackup: this.#world.random.chance(20),
    };
    const carry = async (): Promise<void> => {
      const [version, appliedIndex] = [accessVersionOf(old.auth), old.cluster.kv.index];
      if (witness !== "nobody" && version !== carrier.status.carried?.version) {
        await carrier.carry({ version, appliedIndex, choices, text: authToText(old.auth) });
      }
    };
    await carry();
    // The old cluster goes on serving until the owner confirms the plan.
    await checkpoint();
    if (site.member !== old || site.uid !== uid || !site.servesClients) {
      return null;
    }
    // The operator fails a restore whose revision the old cluster has reached meanwhile.
    if (old.cluster.revision >= new KvDriver({}, { before: volume }).machine.revision()) {
      return null;
    }
    old.cluster.downUntilMs = Number.POSITIVE_INFINITY;
    await old.cluster.serially(carry);
    volume.store.inner.commit({ writes: carrier.rowsFor("Off").writes }, volume.index);
    return new Member(this.#world, { volume, replaces: old });
  }

  /** Returns the first member of a cluster with `spec.bootstrap.restore`. */
  async restoreAsNew({ keepsRevision }: { readonly keepsRevision: boolean }): Promise<Member> {
    const volume = await this.#fillVolume(keepsRevision ? this.snapshot : this.#raisedAbove(0));
    return new Member(this.#world, { volume });
  }

  #raisedAbove(highestKnown: number): Snapshot {
    return raisedSnapshot(this.snapshot, { highestKnown, nowMs: this.#world.time.now() });
  }

  async #fillVolume(snapshot: Snapshot): Promise<KvDriver> {
    const stage = new MemoryStateStage();
    const locked = lockingUsers(snapshot, { mode: null, found: () => undefined });
    await this.#world.instantly(stageRestored(locked, stage));
    const volume = new KvDriver();
    volume.index = 1;
    volume.store.inner.install(stage, volume.index);
    return volume;
  }
}
