import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkFilesForRestart } from "../../../src/storage/checks/restart-check.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { get, open, openMember, put, rowOf, VALUE_BYTES } from "../../support/value-store.ts";

const COMPILED = new URL(
  "../../../node_modules/rocksdb/build/Release/rocksdb.node",
  import.meta.url,
);
/** The manifest records the first and the last key of each file, so a long key makes it grow. */
const KEY = "k".repeat(256 * 1024);

it.skipIf(!existsSync(COMPILED))(
  "limits RocksDB's manifest (needs npm run build:rocksdb, as in the shard processors-x64)",
  async () => {
    const folder = await createTempFolder("raft-manifest-");
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const storage = await openMember(folder, false);
    const value = randomBytes(VALUE_BYTES);
    const sizes = new Map<string, number>();
    for (let writes = 0; writes < 2000 && sizes.size < 4; writes += 1) {
      await put(storage, { key: KEY, value });
      for (const name of readdirSync(folder).filter((one) => one.startsWith("MANIFEST-"))) {
        sizes.set(name, statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0);
      }
    }
    await checkFilesForRestart(folder);
    await storage.close();

    expect(sizes.size).toBeGreaterThanOrEqual(4);
    expect(Math.max(...sizes.values())).toBeLessThan(8 * MIB);
    const again = await open(folder, { hasValueFiles: false });
    expect(get(again, KEY).equals(rowOf(value))).toBe(true);
    await again.close();
  },
);
