import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { RESTORE } from "../../../../src/operator/crd/restore.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";

/**
 * What must hold during a restore in place.
 * - `one-cluster-writes`: when the new cluster begins, no member of the old one can accept a write.
 * - `restore-proven-first`: the old cluster is abandoned only after the owner has confirmed, and
 *   while a filled volume is there.
 * - `restored-in-place`: the new cluster begins on the filled volume.
 */
export class InPlaceChecks {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
  }

  /** Whether a restore in place has reserved this id for its new cluster. */
  isRestored(clusterId: string): boolean {
    return this.#api.state.cluster?.status?.restore?.clusterID === clusterId;
  }

  writingStatus(before: RaftClusterStatus | undefined, { restore }: RaftClusterStatus): void {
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
}
