import type { RaftCluster, RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { isSuspended } from "../../../../src/operator/crd/api-types.ts";
import { replaceRequestOf } from "../../../../src/operator/crd/replace-request.ts";
import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import type { ConfState } from "../../../../src/raft/index.ts";
import type { ApplyOperations } from "../../../../src/storage/types.ts";
import type { Check } from "../checks/check.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { type StoredClaim, type StoredPod, templateOf } from "./api-state.ts";
import { InPlaceChecks } from "./in-place-checks.ts";
import { RecoveryChecks } from "./recovery-checks.ts";
import { RestoreChecks } from "./restore-checks.ts";
import { ZoneChecks } from "./zone-checks.ts";

interface Assigned {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly storeId: string;
}

/**
 * What an operator must never do, checked at the moment when it acts.
 * - `one-bootstrap`: a resource and its volumes only ever have one cluster.
 * - `id-one-store`: no two stores have the same id.
 * - `member-volume-kept`: no claim of a member is deleted.
 * - `scaling-spares-members`: scaling removes no member's pod.
 * - `restart-by-spec-only`: pods are replaced only after a change of the spec, or if the cluster of
 *   their members was replaced, or after their member was removed in order to be replaced.
 * - `roll-keeps-quorum`: a rolling restart never stops a majority.
 * - `retained-volume-kept`: volumes that the policy retains are not deleted.
 * - `cancel-spares-data`: a cancelled scale-up deletes no waiting claim that a node has used.
 * - `gone-with-its-pods`: when the resource is gone, its pods are gone too.
 * - `reserved-ids-kept`: an id that a status has reserved stays reserved.
 * - `replaced-in-one-change`: a lost voter is removed in the change that adds its replacement.
 * - `old-volume-kept`: no volume is deleted that a cluster without its quorum has left.
 * - `claim-as-asked`: no claim is resized to less than the spec asks for.
 * - `membership-keeps-quorum`: a majority of the new voters have their volumes.
 */
export class OperatorChecks implements Check {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  readonly recovery: RecoveryChecks;
  readonly restore: RestoreChecks;
  readonly inPlace: InPlaceChecks;
  readonly zones: ZoneChecks;
  #bootstrapped: string | null = null;
  /**
   * Ordinals whose pods operators have deleted: which pod that was, and which life of which
   * operator did it.
   */
  readonly #rolled = new Map<number, { readonly uid: string; readonly by: string }>();
  readonly #formerVoters = new Set<number>();
  #scaledBy = "nobody";
  #isSuspending = false;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
    this.recovery = new RecoveryChecks(dependencies);
    this.restore = new RestoreChecks(dependencies);
    this.inPlace = new InPlaceChecks(dependencies);
    this.zones = new ZoneChecks(dependencies);
  }

  /** There is a cluster before any operator. */
  exists(voters: readonly number[]): void {
    this.#bootstrapped = "the cluster that was there";
    for (const voter of voters) {
      this.#formerVoters.add(voter);
    }
  }

  assigning(request: Assigned, by: "bootstrap" | "join"): void {
    const { clusterId, nodeId, storeId } = request;
    const text = `node ${nodeId} of ${clusterId} on ${storeId}`;
    if (by === "bootstrap" && !this.inPlace.isRestored(clusterId)) {
      this.#bootstrapped ??= text;
      if (this.#bootstrapped !== text) {
        this.#violate("one-bootstrap", `${text} is bootstrapped after ${this.#bootstrapped}`);
      }
    }
    const other = this.#simulation.processes.find(
      ({ volume }) =>
        volume.identity.kind === "assigned" &&
        volume.identity.nodeId === nodeId &&
        volume.storeId !== storeId,
    );
    if (other !== undefined) {
      this.#violate("id-one-store", `${text} has the id of store ${other.volume.storeId}`);
    }
  }

  /** The size of the StatefulSet is being changed. */
  scaling({ by, seen }: { readonly by: string; readonly seen: RaftCluster | null }): void {
    this.#scaledBy = by;
    // The suspension may be over before the pods are told.
    this.#isSuspending = seen !== null && isSuspended(seen.spec);
  }

  /** The StatefulSet controller ends a pod beyond the size. */
  scaledAway(pod: StoredPod): void {
    const { cluster, set } = this.#api.state;
    const nodeId = this.#memberAt(pod.ordinal);
    const isWanted =
      cluster !== null && cluster.metadata.deletionTimestamp === undefined && !this.#isSuspending;
    if (nodeId !== null && isWanted && set !== null && this.#scaledBy !== "user") {
      this.#violate(
        "scaling-spares-members",
        `${this.#scaledBy} scaled ${pod.name} away, where member ${nodeId} is`,
      );
    }
  }

  deletingClaim(claim: StoredClaim, seen: RaftCluster): void {
    const member = this.#memberAt(claim.ordinal);
    if (member !== null) {
      this.#violate(
        "member-volume-kept",
        `an operator deletes ${claim.name}, the volume of member ${member}`,
      );
    }
    const { nodeId, volume } = this.#simulation.process(claim.ordinal);
    const { identity } = volume;
    if (identity.kind === "assigned" && this.#simulation.isReplaced(identity.clusterId)) {
      this.#violate(
        "old-volume-kept",
        `an operator deletes ${claim.name}, which may have the only copy of some write`,
      );
    }
    const { whenScaled } = seen.spec.storage.retentionPolicy;
    const operation = seen.status?.operation;
    const isUpcoming = seen.status?.upcomingPods?.some(({ ordinal }) => ordinal === claim.ordinal);
    if (isUpcoming === true && nodeId !== null && seen.metadata.deletionTimestamp === undefined) {
      this.#violate(
        "cancel-spares-data",
        `an operator deletes ${claim.name} as unused, although node ${nodeId} has run on it`,
      );
    }
    const cause = operation?.type === "RemoveMember" ? operation.cause : undefined;
    if (cause !== undefined && !claim.isTerminating) {
      this.#simulation.coverage.add("volumesReplaced");
    }
    const isRequested = cause === "Requested" || replaceRequestOf(seen)?.nodeID === String(nodeId);
    const isRetained = whenScaled === "Retain" && !isRequested;
    if (nodeId !== null && this.#formerVoters.has(nodeId) && isRetained) {
      this.#violate(
        "retained-volume-kept",
        `an operator deletes ${claim.name}, which the spec tells it to keep`,
      );
    }
  }

  resizingClaim(
    { name }: StoredClaim,
    {
      bytes,
      seen,
      by,
    }: { readonly bytes: number; readonly seen: RaftCluster; readonly by: string },
  ): void {
    const { size } = seen.spec.storage;
    if (bytes < (quantityValue(size) ?? 0)) {
      this.#violate("claim-as-asked", `${by} asks for ${bytes} bytes for ${name}, not for ${size}`);
    }
  }

  /** The resource goes for good: whoever waits for that makes another one, or removes a machine. */
  lettingGo(by: string): void {
    // What was made in this very moment was not there when it was looked at; and another operator
    // may not know yet that the resource is to go. Both go with their owner.
    const pods = [...this.#api.state.pods.values()].filter(({ phase }) => phase === "running");
    const isOwnWork = processOf(by) === processOf(this.#scaledBy);
    if (pods.length > 0 && isOwnWork) {
      const names = pods.map(({ name }) => name).join(", ");
      this.#violate("gone-with-its-pods", `${by} lets the resource go while there are ${names}`);
    }
  }

  /** Of the resource that was seen, and with the present status as the server has it. */
  writingStatus(before: RaftClusterStatus | undefined, after: RaftClusterStatus): void {
    this.restore.writingStatus(after);
    this.inPlace.writingStatus(before, after);
    this.zones.writingStatus(before, after);
    const isSame = before?.clusterID === after.clusterID;
    if (isSame && Number(after.nextNodeID ?? 0) < Number(before?.nextNodeID ?? 0)) {
      this.#violate(
        "reserved-ids-kept",
        `status.nextNodeID goes back from ${before?.nextNodeID} to ${after.nextNodeID}`,
      );
    }
  }

  /**
   * Of two operators at once each sees what the other does a moment late: then only the budget of
   * disruptions protects the majority, which is asked for nothing here.
   */
  deletingPod(pod: StoredPod, seen: RaftCluster, by: string): void {
    const { set } = this.#api.state;
    const image = seen.spec.image ?? seen.status?.image ?? set?.image ?? "";
    const { recovery } = seen.status ?? {};
    if (recovery !== undefined && this.#simulation.isReplaced(recovery.abandonedClusterID)) {
      return;
    }
    if (seen.status?.restore?.phase === "Stopping") {
      return;
    }
    // Before a cluster begins, pods that have loaded another cluster's Secrets are deleted.
    if (
      seen.status?.clusterID === undefined &&
      set === null &&
      this.#memberAt(pod.ordinal) === null
    ) {
      return;
    }
    const operation = seen.status?.operation;
    const isReplaced =
      operation?.type === "RemoveMember" &&
      operation.cause !== undefined &&
      operation.ordinal === pod.ordinal;
    if (isReplaced && this.#memberAt(pod.ordinal) === null) {
      return;
    }
    if (pod.template === templateOf(seen, image)) {
      this.#violate(
        "restart-by-spec-only",
        `${by} deletes ${pod.name}, which runs what the spec asks for`,
      );
    }
    // One that is not ready, or does not run, serves nobody: the plan lets it go at once, for its
    // new template may be what it waits for.
    if (pod.isReady && this.#simulation.process(pod.ordinal).life !== null) {
      this.#rolled.set(pod.ordinal, { uid: pod.uid, by });
    }
    const { voters } = this.#simulation.configurations.latest.confState;
    const taken = voters.filter((voter) => {
      const place = this.#simulation.processOf(voter)?.place ?? -1;
      const stored = this.#api.state.pods.get(place);
      const rolled = this.#rolled.get(place);
      return (
        rolled?.by === by &&
        (stored === undefined || stored.uid === rolled.uid || stored.phase === "pending")
      );
    });
    // Of two voters none can be spared, and one has to go all the same; then the other one serves
    // nobody.
    const isMajority = (count: number): boolean => count > voters.length / 2;
    const left = voters.length - taken.length;
    if (isMajority(left + 1) && !isMajority(left) && taken.length > 1) {
      this.#violate(
        "roll-keeps-quorum",
        `${by} has deleted the pods of ${taken.length} of ${voters.length} voters: ${taken.join(", ")}`,
      );
    }
  }

  applied(life: Life, { confState }: ApplyOperations): void {
    if (confState === null) {
      return;
    }
    const { voters } = confState;
    for (const voter of voters) {
      this.#formerVoters.add(voter);
    }
    this.#checkReplacement(confState);
    const intact = voters.filter((voter) => this.#simulation.processOf(voter) !== null);
    const isLatest = this.#simulation.configurations.latest.confState === confState;
    if (isLatest && intact.length <= voters.length / 2) {
      this.#violate(
        "membership-keeps-quorum",
        `node ${life.nodeId} went to voters ${voters.join(", ")}, of which only ${intact.join(", ")} have their volumes`,
      );
    }
  }

  /** The successor votes only once the lost one does not. */
  #checkReplacement({ voters, votersOutgoing }: ConfState): void {
    const operation = this.#api.state.cluster?.status?.operation;
    if (operation?.type !== "ReplaceMember" || votersOutgoing.length > 0) {
      return;
    }
    const { nodeID, replacesNodeID } = operation;
    if (voters.includes(Number(nodeID)) && voters.includes(Number(replacesNodeID))) {
      this.#violate(
        "replaced-in-one-change",
        `node ${nodeID} votes beside node ${replacesNodeID}, which it replaces`,
      );
    }
  }

  /** The member of the latest configuration whose volume is at this place. */
  #memberAt(place: number): number | null {
    const { nodeId } = this.#simulation.process(place);
    const { voters, learners, votersOutgoing } = this.#simulation.configurations.latest.confState;
    return nodeId !== null && [...voters, ...votersOutgoing, ...learners].includes(nodeId)
      ? nodeId
      : null;
  }

  #violate(check: string, sentence: string): void {
    this.#simulation.world.violate(check, sentence);
  }
}

/** Of `operator-1.3`, the third life of operator-1. */
function processOf(life: string): string {
  return life.slice(0, life.lastIndexOf("."));
}
