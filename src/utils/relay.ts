import { assert } from "./assert.ts";

export interface RelayHooks<In, Out> {
  /** Converts each item. If it fails, the source is closed and the relay fails too. */
  map(item: In): Out | Promise<Out>;
  /** Returns the error with which the relay fails when its source or `map` has failed. */
  failed?(error: unknown): unknown;
  /** Is called once, when the relay has finished, has failed or was closed by its reader. */
  ended?(): void;
}

/**
 * Passes on the items of the source that `open` returns when the first item is requested. It does
 * the job of an async generator around a `for await` loop, but costs one promise for each item
 * instead of four, and does not keep the last item in memory while it waits for the next.
 */
export function relay<In, Out>(
  open: () => AsyncIterable<In>,
  hooks: RelayHooks<In, Out>,
): AsyncIterable<Out> {
  return new Relay(open, hooks);
}

/** Does the job of a `for await` loop, which would keep its last item while it waits. */
export async function consume<Item>(
  source: AsyncIterable<Item>,
  use: (item: Item) => Promise<void> | null | void,
): Promise<void> {
  const used = relay(() => source, { map: use })[Symbol.asyncIterator]();
  while ((await used.next()).done !== true) {
    // The relay has already passed the item to `use`.
  }
}

/** Does the job of `yield* await open()`, which would keep its last item while it waits. */
export function openLater<Item>(open: () => Promise<AsyncIterable<Item>>): AsyncIterable<Item> {
  let source: Promise<AsyncIterator<Item>> | null = null;
  const iterator: AsyncIterator<Item> = {
    next: () => {
      source ??= open().then((opened) => opened[Symbol.asyncIterator]());
      return source.then((opened) => opened.next());
    },
    return: async () => (await source)?.return?.() ?? DONE,
  };
  return { [Symbol.asyncIterator]: () => iterator };
}

/**
 * A suspended generator keeps what it has last yielded. One whose items may be large therefore
 * yields each in an array of its own, which this function empties.
 */
export function handOver<Item>(parcels: AsyncIterable<Item[]>): AsyncIterable<Item> {
  return relay(() => parcels, {
    map: (parcel) => {
      const item = parcel.pop();
      assert(item !== undefined, "each parcel must contain an item");
      return item;
    },
  });
}

const DONE: IteratorReturnResult<undefined> = { done: true, value: undefined };

function yielded<Out>(value: Out): IteratorResult<Out> {
  return { done: false, value };
}

class Relay<In, Out> implements AsyncIterableIterator<Out> {
  readonly #open: () => AsyncIterable<In>;
  readonly #hooks: RelayHooks<In, Out>;
  #source: AsyncIterator<In> | null = null;
  #hasEnded = false;

  constructor(open: () => AsyncIterable<In>, hooks: RelayHooks<In, Out>) {
    this.#open = open;
    this.#hooks = hooks;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<Out>> {
    if (this.#hasEnded) {
      return Promise.resolve(DONE);
    }
    try {
      this.#source ??= this.#open()[Symbol.asyncIterator]();
      return this.#source.next().then(this.#pass, this.#fail);
    } catch (error) {
      return this.#closeAndFail(error);
    }
  }

  async return(): Promise<IteratorResult<Out>> {
    if (!this.#hasEnded) {
      await this.#source?.return?.().catch(this.#fail);
      this.#end();
    }
    return DONE;
  }

  readonly #pass = (
    next: IteratorResult<In>,
  ): IteratorResult<Out> | Promise<IteratorResult<Out>> => {
    if (next.done === true) {
      this.#end();
      return DONE;
    }
    try {
      const item = this.#hooks.map(next.value);
      return item instanceof Promise
        ? item.then(yielded, (error: unknown) => this.#closeAndFail(error))
        : yielded(item);
    } catch (error) {
      return this.#closeAndFail(error);
    }
  };

  readonly #fail = (error: unknown): never => {
    const failure = this.#hooks.failed === undefined ? error : this.#hooks.failed(error);
    this.#end();
    throw failure;
  };

  /** As in a `for await` loop, the first error is reported even if closing fails too. */
  async #closeAndFail(error: unknown): Promise<never> {
    await Promise.allSettled([this.#source?.return?.()]);
    return this.#fail(error);
  }

  #end(): void {
    if (!this.#hasEnded) {
      this.#hasEnded = true;
      this.#hooks.ended?.();
    }
  }
}
