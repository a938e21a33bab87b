import type { LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { KeyValueView } from "../../model/key-value.ts";
import type { CommandResult, SessionRefusal } from "../types.ts";
import type { SessionRequest } from "./session-envelope.ts";
import { decodeSessionRow, sessionRows } from "./session-rows.ts";

/**
 * Limits for all sessions together. Every member must end the same session to make room for a new
 * one, so the limits are part of the format and not options. A session takes about 100 bytes of
 * memory and an unacknowledged result about 60, because the results themselves stay in the store.
 */
export interface SessionLimits {
  readonly sessionsMax: number;
  /** Unacknowledged results that one session may keep. */
  readonly sessionResultsMax: number;
  /**
   * The most unacknowledged results of all sessions together. It is at least `sessionResultsMax`.
   */
  readonly resultsMax: number;
}

export const SESSION_LIMITS: SessionLimits = {
  sessionsMax: 4096,
  sessionResultsMax: 1024,
  resultsMax: 32_768,
};

/**
 * One client's session. It is treated as immutable, except by the `SessionDraft` that created it.
 */
export interface Session {
  readonly lastIndex: LogIndex;
  readonly acknowledged: number;
  /**
   * The log indexes at which the session's unacknowledged requests were applied, by sequence
   * number.
   */
  readonly results: ReadonlyMap<number, LogIndex>;
}

/** What to do with one command of a session. */
export type SessionDecision =
  | { readonly kind: "apply" }
  /** The command is a retry of one that was already applied at `index`. */
  | { readonly kind: "repeat"; readonly index: LogIndex }
  | { readonly kind: "refuse"; readonly result: CommandResult };

/** All client sessions, as of the last batch of log entries that was written to the store. */
export class SessionTable {
  readonly limits: SessionLimits;
  readonly #sessions = new Map<number, Session>();
  #resultCount = 0;

  constructor(limits: SessionLimits) {
    this.limits = limits;
  }

  get size(): number {
    return this.#sessions.size;
  }

  get resultCount(): number {
    return this.#resultCount;
  }

  get(clientId: number): Session | null {
    return this.#sessions.get(clientId) ?? null;
  }

  entries(): Iterable<readonly [number, Session]> {
    return this.#sessions;
  }

  /**
   * Reloads all sessions from the store.
   *
   * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW.
   */
  load(view: KeyValueView): void {
    this.#sessions.clear();
    this.#resultCount = 0;
    const results = new Map<number, Map<number, LogIndex>>();
    for (const page of sessionRows(view)) {
      for (const row of page) {
        const decoded = decodeSessionRow(row);
        if (decoded.kind === "session") {
          const { clientId, lastIndex, acknowledged } = decoded.session;
          const own = new Map<number, LogIndex>();
          results.set(clientId, own);
          this.#sessions.set(clientId, { lastIndex, acknowledged, results: own });
        } else {
          // This row holds a stored result of a client session. The rows of all sessions sort
          // before those of results, so its session has already been loaded.
          results.get(decoded.clientId)?.set(decoded.sequence, decoded.index);
          this.#resultCount += 1;
        }
      }
    }
  }

  /**
   * Applies the session changes that one batch of commands has collected in `draft` to this table
   * of all client sessions.
   */
  take(draft: SessionDraft): void {
    for (const [clientId, session] of draft.touched) {
      this.#resultCount -= this.#sessions.get(clientId)?.results.size ?? 0;
      if (session === null) {
        this.#sessions.delete(clientId);
      } else {
        this.#sessions.set(clientId, session);
        this.#resultCount += session.results.size;
      }
    }
  }
}

interface DraftSession extends Session {
  lastIndex: LogIndex;
  acknowledged: number;
  readonly results: Map<number, LogIndex>;
}

/**
 * The changes that the commands of one batch make to the client sessions. They are kept apart from
 * the `SessionTable`, because the batch may have to be repeated with fewer commands. Its decisions
 * depend only on that table and the commands, never on results, which are not known yet.
 */
export class SessionDraft {
  readonly #table: SessionTable;
  readonly #touched = new Map<number, DraftSession | null>();
  #size: number;
  #resultCount: number;
  #evictedCount = 0;

  constructor(table: SessionTable) {
    this.#table = table;
    this.#size = table.size;
    this.#resultCount = table.resultCount;
  }

  /** The number of client sessions that this batch of commands has ended to make room. */
  get evictedCount(): number {
    return this.#evictedCount;
  }

  /**
   * The client sessions that this batch of commands has changed, by client id. The value is null if
   * the session has ended.
   */
  get touched(): ReadonlyMap<number, Session | null> {
    return this.#touched;
  }

  /**
   * Opens a session for the command at `index`, and returns its client id, which is that unique
   * index. It evicts the longest-idle session if the table is full.
   */
  open(index: LogIndex): number {
    while (this.#size >= this.#table.limits.sessionsMax) {
      this.#endIdlest(index);
    }
    this.#touched.set(index, { lastIndex: index, acknowledged: 0, results: new Map() });
    this.#size += 1;
    return index;
  }

  request({ clientId, sequence, acknowledged }: SessionRequest, index: LogIndex): SessionDecision {
    const session = this.#touch(clientId);
    if (session === null) {
      const message = `session ${clientId} is not known: it was idle for longest and ended for a newer one, or was never opened; open another one, and read back what requests without an answer may have done`;
      return refuse("FAILED_PRECONDITION", message, { session: "session-ended" });
    }
    session.lastIndex = index;
    this.#acknowledge(session, acknowledged);
    if (sequence <= session.acknowledged) {
      return refuse(
        "FAILED_PRECONDITION",
        `sequence ${sequence} of session ${clientId} was acknowledged, all up to ${session.acknowledged} are: its result is no longer kept, a new request needs a higher one`,
      );
    }
    const appliedAt = session.results.get(sequence);
    if (appliedAt !== undefined) {
      return { kind: "repeat", index: appliedAt };
    }
    const { sessionResultsMax, resultsMax } = this.#table.limits;
    if (session.results.size >= sessionResultsMax) {
      return refuse(
        "RESOURCE_EXHAUSTED",
        `session ${clientId} has ${sessionResultsMax} results that are not acknowledged: acknowledge what was answered, the lowest sequences first`,
      );
    }
    session.results.set(sequence, index);
    this.#resultCount += 1;
    while (this.#resultCount > resultsMax) {
      this.#endIdlest(clientId);
    }
    return { kind: "apply" };
  }

  #acknowledge(session: DraftSession, acknowledged: number): void {
    if (acknowledged <= session.acknowledged) {
      return;
    }
    session.acknowledged = acknowledged;
    for (const sequence of session.results.keys()) {
      if (sequence <= acknowledged) {
        session.results.delete(sequence);
        this.#resultCount -= 1;
      }
    }
  }

  /** Returns a changeable copy of a client's session; null if the client has none. */
  #touch(clientId: number): DraftSession | null {
    const touched = this.#touched.get(clientId);
    if (touched !== undefined) {
      return touched;
    }
    const session = this.#table.get(clientId);
    if (session === null) {
      return null;
    }
    const copy = { ...session, results: new Map(session.results) };
    this.#touched.set(clientId, copy);
    return copy;
  }

  /**
   * Evicts the client session that has been idle for longest, other than `exceptClientId`. Idleness
   * is measured by the log index of a session's last command, so there is never a tie.
   */
  #endIdlest(exceptClientId: number): void {
    let idlest: readonly [number, Session] | null = null;
    const consider = (clientId: number, session: Session): void => {
      if (
        clientId !== exceptClientId &&
        (idlest === null || session.lastIndex < idlest[1].lastIndex)
      ) {
        idlest = [clientId, session];
      }
    };
    for (const [clientId, session] of this.#table.entries()) {
      if (!this.#touched.has(clientId)) {
        consider(clientId, session);
      }
    }
    for (const [clientId, session] of this.#touched) {
      if (session !== null) {
        consider(clientId, session);
      }
    }
    this.#end(idlest);
  }

  #end(ended: readonly [number, Session] | null): void {
    assert(ended !== null, "a bound of sessions is reached, so there is one to end");
    const [clientId, session] = ended;
    this.#size -= 1;
    this.#evictedCount += 1;
    this.#resultCount -= session.results.size;
    this.#touched.set(clientId, null);
  }
}

function refuse(
  code: "FAILED_PRECONDITION" | "RESOURCE_EXHAUSTED",
  message: string,
  more: { readonly session?: SessionRefusal } = {},
): SessionDecision {
  return { kind: "refuse", result: { kind: "rejected", code, message, ...more } };
}
