import { hasCommittedChange } from "./committed-changes.ts";
import { hex, messageName } from "./formatter.ts";
import { voterIds } from "./membership.ts";
import type { MessageOf } from "./message.ts";
import type { Raft } from "./raft.ts";
import { ignored, STEPPED, type StepResult } from "./results.ts";
import type { LogIndex } from "./types.ts";

export type CampaignKind = "preElection" | "election" | "transfer";

type VoteRequest = MessageOf<"requestVote" | "requestPreVote">;

/** Starts an election, unless this node must not lead or does not know yet who may vote. */
export function campaignIfAllowed(raft: Raft, kind: CampaignKind): StepResult {
  const { role, logger } = raft;
  const id = hex(raft.id);
  if (role.name === "leader") {
    logger.debug(`${id} ignoring MsgHup because already leader`);
    return ignored("alreadyLeader");
  }
  if (!raft.isPromotable()) {
    logger.warning(`${id} is unpromotable and can not campaign`);
    return ignored("notPromotable");
  }
  // Do not campaign while a committed configuration change is not applied here, because it may be
  // in force on other nodes. If this node is two changes behind, the majorities of its
  // configuration and the current one need not overlap, so there could be two leaders in one term.
  if (hasCommittedChange(raft, raft.configuredTo)) {
    logger.warning(
      `${id} cannot campaign at term ${raft.term} since there are still pending configuration changes to apply`,
    );
    return ignored("unappliedConfChange");
  }
  logger.info(`${id} is starting a new election at term ${raft.term}`);
  campaign(raft, kind);
  return STEPPED;
}

/** Asks every voter, including this node itself, for its vote. */
export function campaign(raft: Raft, kind: CampaignKind): void {
  const isPreVote = kind === "preElection";
  if (isPreVote) {
    raft.becomePreCandidate();
  } else {
    raft.becomeCandidate();
  }
  const type = isPreVote ? "requestPreVote" : "requestVote";
  const term = isPreVote ? raft.term + 1 : raft.term;
  const last = raft.log.lastEntryId();
  const commit = commitFact(raft);
  for (const to of voterIds(raft.confState)) {
    if (to === raft.id) {
      // Its own vote counts when it is durable.
      raft.send({
        type: isPreVote ? "requestPreVoteResponse" : "requestVoteResponse",
        from: raft.id,
        to,
        term,
        reject: false,
        commit: 0,
        commitTerm: 0,
      });
      continue;
    }
    raft.logger.info(
      `${hex(raft.id)} [logterm: ${last.term}, index: ${last.index}] sent ${messageName(type)} request to ${hex(to)} at term ${raft.term}`,
    );
    raft.send({
      type,
      from: raft.id,
      to,
      term,
      index: last.index,
      logTerm: last.term,
      ...commit,
      campaign: kind === "transfer" ? "transfer" : "election",
      priority: raft.config.priority,
    });
  }
}

/**
 * Returns the index and term of the newest committed entry, which vote messages carry to nodes that
 * do not know of it yet.
 */
function commitFact(raft: Raft): { readonly commit: LogIndex; readonly commitTerm: number } {
  if (!raft.config.commitInVotes) {
    return { commit: 0, commitTerm: 0 };
  }
  const { committed } = raft.log;
  return { commit: committed, commitTerm: raft.log.term(committed) ?? 0 };
}

/**
 * Grants one vote in each term, to a candidate whose log is up to date (Raft sections 5.2 and
 * 5.4.1). Learners vote too, because they may have been promoted without knowing it.
 */
export function receiveVoteRequest(raft: Raft, message: VoteRequest): StepResult {
  const isPreVote = message.type === "requestPreVote";
  const canVote =
    raft.vote === message.from ||
    (raft.vote === null && raft.leader === null) ||
    (isPreVote && message.term > raft.term);
  const last = raft.log.lastEntryId();
  const candidate = { term: message.logTerm, index: message.index };
  const isPreferred = message.index > last.index || raft.config.priority <= message.priority;
  const grant = canVote && raft.log.isUpToDate(candidate) && isPreferred;
  raft.logger.info(
    `${hex(raft.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(raft.vote)}] ${grant ? "cast" : "rejected"} ${messageName(message.type)} ${grant ? "for" : "from"} ${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${raft.term}`,
  );
  raft.send({
    type: isPreVote ? "requestPreVoteResponse" : "requestVoteResponse",
    from: raft.id,
    to: message.from,
    // A granted pre-vote carries the term that the candidate asked about, because the candidate
    // would ignore a response with the current term.
    term: grant ? message.term : raft.term,
    reject: !grant,
    ...commitFact(raft),
  });
  if (!grant) {
    commitByVote(raft, message);
  } else if (!isPreVote) {
    raft.electionElapsed = 0;
    raft.vote = message.from;
  }
  return STEPPED;
}

/**
 * Adopts the commit index that a vote request or response carried, as raft-rs does, if this node's
 * log has the entry at that index with the same term. Otherwise a node that does not know that a
 * membership change is committed could block every election.
 */
export function commitByVote(
  raft: Raft,
  fact: { readonly commit: LogIndex; readonly commitTerm: number },
): void {
  const before = raft.log.committed;
  if (
    raft.role.name === "leader" ||
    !raft.log.maybeCommit({ term: fact.commitTerm, index: fact.commit })
  ) {
    return;
  }
  raft.logger.info(
    `${hex(raft.id)} [commit: ${before}] fast-forwarded commit to ${fact.commit} by vote`,
  );
  if (raft.role.name !== "follower" && hasCommittedChange(raft, before)) {
    // A vote message has just shown this candidate that a configuration change is committed. The
    // change may have altered the set of voters since the votes were requested, so the candidate
    // gives up this election.
    raft.becomeFollower(raft.term, null);
  }
}
