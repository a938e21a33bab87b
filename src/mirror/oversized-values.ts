import { bytesOf, OversizedValue } from "./entries.ts";
import type { Run } from "./run.ts";

/**
 * Returns true if the error is about a value that the source has since deleted or shrunk. Its
 * history still has the value, so the mirror can only get past it by comparing all keys.
 */
export async function isOutdatedOversize(run: Run, error: unknown): Promise<boolean> {
  if (!(error instanceof OversizedValue)) {
    return false;
  }
  const latest = await run.source.record(error.key, 0);
  return latest === null || bytesOf(latest) <= run.facts.requestBytesMax;
}
