export interface PeekedStream extends AsyncDisposable {
  /**
   * The first bytes of the stream: at least as many as were requested, unless the stream is
   * shorter.
   */
  readonly start: Buffer;
  /** The whole stream, including its start. It can be read once. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** Reads the first bytes of a stream without consuming them. Disposing closes the stream. */
export async function peek(
  source: AsyncIterable<Uint8Array>,
  length: number,
): Promise<PeekedStream> {
  const rest = source[Symbol.asyncIterator]();
  const first: Uint8Array[] = [];
  for (let bytes = 0; bytes < length;) {
    const next = await rest.next();
    if (next.done === true) {
      break;
    }
    first.push(Buffer.from(next.value));
    bytes += next.value.length;
  }
  const start = Buffer.concat(first);
  async function* all(): AsyncGenerator<Uint8Array, void, void> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return {
    start,
    pieces: all(),
    [Symbol.asyncDispose]: async () => {
      await rest.return?.();
    },
  };
}

/** Returns the first bytes of a stream, and closes it. */
export async function readStart(
  source: AsyncIterable<Uint8Array>,
  length: number,
): Promise<Buffer> {
  await using peeked = await peek(source, length);
  return peeked.start;
}
