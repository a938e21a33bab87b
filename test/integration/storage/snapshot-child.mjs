/**
 * A process that receives a snapshot at index 100, and then kills itself:
 * `node snapshot-child.mjs LIBRARY PATH staged|installed ROWS`. Each row has 256 KiB.
 */
import { Buffer } from "node:buffer";
import process from "node:process";

const [library = "", path = "", until = "", rows = ""] = process.argv.slice(2);
const { RocksDbStorage } = await import(library);
const storage = await RocksDbStorage.open({
  path,
  persistIn: "worker",
  memoryBudgetBytes: 8 * 1024 * 1024,
  windowBytesMax: 0,
});
const stage = await storage.stage();
for (let row = 0; row < Number(rows); row += 1) {
  await stage.write([{ op: "put", key: Buffer.of(row), value: Buffer.alloc(256 * 1024, row) }]);
}
if (until === "installed") {
  const metadata = { index: 100, term: 1, confState: storage.initialState().confState };
  await storage.writeBatch({
    entries: [],
    hardState: null,
    snapshot: { metadata, memberBook: storage.memberBook(), generation: stage.generation },
    commitIndex: null,
    mustSync: true,
  });
}
process.kill(process.pid, "SIGKILL");
