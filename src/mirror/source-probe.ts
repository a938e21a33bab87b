/**
 * `promote --source-is-gone` learns from the note whether the source still responds. The mirror's
 * own reads do not show that while it waits for a large page, sorts, or keeps to its rate limit.
 */
import { isDeepStrictEqual } from "node:util";
import { onAbort } from "../utils/on-abort.ts";
import type { Source } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";

const LOOK_MS = 500;
/** The source is probed if the mirror has not read its revision for this long. */
const UNREAD_MS = 1000;

/**
 * Keeps the note's `lastRead` current until the run ends. The probe has its own connection, because
 * a call that fails would also end the transfers that share its connection.
 */
export async function probeSource(
  run: Run,
  connect: (signal: AbortSignal) => Promise<Source>,
): Promise<never> {
  const { log, clock, signal } = run;
  const untilDue = async (): Promise<void> => {
    do {
      await clock.sleep(LOOK_MS, signal);
      signal.throwIfAborted();
    } while (Math.abs(clock.now() - (log.note.lastRead?.atMs ?? 0)) < UNREAD_MS);
  };
  for (;;) {
    await untilDue();
    const connection = new AbortController();
    using _ending = onAbort(signal, () => connection.abort(signal.reason));
    try {
      const source = await connect(connection.signal);
      while (isDeepStrictEqual(source.id, run.source.id)) {
        const revision = await source.revision();
        await log.write({}, { lastRead: { atMs: clock.now(), revision } });
        await untilDue();
      }
    } catch (error) {
      // The note then shows that the source is silent, and the run reports its own problems.
      if (!(error instanceof MirrorProblem)) {
        throw error;
      }
    } finally {
      connection.abort();
    }
  }
}
