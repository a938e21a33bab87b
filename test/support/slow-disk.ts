import { type MockInstance, vi } from "vitest";
import { ValueFiles } from "../../src/storage/values/value-files.ts";

/**
 * Until mocks are restored, each read of a large value seems to take a second. Returns the reads
 * that go to other threads.
 */
export function slowDownDisk(): MockInstance<ValueFiles["readInBackground"]> {
  const now = performance.now.bind(performance);
  const reads = vi.spyOn(ValueFiles.prototype, "readInto");
  vi.spyOn(performance, "now").mockImplementation(() => now() + 1000 * reads.mock.calls.length);
  return vi.spyOn(ValueFiles.prototype, "readInBackground");
}
