import type { KeyValueView } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { keyOfLeaseKey, leaseKeyBounds, leaseKeyKey } from "../rows/lease-rows.ts";
import type { KeyRanges } from "./key-ranges.ts";

/**
 * Whether all keys of a lease are among `keys`. It reads one row for each range that contains some,
 * however many keys the lease has. Keys whose deletion is still being written count, too.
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
