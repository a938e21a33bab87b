import { LOSS_MARK } from "../../../model/after-loss.ts";
import type { KeyValueWrite } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { StateStage } from "../../types.ts";
import {
  type Compaction,
  decodeCompaction,
  encodeCompaction,
  NO_COMPACTION,
} from "../rows/compaction.ts";
import {
  COMPACTION_KEY,
  LEASE_NUMBER_KEY,
  REVISION_KEY,
  TABLE_LEASES,
  TABLE_META,
} from "../rows/layout.ts";
import { decodeLeaseNumber, encodeLease, encodeLeaseNumber, leaseKey } from "../rows/lease-rows.ts";
import { decodeRevision, encodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";

const LOSS_MARK_KEY = leaseKey(LOSS_MARK.id);

/**
 * Wraps a `StateStage` (the destination of a backup's rows), so that the restored state continues
 * at a later revision, with all earlier revisions compacted. Clients may have seen newer revisions
 * than the backup has. They would wait for those, or mistake old keys for new ones. Instead they
 * get the error for a compacted revision, and read again. Their leases end too.
 */
export class LaterRevisionStage implements StateStage {
  readonly #stage: StateStage;
  #revision = FIRST_REVISION;
  #compaction: Compaction = NO_COMPACTION;
  #leaseNumber = 0;

  constructor(stage: StateStage) {
    this.#stage = stage;
  }

  async write(writes: readonly KeyValueWrite[]): Promise<void> {
    await this.#stage.write(writes.filter((write) => !this.#holdBack(write)));
  }

  /**
   * Completes the restore of a backup; call it after the backup's last row. It sets the restored
   * store's revision to the backup's revision plus `later`, and marks all earlier revisions as
   * compacted.
   */
  async finish({ later }: { readonly later: number }): Promise<void> {
    const revision = this.#revision + later;
    // Mark the restored store as compacted up to its new revision. The old history is not removed
    // here; background cleanup does that later, as after any compaction.
    const compaction = { ...this.#compaction, revision };
    await this.#stage.write([
      { op: "put", key: REVISION_KEY, value: encodeRevision(revision) },
      { op: "put", key: COMPACTION_KEY, value: encodeCompaction(compaction) },
      ...this.#leaseWrites(),
    ]);
  }

  /** A store that has never had a lease gets no loss mark, because its format may lack leases. */
  #leaseWrites(): readonly KeyValueWrite[] {
    if (this.#leaseNumber === 0) {
      return [];
    }
    const number = this.#leaseNumber + 1;
    return [
      { op: "put", key: LEASE_NUMBER_KEY, value: encodeLeaseNumber(number) },
      { op: "put", key: LOSS_MARK_KEY, value: encodeLease({ number, ttl: LOSS_MARK.ttl }) },
    ];
  }

  /** Returns true for a row of the backup that `finish` replaces, and remembers its value. */
  #holdBack(write: KeyValueWrite): boolean {
    const table = write.key[0];
    if (write.op === "delete" || (table !== TABLE_META && table !== TABLE_LEASES)) {
      return false;
    }
    if (compareBytes(write.key, REVISION_KEY) === 0) {
      this.#revision = decodeRevision(write.value);
      return true;
    }
    if (compareBytes(write.key, COMPACTION_KEY) === 0) {
      this.#compaction = decodeCompaction(write.value);
      // `finish` overwrites this row, but a `LargeValueStage` needs it before the records.
      return false;
    }
    if (compareBytes(write.key, LEASE_NUMBER_KEY) === 0) {
      this.#leaseNumber = decodeLeaseNumber(write.value);
      return true;
    }
    return compareBytes(write.key, LOSS_MARK_KEY) === 0;
  }
}
