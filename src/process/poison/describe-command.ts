import { StateMachineError } from "../../state-machine/errors.ts";
import {
  describeRowEntry,
  type RowEntryDescription,
} from "../../state-machine/rows/describe-entry.ts";

const UNKNOWN: RowEntryDescription = { time: null, caller: null, timer: null, command: undefined };

/** Describes a log entry as far as it is one of a row machine. Any other has only its bytes. */
export function describeCommand(data: Uint8Array): RowEntryDescription {
  try {
    return describeRowEntry(data);
  } catch (error) {
    if (error instanceof StateMachineError) {
      return UNKNOWN;
    }
    throw error;
  }
}
