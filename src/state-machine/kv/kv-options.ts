export interface KvStateMachineOptions {
  /** Maximum size of the records in one range; a larger range is rejected. Default 16 MiB. */
  readonly rangeBytesMax?: number;
  /**
   * Memory for recently written records, which saves reading a record that a put overwrites.
   * Default 8 MiB; 0 turns it off.
   */
  readonly cacheBytesMax?: number;
  /**
   * Called before each batch to decide whether to switch to the row layout that stores each value
   * only once (see `RECORD_IN_CHANGE`). The switch is permanent, and needs format version 7.
   * Default: never switch.
   */
  readonly mayStoreOnce?: () => boolean;
  /**
   * In the layout that stores each value once, values up to this size are still copied into the row
   * of the key's latest record. Default 512.
   */
  readonly latestValueBytesMax?: number;
}

const RANGE_BYTES_MAX = 16 * 1024 * 1024;
const CACHE_BYTES_MAX = 8 * 1024 * 1024;
/**
 * The default size up to which a value is stored both in the revision history and in the row of the
 * key's current record. Longer values are only in the history, so a list request that misses the
 * cache reads them one by one, which takes twice as long.
 */
const LATEST_VALUE_BYTES_MAX = 512;

/** @throws RangeError for a limit that is not an integer from 0. */
export function withDefaults(options: KvStateMachineOptions): Required<KvStateMachineOptions> {
  return {
    rangeBytesMax: checkBytes("rangeBytesMax", options.rangeBytesMax ?? RANGE_BYTES_MAX),
    cacheBytesMax: checkBytes("cacheBytesMax", options.cacheBytesMax ?? CACHE_BYTES_MAX),
    mayStoreOnce: options.mayStoreOnce ?? (() => false),
    latestValueBytesMax: options.latestValueBytesMax ?? LATEST_VALUE_BYTES_MAX,
  };
}

function checkBytes(name: string, value: number): number {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RangeError(`${name} must be an integer from 0, found ${value}`);
  }
  return value;
}
