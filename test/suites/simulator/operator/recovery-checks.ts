import type { RecoveryRequest } from "../../../../src/api/identity-request.ts";
import type { Entry, LogIndex } from "../../../../src/raft/index.ts";
import { describeEntry, isSameEntry } from "../checks/ledger.ts";
import type { SimStorage } from "../disk.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";

/**
 * What holds when a new cluster takes the place of one that has lost its quorum.
 * - `one-successor`: there is only one, with the id that the status has reserved.
 * - `old-members-told`: before it begins, the members of the old one are told to serve nobody.
 * - `survivor-keeps-log`: it has everything that the chosen survivor had.
 */
export class RecoveryChecks {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  /** By volume: what its member had when it was asked to begin the new cluster. */
  readonly #logs = new Map<string, ReadonlyMap<LogIndex, Entry>>();
  #successor: string | null = null;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
  }

  recovering({ abandonedClusterId, storeId }: RecoveryRequest, storage: SimStorage): void {
    const { world } = this.#simulation;
    if (!this.#simulation.isAbandoned(abandonedClusterId)) {
      world.violate(
        "old-members-told",
        `${storeId} begins a new cluster while members of ${abandonedClusterId} may serve`,
      );
    }
    const end = storage.lastIndex() + 1;
    const read = storage.entries(storage.appliedIndex() + 1, end, Number.MAX_SAFE_INTEGER);
    const entries = read.kind === "entries" ? read.entries : [];
    this.#logs.set(storeId, new Map(entries.map((entry) => [entry.index, entry])));
  }

  succeeded(first: SimStorage): void {
    const { world, coverage, ledger } = this.#simulation;
    const identity = first.identity();
    const clusterId = identity.kind === "assigned" ? identity.clusterId : "";
    const reserved = this.#api.state.cluster?.status?.recovery?.clusterID;
    coverage.add("recoveries");
    if (this.#successor !== null || reserved !== clusterId) {
      world.violate(
        "one-successor",
        `${identity.storeId} begins ${clusterId}; reserved is ${reserved}, there was ${this.#successor}`,
      );
    }
    this.#successor = clusterId;
    const log = this.#logs.get(identity.storeId);
    ledger.onCommitted((entry) => {
      const before = log?.get(entry.index);
      // Changes of members have lost their effect.
      if (before?.type === "normal" && !isSameEntry(before, entry)) {
        world.violate(
          "survivor-keeps-log",
          `the new cluster has ${describeEntry(entry)}, the survivor had ${describeEntry(before)}`,
        );
      }
    });
  }
}
