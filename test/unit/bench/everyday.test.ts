import { describe, expect, it } from "vitest";
import { checkEvents } from "../../bench/cluster/everyday/load.ts";

describe("the everyday load", () => {
  it("accepts one event for each write", () => {
    expect(() => checkEvents("ours", { writes: 5, events: 5 })).not.toThrow();
  });

  it.each([4, 6])("fails if a store sends %i events for 5 writes", (events) => {
    expect(() => checkEvents("ours", { writes: 5, events })).toThrow(
      `ours has sent ${events} events for 5 writes`,
    );
  });
});
