import { entryBytesOfAll } from "./entry-size.ts";
import { describeProgress, hex } from "./formatter.ts";
import type { OpenAppend, Progress } from "./progress.ts";
import type { Raft } from "./raft.ts";
import type { LeaderRole } from "./role.ts";
import type { Entry, NodeId } from "./types.ts";

/** The options for an append message from a leader to a peer. */

export interface SendOptions {
  /**
   * If true, a message is sent even without entries, to carry the commit index or to act as a
   * probe.
   */
  readonly evenIfEmpty: boolean;
  /**
   * If true, an append message without entries is sent only to tell the peer the commit index, so
   * the peer may be allowed to skip the acknowledgement.
   */
  readonly tellsCommit?: true;
}

const EVEN_IF_EMPTY: SendOptions = { evenIfEmpty: true };
/** The options for an append that only tells a peer the new commit index. */
export const COMMIT: SendOptions = { evenIfEmpty: true, tellsCommit: true };

export function sendAppendToAll(
  raft: Raft,
  role: LeaderRole,
  options: SendOptions = EVEN_IF_EMPTY,
): void {
  for (const [id, progress] of role.progress) {
    if (id !== raft.id) {
      sendAppend(raft, id, progress, options);
    }
  }
}

/**
 * Sends one message with entries that the peer lacks, or a snapshot if these are compacted. Returns
 * true if something was sent.
 */
export function sendAppend(
  raft: Raft,
  to: NodeId,
  progress: Progress,
  options: SendOptions = EVEN_IF_EMPTY,
): boolean {
  if (progress.isPaused()) {
    return false;
  }
  const { log, config } = raft;
  const previousIndex = progress.next - 1;
  const previousTerm = log.term(previousIndex);
  if (previousTerm === null || progress.requestedSnapshot !== 0) {
    return sendSnapshot(raft, to, progress);
  }
  // An empty append is sent even if the limit on unacknowledged appends is reached. Otherwise
  // replication to the peer would stop for ever if those appends were lost.
  const isFull = progress.state.name === "replicate" && progress.inflights.isFull();
  const entries = isFull ? [] : log.entriesFrom(progress.next, config.maxAppendBytes);
  if (entries === null) {
    return sendSnapshot(raft, to, progress);
  }
  if (entries.length === 0 && !options.evenIfEmpty) {
    return false;
  }
  const bytes = entryBytesOfAll(entries);
  // A quiet append (one that needs no acknowledgement) is never sent to a peer that is being probed
  // or has reached the limit on unacknowledged appends, because such a peer gets more entries only
  // after it has responded.
  const isQuiet =
    config.quietCommits &&
    options.tellsCommit === true &&
    entries.length === 0 &&
    progress.state.name === "replicate" &&
    !isFull;
  if (config.batchAppend && extendOpenAppend(raft, progress, { entries, bytes, isQuiet })) {
    return entries.length > 0;
  }
  const sent = config.batchAppend ? [...entries] : [];
  const message: OpenAppend["message"] = {
    type: "append",
    from: raft.id,
    to,
    term: raft.term,
    logTerm: previousTerm,
    index: previousIndex,
    entries: config.batchAppend ? sent : entries,
    commit: log.committed,
    isQuiet: isQuiet || undefined,
  };
  raft.send(message);
  progress.openAppend = config.batchAppend
    ? { outboxNumber: raft.outboxNumber, entries: sent, bytes, message }
    : null;
  progress.sentEntries(entries.length, bytes);
  progress.sentCommit(log.committed);
  return true;
}

/**
 * Adds entries and the current commit index to the newest append message for a peer, if that
 * message has not been sent yet and can take them. Returns false if a new message is needed
 * instead.
 */
function extendOpenAppend(
  raft: Raft,
  progress: Progress,
  more: { readonly entries: readonly Entry[]; readonly bytes: number; readonly isQuiet: boolean },
): boolean {
  const open = progress.openAppend;
  if (
    open === null ||
    open.outboxNumber !== raft.outboxNumber ||
    progress.state.name !== "replicate" ||
    open.message.index + open.entries.length + 1 !== progress.next ||
    open.bytes + more.bytes > raft.config.maxAppendBytes ||
    // Do not add entries to an unsent append message unless it is the newest one in the peer's list
    // of unacknowledged appends, where the added entries must be counted. It is missing from that
    // list if it has no entries, or if a late response has already confirmed them.
    (more.entries.length > 0 && progress.inflights.newestIndex() !== progress.next - 1)
  ) {
    return false;
  }
  for (const entry of more.entries) {
    open.entries.push(entry);
  }
  open.bytes += more.bytes;
  open.message.commit = raft.log.committed;
  if (!more.isQuiet) {
    open.message.isQuiet = undefined;
  }
  if (more.entries.length > 0) {
    progress.extendedEntries(more.entries.length, more.bytes);
  }
  progress.sentCommit(raft.log.committed);
  return true;
}

function sendSnapshot(raft: Raft, to: NodeId, progress: Progress): boolean {
  const { log, logger } = raft;
  const id = hex(raft.id);
  if (!progress.recentActive) {
    logger.debug(`ignore sending snapshot to ${hex(to)} since it is not recently active`);
    return false;
  }
  const snapshot = log.snapshot();
  if (snapshot === null || snapshot.metadata.index < progress.requestedSnapshot) {
    logger.debug(
      `${id} failed to send snapshot to ${hex(to)} because snapshot is temporarily unavailable`,
    );
    return false;
  }
  const { index, term } = snapshot.metadata;
  logger.debug(
    `${id} [firstindex: ${log.firstIndex()}, commit: ${log.committed}] sent snapshot[index: ${index}, term: ${term}] to ${hex(to)} [${describeProgress(progress)}]`,
  );
  progress.becomeSnapshot(index);
  logger.debug(
    `${id} paused sending replication messages to ${hex(to)} [${describeProgress(progress)}]`,
  );
  raft.send({ type: "snapshot", from: raft.id, to, term: raft.term, snapshot });
  return true;
}
