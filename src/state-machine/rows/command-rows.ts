import type { DraftRows } from "./draft-rows.ts";
import { rowKey } from "./row-layout.ts";
import type { RowBounds, Rows } from "./types.ts";

/**
 * The rows as a command sees them. The methods deliberately need their `this`, as on older
 * releases: a command that detaches one must fail on all members of a mixed cluster alike.
 */
export class CommandRows implements Rows {
  readonly #draft: DraftRows;
  readonly #encode: (key: string, value: unknown) => Uint8Array;

  constructor(draft: DraftRows, encode: (key: string, value: unknown) => Uint8Array) {
    this.#draft = draft;
    this.#encode = encode;
  }

  get(key: string): unknown {
    return this.#draft.get(key);
  }

  *entries(bounds?: RowBounds): IterableIterator<[string, unknown]> {
    yield* this.#draft.entries(bounds);
  }

  put(key: string, value: unknown): void {
    this.#draft.putRaw(rowKey(key), this.#encode(key, value));
  }

  delete(key: string): void {
    this.#draft.deleteRaw(rowKey(key));
  }
}
