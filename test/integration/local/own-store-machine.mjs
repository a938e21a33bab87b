// A total that is kept in a file beside the node's store. Outside a node, it is kept in memory.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";

const option = process.argv.find((argument) => argument.startsWith("--data-dir="));
const path = option === undefined ? null : `${option.slice("--data-dir=".length)}/total.json`;

export function createStateMachine() {
  const isStored = path !== null && existsSync(path);
  let { total, index } = isStored ? JSON.parse(readFileSync(path, "utf8")) : { total: 0, index: 0 };
  let staged = 0;
  const store = (next) => {
    index = next;
    if (path !== null) {
      writeFileSync(`${path}.new`, JSON.stringify({ total, index }));
      renameSync(`${path}.new`, path);
    }
  };
  return {
    keepsOwnStore: true,
    apply: async (commands) =>
      commands.map(() => ({ kind: "applied", result: Buffer.from(String(++total)) })),
    query: async () => Buffer.from(String(total)),
    applied: store,
    appliedIndex: () => index,
    createSnapshot() {
      const chunks = [Buffer.alloc(0), Buffer.from(String(total))];
      return (async function* () {
        yield* chunks;
      })();
    },
    async applySnapshot(chunks) {
      const all = [];
      for await (const chunk of chunks) {
        all.push(Buffer.from(chunk).toString());
      }
      if (all.length !== 2) {
        throw new Error(`a snapshot has two chunks, found ${all.length}`);
      }
      staged = Number(all[1]);
    },
    installed(next) {
      total = staged;
      store(next);
    },
  };
}
