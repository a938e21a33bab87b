import { isDeepStrictEqual } from "node:util";
import { isClosedFor } from "../model/closure.ts";
import { HOLD_RENEWAL_MS } from "../model/history-holds.ts";
import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { lastCompleteOf } from "../model/last-complete-copy.ts";
import { onAbort } from "../utils/on-abort.ts";
import type { MirrorStatus } from "./mirror-status.ts";
import { lastMirrorPlanOf, noteOf } from "./plans.ts";
import type { MirrorClock, SourceId } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";

const LOOK_MS = 1000;
/** A stopping mirror tries this long to release a hold that it no longer needs. */
const STOP_MS = 2000;

/** The calls that concern the history of the source and the target. They throw `MirrorProblem`. */
export interface HistoryPort {
  describeTarget(): Promise<KeyspaceFacts>;
  /** Compacts the whole target, unless it is compacted that far already. */
  compactTarget(revision: number): Promise<void>;
  sourceId(): Promise<SourceId>;
  isCompactedAtSource(revision: number): Promise<boolean>;
  /**
   * Holds the source's history for this target, or releases it if there are no revisions. Returns
   * why the source refuses that, or null.
   */
  hold(target: KeyspaceFacts, revisions: readonly number[]): Promise<string | null>;
}

export interface HistoryKeeperDependencies {
  /** The connections last until the signal is aborted, and their calls then throw its reason. */
  readonly connect: (signal: AbortSignal) => HistoryPort;
  readonly status: () => Pick<MirrorStatus, "phase" | "reason" | "sourceRevision">;
  readonly clock: MirrorClock;
  readonly event: (message: string) => void;
}

/**
 * Makes the source keep the history that the target lacks, and makes the target drop the history
 * that the source has dropped. It runs beside the mirror with connections of its own, so that its
 * failures never interrupt a copy, and so that it can free a target that is too full for a run.
 */
export class HistoryKeeper {
  readonly #options: { readonly name: string; readonly process: string };
  readonly #dependencies: HistoryKeeperDependencies;
  #hold: { readonly atMs: number; readonly count: number } | "released" | null = null;
  /** The source's revision at the beginning of the copy that is in progress, or null. */
  #copyFrom: number | null = null;
  /** The source's compacted revision, as far as it was followed for the plan with this mark. */
  #followed = { mark: 0, revision: 1 };
  #lastRefusal: string | null = null;

  constructor(
    options: { readonly name: string; readonly process: string },
    dependencies: HistoryKeeperDependencies,
  ) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** Works until `stop` is aborted. A hold that is still needed stays, for the next process. */
  async run(stop: AbortSignal): Promise<void> {
    const { clock } = this.#dependencies;
    while (!stop.aborted) {
      await this.#connected(stop, async (port) => {
        while (!stop.aborted) {
          await this.#look(port);
          await clock.sleep(LOOK_MS, stop);
        }
      });
      await clock.sleep(LOOK_MS, stop);
    }
    if (this.#hold !== null && this.#hold !== "released") {
      const last = new AbortController();
      const releasing = this.#connected(last.signal, async (port) => {
        await this.#releaseIfEnded(port, await port.describeTarget());
      });
      await Promise.race([releasing, clock.sleep(STOP_MS, last.signal)]).finally(() =>
        last.abort(),
      );
      await releasing;
    }
  }

  async #connected(stop: AbortSignal, work: (port: HistoryPort) => Promise<void>): Promise<void> {
    const ended = new AbortController();
    using _stopping = onAbort(stop, () => ended.abort(stop.reason));
    try {
      await work(this.#dependencies.connect(ended.signal));
    } catch (error) {
      // The mirror's own calls meet the same problems, and it reports them in its status.
      if (!(error instanceof MirrorProblem || (stop.aborted && error === stop.reason))) {
        throw error;
      }
    } finally {
      ended.abort();
    }
  }

  async #look(port: HistoryPort): Promise<void> {
    const facts = await port.describeTarget();
    const [plan, note] = [lastMirrorPlanOf(facts.gate), noteOf(facts)];
    if ((await this.#releaseIfEnded(port, facts)) || plan === null || note?.mark !== plan.mark) {
      return;
    }
    const { phase, reason, sourceRevision } = this.#dependencies.status();
    // A full target may have refused the note in which this process takes over.
    const isFull = reason === "TargetTooSmall";
    const isAtWork = note.process === this.#options.process || isFull;
    if (!isAtWork || !isDeepStrictEqual(await port.sourceId(), plan.source)) {
      return;
    }
    const copying = phase === "Copying" ? sourceRevision : null;
    this.#copyFrom = copying === null ? null : (this.#copyFrom ?? copying);
    const revisions = [note.position, this.#copyFrom, copying].filter((one) => one !== null);
    await this.#renewIfDue(port, facts, revisions);
    // A tenant shares its history with its neighbours, so only a whole cluster is compacted.
    if (facts.space === WHOLE_KEYSPACE && note.position !== null) {
      await this.#followCompaction(port, facts, { ...note, position: note.position, isFull });
    }
  }

  /** Returns true if the target no longer needs the source's history for this mirror. */
  async #releaseIfEnded(port: HistoryPort, facts: KeyspaceFacts): Promise<boolean> {
    const plan = lastMirrorPlanOf(facts.gate);
    const isOwn = plan?.name === this.#options.name;
    if (isOwn && isClosedFor(facts.gate, "copying") && noteOf(facts)?.fork === undefined) {
      return false;
    }
    if (this.#hold !== "released" && (isOwn || this.#hold !== null)) {
      await port.hold(facts, []);
      this.#hold = "released";
    }
    return true;
  }

  async #renewIfDue(
    port: HistoryPort,
    facts: KeyspaceFacts,
    revisions: readonly number[],
  ): Promise<void> {
    const [last, atMs, count] = [this.#hold, this.#dependencies.clock.now(), revisions.length];
    // The number of revisions changes when a copy begins or ends, which must not wait.
    const isRecent =
      last !== null &&
      last !== "released" &&
      last.count === count &&
      Math.abs(atMs - last.atMs) < HOLD_RENEWAL_MS;
    if (count === 0 || isRecent) {
      return;
    }
    const refusal = await port.hold(facts, revisions);
    this.#hold = { atMs, count };
    if (refusal !== null && refusal !== this.#lastRefusal) {
      this.#dependencies.event(`the source's compaction does not wait for this mirror: ${refusal}`);
    }
    this.#lastRefusal = refusal;
  }

  async #followCompaction(
    port: HistoryPort,
    facts: KeyspaceFacts,
    { mark, position, isFull }: { mark: number; position: number; isFull: boolean },
  ): Promise<void> {
    const known = this.#followed.mark === mark ? this.#followed.revision : 1;
    if (known >= position || !(await port.isCompactedAtSource(known))) {
      return;
    }
    // A source that has compacted the position may have been restored, so that the target has the
    // only history. If it has not, the next copy compacts the target, unless that lacks the room.
    const isPast = await port.isCompactedAtSource(position);
    if (isPast && !isFull) {
      return;
    }
    // etcd has no call that returns its compacted revision, so it is found by bisection.
    let [gone, readable] = [isPast ? position : known, position];
    while (readable - gone > 1) {
      const middle = Math.floor((gone + readable) / 2);
      const isGone = await port.isCompactedAtSource(middle);
      [gone, readable] = isGone ? [middle, readable] : [gone, middle];
    }
    // Shifted revisions are higher at the target, whose last revision may still be incomplete.
    const shift = facts.progress.isShifted ? Math.max(0, facts.revision - 1 - position) : 0;
    const complete = lastCompleteOf(facts.progress)?.revision ?? facts.revision;
    await port.compactTarget(Math.min(readable + shift, complete));
    this.#followed = { mark, revision: readable };
  }
}
