import { expect, it } from "vitest";
import { SkippableChunks } from "../../../../src/core/snapshots/skippable-chunks.ts";

it("skips the chunks that a reader has left", async () => {
  const made: number[] = [];
  async function* source(): AsyncIterable<Uint8Array> {
    for (const number of [1, 2, 3]) {
      made.push(number);
      yield Uint8Array.of(number);
    }
  }
  const chunks = new SkippableChunks(source());
  for await (const chunk of chunks) {
    if (chunk[0] === 1) {
      break;
    }
  }
  expect(made).toEqual([1]);

  await chunks.skipRest();

  expect(made).toEqual([1, 2, 3]);
});

it("does not take a transfer for complete whose failure the reader has already seen", async () => {
  async function* source(): AsyncIterable<Uint8Array> {
    yield Uint8Array.of(1);
    throw new Error("cut short");
  }
  const chunks = new SkippableChunks(source());
  await chunks.next();
  await expect(chunks.next()).rejects.toThrow("cut short");

  await expect(chunks.skipRest()).rejects.toThrow("cut short");
});
