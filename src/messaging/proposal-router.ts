import { type ProposalDropReason, RaftError } from "../core/errors.ts";
import type { FormatAgreement } from "../core/members/format-agreement.ts";
import type { TransferRequest } from "../core/leadership/leadership-transfers.ts";
import { planMembershipChange } from "../core/members/membership.ts";
import type { Premise } from "../core/requests/premise.ts";
import type { PendingProposal, Proposals } from "../core/requests/proposals.ts";
import type { RaftCore } from "../core/raft-core.ts";
import { planTransfer } from "../core/leadership/transfer-plan.ts";
import type { DropReason, MessageOf, NodeId } from "../raft/index.ts";
import type { Storage } from "../storage/types.ts";
import { assertNever } from "../utils/assert.ts";
import type { ApplicationInput } from "./application-input.ts";

/** The most bytes of the log that are read to check a premise. */
const PREMISE_BYTES_MAX = 256 * 1024 * 1024;

export type ConfigChangeInput = Extract<ApplicationInput, { readonly kind: "configChange" }>;

export interface ProposalRouterOptions {
  readonly nodeId: NodeId;
  readonly batchEntriesMax: number;
  readonly batchBytesMax: number;
  readonly learnerLagEntriesMax: number;
}

export interface ProposalRouterDependencies {
  readonly core: RaftCore;
  readonly proposals: Proposals;
  readonly storage: Storage;
  readonly formats: FormatAgreement;
}

/**
 * Appends the proposals of clients and administrators. Commands that cannot be appended yet (there
 * is no leader, leadership is being transferred, the log has too many uncommitted entries) stay
 * queued until their deadline. So an election that takes a second makes a write slow instead of
 * failing it.
 */
export class ProposalRouter {
  readonly #options: ProposalRouterOptions;
  readonly #dependencies: ProposalRouterDependencies;
  #isHeld = false;
  /**
   * The leader that could not be reached. Forwarding pauses until the next tick or another leader,
   * because retrying in every iteration of the run loop would be a busy loop.
   */
  #unreached: NodeId | null = null;

  constructor(options: ProposalRouterOptions, dependencies: ProposalRouterDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** True if the run loop's next iteration can append or forward proposals. */
  get hasWork(): boolean {
    const { core, proposals } = this.#dependencies;
    const isPaused = this.#unreached !== null && this.#unreached === core.leader();
    return !this.#isHeld && !isPaused && proposals.queuedCount > 0;
  }

  /**
   * Lets the queued proposals be tried again after the Raft algorithm has refused them (for
   * example, because there was no leader). It is called whenever the algorithm's state has changed.
   */
  release(): void {
    this.#isHeld = false;
  }

  /** Requeues forwarded proposals that the transport could not send. */
  receiveUnsent({ to, entries }: MessageOf<"propose">): void {
    this.#dependencies.proposals.unsent(entries);
    this.#dependencies.proposals.hold("noLeader");
    this.#unreached = to;
  }

  tick(): void {
    this.#unreached = null;
  }

  /**
   * Appends or forwards one batch of queued proposals, which costs one append message to each peer
   * and one fsync. After the Raft algorithm has refused a batch, nothing is tried until its state
   * has changed, because each refusal would be logged.
   */
  routeProposals(): void {
    const { core, proposals } = this.#dependencies;
    if (!this.hasWork) {
      return;
    }
    const batch = proposals.nextBatch({
      entriesMax: this.#options.batchEntriesMax,
      bytesMax: this.#options.batchBytesMax,
    });
    const [first] = batch;
    const refusal = first?.premise === undefined ? null : this.#whyNotRelyOn(first.premise);
    if (first !== undefined && refusal !== null) {
      proposals.refuse(first, refusal);
      return;
    }
    const result = core.propose(batch);
    switch (result.kind) {
      case "appended":
        proposals.appended(batch, result.entry);
        this.#hold(null);
        break;
      case "forwarded":
        // `core.term()` would miss a term that this turn has just learned. A committed proposal
        // would then be reported as dropped, and its client would repeat it.
        proposals.forwarded(batch, core.status().term);
        this.#hold(null);
        break;
      case "dropped":
        this.#routeDropped(batch, result.reason);
        break;
      default:
        assertNever(result);
    }
  }

  /**
   * Validates a configuration change against the current configuration and replication progress,
   * and proposes it in the same synchronous step.
   */
  routeConfigChange({ proposal, request, configurationIndex }: ConfigChangeInput): void {
    const { core, proposals, storage, formats } = this.#dependencies;
    if (!proposals.isPending(proposal)) {
      return;
    }
    const status = core.status();
    const memberBook = storage.memberBook();
    try {
      const plan =
        request.kind === "useFormat"
          ? formats.plan(request, status)
          : planMembershipChange(request, {
              status,
              memberBook,
              configurationIndex,
              learnerLagEntriesMax: this.#options.learnerLagEntriesMax,
            });
      if (plan.kind === "done") {
        const { configurationIndex: index } = memberBook;
        proposals.answer(proposal, { index, term: status.term, result: null });
        return;
      }
      const result = core.proposeConfChange({ context: proposal.context, change: plan.change });
      switch (result.kind) {
        case "appended":
          if (result.refusal !== null) {
            throw createConfChangeRefused(result.refusal);
          }
          proposals.appended([proposal], result.entry);
          break;
        case "forwarded":
          proposals.forwarded([proposal], status.term);
          break;
        case "dropped":
          throw createDropped(result.reason, status.leader);
        default:
          assertNever(result);
      }
    } catch (error) {
      if (!(error instanceof RaftError)) {
        throw error;
      }
      proposals.refuse(proposal, error);
    }
  }

  /**
   * Starts a leadership transfer, and returns the node that is to lead.
   *
   * @throws RaftError NOT_LEADER | RAFT if the transfer cannot begin.
   */
  startTransfer(request: TransferRequest): NodeId {
    const { core, storage } = this.#dependencies;
    const status = core.status();
    const target = planTransfer(request, { status, memberBook: storage.memberBook() });
    if (target !== status.leader) {
      core.transferLeader(target);
    }
    return target;
  }

  #whyNotRelyOn({ index, isBrokenBy }: Premise): RaftError | null {
    const { core } = this.#dependencies;
    const { role, leader } = core.status();
    if (role !== "leader") {
      return createDropped("forwardingDisabled", leader);
    }
    const holds = core
      .entriesAfter(index, PREMISE_BYTES_MAX)
      ?.every(({ type, data }) => type !== "normal" || data.length === 0 || !isBrokenBy(data));
    return holds === true
      ? null
      : new RaftError(
          `the state at index ${index}, from which the proposal was computed, may have changed: try again`,
          { code: "PROPOSAL_DROPPED", reason: "overwritten" },
        );
  }

  #routeDropped(batch: readonly PendingProposal[], reason: DropReason): void {
    if (reason === "forwardingDisabled") {
      const { core, proposals } = this.#dependencies;
      for (const proposal of batch) {
        proposals.refuse(proposal, createDropped(reason, core.leader()));
      }
      return;
    }
    this.#hold(toProposalDropReason(reason));
  }

  #hold(reason: ProposalDropReason | null): void {
    this.#isHeld = reason !== null;
    this.#dependencies.proposals.hold(reason);
  }
}

function toProposalDropReason(
  reason: Exclude<DropReason, "forwardingDisabled">,
): ProposalDropReason {
  switch (reason) {
    case "noLeader":
    case "notMember":
      return "noLeader";
    case "logFull":
      return "queueFull";
    case "transferring":
      return "transferring";
    default:
      return assertNever(reason);
  }
}

function createDropped(reason: DropReason, leader: NodeId | null): RaftError {
  if (reason === "forwardingDisabled") {
    return new RaftError(
      `this node does not lead and does not forward: propose to ${leader === null ? "the leader, once there is one" : `node ${leader}`}`,
      { code: "NOT_LEADER", leader },
    );
  }
  return new RaftError(`the proposal was not appended: ${reason}`, {
    code: "PROPOSAL_DROPPED",
    reason: toProposalDropReason(reason),
  });
}

function createConfChangeRefused(refusal: string): RaftError {
  return new RaftError(
    `the membership change was refused (${refusal}): another one is not finished, try again when it is`,
    { code: "RAFT", reason: "confChangeRefused" },
  );
}
