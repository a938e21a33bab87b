import {
  type ConfState,
  decodeConfChange,
  EMPTY_BYTES,
  type Entry,
  type LogIndex,
} from "../../raft/index.ts";
import type { ClusterRecovery, MemberBook, Storage } from "../../storage/types.ts";
import { assert } from "../../utils/assert.ts";
import { memberIds, updateMemberBook } from "./member-book.ts";

const READ_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Returns a sentence that says why a new cluster cannot be recovered from this volume, or null if
 * it can.
 */
export function whyNotRecoverable(storage: Storage): string | null {
  const identity = storage.identity();
  if (identity.kind === "unassigned") {
    return "this volume belongs to no cluster, so there is nothing to recover";
  }
  if (storage.isStateMissing?.() === true) {
    return "this member had deleted its outdated state to receive a newer one, which never arrived: recover the cluster from another member";
  }
  const { confState } = storage.initialState();
  if (confState.voters.length === 0) {
    return "this member had not received the cluster's state yet: recover the cluster from another member";
  }
  if (hasDamagedEntry(storage)) {
    return "a log entry that this member has not applied yet is damaged: recover the cluster from another member, or restore a backup";
  }
  return memberIds(confState).includes(identity.nodeId)
    ? null
    : `node ${identity.nodeId} was removed from the cluster before it lost its quorum, and lacks what was written since: recover the cluster from another member`;
}

/**
 * Plans a new cluster that has this member as its only voter and keeps all entries of its log.
 * Membership changes that are not applied yet are replaced by empty entries, because they could
 * bring back a lost member or remove this one.
 *
 * @param last has the commands to append to the log, and the format version that they need.
 */
export function planClusterRecovery(
  storage: Storage,
  clusterId: string,
  last?: { readonly commands: readonly Uint8Array[]; readonly formatVersion: number },
): ClusterRecovery {
  const refusal = whyNotRecoverable(storage);
  const identity = storage.identity();
  assert(refusal === null && identity.kind === "assigned", "cannot recover: {}", refusal);
  const confState: ConfState = {
    voters: [identity.nodeId],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  let memberBook: MemberBook = storage.memberBook();
  const replaced: Entry[] = [];
  for (const entry of unappliedEntries(storage)) {
    if (entry.type !== "normal") {
      // A disaster recovery replaces each unapplied membership change with an empty entry, but
      // still records the change in the stored member list. Node ids that the change used must
      // never be reused, and a data format version that it enabled may already be in use.
      const change = decodeConfChange(entry.type, entry.data);
      memberBook = updateMemberBook(memberBook, { index: entry.index, change, confState });
      replaced.push({ ...entry, type: "normal", data: EMPTY_BYTES, context: EMPTY_BYTES });
    }
  }
  const term = storage.initialState().hardState.term + 1;
  const appended = (last?.commands ?? []).map((data, at): Entry => {
    const index = storage.lastIndex() + 1 + at;
    return { type: "normal", term, index, data, context: EMPTY_BYTES };
  });
  if (last !== undefined) {
    // The only member of the new cluster is this one, so nobody else has to support the format.
    const formatVersion = Math.max(memberBook.formatVersion ?? 0, last.formatVersion);
    memberBook = { ...memberBook, formatVersion };
  }
  return {
    clusterId,
    term,
    confState,
    memberBook: {
      ...memberBook,
      members: memberBook.members.filter(({ nodeId }) => nodeId === identity.nodeId),
      configurationIndex: storage.lastIndex() + appended.length,
    },
    replaced,
    appended,
  };
}

/**
 * Returns true until a recovered member has applied the log with which its cluster began. At no
 * other time is the stored configuration ahead of the applied entries.
 */
export function isApplyingRecovery(storage: Pick<Storage, "memberBook" | "appliedIndex">): boolean {
  return storage.appliedIndex() < storage.memberBook().configurationIndex;
}

function hasDamagedEntry(storage: Storage): boolean {
  const end: LogIndex = storage.lastIndex() + 1;
  for (let next = storage.appliedIndex() + 1; next < end;) {
    const result = storage.entries(next, end, READ_BYTES_MAX);
    if (result.kind !== "entries") {
      return result.kind === "damaged";
    }
    next += result.entries.length;
  }
  return false;
}

export function* unappliedEntries(storage: Storage): Generator<Entry, void, undefined> {
  const end: LogIndex = storage.lastIndex() + 1;
  for (let next = storage.appliedIndex() + 1; next < end;) {
    const result = storage.entries(next, end, READ_BYTES_MAX);
    assert(result.kind === "entries", "entry {} is not applied, so it must be stored", next);
    yield* result.entries;
    next += result.entries.length;
  }
}
