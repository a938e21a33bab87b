import { writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SpaceWatch } from "../../../src/storage/space/space-watch.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/** A volume of this size has a margin of 16 MiB. */
const VOLUME_BYTES = 64 * MIB;

let folder: string;

beforeEach(async () => {
  folder = await createTempFolder("raft-space-watch-");
});

afterEach(async () => {
  vi.restoreAllMocks();
  await rm(folder, { recursive: true });
});

it.each([
  { files: 10, usedMib: 0, afterMs: 600, isNoticed: true },
  { files: 600, usedMib: 0, afterMs: 2900, isNoticed: false },
  { files: 600, usedMib: 0, afterMs: 3100, isNoticed: true },
  { files: 2000, usedMib: 0, afterMs: 5100, isNoticed: true },
  { files: 600, usedMib: 50, afterMs: 600, isNoticed: true },
])(
  "beside $files files and $usedMib MiB, a new file is noticed after $afterMs ms: $isNoticed",
  async ({ files, usedMib, afterMs, isNoticed }) => {
    const now = vi.spyOn(performance, "now").mockReturnValue(0);
    for (let file = 0; file < files; file += 1) {
      writeFileSync(join(folder, `${file}`), Buffer.alloc(file === 0 ? usedMib * MIB : 0));
    }
    const watch = await SpaceWatch.start(
      { path: folder, diskBytesMax: VOLUME_BYTES, volumeBytes: VOLUME_BYTES, claimBytes: null },
      { logger: SILENT_LOGGER },
    );
    writeFileSync(join(folder, "new"), Buffer.alloc(MIB));

    now.mockReturnValue(afterMs);
    // Asking starts a measurement if one is due, and closing waits for it.
    const before = watch.space.usedBytes;
    await watch.close();

    expect(watch.space.usedBytes - before).toBe(isNoticed ? MIB : 0);
  },
);
