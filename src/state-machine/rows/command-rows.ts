import { type CallChecks, CHECKS } from "./checks.ts";
import type { DraftIndexes } from "./draft-indexes.ts";
import type { DraftRows } from "./draft-rows.ts";
import type { RowBounds, Rows } from "./types.ts";

/**
 * The rows as a command sees them. The methods deliberately need their `this`, as on older
 * releases: a command that detaches one must fail on all members of a mixed cluster alike.
 */
export class CommandRows implements Rows {
  readonly #draft: DraftRows;
  readonly #indexes: DraftIndexes;
  readonly #encode: (key: string, value: unknown) => Uint8Array;

  constructor(
    draft: DraftRows,
    parts: {
      readonly encode: (key: string, value: unknown) => Uint8Array;
      readonly checks: CallChecks;
      readonly indexes: DraftIndexes;
    },
  ) {
    this.#draft = draft;
    this.#encode = parts.encode;
    this.#indexes = parts.indexes;
    Object.defineProperty(this, CHECKS, { value: parts.checks });
  }

  get(key: string): unknown {
    return this.#draft.get(key);
  }

  *entries(bounds?: RowBounds): IterableIterator<[string, unknown]> {
    yield* this.#draft.entries(bounds);
  }

  put(key: string, value: unknown): void {
    const [stored, json] = [this.#draft.keyOf(key), this.#encode(key, value)];
    this.#indexes.beforeWrite(key, stored, json);
    this.#draft.putRaw(stored, json);
  }

  delete(key: string): void {
    const stored = this.#draft.keyOf(key);
    this.#indexes.beforeWrite(key, stored, null);
    this.#draft.deleteRaw(stored);
  }
}
