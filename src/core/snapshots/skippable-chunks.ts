/**
 * The chunks of a received snapshot, which stay open when their reader gives up, so that the rest
 * can still be skipped. The owner of the source has to close it.
 */
export class SkippableChunks implements AsyncIterableIterator<Uint8Array> {
  readonly #source: AsyncIterator<Uint8Array>;
  #lastRead: Promise<unknown> = Promise.resolve();

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /**
   * After a failed read, all later reads fail too. A generator would report a normal end instead,
   * so a transfer that was cut short would look complete.
   */
  next(): Promise<IteratorResult<Uint8Array>> {
    const read = this.#lastRead.then(() => this.#source.next());
    this.#lastRead = read;
    return read;
  }

  /** Discards the remaining chunks. Rejects unless the source has ended normally. */
  async skipRest(): Promise<void> {
    let step = await this.next();
    while (step.done !== true) {
      step = await this.next();
    }
  }
}
