/** The part of `promote --source-is-gone` that finds out whether the source is really gone. */
import { noteOf } from "../../../mirror/plans.ts";
import type { FoundMirror } from "../../../mirror/requests.ts";
import { pause } from "../../../utils/pause.ts";

/** A mirror that runs writes its note, and stores what it has last read, within this time. */
export const MIRROR_ALIVE_MS = 3000;
/** A mirror that reaches its source shows that within this time, even over a slow link. */
const SOURCE_ALIVE_MS = 5000;
const LOOK_MS = 250;

/**
 * Watches the mirror for some seconds. Returns its last state, and whether it reads from a source
 * that has not been set back. The clocks of the two machines are never compared.
 */
export async function observeMirror({
  find,
  signal,
}: {
  readonly find: () => Promise<FoundMirror>;
  readonly signal: AbortSignal;
}): Promise<{ readonly found: FoundMirror; readonly readsSource: boolean }> {
  const findAfter = async (ms: number): Promise<FoundMirror> => {
    await pause(ms, signal);
    signal.throwIfAborted();
    return await find();
  };
  // The mirror may store its last success a moment after the source has disappeared.
  const settled = await findAfter(MIRROR_ALIVE_MS);
  // A mirror that has written nothing yet may only be held up by an election or a large entry.
  let found = settled;
  for (let ms = 0; ms < SOURCE_ALIVE_MS && !isForked(found); ms += LOOK_MS) {
    found = await findAfter(LOOK_MS);
    if (hasReadSource(settled, found)) {
      return { found, readsSource: true };
    }
  }
  return { found, readsSource: false };
}

/** Returns true if the mirror has read from an unchanged source between two of its states. */
export function hasReadSource(before: FoundMirror, after: FoundMirror): boolean {
  return !isForked(after) && readsOf(before) !== readsOf(after);
}

function isForked({ facts }: FoundMirror): boolean {
  return noteOf(facts)?.fork !== undefined;
}

/**
 * Returns the fields of the note that change only by reads. Notes of earlier releases lack
 * `lastRead`, and a source that is wrongly taken for gone would lose writes, so all of them count.
 */
function readsOf({ facts }: FoundMirror): string {
  const { lastRead, caughtUpAtMs, position, formerPosition, detail, run } = noteOf(facts) ?? {};
  return JSON.stringify([lastRead, caughtUpAtMs, position ?? formerPosition, detail, run]);
}
