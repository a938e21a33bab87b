import { expect, it, vi } from "vitest";
import { disconnectIfUnread, UnreadLimit } from "../../../src/grpc/unread-limit.ts";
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
    return { reader, watch: limit.watch(reader, "/s/m", "idle") };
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

it("logs a connection once when many of its responses time out together", () => {
  const clock = new ManualClock();
  const warn = vi.fn();
  const limit = new UnreadLimit({ timers: clock, logger: { ...SILENT_LOGGER, warn } });
  const disconnect = (peerName: string): void =>
    limit.disconnect({ peerName, progress: 0, destroyConnection: vi.fn() }, "/s/m", "watchMessage");

  ["a", "b", "a"].forEach(disconnect);
  clock.advance(1);
  disconnect("a");

  expect(warn.mock.calls).toEqual(
    ["a", "b", "a"].map((peer) => [
      "connection closed: its client did not read its answers",
      { path: "/s/m", peer, timeoutMs: 30_000 },
    ]),
  );
});

it("lets a client on a thin link finish a held response, but not one that reads a trickle", () => {
  const clock = new ManualClock();
  const [thin, trickle] = [0, 1].map(() => ({ takenBytes: 0, disconnectUnread: vi.fn() }));
  disconnectIfUnread(thin!, "heldResponse", clock);
  disconnectIfUnread(trickle!, "heldResponse", clock);

  for (let second = 1; second <= 90; second += 1) {
    thin!.takenBytes += 100_000;
    trickle!.takenBytes += 10_000;
    clock.advance(1000);
    expect(trickle!.disconnectUnread).toHaveBeenCalledTimes(second < 30 ? 0 : 1);
  }
  expect(thin!.disconnectUnread).not.toHaveBeenCalled();

  clock.advance(30_000);
  expect(thin!.disconnectUnread).toHaveBeenCalledExactlyOnceWith("heldResponse");
});
