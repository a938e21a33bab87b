import { COPIED_REVISION_MAX, type CopiedChange, type KeyspaceFacts } from "../model/keyspaces.ts";
import { STORED_OVERHEAD_BYTES } from "../state-machine/kv/counting/stored-bytes.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { bytesOf } from "./entries.ts";
import { MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";
import { stopAtFork } from "./forks.ts";

/** Reads the source's revision, and checks that the copy can still belong to this source. */
export async function sourceRevision(run: Run): Promise<number> {
  const { source, log, observer } = run;
  const revision = await source.revision();
  const copied = Math.max(log.note.position ?? 0, log.note.landmark?.revision ?? 0);
  if (revision < copied) {
    await stopAtFork(run, `its revision fell from ${copied} to ${revision}`);
  }
  if (revision > COPIED_REVISION_MAX) {
    throw new MirrorProblem(
      "SourceChanged",
      `the source is at revision ${revision}, but at most ${COPIED_REVISION_MAX} can be copied`,
    );
  }
  observer.sourceRevision(revision);
  return revision;
}

/** Returns what the changes add to the target's size, counted as for a tenant's limit. */
export function storedBytesOf(changes: readonly CopiedChange[], { space }: KeyspaceFacts): number {
  return changes.reduce((sum, one) => sum + space.length + bytesOf(one) + STORED_OVERHEAD_BYTES, 0);
}

/**
 * Reads all records of the source at one revision. It keeps to the rate limit, notes its progress,
 * and stops as soon as the records exceed the storage limit of the target's tenant.
 */
export async function* sourcePages(
  run: Run,
  { revision, verb }: { readonly revision: number; readonly verb: string },
): AsyncGenerator<readonly CopiedChange[], void, void> {
  const { source, log, clock, signal, facts } = run;
  const total = await source.count(revision);
  let [keys, bytes, sinceMs] = [0, 0, clock.now()];
  for await (const page of source.pages(revision)) {
    const pageBytes = storedBytesOf(page, facts);
    keys += page.length;
    bytes += pageBytes;
    if (facts.limitBytes > 0 && bytes > facts.limitBytes) {
      throw new MirrorProblem(
        "TargetTooSmall",
        `the first ${keys} of the source's ${total} keys take ${bytesText(bytes)}, but the tenant's spec.limits.storage is ${bytesText(facts.limitBytes)}`,
      );
    }
    log.update({
      detail: `${verb} ${keys} of ${Math.max(keys, total)} keys (${bytesText(bytes)})`,
    });
    yield page;
    const earlyMs = (1000 * pageBytes) / run.bytesPerSecond - Math.max(0, clock.now() - sinceMs);
    if (earlyMs > 0) {
      await clock.sleep(earlyMs, signal);
    }
    sinceMs = clock.now();
  }
}
