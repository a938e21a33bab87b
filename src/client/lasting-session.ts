import type { raft } from "../gen/proto.js";
import type { CallLimits } from "./call-limits.ts";
import type { Members } from "./members.ts";
import { OpenedSession } from "./opened-session.ts";
import { SessionEndedError } from "./requests.ts";
import type { ClientSession, RequestLimits } from "./types.ts";

export type ProposeAttempt = (
  data: Uint8Array,
  limits: CallLimits,
) => Promise<raft.v1.ProposeResponse>;

interface LastingSessionDependencies {
  readonly members: Members;
  readonly propose: (
    command: Uint8Array | string,
    limits: RequestLimits,
    attempt: ProposeAttempt,
  ) => Promise<Buffer>;
}

/**
 * A client session (which lets the cluster deduplicate retried commands) that registers itself
 * again when the cluster ends it.
 */
export class LastingSession implements ClientSession {
  readonly #dependencies: LastingSessionDependencies;
  #opened: Promise<OpenedSession> | null = null;

  constructor(dependencies: LastingSessionDependencies) {
    this.#dependencies = dependencies;
  }

  async propose(command: Uint8Array | string, limits: RequestLimits = {}): Promise<Buffer> {
    return await this.#dependencies.propose(command, limits, async (data, running) => {
      for (;;) {
        const opened = await this.#open(running);
        try {
          return await opened.session.propose(data, running);
        } catch (error) {
          if (!(error instanceof SessionEndedError)) {
            throw error;
          }
          // The session ended before the command had any effect, so retry it in a new session.
          this.#forget(opened.opening);
        }
      }
    });
  }

  /**
   * Returns the current client session, and opens one if necessary. If several commands need a
   * session at the same time, the first one opens it and the others wait. If that attempt fails,
   * the next command tries.
   */
  async #open(limits: CallLimits): Promise<{
    readonly opening: Promise<OpenedSession>;
    readonly session: OpenedSession;
  }> {
    for (;;) {
      if (this.#opened === null) {
        const opening = OpenedSession.open(limits, this.#dependencies.members);
        this.#opened = opening;
        try {
          return { opening, session: await opening };
        } catch (error) {
          this.#forget(opening);
          throw error;
        }
      }
      const opening = this.#opened;
      try {
        return { opening, session: await limits.within(opening) };
      } catch (error) {
        if (limits.signal.aborted) {
          throw error;
        }
      }
    }
  }

  #forget(opening: Promise<OpenedSession>): void {
    if (this.#opened === opening) {
      this.#opened = null;
    }
  }
}
