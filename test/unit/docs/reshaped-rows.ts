import { defineStateMachine, defineTable, since } from "../../../src/index.ts";

// Version 1 stored only the name of a lock's holder.
type Holder = { name: string; takenAt: number | null };
const holders = defineTable<string | Holder>("holders");
const toHolder = (row: string | Holder): Holder =>
  typeof row === "string" ? { name: row, takenAt: null } : row;

export const locks = defineStateMachine({
  version: 2,
  commands: {
    take({ lock, name }: { lock: string; name: string }, { rows, now, version }) {
      holders.put(rows, lock, version < 2 ? name : { name, takenAt: now });
    },
    // Returns the key at which the next call continues, or null at the end.
    convert: since(2, (start: string, { rows }) => {
      let count = 0;
      for (const [lock, row] of holders.entries(rows, { start })) {
        if (++count > 1000) return lock;
        holders.put(rows, lock, toHolder(row));
      }
      return null;
    }),
  },
  queries: {
    holder: (lock: string, { rows }) => {
      const row = holders.get(rows, lock);
      return row === undefined ? null : toHolder(row).name;
    },
  },
});
