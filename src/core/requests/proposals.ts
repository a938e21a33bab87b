import type { Entry, EntryId, LogIndex, NodeId, Term } from "../../raft/index.ts";
import type { CommandResult } from "../../state-machine/types.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import type { NodeMetrics, ProposalOutcome } from "../node-metrics.ts";
import { NumberMap } from "../../utils/number-map.ts";
import { type ProposalDropReason, RaftError, type RaftErrorDetail } from "../errors.ts";
import type { Premise } from "./premise.ts";
import { RequestIds } from "./request-id.ts";
import { type GiveUpReason, type WaitLimits, Waiter } from "./waiter.ts";

/** The most failed proposals whose late results are awaited. Beyond it, the oldest is forgotten. */
const LATE_MAX = 10_000;

type LateListener = (result: CommandResult) => void;

/** A committed entry together with the result of applying it. */
export interface AppliedEntry {
  readonly entry: Entry;
  /** The state machine's result; null for an entry that is not passed to the state machine. */
  readonly result: CommandResult | null;
}

export interface ProposalAnswer {
  readonly index: LogIndex;
  readonly term: Term;
  /** The state machine's result; null for a configuration change. */
  readonly result: CommandResult | null;
}

/** A proposal that has not been answered. */
export interface PendingProposal {
  readonly sequence: number;
  readonly kind: "command" | "confChange";
  /** The context of the proposal's log entry, which holds its request id. */
  readonly context: Uint8Array;
  /**
   * The data of the proposal's log entry. It is empty for a configuration change, whose data is
   * only created when the change is passed to the Raft algorithm.
   */
  readonly data: Uint8Array;
  readonly answer: Promise<ProposalAnswer>;
  readonly premise?: Premise | undefined;
}

/**
 * How far a proposal has come. `queued`: it is not in the log. `appended`: it is in this leader's
 * log. `forwarded`: it was sent to the leader of a term, which appends it in that term or never.
 */
type Stage =
  | { readonly kind: "queued" }
  | { readonly kind: "appended"; readonly entry: EntryId }
  | { readonly kind: "forwarded"; readonly term: Term };

interface ProposalWaiter {
  readonly proposal: PendingProposal;
  readonly sizeBytes: number;
  readonly caller: Waiter<ProposalAnswer>;
  readonly onLateResult: LateListener | undefined;
  readonly onApplied: ((ticks: number) => void) | undefined;
  stage: Stage;
}

export interface ProposalsOptions {
  readonly nodeId: NodeId;
  readonly startNonce: number;
  /** The most proposals that may be unanswered at once, whether queued or already appended. */
  readonly pendingMax: number;
  readonly pendingBytesMax: number;
  readonly configChangesPendingMax: number;
}

export interface ProposalsDependencies {
  readonly deadlines: DeadlineTimers;
  readonly metrics: NodeMetrics;
}

/**
 * Callers that wait for a proposal, by the id in the proposal's entry:
 *
 *     queued --append--> appended, forwarded --its entry applied-----> answered
 *       |                           |-----another entry there------> PROPOSAL_DROPPED (overwritten)
 *       |                           |-----entry of a higher term---> PROPOSAL_DROPPED (overwritten)
 *       |                           '-----deadline, stop, snapshot-> OUTCOME_UNKNOWN
 *       '--deadline, signal--> PROPOSAL_DROPPED
 *
 * A forwarded proposal that never left this node is queued again. Every caller gets exactly one
 * answer, and never before the entry is applied and on disk.
 */
export class Proposals {
  readonly #options: ProposalsOptions;
  readonly #deadlines: DeadlineTimers;
  readonly #count: (outcome: ProposalOutcome) => void;
  readonly #ids: RequestIds;
  /** All unanswered proposals, by their sequence number. */
  readonly #waiters = new NumberMap<ProposalWaiter>();
  /**
   * The commands that are not in the log yet, oldest first. It is a map, so that an expired command
   * can be removed from the middle.
   */
  readonly #queued = new NumberMap<ProposalWaiter>();
  /** Appended proposals by their index in this node's log. */
  readonly #byIndex = new NumberMap<ProposalWaiter>();
  /**
   * Proposals that were appended while this node led before, and whose entries have since been
   * replaced in its log. Another member may still hold such an entry and commit it (Raft section
   * 5.4.2, figure 8), so only a different committed entry at that index proves that it is lost.
   */
  readonly #displaced = new Set<ProposalWaiter>();
  /** The proposals that were forwarded to a leader, by their sequence number. */
  readonly #forwarded = new NumberMap<ProposalWaiter>();
  /** The proposals that have failed but may still commit, by their sequence number. */
  readonly #late = new Map<number, { readonly term: Term; readonly listener: LateListener }>();
  #pendingBytes = 0;
  #configChangesPending = 0;
  #heldReason: ProposalDropReason = "expired";
  #lastAppliedTerm: Term = 0;

  constructor(options: ProposalsOptions, dependencies: ProposalsDependencies) {
    this.#options = options;
    this.#deadlines = dependencies.deadlines;
    this.#count = dependencies.metrics.proposalsTotal.tallyBy("outcome");
    this.#ids = new RequestIds(options);
  }

  get pendingCount(): number {
    return this.#waiters.size;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get queuedCount(): number {
    return this.#queued.size;
  }

  /**
   * Registers a proposal. A command is also queued.
   *
   * @throws RaftError PROPOSAL_DROPPED: `queueFull` beyond a limit, `cancelled` if the signal has
   * fired. The proposal is not registered then.
   */
  open(
    request: WaitLimits & {
      readonly kind: "command" | "confChange";
      readonly data: Uint8Array;
      readonly onLateResult?: LateListener | undefined;
      readonly onApplied?: ((ticks: number) => void) | undefined;
      readonly premise?: Premise | undefined;
    },
  ): PendingProposal {
    this.#checkLimits(request);
    if (request.signal?.aborted === true) {
      throw this.#createDropped("cancelled", "the caller cancelled the proposal before it began");
    }
    const sequence = this.#ids.nextSequence();
    const caller = new Waiter<ProposalAnswer>(request, {
      deadlines: this.#deadlines,
      giveUp: (reason) => this.#giveUp(waiter, reason),
    });
    const proposal: PendingProposal = {
      sequence,
      kind: request.kind,
      context: this.#ids.encode(sequence),
      data: request.data,
      answer: caller.answer,
      premise: request.premise,
    };
    const waiter: ProposalWaiter = {
      proposal,
      sizeBytes: request.data.length,
      caller,
      onLateResult: request.onLateResult,
      onApplied: request.onApplied,
      stage: { kind: "queued" },
    };
    this.#waiters.set(sequence, waiter);
    this.#pendingBytes += waiter.sizeBytes;
    if (request.kind === "command") {
      this.#queued.set(sequence, waiter);
    } else {
      this.#configChangesPending += 1;
    }
    return proposal;
  }

  /**
   * Returns the oldest queued commands without removing them from the queue: as many as the limits
   * allow, but at least one if any is queued.
   */
  nextBatch(limits: {
    readonly entriesMax: number;
    readonly bytesMax: number;
  }): readonly PendingProposal[] {
    const batch: PendingProposal[] = [];
    let bytes = 0;
    for (const { proposal, sizeBytes } of this.#queued.values(limits.entriesMax)) {
      bytes += sizeBytes;
      // A premise is checked against the log, so all earlier commands must be there already.
      if (batch.length > 0 && (bytes > limits.bytesMax || proposal.premise !== undefined)) {
        break;
      }
      batch.push(proposal);
    }
    return batch;
  }

  /**
   * Returns false once the proposal has been answered. The run loop checks this so that it does not
   * propose a configuration change that expired while it waited.
   */
  isPending(proposal: PendingProposal): boolean {
    return this.#waiters.has(proposal.sequence);
  }

  /**
   * Records that the proposals were appended to the log, at consecutive indexes, starting at
   * `first`.
   */
  appended(batch: readonly PendingProposal[], first: EntryId): void {
    let { index } = first;
    for (const { sequence } of batch) {
      const waiter = this.#waiters.get(sequence);
      if (waiter !== undefined) {
        this.#queued.delete(sequence);
        waiter.stage = { kind: "appended", entry: { term: first.term, index } };
        const displaced = this.#byIndex.get(index);
        if (displaced !== undefined) {
          this.#displaced.add(displaced);
        }
        this.#byIndex.set(index, waiter);
      }
      index += 1;
    }
  }

  /**
   * Records that the proposals were sent to the leader of `term`. Their indexes become known only
   * when they are applied.
   */
  forwarded(batch: readonly PendingProposal[], term: Term): void {
    for (const { sequence } of batch) {
      const waiter = this.#waiters.get(sequence);
      if (waiter !== undefined) {
        this.#queued.delete(sequence);
        waiter.stage = { kind: "forwarded", term };
        this.#forwarded.set(sequence, waiter);
      }
    }
  }

  /**
   * Handles forwarded proposals that the transport never sent. The commands among them return to
   * the front of the queue.
   */
  unsent(entries: readonly Pick<Entry, "context">[]): void {
    const later = this.#queued.values();
    for (const { proposal } of later) {
      this.#queued.delete(proposal.sequence);
    }
    for (const { context } of entries) {
      const sequence = this.#ids.sequenceOf(context);
      const waiter = sequence === null ? undefined : this.#waiters.get(sequence);
      if (waiter?.stage.kind === "forwarded" && waiter.proposal.kind === "command") {
        this.#forwarded.delete(waiter.proposal.sequence);
        waiter.stage = { kind: "queued" };
        this.#queued.set(waiter.proposal.sequence, waiter);
      }
    }
    for (const waiter of later) {
      this.#queued.set(waiter.proposal.sequence, waiter);
    }
  }

  /**
   * Records why queued proposals cannot be appended to the log at the moment (for example, there is
   * no leader), or null if they can. Proposals that expire in the queue report this reason to their
   * callers.
   */
  hold(reason: ProposalDropReason | null): void {
    this.#heldReason = reason ?? "expired";
  }

  /** Fails a proposal that is certainly not in the log. */
  refuse(proposal: PendingProposal, error: RaftError): void {
    const waiter = this.#waiters.get(proposal.sequence);
    if (waiter !== undefined) {
      this.#fail(waiter, error, "dropped");
    }
  }

  /**
   * Answers a proposal that needs no log entry, such as a membership change that is already in
   * force.
   */
  answer(proposal: PendingProposal, answer: ProposalAnswer): void {
    const waiter = this.#waiters.get(proposal.sequence);
    if (waiter !== undefined) {
      this.#succeed(waiter, answer);
    }
  }

  /**
   * Answers the proposals whose outcome these entries decide. The entries must be in log order,
   * applied and on disk. `ticksEach` is the mean time that the state machine took for a command.
   */
  applied(applied: readonly AppliedEntry[], ticksEach = 0): void {
    for (const { entry, result } of applied) {
      const sequence = this.#ids.sequenceOf(entry.context);
      const own = sequence === null ? undefined : this.#waiters.get(sequence);
      if (own !== undefined) {
        own.onApplied?.(ticksEach);
        this.#settle(own, entry, result);
      } else if (sequence !== null && result !== null) {
        this.#late.get(sequence)?.listener(result);
        this.#late.delete(sequence);
      }
      const other = this.#byIndex.get(entry.index);
      if (other !== undefined) {
        this.#overwritten(other);
      }
      if (entry.term > this.#lastAppliedTerm || this.#displaced.size > 0) {
        this.#lastAppliedTerm = entry.term;
        this.#dropRuledOut(entry);
      }
    }
  }

  /**
   * Fails with OUTCOME_UNKNOWN the proposals that may be in the part of the log, up to `index`,
   * that a snapshot has replaced.
   */
  installed(index: LogIndex): void {
    for (const waiter of this.#forwarded.values()) {
      this.#fail(
        waiter,
        createOutcomeUnknown(null, "the log was replaced by a snapshot"),
        "unknown",
      );
    }
    for (const waiter of this.#waiters.values()) {
      if (waiter.stage.kind === "appended" && waiter.stage.entry.index <= index) {
        this.#fail(
          waiter,
          createOutcomeUnknown(waiter.stage.entry.index, "the log was replaced by a snapshot"),
          "unknown",
        );
      }
    }
  }

  /**
   * Fails all pending proposals: those that were appended or forwarded with OUTCOME_UNKNOWN, and
   * the queued ones with STOPPED.
   */
  stop(cause: Error | null): void {
    const options = cause === null ? {} : { cause };
    const dropped = new RaftError(
      "the node stopped before the proposal was appended",
      { code: "STOPPED" },
      options,
    );
    for (const waiter of this.#waiters.values()) {
      this.#abandon(waiter, dropped, { why: "the node stopped", ...options });
    }
  }

  /**
   * Fails the proposals whose callers can turn to another member: those that were appended or
   * forwarded with OUTCOME_UNKNOWN, and the queued ones with `refusal`.
   */
  failFast(refusal: RaftError): void {
    for (const waiter of this.#waiters.values()) {
      if (waiter.caller.failsFast) {
        this.#abandon(waiter, refusal, { why: "this member cannot serve", cause: refusal });
      }
    }
  }

  /** Counts a proposal that this member refused at once, like a queued one that `failFast` ends. */
  countRefused(): void {
    this.#count("dropped");
  }

  #abandon(
    waiter: ProposalWaiter,
    dropped: RaftError,
    { why, ...options }: ErrorOptions & { readonly why: string },
  ): void {
    if (waiter.stage.kind === "queued") {
      this.#fail(waiter, dropped, "dropped");
    } else {
      const index = waiter.stage.kind === "appended" ? waiter.stage.entry.index : null;
      this.#fail(waiter, createOutcomeUnknown(index, why, options), "unknown");
    }
  }

  #checkLimits(request: { readonly kind: string; readonly data: Uint8Array }): void {
    const { pendingMax, pendingBytesMax, configChangesPendingMax } = this.#options;
    if (request.kind === "confChange") {
      if (this.#configChangesPending >= configChangesPendingMax) {
        throw this.#createQueueFull(
          `${configChangesPendingMax} membership changes are already waiting: try again when they are answered`,
        );
      }
      return;
    }
    if (
      this.#waiters.size >= pendingMax ||
      this.#pendingBytes + request.data.length > pendingBytesMax
    ) {
      throw this.#createQueueFull(
        `${this.#waiters.size} proposals of ${this.#pendingBytes} bytes are already waiting, allowed are ${pendingMax} of ${pendingBytesMax} bytes: try again later`,
      );
    }
  }

  #settle(waiter: ProposalWaiter, entry: Entry, result: CommandResult | null): void {
    if (waiter.proposal.kind === "confChange" && entry.type === "normal") {
      this.#fail(
        waiter,
        new RaftError(
          `the membership change at index ${entry.index} was refused: another one is not finished`,
          { code: "RAFT", reason: "confChangeRefused" },
        ),
        "dropped",
      );
      return;
    }
    this.#succeed(waiter, { index: entry.index, term: entry.term, result });
  }

  /**
   * Fails the proposals that can no longer commit. A proposal is lost if another entry was
   * committed at its index, or if an entry of a higher term was committed at or before that index,
   * because terms never decrease along a log (Raft section 5.3).
   */
  #dropRuledOut(committed: EntryId): void {
    for (const [sequence, { term }] of this.#late) {
      if (term < committed.term) {
        this.#late.delete(sequence);
      }
    }
    for (const waiter of [...this.#byIndex.values(), ...this.#displaced]) {
      if (waiter.stage.kind === "appended") {
        const { index, term } = waiter.stage.entry;
        if (index === committed.index || (term < committed.term && index >= committed.index)) {
          this.#overwritten(waiter);
        }
      }
    }
    for (const waiter of this.#forwarded.values()) {
      if (waiter.stage.kind === "forwarded" && waiter.stage.term < committed.term) {
        this.#fail(
          waiter,
          this.#createDropped(
            "overwritten",
            `the leader of term ${waiter.stage.term} did not append the proposal that was forwarded to it, or another leader's entry took its place: propose it again`,
          ),
          "dropped",
        );
      }
    }
  }

  #overwritten(waiter: ProposalWaiter): void {
    if (waiter.stage.kind === "appended") {
      const { index, term } = waiter.stage.entry;
      this.#fail(
        waiter,
        this.#createDropped(
          "overwritten",
          `the proposal of term ${term} lost its place at index ${index} to another leader's entry: propose it again`,
        ),
        "dropped",
      );
    }
  }

  #giveUp(waiter: ProposalWaiter, reason: GiveUpReason): void {
    if (waiter.stage.kind === "queued") {
      const dropReason = reason === "expired" ? this.#heldReason : reason;
      this.#fail(
        waiter,
        this.#createDropped(
          dropReason,
          `the proposal was given up before it was appended: ${dropReason}`,
        ),
        "dropped",
      );
      return;
    }
    const index = waiter.stage.kind === "appended" ? waiter.stage.entry.index : null;
    this.#fail(
      waiter,
      createOutcomeUnknown(
        index,
        reason === "expired" ? "its deadline passed" : "the caller cancelled it",
      ),
      "unknown",
    );
  }

  /**
   * Creates the error for a proposal that is refused on arrival, and counts it as dropped. Such a
   * proposal is never registered, so it must be counted here for an overload to show in the
   * metrics.
   */
  #createQueueFull(message: string): RaftError {
    this.#count("dropped");
    return this.#createDropped("queueFull", message);
  }

  #createDropped(reason: ProposalDropReason, message: string): RaftError {
    const detail: RaftErrorDetail = { code: "PROPOSAL_DROPPED", reason };
    return new RaftError(message, detail);
  }

  #succeed(waiter: ProposalWaiter, answer: ProposalAnswer): void {
    this.#close(waiter, answer.result?.kind === "rejected" ? "rejected" : "applied");
    waiter.caller.resolve(answer);
  }

  #fail(waiter: ProposalWaiter, error: RaftError, outcome: ProposalOutcome): void {
    this.#close(waiter, outcome);
    waiter.caller.reject(error);
    const { stage, onLateResult: listener } = waiter;
    if (outcome === "unknown" && listener !== undefined && stage.kind !== "queued") {
      const { term } = stage.kind === "appended" ? stage.entry : stage;
      this.#late.set(waiter.proposal.sequence, { term, listener });
      if (this.#late.size > LATE_MAX) {
        const [oldest = 0] = this.#late.keys();
        this.#late.delete(oldest);
      }
    }
  }

  #close(waiter: ProposalWaiter, outcome: ProposalOutcome): void {
    const { sequence, kind } = waiter.proposal;
    this.#waiters.delete(sequence);
    this.#queued.delete(sequence);
    this.#forwarded.delete(sequence);
    if (waiter.stage.kind === "appended") {
      const { index } = waiter.stage.entry;
      if (this.#byIndex.get(index) === waiter) {
        this.#byIndex.delete(index);
      }
      this.#displaced.delete(waiter);
    }
    this.#pendingBytes -= waiter.sizeBytes;
    this.#configChangesPending -= kind === "confChange" ? 1 : 0;
    this.#count(outcome);
  }
}

function createOutcomeUnknown(
  index: LogIndex | null,
  why: string,
  options?: ErrorOptions,
): RaftError {
  const place = index === null ? "" : ` at index ${index}`;
  return new RaftError(
    `the outcome of the proposal${place} is not known, because ${why}: it may still commit, so read the data to find out`,
    { code: "OUTCOME_UNKNOWN", index },
    options,
  );
}
