import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { podName } from "../../../../src/operator/crd/names.ts";
import { RESTORE, restoreRequestOf } from "../../../../src/operator/crd/restore.ts";
import type { AccessFile } from "../../../../src/process/identity/carried-access.ts";
import { storedAuth } from "../../../../src/state-machine/kv/auth/auth-rows.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import { AccessChanges } from "./access-changes.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";

/**
 * What must hold during a restore in place.
 * - `one-cluster-writes`: when the new cluster begins, no member of the old one can accept a write.
 * - `restore-proven-first`: the old cluster is abandoned only after the owner has confirmed, and
 *   while a filled volume is there.
 * - `restored-in-place`: the new cluster begins on the filled volume.
 * - `access-carried`: the new cluster has each fence and each revocation that a member
 *   acknowledged, unless that member has died or was declared down, and the plan had not read the
 *   change from a leader.
 */
export class InPlaceChecks {
  readonly changes: AccessChanges;
  /** The access that the node of a restored volume has stored, by the volume's id. */
  readonly #accessFiles = new Map<string, string>();
  /** When the latest restore began. */
  #begunAtUs = 0;
  readonly #simulation: Simulation;
  readonly #api: ApiServer;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
    this.changes = new AccessChanges(dependencies);
  }

  accessFileOf({ volume: { storeId } }: Life): AccessFile {
    return {
      read: async () => this.#accessFiles.get(storeId) ?? null,
      write: async (text) => void this.#accessFiles.set(storeId, text),
    };
  }

  /** Whether a restore in place has reserved this id for its new cluster. */
  isRestored(clusterId: string): boolean {
    return this.#api.state.cluster?.status?.restore?.clusterID === clusterId;
  }

  writingStatus(before: RaftClusterStatus | undefined, { restore }: RaftClusterStatus): void {
    if (restore?.id !== before?.restore?.id) {
      this.#begunAtUs = this.#simulation.world.nowUs;
    }
    if (restore?.phase !== "Stopping" || before?.restore?.phase === "Stopping") {
      return;
    }
    const request = this.#api.state.cluster?.metadata.annotations?.[RESTORE] ?? "";
    const { isFilled } = this.#simulation.process(restore.ordinal).volume;
    if (!isFilled || !request.includes(`"confirm":"${restore.clusterID}"`)) {
      this.#simulation.world.violate(
        "restore-proven-first",
        `the old cluster is abandoned ${isFilled ? "without a confirmation" : "for an empty volume"}`,
      );
    }
  }

  bootstrapping({ volume }: Life, clusterId: string): void {
    const { world, coverage, processes } = this.#simulation;
    if (!this.isRestored(clusterId)) {
      return;
    }
    coverage.add("restoresInPlace");
    if (!volume.isFilled) {
      world.violate("restored-in-place", `${clusterId} begins on the empty ${volume.storeId}`);
    }
    const serving = processes.flatMap(({ assignedLife: life }) =>
      life?.parts?.node.isMember() === true &&
      !this.#simulation.abandonment.isKnownTo(life, life.parts.clusterId)
        ? [life.nodeId]
        : [],
    );
    if (serving.length > 0) {
      world.violate(
        "one-cluster-writes",
        `${clusterId} begins while the nodes ${serving.join(", ")} of the old cluster still serve`,
      );
    }
  }

  bootstrapped({ storage }: Life, clusterId: string): void {
    const { cluster } = this.#api.state;
    if (cluster === null || !this.isRestored(clusterId)) {
      return;
    }
    const { world, coverage } = this.#simulation;
    const request = restoreRequestOf(cluster);
    const down = request !== null && "down" in request ? request.down : undefined;
    const isCurrent = cluster.status?.restore?.access?.isCurrent === true;
    const view = storage.stateView();
    const restored = storedAuth(view);
    view.close();
    for (const { text, by, atUs, isIn } of this.changes.acknowledged) {
      const isAsked = !by.isDead && down?.includes(podName(KEY.name, by.process.place)) === false;
      if (isAsked || (isCurrent && atUs < this.#begunAtUs)) {
        coverage.add("accessChangesCarried");
        if (!isIn(restored)) {
          world.violate("access-carried", `${text}, but not in the restored cluster ${clusterId}`);
        }
      }
    }
  }
}
