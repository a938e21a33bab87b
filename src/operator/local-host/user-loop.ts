import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "../../utils/logger.ts";
import { HostError } from "../crd/host-error.ts";
import { rulesVersion } from "../crd/tenant-rules.ts";
import type { UserReconciler } from "../users/user-reconciler.ts";
import { isPassing } from "../users/user-status.ts";
import type { LocalStore, LocalUser } from "./local-store.ts";
import { isFileError } from "./user-files.ts";

const LOOK_EVERY_MS = 500;
/** How often unchanged users are reconciled, which renews certificates and restores files. */
const STEADY_MS = 10_000;
const RETRY_MS = 2500;

export interface UserLoopDependencies {
  readonly store: LocalStore;
  readonly reconciler: Pick<UserReconciler, "reconcile">;
  /** Drops the cached state of the cluster, whose members send no notifications. */
  readonly forgetCluster: () => void;
  readonly logger: Logger;
  /** Returns true once after each request to reconcile all users at once. */
  readonly takeWakeUp?: () => boolean;
}

/** Reconciles the users of a local cluster until the signal aborts. It rejects only for a bug. */
export function runUserLoop(
  { store, reconciler, forgetCluster, logger, takeWakeUp }: UserLoopDependencies,
  signal: AbortSignal,
): Promise<void> {
  let allDueAtMs = 0;
  return repeat(
    async () => {
      const { users = [] } = await store.read();
      const areAllDue = takeWakeUp?.() === true || performance.now() >= allDueAtMs;
      if (areAllDue) {
        allDueAtMs = performance.now() + STEADY_MS;
      }
      forgetCluster();
      // One user's failure must not hold up the revocation of the next.
      let failure: Error | null = null;
      for (const user of users.filter((one) => areAllDue || isPassing(readinessOf(one).reason))) {
        try {
          await reconciler.reconcile(user.metadata, signal);
        } catch (error) {
          failure = expected(error);
        }
      }
      if (failure !== null) {
        throw failure;
      }
    },
    logger,
    signal,
  );
}

/** Applies the owner's rules until the signal aborts. It rejects only for a bug. */
export function runRulesLoop(
  { store, reconciler, forgetCluster, logger }: UserLoopDependencies,
  signal: AbortSignal,
): Promise<void> {
  let last = { version: "", dueAtMs: 0 };
  return repeat(
    async () => {
      const { resource, users = [] } = await store.read();
      if (resource === null || resource.metadata.deletionTimestamp !== undefined) {
        return;
      }
      const version = JSON.stringify([
        rulesVersion(resource),
        resource.status?.phase,
        resource.status?.restore?.phase,
        users.map((user) => readinessOf(user).reason),
      ]);
      if (version !== last.version || performance.now() >= last.dueAtMs) {
        forgetCluster();
        const { requeueAfterMs } = await reconciler.reconcile(resource.metadata, signal);
        const delayMs = Math.min(requeueAfterMs ?? STEADY_MS, STEADY_MS);
        last = { version, dueAtMs: performance.now() + delayMs };
      }
    },
    logger,
    signal,
  );
}

async function repeat(
  round: () => Promise<void>,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  let delayMs = 0;
  while (!signal.aborted) {
    try {
      await sleep(delayMs, undefined, { signal });
      await round();
      delayMs = LOOK_EVERY_MS;
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      logger.warn("reconcile of users failed", { reason: expected(error).message });
      delayMs = RETRY_MS;
    }
  }
}

/** Returns an error that is worth another attempt, and throws any other. */
function expected(error: unknown): Error {
  if (error instanceof HostError || isFileError(error)) {
    return error;
  }
  throw error;
}

/** Returns the reason and message of a user's `Ready` condition, unless that is outdated. */
export function readinessOf({ metadata, status }: LocalUser): {
  readonly reason: string;
  readonly message: string;
} {
  const [ready] = status?.conditions ?? [];
  return ready?.observedGeneration === metadata.generation
    ? ready
    : {
        reason: "Waiting",
        message: "the process that runs the cluster has not reconciled it yet",
      };
}
