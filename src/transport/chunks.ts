/**
 * Closes a stream of snapshot chunks, to release what it holds open if nobody reads it to the end.
 * This has no effect on a stream that was read completely.
 */
export async function endChunks(chunks: AsyncIterable<Uint8Array>): Promise<void> {
  await chunks[Symbol.asyncIterator]().return?.();
}
