/**
 * Checks that RocksDB limits its manifest. Only the RocksDB that this project compiles does so,
 * which is why this is a step of this suite and not an integration test.
 */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { checkFilesForRestart } from "../../../src/storage/checks/restart-check.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { fileSizes } from "../../support/file-sizes.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { get, open, openMember, put, rowOf, VALUE_BYTES } from "../../support/value-store.ts";

/** The manifest records the first and the last key of each file, so a long key makes it grow. */
const KEY = "k".repeat(256 * 1024);
const MANIFESTS = 4;

const folder = await createTempFolder("raft-manifest-");
try {
  const storage = await openMember(folder, false);
  const value = randomBytes(VALUE_BYTES);
  const sizes = new Map<string, number>();
  for (let writes = 0; writes < 2000 && sizes.size < MANIFESTS; writes += 1) {
    await put(storage, { key: KEY, value });
    for (const [name, size] of fileSizes(folder, /^MANIFEST-/)) {
      sizes.set(name, size);
    }
  }
  await checkFilesForRestart(folder);
  await storage.close();

  const largest = Math.max(...sizes.values());
  assert.ok(sizes.size >= MANIFESTS, `RocksDB began only ${sizes.size} manifests`);
  assert.ok(largest < 8 * MIB, `a manifest grew to ${largest} bytes`);
  const again = await open(folder, { hasValueFiles: false });
  assert.ok(get(again, KEY).equals(rowOf(value)), "the value changed when it was opened again");
  await again.close();
  console.log(`The largest of ${sizes.size} manifests had ${largest} bytes.`);
} finally {
  await rm(folder, { recursive: true, force: true });
}
