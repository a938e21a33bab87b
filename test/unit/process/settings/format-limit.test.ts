import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { FormatLimit } from "../../../../src/process/settings/format-limit.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

it("allows no new format while the stored limit is unreadable, until the operator calls", async () => {
  const dataDir = await createTestFolder("settings-");
  const logger = { info: vi.fn<() => void>(), warn: vi.fn<() => void>() };
  const open = (): FormatLimit =>
    new FormatLimit({ dataDir, maxFormatVersion: 0 }, { clock: new ManualClock(), logger });
  expect(open().version).toBe(0);
  mkdirSync(join(dataDir, "format-limit"));

  const limit = open();

  expect(limit.version).toBe(1);
  limit.set(0);
  expect(limit.version).toBe(0);
  await limit.close();
});
