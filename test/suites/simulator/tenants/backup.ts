import { raisedRevision } from "../../../../src/model/raised-revision.ts";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import { AccessCarrier } from "../../../../src/process/identity/carried-access.ts";
import { laterSnapshot } from "../../../../src/snapshot-files/later-snapshot.ts";
import { lockingUsers } from "../../../../src/snapshot-files/locked-users.ts";
import type { Snapshot } from "../../../../src/snapshot-files/snapshot.ts";
import { authToText } from "../../../../src/state-machine/kv/auth/auth-rows.ts";
import { accessVersionOf } from "../../../../src/state-machine/kv/auth/restored-access.ts";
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
  readonly #world: TenantWorld;
  readonly #snapshot: Snapshot;

  constructor(world: TenantWorld, { cluster, clusterId }: Member, places: readonly Place[]) {
    const all = { start: new Uint8Array(0), end: null, limit: Number.MAX_SAFE_INTEGER };
    const view = cluster.kv.store.inner.view();
    this.#world = world;
    this.name = world.unique("backup");
    this.tenants = new Map(places.map((place) => [place, place.model.backUp()]));
    this.#snapshot = {
      clusterId,
      origin: clusterId,
      revision: cluster.revision,
      formatVersion: FORMAT_VERSIONS.max,
      bytes: 0,
      sha256: "",
      stageTo: async (stage) => {
        await stage.write(view.scan(all).map(({ key, value }) => ({ op: "put", key, value })));
        return [];
      },
    };
  }

  /** Stops the site's member, and returns the one that replaces it in a restore in place. */
  async restore(site: Site, witness: Witness, checkpoint: Checkpoint): Promise<Member | null> {
    const old = site.member;
    const volume = await this.#fillVolume(old);
    const carrier = new AccessCarrier({
      storage: { stateView: () => volume.store.view() },
      file: { read: async () => null, write: async () => undefined },
    });
    const choices = {
      isCurrent: witness === "the leader",
      isOwnBackup: this.#snapshot.clusterId === old.clusterId,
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
    if (site.member !== old) {
      return null;
    }
    old.cluster.downUntilMs = Number.POSITIVE_INFINITY;
    await old.cluster.serially(carry);
    volume.store.inner.commit({ writes: carrier.rowsFor("Off").writes }, volume.index);
    return new Member(this.#world, { volume, replaces: old });
  }

  async #fillVolume({ cluster }: Member): Promise<KvDriver> {
    const { revision } = this.#snapshot;
    const highestKnown = Math.max(revision, cluster.revision);
    const later = raisedRevision({ highestKnown, nowMs: this.#world.time.now() }) - revision;
    const stage = new MemoryStateStage();
    const raised = laterSnapshot(this.#snapshot, { later });
    await lockingUsers(raised, { mode: null, found: () => undefined }).stageTo(stage);
    const volume = new KvDriver();
    volume.index = 1;
    volume.store.inner.install(stage, volume.index);
    return volume;
  }
}
