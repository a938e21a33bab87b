import { Buffer } from "node:buffer";
import type { CopiedChange } from "../model/keyspaces.ts";
import { compareBytes } from "../state-machine/bytes.ts";

type Pages = AsyncIterable<readonly CopiedChange[]>;

const KEY_SHOWN_BYTES = 200;
const CHANGES_MAX = 1000;

export function keyText(key: Uint8Array): string {
  return JSON.stringify(Buffer.from(key.subarray(0, KEY_SHOWN_BYTES)).toString());
}

/**
 * Compares two lists in key order, and yields the changes that make the target equal to the source.
 * Deletions get the given revision. Unless `isExact` is set, a copied record may have a higher mod
 * revision than its original.
 */
export async function* differences(
  { source, target }: { readonly source: Pages; readonly target: Pages },
  { revision, isExact }: { readonly revision: number; readonly isExact: boolean },
): AsyncGenerator<readonly CopiedChange[], void, void> {
  const [wanted, present] = [new Cursor(source), new Cursor(target)];
  let changes: CopiedChange[] = [];
  for (;;) {
    if (changes.length >= CHANGES_MAX || (changes.length > 0 && wanted.needsPage)) {
      yield changes;
      changes = [];
    }
    if (wanted.needsPage || present.needsPage) {
      await Promise.all([wanted.read(), present.read()]);
    }
    const [original, copy] = [wanted.head, present.head];
    if (copy !== null && (original === null || compareBytes(copy.key, original.key) < 0)) {
      // The key is copied, because it would otherwise keep its whole page in memory.
      changes.push({ revision, key: new Uint8Array(copy.key), record: null });
      present.advance();
    } else if (original === null) {
      break;
    } else {
      const hasKey = copy !== null && compareBytes(copy.key, original.key) === 0;
      if (!hasKey || !isCopy(copy, original, isExact)) {
        changes.push(original);
      }
      wanted.advance();
      if (hasKey) {
        present.advance();
      }
    }
  }
  if (changes.length > 0) {
    yield changes;
  }
}

function isCopy(copy: CopiedChange, original: CopiedChange, isExact: boolean): boolean {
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
