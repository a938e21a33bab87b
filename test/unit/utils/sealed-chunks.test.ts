import { Buffer } from "node:buffer";
import { describe, expect, it } from "vitest";
import { crc32c } from "../../../src/utils/crc32c.ts";
import {
  checksumToSend,
  isSealIntact,
  noteReceivedChecksum,
  sealChunk,
} from "../../../src/utils/sealed-chunks.ts";

function sealed(bytes: number): Buffer {
  const chunk = Buffer.alloc(bytes, "some rows");
  sealChunk(chunk);
  return chunk;
}

/** A copy, as the transport of another process passes it on. */
function received(chunk: Buffer): Buffer {
  const copy = Buffer.from(chunk);
  noteReceivedChecksum(copy, crc32c(copy));
  return copy;
}

describe.each([4, 5, 10, 1000, 262_144])("a sealed chunk of %d bytes", (bytes) => {
  it("is sent with the checksum that older releases compute", () => {
    const chunk = sealed(bytes);

    expect(chunk.readUInt32LE()).toBe(crc32c(chunk, { start: 4 }));
    expect(checksumToSend(chunk)).toBe(crc32c(chunk));
    expect([isSealIntact(chunk), isSealIntact(received(chunk))]).toEqual([true, true]);
  });

  it("is refused after a bit has flipped, even if the transport delivers it unchanged", () => {
    for (const at of [0, bytes - 1]) {
      const chunk = sealed(bytes);
      chunk.writeUInt8(chunk.readUInt8(at) ^ 1, at);

      expect(checksumToSend(chunk)).not.toBe(crc32c(chunk));
      expect([isSealIntact(chunk), isSealIntact(received(chunk))]).toEqual([false, false]);
    }
  });
});
