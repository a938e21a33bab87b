/** Divides changes into copy entries that the target accepts. */
import type { CopiedChange, CopyContents } from "../model/keyspaces.ts";
import { keyText } from "./differences.ts";
import { MirrorProblem } from "./problems.ts";

/** An entry has few items, because the writes of a tenant's neighbours wait behind each one. */
const ENTRY_ITEMS = 500;
/**
 * An entry may be as large as a client's put, because only one is sent in each round trip. With 80
 * ms to the target or between its members, that allows up to 19 MB/s.
 */
const ENTRY_BYTES = 1536 * 1024;
/** The most that the metadata and the lease of one change add to a request. */
const ITEM_OVERHEAD_BYTES = 100;
/** The room that a request keeps for its note, its keyspace and its caller. */
const ENTRY_OVERHEAD_BYTES = 4096;

export interface ChangeEntry extends Pick<CopyContents, "changes" | "part"> {
  /** The last revision of the entry, or null if more changes of that revision follow. */
  readonly completes: number | null;
}

/** The target's clients could not write this key with its value either. */
export class OversizedValue extends MirrorProblem {
  readonly key: Uint8Array;

  constructor(key: Uint8Array, message: string) {
    super("TargetTooSmall", message);
    this.key = key;
  }
}

export function bytesOf({ key, record }: CopiedChange): number {
  return key.length + (record?.value.length ?? 0);
}

/** @throws OversizedValue if the target's clients could not write such a value either. */
export function checkSize(change: CopiedChange, requestBytesMax: number): void {
  if (bytesOf(change) > requestBytesMax) {
    throw new OversizedValue(
      change.key,
      `the key ${keyText(change.key)} has ${bytesOf(change)} bytes with its value, but the target's request limit is ${requestBytesMax}. Raise the limit, or delete or shrink that value`,
    );
  }
}

/** Groups leases or users, so that each group fits into one entry. */
export function* groupsOf<Item>(
  items: Iterable<Item>,
  limit: { readonly requestBytesMax: number; readonly sizeOf: (item: Item) => number },
): Generator<readonly Item[], void, void> {
  let group: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    const size = limit.sizeOf(item) + ITEM_OVERHEAD_BYTES;
    if (isFull(group.length, bytes + size, limit.requestBytesMax)) {
      yield group;
      [group, bytes] = [[], 0];
    }
    group.push(item);
    bytes += size;
  }
  if (group.length > 0) {
    yield group;
  }
}

/**
 * Groups changes that are sorted by revision. A revision is divided only if it is too large for one
 * entry, so that the target can nearly always be promoted when its source disappears.
 */
export function* entriesOf(
  changes: Iterable<CopiedChange>,
  requestBytesMax: number,
): Generator<ChangeEntry, void, void> {
  let waiting: CopiedChange[] = [];
  let bytes = 0;
  for (const change of changes) {
    checkSize(change, requestBytesMax);
    while (isFull(waiting.length, bytes + sentBytes(change), requestBytesMax)) {
      const complete = waiting.findLastIndex(({ revision }) => revision !== change.revision) + 1;
      const group = complete === 0 ? waiting : waiting.slice(0, complete);
      yield* partsOf(group, { isComplete: complete > 0, requestBytesMax });
      waiting = waiting.slice(group.length);
      bytes = waiting.reduce((sum, one) => sum + sentBytes(one), 0);
    }
    waiting.push(change);
    bytes += sentBytes(change);
  }
  yield* partsOf(waiting, { isComplete: true, requestBytesMax });
}

function sentBytes(change: CopiedChange): number {
  return bytesOf(change) + ITEM_OVERHEAD_BYTES;
}

function isFull(items: number, bytesWithNext: number, requestBytesMax: number): boolean {
  const bytesMax = Math.min(ENTRY_BYTES, requestBytesMax - ENTRY_OVERHEAD_BYTES);
  return items >= ENTRY_ITEMS || (items > 0 && bytesWithNext > bytesMax);
}

function* partsOf(
  changes: readonly CopiedChange[],
  {
    isComplete,
    requestBytesMax,
  }: { readonly isComplete: boolean; readonly requestBytesMax: number },
): Generator<ChangeEntry, void, void> {
  const last = changes.at(-1);
  if (last === undefined) {
    return;
  }
  const completes = isComplete ? last.revision : null;
  if (sentBytes(last) + ENTRY_OVERHEAD_BYTES <= requestBytesMax) {
    yield { changes, part: "whole", completes };
    return;
  }
  for (const part of ["head", "tail"] as const) {
    const half = (bytes: Uint8Array): Uint8Array => {
      const middle = Math.ceil(bytes.length / 2);
      return part === "head" ? bytes.subarray(0, middle) : bytes.subarray(middle);
    };
    const record = last.record && { ...last.record, value: half(last.record.value) };
    const change = { ...last, key: half(last.key), record };
    yield { changes: [change], part, completes: part === "tail" ? completes : null };
  }
}
