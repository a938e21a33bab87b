import { expect, it } from "vitest";
import { UNREAD_MS, UnreadLimit } from "../../../src/grpc/unread-limit.ts";
import { DeadlineTimers } from "../../../src/utils/deadline.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";

it("disconnects only a client that has read nothing for the whole timeout", () => {
  const clock = new ManualClock();
  const timers = new DeadlineTimers({ stepMs: 20 }, { clock });
  const limit = new UnreadLimit({ timers, logger: SILENT_LOGGER });
  const closed: string[] = [];
  const [slow, , done] = ["slow", "stuck", "done"].map((peerName) => {
    const reader = { peerName, progress: 0, destroyConnection: () => void closed.push(peerName) };
    return { reader, watch: limit.watch(reader, "/s/m", UNREAD_MS) };
  });

  for (let second = 1; second <= 100; second += 1) {
    clock.advance(1000);
    slow!.reader.progress = Math.floor(second / 20);
    if (second === 12) {
      done!.watch[Symbol.dispose]();
    }
    expect(closed).toEqual(second < 30 ? [] : ["stuck"]);
  }
});
