/** What a call spends its time on. */
export type CallPhase = "queue" | "consensus" | "reading" | "sending" | "other";

/** One stored key if `rangeEnd` is missing or empty, and otherwise a range of them. */
export interface TracedKeys {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

/** Receives the encoded result of a command, or null if it is unknown whether it was applied. */
export type AuditedWrite = (result: Uint8Array | null) => void;

/** Collects what one call has done, for the slow-request log, the audit log and `raftctl top`. */
export interface CallTrace {
  /** The keys that the call is mainly about, or null if it names none. */
  keys: TracedKeys | null;
  rowsRead: number;
  /** The size of the call's requests and responses so far. */
  bytes: number;
  /** Attributes the time from now on to `phase`. */
  enter(phase: CallPhase): void;
  /** Is told of each decoded request. */
  requested(message: unknown): void;
  /** Is told of an encoded command before it is proposed. Returns null unless it is audited. */
  proposing(command: Uint8Array): AuditedWrite | null;
  /** Records in the audit log that an administrative action begins. */
  announce(request: Readonly<Record<string, number>>): void;
  /** Ends the call with a gRPC status code. Passing the time saves reading the clock. */
  end(code: number, nowMs?: number): void;
}
