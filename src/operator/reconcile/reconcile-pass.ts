import { judge, type Verdicts } from "../verdicts/judge.ts";
import type { Looks } from "./looks.ts";
import type { Look } from "../facts/look.ts";
import type { Logger } from "../../utils/logger.ts";
import { assertNever } from "../../utils/assert.ts";
import { act, type ActDependencies } from "./act.ts";
import type { RaftClusterStatus } from "../crd/api-types.ts";
import type { ActingStep } from "./crash-points.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { HostError } from "../crd/host-error.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { type ClusterObservation, ask } from "../facts/ask.ts";
import { plan, planStatus, type PlanContext, type StatusUpdate } from "../plan/plan.ts";
import { LEADER_STEPS } from "../members/intent.ts";
import type { Step, StepKind } from "../plan/step.ts";
import { differsMaterially } from "../verdicts/status.ts";
import type { StepFailure } from "../verdicts/step-failure.ts";
import { certificatesEveryMs } from "../cluster-certificates/certificate-keeper.ts";
import { isRotating } from "../crd/rotation.ts";
import { keepsClientsOut } from "../crd/admission.ts";
import {
  type AdmissionDependencies,
  barBeforeStart,
  isAdmissionDue,
  keepAdmission,
} from "./keep-admission.ts";
import { keepCredentials } from "./keep-credentials.ts";
import type { ClusterMemories } from "./cluster-memories.ts";
import type { ClusterMemory } from "./cluster-memory.ts";
import { leaveToOther } from "./leave-to-other.ts";
import { withLatestBackup } from "./latest-backup.ts";
import { withRestore } from "./restore-steps.ts";
import { nextReconcileMs } from "./next-reconcile.ts";
import type { ClusterReconcilerDependencies, ClusterReconcilerOptions } from "./options.ts";
import { changeAuth, hasUnprotectedNode, nextAuthChange } from "./change-auth.ts";
import { outcomeOfError, type StepOutcome } from "./step-outcome.ts";

export interface ReconcileResult {
  /**
   * The delay before the next reconcile if nothing changes. With null, only a change causes another
   * reconcile.
   */
  readonly requeueAfterMs: number | null;
}

/**
 * How many calls, such as membership changes, the Raft leader may refuse before the reconcile ends.
 * The first refusal may only mean that the call was planned on an outdated Raft configuration, so
 * the operator observes the cluster again and tries once more.
 */
const LEADER_REFUSALS_MAX = 2;
/**
 * The resource's status only reports that the Raft leader refuses a membership change once this
 * many reconciles in a row have ended that way. A single refusal may mean nothing, because for a
 * moment between two heartbeats, a leader may wrongly believe that it has lost its quorum.
 */
const REFUSED_RECONCILES_REPORTED = 3;
/**
 * The maximum number of actions in one reconcile, so that one resource cannot starve the others.
 */
const STEPS_MAX = 32;
/**
 * How often the operator writes the StatefulSet and the cluster's other objects again even though
 * it knows of no difference from the spec.
 */
const ENSURE_EVERY_MS = 60_000;
/**
 * How often the StatefulSet and the cluster's other objects are written again while watches report
 * no change at all. This is still needed, because not all of these objects are watched.
 */
const QUIET_ENSURE_EVERY_MS = 1_800_000;
/** Interval between checks whether another operator still works on a resource. */
const OTHERS_REQUEUE_MS = 60_000;

/**
 * One reconcile of one resource. It runs in rounds, until nothing more can be done now. Each round
 * has five stages: look (read the resource, pods and volumes), ask (call the nodes), judge (draw
 * conclusions), plan (choose one action) and act.
 */
export class ReconcilePass {
  readonly #key: ClusterKey;
  readonly #signal: AbortSignal;
  readonly #options: Required<ClusterReconcilerOptions>;
  readonly #dependencies: ClusterReconcilerDependencies & { readonly looks: Looks };
  readonly #memories: ClusterMemories;
  readonly #logger: Logger;
  readonly #act: ActDependencies;
  /**
   * True while this reconcile works from a cached observation, which means that nothing has changed
   * since the last reconcile.
   */
  #isQuiet = true;
  /**
   * True until this reconcile has planned its first action from a freshly read, not cached,
   * observation of the cluster.
   */
  #isFirstRound = true;
  /**
   * True once this reconcile has tried to write the StatefulSet and the cluster's other objects,
   * whether the write succeeded or was refused.
   */
  #ensured = false;
  /**
   * True if this reconcile next tries again to write the StatefulSet and the cluster's other
   * objects, which was refused in an earlier reconcile. The retry comes after all other repairs.
   */
  #retriesEnsure = false;
  #leaderRefusals = 0;
  /**
   * Why this reconcile could not change the authentication settings, or null if it succeeded or has
   * not tried.
   */
  #authRefusal: string | null = null;
  /** The kinds of actions that the operator cannot execute in this reconcile. */
  readonly #skipped: Set<StepKind>;

  constructor(
    request: { readonly key: ClusterKey; readonly signal: AbortSignal },
    options: Required<ClusterReconcilerOptions>,
    dependencies: ClusterReconcilerDependencies & {
      readonly memories: ClusterMemories;
      readonly looks: Looks;
    },
  ) {
    this.#key = request.key;
    this.#signal = request.signal;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#memories = dependencies.memories;
    this.#logger = dependencies.logger;
    this.#act = {
      host: dependencies.host,
      admin: dependencies.admin,
      restores: dependencies.restores,
      crashPoint: dependencies.crashPoint ?? ((): void => undefined),
    };
    const wait = this.#memories.find(this.#key)?.evictionWait ?? null;
    const waitsForEviction = wait !== null && dependencies.now() < wait.untilMs;
    this.#skipped = new Set(waitsForEviction ? ["deletePod"] : []);
  }

  /**
   * Runs the reconcile and returns when the next one is due.
   *
   * @throws HostError as `ClusterReconciler.reconcile` does.
   */
  async run(): Promise<ReconcileResult> {
    this.#dependencies.leaders?.forget(this.#key);
    for (let steps = 0; steps < STEPS_MAX; steps += 1) {
      this.#signal.throwIfAborted();
      const result = await this.#runRound();
      if (result !== null) {
        return result;
      }
    }
    this.#logger.warn("reconcile did not settle", { ...this.#key, stepsMax: STEPS_MAX });
    return { requeueAfterMs: this.#options.progressRequeueMs };
  }

  /**
   * Runs one round of the reconcile: observes the cluster, asks its nodes for their status, and
   * chooses and executes one action. Returns null if another round has to follow.
   */
  async #runRound(): Promise<ReconcileResult | null> {
    const seen = await this.#look();
    if (seen === null) {
      this.#memories.forget(this.#key);
      return { requeueAfterMs: null };
    }
    if (await this.#leaveToOther(seen)) {
      return { requeueAfterMs: OTHERS_REQUEUE_MS };
    }
    const { admin } = this.#dependencies;
    const deadlineMs = this.#options.adminDeadlineMs;
    const answers = await withRestore(
      await ask(seen, { admin, deadlineMs }, this.#signal),
      this.#dependencies.restores,
      this.#signal,
    );
    const question = {
      observation: answers,
      cluster: seen.cluster,
      memory: this.#memoryOf(answers),
    };
    const asked = {
      ...(await withLatestBackup(answers, this.#dependencies, this.#signal)),
      undeclaredUsers: (await this.#dependencies.undeclaredUsers?.(question, this.#signal)) ?? null,
      tenantRules: this.#dependencies.tenantRules?.(seen.cluster),
      protection: (await this.#dependencies.checkProtection?.(question, this.#signal)) ?? null,
    };
    const secured = await this.#keepAuthMode(await this.#keepCredentials(asked));
    const observation = secured && (await this.#keepAdmission(secured));
    if (observation === null) {
      return null;
    }
    const verdicts = this.#judge(observation);
    const step = plan(verdicts, this.#contextOf(observation));
    if (this.#isQuiet && !this.#isSteady(step, observation)) {
      this.#isQuiet = false;
      return null;
    }
    if (this.#isFirstRound && !this.#isQuiet) {
      this.#isFirstRound = false;
      if (await this.#reportOutageBefore(step, verdicts)) {
        return null;
      }
    }
    if (step.kind !== "wait" && !this.#skipped.has(step.kind)) {
      return this.#carryOut(step, observation);
    }
    if (this.#scheduleEnsureRetry(observation)) {
      return null;
    }
    const { progressRequeueMs } = this.#options;
    return this.#finish(
      observation,
      step.kind === "wait" ? step.requeueAfterMs : progressRequeueMs,
    );
  }

  /**
   * Reads the cluster's resource, pods and volumes. The first read of a reconcile uses the cached
   * copy, which costs no request to the API server, unless the API server has been refusing one of
   * the operator's actions or another operator manages the resource. Later reads in the same
   * reconcile bypass the cache.
   */
  async #look(): Promise<Look | null> {
    const { looks } = this.#dependencies;
    const memory = this.#memories.find(this.#key);
    const mayRecall = memory?.hostRefusals.length === 0 && memory.otherOperator === null;
    const known = this.#isQuiet && mayRecall ? await looks.recall(this.#key, this.#signal) : null;
    this.#isQuiet = known !== null && !isRotating(known.cluster);
    return this.#isQuiet ? known : await looks.take(this.#key, this.#signal);
  }

  /**
   * Whether the operator's planned action changes nothing, so that it may be based on a cached
   * observation of the cluster instead of a fresh one. Refreshing the operator's heartbeat in the
   * resource's status counts as no change. That write is safe, because it fails unless the resource
   * still has the cached version.
   */
  #isSteady(step: Step, observation: ClusterObservation): boolean {
    const { cluster, certificateState } = observation;
    const changesNothing =
      step.kind === "wait" ||
      (step.kind === "writeStatus" && !differsMaterially(cluster.status, step.status));
    return (
      changesNothing &&
      nextAuthChange(observation) === null &&
      step.requeueAfterMs === this.#options.steadyRequeueMs &&
      (certificateState?.waitingFor ?? null) === null &&
      (certificateState?.users?.waitingFor ?? null) === null
    );
  }

  /**
   * Renews or rotates the cluster's credentials if that is due, and adds their state to the
   * observation. Other steps wait for the credentials only while one of their Secrets is missing.
   */
  async #keepCredentials(observation: ClusterObservation): Promise<ClusterObservation> {
    const { cluster } = observation;
    if (cluster.metadata.deletionTimestamp !== undefined) {
      return observation;
    }
    const memory = this.#memoryOf(observation);
    const nowMs = this.#dependencies.now();
    const last = memory.credentials;
    if (this.#isQuiet && last !== null && nowMs - last.seenMs < certificatesEveryMs(cluster)) {
      return { ...observation, ...(last.state && { certificateState: last.state }) };
    }
    const dependencies = { ...this.#dependencies, nowMs, isCached: this.#isQuiet };
    const kept = await keepCredentials(observation, dependencies, this.#signal);
    const { certificateState: state, missingCredentials = [] } = kept;
    memory.credentials = missingCredentials.length > 0 ? null : { state, seenMs: nowMs };
    return kept;
  }

  /**
   * Sends revocations, the authentication mode and the users' default limits to the cluster if it
   * lacks them. A refusal is reported, and only holds up a node that would start to serve
   * unprotected. Returns null after a change, because the cluster then has to be observed again.
   */
  async #keepAuthMode(observation: ClusterObservation): Promise<ClusterObservation | null> {
    const step = nextAuthChange(observation);
    if (this.#isQuiet || step === null) {
      return observation;
    }
    if (this.#authRefusal === null) {
      const { admin } = this.#dependencies;
      const options = { deadlineMs: this.#options.adminDeadlineMs, signal: this.#signal };
      this.#authRefusal = await changeAuth(step, observation, { admin, ...options });
      if (this.#authRefusal === null) {
        return null;
      }
    }
    if (hasUnprotectedNode(observation)) {
      this.#skipped.add("bootstrap").add("join");
    }
    return { ...observation, authRefusal: this.#authRefusal };
  }

  /**
   * Works on the admission of clients to a cluster that starts from earlier data. Returns null if
   * the cluster has to be observed again.
   */
  async #keepAdmission(observation: ClusterObservation): Promise<ClusterObservation | null> {
    const dependencies = this.#admissionOf(observation);
    if (dependencies === null) {
      return observation;
    }
    if (this.#isQuiet) {
      this.#isQuiet = !isAdmissionDue(observation);
      return this.#isQuiet ? observation : null;
    }
    const outcome = await keepAdmission(observation, dependencies);
    if (outcome.kind === "changed") {
      this.#dependencies.looks.forget(this.#key);
      return null;
    }
    if (outcome.kind === "failed") {
      this.#logger.warn("the admission of clients failed", { ...this.#key, why: outcome.why });
    }
    return outcome.why !== null && keepsClientsOut(observation.admission)
      ? { ...observation, admissionWait: outcome.why }
      : observation;
  }

  #admissionOf(observation: ClusterObservation): AdmissionDependencies | null {
    const { admissions, host, now, newClusterId } = this.#dependencies;
    const [memory, signal] = [this.#memoryOf(observation), this.#signal];
    const { crashPoint } = this.#act;
    return admissions ? { admissions, host, now, newClusterId, crashPoint, memory, signal } : null;
  }

  /**
   * Executes one planned action and handles its outcome. Returns null if the reconcile has to
   * continue with another action.
   */
  async #carryOut(
    step: ActingStep,
    observation: ClusterObservation,
  ): Promise<ReconcileResult | null> {
    this.#logger.debug("reconcile step", { ...this.#key, step: step.kind });
    const outcome =
      step.kind === "ensure"
        ? await this.#ensure(step, observation)
        : await this.#execute(step, observation);
    const memory = this.#memoryOf(observation);
    if (LEADER_STEPS.has(step.kind) && (outcome.kind === "done" || outcome.kind === "failed")) {
      memory.forgetLeaderRefusals();
    }
    switch (outcome.kind) {
      case "done":
        memory.forgetHostRefusal(step.kind);
        return step.kind === "writeStatus" && !this.#scheduleEnsureRetry(observation)
          ? this.#finish(observation, step.requeueAfterMs)
          : null;
      case "again":
        return { requeueAfterMs: outcome.requeueAfterMs };
      case "held":
        this.#waitForEviction(observation, outcome);
        return null;
      case "refusedByLeader":
        return this.#retryAfterLeaderRefusal(observation, outcome.failure);
      case "refusedByHost":
        await this.#continueWithout(step.kind, observation, outcome);
        return null;
      case "failed":
        await this.#reportFailure(observation, outcome.failure);
        throw outcome.error;
      default:
        return assertNever(outcome);
    }
  }

  async #execute(step: ActingStep, observation: ClusterObservation): Promise<StepOutcome> {
    const { looks } = this.#dependencies;
    const isEnsure = step.kind === "ensure";
    if (step.kind !== "writeStatus") {
      looks.forget(this.#key, isEnsure ? "none" : undefined);
    }
    try {
      if (step.kind === "reserveBootstrap") {
        await this.#dependencies.checkFounding?.(observation.cluster, this.#signal);
      }
      const admission = this.#admissionOf(observation);
      const written = await act(step, this.#act, {
        observation,
        ...(admission && { beforeStart: () => barBeforeStart(observation, admission) }),
        deadlineMs: this.#options.adminDeadlineMs,
        leaderDeadlineMs: this.#options.leaderDeadlineMs,
        signal: this.#signal,
      });
      if (written !== null) {
        looks.update(this.#key, { cluster: written });
      }
    } catch (error) {
      // The operator's action may have taken effect although it threw an error, so the cached
      // observation of the cluster may be outdated and is dropped.
      looks.forget(this.#key, isEnsure ? "hidden" : undefined);
      this.#signal.throwIfAborted();
      const { progressRequeueMs } = this.#options;
      return outcomeOfError(step, error, { workload: observation.workload, progressRequeueMs });
    }
    if ("status" in step) {
      this.#memoryOf(observation).rememberStatus(this.#dependencies.now());
    }
    return { kind: "done" };
  }

  /**
   * Writes the StatefulSet and the cluster's other objects, and records the attempt unless its
   * result is unknown.
   */
  async #ensure(
    step: Extract<Step, { kind: "ensure" }>,
    observation: ClusterObservation,
  ): Promise<StepOutcome> {
    const startMs = this.#dependencies.now();
    const isRepair = this.#isDamaged;
    const outcome = await this.#execute(step, observation);
    if (outcome.kind === "done" || outcome.kind === "refusedByHost") {
      this.#ensured = true;
      this.#retriesEnsure = false;
      const time = { startMs, endMs: this.#dependencies.now(), isRepair };
      this.#memoryOf(observation).rememberEnsure(observation.cluster, step.workload, time);
    }
    return outcome;
  }

  /**
   * Schedules another attempt to write the StatefulSet and the cluster's other objects after that
   * was refused, if the retry is due in this reconcile. Returns whether it is.
   */
  #scheduleEnsureRetry(observation: ClusterObservation): boolean {
    this.#retriesEnsure =
      !this.#ensured && this.#memoryOf(observation).isRetryDue(this.#dependencies.now());
    return this.#retriesEnsure;
  }

  /** Handles a refused eviction: no pod is deleted until `retryAfterMs` has passed. */
  #waitForEviction(
    observation: ClusterObservation,
    { why, retryAfterMs }: Extract<StepOutcome, { kind: "held" }>,
  ): void {
    this.#skipped.add("deletePod");
    const memory = this.#memoryOf(observation);
    const isNews = memory.evictionWait?.why !== why;
    memory.evictionWait = { untilMs: this.#dependencies.now() + retryAfterMs, why };
    memory.forgetHostRefusal("deletePod");
    if (isNews) {
      this.#dependencies.host.recordEvent(observation.cluster, {
        type: "Normal",
        reason: "WaitingForEviction",
        action: "DeletePod",
        message: why,
      });
    }
  }

  /**
   * Handles a call that the Raft leader refused. After the first refusal, the action is planned
   * again from a fresh observation. The second refusal ends the reconcile.
   */
  async #retryAfterLeaderRefusal(
    observation: ClusterObservation,
    failure: StepFailure,
  ): Promise<ReconcileResult | null> {
    this.#leaderRefusals += 1;
    if (this.#leaderRefusals < LEADER_REFUSALS_MAX) {
      return null;
    }
    if (this.#memoryOf(observation).countLeaderRefusal() >= REFUSED_RECONCILES_REPORTED) {
      await this.#reportFailure(observation, failure);
    }
    return { requeueAfterMs: this.#options.progressRequeueMs };
  }

  /**
   * Records that the host (such as the Kubernetes API server) refused this kind of action, so that
   * the rest of the reconcile skips it and executes the actions that do not depend on it.
   */
  async #continueWithout(
    step: StepKind,
    observation: ClusterObservation,
    refusal: { readonly failure: StepFailure; readonly error: HostError },
  ): Promise<void> {
    this.#skipped.add(step);
    const memory = this.#memoryOf(observation);
    if (memory.rememberHostRefusal(step, refusal)) {
      const { message, progress } = refusal.failure;
      if (progress === undefined) {
        const fields = { ...this.#key, step, failure: message };
        this.#logger.warn("the host refused a step; the other steps continue", fields);
      } else {
        this.#logger.info("a step is in progress", { ...this.#key, step, progress: message });
      }
    }
    // The refused action is written to the resource's status right away instead of at the end of
    // the reconcile, because the remaining actions may take long.
    if (memory.failure !== null) {
      await this.#reportFailure(observation, memory.failure);
    }
  }

  /**
   * If the cluster has just become unavailable, writes that to the resource's status before the
   * reconcile executes its first action, `step`. The status is normally written last, but the
   * actions before it may take long or fail. Nothing is done if `step` would write the status
   * anyway. Returns whether the status was written.
   *
   * This is the only case in which a second plan is computed from one observation.
   */
  async #reportOutageBefore(step: Step, verdicts: Verdicts): Promise<boolean> {
    if (step.kind === "wait" || step.kind === "writeStatus") {
      return false;
    }
    const { observation } = verdicts;
    const update = planStatus(verdicts, this.#contextOf(observation));
    const isOutage =
      update !== null && isAvailable(observation.cluster.status) && !isAvailable(update.status);
    return isOutage && this.#writeStatus(update, observation);
  }

  /**
   * Tries to write a step's failure to the status. A failed write is only logged, since the caller
   * handles the original failure.
   */
  async #reportFailure(observation: ClusterObservation, failure: StepFailure): Promise<void> {
    const verdicts = judge(observation, { nowMs: this.#dependencies.now(), mayMove: false });
    const update = planStatus(verdicts, { ...this.#contextOf(observation), failure });
    if (update !== null) {
      await this.#writeStatus(update, observation);
    }
  }

  /** Writes the status and returns whether that succeeded. A failure is logged. */
  async #writeStatus(update: StatusUpdate, observation: ClusterObservation): Promise<boolean> {
    const outcome = await this.#execute(update, observation);
    if (outcome.kind !== "done") {
      const why = "failure" in outcome ? outcome.failure.message : "the resource changed meanwhile";
      this.#logger.warn("the status was not written", { ...this.#key, why });
    }
    return outcome.kind === "done";
  }

  /**
   * Ends the reconcile and returns when the next one is due.
   *
   * @throws HostError if the host (such as the Kubernetes API server) refused an action and nothing
   * else is in progress.
   */
  #finish(observation: ClusterObservation, stepMs: number | null): ReconcileResult {
    const { progressRequeueMs } = this.#options;
    const plannedMs =
      stepMs !== null && isRotating(observation.cluster)
        ? Math.min(stepMs, progressRequeueMs)
        : stepMs;
    const isSettled = plannedMs !== null && plannedMs > progressRequeueMs;
    if (isSettled) {
      this.#followLeader(observation);
    }
    const memory = this.#memoryOf(observation);
    if (!this.#skipped.has("deletePod")) {
      memory.evictionWait = null;
    }
    // Forget the actions that were refused in earlier reconciles but not in this one.
    memory.forgetOtherHostRefusals(this.#skipped);
    const nowMs = this.#dependencies.now();
    return {
      requeueAfterMs: nextReconcileMs(observation, plannedMs, {
        memory,
        isSettled,
        isDamaged: this.#isDamaged,
        nowMs,
      }),
    };
  }

  #followLeader(observation: ClusterObservation): void {
    const { adminToken, pods } = observation;
    const assigned = assignedPods(observation);
    const leader = leaderOf(assigned);
    if (leader !== null && adminToken !== null) {
      const security = pods.find(({ pod }) => pod.uid === leader.pod.uid)?.security;
      this.#dependencies.leaders?.follow(
        this.#key,
        {
          address: leader.pod.adminAddress,
          token: adminToken,
          ...(security === undefined ? {} : { security }),
        },
        { status: leader.node, answering: new Set(assigned.map(({ node }) => node.nodeId)) },
      );
    }
  }

  /**
   * Whether somebody may have changed an object that the operator does not read, such as a Service,
   * so that only writing it again restores it.
   */
  get #isDamaged(): boolean {
    return this.#dependencies.looks.mayBeDamaged(this.#key);
  }

  #leaveToOther({ cluster }: Look): Promise<boolean> {
    return leaveToOther(cluster, this.#dependencies, {
      ownName: this.#options.name,
      memory: this.#memories.of(cluster),
      signal: this.#signal,
    });
  }

  #memoryOf({ cluster }: ClusterObservation): ClusterMemory {
    return this.#memories.of(cluster);
  }

  #judge(observation: ClusterObservation): Verdicts {
    const { failure } = this.#memoryOf(observation);
    const mayMove = failure === null && !this.#skipped.has("deletePod");
    return judge(observation, { nowMs: this.#dependencies.now(), mayMove });
  }

  #contextOf(observation: ClusterObservation): PlanContext {
    const nowMs = this.#dependencies.now();
    const memory = this.#memoryOf(observation);
    const { defaultImage: image, defaultArchitectures: architectures } = this.#options;
    const { steadyRequeueMs, progressRequeueMs, name } = this.#options;
    return {
      defaults: { image, architectures, steadyRequeueMs, progressRequeueMs },
      newClusterId: this.#dependencies.newClusterId(),
      ensured: this.#retriesEnsure
        ? null
        : memory.ensured(observation.cluster, {
            nowMs,
            everyMs: this.#isQuiet ? QUIET_ENSURE_EVERY_MS : ENSURE_EVERY_MS,
            inThisPass: this.#ensured,
            isDamaged: this.#isDamaged,
          }),
      failure: memory.failure,
      transients: memory.transients,
      skipped: this.#skipped,
      rollouts: this.#dependencies.rollouts,
      rollWaits: this.#skipped.has("deletePod") ? memory.evictionWait?.why : undefined,
      ...(name === null ? {} : { operator: { name, isDue: memory.isSignOfLifeDue(nowMs) } }),
      budgetTooLoose: memory.hostRefusals.some(({ error }) => error.budgetTooLoose),
    };
  }
}

function isAvailable(status: RaftClusterStatus | undefined): boolean {
  return (
    status?.conditions?.some((one) => one.type === "Available" && one.status === "True") === true
  );
}
