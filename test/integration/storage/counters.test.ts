import { randomBytes } from "node:crypto";
import { rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FULL_VOLUME_EVENTS } from "../../../src/storage/space/full-volume.ts";
import type { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../../../src/model/format-versions.ts";
import { CONF_STATE, MEMBER_BOOK, NOTHING } from "../../compliance/storage.ts";
import { eventually } from "../../support/eventually.ts";
import {
  filesIn,
  get,
  open,
  openMember,
  put,
  putAll,
  rowOf,
  VALUE_BYTES,
  VALUES_PER_FILE,
} from "../../support/value-store.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const VALUE = randomBytes(VALUE_BYTES);

let folder: string;

beforeEach(async () => {
  folder = await createTempFolder("raft-counters-");
});

afterEach(() => rm(folder, { recursive: true, force: true }));

function keysOf(prefix: string, files: number): readonly string[] {
  return Array.from({ length: files * VALUES_PER_FILE }, (_, at) => `${prefix}/${at}`);
}

function hasValues(storage: RocksDbStorage, keys: readonly string[]): boolean {
  return keys.every((key) => get(storage, key).equals(rowOf(VALUE)));
}

describe("the counters of an old store", () => {
  it("make it ask for a restart once RocksDB's manifest takes half of the margin", async () => {
    const warnings: string[] = [];
    const storage = await open(folder, { warnings });
    const manifest = join(folder, "MANIFEST-999999");
    await writeFile(manifest, "");
    await truncate(manifest, storage.space().marginBytes / 2);
    await eventually(() => {
      storage.space();
      expect(warnings).toEqual([FULL_VOLUME_EVENTS.manifestLarge]);
    });
    await storage.close();
  });

  it.each([999_999, 2 ** 31 - 1, 2 ** 32 - 2])(
    "let it collect value files on both sides of number %i, also after a restart",
    async (limit) => {
      await writeFile(join(folder, `${limit - 2}.values`), "");
      const [overwritten, kept] = [keysOf("overwritten", 2), keysOf("kept", 2)];
      const storage = await openMember(folder);
      await putAll(storage, { keys: [...overwritten, ...kept], value: VALUE });
      const [first, second] = [`${limit - 1}.values`, `${limit}.values`];
      expect(await filesIn(folder)).toEqual(expect.arrayContaining([first, second]));
      await storage.close();

      const again = await open(folder);
      const view = again.stateView();
      await putAll(again, { keys: overwritten, value: VALUE });
      await again.compact(again.lastIndex());
      view.close();
      while ((await filesIn(folder)).some((name) => name === first || name === second)) {
        await again.reclaim();
      }

      expect(await filesIn(folder)).toHaveLength(4);
      expect(hasValues(again, [...overwritten, ...kept])).toBe(true);
      await again.close();
    },
  );

  it.each([
    { index: 2 ** 31 - 2, generation: 2 ** 16 },
    { index: 2 ** 32 - 2, generation: 2 ** 31 },
    { index: 2 ** 53 - 8, generation: 2 ** 32 - 3 },
  ])(
    "let it pass index and term $index in generation $generation",
    async ({ index, generation }) => {
      const storage = await openMember(folder);
      const metadata = { index, term: 1, confState: CONF_STATE };
      const memberBook = { ...MEMBER_BOOK, formatVersion: FORMAT_VERSION_VALUE_FILES };
      const hardState = { term: index + 3, vote: 1, commit: index };
      await storage.writeBatch({
        ...NOTHING,
        hardState,
        snapshot: { metadata, memberBook, generation },
      });
      const keys = ["a", "b", "c", "d"];
      for (const key of keys) {
        await put(storage, { key, value: VALUE });
      }
      await storage.compact(index + 1);
      await storage.close();

      const again = await open(folder);
      expect(again.initialState().hardState).toEqual({ ...hardState, commit: index + 4 });
      expect(again.entries(index + 2, index + 5, MIB)).toMatchObject({
        entries: [2, 3, 4].map((step) => ({ index: index + step })),
      });
      expect(hasValues(again, keys)).toBe(true);
      expect((await again.stage()).generation).toBe(generation + 1);
      await again.close();
    },
  );
});
