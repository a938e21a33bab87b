import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { zoneNames } from "./scheduler.ts";

/**
 * What an operator must never do if volumes belong to zones. All zones always have room.
 * - `change-keeps-spread`: no change of volumes ends with a majority of the voters in one zone.
 */
export class ZoneChecks {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
  }

  /** Returns for each zone how many of these members have their volumes there. */
  #countsOf(members: readonly { readonly ordinal: number }[] = []): ReadonlyMap<string, number> {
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
      ? this.#countsOf(staying)
      : []) {
      if (count > replicas / 2) {
        const sentence = `the extra member is removed, and ${count} of ${replicas} voters stay in the zone ${zone}`;
        this.#simulation.world.violate("change-keeps-spread", sentence);
      }
    }
  }
}
