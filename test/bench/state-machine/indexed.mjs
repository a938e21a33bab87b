import { defineStateMachine, defineTable } from "../../../dist/define/index.js";

const TEAMS = 100;
const tables = {
  plain: defineTable("plain"),
  indexed: defineTable("indexed").indexed({
    byEmail: { on: ["email"], unique: true },
    byScore: { on: ["team", "score"] },
  }),
};

/** Each write changes the row's entries in both indexes, which is the worst case. */
function write(table, id, { rows, index, random }, note = "n".repeat(200)) {
  const [email, team] = [`${String(id)}-${String(index)}@example.org`, id % TEAMS];
  tables[table].put(rows, id, { email, team, score: random(), note });
}

// oxlint-disable-next-line import/no-default-export -- raft-node runs the default export
export default defineStateMachine({
  tables: [tables.indexed],
  commands: {
    /** @param {{ table: keyof typeof tables, from: number, count: number }} input */
    fill({ table, from, count }, context) {
      for (let id = from; id < from + count; id += 1) {
        write(table, id, context);
      }
    },
    /** @param {{ table: keyof typeof tables, id: number }} input */
    update: ({ table, id }, context) =>
      write(table, id, context, tables[table].get(context.rows, id)?.note),
    overwrite: ({ table, id }, context) => write(table, id, context),
  },
  queries: {
    page: ({ team, start }, { rows }) =>
      tables.indexed.byScore.page(rows, { where: { team }, start, limit: 20 }),
  },
});
