import { afterEach, describe, expect, it } from "vitest";
import type { PeerMessage } from "../../../src/transport/types.ts";
import { RecordingReceiver, snapshotMessage, TestChunks } from "../../compliance/transport.ts";
import { eventually } from "../../support/eventually.ts";
import { createGrpcPeer, type GrpcPeer } from "../../support/grpc-network.ts";
import { poll } from "../../support/poll.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

/**
 * What may be under way before the first of it is answered: HTTP/2's own windows of 64 KiB would
 * cap a link of 50 ms at 1.25 MiB/s.
 */
const UNANSWERED_BYTES_MIN = MIB;
const ENTRY_BYTES = 64 * 1024;
const ENTRIES = 128;

function append(index: number, bytes = ENTRY_BYTES): PeerMessage {
  return {
    type: "append",
    from: 1,
    to: 2,
    term: 1,
    index: index - 1,
    logTerm: 1,
    commit: 0,
    entries: [
      {
        type: "normal",
        term: 1,
        index,
        data: new Uint8Array(bytes).fill(index),
        context: new Uint8Array(0),
      },
    ],
  };
}

describe("a link whose answers take long", () => {
  const closing: { close(): Promise<void> }[] = [];

  afterEach(async () => {
    for (const resource of closing.splice(0)) {
      await resource.close();
    }
  });

  /** By default, nobody takes the other for dead during a test. */
  async function connect(
    timeouts: { electionTimeoutMs: number; snapshotSilenceMaxMs?: number } = {
      electionTimeoutMs: 150_000,
    },
  ): Promise<{
    one: GrpcPeer;
    atOne: RecordingReceiver;
    atTwo: RecordingReceiver;
    proxy: TcpProxy;
  }> {
    const transport = { queueBytesMax: 64 * MIB, ...timeouts };
    const two = await createGrpcPeer({ nodeId: 2, transport });
    const one = await createGrpcPeer({ nodeId: 1, transport });
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port: two.port }));
    closing.push(one, two, proxy);
    const atOne = new RecordingReceiver();
    const atTwo = new RecordingReceiver();
    await two.transport.start(atTwo);
    await one.transport.start(atOne);
    one.transport.setPeers([{ ...two.peer, address: proxy.address }]);
    await eventually(() => expect(atTwo.discoveries.length).toBeGreaterThan(0));
    return { one, atOne, atTwo, proxy };
  }

  it("carries entries beyond a window of 64 KiB before it is answered", async () => {
    const { one, atTwo, proxy } = await connect();
    one.transport.send(append(1));
    await eventually(() => expect(atTwo.received.length).toBe(1));
    proxy.pause("backward");
    const before = proxy.bytes("forward");

    for (let index = 2; index <= ENTRIES; index++) {
      one.transport.send(append(index));
    }
    await eventually(() =>
      expect(proxy.bytes("forward") - before).toBeGreaterThan(UNANSWERED_BYTES_MIN),
    );

    proxy.heal();
    await eventually(() => expect(atTwo.received.length).toBe(ENTRIES));
  });

  it("carries a snapshot beyond a window of 64 KiB before it is answered", async () => {
    const { one, atOne, atTwo, proxy } = await connect();
    const chunks = Array.from({ length: 32 }, (_, n) => new Uint8Array(256 * 1024).fill(n));
    // Much of it may be under way when the first chunk has arrived.
    const before = proxy.bytes("forward");
    let isPaused = false;
    atTwo.beforeChunk = async () => {
      if (!isPaused) {
        isPaused = true;
        proxy.pause("backward");
      }
    };

    one.transport.sendSnapshot({
      message: snapshotMessage(),
      chunks: new TestChunks(chunks),
    });
    await poll(
      "enough unanswered bytes are on their way",
      () => isPaused && proxy.bytes("forward") - before > UNANSWERED_BYTES_MIN,
    );

    proxy.heal();
    await eventually(() => expect(atOne.snapshots.length).toBe(1));
    expect(atOne.snapshots).toEqual([[2, "finished"]]);
  });

  it("carries an entry and a chunk that each take longer than a peer may be silent", async () => {
    const { one, atOne, atTwo, proxy } = await connect({
      electionTimeoutMs: 1000,
      snapshotSilenceMaxMs: 2000,
    });
    proxy.setDistance({ roundTripMs: 200, bytesPerSecond: 400_000 });
    const acceptedBefore = proxy.accepted;

    one.transport.send(append(1, MIB));
    const chunks = new TestChunks([new Uint8Array(MIB)]);
    one.transport.sendSnapshot({ message: snapshotMessage(), chunks });
    await eventually(() => expect(atOne.snapshots.length).toBe(1));

    expect(atOne.snapshots).toEqual([[2, "finished"]]);
    expect(proxy.accepted).toBe(acceptedBefore + 1);
    await eventually(() => expect(atTwo.received.length).toBe(1));
  });
});
