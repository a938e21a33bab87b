import { decodeSessionEnvelope, decodeStamped } from "../sessions/session-envelope.ts";
import { decodeRowEntry } from "./row-entry.ts";

/** A log entry of a row machine, for people who look for the cause of a failure. */
export interface RowEntryDescription {
  /** The Unix time in the entry's stamp, or null if it has none. */
  readonly time: number | null;
  readonly caller: string | null;
  /** The name of the timer that the entry fires. Its command is in the state, not in the entry. */
  readonly timer: string | null;
  /** The client's command, or undefined if the entry is something else. */
  readonly command: unknown;
}

/** @throws StateMachineError UNDECODABLE or NEWER_FORMAT. */
export function describeRowEntry(data: Uint8Array): RowEntryDescription {
  const { stamp, proposal } = decodeStamped(data);
  const envelope = decodeSessionEnvelope(proposal, stamp);
  const entry = envelope.kind === "open" ? null : decodeRowEntry(envelope.data);
  return {
    time: stamp?.timeMs ?? null,
    caller: stamp?.caller ?? null,
    timer: entry?.kind === "timer" || entry?.kind === "retry" ? entry.name : null,
    command: entry?.kind === "command" ? entry.command : undefined,
  };
}
