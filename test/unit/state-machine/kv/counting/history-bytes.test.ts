import { expect, it } from "vitest";
import { HistoryBytes } from "../../../../../src/state-machine/kv/counting/history-bytes.ts";

it("frees the history after a jump of the revision in small steps", () => {
  const history = new HistoryBytes();
  for (let written = 1; written <= 10_000; written += 1) {
    history.add(1, { revision: 1e9 + written, compacted: 5 });
  }

  const left = history.after(1e9 + 6000);

  expect(left).toBeGreaterThanOrEqual(4000);
  expect(left).toBeLessThan(4040);
});
