import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { type MockInstance, onTestFinished, vi } from "vitest";

/**
 * Records the calls of a function of `node:fs`, which still does its work, until the test ends.
 * Unlike `vi.mock`, this also reaches modules that an earlier test file has imported.
 */
export function spyOnFs(name: "readSync" | "writeFileSync"): MockInstance {
  const spy = vi.spyOn(fs, name);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  return spy;
}
