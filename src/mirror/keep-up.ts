import { ChangeFeed, HistoryLost } from "./change-feed.ts";
import { copyAll } from "./copy-all.ts";
import { checkServing, fenceOf } from "./fences.ts";
import { Follower } from "./follower.ts";
import { isOutdatedOversize } from "./oversized-values.ts";
import { type MirrorPlan, withOutcome } from "./plans.ts";
import { Promotion } from "./promotion.ts";
import type { Run } from "./run.ts";
import { alignUsers } from "./user-copies.ts";
import { checkHistory, forked } from "./forks.ts";
import { sourceRevision } from "./source-reads.ts";

/** The pause between two rounds of catching up, which is about the lag of a healthy mirror. */
const ROUND_PAUSE_MS = 100;
/** Users and fences are checked this often, because no watch reports their changes. */
const CHORES_MS = 1000;
/** Leases without keys are copied this often. */
const LEASES_MS = 10_000;
/** A failover must know what the source required of its clients, so that is noted this often. */
const ACCESS_MS = 10_000;

/**
 * Does the work of one run: copies the source, follows it, or carries out a requested promotion. It
 * returns when the next run should look at the target again.
 */
export async function keepUp(
  run: Run,
  plan: MirrorPlan,
  keepRunOpen: () => Disposable,
): Promise<void> {
  const { log, observer } = run;
  const { position, fork } = log.note;
  const request = plan.stage.kind === "requested" ? plan.stage.request : null;
  if (request !== null && (position === null || fork !== undefined)) {
    const message =
      fork === undefined ? "the mirror is still copying the source" : forked(fork).message;
    await log.replan(withOutcome(plan, { requestId: request.id, isSuccess: false, message }));
    return;
  }
  if (fork !== undefined) {
    throw forked(fork);
  }
  await sourceRevision(run);
  const work = async (feed: ChangeFeed): Promise<void> => {
    const follower = new Follower(run, feed);
    await (request === null
      ? follow(run, plan, follower)
      : new Promotion(run, { plan, request, follower, keepRunOpen }).carryOut());
  };
  const resume = async (): Promise<void> => {
    await checkHistory(run);
    if (position === null) {
      await checkServing(run.source, plan);
      await copyAll(run, work);
    } else {
      using feed = new ChangeFeed(run.source, position);
      if (request !== null) {
        await feed.open();
      }
      await work(feed);
    }
  };
  for (let next = resume; ; next = () => copyAll(run, work)) {
    try {
      return await next();
    } catch (error) {
      if (!(error instanceof HistoryLost) && !(await isOutdatedOversize(run, error))) {
        throw error;
      }
      const why =
        error instanceof HistoryLost ? error.message : "its history has a value that is too large";
      observer.event(`copying the source again, because ${why}`);
    }
  }
}

/** Lifts the fences of cancelled promotions. A request to raise one may arrive very late. */
export async function liftOldFences({ source, facts }: Run, plan: MirrorPlan): Promise<void> {
  if (plan.hasFenced) {
    await fenceOf(source.control, plan)?.liftBelow(facts.gate.attempt);
  }
}

async function follow(run: Run, plan: MirrorPlan, follower: Follower): Promise<never> {
  const { log, clock, signal, source, observer } = run;
  const every = (intervalMs: number, work: () => Promise<unknown>): (() => Promise<void>) => {
    let lastMs = Number.NEGATIVE_INFINITY;
    return async () => {
      if (Math.abs(clock.now() - lastMs) >= intervalMs) {
        await work();
        lastMs = clock.now();
      }
    };
  };
  const chores = [
    every(CHORES_MS, () => liftOldFences(run, plan)),
    every(CHORES_MS, () => checkServing(source, plan)),
    every(CHORES_MS, () => alignUsers(run)),
    every(LEASES_MS, () => follower.leases.align({ rereads: false })),
    every(ACCESS_MS, async () => log.update({ sourceAccess: await source.access() })),
  ];
  await log.write({}, { phase: "Following", detail: `following ${source.text}` });
  for (;;) {
    for (const chore of chores) {
      await chore();
    }
    await follower.catchUp();
    observer.advanced();
    await clock.sleep(ROUND_PAUSE_MS, signal);
  }
}
