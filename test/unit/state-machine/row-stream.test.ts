import { Buffer } from "node:buffer";
import { setImmediate as nextIteration } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { KeyValue, KeyValueWrite } from "../../../src/model/key-value.ts";
import { rowChunks } from "../../../src/state-machine/row-chunks.ts";
import { RowDecoder, RowEncoder, stageBatches } from "../../../src/state-machine/row-stream.ts";
import { ByteWriter } from "../../../src/utils/bytes.ts";
import { createDeferred } from "../../../src/utils/deferred.ts";

/** The sizes lie around the one at which a length needs a second byte. */
const ROWS: readonly KeyValue[] = [0, 1, 127, 128].flatMap((keyBytes) =>
  [130, 0, 5].map((valueBytes) => ({
    key: Buffer.alloc(keyBytes, 0x80 + valueBytes / 5),
    value: Buffer.alloc(valueBytes, 0xff - keyBytes),
  })),
);

const STREAMS = {
  "length-before-key": Buffer.concat(
    ROWS.flatMap(({ key, value }) => [
      new ByteWriter().varint(key.length).varint(value.length).finish(),
      key,
      value,
    ]),
  ),
  "length-before-value": Buffer.concat(
    ROWS.map(({ key, value }) => new ByteWriter().bytes(key).bytes(value).finish()),
  ),
};

function piecesOf(stream: Buffer, bytes: number): readonly Buffer[] {
  return Array.from({ length: Math.ceil(stream.length / bytes) }, (_, at) =>
    stream.subarray(at * bytes, (at + 1) * bytes),
  );
}

describe.for(["length-before-key", "length-before-value"] as const)("the layout %s", (layout) => {
  const stream = STREAMS[layout];
  const sizes = [1, 2, 3, 7, 131, 132, 133, 134, 500, stream.length, stream.length + 1];

  it("fills every chunk but the last one, and leaves none empty", () => {
    for (const bytes of sizes) {
      const encoder = new RowEncoder({ layout, headerBytes: 3, chunkBytesMax: 3 + bytes });

      const chunks = [...encoder.add(ROWS), encoder.take()];

      expect(chunks.map((chunk) => chunk.toString("hex", 3))).toEqual(
        piecesOf(stream, bytes).map((piece) => piece.toString("hex")),
      );
    }
  });

  it("is decoded wherever the chunks end", () => {
    for (const bytes of sizes) {
      const rows: KeyValue[] = [];
      const decoder = new RowDecoder({
        layout,
        rowBytesMax: 258,
        fail: (reason) => new Error(reason),
        take: (key, value) => rows.push({ key, value }),
      });

      for (const piece of piecesOf(stream, bytes)) {
        decoder.read(piece);
      }

      expect(rows).toEqual(ROWS);
      expect(decoder.heldBytes).toBe(0);
    }
  });

  it("refuses a length that never ends", () => {
    const fail = (reason: string): Error => new Error(reason);
    const decoder = new RowDecoder({ layout, rowBytesMax: 9, fail, take: () => undefined });
    decoder.read(Buffer.alloc(7, 0x80));

    expect(() => decoder.read(Buffer.of(0x80))).toThrow("lengths cannot be read");
  });
});

it("encodes a custom machine's rows as release 0.7.0 does, since members compare their hashes", async () => {
  const format = { mark: "row", version: 1, owner: "rows" };
  const page = [{ key: Buffer.from("key"), value: Buffer.from("value") }];
  const options = { format, chunkBytesMax: 18, signal: new AbortController().signal };
  const chunks: string[] = [];

  for await (const chunk of rowChunks([page], options)) {
    chunks.push(Buffer.from(chunk).toString("hex"));
  }

  expect(chunks).toEqual([
    "dd42ed89726f77010000000000036b657905",
    "dc5d61ab726f7701010100000076616c7565",
  ]);
});

describe("staging", () => {
  const batch: readonly KeyValueWrite[] = [{ op: "delete", key: Buffer.of(1) }];

  it("receives one batch ahead of the running write, and no more", async () => {
    const written = createDeferred<void>();
    let received = 0;
    async function* batches(): AsyncGenerator<readonly KeyValueWrite[]> {
      while (received < 5) {
        received += 1;
        yield batch;
      }
    }

    const staging = stageBatches(batches(), { write: () => written.promise });
    await nextIteration();

    expect(received).toBe(2);
    written.resolve();
    await staging;
    expect(received).toBe(5);
  });

  it("reports a damaged chunk only after the running write has ended", async () => {
    const events: string[] = [];
    async function* batches(): AsyncGenerator<readonly KeyValueWrite[]> {
      yield batch;
      throw new Error("damaged");
    }
    const write = async (): Promise<void> => {
      await nextIteration();
      events.push("written");
    };

    await expect(stageBatches(batches(), { write })).rejects.toThrow("damaged");

    expect(events).toEqual(["written"]);
  });

  it("fails if the last write fails", async () => {
    async function* batches(): AsyncGenerator<readonly KeyValueWrite[]> {
      yield batch;
    }
    const write = (): Promise<void> => Promise.reject(new Error("full"));

    await expect(stageBatches(batches(), { write })).rejects.toThrow("full");
  });
});
