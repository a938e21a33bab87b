import type { LogIndex } from "../../raft/types.ts";
import { assert } from "../../utils/assert.ts";
import type { KeyValueView } from "../../model/key-value.ts";
import type { CommandResult, SessionRefusal, Stamp } from "../types.ts";
import type { SessionRequest } from "./session-envelope.ts";
import { decodeSessionRow, type SessionRow, sessionRows } from "./session-rows.ts";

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
 * The ids of sessions with an owner are from here to 2^53, far above those that are log indexes.
 */
const OWNED_IDS = 2 ** 52;

/**
 * One client's session. It is treated as immutable, except by the `SessionDraft` that created it.
 */
export interface Session extends Pick<SessionRow, "owner"> {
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
          const { clientId, ...session } = decoded.session;
          const own = new Map<number, LogIndex>();
          results.set(clientId, own);
          this.#sessions.set(clientId, { ...session, results: own });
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

/** How the sessions of different owners are compared when one of them has to end. */
interface Shares {
  readonly weigh: (session: Session) => number;
  /** The owner of a session that is about to be opened. */
  readonly opener?: string | null;
}

const BY_RESULTS: Shares = { weigh: ({ results }) => results.size };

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
   * Opens a session for the command at `index`, and returns its client id. It evicts a session if
   * the table is full. The id of a session without an owner is that index. The others are random,
   * so that an id from before a restore or a recovery does not come up again.
   */
  open(index: LogIndex, owned?: { readonly owner: string | null; readonly nonce: number }): number {
    while (this.#size >= this.#table.limits.sessionsMax) {
      this.#endIdlest(index, owned && { opener: owned.owner, weigh: () => 1 });
    }
    let clientId = index;
    if (owned !== undefined) {
      clientId = OWNED_IDS + (((owned.nonce % OWNED_IDS) + index) % OWNED_IDS);
      while (this.#find(clientId) !== null) {
        clientId = OWNED_IDS + ((clientId + 1) % OWNED_IDS);
      }
    }
    const session = { lastIndex: index, acknowledged: 0, results: new Map<number, LogIndex>() };
    this.#touched.set(clientId, { ...session, ...(owned && { owner: owned.owner }) });
    this.#size += 1;
    return clientId;
  }

  request(
    { clientId, sequence, acknowledged }: SessionRequest,
    index: LogIndex,
    stamp?: Stamp,
  ): SessionDecision {
    // Another caller's session looks like one that has ended, and is not touched.
    const owner = this.#find(clientId)?.owner;
    const isForeign = owner !== undefined && owner !== (stamp?.caller ?? null);
    const session = isForeign ? null : this.#touch(clientId);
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
      this.#endIdlest(clientId, stamp?.hasChecks === true ? BY_RESULTS : undefined);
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

  #find(clientId: number): Session | null {
    const touched = this.#touched.get(clientId);
    return touched === undefined ? this.#table.get(clientId) : touched;
  }

  /**
   * Evicts the client session that has been idle for longest, other than `exceptClientId`. Idleness
   * is measured by the log index of a session's last command, so there is never a tie. With
   * `shares`, it is a session of the owner that has the most, so that nobody pushes out the others.
   */
  #endIdlest(exceptClientId: number, shares: Shares | undefined): void {
    const totals = new Map<Session["owner"], number>();
    if (shares !== undefined) {
      if (shares.opener !== undefined) {
        totals.set(shares.opener, 1);
      }
      this.#forEach((_clientId, session) => {
        totals.set(session.owner, (totals.get(session.owner) ?? 0) + shares.weigh(session));
      });
    }
    let idlest: readonly [number, Session] | null = null;
    let most = 0;
    this.#forEach((clientId, session) => {
      const total = totals.get(session.owner) ?? 0;
      const isBetter =
        idlest === null ||
        total > most ||
        (total === most && session.lastIndex < idlest[1].lastIndex);
      if (isBetter && clientId !== exceptClientId && shares?.weigh(session) !== 0) {
        [idlest, most] = [[clientId, session], total];
      }
    });
    this.#end(idlest);
  }

  #forEach(visit: (clientId: number, session: Session) => void): void {
    for (const [clientId, session] of this.#table.entries()) {
      if (!this.#touched.has(clientId)) {
        visit(clientId, session);
      }
    }
    for (const [clientId, session] of this.#touched) {
      if (session !== null) {
        visit(clientId, session);
      }
    }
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
