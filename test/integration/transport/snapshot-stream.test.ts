import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { encodeMessage, sizeMessage } from "../../../src/transport/message-codec.ts";
import {
  encodeSnapshotChunk,
  encodeSnapshotEnd,
  encodeSnapshotMessage,
} from "../../../src/transport/stream-codec.ts";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "../../../src/transport/types.ts";
import { crc32c } from "../../../src/utils/crc32c.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import {
  chunksOf,
  heartbeat,
  RecordingReceiver,
  snapshotMessage,
  TestChunks,
} from "../../compliance/transport.ts";
import { eventually } from "../../support/eventually.ts";
import { createGrpcPeer, type GrpcPeer } from "../../support/grpc-network.ts";
import { poll } from "../../support/poll.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { openSnapshot } from "./raw-stream.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";

const ABORTED = 10;
const INVALID_ARGUMENT = 3;
/**
 * For those tests alone that wait for it: on a busy machine both ends may be silent for as long.
 */
const SILENCE_MS = 1000;

function encodeChunk(chunk: Parameters<typeof encodeSnapshotChunk>[0]): Uint8Array {
  return Buffer.concat(encodeSnapshotChunk(chunk));
}

describe("a snapshot's stream", () => {
  let sender: GrpcPeer;
  let node: GrpcPeer;
  let proxy: TcpProxy;
  let atSender: RecordingReceiver;
  let receiver: RecordingReceiver;

  beforeEach(() => connect(WAIT_MAX_MS));

  async function connect(snapshotSilenceMaxMs: number): Promise<void> {
    const transport = { snapshotSilenceMaxMs };
    sender = await createGrpcPeer({ nodeId: 1, transport });
    node = await createGrpcPeer({ nodeId: 2, transport });
    proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port: node.port }));
    [atSender, receiver] = [new RecordingReceiver(), new RecordingReceiver()];
    await sender.transport.start(atSender);
    await node.transport.start(receiver);
    sender.transport.setPeers([{ ...node.peer, address: proxy.address }]);
    node.transport.setPeers([sender.peer]);
  }

  async function disconnect(): Promise<void> {
    await sender.close();
    await node.close();
    await proxy.close();
  }

  afterEach(disconnect);

  /** Sends the whole anew: what a cut one has left must not be in its way. */
  async function sendAgain(): Promise<void> {
    const { length } = atSender.snapshots;
    receiver.arrivals.length = 0;
    receiver.beforeChunk = () => Promise.resolve();
    sender.transport.sendSnapshot({
      message: snapshotMessage(),
      chunks: new TestChunks(chunksOf(3)),
    });
    await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(length));
    expect(atSender.snapshots.at(-1)).toEqual([2, "finished"]);
    expect(receiver.arrivals).toEqual([{ message: snapshotMessage(), chunks: chunksOf(3) }]);
  }

  it("fails at both ends when the connection is cut half way, and another one succeeds", async () => {
    receiver.beforeChunk = async () => {
      if (receiver.arrivals[0]?.chunks.length === 5) {
        proxy.cut();
      }
    };
    const chunks = new TestChunks(chunksOf(1000, 10_000));
    sender.transport.sendSnapshot({ message: snapshotMessage(), chunks });
    await poll(
      "both ends report the failure",
      () => atSender.snapshots.length > 0 && receiver.arrivalErrors.length > 0,
    );

    expect(atSender.snapshots).toEqual([[2, "failed"]]);
    expect(chunks.isEnded).toBe(true);
    proxy.heal();
    await sendAgain();
  });

  it("notices a byte that was flipped on its way, and another one succeeds", async () => {
    const marker = Buffer.alloc(64, 0xab);
    let isFlipped = false;
    proxy.tamper((bytes) => {
      const at = bytes.indexOf(marker);
      if (at < 0 || isFlipped) {
        return bytes;
      }
      isFlipped = true;
      const flipped = Buffer.from(bytes);
      flipped.writeUInt8(0xaa, at + 10);
      return flipped;
    }, "forward");

    sender.transport.sendSnapshot({
      message: snapshotMessage(),
      chunks: new TestChunks([...chunksOf(3), new Uint8Array(5000).fill(0xab)]),
    });
    await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(0));

    expect(isFlipped).toBe(true);
    expect(atSender.snapshots).toEqual([[2, "failed"]]);
    expect(String(receiver.arrivalErrors[0])).toMatch(/snapshot chunk 4 was damaged in transit/);
    await sendAgain();
  });

  it("fails at both ends when nothing moves any more, and another one succeeds", async () => {
    await disconnect();
    await connect(SILENCE_MS);
    /** How many arrivals had failed when the connection went silent. */
    const errorsBefore: number[] = [];
    receiver.beforeChunk = async () => {
      if (errorsBefore.length === 0 && receiver.arrivals.at(-1)?.chunks.length === 5) {
        errorsBefore.push(receiver.arrivalErrors.length);
        proxy.blackHole();
      }
    };
    // Again where a busy machine was silent for as long before that.
    while (errorsBefore.length === 0) {
      const { length } = atSender.snapshots;
      sender.transport.sendSnapshot({
        message: snapshotMessage(),
        chunks: new TestChunks(chunksOf(1000, 10_000)),
      });
      await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(length));
    }
    await eventually(() =>
      expect(receiver.arrivalErrors.length).toBeGreaterThan(errorsBefore[0] ?? 0),
    );

    expect(atSender.snapshots.at(-1)).toEqual([2, "failed"]);
    expect(String(receiver.arrivalErrors.at(-1))).toMatch(/nothing was heard from node 1/);
    proxy.heal();
    await eventually(sendAgain);
  });

  it("goes on while the receiver needs longer for its state than silence may last", async () => {
    await disconnect();
    await connect(SILENCE_MS);
    // Again where the whole machine was silent for as long.
    await eventually(async () => {
      const startMs = Date.now();
      receiver.beforeChunk = async () => {
        await eventually(() => expect(Date.now() - startMs).toBeGreaterThan(3 * SILENCE_MS));
      };
      const { length } = atSender.snapshots;
      sender.transport.sendSnapshot({
        message: snapshotMessage(),
        chunks: new TestChunks(chunksOf(2)),
      });
      await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(length));

      expect(atSender.snapshots.at(-1)).toEqual([2, "finished"]);
    });
  });

  it("holds the sender back while the receiver takes nothing", async () => {
    let isOpen = false;
    receiver.beforeChunk = async () => {
      await poll("the test lets the chunk pass", () => isOpen);
    };
    const chunks = new TestChunks(chunksOf(100, 256 * 1024));
    sender.transport.sendSnapshot({ message: snapshotMessage(), chunks });
    await eventually(() => expect(receiver.arrivals[0]?.chunks.length ?? 0).toBeGreaterThan(0));

    await eventually(() => expect(proxy.bytes("forward")).toBeGreaterThan(0));
    let before = -1;
    await poll(
      "the sender stops reading",
      () => {
        const isStill = before === chunks.read;
        before = chunks.read;
        return isStill;
      },
      { everyMs: 100 },
    );

    // 25 MiB wait to be sent; what is on its way is a few of the front's buffers.
    expect(chunks.read).toBeLessThan(60);
    isOpen = true;
    await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(0));
    expect(atSender.snapshots).toEqual([[2, "finished"]]);
  });

  it("does not begin with a chunk larger than the bound, and says so in the log", async () => {
    const reasons: unknown[] = [];
    const logger = {
      ...SILENT_LOGGER,
      warn: (message: string, fields: Readonly<Record<string, unknown>> = {}) => {
        reasons.push(message === "snapshot not sent" ? fields["reason"] : null);
      },
    };
    const careless = await createGrpcPeer({ nodeId: 3, logger });
    const atCareless = new RecordingReceiver();
    await careless.transport.start(atCareless);
    careless.transport.setPeers([node.peer]);
    const chunks = new TestChunks([new Uint8Array(SNAPSHOT_CHUNK_BYTES_MAX + 1)]);

    careless.transport.sendSnapshot({ message: snapshotMessage({ from: 3 }), chunks });
    await eventually(() => expect(atCareless.snapshots.length).toBeGreaterThan(0));

    expect(atCareless.snapshots).toEqual([[2, "failed"]]);
    expect(reasons).toContainEqual(expect.stringMatching(/made a snapshot chunk of 1048577 bytes/));
    await careless.close();
  });

  it("goes to two peers at a time and to no third one", async () => {
    let isOpen = false;
    const others: GrpcPeer[] = [];
    for (const nodeId of [3, 4]) {
      const other = await createGrpcPeer({ nodeId });
      const otherReceiver = new RecordingReceiver();
      otherReceiver.beforeChunk = async () => {
        await poll("the test lets the chunk pass", () => isOpen);
      };
      await other.transport.start(otherReceiver);
      others.push(other);
    }
    receiver.beforeChunk = async () => {
      await poll("the test lets the chunk pass", () => isOpen);
    };
    sender.transport.setPeers([
      { ...node.peer, address: proxy.address },
      ...others.map(({ peer }) => peer),
    ]);

    for (const to of [2, 3, 4]) {
      sender.transport.sendSnapshot({
        message: snapshotMessage({ to }),
        chunks: new TestChunks(chunksOf(3)),
      });
    }
    await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(0));

    expect(atSender.snapshots).toEqual([[4, "failed"]]);
    isOpen = true;
    await eventually(() => expect(atSender.snapshots.length).toBe(3));
    expect(atSender.snapshots).toEqual(
      expect.arrayContaining([
        [2, "finished"],
        [3, "finished"],
      ]),
    );
    for (const other of others) {
      await other.close();
    }
  });

  it("fails when its peer leaves the configuration", async () => {
    receiver.beforeChunk = () => new Promise(() => undefined);
    sender.transport.sendSnapshot({
      message: snapshotMessage(),
      chunks: new TestChunks(chunksOf(3)),
    });
    await eventually(() => expect(receiver.arrivals.length).toBeGreaterThan(0));
    receiver.beforeChunk = () => Promise.resolve();

    sender.transport.setPeers([]);
    await eventually(() => expect(atSender.snapshots.length).toBeGreaterThan(0));

    expect(atSender.snapshots).toEqual([[2, "failed"]]);
  });

  describe("from a caller that breaks the rules", () => {
    const message = encodeSnapshotMessage(sizeMessage(snapshotMessage()));
    const data = Uint8Array.of(1, 2, 3);
    const chunk = (number: number): Uint8Array =>
      encodeChunk({ number, data, crc32c: crc32c(data) });
    const end = encodeSnapshotEnd({ chunks: 1, bytes: 3 });

    it("is accepted as long as it keeps them", async () => {
      const stream = await openSnapshot(node).accepted();
      stream.write(message).write(chunk(1)).write(end).end();
      await eventually(() => expect(stream.outcome).not.toBe(undefined));

      expect(stream.outcome).toBeNull();
      expect(receiver.arrivals).toEqual([{ message: snapshotMessage(), chunks: [data] }]);
    });

    it.each<[string, readonly Uint8Array[], RegExp]>([
      ["it has no end", [message, chunk(1)], /cut short after 1 chunks/],
      ["a chunk is missing", [message, chunk(2)], /must have the number 1, found 2/],
      ["a chunk comes twice", [message, chunk(1), chunk(1)], /must have the number 2, found 1/],
      [
        "its end counts other chunks",
        [message, chunk(1), encodeSnapshotEnd({ chunks: 2, bytes: 3 })],
        /must be of 2 chunks and 3 bytes/,
      ],
      [
        "its end counts other bytes",
        [message, chunk(1), encodeSnapshotEnd({ chunks: 1, bytes: 4 })],
        /must be of 1 chunks and 4 bytes/,
      ],
      ["its last chunk is missing", [message, end], /must be of 1 chunks and 3 bytes/],
      ["a second message comes", [message, message], /holds a second message/],
      [
        "a chunk is larger than the bound",
        [
          message,
          encodeChunk({
            number: 1,
            data: new Uint8Array(SNAPSHOT_CHUNK_BYTES_MAX + 1),
            crc32c: crc32c(new Uint8Array(SNAPSHOT_CHUNK_BYTES_MAX + 1)),
          }),
        ],
        /must be of at most 1048576 bytes, found 1048577/,
      ],
      [
        "a checksum does not fit",
        [message, encodeChunk({ number: 1, data, crc32c: 1 })],
        /was damaged in transit/,
      ],
    ])("is refused where %s", async (_, requests, sentence) => {
      const stream = await openSnapshot(node).accepted();
      for (const request of requests) {
        stream.write(request);
      }
      stream.end();

      const refusal = await stream.refusal();

      expect(refusal.grpcCode).toBe(ABORTED);
      expect(refusal.message).toMatch(sentence);
      expect(receiver.arrivalErrors).toHaveLength(1);
    });

    it.each<[string, Uint8Array, RegExp]>([
      ["a chunk comes before its message", chunk(1), /must begin with its message/],
      [
        "its message is of another type",
        Uint8Array.from([
          0x12,
          encodeMessage(heartbeat(1, 2, 1)).length,
          ...encodeMessage(heartbeat(1, 2, 1)),
        ]),
        /must be of type snapshot, found heartbeat/,
      ],
      [
        "its message is of another member",
        encodeSnapshotMessage(sizeMessage(snapshotMessage({ from: 3 }))),
        /must go from node 1 to node 2, found 3 to 2/,
      ],
    ])("is refused where %s, and the node hears nothing of it", async (_, request, sentence) => {
      const stream = (await openSnapshot(node).accepted()).write(request).end();

      const refusal = await stream.refusal();

      expect(refusal.grpcCode).toBe(INVALID_ARGUMENT);
      expect(refusal.message).toMatch(sentence);
      expect(receiver.arrivals).toEqual([]);
    });

    it("gives way to one of a newer term, and refuses one of an older term", async () => {
      const older = await openSnapshot(node).accepted();
      older.write(encodeSnapshotMessage(sizeMessage(snapshotMessage({ term: 5 })))).write(chunk(1));
      await eventually(() => expect(receiver.arrivals[0]?.chunks.length).toBe(1));

      const from = { nodeId: 3, address: "", storeId: "store-3" };
      const newer = await openSnapshot(node, { from }).accepted();
      newer.write(encodeSnapshotMessage(sizeMessage(snapshotMessage({ from: 3, term: 6 }))));
      newer.write(chunk(1));
      await eventually(() => expect(receiver.arrivals[1]?.chunks.length).toBe(1));
      const refused = (await openSnapshot(node).accepted()).write(
        encodeSnapshotMessage(sizeMessage(snapshotMessage({ term: 5 }))),
      );
      const refusal = await refused.refusal();
      newer.write(end).end();
      await eventually(() => expect(newer.outcome).not.toBe(undefined));

      expect((await older.refusal()).message).toMatch(/takes its place/);
      expect(refusal.message).toMatch(/of term 5 came while one of term 6 is being received/);
      expect(newer.outcome).toBeNull();
    });
  });
});
