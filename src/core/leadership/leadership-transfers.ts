import type { LogIndex, NodeId, RaftStatus } from "../../raft/index.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import { RaftError } from "../errors.ts";
import { type WaitLimits, Waiter } from "../requests/waiter.ts";

const TRANSFERS_PENDING_MAX = 16;

/**
 * A request to transfer leadership. If `to` is null, the best voter is chosen. `configurationIndex`
 * is the configuration that the caller planned on; null accepts any.
 */
export interface TransferRequest {
  readonly to: NodeId | null;
  readonly configurationIndex: LogIndex | null;
}

interface Transfer {
  readonly request: TransferRequest;
  readonly caller: Waiter<NodeId>;
  /** The node that leadership is being transferred to; null until the transfer has been started. */
  target: NodeId | null;
}

/** Tracks the callers that wait for a leadership transfer, and answers them when it ends. */
export class LeadershipTransfers {
  readonly #deadlines: DeadlineTimers;
  readonly #transfers = new Set<Transfer>();

  constructor(dependencies: { readonly deadlines: DeadlineTimers }) {
    this.#deadlines = dependencies.deadlines;
  }

  get isStartDue(): boolean {
    return this.isAnyPending && [...this.#transfers].some(({ target }) => target === null);
  }

  get isAnyPending(): boolean {
    return this.#transfers.size > 0;
  }

  /**
   * Registers a transfer request. Resolves with the id of the new leader once that node leads.
   *
   * @throws RaftError PROPOSAL_DROPPED (queueFull) if too many callers wait.
   */
  open(request: TransferRequest & WaitLimits): Promise<NodeId> {
    if (this.#transfers.size >= TRANSFERS_PENDING_MAX) {
      throw new RaftError(
        `${TRANSFERS_PENDING_MAX} leadership transfers are already waiting: try again when they are answered`,
        { code: "PROPOSAL_DROPPED", reason: "queueFull" },
      );
    }
    if (request.signal?.aborted === true) {
      throw createNotBegun("cancelled");
    }
    const transfer: Transfer = {
      request,
      caller: new Waiter(request, {
        deadlines: this.#deadlines,
        giveUp: () => this.#fail(transfer, createLate(transfer.target)),
      }),
      target: null,
    };
    this.#transfers.add(transfer);
    return transfer.caller.answer;
  }

  /**
   * Calls `start` for each requested leadership transfer that has not begun yet. `start` returns
   * the node that is to become the leader, or throws a RaftError if the transfer cannot begin.
   */
  startWaiting(start: (request: TransferRequest) => NodeId): void {
    for (const transfer of this.#transfers) {
      if (transfer.target !== null) {
        continue;
      }
      try {
        transfer.target = start(transfer.request);
      } catch (error) {
        if (!(error instanceof RaftError)) {
          throw error;
        }
        this.#fail(transfer, error);
      }
    }
  }

  /**
   * Answers the callers whose leadership transfers have succeeded or failed, judging by the Raft
   * algorithm's status after an iteration of the run loop. The algorithm abandons a transfer after
   * an election timeout, and this node then continues to lead.
   */
  observe(status: Pick<RaftStatus, "id" | "role" | "leader" | "leadTransferee">): void {
    for (const transfer of this.#transfers) {
      const { target } = transfer;
      if (target === null) {
        continue;
      }
      if (status.leader === target) {
        this.#transfers.delete(transfer);
        transfer.caller.resolve(target);
      } else if (status.role === "leader" && status.leadTransferee !== target) {
        this.#fail(transfer, createGivenUp(target, status.id));
      } else if (status.role !== "leader" && status.leader !== null) {
        this.#fail(transfer, createGivenUp(target, status.leader));
      }
    }
  }

  stop(cause: Error | null): void {
    for (const transfer of this.#transfers) {
      const options = cause === null ? {} : { cause };
      this.#fail(
        transfer,
        new RaftError(
          "the node stopped during the transfer of leadership",
          { code: "STOPPED" },
          options,
        ),
      );
    }
  }

  #fail(transfer: Transfer, error: RaftError): void {
    this.#transfers.delete(transfer);
    transfer.caller.reject(error);
  }
}

function createLate(target: NodeId | null): RaftError {
  if (target === null) {
    return createNotBegun("expired");
  }
  return new RaftError(
    `node ${target} did not become the leader in time, but may still do so: read the status to find out`,
    { code: "OUTCOME_UNKNOWN", index: null },
  );
}

function createNotBegun(reason: "expired" | "cancelled"): RaftError {
  return new RaftError(`the transfer of leadership did not begin: ${reason}`, {
    code: "PROPOSAL_DROPPED",
    reason,
  });
}

function createGivenUp(target: NodeId, leader: NodeId): RaftError {
  return new RaftError(
    `leadership did not go to node ${target}: node ${leader} leads; check that node ${target} is running and up to date, then try again`,
    { code: "RAFT", reason: "transferRefused" },
  );
}
