import { isDeepStrictEqual } from "node:util";
import { NO_LOSS_MARK } from "../model/after-loss.ts";
import { closureOf, isClosedFor } from "../model/closure.ts";
import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { onAbort } from "../utils/on-abort.ts";
import { type Claim, checkSameTarget, claimTarget, hasOwnKeys } from "./claim.ts";
import { fenceOf, MARKS_MAX } from "./fences.ts";
import { type KnownPromotion, AfterPromotion, succeeds } from "./after-promotion.ts";
import { keepUp, liftOldFences } from "./keep-up.ts";
import { type MirrorStatus, StatusBoard } from "./mirror-status.ts";
import {
  highestSeen,
  lastMirrorPlanOf,
  type MirrorNote,
  type MirrorPlan,
  mirrorPlanOf,
  noteOf,
  type Promoted,
  textOf,
} from "./plans.ts";
import type { MirrorClock, Source, Spool, Target } from "./ports.ts";
import { hasReason, MirrorProblem, Overtaken, type ProblemReason } from "./problems.ts";
import { isOutdatedOversize } from "./oversized-values.ts";
import { isPaused, sitOutPause } from "./requests.ts";
import { probeSource } from "./source-probe.ts";
import { sourceRevision } from "./source-reads.ts";
import { RunLife } from "./run-life.ts";
import type { Run } from "./run.ts";
import { KeyspaceWriter } from "./keyspace-writer.ts";
import { HEARTBEAT_MS, TargetLog } from "./target-log.ts";

const RETRY_MS = 1000;
/** A second process takes over once the first has missed this many heartbeats. */
const MISSED_BEATS = 4;
/** After a copy has failed for its size, the source is spared this long unless the target grows. */
const COPY_RETRY_MS = 300_000;

const COPY_PROBLEMS: ReadonlySet<ProblemReason | undefined> = new Set([
  "TargetTooSmall",
  "ScratchFailed",
  "SourceCompacted",
  "SourceChanged",
  "SourceClosed",
] as const);

export interface MirrorOptions extends Pick<MirrorPlan, "name" | "guardId"> {
  /** Tells this process from all others, including earlier ones. */
  readonly process: string;
  readonly bytesPerSecond: number;
  /** True if the mirror is known to have been promoted, whatever its target says now. */
  readonly wasPromoted?: boolean;
}

export interface MirrorDependencies {
  /** Connections last until their signal is aborted, and their calls then throw its reason. */
  readonly connectSource: (signal: AbortSignal) => Promise<Source>;
  readonly connectTarget: (signal: AbortSignal) => Target;
  readonly newSpool: (signal: AbortSignal) => Spool;
  readonly clock: MirrorClock;
  /** Returns a random number from 0 up to 1. */
  readonly random: () => number;
  readonly event: (message: string) => void;
  readonly copied: (bytes: number) => void;
}

/** Copies a source into a closed keyspace, follows it, and promotes the copy on request. */
export class Mirror {
  readonly #options: MirrorOptions;
  readonly #dependencies: MirrorDependencies;
  readonly #board = new StatusBoard();
  #runs = 0;
  /** The mark of the plan that this process has served, and whose fence it may therefore raise. */
  #servedMark: number | null = null;
  /** The mark of a plan that has this mirror's name, but another source. */
  #foreignMark: number | null = null;
  /** The promotion that this process has guarded. Afterwards it never starts another copy. */
  #promoted: KnownPromotion | null = null;
  /** The target as it was when this process last claimed it. */
  #claimed: KeyspaceFacts | null = null;
  #failedCopy: {
    readonly facts: KeyspaceFacts;
    readonly atMs: number;
    readonly problem: MirrorProblem;
  } | null = null;

  constructor(options: MirrorOptions, dependencies: MirrorDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  status(): MirrorStatus {
    return this.#board.status(this.#dependencies.clock.now());
  }

  /** Works until `stop` is aborted. It reports problems in its status, and tries again. */
  async run(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      try {
        await this.#runOnce(stop);
      } catch (error) {
        if (error instanceof MirrorProblem) {
          this.#board.problem = error;
          await this.#dependencies.clock.sleep(RETRY_MS, stop);
        } else if (!(error instanceof Overtaken || (stop.aborted && error === stop.reason))) {
          throw error;
        }
      }
    }
  }

  async #runOnce(stop: AbortSignal): Promise<void> {
    using life = new RunLife();
    using _stopping = onAbort(stop, () => life.end(stop.reason));
    const { signal } = life;
    const { connectTarget, clock } = this.#dependencies;
    this.#runs += 1;
    const target = connectTarget(signal);
    const facts = await (this.#promoted === null
      ? this.#awaitOtherProcess(target, signal)
      : target.describe());
    const plan = lastMirrorPlanOf(facts.gate);
    const stage = plan?.stage.kind === "promoted" ? plan.stage : null;
    const isOwn =
      plan !== null && stage !== null && (await this.#mayGuard(plan, stage, facts, signal));
    this.#promoted = isOwn ? { plan, stage } : this.#promoted;
    if (this.#promoted !== null) {
      const parts = { ...this.#dependencies, board: this.#board, target, facts, signal };
      await new AfterPromotion(this.#promoted, parts).run({ isRecorded: isOwn });
    } else if (this.#options.wasPromoted === true) {
      const state = facts.gate.state === "open" ? "open" : "closed";
      throw new MirrorProblem("PromotionLost", `the target is ${state}, and does not record it`);
    } else if (plan?.name === this.#options.name && isPaused(plan)) {
      await sitOutPause({ facts, plan }, { port: target, clock, signal });
    } else {
      await this.#connectAndWork(target, facts, life);
    }
  }

  /** Waits while another process of this mirror is at work, and shows its progress meanwhile. */
  async #awaitOtherProcess(target: Target, signal: AbortSignal): Promise<KeyspaceFacts> {
    let [step, missed, isSameMirror] = [-1, 0, false];
    for (;;) {
      const facts = await target.describe();
      const [plan, note] = [mirrorPlanOf(facts.gate), noteOf(facts)];
      if (plan?.name !== this.#options.name || note === null) {
        return facts;
      }
      if (plan.mark !== this.#foreignMark) {
        this.#servedMark = plan.mark;
        this.#board.noted(note);
      }
      const hasMoved = step !== -1 && facts.progress.step !== step;
      if (hasMoved && !isSameMirror) {
        await this.#checkSameSource(plan, signal);
        isSameMirror = true;
      }
      this.#board.problem = hasMoved ? null : this.#board.problem;
      [step, missed] = [facts.progress.step, hasMoved ? 0 : missed + 1];
      // A process that starts during the fencing probably replaces one that died holding the fence.
      const isUrgent = plan.stage.kind === "fencing" && this.#runs === 1 && missed > 1;
      if (note.process === this.#options.process || missed > MISSED_BEATS || isUrgent) {
        return facts;
      }
      await this.#dependencies.clock.sleep(HEARTBEAT_MS, signal);
    }
  }

  async #checkSameSource(plan: MirrorPlan, signal: AbortSignal): Promise<void> {
    const { id } = await this.#dependencies.connectSource(signal);
    if (!isDeepStrictEqual(id, plan.source)) {
      [this.#foreignMark, this.#servedMark] = [plan.mark, null];
      const message = `a mirror with the same name is copying ${plan.sourceText}`;
      throw new MirrorProblem("TargetBusy", message);
    }
  }

  /** @throws the problem of the last copy, if another copy would meet it again. */
  async #spareSource(run: Run): Promise<void> {
    const { limitBytes, spareBytes, requestBytesMax, gate } = run.facts;
    const failed = this.#failedCopy;
    const isUnchanged =
      failed !== null &&
      Math.abs(this.#dependencies.clock.now() - failed.atMs) < COPY_RETRY_MS &&
      gate.attempt === failed.facts.gate.attempt &&
      limitBytes === failed.facts.limitBytes &&
      requestBytesMax === failed.facts.requestBytesMax &&
      (spareBytes ?? 0) <= 1.1 * (failed.facts.spareBytes ?? 0);
    if (
      isUnchanged &&
      run.log.note.fork === undefined &&
      !(await isOutdatedOversize(run, failed.problem))
    ) {
      // The note must go on showing that the source responds.
      await sourceRevision(run);
      await run.log.write({});
      throw failed.problem;
    }
  }

  async #claim(
    source: Source,
    target: Target,
    facts: KeyspaceFacts,
    signal: AbortSignal,
  ): Promise<Claim> {
    const { clock, random } = this.#dependencies;
    const { name, process } = this.#options;
    const newMark = 1 + Math.floor(random() * (MARKS_MAX - 1));
    try {
      return await claimTarget({ ...this.#options, newMark, source, target, facts });
    } catch (error) {
      const [plan, note] = [mirrorPlanOf(facts.gate), noteOf(facts)];
      const isOwn = plan?.name === name && isDeepStrictEqual(plan.source, source.id);
      if (hasReason(error, "TargetLessProtected") && isOwn && note !== null) {
        // The mirror has stopped following, but a failover must learn that the source responds.
        const lastRead = { revision: await source.revision(), atMs: clock.now() };
        const writer = new KeyspaceWriter(facts, { port: target, clock, signal });
        await writer.copy({}, textOf({ ...note, process, lastRead }));
      }
      throw error;
    }
  }

  async #connectAndWork(target: Target, found: KeyspaceFacts, life: RunLife): Promise<void> {
    checkSameTarget(this.#claimed, found);
    const source = await this.#dependencies.connectSource(life.signal);
    try {
      await this.#work(source, target, found, life);
    } catch (error) {
      if (hasReason(error, "SourceChanged")) {
        await this.#noteRevision(source, target, life.signal);
      }
      throw error;
    }
  }

  /** The clients of a restored source see its revisions, so a failover must continue above them. */
  async #noteRevision(source: Source, target: Target, signal: AbortSignal): Promise<void> {
    const { clock } = this.#dependencies;
    const { name, process } = this.#options;
    try {
      const [highestRead, facts] = await Promise.all([source.revision(), target.describe()]);
      const [plan, note] = [mirrorPlanOf(facts.gate), noteOf(facts)];
      const isOwn = plan?.name === name && !isPaused(plan) && succeeds(source, plan);
      if (isOwn && note?.mark === plan.mark && highestRead > highestSeen(note)) {
        const writer = new KeyspaceWriter(facts, { port: target, clock, signal });
        await writer.copy({}, textOf({ ...note, process, highestRead }));
      }
    } catch (error) {
      // The next run tries again, and the status must go on saying that the source has changed.
      if (!(error instanceof MirrorProblem || error instanceof Overtaken)) {
        throw error;
      }
    }
  }

  async #work(source: Source, target: Target, found: KeyspaceFacts, life: RunLife): Promise<void> {
    const { signal } = life;
    const { connectSource, clock } = this.#dependencies;
    const claim = await this.#claim(source, target, found, signal);
    this.#claimed = found;
    const { plan, copiesUsers } = claim;
    const closing = { state: "target", copiesUsers, plan: textOf(plan) } as const;
    const writer = new KeyspaceWriter(found, { port: target, clock, signal });
    if (closing.plan !== closureOf(found.gate).plan) {
      await writer.close(closing);
    }
    this.#servedMark = plan.mark;
    const gate = { ...found.gate, ...writer.stored, copiesUsers, attempt: writer.attempt };
    const facts = { ...found, gate };
    const stored = noteOf(facts);
    if (plan.wasOpen && stored === null && (await hasOwnKeys(target))) {
      // A client has written between the check and the closing, and the copy would delete its keys.
      await writer.open({ revision: 0, hidesHistory: false, plan: "" });
      throw new MirrorProblem("TargetNotEmpty", "a client has just written to the target");
    }
    const note: MirrorNote = {
      kind: "note",
      phase: "Copying",
      detail: "starting",
      position: claim.position,
      isComplete: claim.position !== null,
      caughtUpAtMs: null,
      ...(stored?.mark === plan.mark ? stored : {}),
      mark: plan.mark,
      process: this.#options.process,
      run: `${this.#options.process}/${this.#runs}`,
      attempt: writer.attempt,
      // Whether an etcd logs clients in by their certificates is only found out by a promotion.
      requiresLogin:
        source.authMode === "Require" ||
        source.id.space !== WHOLE_KEYSPACE ||
        (source.etcd !== null && stored?.requiresLogin === true),
      sourceAccess: await source.access(),
    };
    const run = this.#newRun({ source, target, facts, signal }, note);
    await liftOldFences(run, plan);
    await this.#spareSource(run);
    // An interrupted failover may have ended the leases, which a planned promotion must keep.
    const leases = note.failover === undefined ? [] : [NO_LOSS_MARK];
    await run.log.write({ leases }, { failover: undefined });
    run.log.beat().catch((error: unknown) => life.end(error));
    probeSource(run, connectSource).catch((error: unknown) => life.end(error));
    try {
      await keepUp(run, plan, () => life.hold());
    } catch (error) {
      const isTooLarge = hasReason(error, "TargetTooSmall") || hasReason(error, "ScratchFailed");
      const wasCopying = run.log.note.phase === "Copying";
      this.#failedCopy =
        isTooLarge && wasCopying ? { facts, atMs: clock.now(), problem: error } : null;
      throw error;
    }
  }

  #newRun(parts: Pick<Run, "source" | "target" | "facts" | "signal">, first: MirrorNote): Run {
    const { clock, newSpool, event, copied } = this.#dependencies;
    const { target, facts, signal } = parts;
    const board = this.#board;
    // Reading the source takes long, and a problem that it may meet again stays visible meanwhile.
    if (first.position === null && !COPY_PROBLEMS.has(board.problem?.reason)) {
      board.problem = null;
    }
    const noted = (note: MirrorNote): void => board.noted(note);
    const log = new TargetLog(facts, first, { port: target, clock, signal, noted });
    return {
      ...parts,
      clock,
      log,
      bytesPerSecond: this.#options.bytesPerSecond,
      connectAgain: () => this.#dependencies.connectSource(signal),
      newSpool: () => newSpool(signal),
      observer: {
        event,
        copied: (bytes) => {
          board.problem = null;
          copied(bytes);
        },
        advanced: () => {
          board.problem = null;
        },
        sourceRevision: (revision) => {
          board.sourceRevision = revision;
          log.update({ lastRead: { atMs: clock.now(), revision } });
        },
      },
    };
  }

  /**
   * A new mirror with an old name must not fence a source to which the clients have returned. So
   * a process guards only its own promotion, a fence that is still in place, or a lost source.
   */
  async #mayGuard(
    plan: MirrorPlan,
    { fence, mode }: Promoted,
    facts: KeyspaceFacts,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { name, guardId } = this.#options;
    if (plan.mark === this.#servedMark || (guardId !== null && guardId === plan.guardId)) {
      return true;
    }
    if (plan.name !== name || isClosedFor(facts.gate, "fenced")) {
      return false;
    }
    const source = await this.#dependencies.connectSource(signal);
    const isOwn =
      mode === "sourceIsGone" && guardId === plan.guardId
        ? succeeds(source, plan)
        : (await fenceOf(source.control, plan)?.isRaised(fence)) === true;
    this.#servedMark = isOwn ? plan.mark : null;
    return isOwn;
  }
}
