import type {
  ComparisonReport,
  HashAnswer,
  MemberChecks,
  MemberHash,
  RunningComparison,
} from "../../api/integrity/integrity-port.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { NodeStatus } from "../../node.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { onAbort, orAborted } from "../../utils/on-abort.ts";
import { errorText } from "../../utils/thrown.ts";
import { pause } from "../../utils/pause.ts";
import { RequestedRuns } from "./requested-runs.ts";
import type { HashCall } from "./state-hasher.ts";
import { outcomeOf, outvotedInBoth, type Round } from "./verdict.ts";

/**
 * The most attempts to choose the log index at which all members hash their state for comparison.
 * No member may have applied that index yet, and the log must reach it.
 */
const INDEX_ATTEMPTS_MAX = 12;
/**
 * To compare their states, all members hash them at a log index that is chosen slightly ahead of
 * the log. If the log does not reach that index in this time, clients have stopped writing, and the
 * current last index is chosen instead.
 */
const INDEX_WAIT_MS = 2000;
const LEAD_ENTRIES_MIN = 8;
/**
 * The most attempts to get a state hash from every member, and to send a member the result of
 * comparing the hashes.
 */
const ATTEMPTS_MAX = 3;
const RETRY_MS = 2000;

export interface ComparerDependencies {
  readonly status: () => Pick<NodeStatus, "nodeId" | "lastIndex" | "confState">;
  readonly peers: () => ReadonlyMap<NodeId, Pick<MemberChecks, "hashAt" | "report">>;
  readonly hashAt: (index: LogIndex, call: HashCall) => Promise<HashAnswer>;
  /**
   * Delivers the result of comparing the members' state hashes to this member. It is called after
   * the other members were told.
   */
  readonly report: (report: ComparisonReport) => Promise<void>;
  /**
   * A comparison of the members' states waits for the running scrub (a full check of the stored
   * data), whose repairs may be needed to read the state. It does not wait for a scrub that is
   * requested later, because such requests may never stop.
   */
  readonly whenScrubEnds: () => Promise<void>;
  readonly failed: (error: unknown) => void;
  readonly clock: Clock;
  readonly unixSeconds: () => number;
  readonly logger: Logger;
}

interface Answer extends MemberHash {
  readonly isWorthRetrying: boolean;
}

/**
 * Compares the states of all members at one log index.
 *
 * No entry in the log marks that index, so a comparison needs no new format and works on a full
 * volume. Instead, this member names an index that nobody has applied yet, and each member hashes
 * its state when it gets there. Under writes, that index must be a little ahead of the log.
 */
export class Comparer {
  readonly #dependencies: ComparerDependencies;
  readonly #runs: RequestedRuns;
  #progress = { round: 1, bytesHashed: 0 };

  constructor(dependencies: ComparerDependencies) {
    this.#dependencies = dependencies;
    this.#runs = new RequestedRuns({
      run: (ids, signal) => this.#compare(ids, signal),
      failed: dependencies.failed,
    });
  }

  get running(): RunningComparison | null {
    const { ids } = this.#runs;
    return ids === null ? null : { ids, ...this.#progress };
  }

  /**
   * Starts comparing the state hashes of all members. `id` identifies the request, and is null for
   * a scheduled comparison.
   */
  start(id: string | null): void {
    this.#runs.start(id);
  }

  async close(): Promise<void> {
    await this.#runs.close();
  }

  async #compare(ids: readonly string[], signal: AbortSignal): Promise<void> {
    const { peers, report, unixSeconds } = this.#dependencies;
    this.#progress = { round: 1, bytesHashed: 0 };
    await orAborted(this.#dependencies.whenScrubEnds(), signal);
    const first = await this.#round(signal);
    let last = first;
    let outvotedNodeIds: readonly NodeId[] = [];
    if (outcomeOf(first) === "different") {
      this.#progress = { round: 2, bytesHashed: 0 };
      const second = await this.#round(signal);
      outvotedNodeIds = outvotedInBoth(first, second);
      // The members' state hashes differed in a first round, so they were compared again. If a
      // member returned no hash the second time, that does not disprove the difference, and the
      // first result is reported.
      last = outcomeOf(second) === "incomplete" ? first : second;
    }
    const { index, members } = last;
    const outcome = outcomeOf(last);
    const comparison = { ids, finishedAtSeconds: unixSeconds(), outcome, index, members };
    const result = { comparison, outvotedNodeIds };
    await Promise.all([...peers().keys()].map((nodeId) => this.#tell(nodeId, result, signal)));
    signal.throwIfAborted();
    await report(result);
  }

  async #round(signal: AbortSignal): Promise<Round> {
    const { status, clock } = this.#dependencies;
    for (let attempt = 1; ; attempt += 1) {
      const before = status().confState;
      const { index, answers } = await this.#hashAll(signal);
      if (attempt >= ATTEMPTS_MAX || !answers.some(({ isWorthRetrying }) => isWorthRetrying)) {
        const after = status().confState;
        const isSteady =
          before.votersOutgoing.length + after.votersOutgoing.length === 0 &&
          before.voters.join() === after.voters.join();
        const members = answers.map(({ nodeId, hash, problem }) => ({ nodeId, hash, problem }));
        return { index, members, voters: isSteady ? after.voters : null };
      }
      await pause(RETRY_MS, signal, clock);
      signal.throwIfAborted();
    }
  }

  async #hashAll(
    signal: AbortSignal,
  ): Promise<{ readonly index: LogIndex; readonly answers: readonly Answer[] }> {
    const { status, peers, hashAt, clock } = this.#dependencies;
    let lead = 0;
    for (let attempt = 1; ; attempt += 1) {
      signal.throwIfAborted();
      const { nodeId: ownId, lastIndex } = status();
      const index = lastIndex + lead;
      const ending = new AbortController();
      using _listening = onAbort(signal, () => ending.abort());
      const tryAgain = (nextLead: number): void => {
        if (attempt < INDEX_ATTEMPTS_MAX && !ending.signal.aborted) {
          lead = nextLead;
          ending.abort();
        }
      };
      using timer = lead === 0 ? null : clock.after(INDEX_WAIT_MS, () => tryAgain(0));
      this.#progress.bytesHashed = 0;
      const hashed = (bytes: number): void => {
        timer?.[Symbol.dispose]();
        this.#progress.bytesHashed += bytes;
      };
      const ask = async (nodeId: NodeId, call: Promise<HashAnswer>): Promise<Answer> => {
        try {
          const answer = await call;
          if (answer.kind === "hash") {
            return { nodeId, hash: answer.hash, problem: "", isWorthRetrying: false };
          }
          tryAgain(2 * (answer.appliedIndex - lastIndex) + LEAD_ENTRIES_MIN);
          const problem = `it had already applied index ${answer.appliedIndex}`;
          return { nodeId, hash: "", problem, isWorthRetrying: true };
        } catch (error) {
          return {
            nodeId,
            hash: "",
            problem: errorText(error),
            isWorthRetrying: isTransient(error),
          };
        }
      };
      const answers = await Promise.all([
        ask(ownId, hashAt(index, { signal: ending.signal, hashed })),
        ...[...peers()].map(([nodeId, peer]) => ask(nodeId, peer.hashAt(index, ending))),
      ]);
      if (!ending.signal.aborted) {
        return { index, answers: answers.toSorted((left, right) => left.nodeId - right.nodeId) };
      }
    }
  }

  /**
   * Sends the result of comparing the members' state hashes to a peer. If that fails, the next
   * comparison checks the peer's state again.
   */
  async #tell(nodeId: NodeId, report: ComparisonReport, signal: AbortSignal): Promise<void> {
    const { peers, clock, logger } = this.#dependencies;
    const attemptsMax = report.outvotedNodeIds.includes(nodeId) ? ATTEMPTS_MAX : 1;
    for (let attempt = 1; ; attempt += 1) {
      try {
        await peers().get(nodeId)?.report(report, { signal });
        return;
      } catch (error) {
        if (attempt >= attemptsMax) {
          logger.info("a member was not told the result of the comparison", {
            to: nodeId,
            reason: errorText(error),
          });
          return;
        }
      }
      await pause(RETRY_MS, signal, clock);
      signal.throwIfAborted();
    }
  }
}

function isTransient(error: unknown): boolean {
  return error instanceof RpcError && error.code === RPC_CODE.UNAVAILABLE;
}
