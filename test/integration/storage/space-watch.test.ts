import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { SpaceWatch } from "../../../src/storage/space/space-watch.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { describeInPrivateSystem, mountForTest } from "../../support/private-system.ts";
import { createTestFolder } from "../../support/test-folder.ts";

/** A volume of this size has a margin of 16 MiB, and a placeholder file of 8 MiB. */
const VOLUME_BYTES = 64 * MIB;

// On a shared file system, other tests would change the free space.
describeInPrivateSystem("the free space", import.meta.url, () => {
  it.each([
    { file: "store/new", mib: 1, usedMib: 0, afterMs: 4900, isNoticed: false },
    { file: "store/new", mib: 1, usedMib: 0, afterMs: 5100, isNoticed: true },
    { file: "store/new", mib: 1, usedMib: 40, afterMs: 600, isNoticed: true },
    { file: "store/new", mib: 3, usedMib: 0, afterMs: 600, isNoticed: true },
    { file: "of-another-program", mib: 45, usedMib: 0, afterMs: 600, isNoticed: true },
  ])(
    "beside $usedMib MiB, $file with $mib MiB is noticed after $afterMs ms: $isNoticed",
    async ({ file, mib, usedMib, afterMs, isNoticed }) => {
      using now = vi.spyOn(performance, "now").mockReturnValue(0);
      const folder = await createTestFolder("raft-space-watch-");
      mountForTest(["-t", "tmpfs", "-o", `size=${VOLUME_BYTES}`, "none"], folder);
      const path = join(folder, "store");
      mkdirSync(path);
      writeFileSync(join(path, "old"), Buffer.alloc(usedMib * MIB));
      const watch = await SpaceWatch.start(
        { path, diskBytesMax: Infinity, claimBytes: null },
        { logger: SILENT_LOGGER },
      );
      // The first of these creates the placeholder file, and the second measures it.
      await watch.refresh();
      await watch.refresh();
      writeFileSync(join(folder, file), Buffer.alloc(mib * MIB));

      now.mockReturnValue(afterMs);
      // Asking starts a measurement if one is due, and closing waits for it.
      const before = watch.space.freeBytes;
      await watch.close();

      expect(before - watch.space.freeBytes).toBe(isNoticed ? mib * MIB : 0);
    },
  );

  it("follows a volume that grows while it is in use", async () => {
    const path = await createTestFolder("raft-space-watch-");
    mountForTest(["-t", "tmpfs", "-o", `size=${VOLUME_BYTES}`, "none"], path);
    const watch = await SpaceWatch.start(
      { path, diskBytesMax: Infinity, claimBytes: VOLUME_BYTES },
      { logger: SILENT_LOGGER },
    );

    execFileSync("mount", ["-o", `remount,size=${512 * MIB}`, path]);
    watch.claim(512 * MIB);
    await watch.refresh();
    await watch.close();

    expect(watch.space).toMatchObject({ volumeBytes: 512 * MIB, marginBytes: 64 * MIB });
  });
});
