import type { KeyValueWrite } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { StateStage } from "../../types.ts";
import {
  type Compaction,
  decodeCompaction,
  encodeCompaction,
  NO_COMPACTION,
} from "../rows/compaction.ts";
import { COMPACTION_KEY, REVISION_KEY } from "../rows/layout.ts";
import { decodeRevision, encodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";

/**
 * Wraps a `StateStage` (the destination of a backup's rows), so that the restored state continues
 * at a later revision, with all earlier revisions compacted. Clients may have seen newer revisions
 * than the backup has. They would wait for those, or mistake old keys for new ones. Instead they
 * get the error for a compacted revision, and read again.
 */
export class LaterRevisionStage implements StateStage {
  readonly #stage: StateStage;
  #revision = FIRST_REVISION;
  #compaction: Compaction = NO_COMPACTION;

  constructor(stage: StateStage) {
    this.#stage = stage;
  }

  async write(writes: readonly KeyValueWrite[]): Promise<void> {
    await this.#stage.write(writes.filter((write) => !this.#holdBack(write)));
  }

  /**
   * Writes the revision, raised by `later`, and a compaction up to it. Call it after the last row.
   */
  async finish({ later }: { readonly later: number }): Promise<void> {
    const revision = this.#revision + later;
    // Only the compacted revision is set here. Background cleanup removes the history later, as
    // after any compaction.
    const compaction = { ...this.#compaction, revision };
    await this.#stage.write([
      { op: "put", key: REVISION_KEY, value: encodeRevision(revision) },
      { op: "put", key: COMPACTION_KEY, value: encodeCompaction(compaction) },
    ]);
  }

  /** Holds back the rows that `finish` writes, and returns true for them. */
  #holdBack(write: KeyValueWrite): boolean {
    if (write.op === "delete") {
      return false;
    }
    if (compareBytes(write.key, REVISION_KEY) === 0) {
      this.#revision = decodeRevision(write.value);
      return true;
    }
    if (compareBytes(write.key, COMPACTION_KEY) === 0) {
      this.#compaction = decodeCompaction(write.value);
      return true;
    }
    return false;
  }
}
