import type { KeyValue } from "../model/key-value.ts";
import { compareBytes, toByteString } from "../state-machine/bytes.ts";
import { isCopiedRow } from "../state-machine/kv/auth/auth-rows.ts";
import { groupsOf } from "./entries.ts";
import type { Run } from "./run.ts";
import { sourceRevision } from "./source-reads.ts";
import { rowsDuring, type Span } from "./tenant-gates.ts";

/**
 * Makes the users, roles and tenants of a whole cluster equal to those of its source. `span` names
 * the revisions through which the keys may pass before the next call. By default, they stay at the
 * mirror's position.
 */
export async function alignUsers(run: Run, span?: Span): Promise<void> {
  const { source, target, log, facts } = run;
  if (!facts.gate.copiesUsers) {
    return;
  }
  const position = log.note.position ?? 0;
  const [originals, copies] = await Promise.all([source.users(), target.users()]);
  const wanted = byKey(
    rowsDuring(span ?? { from: position, through: position }, originals, copies),
  );
  const present = byKey(copies);
  const removed = [...present].flatMap(([name, { key }]) =>
    wanted.has(name) ? [] : [{ key, value: new Uint8Array(0) }],
  );
  const changed = [...wanted].flatMap(([name, row]) => {
    const copy = present.get(name);
    return copy !== undefined && compareBytes(copy.value, row.value) === 0 ? [] : [row];
  });
  // Users sort before roles and tenants. In this order, no user ever lacks what it refers to.
  const rows = [...changed.toReversed(), ...removed];
  if (rows.length > 0) {
    // A source that has just been set back has older users, too.
    await sourceRevision(run);
  }
  const sizeOf = ({ key, value }: KeyValue): number => key.length + value.length;
  for (const users of groupsOf(rows, { ...facts, sizeOf })) {
    await log.write({ users });
  }
}

function byKey(rows: readonly KeyValue[]): ReadonlyMap<string, KeyValue> {
  const copied = rows.filter(({ key }) => isCopiedRow(key));
  return new Map(copied.map((row) => [toByteString(row.key), row]));
}
