import { describe, expect, it } from "vitest";
import { createChecksService } from "../../../../src/api/services/checks-service.ts";
import { raft } from "../../../../src/gen/proto.js";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { callUnary } from "../../../support/service-fakes.ts";

describe("StartScrub", () => {
  it.each(["the scrub ends", "half a second has passed"])("responds when %s", async (event) => {
    const clock = new ManualClock();
    let endScrub = (): void => undefined;
    const integrity = {
      startScrub: () => undefined,
      startComparison: () => undefined,
      whenScrubEnds: () => new Promise<void>((resolve) => (endScrub = resolve)),
    };
    const request = raft.v1.StartCheckRequest.encode({ id: "a" }).finish();
    const response = callUnary(createChecksService({ integrity, clock }), "StartScrub", request);
    await yieldToIo();
    clock.advance(499);
    expect(await Promise.race([response, yieldToIo().then(() => "waits")])).toBe("waits");

    if (event === "the scrub ends") {
      endScrub();
    } else {
      clock.advance(1);
    }

    expect(await response).toHaveLength(0);
  });
});
