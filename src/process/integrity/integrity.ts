import { randomInt } from "node:crypto";
import type { Registry } from "prom-client";
import type {
  CheckSchedule,
  Comparison,
  ComparisonReport,
  HashAnswer,
  IntegrityPort,
  IntegrityStatus,
  MemberChecks,
  MemberHash,
  Scrub,
  ValueCopy,
  WantedValue,
} from "../../api/integrity/integrity-port.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RaftNode } from "../../node.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { ValueRepairs } from "../../state-machine/kv/kv-state-machine.ts";
import type { Storage } from "../../storage/types.ts";
import { StorageError } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { Comparer } from "./comparer.ts";
import { corruptionIn, describeDamage } from "./damage-report.ts";
import { IntegrityMetrics } from "./integrity-metrics.ts";
import { type IntegrityNotes, NO_NOTES } from "./integrity-notes.ts";
import { Scrubber } from "./scrubber.ts";
import { type HashCall, StateHasher } from "./state-hasher.ts";
import { ValueRepair } from "./value-repair.ts";

const POLL_INTERVAL_MS = 2000;
/**
 * No scheduled integrity check runs this soon after the start. A member that has just started needs
 * its disk to catch up, and may not know its schedule yet.
 */
const FIRST_CHECK_AFTER_MS = 30_000;
const HAND_OVER_MS = 1000;

/** The part of the checks that depends on the kind of state machine. */
export interface CheckedMachine {
  /**
   * True if equal states always have equal hashes. The hash is computed from a snapshot, and the
   * snapshots of a custom state machine may differ although its states are the same.
   */
  readonly isHashExact: boolean;
  /** @throws RpcError FAILED_PRECONDITION if the machine has no value files. */
  readCopies(wanted: readonly WantedValue[]): readonly ValueCopy[];
}

/** The parts of a started node that the data integrity checks use. */
export interface CheckedNode {
  readonly node: RaftNode;
  readonly machine: CheckedMachine;
}

export interface IntegrityDependencies {
  readonly storage: Storage;
  readonly notes: IntegrityNotes;
  readonly peers: () => ReadonlyMap<NodeId, MemberChecks>;
  /**
   * Returns the running Raft node and its state machine, for the data integrity checks.
   * @throws RpcError unless the node takes part in its cluster.
   */
  readonly running: () => CheckedNode;
  /** Called if this member must stop taking part in its cluster, with the reason. */
  readonly withdraw: (sentence: string) => void;
  /**
   * Called when this member's fitness to serve may have changed: permanent damage was found or has
   * disappeared, or the members' states were compared.
   */
  readonly changed: () => void;
  readonly registry: Registry;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Schedules a member's scrubs (full checks of its stored data) and the comparisons of its state
 * with the other members', and decides what their results mean for it.
 */
export class Integrity implements IntegrityPort {
  readonly #options: CheckSchedule;
  readonly #dependencies: IntegrityDependencies;
  readonly #notes: IntegrityNotes;
  readonly #metrics: IntegrityMetrics;
  readonly #hasher: StateHasher;
  readonly #comparer: Comparer;
  /**
   * Repairs damaged values with copies from other members. Like `#scrubber`, it is null if the
   * store has no data that can be damaged.
   */
  readonly #repair: ValueRepair | null = null;
  readonly #scrubber: Scrubber | null = null;
  #schedule: CheckSchedule;
  #started: (CheckedNode & { readonly atMs: number; readonly timer: Disposable }) | null = null;
  /**
   * True while this member repairs the values in files that it found damaged or missing when it
   * started. The member is not ready during that time.
   */
  #isRepairingAtStart = false;
  #isStopped = false;
  #handOverCount = 0;
  /**
   * When this process last met stored data that is damaged beyond repair. Only a full check of the
   * data that began after this time can show that the damage is gone. The record on disk cannot be
   * used for this, because it only has the time at which damage was first found.
   */
  #damageSeenAtSeconds = 0;

  constructor(options: CheckSchedule, dependencies: IntegrityDependencies) {
    const { storage, notes, registry } = dependencies;
    this.#options = options;
    this.#schedule = options;
    this.#dependencies = dependencies;
    this.#notes = notes;
    this.#forgetOtherMember();
    this.#metrics = new IntegrityMetrics({
      registry,
      figures: () => ({ ...this.status(), scrubOverdueSeconds: this.#scrubOverdueSeconds() }),
    });
    const common = {
      ...dependencies,
      unixSeconds,
      bytesPerSecond: () => this.#schedule.bytesPerSecond,
      failed: (error: unknown) => this.#noteCheckFailure(error),
    };
    this.#hasher = new StateHasher(common);
    this.#comparer = new Comparer({
      ...common,
      status: () => this.#node().node.status(),
      hashAt: (index, call) => this.hashAt(index, call),
      report: (report) => this.report(report),
      whenScrubEnds: () => this.whenScrubEnds(),
    });
    const { checks } = storage;
    if (checks === undefined) {
      return;
    }
    this.#repair = new ValueRepair(
      { suspectFiles: notes.current.damagedFiles },
      {
        ...common,
        checks,
        appliedIndex: () => storage.appliedIndex(),
        compactLog: async () => await this.#node().node.compactLog(),
        changed: (repairedCount) => this.#valuesChanged(repairedCount),
        stuck: (sentence) => this.stopForDamage(sentence),
      },
    );
    this.#scrubber = new Scrubber({
      ...common,
      checks,
      repair: this.#repair,
      repairedCount: () => notes.current.repairedValues,
      storedBytes: () => storage.usage().diskBytes,
      read: (bytes) => this.#metrics.scrubBytesTotal.inc(bytes),
      finished: (scrub) => this.#scrubFinished(scrub),
    });
  }

  get repairs(): ValueRepairs | null {
    return this.#repair;
  }

  /** The log index at which this member's state differed from the majority's, or null. */
  get outvotedAt(): LogIndex | null {
    return this.#notes.current.outvotedAt;
  }

  /** True if this member has permanent damage, and other members can serve its clients. */
  get isUnfit(): boolean {
    return this.#notes.current.permanent !== null && !this.isOnlyVoter;
  }

  get isOnlyVoter(): boolean {
    const { storage } = this.#dependencies;
    const identity = storage.identity();
    const { voters } = storage.initialState().confState;
    return identity.kind === "assigned" && voters.length === 1 && voters[0] === identity.nodeId;
  }

  /** Why damage keeps this member from being ready, or null if it does not. */
  whyUnready(): string | null {
    const repair = this.#repair;
    this.#isRepairingAtStart &&= repair?.isBusy === true;
    if (this.isUnfit || repair?.blocking?.attempts) {
      return this.status().damage?.description ?? null;
    }
    return this.#isRepairingAtStart
      ? "value files of this member were missing or damaged at its start, and it is checking and repairing them"
      : null;
  }

  /** Begins the data integrity checks, once the volume belongs to a cluster and its node exists. */
  start(checked: CheckedNode): void {
    const { clock } = this.#dependencies;
    const timer = clock.every(POLL_INTERVAL_MS, () => this.#poll());
    this.#started = { node: checked.node, machine: checked.machine, atMs: clock.now(), timer };
    this.#isRepairingAtStart = (this.#repair?.damagedFiles.length ?? 0) > 0;
    this.#repair?.start();
    this.noteMember();
  }

  /**
   * Copies this member's store id, cluster id and node id, and whether it is the only voter, to a
   * file beside the database, so that they are known even if the database cannot be opened. It must
   * be called again whenever the voters may have changed.
   */
  noteMember(): void {
    const identity = this.#dependencies.storage.identity();
    const { member, scheduledFrom } = this.#notes.current;
    const { isOnlyVoter } = this;
    if (this.#started === null || identity.kind === "unassigned") {
      return;
    }
    if (member?.isOnlyVoter !== isOnlyVoter || member.clusterId !== identity.clusterId) {
      const { storeId, clusterId, nodeId } = identity;
      // The first scrub (a full check of the stored data) is brought forward by a random time, so
      // that members that start together do not all read their whole volumes at the same time of
      // day.
      const headStart = randomInt(Math.floor(this.#schedule.intervalSeconds * 0.9) + 1);
      this.#notes.update({
        member: { storeId, clusterId, nodeId, isOnlyVoter },
        scheduledFrom: scheduledFrom ?? unixSeconds() - headStart,
      });
    }
  }

  async close(): Promise<void> {
    this.#started?.timer[Symbol.dispose]();
    await Promise.all([this.#comparer.close(), this.#scrubber?.close(), this.#repair?.close()]);
    await this.#notes.settled();
  }

  /** Remembers damage that cannot be repaired on this volume. */
  noteDamage(sentence: string): void {
    this.#damageSeenAtSeconds = unixSeconds();
    if (this.#notes.current.permanent === null) {
      this.#dependencies.logger.error("this member has damage that it cannot repair", { sentence });
      this.#notes.recordVerdict({ permanent: { sentence, foundAt: unixSeconds() } });
      this.#dependencies.changed();
    }
  }

  /** Records damage with which the node cannot continue, and withdraws the member from service. */
  stopForDamage(sentence: string): void {
    if (!this.#isStopped) {
      this.#isStopped = true;
      this.noteDamage(sentence);
      this.#dependencies.withdraw(sentence);
      // The Raft run loop may be waiting for a damaged value to be repaired. Closing the repairs
      // ends that wait.
      void this.#repair?.close();
    }
  }

  status(): IntegrityStatus {
    const { clock } = this.#dependencies;
    const { permanent, repairedValues, lastScrub, lastComparison } = this.#notes.current;
    const damage = describeDamage({
      permanent,
      pending: [...(this.#repair?.pending.values() ?? [])],
      blocking: this.#repair?.blocking ?? null,
      isOnlyVoter: this.isOnlyVoter,
      stopped: this.#isStopped,
      unixSecondsOf: (atMs) => Math.round((Date.now() - (clock.now() - atMs)) / 1000),
    });
    const runningScrub = this.#scrubber?.running ?? null;
    const runningComparison = this.#comparer.running;
    return { damage, repairedValues, runningScrub, lastScrub, runningComparison, lastComparison };
  }

  /** If `bytesPerSecond` is 0, the rate from the options of the process applies. */
  setSchedule({ intervalSeconds, bytesPerSecond }: CheckSchedule): void {
    this.#schedule = {
      intervalSeconds,
      bytesPerSecond: bytesPerSecond || this.#options.bytesPerSecond,
    };
  }

  startScrub(id: string): void {
    this.#dependencies.running();
    if (this.#scrubber === null) {
      throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node's store has no data on disk to scrub");
    }
    if (this.#notes.current.lastScrub?.ids.includes(id) !== true) {
      this.#scrubber.start(id);
    }
  }

  async whenScrubEnds(): Promise<void> {
    await this.#scrubber?.whenScrubEnds();
  }

  startComparison(id: string): void {
    this.#dependencies.running();
    if (this.#notes.current.lastComparison?.ids.includes(id) !== true) {
      this.#comparer.start(id);
    }
  }

  async fetchValues(wanted: readonly WantedValue[]): Promise<readonly ValueCopy[]> {
    // Another member is asking for good copies of its damaged values. If this member's own database
    // cannot be opened, it reports all of them as damaged, so that the other member does not keep
    // waiting for them.
    if (this.#started === null && this.#isStopped) {
      return wanted.map(() => ({ kind: "damaged" }));
    }
    return this.#node().machine.readCopies(wanted);
  }

  async hashAt(index: LogIndex, call: HashCall): Promise<HashAnswer> {
    const { node } = this.#node();
    const { permanent, outvotedAt } = this.#notes.current;
    if (permanent !== null || outvotedAt !== null) {
      const reason = permanent === null ? "its state differed earlier" : "it is damaged";
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, `it must be replaced, because ${reason}`);
    }
    const { signal, hashed } = call;
    return await this.#hasher.hashAt(index, { node, signal, ...(hashed && { hashed }) });
  }

  async report({ comparison, outvotedNodeIds }: ComparisonReport): Promise<void> {
    const { logger, changed } = this.#dependencies;
    const { node, machine } = this.#node();
    const level = comparison.outcome === "different" ? "error" : "info";
    logger[level]("the states of the members were compared", { ...comparison, outvotedNodeIds });
    const isOutvoted = machine.isHashExact && outvotedNodeIds.includes(node.position().nodeId);
    this.#notes.update({ lastComparison: comparison });
    if (isOutvoted && this.outvotedAt === null) {
      this.#notes.recordVerdict({ outvotedAt: comparison.index });
    }
    changed();
    await this.#notes.settled();
  }

  #node(): CheckedNode {
    if (this.#started === null) {
      const reason = this.#isStopped ? "its database cannot be opened" : "it is starting";
      throw new RpcError(RPC_CODE.UNAVAILABLE, reason);
    }
    return this.#started;
  }

  /**
   * Drops the stored results of integrity checks if they were recorded under another store id or
   * cluster id. That happens if the data folder was emptied except for the file with these results,
   * or if this member has started a new cluster in a disaster recovery.
   */
  #forgetOtherMember(): void {
    const identity = this.#dependencies.storage.identity();
    const { member } = this.#notes.current;
    if (member !== null && member.storeId !== identity.storeId) {
      this.#notes.update(NO_NOTES);
    } else if (identity.kind === "assigned" && member && member.clusterId !== identity.clusterId) {
      this.#notes.update({ lastComparison: null, outvotedAt: null });
    }
  }

  #poll(): void {
    const { clock } = this.#dependencies;
    const started = this.#started;
    if (started === null || this.#isStopped || this.outvotedAt !== null) {
      return;
    }
    // This writes the integrity check results to disk if an earlier attempt has failed, for example
    // on a full volume.
    this.#notes.update({});
    const { node } = started;
    if (this.isUnfit && node.isLeader()) {
      this.#handOver(node);
    }
    if (this.#schedule.intervalSeconds === 0) {
      return;
    }
    this.#scrubber?.prepare();
    if (clock.now() - started.atMs < FIRST_CHECK_AFTER_MS) {
      return;
    }
    const { lastScrub, lastComparison } = this.#notes.current;
    if (this.#secondsOverdue(lastScrub?.finishedAtSeconds) > 0) {
      this.#scrubber?.start(null);
    }
    if (node.isLeader() && this.#isComparisonDue(lastComparison)) {
      this.#comparer.start(null);
    }
  }

  /**
   * Returns true if the members' state hashes should be compared now. That is normally once in each
   * check interval. If the last comparison found a difference, it is also due as soon as one of the
   * compared members is removed. Otherwise, a difference that the removal has resolved would be
   * reported until the next scheduled comparison, up to a day later.
   */
  #isComparisonDue(last: Comparison | null): boolean {
    const { members } = this.#dependencies.storage.memberBook();
    const isRemoved = ({ nodeId }: MemberHash): boolean =>
      !members.some((member) => member.nodeId === nodeId);
    return (
      (last?.outcome === "different" && last.members.some(isRemoved)) ||
      (members.length > 1 && this.#secondsOverdue(last?.finishedAtSeconds) > 0)
    );
  }

  /**
   * Transfers the leadership of this damaged member. Each attempt chooses the next voter, because
   * the most suitable one may be damaged, too.
   */
  #handOver(node: RaftNode): void {
    const { clock, logger } = this.#dependencies;
    const { nodeId: ownId, confState } = node.status();
    const others = confState.voters.filter((nodeId) => nodeId !== ownId);
    this.#handOverCount += 1;
    const nodeId = others[this.#handOverCount % others.length] ?? null;
    node
      .transferLeadership({ nodeId, deadlineMs: clock.now() + HAND_OVER_MS })
      .catch((err: unknown) =>
        logger.info("this damaged member could not hand over its leadership yet", {
          to: nodeId,
          err,
        }),
      );
  }

  #scrubOverdueSeconds(): number {
    return this.#secondsOverdue(this.#notes.current.lastScrub?.finishedAtSeconds);
  }

  /**
   * Returns for how long a periodic integrity check has been due, given when it last ended. A time
   * far in the future means that the clock was set back. It also counts as overdue, or it would
   * postpone all checks.
   */
  #secondsOverdue(lastSeconds: number | undefined): number {
    const { intervalSeconds } = this.#schedule;
    const now = unixSeconds();
    const since = lastSeconds ?? this.#notes.current.scheduledFrom ?? now;
    return intervalSeconds === 0 ? 0 : Math.max(0, Math.abs(now - since) - intervalSeconds);
  }

  #valuesChanged(repairedCount: number): void {
    this.#metrics.valuesRepairedTotal.inc(repairedCount);
    this.#notes.update({
      damagedFiles: this.#repair?.damagedFiles ?? [],
      repairedValues: this.#notes.current.repairedValues + repairedCount,
    });
  }

  /**
   * Records the result of a scrub (a full check of the stored data). A scrub that passes after
   * damage was found shows that the damage is gone. For example, the storage system may have
   * returned wrong data only for a while. That does not hold if a read has met damage during the
   * scrub, because a scrub does not read every block of RocksDB's files.
   */
  #scrubFinished(scrub: Scrub): void {
    const { logger, changed } = this.#dependencies;
    const { permanent } = this.#notes.current;
    const isCleared =
      permanent !== null &&
      scrub.passed &&
      !this.#isStopped &&
      scrub.startedAtSeconds > Math.max(permanent.foundAt, this.#damageSeenAtSeconds);
    logger[scrub.passed ? "info" : "warn"]("the scrub has ended", { ...scrub });
    this.#notes.update({ lastScrub: scrub, ...(isCleared ? { permanent: null } : {}) });
    if (isCleared) {
      logger.warn("the scrub did not find the earlier damage again, so this member serves again");
      changed();
    }
  }

  /**
   * Handles the error of a background check or repair of the stored data. Damage is recorded. Other
   * errors are only logged, because they must not stop a member that can serve.
   */
  #noteCheckFailure(error: unknown): void {
    const corruption = corruptionIn(error);
    if (corruption !== null) {
      this.noteDamage(corruption.message);
    } else if (!(error instanceof StorageError && error.code === "CLOSED")) {
      this.#dependencies.logger.error("a check of the data has failed", { error });
    }
  }
}

function unixSeconds(): number {
  return Math.floor(Date.now() / 1000);
}
