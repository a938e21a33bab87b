import { COPIED_REVISION_MAX, type CopiedChange, type KeyspaceFacts } from "../model/keyspaces.ts";
import { STORED_OVERHEAD_BYTES } from "../state-machine/kv/counting/stored-bytes.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { bytesOf } from "./entries.ts";
import { checkIdentity, describeGate } from "./fences.ts";
import { mirrorPlanOf } from "./plans.ts";
import { hasReason, MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";
import { copiedRevision, stopAtFork } from "./forks.ts";

const COMPACTIONS_IN_A_ROW_MAX = 5;

/** Reads the source's revision, and checks that the copy can still belong to this source. */
export async function sourceRevision(run: Run): Promise<number> {
  const { source, log, observer } = run;
  const revision = await source.revision();
  const copied = Math.max(copiedRevision(log.note), log.note.landmark?.revision ?? 0);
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

/**
 * Checks that everything that has been read so far is from the tenant that the mirror moves. Reads
 * find a tenant by its name, which another team can get at any moment.
 */
export async function checkSameTenant({ source, facts }: Run): Promise<void> {
  const plan = mirrorPlanOf(facts.gate);
  const seen = plan?.sourceIdentity === undefined ? undefined : await describeGate(source.control);
  if (plan !== null && seen !== undefined) {
    checkIdentity(plan, seen);
  }
}

/** Returns what the changes add to the target's size, counted as for a tenant's limit. */
export function storedBytesOf(changes: readonly CopiedChange[], { space }: KeyspaceFacts): number {
  return changes.reduce((sum, one) => sum + space.length + bytesOf(one) + STORED_OVERHEAD_BYTES, 0);
}

/**
 * Reads all records of the source in key order, and can continue at a later revision. It keeps to
 * the rate limit, notes its progress, and stops as soon as the records exceed the storage limit of
 * the target's tenant.
 */
export class SourceReader {
  /** The last key that has been read. */
  after: Uint8Array | undefined;
  isDone = false;
  readonly #run: Run;
  readonly #verb: string;
  #total: number | null = null;
  #keys = 0;
  #bytes = 0;
  #failures = 0;

  constructor(run: Run, verb: string) {
    this.#run = run;
    this.#verb = verb;
  }

  /**
   * Yields the next pages, and ends early if the revision has been compacted.
   *
   * @throws MirrorProblem if that has happened several times without a page in between.
   */
  async *pagesUntilCompacted(
    revision: number,
  ): AsyncGenerator<readonly CopiedChange[], void, void> {
    const { source, clock, signal, bytesPerSecond } = this.#run;
    try {
      this.#total ??= await source.count(revision);
      let sinceMs = clock.now();
      for await (const page of source.pages(revision, this.after)) {
        const bytes = this.#count(page);
        const earlyMs = (1000 * bytes) / bytesPerSecond - Math.max(0, clock.now() - sinceMs);
        // The pause comes first, because the caller may not ask for another page.
        if (earlyMs > 0) {
          await clock.sleep(earlyMs, signal);
        }
        sinceMs = clock.now();
        yield page;
      }
      this.isDone = true;
    } catch (error) {
      this.#failures += 1;
      if (!hasReason(error, "SourceCompacted") || this.#failures === COMPACTIONS_IN_A_ROW_MAX) {
        throw error;
      }
    }
  }

  /** Notes the progress, and returns the bytes of the page. */
  #count(page: readonly CopiedChange[]): number {
    const { log, facts } = this.#run;
    const bytes = storedBytesOf(page, facts);
    this.after = page.at(-1)?.key ?? this.after;
    this.#failures = 0;
    this.#keys += page.length;
    this.#bytes += bytes;
    const [keys, size] = [this.#keys, bytesText(this.#bytes)];
    const total = Math.max(keys, this.#total ?? 0);
    if (facts.limitBytes > 0 && this.#bytes > facts.limitBytes) {
      throw new MirrorProblem(
        "TargetTooSmall",
        `the first ${keys} of the source's ${total} keys take ${size}, but the tenant's spec.limits.storage is ${bytesText(facts.limitBytes)}`,
      );
    }
    log.update({ detail: `${this.#verb} ${keys} of ${total} keys (${size})` });
    return bytes;
  }
}
