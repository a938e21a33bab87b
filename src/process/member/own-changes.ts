import { rm } from "node:fs/promises";
import { join } from "node:path";
import { askToChange } from "../../api/admin/describe-volume.ts";
import type { MemberAccess } from "../../api/member-channel.ts";
import {
  changeMember,
  type ChangeOutcome,
  type MemberChange,
} from "../../api/admin/enrol-member.ts";
import { RaftError } from "../../core/errors.ts";
import { checkNodeId } from "../../core/members/peer-changes.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { isCallError } from "../../grpc/unary-client.ts";
import type { RaftNode } from "../../node.ts";
import { Backoff } from "../../utils/backoff.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import type { Logger } from "../../utils/logger.ts";
import { mayExist } from "../../utils/missing-file.ts";
import { pause } from "../../utils/pause.ts";
import { errorText } from "../../utils/thrown.ts";

/** This file in the data folder exists while the member has yet to become a voter. */
const WISH_FILE = "wants-vote";
const ATTEMPT_MS_MAX = 5000;
const ASK_AGAIN_MS = 100;
/** A new leader needs a moment to hear from its followers, and until then sees no quorum. */
const QUORUM_REFUSALS_MAX = 20;

interface Limits {
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

export interface ChangeParts {
  readonly node: RaftNode;
  readonly call: () => Omit<MemberAccess, "signal">;
}

/**
 * Stores whether the member is to ask for its promotion, and returns that. The wish outlasts a
 * crash, and a learner that never had it stays a learner.
 */
export async function storeWish(dataDir: string, wish: boolean | undefined): Promise<boolean> {
  const path = join(dataDir, WISH_FILE);
  const isStored = mayExist(path);
  if (wish === true && !isStored) {
    await writeDurably(path, "This member becomes a voter once it has caught up.\n");
  } else if (wish === false) {
    await rm(path, { force: true });
  }
  return wish ?? isStored;
}

/** Asks the leader for this member's promotion until it is a voter, or until the signal aborts. */
export async function becomeVoter(
  parts: ChangeParts,
  { dataDir, signal, logger }: { dataDir: string; signal: AbortSignal; logger: Logger },
): Promise<void> {
  const { node } = parts;
  const { nodeId } = node.position();
  const backoff = new Backoff({ baseMs: 50, maxMs: 2000 }, { random: Math.random });
  let isReported = false;
  while (!node.appliedState().confState.voters.includes(nodeId)) {
    try {
      const call = { deadlineMs: Infinity, signal };
      const { reason, refusal } = await askLeader({ kind: "promote", nodeId }, parts, call);
      if (reason === "tooManyVoters" && !isReported) {
        logger.error("this member stays a learner for now", { refusal });
        isReported = true;
      }
    } catch (err) {
      logger.debug("this member is not promoted yet", { err });
    }
    await pause(backoff.nextMs(), signal);
    if (signal.aborted) {
      return;
    }
  }
  await storeWish(dataDir, false);
}

/**
 * Has the leader remove a member, whichever member leads.
 *
 * @throws RaftError RAFT if the leader refuses, and OUTCOME_UNKNOWN at the deadline. The reason of
 * the signal.
 */
export async function removeMember(
  nodeId: number,
  parts: ChangeParts,
  { deadlineMs, signal }: Limits,
): Promise<void> {
  checkNodeId(nodeId);
  for (let refusals = 0; ;) {
    const [attempt] = await Promise.allSettled([
      askLeader({ kind: "remove", nodeId }, parts, { deadlineMs, signal }),
    ]);
    signal.throwIfAborted();
    const isLast = performance.now() + ASK_AGAIN_MS >= deadlineMs;
    if (attempt.status === "fulfilled") {
      const { reason, refusal } = attempt.value;
      if (reason === "") {
        return;
      }
      const isQuorum = reason === "wouldLoseQuorum";
      if (!isQuorum || isLast || (refusals += 1) === QUORUM_REFUSALS_MAX) {
        const detail = { code: "RAFT", reason: isQuorum ? reason : "notAMember" } as const;
        throw new RaftError(`node ${nodeId} was not removed: ${refusal}`, detail);
      }
    } else if (isCallError(attempt.reason) && attempt.reason.code === RPC_CODE.UNIMPLEMENTED) {
      throw new RaftError(
        `node ${nodeId} was not removed, because the leader runs 0.7.0: upgrade it, or call node.removePeer(${nodeId}) in its process`,
        { code: "NOT_LEADER", leader: parts.node.leadership().leader },
      );
    } else if (isLast) {
      throw new RaftError(
        `the removal of node ${nodeId} was not confirmed in time, so repeat the call: ${errorText(attempt.reason)}`,
        { code: "OUTCOME_UNKNOWN", index: null },
        { cause: attempt.reason },
      );
    }
    await pause(ASK_AGAIN_MS, signal);
  }
}

async function askLeader(
  change: Omit<MemberChange, "clusterId">,
  { node, call }: ChangeParts,
  { deadlineMs, signal }: Limits,
): Promise<ChangeOutcome> {
  const timeoutMs = Math.min(ATTEMPT_MS_MAX, deadlineMs - performance.now());
  const { nodeId, clusterId, leader, memberBook } = node.status();
  if (leader === nodeId) {
    return await changeMember(node, { ...change, clusterId }, performance.now() + timeoutMs);
  }
  const address = memberBook.members.find((member) => member.nodeId === leader)?.address;
  if (address === undefined) {
    throw new RaftError("this member knows no leader", { code: "NOT_LEADER", leader });
  }
  using deadline = new CallDeadline({ timeoutMs }, { parent: signal });
  const limited = { ...call(), signal: deadline.signal };
  return await askToChange(address, { ...change, clusterId }, limited);
}
