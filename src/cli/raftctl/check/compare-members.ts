import { randomUUID } from "node:crypto";
import { CHECKS } from "../../../gen/methods.ts";
import type { NodeComparison } from "../../../operator/admin/node-integrity.ts";
import { bytesText } from "../../../utils/bytes-text.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { pause } from "../../../utils/pause.ts";
import {
  ask,
  assignedOf,
  type CheckRun,
  isNewerThan,
  Polling,
  type ReportProgress,
  startCheck,
} from "./check-calls.ts";
import { percentOf } from "../status/last-checks.ts";

const ATTEMPTS_MAX = 3;
/**
 * The pause before a comparison of the members' state hashes is retried. It is random so that two
 * users who check at once do not collide again.
 */
const RETRY = { minMs: 500, spreadMs: 1000 };

export type ComparisonOutcome =
  | { readonly kind: "finished"; readonly comparison: NodeComparison }
  /**
   * A "stalled" comparison of state hashes makes no progress but still runs, so starting another
   * one would not help.
   */
  | { readonly kind: "failed" | "stalled"; readonly why: string };

/**
 * Asks one member to compare the state hashes of all members. If the comparison is lost or lacks
 * the hash of a node in `expected`, it is retried, preferably on another member. Both happen when a
 * member restarts.
 */
export async function compareMembers(
  members: {
    readonly endpoints: readonly AdminEndpoint[];
    readonly expected: ReadonlySet<number>;
  },
  run: CheckRun,
  report: ReportProgress,
): Promise<ComparisonOutcome> {
  const { endpoints, expected } = members;
  const tried = new Set<AdminEndpoint>();
  let outcome: ComparisonOutcome | null = null;
  for (let attempt = 1; ; attempt += 1) {
    report("asking the members");
    const answers = await ask(endpoints, run);
    const coordinator = chooseCoordinator(answers, tried);
    if (coordinator === null) {
      return outcome ?? { kind: "failed", why: "no member that answers can run a comparison" };
    }
    tried.add(coordinator);
    outcome = await compareAt(coordinator, { answers, run, report });
    const obstacle = whyNotFinal(outcome, expected);
    if (obstacle === null || attempt === ATTEMPTS_MAX) {
      return outcome;
    }
    report(`trying again, because ${obstacle}`);
    await pause(RETRY.minMs + Math.random() * RETRY.spreadMs, run.signal);
  }
}

/**
 * Returns the reason for retrying a comparison of the members' state hashes, or null if its outcome
 * is final.
 */
function whyNotFinal(outcome: ComparisonOutcome, expected: ReadonlySet<number>): string | null {
  if (outcome.kind !== "finished") {
    return outcome.kind === "failed" ? outcome.why : null;
  }
  const { members, outcome: result } = outcome.comparison;
  const missing = members.find(({ nodeId, hash }) => hash === null && expected.has(nodeId));
  return result === "Incomplete" && missing !== undefined
    ? `node ${missing.nodeId} gave no hash: ${missing.problem}`
    : null;
}

function chooseCoordinator(
  answers: readonly NodeAnswer[],
  tried: ReadonlySet<AdminEndpoint>,
): AdminEndpoint | null {
  const [best] = answers
    .flatMap((answer) => {
      const { endpoint } = answer;
      const status = assignedOf(answer);
      if (!status?.integrity || status.integrity.damage?.stopped || status.divergence) {
        return [];
      }
      const isFit = status.ready && !status.stopping;
      const rank = (isFit ? 4 : 0) + (tried.has(endpoint) ? 0 : 2) + (status.leading ? 1 : 0);
      return [{ endpoint, rank }];
    })
    .toSorted((left, right) => right.rank - left.rank);
  return best?.endpoint ?? null;
}

/**
 * Returns the request ids of every member's running and last finished comparison of state hashes,
 * so that results from before our own request can be recognized and ignored. The ids of all members
 * are needed, because the member that runs a comparison sends the result to all others.
 */
function idsIn(answers: readonly NodeAnswer[]): ReadonlySet<string> {
  return new Set(
    answers.flatMap((answer) => {
      const { runningComparison, lastComparison } = assignedOf(answer)?.integrity ?? {};
      return [...(runningComparison?.ids ?? []), ...(lastComparison?.ids ?? [])];
    }),
  );
}

async function compareAt(
  endpoint: AdminEndpoint,
  parts: {
    /** The status of all members just before this comparison of their state hashes starts. */
    readonly answers: readonly NodeAnswer[];
    readonly run: CheckRun;
    readonly report: ReportProgress;
  },
): Promise<ComparisonOutcome> {
  const { answers, run, report } = parts;
  const oldIds = idsIn(answers);
  const silent = answers.flatMap((each) => (each.status === null ? [each.endpoint.name] : []));
  const awaited = `the members' hashes${silent.length === 0 ? "" : ` (no answer from ${silent.join(", ")})`}`;
  report(`starting at ${endpoint.name}`);
  const id = randomUUID();
  const refusal = await startCheck(endpoint, { method: CHECKS.StartComparison, id }, run);
  if (refusal !== null) {
    return { kind: "failed", why: refusal };
  }
  const polling = new Polling(run);
  for (;;) {
    const [answer] = await ask([endpoint], run);
    const {
      lastComparison: last,
      runningComparison: running,
      runningScrub: scrub,
    } = assignedOf(answer)?.integrity ?? {};
    // Accept the member's last finished comparison of state hashes if it is newer than this
    // command, even if another user requested it. But if the comparison for our own request (`id`)
    // is still running, wait for that one, because the other user's result may be less complete.
    if (last && isNewerThan(oldIds, last) && !running?.ids.includes(id)) {
      return { kind: "finished", comparison: last };
    }
    if (!running) {
      const why = answer?.problem || "it may have restarted";
      return { kind: "failed", why: `${endpoint.name} did not finish the comparison: ${why}` };
    }
    const isConfirming = running.round > 1;
    // A scrub (a full check of stored data) that another user started delays the hash comparison,
    // possibly for much longer than the timeout, so its progress counts as progress too.
    const [phase, detail] =
      scrub && running.bytesHashed === 0
        ? [`waiting for another scrub of ${endpoint.name}`, percentOf(scrub)]
        : [
            `waiting for ${awaited}${isConfirming ? " to confirm a difference" : ""}`,
            `${endpoint.name} has hashed ${bytesText(running.bytesHashed)}`,
          ];
    report(phase, detail);
    if (!(await polling.next(`${running.round} ${running.bytesHashed} ${scrub?.bytesRead}`))) {
      return { kind: "stalled", why: `raftctl ${polling.gaveUp(phase)}` };
    }
  }
}
