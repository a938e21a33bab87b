import { isDeepStrictEqual } from "node:util";
import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { errorText } from "../utils/thrown.ts";
import { HistoryLost } from "./change-feed.ts";
import { CONFIRMATION_MAX_MS, isConfirmed } from "./confirmation.ts";
import { BEHIND_PROXY, checkServing, describeGate, type Fence, fenceOf } from "./fences.ts";
import type { Follower } from "./follower.ts";
import { type MirrorPlan, mirrorPlanOf, type PromotionRequest, withOutcome } from "./plans.ts";
import { hasReason, MirrorProblem, Overtaken } from "./problems.ts";
import type { Run } from "./run.ts";
import { alignUsers } from "./user-copies.ts";
import { verifyCopy } from "./verify-copy.ts";

/** The longest that a source stays fenced before the promotion is cancelled. */
export const FENCED_MAX_MS = 5000;
/** A request that has waited longer is dropped, because nobody may be there to switch clients. */
const REQUEST_AGE_MAX_MS = 600_000;
/** The source is fenced once catching up takes less than this, or after the most rounds. */
const CLOSE_BEHIND_MS = 200;
const ROUNDS_MAX = 20;
/** Without a fence, the source must have no puts for this long. Controllers write every 2 s. */
const QUIET_MS = 3000;
const STILL_WRITING = "clients are still writing to the source. Stop all of them first";

/** Ends a promotion while the target is still closed. The message says why. */
class Refusal extends Error {}

interface PromotionParts {
  readonly plan: MirrorPlan;
  readonly request: PromotionRequest;
  readonly follower: Follower;
  /** Keeps the run's connections open until the result is disposed of, even if it must stop. */
  readonly keepRunOpen: () => Disposable;
}

/** Carries out one request for a promotion, and writes its outcome to the target. */
export class Promotion {
  readonly #run: Run;
  readonly #parts: PromotionParts;
  #plan: MirrorPlan;
  #hidesHistory = true;
  #earlierExport: number | null = null;

  constructor(run: Run, parts: PromotionParts) {
    this.#run = run;
    this.#parts = parts;
    this.#plan = parts.plan;
  }

  async carryOut(): Promise<void> {
    try {
      await this.#promote();
    } catch (error) {
      // After an outage, the next run takes up the request again.
      const isOutage =
        hasReason(error, "SourceUnreachable") || hasReason(error, "TargetUnreachable");
      if (error instanceof HistoryLost) {
        await this.#end(false, `the mirror must copy the source again, because ${error.message}`);
      } else if (error instanceof Refusal || (error instanceof MirrorProblem && !isOutage)) {
        await this.#end(false, error.message);
      } else {
        throw error;
      }
    }
  }

  async #promote(): Promise<void> {
    const { source, log, clock } = this.#run;
    const { request, follower } = this.#parts;
    if (clock.now() - request.atMs > REQUEST_AGE_MAX_MS) {
      throw new Refusal("the request is more than ten minutes old by the mirror's clock");
    }
    if (source.etcd?.isBehindProxy === true) {
      throw new Refusal(BEHIND_PROXY);
    }
    const login = source.etcd === null ? {} : { requiresLogin: await source.etcd.requiresLogin() };
    await log.write({}, { phase: "Verifying", detail: "catching up", ...login });
    const fence = request.mode === "planned" ? await this.#checkedFence() : null;
    await checkServing(source, this.#plan);
    await this.#verify();
    const release = fence === null ? null : await this.#separateFence();
    await (fence === null ? this.#checkQuiet() : this.#comeClose());
    const { puts } = follower;
    if ((await this.#run.target.describe()).spareBytes === 0) {
      throw new Refusal("the target's volumes are nearly full. Grow them first");
    }
    const asks = request.needsConfirmation === true && !request.isDryRun;
    if (asks && !(await isConfirmed(this.#run, { requestId: request.id, follower }))) {
      throw new Refusal(
        `the request has expired, because promote did not confirm it within ${CONFIRMATION_MAX_MS / 1000} seconds after the comparison`,
      );
    }
    // Another mirror may have taken the source's clients during the comparison.
    await checkServing(source, this.#plan);
    if (request.isDryRun) {
      await this.#end(true, "all records are equal, and the mirror can be promoted");
    } else if (fence === null) {
      await this.#finishCopy();
      if (follower.puts > puts) {
        throw new Refusal(STILL_WRITING);
      }
      await this.#open(0);
    } else {
      await this.#switchOver(fence, release ?? fence);
    }
  }

  async #checkedFence(): Promise<Fence> {
    const fence = fenceOf(this.#run.source.control, this.#plan);
    const reason = fence === null ? this.#plan.whyNotFence : await fence.whyNotRaise();
    if (fence === null || reason !== null) {
      throw new Refusal(`the source cannot be fenced, because ${reason}`);
    }
    this.#earlierExport = (await this.#run.source.etcd?.exportedRevision()) ?? null;
    return fence;
  }

  /** On a thin link, a request to lift the fence must not wait behind megabytes of changes. */
  async #separateFence(): Promise<Fence | null> {
    const { id, control } = await this.#run.connectAgain();
    return isDeepStrictEqual(id, this.#plan.source) ? fenceOf(control, this.#plan) : null;
  }

  /** Compares all records, while the source still accepts writes. */
  async #verify(): Promise<void> {
    const { target } = this.#run;
    const { follower } = this.#parts;
    await follower.catchUp();
    const { space, progress } = await target.describe();
    // Clients that remember other revisions than the target has must read everything again.
    this.#hidesHistory = space !== WHOLE_KEYSPACE || progress.isShifted;
    await verifyCopy(this.#run, follower, { isExact: !this.#hidesHistory });
    await follower.leases.align({ rereads: true });
  }

  /** Leaves as little work as possible for the time in which the source is fenced. */
  async #comeClose(): Promise<void> {
    const { clock, log } = this.#run;
    const { follower } = this.#parts;
    await follower.catchUp();
    await follower.leases.align({ rereads: false });
    log.update({ detail: "catching up" });
    for (let [round, lastMs] = [1, Infinity]; ; round += 1) {
      const startedMs = clock.now();
      await follower.catchUp();
      const tookMs = clock.now() - startedMs;
      if (round === ROUNDS_MAX && tookMs > FENCED_MAX_MS) {
        throw new Refusal("the source is written faster than the mirror can follow");
      }
      // With a distant source, the rounds never get shorter than their round trips.
      const isSteady = tookMs >= lastMs && tookMs < FENCED_MAX_MS / 4;
      if (tookMs < CLOSE_BEHIND_MS || isSteady || round === ROUNDS_MAX) {
        return;
      }
      lastMs = tookMs;
    }
  }

  /** Only puts count, because leases go on deleting keys after their clients have stopped. */
  async #checkQuiet(): Promise<void> {
    const { clock, signal } = this.#run;
    const { follower } = this.#parts;
    await follower.catchUp();
    const { puts } = follower;
    await clock.sleep(QUIET_MS, signal);
    await follower.catchUp();
    if (follower.puts > puts) {
      throw new Refusal(STILL_WRITING);
    }
  }

  async #switchOver(fence: Fence, release: Fence): Promise<void> {
    const { source, log, clock, signal, observer } = this.#run;
    const { request, keepRunOpen } = this.#parts;
    // The gate is read while the request is still valid. A process that is paused from here on can
    // then not fence a source to which the clients have returned by the time it wakes up.
    const seen = await describeGate(source.control);
    using _held = keepRunOpen();
    const stage = { kind: "fencing", request, run: log.note.run } as const;
    this.#plan = { ...this.#plan, hasFenced: true, stage };
    await log.replan(this.#plan);
    const number = log.attempt;
    log.update({ phase: "Fencing", detail: "copying the last changes" });
    const startedMs = clock.now();
    const timeout = async (): Promise<never> => {
      await clock.sleep(FENCED_MAX_MS, signal);
      throw new Refusal(`the last changes were not copied within ${FENCED_MAX_MS / 1000} seconds`);
    };
    try {
      const finishing = this.#fenceAndFinish(fence, number, seen);
      const sourceAttempt = await Promise.race([finishing, timeout()]);
      this.#plan = { ...this.#plan, sourceAttempt };
    } catch (error) {
      // Only this run may open the target in this attempt, and it has not asked for that. So the
      // fence can be lifted even if the target does not respond.
      await release.liftBelow(number + 1);
      observer.event(`lifted the fence: ${errorText(error)}`);
      throw error instanceof MirrorProblem ? new Refusal(error.message) : error;
    }
    try {
      await this.#open(clock.now() - startedMs);
    } catch (error) {
      // After any other error, the entry may still open the target, so the fence must stay.
      if (error instanceof Overtaken && (await this.#isStillClosed())) {
        await fence.liftBelow(number + 1);
      }
      throw error;
    }
  }

  async #isStillClosed(): Promise<boolean> {
    const plan = mirrorPlanOf((await this.#run.target.describe()).gate);
    return plan?.mark === this.#plan.mark && plan.stage.kind !== "promoted";
  }

  async #fenceAndFinish(fence: Fence, number: number, seen?: KeyspaceFacts): Promise<number> {
    const sourceAttempt = await fence.raise(number, seen);
    await this.#finishCopy();
    if (!(await fence.holdsAlone(number))) {
      throw new Refusal("somebody has lifted the fence, or has raised another alarm at the source");
    }
    return sourceAttempt;
  }

  async #finishCopy(): Promise<void> {
    const { source, target } = this.#run;
    const { follower, request } = this.#parts;
    await follower.catchUp();
    const [hasLeases, wanted, present] = await Promise.all([
      follower.leases.align({ rereads: false }),
      source.count(follower.position),
      target.count(0),
      alignUsers(this.#run),
    ]);
    if (wanted !== present) {
      throw new Refusal(`the source has ${wanted} keys, but the target has ${present}`);
    }
    if (!hasLeases && request.mode === "planned") {
      throw new Refusal("a lease of the source could not be read");
    }
  }

  async #open(fencedMs: number): Promise<void> {
    const { log, clock } = this.#run;
    const { position } = this.#parts.follower;
    const hidesHistory = this.#hidesHistory;
    const stage = {
      kind: "promoted",
      mode: this.#parts.request.mode,
      fence: log.attempt,
      position,
      caughtUpAtMs: clock.now(),
      hidesHistory,
      fencedMs,
      earlierExport: this.#earlierExport,
    } as const;
    await log.open({ ...this.#plan, stage }, { revision: position, hidesHistory });
  }

  async #end(isSuccess: boolean, message: string): Promise<void> {
    const { log, observer } = this.#run;
    const requestId = this.#parts.request.id;
    await log.replan(withOutcome(this.#plan, { requestId, isSuccess, message }));
    observer.event(isSuccess ? `dry run: ${message}` : `not promoted: ${message}`);
  }
}
