import type { RaftCluster, RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { constraintsOf, type StoredPod } from "./api-state.ts";
import { zoneNames } from "./scheduler.ts";

/**
 * What an operator must never do if volumes belong to zones. All zones always have room.
 * - `change-keeps-spread`: no change of volumes ends with a majority of the voters in one zone.
 * - `roll-strands-no-pod`: no rolling update restarts a working pod that its zone would refuse.
 */
export class ZoneChecks {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
  }

  /** Returns for each zone how many of these members have their volumes there. */
  countsOf(members: readonly { readonly ordinal: number }[] = []): ReadonlyMap<string, number> {
    const zones = members.map(({ ordinal }) => this.#api.state.claims.get(ordinal)?.zone);
    return new Map(
      zoneNames(this.#simulation.options.zones?.count ?? 0).map((name) => [
        name,
        zones.filter((zone) => zone === name).length,
      ]),
    );
  }

  writingStatus(before: RaftClusterStatus | undefined, after: RaftClusterStatus): void {
    const { operation, members = [], quorum, replacements } = after;
    const replicas = this.#api.state.cluster?.spec.replicas ?? 0;
    const endsChange =
      before?.operation === undefined &&
      operation?.type === "RemoveMember" &&
      operation.cause === undefined &&
      replacements?.volumeChange !== undefined &&
      quorum?.healthyVoters === replicas + 1 &&
      members.length === replicas + 1;
    const staying = members.filter(({ nodeID }) => nodeID !== operation?.nodeID);
    const isMoved = staying.every(
      ({ ordinal }) => this.#api.state.claims.get(ordinal)?.storageClassName !== undefined,
    );
    for (const [zone, count] of endsChange && isMoved && replicas >= 3
      ? this.countsOf(staying)
      : []) {
      if (count > replicas / 2) {
        const sentence = `the extra member is removed, and ${count} of ${replicas} voters stay in the zone ${zone}`;
        this.#simulation.world.violate("change-keeps-spread", sentence);
      }
    }
  }

  /** An operator that has been paused may act on members that are long gone, which is left out. */
  rolling(pod: StoredPod, seen: RaftCluster): void {
    const { set, cluster } = this.#api.state;
    const [constraint] = constraintsOf(set?.manifest ?? {});
    const { members = [], operation } = cluster?.status ?? {};
    const isCurrent = seen.metadata.resourceVersion === cluster?.metadata.resourceVersion;
    const areAllPlaced = members.every(({ ordinal }) => {
      const one = this.#api.state.pods.get(ordinal);
      return one?.isReady === true && one.isUncounted !== true;
    });
    const isMember = members.some(({ ordinal }) => ordinal === pod.ordinal);
    if (constraint?.whenUnsatisfiable !== "DoNotSchedule" || operation !== undefined) {
      return;
    }
    // The scheduler also counts a pod that waits on an empty volume to become a member.
    const waiting = [...this.#api.state.pods.values()].filter(
      (one) =>
        one.zone !== undefined &&
        one.isUncounted !== true &&
        one.terminationDueUs === null &&
        !members.some(({ ordinal }) => ordinal === one.ordinal),
    );
    const counts = this.countsOf([...members, ...waiting]);
    const skew = (counts.get(pod.zone ?? "") ?? 0) - Math.min(...counts.values());
    if (isCurrent && isMember && areAllPlaced && skew > constraint.maxSkew) {
      const sentence = `${pod.name} is restarted, although its zone ${pod.zone} has a skew of ${skew}`;
      this.#simulation.world.violate("roll-strands-no-pod", sentence);
    }
  }
}
