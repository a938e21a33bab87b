import type {
  KvCompare,
  KvDeleteRangeCommand,
  KvPutCommand,
} from "../../state-machine/kv/commands/operations.ts";

const EMPTY = new Uint8Array(0);

/** Compares a key's creation or modification revision. A key that does not exist has 0. */
export function hasRevision(key: Uint8Array, target: "create" | "mod", number: number): KvCompare {
  return { key, rangeEnd: EMPTY, result: "equal", operand: { target, number } };
}

/** Returns a put, which keeps the key's value if `value` is null. */
export function putWith(
  put: Pick<KvPutCommand, "key" | "lease"> & { readonly value: Uint8Array | null },
): KvPutCommand {
  const { key, lease, value } = put;
  const flags = { prevKv: false, ignoreValue: value === null, ignoreLease: false };
  return { type: "put", key, lease, value: value ?? EMPTY, ...flags };
}

export function deletionOf(key: Uint8Array): KvDeleteRangeCommand {
  return { type: "deleteRange", key, rangeEnd: EMPTY, prevKv: false };
}
