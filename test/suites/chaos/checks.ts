import { inspect } from "node:util";
import { raft } from "../../../src/gen/proto.js";
import { checkLinearizable } from "../../support/linearizability.ts";
import { type PollOptions, poll } from "../../support/poll.ts";
import { REGISTER_MODEL } from "../../support/register-model.ts";
import type { ChaosCluster } from "./members.ts";
import type { MembershipKeeper } from "./membership.ts";
import type { RegisterHistory } from "./register-history.ts";
import { ChaosViolation } from "./violation.ts";

export const WHOLE_WITHIN_MS = 300_000;
const POLL_MS = 100;

/** @throws ChaosViolation if a node has ended by itself. */
export function checkNodes(cluster: ChaosCluster): void {
  const [first] = cluster.unexpectedEnds;
  if (first !== undefined) {
    throw new ChaosViolation(first);
  }
}

/** Whether every place has a node that is ready and has caught up. */
export async function areAllReady(cluster: ChaosCluster): Promise<boolean> {
  const statuses = [...(await cluster.statuses()).values()];
  const commit = Math.max(...statuses.map(({ commitIndex }) => commitIndex));
  return (
    statuses.length === cluster.places.length &&
    statuses.every((status) => status.ready && commit - status.appliedIndex < 1000)
  );
}

/**
 * Waits for something that the cluster must bring about by itself. The time limit is only there to
 * end a run that is stuck, so it is long enough for a very busy machine.
 *
 * @returns the first result of `look` that is neither null nor false.
 * @throws ChaosViolation with the status of all members if the wait fails.
 */
export async function untilCluster<T>(
  cluster: ChaosCluster,
  what: string,
  look: () => Promise<T | null | false>,
  options: PollOptions = {},
): Promise<T> {
  try {
    return await poll(what, look, { waitMs: WHOLE_WITHIN_MS, everyMs: POLL_MS, ...options });
  } catch (error) {
    if (error instanceof ChaosViolation) {
      throw error;
    }
    const statuses = [...(await cluster.statuses())].map(
      ([place, status]) => `place ${place}: ${JSON.stringify(status)}`,
    );
    throw new ChaosViolation([inspect(error), ...statuses].join("\n"));
  }
}

/** Waits until every place is a voter that has caught up, and nobody else is a member. */
export async function untilWhole(cluster: ChaosCluster, keeper: MembershipKeeper): Promise<void> {
  await untilCluster(cluster, "the members come together", async () => {
    checkNodes(cluster);
    return (await keeper.step()) && (await areAllReady(cluster));
  });
}

interface StateHash {
  readonly place: number;
  readonly index: number;
  readonly hash: string;
}

/** Once nobody writes, all members must come to the same index and then hold the same state. */
export async function compareStates(
  cluster: ChaosCluster,
): Promise<{ readonly index: number; readonly hash: string }> {
  let seen: readonly StateHash[] = [];
  const look = async (): Promise<StateHash | null> => {
    seen = await hashStates(cluster);
    const [first] = seen;
    const isComplete =
      first !== undefined &&
      seen.length === cluster.places.length &&
      seen.every(({ index }) => index === first.index);
    if (isComplete && seen.some(({ hash }) => hash !== first.hash)) {
      throw new ChaosViolation(`the states differ at one index: ${JSON.stringify(seen)}`);
    }
    return isComplete ? first : null;
  };
  const explain = (): string => `; last: ${JSON.stringify(seen)}`;
  return await untilCluster(cluster, "the members come to one index", look, { explain });
}

async function hashStates(cluster: ChaosCluster): Promise<readonly StateHash[]> {
  const answers = await Promise.all(
    cluster.places.map(async (place) => ({
      place,
      answer: await cluster.call(place, "HashState", new Uint8Array(0), { timeoutMs: 60_000 }),
    })),
  );
  return answers.flatMap(({ place, answer }) => {
    if (answer.kind !== "answered") {
      return [];
    }
    const { index, hash } = raft.v1.HashStateResponse.decode(answer.message);
    return [{ place, index, hash: Buffer.from(hash).toString("hex") }];
  });
}

/** @throws ChaosViolation if the history is not linearizable, or if that cannot be decided. */
export function checkHistory(history: RegisterHistory): {
  readonly checkedRequests: number;
  readonly checkMs: number;
} {
  const startedMs = performance.now();
  const verdict = checkLinearizable(history.operations, REGISTER_MODEL);
  const checkMs = performance.now() - startedMs;
  if (verdict.kind !== "linearizable") {
    throw new ChaosViolation(
      verdict.kind === "undecided"
        ? `the history of ${verdict.partition} could not be decided in ${verdict.steps} steps`
        : `the history of ${verdict.partition} is not linearizable: after ${verdict.explained.length} requests none of these can be next: ${JSON.stringify(verdict.stuck)}; the last explained: ${JSON.stringify(verdict.explained.slice(-10))}`,
    );
  }
  return { checkedRequests: history.operations.length, checkMs };
}
