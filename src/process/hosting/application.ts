import type { ApplicationCall, ApplicationPort } from "../../api/node-access.ts";
import { RaftError } from "../../core/errors.ts";
import { INITIAL_SNAPSHOT_INDEX } from "../../core/members/initial-cluster-state.ts";
import { CLUSTER_PARTY } from "../../fairness/party.ts";
import {
  FORMAT_VERSION_CHECKS,
  FORMAT_VERSION_GUARDS,
  FORMAT_VERSION_STAMPS,
} from "../../model/format-versions.ts";
import type { RaftNode, RequestOptions } from "../../node.ts";
import type { NodeId } from "../../raft/index.ts";
import type { QueryWatch, RowInspection } from "../../state-machine/row-inspection.ts";
import {
  encodeOpenSession,
  encodeStamped,
  stampOf,
} from "../../state-machine/sessions/session-envelope.ts";
import type { ProposalRefusal, RulesVersions } from "../../state-machine/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { mayBeDebugged } from "../../utils/debugging.ts";
import { pause } from "../../utils/pause.ts";
import { firstVersion, NO_RULES_LIMIT, type RulesLimit } from "./rules-choice.ts";
import type { TrialQueue } from "./trial-queue.ts";

/** How long one attempt to prepare the cluster for stamps may take. */
const PREPARE_MS_MAX = 10_000;
/** How long a new cluster waits for a founder that is not connected, to learn its formats. */
const FOUNDERS_WAIT = { stepMs: 20, stepsMax: 150 };
/**
 * The speed of the cluster's time while it is ahead of the wall clock, as after that clock was set
 * back. Standing still would stop all timers, and at full speed it would stay ahead for ever.
 */
const AHEAD_RATE = 0.99;

export interface ApplicationDependencies {
  readonly node: Pick<RaftNode, "propose" | "read" | "status">;
  readonly rows: RowInspection | null;
  readonly rules: RulesVersions | null;
  /** Returns the format version that the cluster uses. It is called for every command. */
  readonly formatUsed: () => number;
  /** Returns the version of the rules that a peer announces, or null if it is not connected. */
  readonly knownBy: (nodeId: NodeId) => number | null;
  readonly rulesLimit?: (() => RulesLimit) | undefined;
  /**
   * Returns the Unix time. While this member does not know it yet, the result is a promise that
   * resolves when it is worth asking again.
   */
  readonly wallMs: () => number | Promise<unknown>;
  readonly clock: Pick<Clock, "now" | "after">;
  /** Returns a number in [0, 1) for the id of a session. */
  readonly random?: () => number;
  readonly trials?: Pick<TrialQueue, "whyNotPropose"> | undefined;
  readonly queryWatch?: QueryWatch | undefined;
}

export interface ApplicationOptions {
  readonly keepsOwnStore: boolean;
  /** How long a query of a row machine may run. There is no limit if this is 0 or missing. */
  readonly queryTimeoutSeconds?: number;
}

/** Stamps the commands of a custom state machine with the time and the caller, and tries them. */
export class Application implements ApplicationPort {
  readonly rows: RowInspection | null;
  readonly queryLimits: ApplicationPort["queryLimits"];
  readonly #canBeStamped: boolean;
  /**
   * True if this process has just founded the cluster. Embedded members found it with the first
   * format, but it uses stamps and the newest format from its first command.
   */
  readonly #isFounder: boolean;
  readonly #dependencies: ApplicationDependencies;
  /** The latest time that was seen in the state, and when that was on the monotonic clock. */
  #seen = { timeMs: 0, atMs: 0 };
  #preparing: Promise<void> | null = null;

  /** This must be called before the node runs, while the log of a new cluster is still empty. */
  constructor(options: ApplicationOptions, dependencies: ApplicationDependencies) {
    // The session layer takes the stamps off, and a machine with its own store does not have one.
    this.#canBeStamped = !options.keepsOwnStore;
    this.#dependencies = dependencies;
    this.rows = dependencies.rows;
    const { nodeId, lastIndex, confState } = dependencies.node.status();
    this.#isFounder =
      this.rows !== null &&
      lastIndex === INITIAL_SNAPSHOT_INDEX &&
      confState.voters.includes(nodeId);
    const timeoutMs = mayBeDebugged() ? 0 : 1000 * (options.queryTimeoutSeconds ?? 0);
    this.queryLimits = { timeoutMs, watch: dependencies.queryWatch };
  }

  async prepare(
    proposal: Uint8Array,
    call: ApplicationCall,
  ): Promise<Uint8Array | ProposalRefusal> {
    const { deadlineMs, party = CLUSTER_PARTY, signal } = call;
    const stamped = this.#stamp(proposal, call);
    const data = stamped instanceof Promise ? await stamped : stamped;
    const { trials } = this.#dependencies;
    return (await trials?.whyNotPropose(data, { deadlineMs, party, signal })) ?? data;
  }

  #stamp(proposal: Uint8Array, call: ApplicationCall): Uint8Array | Promise<Uint8Array> {
    if (!this.#usesStamps(call.caller)) {
      return proposal;
    }
    // While any command waits, later ones wait too, so that they keep their order.
    const timeMs = this.#preparing === null && this.#hasBegun() ? this.nowMs() : null;
    return timeMs === null
      ? this.#whenPrepared(call).then(() => this.#stamp(proposal, call))
      : encodeStamped(stampOf(this.#dependencies.formatUsed(), timeMs, call.caller), proposal);
  }

  async openSession(call: ApplicationCall): Promise<Uint8Array> {
    // A new cluster chooses its format with its first entry, and a session must not come before it.
    while (this.#isFounder && !this.#hasBegun() && this.#usesStamps(call.caller)) {
      await this.#whenPrepared(call);
    }
    const { random = Math.random, formatUsed } = this.#dependencies;
    return this.#canBeStamped && formatUsed() >= FORMAT_VERSION_CHECKS
      ? await this.#stamp(encodeOpenSession(Math.floor(random() * 2 ** 52)), call)
      : encodeOpenSession();
  }

  /**
   * Returns the bytes to propose for a switch of the rules. It gets a stamp, so that the new
   * version of a module can rely on stamps from its first command. Returns null while this member
   * does not know the time.
   */
  encodeSwitch(rules: RulesVersions, version: number): Uint8Array | null {
    if (this.rows === null) {
      return rules.switchTo(version);
    }
    // A new version gets the rules of the newest format, without waiting for the downgrade window.
    const formatMin = this.#dependencies.node.status().formats.usable;
    return this.#stampSwitch(rules, { version, formatMin });
  }

  /** Returns the cluster's time, or null while this member does not know it yet. */
  nowMs(): number | null {
    const wallMs = this.#dependencies.wallMs();
    if (typeof wallMs !== "number") {
      return null;
    }
    const atMs = this.#dependencies.clock.now();
    const aheadMs = this.#seen.timeMs + AHEAD_RATE * (atMs - this.#seen.atMs);
    const timeMs = this.rows?.timeMs() ?? 0;
    if (timeMs > aheadMs) {
      this.#seen = { timeMs, atMs };
    }
    return Math.floor(Math.max(wallMs, timeMs, this.#seen.timeMs === 0 ? 0 : aheadMs));
  }

  /** True if the cluster is to use stamps, but its state machine has not seen one yet. */
  get needsBeginning(): boolean {
    return (
      !this.#hasBegun() &&
      (this.#isFounder || this.#dependencies.formatUsed() >= FORMAT_VERSION_STAMPS)
    );
  }

  /**
   * Proposes the first stamped entry, unless there is one. It also sets the version of the rules,
   * so that a new cluster applies its first command with the version of its module.
   */
  async begin(call: RequestOptions & { readonly caller?: string | null }): Promise<void> {
    const { node, rules } = this.#dependencies;
    if (this.#hasBegun() || rules === null) {
      return;
    }
    await node.read(call);
    await this.#untilFoundersAreKnown();
    if (this.#hasBegun() || !this.#usesStamps(call.caller ?? null)) {
      return;
    }
    const version = this.#firstVersion(rules);
    const needed = this.#mayHaveIndexes(version) ? FORMAT_VERSION_CHECKS : 0;
    const isNew = this.#isFounder || version > rules.used();
    const formatMin = isNew ? node.status().formats.usable : needed;
    const stamped = this.#stampSwitch(rules, { version, formatMin });
    if (stamped !== null) {
      await node.propose(stamped, { ...call, isPrepared: true });
    }
  }

  /** A majority can elect a leader before the last founder has said which formats it supports. */
  async #untilFoundersAreKnown(): Promise<void> {
    const { node, clock, formatUsed } = this.#dependencies;
    const isWaiting = (): boolean =>
      this.#isFounder &&
      !this.#hasBegun() &&
      formatUsed() < FORMAT_VERSION_GUARDS &&
      [...node.status().formats.known.values()].includes(null);
    for (let step = 0; step < FOUNDERS_WAIT.stepsMax && isWaiting(); step += 1) {
      await pause(FOUNDERS_WAIT.stepMs, null, clock);
    }
  }

  #firstVersion(rules: RulesVersions): number {
    const { node, knownBy, rulesLimit } = this.#dependencies;
    const { nodeId, memberBook } = node.status();
    const { version: limit, isHeld } = rulesLimit?.() ?? NO_RULES_LIMIT;
    const announced = memberBook.members.map((member) =>
      member.nodeId === nodeId ? rules.known : knownBy(member.nodeId),
    );
    if (this.rows?.isEmpty() === true) {
      // A new cluster does not wait for a member that is down, because all began with one module.
      return firstVersion(rules, Math.min(limit, ...announced.map((one) => one ?? Infinity)));
    }
    const isAgreed = !isHeld && announced.every((one) => one === rules.known);
    return isAgreed ? firstVersion(rules, limit) : rules.used();
  }

  /**
   * The cluster's first stamp needs the true time, because commands without a stamp may still be on
   * their way from other members, and they get the time of the last stamp.
   */
  #stampSwitch(
    rules: RulesVersions,
    { version, formatMin }: { readonly version: number; readonly formatMin: number },
  ): Uint8Array | null {
    const timeMs = this.nowMs();
    const format = Math.max(formatMin, this.#dependencies.formatUsed());
    const stamp = timeMs === null ? null : stampOf(format, timeMs, null);
    return stamp && encodeStamped(stamp, rules.switchTo(version, stamp));
  }

  /** Indexes need format version 18, so such a module does not wait for the downgrade window. */
  #mayHaveIndexes(version: number): boolean {
    const { known, ranges = [] } = this.#dependencies.rules ?? {};
    return version === known
      ? (this.rows?.administration?.declaredIndexes.length ?? 0) > 0
      : ranges.some(({ max }) => max === version);
  }

  #hasBegun(): boolean {
    return this.rows?.timeMs() !== null;
  }

  #usesStamps(caller: string | null): boolean {
    return (
      this.#canBeStamped &&
      (this.#dependencies.formatUsed() >= FORMAT_VERSION_STAMPS ||
        this.#isFounder ||
        this.rows?.needsStamps === true ||
        caller !== null)
    );
  }

  /** All waiting commands share one attempt, but each keeps its own deadline. */
  #whenPrepared({ deadlineMs, caller, failsFast }: ApplicationCall): Promise<unknown> {
    const { clock, node } = this.#dependencies;
    if (failsFast === true && node.status().serving.kind === "refusing") {
      // The read fails at once with the reason, so that the client turns to another member.
      return node.read({ deadlineMs, failsFast });
    }
    if (clock.now() >= deadlineMs) {
      return Promise.reject(notPrepared());
    }
    this.#preparing ??= this.#prepare(caller).finally(() => {
      this.#preparing = null;
    });
    const preparing = this.#preparing;
    return new Promise((resolve, reject) => {
      const waitMs = deadlineMs - clock.now();
      const timer =
        waitMs < PREPARE_MS_MAX ? clock.after(waitMs, () => reject(notPrepared())) : null;
      void preparing.then(resolve, reject).finally(() => timer?.[Symbol.dispose]());
    });
  }

  /** Resolves without success if another attempt may succeed. */
  async #prepare(caller: string | null): Promise<void> {
    const { clock, wallMs } = this.#dependencies;
    const deadlineMs = clock.now() + PREPARE_MS_MAX;
    try {
      await this.begin({ deadlineMs, caller });
    } catch (error) {
      if (!mayRepeat(error, { hasTimedOut: clock.now() >= deadlineMs })) {
        throw error;
      }
    }
    await wallMs();
  }
}

/**
 * A member that is waiting for a snapshot answers NOT_LEADER at once. Repeating that attempt would
 * never yield to the event loop, so the client gets the error and tries another member.
 */
function mayRepeat(error: unknown, { hasTimedOut }: { readonly hasTimedOut: boolean }): boolean {
  if (!(error instanceof RaftError)) {
    return false;
  }
  const { detail } = error;
  return detail.code === "PROPOSAL_DROPPED"
    ? detail.reason === "expired" || detail.reason === "overwritten"
    : detail.code === "OUTCOME_UNKNOWN" || (detail.code === "NOT_LEADER" && hasTimedOut);
}

function notPrepared(): RaftError {
  return new RaftError("the command was not proposed, because no majority has answered in time", {
    code: "PROPOSAL_DROPPED",
    reason: "expired",
  });
}
