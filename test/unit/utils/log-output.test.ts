import { expect, it, onTestFinished, vi } from "vitest";
import { LogOutput } from "../../../src/utils/log-output.ts";

it("says how many lines it has dropped while the log could not be written", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  let isFull = true;
  const output = new LogOutput((bytes) => {
    if (isFull) {
      return null;
    }
    lines.push(Buffer.from(bytes).toString());
    return bytes.length;
  });
  for (let at = 0; at < 1030; at += 1) {
    output.write("x".repeat(1024));
  }

  isFull = false;
  vi.advanceTimersByTime(1000);

  expect(lines.slice(1024)).toEqual([expect.stringContaining('"count":6')]);
});
