import type { RecoveryRequest } from "../../../../src/api/identity-request.ts";
import { isApplyingRecovery } from "../../../../src/core/members/cluster-recovery.ts";
import { WHOLE_KEYSPACE } from "../../../../src/model/keyspaces.ts";
import type { Entry, LogIndex } from "../../../../src/raft/index.ts";
import { describeEntry, isSameEntry } from "../checks/ledger.ts";
import type { SimStorage } from "../disk.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";

/**
 * What holds when a new cluster takes the place of one that has lost its quorum.
 * - `one-successor`: there is only one, with the id that the status has reserved.
 * - `old-members-told`: before it begins, the members of the old one are told to serve nobody.
 * - `survivor-keeps-log`: it has everything that the chosen survivor had.
 * - `revisions-never-go-back`: its members serve only above all revisions of the old one, and tell
 *   every watch of the old one to start over.
 */
export class RecoveryChecks {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  /** By volume: what its member had when it was asked to begin the new cluster. */
  readonly #logs = new Map<string, ReadonlyMap<LogIndex, Entry>>();
  #successor: string | null = null;
  /** No member of the old cluster has given out a higher revision. */
  #oldRevision = 0;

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
    // An entry makes at most one revision, so this covers the members that nobody has asked.
    this.#oldRevision += this.#simulation.ledger.lastIndex;
    const end = storage.lastIndex() + 1;
    const read = storage.entries(storage.appliedIndex() + 1, end, Number.MAX_SAFE_INTEGER);
    const entries = read.kind === "entries" ? read.entries : [];
    this.#logs.set(storeId, new Map(entries.map((entry) => [entry.index, entry])));
  }

  /** Is called whenever the operator asks a member for its status. */
  asked({ parts, storage }: Life): void {
    if (parts === null || parts.kv === null) {
      return;
    }
    const { kv, clusterId, nodeId } = parts;
    if (clusterId !== this.#successor) {
      this.#oldRevision = Math.max(this.#oldRevision, kv.revision());
      return;
    }
    // A node process admits its clients under the same conditions.
    const servesClients =
      parts.node.isMember() && !isApplyingRecovery(storage) && !storage.isStateMissing();
    const { historyFrom } = kv.auth.state.gateOf(WHOLE_KEYSPACE);
    const isCurrent = kv.appliedIndex() === storage.appliedIndex();
    if (servesClients && isCurrent && historyFrom <= this.#oldRevision + 1) {
      this.#simulation.world.violate(
        "revisions-never-go-back",
        `node ${nodeId} serves revision ${kv.revision()} and watches from ${historyFrom}, but the old cluster may have reached ${this.#oldRevision}`,
      );
    }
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
