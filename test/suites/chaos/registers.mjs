/** A row-based state machine whose commands are the requests of test/support/register-model.ts. */
export function apply({ kind, key, value, expected }, rows) {
  const before = rows.get(key) ?? null;
  switch (kind) {
    case "put":
      rows.put(key, value);
      return { kind: "done" };
    case "append":
      rows.put(key, `${before ?? ""}${value}`);
      return { kind: "done" };
    case "delete":
      rows.delete(key);
      return { kind: "done" };
    case "compareAndSwap":
      if (before === expected) {
        rows.put(key, value);
      }
      return { kind: "swapped", succeeded: before === expected };
    default:
      throw new Error(`there is no command ${kind}`);
  }
}

export function query(key, rows) {
  return { kind: "value", value: rows.get(key) ?? null };
}
