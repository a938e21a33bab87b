import { Buffer } from "node:buffer";
import type { CopiedChange, CopiedRecord } from "../model/keyspaces.ts";
import { compareBytes } from "../state-machine/bytes.ts";

type Pages = AsyncIterable<readonly CopiedChange[]>;

const KEY_SHOWN_BYTES = 200;
const CHANGES_MAX = 1000;

export function keyText(key: Uint8Array): string {
  return JSON.stringify(Buffer.from(key.subarray(0, KEY_SHOWN_BYTES)).toString());
}

/** A key whose record differs between the source and the target. One of the two may be missing. */
export interface Difference {
  readonly key: Uint8Array;
  readonly original: CopiedChange | null;
  /** The copy has no value here, which would keep its whole page in memory. */
  readonly copy: Omit<CopiedRecord, "value"> | null;
}

interface Rules {
  /** Unless this is set, a copied record may have a higher mod revision than its original. */
  readonly isExact: boolean;
  /** If this returns false after the source's last page, the target's later keys are ignored. */
  readonly isSourceWhole?: () => boolean;
}

/**
 * Compares two lists in key order. All differences in a page of the source are yielded before the
 * next page is read.
 */
export async function* differences(
  { source, target }: { readonly source: Pages; readonly target: Pages },
  { isExact, isSourceWhole = () => true }: Rules,
): AsyncGenerator<readonly [Difference, ...Difference[]], void, void> {
  const [wanted, present] = [new Cursor(source), new Cursor(target)];
  let found: Difference[] = [];
  for (let hasEnded = false; ;) {
    const [first] = found;
    if (first !== undefined && (found.length >= CHANGES_MAX || wanted.needsPage || hasEnded)) {
      yield [first, ...found.slice(1)];
      found = [];
    }
    if (hasEnded) {
      return;
    }
    if (wanted.needsPage || present.needsPage) {
      await Promise.all([wanted.read(), present.read()]);
    }
    const [original, copy] = [wanted.head, present.head];
    if (
      copy !== null &&
      (original === null ? isSourceWhole() : compareBytes(copy.key, original.key) < 0)
    ) {
      // The key is copied, because it would otherwise keep its whole page in memory.
      found.push({ key: new Uint8Array(copy.key), original: null, copy: headOf(copy) });
      present.advance();
    } else if (original === null) {
      hasEnded = true;
    } else {
      const hasKey = copy !== null && compareBytes(copy.key, original.key) === 0;
      if (!hasKey || !isCopy(copy, original, isExact)) {
        found.push({ key: original.key, original, copy: hasKey ? headOf(copy) : null });
      }
      wanted.advance();
      if (hasKey) {
        present.advance();
      }
    }
  }
}

function headOf({ record }: CopiedChange): Difference["copy"] {
  return (
    record && {
      createRevision: record.createRevision,
      version: record.version,
      lease: record.lease,
    }
  );
}

export function isCopy(copy: CopiedChange, original: CopiedChange, isExact: boolean): boolean {
  const [left, right] = [copy.record, original.record];
  return (
    left !== null &&
    right !== null &&
    (isExact ? copy.revision === original.revision : copy.revision >= original.revision) &&
    left.createRevision === right.createRevision &&
    left.version === right.version &&
    left.lease === right.lease &&
    Buffer.compare(left.value, right.value) === 0
  );
}

class Cursor {
  readonly #pages: AsyncIterator<readonly CopiedChange[]>;
  /** The current page, or null after the last one. */
  #page: readonly CopiedChange[] | null = [];
  #at = 0;

  constructor(pages: Pages) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  get head(): CopiedChange | null {
    return this.#page?.[this.#at] ?? null;
  }

  get needsPage(): boolean {
    return this.#page !== null && this.#at >= this.#page.length;
  }

  advance(): void {
    this.#at += 1;
  }

  async read(): Promise<void> {
    while (this.needsPage) {
      const next = await this.#pages.next();
      this.#page = next.done === true ? null : next.value;
      this.#at = 0;
    }
  }
}
