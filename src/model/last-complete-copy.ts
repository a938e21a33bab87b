/**
 * A mirror's target has a state that its source never had while it gets the differences after a
 * gap, or the parts of one large revision. The mirror's note then names the last complete state,
 * which compaction keeps, so that a failover can go back to it.
 */
import { integerAt, parseJson } from "../utils/json.ts";
import type { CopyProgress } from "./keyspaces.ts";

export interface LastComplete {
  /** The target's revision at which the state can be read. */
  readonly revision: number;
  /** The source's revision that the state is a copy of. */
  readonly position: number;
}

/** Returns null if the copy is complete now, or has never been. */
export function lastCompleteOf({ note }: Pick<CopyProgress, "note">): LastComplete | null {
  const fields = parseJson(note);
  const revision = integerAt(fields, "lastComplete", "revision");
  const position = integerAt(fields, "lastComplete", "position");
  // A mirror of 0.7.0 leaves the field in the note when it completes the copy and moves on.
  const copied = integerAt(fields, "position") ?? integerAt(fields, "formerPosition");
  return revision === null || position === null || position !== copied
    ? null
    : { revision, position };
}
