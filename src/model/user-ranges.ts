/** Keys that a user may read or write. They are selected as in etcd's range request. */
export interface UserRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly read: boolean;
  readonly write: boolean;
}

type Uses = Pick<UserRange, "read" | "write">;

interface Span {
  readonly start: string;
  readonly end: string;
}

/** It sorts after every key, because a key's text has one character for each byte. */
const NO_END = "\u0100";

/** Returns true if `ranges` allow nothing that `bounds` do not allow. */
export function areRangesWithin(
  ranges: readonly UserRange[],
  bounds: readonly UserRange[],
): boolean {
  return compare(ranges, bounds).every(
    ({ one, other }) => (!one.read || other.read) && (!one.write || other.write),
  );
}

/** Returns ranges that allow exactly what both lists allow. */
export function commonRanges(
  first: readonly UserRange[],
  second: readonly UserRange[],
): readonly UserRange[] {
  return compare(first, second)
    .map(({ start, end, one, other }) => ({
      key: Buffer.from(start, "latin1"),
      rangeEnd: Buffer.from(end === NO_END ? "\0" : end, "latin1"),
      read: one.read && other.read,
      write: one.write && other.write,
    }))
    .filter(({ read, write }) => read || write);
}

/** Cuts the keys at every bound, and says what each list allows in each piece. */
function compare(
  first: readonly UserRange[],
  second: readonly UserRange[],
): readonly (Span & { readonly one: Uses; readonly other: Uses })[] {
  const [ones, others] = [first.map(spanOf), second.map(spanOf)];
  const cuts = [...new Set([...ones, ...others].flatMap(({ start, end }) => [start, end]))].sort();
  return cuts.slice(0, -1).map((start, at) => ({
    start,
    end: cuts[at + 1] ?? NO_END,
    one: usesAt(start, ones),
    other: usesAt(start, others),
  }));
}

function usesAt(key: string, spans: readonly (Span & Uses)[]): Uses {
  const around = spans.filter(({ start, end }) => start <= key && key < end);
  return { read: around.some(({ read }) => read), write: around.some(({ write }) => write) };
}

function spanOf({ key, rangeEnd, read, write }: UserRange): Span & Uses {
  const start = Buffer.from(key).toString("latin1");
  const end = Buffer.from(rangeEnd).toString("latin1") || `${start}\0`;
  return { start, end: end === "\0" ? NO_END : end, read, write };
}
