import { Histogram, Registry } from "prom-client";
import { expect, it } from "vitest";
import { BatchedHistogram } from "../../../src/utils/batched-histogram.ts";

it("exports the same text as a plain histogram, whenever it is read", async () => {
  const [plain, batched] = [new Registry(), new Registry()];
  const settings = { name: "seconds", help: "Time", labelNames: ["method"], buckets: [1, 50] };
  const expected = new Histogram({ ...settings, registers: [plain] }).labels({ method: "Put" });
  const observe = new BatchedHistogram({ ...settings, registers: [batched] }).observer({
    method: "Put",
  });

  for (const count of [0, 1, 128, 300, 0]) {
    for (let value = 0; value < count; value += 1) {
      expected.observe(value);
      observe(value);
    }
    expect(await batched.metrics()).toBe(await plain.metrics());
  }
});
