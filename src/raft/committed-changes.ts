import { decodeConfChange } from "./conf-change-codec.ts";
import { describeConfiguration, describeRefusal, hex } from "./formatter.ts";
import { broadcastAppend, followConfiguration, maybeCommit } from "./leader.ts";
import { changeMembership, isVoter } from "./membership.ts";
import type { Raft } from "./raft.ts";
import { releaseConfirmedReads } from "./read-index.ts";
import type { ConfChangeRequest, ConfState, Entry, LogIndex, NodeId } from "./types.ts";

/**
 * Yields, in order, the committed configuration changes above index `after`. They are read page by
 * page, because there may be many entries. Returns the last index that was read, which is below the
 * commit index if an entry is damaged.
 */
function* committedChanges(raft: Raft, after: LogIndex): Generator<Entry, LogIndex, void> {
  const { log } = raft;
  let low = Math.max(after + 1, log.firstIndex());
  while (low <= log.committed) {
    const page = log.slice({ low, high: log.committed + 1 }, raft.config.maxCommittedBytesPerReady);
    if (page.length === 0) {
      return low - 1;
    }
    yield* page.filter((entry) => entry.type !== "normal");
    low += page.length;
  }
  return log.committed;
}

/**
 * Returns true if the log has a committed configuration change above index `after`. It also returns
 * true if a committed entry in that range is damaged, because the entries from there on cannot be
 * read and might contain a change.
 */
export function hasCommittedChange(raft: Raft, after: LogIndex): boolean {
  const first = committedChanges(raft, after).next();
  return first.done !== true || first.value < raft.log.committed;
}

/**
 * Applies committed configuration changes on a node that has deleted its applied state to make
 * space for a snapshot, and which therefore gets no entries to apply. Such a node must still know
 * the voters: its log may contain a committed entry that all other running nodes lack, and then
 * nobody else can lead.
 */
export function followCommittedChanges(raft: Raft): void {
  const changes = committedChanges(raft, raft.configuredTo);
  let next = changes.next();
  for (; next.done !== true; next = changes.next()) {
    const { type, data } = next.value;
    if (type !== "normal") {
      applyConfChange(raft, decodeConfChange(type, data));
    }
  }
  raft.followedTo = next.value;
}

/**
 * Applies a committed configuration change. An invalid change is ignored, in the same way on
 * every node, because stopping at it would stop all nodes for ever. A leader appends an invalid
 * change only if `disableConfChangeValidation` is set.
 */
export function applyConfChange(raft: Raft, change: ConfChangeRequest): ConfState {
  const result = changeMembership(raft.confState, change);
  if (result.kind === "refused") {
    raft.logger.error(
      `${hex(raft.id)} cannot apply conf change at config ${describeConfiguration(raft.confState)}: ${describeRefusal(result.reason)}`,
    );
  } else {
    switchConfiguration(raft, result.confState, result.dropped);
  }
  return raft.confState;
}

function switchConfiguration(raft: Raft, confState: ConfState, dropped: ReadonlySet<NodeId>): void {
  raft.setConfiguration(confState);
  const { role } = raft;
  if (role.name !== "leader") {
    return;
  }
  followConfiguration(raft, role, dropped);
  const canLead = isVoter(confState, raft.id);
  if (!canLead && raft.config.stepDownOnRemoval) {
    raft.becomeFollower(raft.term, null);
    return;
  }
  if (!canLead || confState.voters.length === 0) {
    return;
  }
  if (maybeCommit(raft, role)) {
    broadcastAppend(raft, role);
  } else {
    broadcastAppend(raft, role, { evenIfEmpty: false });
  }
  releaseConfirmedReads(raft, role);
  if (role.transferee !== null && !isVoter(confState, role.transferee)) {
    role.transferee = null;
  }
}
