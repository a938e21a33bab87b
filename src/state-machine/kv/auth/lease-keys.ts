import type { KeyValueView } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { keyOfLeaseKey, leaseKeyBounds, leaseKeyKey } from "../rows/lease-rows.ts";
import type { KeyRanges } from "./key-ranges.ts";

/**
 * Returns whether all keys attached to the lease with the serial number `number` are within `keys`.
 * It reads one database row for each range of `keys` that contains some of them, however many keys
 * the lease has. Keys that are deleted but whose rows have not been removed yet count too.
 */
export function areLeaseKeysAmong(
  keys: KeyRanges,
  { number }: { readonly number: number },
  view: KeyValueView,
): boolean {
  const { end } = leaseKeyBounds(number);
  let { start } = leaseKeyBounds(number);
  for (;;) {
    const [row] = view.scan({ start, end, limit: 1 });
    if (row === undefined) {
      return true;
    }
    const range = keys.around(toByteString(keyOfLeaseKey(row.key)));
    if (range === null || range.end === null) {
      return range !== null;
    }
    start = leaseKeyKey(number, fromByteString(range.end));
  }
}
