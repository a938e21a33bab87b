import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type ColumnMemory, RocksDb } from "../../../src/storage/rocksdb/rocksdb-binding.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { eventually } from "../../support/eventually.ts";
import { bytesOf } from "../../support/file-sizes.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const MEMORY: ColumnMemory = { memtableBytes: MIB, cacheBytes: MIB };
const VALUE_BYTES = 4000;
const ROWS = 8000;

let path: string;
let db: RocksDb;

beforeEach(async () => {
  path = await createTempFolder("compression-");
  db = await RocksDb.open({ path, columns: { default: MEMORY, log: MEMORY, state: MEMORY } });
});

afterEach(async () => {
  await db.close();
  await rm(path, { recursive: true, force: true });
});

it("compresses what neighbouring values of a few kilobytes have in common", async () => {
  const shared = randomBytes(VALUE_BYTES);
  for (let row = 0; row < ROWS; row += 1) {
    const key = Buffer.from(String(row).padStart(8, "0"));
    db.write([{ column: "state", key, value: shared }], { sync: false });
  }
  await eventually(() => expect(db.isSettling).toBe(false));

  const bytes = bytesOf(path, /\.sst$/);
  expect(bytes).toBeGreaterThan(MIB);
  expect(bytes).toBeLessThan((ROWS * VALUE_BYTES) / 2);
});
