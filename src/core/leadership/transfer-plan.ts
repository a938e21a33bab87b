import type { NodeId, RaftStatus } from "../../raft/index.ts";
import type { MemberBook } from "../../storage/types.ts";
import { RaftError } from "../errors.ts";
import { keepsUp } from "../peer-activity.ts";
import type { TransferRequest } from "./leadership-transfers.ts";

/**
 * Chooses the node to transfer leadership to, based on the current status and without side effects.
 * Returns the current leader's id if it already is the requested one. A member that does not
 * keep up is refused, because the attempt would block proposals for an election timeout.
 *
 * @throws RaftError NOT_LEADER | RAFT, naming the broken rule.
 */
export function planTransfer(
  request: TransferRequest,
  facts: {
    readonly status: RaftStatus;
    readonly memberBook: Pick<MemberBook, "configurationIndex">;
  },
): NodeId {
  const { status, memberBook } = facts;
  const { to, configurationIndex } = request;
  if (to !== null && status.leader === to) {
    return to;
  }
  if (status.role !== "leader") {
    throw new RaftError(
      `node ${status.id} does not lead: ask ${status.leader === null ? "the leader, once there is one," : `node ${status.leader}`} to transfer leadership`,
      { code: "NOT_LEADER", leader: status.leader },
    );
  }
  if (configurationIndex !== null && configurationIndex !== memberBook.configurationIndex) {
    throw new RaftError(
      `the transfer was planned on the configuration of index ${configurationIndex}, but the current one has index ${memberBook.configurationIndex}: read the configuration again and retry`,
      { code: "RAFT", reason: "configurationChanged" },
    );
  }
  return to === null ? findBest(status) : checkTarget(to, status);
}

function checkTarget(to: NodeId, status: RaftStatus): NodeId {
  if (!status.confState.voters.includes(to)) {
    throw new RaftError(
      `leadership cannot go to node ${to}: the voters are [${status.confState.voters.join(", ")}]`,
      { code: "RAFT", reason: "notAMember" },
    );
  }
  const peer = status.progress?.find(({ id }) => id === to);
  if (peer === undefined || !keepsUp(peer)) {
    const why = peer?.recentActive === true ? "keep up with the log" : "respond";
    throw createRefused(`leadership cannot go to node ${to} now: it does not ${why}`);
  }
  return to;
}

/**
 * Chooses the target of a leadership transfer: the voter with the longest log among those that keep
 * up, other than this node. The lowest id wins a tie.
 */
function findBest(status: RaftStatus): NodeId {
  let best: { readonly id: NodeId; readonly match: number } | null = null;
  for (const { id, match } of (status.progress ?? []).filter(keepsUp)) {
    const isCandidate = id !== status.id && status.confState.voters.includes(id);
    if (isCandidate && (best === null || match > best.match)) {
      best = { id, match };
    }
  }
  if (best === null) {
    throw createRefused(
      `leadership cannot be transferred: no other voter of [${status.confState.voters.join(", ")}] responds and keeps up`,
    );
  }
  return best.id;
}

function createRefused(message: string): RaftError {
  return new RaftError(message, { code: "RAFT", reason: "transferRefused" });
}
