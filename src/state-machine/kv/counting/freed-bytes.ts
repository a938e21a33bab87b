import type { KeyValueView } from "../../../model/key-value.ts";
import { changeKey, type ChangePosition, decodeChange } from "../rows/change-rows.ts";
import { replacedHead } from "../rows/record-rows.ts";
import { decodeHead } from "../rows/stored-record.ts";
import { STORED_OVERHEAD_BYTES } from "./stored-bytes.ts";

const STEP_CHANGES = 256;

/** Adds up what a compaction would free, in short steps from the compacted revision on. */
export class FreedBytes {
  readonly compacted: number;
  #next: ChangePosition;
  #bytes = 0;

  constructor(compacted: number) {
    this.compacted = compacted;
    this.#next = { revision: compacted + 1, sub: 0 };
  }

  /** The size of the records that the counted changes have overwritten or deleted. */
  get bytes(): number {
    return this.#bytes;
  }

  hasReached(revision: number): boolean {
    return this.#next.revision > revision;
  }

  countNext(view: KeyValueView, through: number): void {
    const end = { revision: through + 1, sub: 0 };
    const range = { start: changeKey(this.#next), end: changeKey(end), areHeadsEnough: true };
    const changes = view.scan({ ...range, limit: STEP_CHANGES }).map(decodeChange);
    for (const change of changes) {
      const head = replacedHead(view, change);
      if (head !== null) {
        this.#bytes += change.key.length + decodeHead(head).valueBytes + STORED_OVERHEAD_BYTES;
      }
    }
    const last = changes.at(-1);
    this.#next = last === undefined ? end : { revision: last.revision, sub: last.sub + 1 };
  }
}
