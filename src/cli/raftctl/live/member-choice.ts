import { setMaxListeners } from "node:events";
import { HostError } from "../../../operator/crd/host-error.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { hasAnswered, type MemberView } from "../status/member-view.ts";

/** The member that a read is sent to. */
export interface ChosenMember {
  readonly pod: string;
  /** It aborts when the member is found to be silent, or when the program ends. */
  readonly signal: AbortSignal;
}

/** Chooses the members for reading keys and rows, so that no read waits for a silent one. */
export class MemberChoice {
  readonly #signal: AbortSignal;
  readonly #reads = new Map<string, { readonly stop: AbortController; signal: AbortSignal }>();
  #members: readonly MemberView[] = [];

  constructor(dependencies: { readonly signal: AbortSignal }) {
    this.#signal = dependencies.signal;
  }

  /** Without a leader, only a single member's state can be read, which may be outdated. */
  get hasLeader(): boolean {
    return this.#members.some(({ role, ready }) => role === "Leader" && ready);
  }

  /** Takes the result of a poll, and ends the reads at members that have fallen silent since. */
  update(members: readonly MemberView[]): void {
    const answering = new Set(members.filter(hasAnswered).map(({ pod }) => pod));
    for (const { pod } of this.#members.filter(hasAnswered)) {
      if (!answering.has(pod)) {
        this.#reads
          .get(pod)
          ?.stop.abort(new CliError(`${pod} does not answer`, EXIT_CODE.unavailable));
        this.#reads.delete(pod);
      }
    }
    this.#members = members;
  }

  /**
   * Reads from the leader, or else from the member that has applied the most entries. If a member
   * is unavailable, the next one is tried.
   *
   * @throws CliError, HostError
   */
  async ask<T>(read: (member: ChosenMember) => Promise<T>): Promise<T> {
    const problems = new Map<string, string>();
    for (;;) {
      const pod = this.#candidates().find((one) => !problems.has(one));
      if (pod === undefined) {
        const why = [...new Set(problems.values())].join("; ");
        throw new CliError(why || "no member is known yet", EXIT_CODE.unavailable);
      }
      const signal = this.#signalOf(pod);
      try {
        return await read({ pod, signal });
      } catch (thrown) {
        const error: unknown = signal.aborted ? signal.reason : thrown;
        if (!isUnavailable(error)) {
          throw error;
        }
        problems.set(pod, error.message);
      }
    }
  }

  #candidates(): readonly string[] {
    const members = this.#members.filter(({ role }) => role !== "Removed");
    // If no member answers, the user may only lack the permission to ask for their status.
    return (members.some(hasAnswered) ? members.filter(hasAnswered) : members)
      .toSorted(
        (left, right) =>
          Number(right.ready) - Number(left.ready) ||
          Number(right.role === "Leader") - Number(left.role === "Leader") ||
          (right.applied ?? 0) - (left.applied ?? 0),
      )
      .map(({ pod }) => pod);
  }

  #signalOf(pod: string): AbortSignal {
    let reads = this.#reads.get(pod);
    if (reads === undefined) {
      const stop = new AbortController();
      reads = { stop, signal: AbortSignal.any([this.#signal, stop.signal]) };
      // Each read of each tab listens to the signal.
      setMaxListeners(0, reads.signal);
      this.#reads.set(pod, reads);
    }
    return reads.signal;
  }
}

function isUnavailable(error: unknown): error is Error {
  return error instanceof HostError
    ? error.code === "UNAVAILABLE"
    : error instanceof CliError && error.exitCode === EXIT_CODE.unavailable;
}
