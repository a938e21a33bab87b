import { expect, it, vi } from "vitest";
import { openOnceUnlocked } from "../../../src/process/open-storage.ts";
import { StorageError } from "../../../src/storage/types.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";

it("gives up on a locked database after two minutes, however long an attempt takes", async () => {
  const clock = new ManualClock();
  const locked = new StorageError("another process has it open", { code: "LOCKED", path: "/data" });
  const open = vi.fn(() => {
    clock.advance(60_000);
    return Promise.reject(locked);
  });

  await expect(openOnceUnlocked(open, { clock, logger: SILENT_LOGGER })).rejects.toBe(locked);

  expect(open).toHaveBeenCalledTimes(2);
});
