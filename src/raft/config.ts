import type { LogIndex, NodeId } from "./types.ts";

/**
 * All options of the algorithm; none is optional, and `DEFAULT_RAFT_CONFIG` has the defaults.
 * `whyNotValidRaftConfig` explains what is invalid, and `RawNode` refuses to start with an invalid
 * config. Sizes are bytes of entries, including 24 bytes of overhead for each.
 * `Number.MAX_SAFE_INTEGER` means "no limit"; 0 never does.
 */
export interface RaftConfig {
  /**
   * This node's id, an integer from 1. No default. Danger: never reuse an id that another volume
   * had. The new volume does not know the votes and acknowledgements given under that id, so
   * committed entries can be lost.
   */
  readonly nodeId: NodeId;
  /**
   * The last index that the state machine has applied durably. No default; 0 on a new node. Danger:
   * if it is too high, entries are never applied; if it is too low, they are applied twice.
   */
  readonly applied: LogIndex;
  /**
   * Ticks without a leader until a node starts an election. Each timeout is random between n and
   * 2n. It is also how long a leader may be without a quorum, and how long a leadership transfer
   * may take. Default 10, at least 2. Danger: if it is close to the heartbeat interval plus the
   * round trip, healthy leaders are deposed; if it is very large, writes stop for long after a
   * leader fails.
   */
  readonly electionTicks: number;
  /**
   * Ticks between a leader's heartbeats. Default 1, at least 1, below `electionTicks`. Danger:
   * close to `electionTicks`, a single lost heartbeat causes an election.
   */
  readonly heartbeatTicks: number;
  /**
   * The most bytes of entries in one append message; a single entry is always sent, whatever its
   * size. Default 1 MiB. 0 means one entry for each message, which is slow. Danger: without a
   * limit, one message can hold the whole log that a peer lacks, in every queue on its way.
   */
  readonly maxAppendBytes: number;
  /**
   * The most unacknowledged append messages to one peer. Default 256, at least 1. Danger: with 1,
   * replication waits for every response; large values fill the transport's queues.
   */
  readonly maxInflightMessages: number;
  /**
   * The most bytes of unacknowledged entries to one peer; the last message may exceed the limit.
   * Default 16 MiB, at least 1 and at least `maxAppendBytes`. Danger: the transport must have
   * memory for this much for every peer at the same time.
   */
  readonly maxInflightBytes: number;
  /**
   * The most bytes of committed entries that are handed to the caller in Readies and not yet
   * applied; a single entry is always handed out. Default 8 MiB, at least 1. Danger: without a
   * limit, a node that restarts far behind loads the whole rest of the log into memory.
   */
  readonly maxCommittedBytesPerReady: number;
  /**
   * The most payload bytes that a leader may have proposed in its term and not yet applied. Further
   * proposals are refused with `logFull`. A proposal is always accepted if nothing is pending, and
   * so are empty entries, which elections and joint configurations need. Default 32 MiB, at least
   * 1. Danger: without a limit, a leader without a quorum accepts proposals until its memory is
   * full.
   */
  readonly maxUncommittedBytes: number;
  /**
   * The most reads that may wait at a leader; further ones are refused with `readQueueFull`.
   * Default 4096, at least 1. Danger: without a limit they accumulate at a leader that has lost its
   * quorum.
   */
  readonly maxPendingReads: number;
  /**
   * Pre-vote: a node asks whether it could win before it raises its term (thesis 9.6). Default
   * true. Danger when false: a node that was cut off returns with a higher term and deposes a
   * healthy leader. Also, a candidate of a lower term gets no response from voters that do not know
   * it as a member yet, and so never learns of the higher term. Set it alike on all members, except
   * while it is being changed.
   */
  readonly preVote: boolean;
  /**
   * A leader that has not heard from a quorum for one election timeout steps down, and nodes refuse
   * to vote while they hear from a leader (thesis 6.2, 4.2.3). Default true. Danger when false: a
   * leader that is cut off from the majority keeps accepting proposals that it cannot commit, and a
   * removed node that does not know of its removal disturbs the others, even with `preVote` if its
   * log is up to date.
   */
  readonly checkQuorum: boolean;
  /**
   * A leader that has applied its own removal or demotion steps down. Default true. Danger when
   * false: it continues to lead, drops every proposal and prevents elections.
   */
  readonly stepDownOnRemoval: boolean;
  /**
   * A follower drops proposals instead of forwarding them to its leader. Default false. Danger when
   * true: callers must find the leader themselves.
   */
  readonly disableProposalForwarding: boolean;
  /**
   * Accepts a configuration change while another is not yet applied. Default false; RaftCore
   * refuses true. Danger: unless the calling code checks changes when it applies them, there can be
   * two leaders in one term.
   */
  readonly disableConfChangeValidation: boolean;
  /**
   * How linearizable reads are confirmed. In fact they are always confirmed by a quorum, because a
   * leader lease can allow stale reads after a restart or a pause. The value "leaseBased" exists
   * only because etcd's test scripts set it: it makes `forgetLeader` fail and changes nothing else.
   * It needs `checkQuorum`, and `RaftCore`, which drives the algorithm in a real node, refuses it.
   * Default "safe".
   */
  readonly readOnly: "safe" | "leaseBased";
  /**
   * This node's election priority, as in raft-rs: a node refuses its vote to a candidate of lower
   * priority, unless the candidate's log is longer. Default 0, any integer. Danger: if the
   * preferred nodes are running but cannot win, elections are delayed or impossible.
   */
  readonly priority: number;
  /**
   * As in raft-rs, entries that are proposed between two Readies share one append message to each
   * peer, if `maxAppendBytes` allows. Default true. When false, each proposal is a message of its
   * own, so `maxInflightMessages` is reached sooner.
   */
  readonly batchAppend: boolean;
  /**
   * Followers do not acknowledge an append that only carries a new commit index. Default true; etcd
   * and raft-rs acknowledge every append. When true, a lost acknowledgement of entries is noticed
   * only with the next entry or the next heartbeat, and a leader repeats an unanswered probe at
   * most once for each heartbeat interval.
   */
  readonly quietCommits: boolean;
  /**
   * The leader answers a follower's linearizable read without a round of heartbeats if the two of
   * them are a quorum. Default true; etcd and raft-rs always send heartbeats. It is off in a
   * complete configuration that does not name it.
   */
  readonly followersConfirmReads?: boolean;
  /** @deprecated This has no effect, because ordinary reads are confirmed during a sync. */
  readonly earlyReads?: boolean;
  /**
   * A leader that steps down because it hears no quorum tells one of the silent voters to campaign
   * at once, and itself campaigns last. If only the way to the leader is broken, that saves the
   * others an election timeout. Default false, as in etcd and raft-rs.
   */
  readonly namesSuccessor?: boolean;
  /**
   * raft-rs: vote requests and refusals carry the sender's commit index. Default true. Danger when
   * false: a node that does not know of a committed membership change can block the election that
   * would inform it.
   */
  readonly commitInVotes: boolean;
  /**
   * Chooses when committed entries are handed to the application.
   * - True (the default, as in raft-rs): `Ready.committedEntries` has only entries that were
   *   durable before this Ready. Entries that become committed by persisting this Ready are
   *   returned by `advanceAppend`, in a LightReady.
   * - False (as in etcd): a Ready may commit entries that it also asks to persist, and LightReady
   *   is always empty. `RaftCore`, which drives the algorithm in a real node, refuses false.
   *
   * Danger when false: a caller that applies before it persists applies entries that a crash can
   * undo.
   */
  readonly lightReady: boolean;
  /**
   * Keeps members whose volumes were restored from an older copy from reusing terms that they no
   * longer know of, which would make entries of the two histories indistinguishable. If this option
   * is above 0, the first election after a start jumps to a term derived from the wall clock (the
   * dependency `calendarTerm`). If that term is too low, the node skips a random number of terms
   * below this bound instead. Default 0, as in etcd; `RaftNode` sets 65536.
   */
  readonly termsSkippedMax: number;
}

export const DEFAULT_RAFT_CONFIG: Omit<RaftConfig, "nodeId" | "applied"> = {
  electionTicks: 10,
  heartbeatTicks: 1,
  maxAppendBytes: 1024 * 1024,
  maxInflightMessages: 256,
  maxInflightBytes: 16 * 1024 * 1024,
  maxCommittedBytesPerReady: 8 * 1024 * 1024,
  maxUncommittedBytes: 32 * 1024 * 1024,
  maxPendingReads: 4096,
  preVote: true,
  checkQuorum: true,
  stepDownOnRemoval: true,
  disableProposalForwarding: false,
  disableConfChangeValidation: false,
  readOnly: "safe",
  priority: 0,
  batchAppend: true,
  quietCommits: true,
  followersConfirmReads: true,
  commitInVotes: true,
  lightReady: true,
  termsSkippedMax: 0,
};

/** The allowed values of one option. */
interface Rule {
  /** Describes the allowed values. It follows the words "must be" in an error message. */
  readonly allowed: string;
  readonly allows: (value: unknown) => boolean;
}

function integerFrom(least: number): Rule {
  return {
    allowed: `an integer from ${least} to 2^53 - 1`,
    allows: (value) => typeof value === "number" && Number.isSafeInteger(value) && value >= least,
  };
}

const ANY_INTEGER: Rule = {
  allowed: "an integer from -(2^53 - 1) to 2^53 - 1",
  allows: Number.isSafeInteger,
};

const TRUE_OR_FALSE: Rule = {
  allowed: "true or false",
  allows: (value) => typeof value === "boolean",
};
const OPTIONAL_TRUE_OR_FALSE: Rule = {
  allowed: TRUE_OR_FALSE.allowed,
  allows: (value) => value === undefined || TRUE_OR_FALSE.allows(value),
};

/**
 * One rule for each option, which the type enforces. Types are checked again at run time, because
 * the caller may be a JavaScript program.
 */
const RULES: { readonly [Option in keyof RaftConfig]: Rule } = {
  nodeId: integerFrom(1),
  applied: integerFrom(0),
  electionTicks: integerFrom(2),
  heartbeatTicks: integerFrom(1),
  maxAppendBytes: integerFrom(0),
  maxInflightMessages: integerFrom(1),
  maxInflightBytes: integerFrom(1),
  maxCommittedBytesPerReady: integerFrom(1),
  maxUncommittedBytes: integerFrom(1),
  maxPendingReads: integerFrom(1),
  preVote: TRUE_OR_FALSE,
  checkQuorum: TRUE_OR_FALSE,
  stepDownOnRemoval: TRUE_OR_FALSE,
  disableProposalForwarding: TRUE_OR_FALSE,
  disableConfChangeValidation: TRUE_OR_FALSE,
  readOnly: {
    allowed: '"safe" or "leaseBased"',
    allows: (value) => value === "safe" || value === "leaseBased",
  },
  priority: ANY_INTEGER,
  batchAppend: TRUE_OR_FALSE,
  quietCommits: TRUE_OR_FALSE,
  followersConfirmReads: OPTIONAL_TRUE_OR_FALSE,
  earlyReads: OPTIONAL_TRUE_OR_FALSE,
  namesSuccessor: OPTIONAL_TRUE_OR_FALSE,
  commitInVotes: TRUE_OR_FALSE,
  lightReady: TRUE_OR_FALSE,
  termsSkippedMax: integerFrom(0),
};

/** One sentence for each problem of `config`; empty if it is valid. */
export function whyNotValidRaftConfig(config: RaftConfig): readonly string[] {
  const values = new Map<string, unknown>(Object.entries(config));
  const problems: string[] = [];
  for (const [option, { allowed, allows }] of Object.entries(RULES)) {
    const value = values.get(option);
    if (!allows(value)) {
      problems.push(`${option} must be ${allowed}, found ${describe(value)}`);
    }
  }
  for (const option of values.keys()) {
    if (!Object.hasOwn(RULES, option)) {
      problems.push(
        `${option} is not an option of the algorithm, allowed are ${Object.keys(RULES).join(", ")}`,
      );
    }
  }
  // Check the rules that relate several options to each other only if each option is valid by
  // itself.
  return problems.length > 0 ? problems : whyNotValidTogether(config);
}

function whyNotValidTogether(config: RaftConfig): readonly string[] {
  const problems: string[] = [];
  if (config.heartbeatTicks >= config.electionTicks) {
    problems.push(
      `heartbeatTicks must be below electionTicks (${config.electionTicks}), found ${config.heartbeatTicks}`,
    );
  }
  if (config.maxInflightBytes < config.maxAppendBytes) {
    problems.push(
      `maxInflightBytes must be at least maxAppendBytes (${config.maxAppendBytes}), found ${config.maxInflightBytes}`,
    );
  }
  if (config.readOnly === "leaseBased" && !config.checkQuorum) {
    problems.push('readOnly "leaseBased" needs checkQuorum, which is off');
  }
  return problems;
}

/** Any value as a short text. Strings are quoted: "10" is not 10. */
function describe(value: unknown): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "object":
      return value === null ? "null" : "an object";
    case "function":
    case "symbol":
      return `a ${typeof value}`;
    default:
      return String(value);
  }
}
