import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import type {
  PeerCall,
  PeerCallListener,
  PeerDialer,
  PeerTarget,
} from "../../../src/transport/peer-dialer.ts";
import { PeerLink } from "../../../src/transport/peer-link.ts";
import { Backoff } from "../../../src/utils/backoff.ts";
import {
  decodeFrame,
  decodeMessagesHello,
  encodeReceived,
} from "../../../src/transport/stream-codec.ts";
import { TransportError } from "../../../src/transport/transport-error.ts";
import { TransportMetrics } from "../../../src/transport/transport-metrics.ts";
import type { PeerMessage } from "../../../src/transport/types.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { heartbeat } from "../../compliance/transport.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { bytes, settle, text } from "../../support/node-harness.ts";

const SILENCE_MS = 1000;
const TICK_MS = 100;
const PEER = { nodeId: 2, address: "node-2:2380", storeId: "store-2" };
const VOLUMES = [
  {
    nodeId: 1,
    volumeBytes: 100,
    freeBytes: 9,
    marginBytes: 10,
    isShort: true,
    isSettling: false,
    lastIndex: 7,
  },
];

/** A call whose other end the test plays. */
class FakeCall implements PeerCall {
  remoteHost: string | null = null;
  readonly written: Uint8Array[] = [];
  readonly #taken: (() => void)[] = [];
  isCancelled = false;
  isEnded = false;
  isOutdated = (): boolean => false;
  readonly listener: PeerCallListener;

  constructor(listener: PeerCallListener) {
    this.listener = listener;
  }

  write(pieces: readonly Uint8Array[], written: () => void): void {
    this.written.push(Buffer.concat(pieces));
    this.#taken.push(written);
  }

  end(): void {
    this.isEnded = true;
  }

  cancel(): void {
    this.isCancelled = true;
  }

  /** The connection takes all that was written so far. */
  take(): void {
    for (const written of this.#taken.splice(0)) {
      written();
    }
  }

  /** Frames after the hello, as messages. */
  get frames(): ReturnType<typeof decodeFrame>[] {
    return this.written.slice(1).map((bytes) => decodeFrame(bytes));
  }

  accept(): void {
    this.take();
    this.listener.answered(encodeReceived(0));
  }

  fail(epoch: number | null = null, grpcCode = 14): void {
    this.listener.ended(
      new TransportError("the call failed", {
        code: "CALL_FAILED",
        grpcCode,
        reason: "because",
        epoch,
      }),
    );
  }
}

class FakeDialer implements PeerDialer {
  readonly calls: FakeCall[] = [];
  readonly addresses: string[] = [];
  readonly lastHosts: (string | null)[] = [];

  open({ address, lastHost = null }: PeerTarget, listener: PeerCallListener): PeerCall {
    this.addresses.push(address);
    this.lastHosts.push(lastHost);
    const call = new FakeCall(listener);
    this.calls.push(call);
    return call;
  }

  get last(): FakeCall {
    const call = this.calls.at(-1);
    if (call === undefined) {
      throw new Error("nothing was dialed");
    }
    return call;
  }
}

function createLink(
  options: {
    readonly queueMessagesMax?: number;
    readonly foundAt?: () => string | null;
    readonly silenceMs?: number;
  } = {},
) {
  const clock = new ManualClock();
  const dialer = new FakeDialer();
  const unreachable: number[] = [];
  const cutOffs: number[] = [];
  const refusals: (readonly [number, string])[] = [];
  const unsent: string[] = [];
  const lastHosts = new Map<number, string>();
  const registry = new Registry();
  let epoch = 0;
  const link = new PeerLink(
    {
      peer: PEER,
      queueMessagesMax: options.queueMessagesMax ?? 100,
      queueBytesMax: 8 * 1024 * 1024,
      silenceMaxMs: options.silenceMs ?? SILENCE_MS,
      pingIntervalMs: (options.silenceMs ?? SILENCE_MS) / 4,
      tickMs: TICK_MS,
    },
    {
      dialer,
      backoff: new Backoff({ baseMs: 50, maxMs: 2000 }, { random: () => 1 }),
      clock,
      metrics: new TransportMetrics({ registry }).ofPeer(2),
      logger: SILENT_LOGGER,
      createHello: () => {
        epoch += 1;
        return {
          clusterId: "c",
          from: { nodeId: 1, address: "node-1:2380", storeId: "store-1" },
          toNodeId: 2,
          toStoreId: "store-2",
          versions: { min: 1, max: 1 },
          epoch,
        };
      },
      foundAt: options.foundAt ?? (() => null),
      lastHosts,
      tightVolumes: () => VOLUMES,
      sawEpoch: (seen) => {
        epoch = Math.max(epoch, seen);
      },
      unreachable: (nodeId) => unreachable.push(nodeId),
      cutOff: () => cutOffs.push(clock.now()),
      unsent: ({ entries }) => unsent.push(...entries.map(({ data }) => text(data))),
      refused: (nodeId, reason) => refusals.push([nodeId, reason]),
    },
  );
  return { lastHosts, link, clock, dialer, registry, unreachable, cutOffs, refusals, unsent };
}

function append(index: number, bytes: number): PeerMessage {
  return {
    type: "append",
    from: 1,
    to: 2,
    term: 3,
    logTerm: 3,
    index,
    commit: 0,
    entries: [
      {
        type: "normal",
        term: 3,
        index: index + 1,
        data: new Uint8Array(bytes),
        context: new Uint8Array(0),
      },
    ],
  };
}

function propose(command: string): PeerMessage {
  return {
    type: "propose",
    from: 1,
    to: 2,
    term: 3,
    entries: [
      { type: "normal", term: 0, index: 0, data: bytes(command), context: new Uint8Array(0) },
    ],
  };
}

describe("the end of a peer's stream", () => {
  function endStream(afterMs: number): ReturnType<typeof createLink> {
    const parts = createLink();
    parts.dialer.last.accept();
    parts.clock.advance(afterMs);
    parts.dialer.last.fail();
    parts.clock.advance(0);
    return parts;
  }

  it("cuts the peer off as soon as one immediate attempt has failed, until a stream opens", () => {
    const { link, dialer, clock, cutOffs } = endStream(TICK_MS);
    expect([dialer.calls.length, link.isCutOff]).toEqual([2, false]);

    dialer.last.fail();
    clock.advance(49);
    expect([dialer.calls.length, link.isCutOff, cutOffs]).toEqual([2, true, [TICK_MS]]);

    clock.advance(1);
    dialer.last.accept();
    clock.advance(3 * TICK_MS);
    expect([link.isCutOff, cutOffs]).toEqual([false, [TICK_MS]]);
  });

  it("cuts the peer off after two ticks if the new connection neither opens nor fails", () => {
    const { clock, cutOffs } = endStream(TICK_MS);
    clock.advance(5 * TICK_MS);
    expect(cutOffs).toEqual([3 * TICK_MS]);
  });

  it("means nothing if the new stream opens in time, even after this node has redialed", () => {
    const { link, dialer, clock, cutOffs } = endStream(TICK_MS);
    link.redial();
    clock.advance(2 * TICK_MS - 1);
    dialer.last.accept();
    clock.advance(3 * TICK_MS);
    expect(cutOffs).toEqual([]);
  });

  it("is followed by a pause if the stream had only just opened", () => {
    expect(endStream(TICK_MS - 1).dialer.calls).toHaveLength(1);
  });
});

describe("the link to a peer", () => {
  it("moves to a stream with new credentials soon, without losing a message", async () => {
    // Even with a long election timeout, the link must not miss the short overlap of a rotation.
    const { link, clock, dialer, unsent, unreachable } = createLink({ silenceMs: 40_000 });
    const old = dialer.last;
    old.accept();
    old.isOutdated = () => true;
    clock.advance(SILENCE_MS / 2);
    link.send(propose("in between"));
    await settle();
    expect([old.isEnded, old.frames, dialer.calls.length]).toEqual([true, [], 1]);
    expect(link.isOutdated).toBe(true);

    old.listener.ended(null);
    dialer.last.accept();

    expect(link.isOutdated).toBe(false);
    expect(dialer.last.frames).toMatchObject([{ number: 1, messages: [{ type: "propose" }] }]);
    expect([unsent, unreachable]).toEqual([[], []]);
  });

  it("gives back each proposal that no connection has taken, and none that one has", async () => {
    const { link, clock, dialer, unsent } = createLink({ queueMessagesMax: 2 });
    dialer.last.accept();
    link.send(propose("given"));
    await settle();

    // The frame on its way fills what may be in flight.
    link.send(append(7, 600 * 1024));
    await settle();
    link.send(propose("waits"));
    link.send(propose("waits, too"));
    link.send(propose("too many"));
    await settle();
    expect(unsent).toEqual(["too many"]);

    dialer.last.fail();
    expect(unsent).toEqual(["too many", "waits", "waits, too"]);
    link.send(propose("not connected"));
    expect(unsent.at(-1)).toBe("not connected");

    clock.advance(100);
    link.send(propose("not accepted"));
    expect(unsent).toHaveLength(4);
    link.close();
    expect(unsent).toEqual(["too many", "waits", "waits, too", "not connected", "not accepted"]);
  });

  it("sends nothing but the hello before the peer has accepted, then what waited, in one frame", () => {
    const { link, dialer } = createLink();
    link.send(heartbeat(1, 2, 1));
    link.send(heartbeat(1, 2, 2));
    expect(dialer.last.written).toHaveLength(1);

    dialer.last.accept();

    expect(decodeMessagesHello(dialer.last.written[0]!)).toMatchObject({ toNodeId: 2, epoch: 1 });
    expect(dialer.last.frames).toEqual([
      { number: 1, messages: [heartbeat(1, 2, 1), heartbeat(1, 2, 2)], tightVolumes: VOLUMES },
    ]);
    link.close();
  });

  it("puts all that is sent in one iteration into one frame, and numbers frames consecutively", async () => {
    const { link, dialer } = createLink();
    dialer.last.accept();

    link.send(heartbeat(1, 2, 1));
    link.send(heartbeat(1, 2, 2));
    expect(dialer.last.frames).toEqual([]);
    await settle();
    link.send(heartbeat(1, 2, 3));
    await settle();

    expect(dialer.last.frames.map(({ number, messages }) => [number, messages.length])).toEqual([
      [1, 2],
      [2, 1],
    ]);
    link.close();
  });

  it("measures the round trip of the frame that the peer answers", async () => {
    const { link, dialer, clock, registry } = createLink();
    dialer.last.accept();
    const seconds = async (): Promise<readonly string[]> =>
      (await registry.getSingleMetricAsString("raft_peer_round_trip_seconds"))
        .split("\n")
        .filter((line) => /_(?:sum|count)\{/.test(line));
    expect(await seconds()).toEqual([]);

    link.send(heartbeat(1, 2, 1));
    await settle();
    clock.advance(20);
    link.send(heartbeat(1, 2, 2));
    await settle();
    clock.advance(5);
    dialer.last.listener.answered(encodeReceived(2));
    // No such frame was sent on this connection.
    dialer.last.listener.answered(encodeReceived(3));

    expect(await seconds()).toEqual([
      'raft_peer_round_trip_seconds_sum{peer="2"} 0.005',
      'raft_peer_round_trip_seconds_count{peer="2"} 1',
    ]);
    link.close();
  });

  it("lets control messages pass entries that wait, and keeps the order of each kind", async () => {
    const { link, dialer } = createLink();
    dialer.last.accept();
    for (let n = 0; n < 8; n++) {
      link.send(append(n, 200 * 1024));
    }
    await settle();
    const before = dialer.last.frames.length;
    expect(before).toBeLessThan(8);

    link.send(heartbeat(1, 2, 5));
    link.send(heartbeat(1, 2, 6));
    dialer.last.take();

    const next = dialer.last.frames[before];
    expect(next?.messages.slice(0, 2)).toEqual([heartbeat(1, 2, 5), heartbeat(1, 2, 6)]);
    for (let n = 0; n < 8; n++) {
      dialer.last.take();
    }
    const indexes = dialer.last.frames
      .flatMap(({ messages }) => messages)
      .flatMap((message) => (message.type === "append" ? [message.index] : []));
    expect(indexes).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    link.close();
  });

  it("gives the connection no more than half a megabyte and a frame before that has taken it", async () => {
    const { link, dialer } = createLink();
    dialer.last.accept();

    for (let n = 0; n < 20; n++) {
      link.send(append(n, 250 * 1024));
    }
    await settle();

    const bytes = dialer.last.written.reduce((sum, { length }) => sum + length, 0);
    expect(bytes).toBeLessThan(800 * 1024);
    link.close();
  });

  it("sends nothing a second time after it has lost the connection", async () => {
    const { link, clock, dialer, unreachable } = createLink();
    dialer.last.accept();
    link.send(heartbeat(1, 2, 1));
    await settle();
    for (let n = 0; n < 8; n++) {
      link.send(append(n, 300 * 1024));
    }
    await settle();

    dialer.last.fail();
    clock.advance(100);
    dialer.last.accept();
    await settle();

    expect(dialer.calls.length).toBe(2);
    expect(dialer.last.frames).toEqual([]);
    expect(unreachable).toEqual([2]);
    link.close();
  });

  it("opens each stream with a newer epoch, above what the peer says it has seen", () => {
    const { link, clock, dialer } = createLink();
    dialer.last.fail(41);
    clock.advance(100);

    expect(decodeMessagesHello(dialer.last.written[0]!).epoch).toBe(42);
    link.close();
  });

  it("tells of a peer that will never have it, and not of one that is only away or has seen a newer stream", () => {
    const { link, clock, dialer, refusals } = createLink();
    dialer.last.fail(null, 14);
    clock.advance(100);
    dialer.last.fail(7, 9);
    clock.advance(150);
    expect(refusals).toEqual([]);

    dialer.last.fail(null, 9);
    clock.advance(300);
    dialer.last.fail(null, 12);

    expect(refusals).toEqual([
      [2, "because"],
      [2, "because"],
    ]);
    link.close();
  });

  it("waits ever longer for a peer that is gone, two seconds at most, and anew after a sign of life", () => {
    const { link, clock, dialer } = createLink();
    const openedAtMs: number[] = [];
    for (let attempt = 0; attempt < 10; attempt++) {
      const { length } = dialer.calls;
      dialer.last.fail();
      const startMs = clock.now();
      while (dialer.calls.length === length) {
        clock.advance(1);
      }
      openedAtMs.push(clock.now() - startMs);
    }
    expect(openedAtMs.slice(0, 7)).toEqual([50, 100, 200, 400, 800, 1600, 2000]);
    expect(openedAtMs.at(-1)).toBe(2000);

    dialer.last.fail();
    link.retryNow();

    expect(dialer.calls).toHaveLength(12);
    link.close();
  });

  it("looks for the peer where it was said to be and at its address, alternately", () => {
    const { link, clock, dialer } = createLink({ foundAt: () => "10.0.0.7:2380" });
    for (let attempt = 0; attempt < 3; attempt++) {
      dialer.last.fail();
      clock.advance(200);
    }

    const [place, name] = ["10.0.0.7:2380", PEER.address];
    expect(dialer.addresses).toEqual([place, name, place, name]);
    dialer.last.accept();
    expect(link.reached).toEqual(PEER);
    link.close();
  });

  it("remembers where the peer has accepted it, until somebody else answers there", () => {
    const { link, clock, dialer } = createLink();
    dialer.last.remoteHost = "10.0.0.2";
    dialer.last.accept();
    expect(link.reached.address).toBe("10.0.0.2:2380");

    dialer.last.fail();
    clock.advance(50);
    expect(link.reached.address).toBe(PEER.address);
    dialer.last.fail();
    clock.advance(100);
    dialer.last.fail(null, 9);
    clock.advance(200);

    expect(dialer.addresses).toEqual(Array.from({ length: 4 }, () => PEER.address));
    expect(dialer.lastHosts).toEqual([null, "10.0.0.2", "10.0.0.2", null]);
    link.close();
  });

  it("leaves a dead address as soon as the peer calls from another one", () => {
    const { link, dialer, lastHosts } = createLink();
    const [first] = dialer.calls;

    link.retryNow();
    expect(dialer.calls).toHaveLength(1);
    lastHosts.set(PEER.nodeId, "10.0.0.3");
    link.retryNow();

    expect(first?.isCancelled).toBe(true);
    expect(dialer.lastHosts).toEqual([null, "10.0.0.3"]);
    link.close();
  });

  it("gives up a connection to where the peer was before, and loses no message by it", async () => {
    let place: string | null = null;
    const { link, dialer, unsent } = createLink({ foundAt: () => place });
    const { last: before } = dialer;
    link.send(propose("waits"));

    link.retryNow();
    expect(dialer.calls).toHaveLength(1);
    place = "10.0.0.7:2380";
    link.retryNow();

    expect(before.isCancelled).toBe(true);
    before.fail();
    expect(dialer.addresses).toEqual([PEER.address, place]);
    dialer.last.accept();
    await settle();
    expect(dialer.last.frames).toMatchObject([{ messages: [{ type: "propose" }] }]);
    expect(unsent).toEqual([]);
    expect(link.reached).toEqual({ ...PEER, address: place });

    place = "10.0.0.8:2380";
    link.retryNow();
    expect(dialer.last.isCancelled).toBe(false);
    link.close();
  });

  it("drops what is sent to a peer that is gone, and reports it once a tick", () => {
    const { link, clock, dialer, unreachable } = createLink();
    dialer.last.fail();
    expect(unreachable).toEqual([2]);

    for (let n = 0; n < 50; n++) {
      link.send(heartbeat(1, 2, n));
    }
    expect(unreachable).toEqual([2]);
    clock.advance(TICK_MS);

    expect(unreachable).toEqual([2, 2]);
    clock.advance(10 * TICK_MS);
    expect(unreachable).toEqual([2, 2]);
    link.close();
  });

  it("reports what goes beyond its queue and keeps what is in it", async () => {
    const { link, dialer, unreachable } = createLink({ queueMessagesMax: 3 });

    for (let n = 1; n <= 5; n++) {
      link.send(heartbeat(1, 2, n));
    }
    dialer.last.accept();
    await settle();

    expect(unreachable).toEqual([2]);
    expect(dialer.last.frames[0]?.messages).toEqual([1, 2, 3].map((n) => heartbeat(1, 2, n)));
    link.close();
  });

  it("gives a sign of life while it has nothing to say, and tells of tight volumes in it", () => {
    const { link, clock, dialer } = createLink();
    dialer.last.accept();

    clock.advance(SILENCE_MS / 4);

    expect(dialer.last.frames).toEqual([{ number: 1, messages: [], tightVolumes: VOLUMES }]);
    link.close();
  });

  it("gives a connection up on which nothing is heard, and tries another", () => {
    const { link, clock, dialer, unreachable } = createLink();
    dialer.last.accept();
    const [black] = dialer.calls;

    clock.advance(SILENCE_MS);

    expect(black?.isCancelled).toBe(true);
    expect(unreachable).toEqual([2]);
    clock.advance(100);
    expect(dialer.calls).toHaveLength(2);
    link.close();
  });

  it("gives a connection up that is not even made", () => {
    const { link, clock, dialer } = createLink();

    clock.advance(SILENCE_MS + 100);

    expect(dialer.calls[0]?.isCancelled).toBe(true);
    expect(dialer.calls).toHaveLength(2);
    link.close();
  });

  it("keeps a connection whose peer answers, however little there is to say", () => {
    const { link, clock, dialer } = createLink();
    dialer.last.accept();

    for (let n = 0; n < 40; n++) {
      clock.advance(SILENCE_MS / 4);
      dialer.last.take();
      dialer.last.listener.answered(encodeReceived(n));
    }

    expect(dialer.calls).toHaveLength(1);
    link.close();
  });

  it("does not take its own standstill for the peer's", () => {
    const { link, clock, dialer } = createLink();
    dialer.last.accept();
    clock.advance(SILENCE_MS / 4);

    clock.stall(10 * SILENCE_MS);

    expect(dialer.last.isCancelled).toBe(false);
    expect(dialer.calls).toHaveLength(1);
    link.close();
  });

  it("hears nothing of a call that it has given up", async () => {
    const { link, clock, dialer, unreachable } = createLink();
    dialer.last.accept();
    const [black] = dialer.calls;
    clock.advance(SILENCE_MS + 100);
    dialer.last.accept();
    const reports = unreachable.length;

    black?.fail();
    black?.take();
    link.send(heartbeat(1, 2, 1));
    await settle();

    expect(unreachable).toHaveLength(reports);
    expect(dialer.last.frames.at(-1)?.messages).toEqual([heartbeat(1, 2, 1)]);
    link.close();
  });

  it("leaves no timer and no call behind when it is closed", () => {
    const { link, clock, dialer } = createLink();
    dialer.last.fail();
    link.send(heartbeat(1, 2, 1));

    link.close();
    link.send(heartbeat(1, 2, 2));

    expect(clock.timerCount).toBe(0);
    clock.advance(10_000);
    expect(dialer.calls).toHaveLength(1);
  });
});
