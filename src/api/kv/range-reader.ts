import type { RpcContext } from "../../grpc/rpc.ts";
import type { KvRange, KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import { isInKeyOrder, type OpenRange } from "../../state-machine/kv/reading/range.ts";
import type { KvRecord } from "../../state-machine/kv/commands/record.ts";
import { checkRead } from "../auth/key-rights.ts";
import type { ClientLimit } from "../limits/client-limit.ts";
import type { Clock } from "../../utils/clock.ts";
import { recordsBytes } from "./kv-responses.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import type { RangeBudget, RangeReservation } from "../limits/range-budget.ts";
import { rejectionError } from "../status.ts";

/** A longer range is not held as a whole, unless it must be sorted or become one document. */
const WHOLE_BYTES_MAX: number = 4 * 1024 * 1024;
/** What a long range usually takes: a page of records, and the same encoded. */
const LONG_RANGE_BYTES: number = 1024 * 1024;
/** How long a client may take to receive a page of a long range, whose memory others wait for. */
const TAKE_TIMEOUT_MS = 30_000;

export interface RangeReaderOptions {
  /** The largest answer with the value of a single key. */
  readonly keyAnswerBytesMax: number;
  /**
   * The memory that one range may take while it is read; the state machine rejects a larger one.
   */
  readonly rangeReadBytesMax: number;
}

export interface RangeReaderDependencies {
  readonly access: NodeAccess;
  readonly clock: Pick<Clock, "after">;
  /** For reads of a single key, so that they do not wait for lists. */
  readonly keyBudget: RangeBudget;
  readonly rangeBudget: RangeBudget;
  /** For ranges that are read while they are sent, so that short lists do not wait for them. */
  readonly longRangeBudget: RangeBudget;
}

/** A call, and how long it may wait for memory and read. */
export interface LimitedCall {
  readonly context: RpcContext;
  readonly limit: Pick<ClientLimit, "signal" | "deadlineMs">;
}

/** A range that is read while it is sent. Its memory is reserved until the call ends. */
export interface LongRange extends OpenRange {
  readonly kind: "long";
}

/** Reads ranges of any size within the memory for responses. */
export class RangeReader {
  readonly #options: RangeReaderOptions;
  readonly #dependencies: RangeReaderDependencies;

  constructor(options: RangeReaderOptions, dependencies: RangeReaderDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * Returns a long range before it is read, if the caller can divide it.
   *
   * @throws RpcError, RangeBudgetError, or the reason of the signal's abort.
   */
  async read(
    query: KvRangeRequest,
    call: LimitedCall & { readonly canDivide: boolean },
  ): Promise<KvRange | LongRange> {
    const { machine } = runningKv(this.#dependencies.access);
    const { limit } = call;
    const canDivide = call.canDivide && isList(query) && isInKeyOrder(query);
    const { rangeReadBytesMax } = this.#options;
    const bytesMax = canDivide ? Math.min(WHOLE_BYTES_MAX, rangeReadBytesMax) : rangeReadBytesMax;
    // Many clients that list everything at once would otherwise all begin in the line of short
    // lists, and a page of large values would be read in vain first.
    if (canDivide && machine.isLongRange(query, { bytesMax })) {
      return await this.#open(query, call);
    }
    const reservation =
      this.#reserveForKey(query, call) ?? (await this.reserve([query], { ...call, bytesMax }));
    try {
      checkRead(query, call.context, machine);
      // A single key is answered at once. A range is read in steps, so that it does not block other
      // requests.
      const { result, reading } = isList(query)
        ? {
            result: await machine.rangeInTurns(query, { signal: limit.signal, bytesMax }),
            reading: null,
          }
        : machine.get(query);
      if (result.kind === "range") {
        reservation?.resize(recordsBytes(result.kvs));
        if (reading !== null) {
          await reading;
        }
        return result;
      }
      if (result.code !== "RESOURCE_EXHAUSTED" || !canDivide) {
        throw rejectionError(result.code, result.message);
      }
    } catch (error) {
      // The caller may repeat the read after a repair, and must not wait for its own memory then.
      reservation?.release();
      throw error;
    }
    reservation?.release();
    return await this.#open(query, call);
  }

  /**
   * Reserves the maximum that the answer may take, because its size is known only after reading.
   * Returns null for an answer of a few bytes.
   */
  async reserve(
    queries: readonly KvRangeRequest[],
    call: LimitedCall & { readonly bytesMax?: number },
  ): Promise<RangeReservation | null> {
    const { context, limit, bytesMax = this.#options.rangeReadBytesMax } = call;
    const answered = queries.filter(({ countOnly }) => !countOnly);
    if (answered.length === 0) {
      return null;
    }
    const { keyBudget, rangeBudget } = this.#dependencies;
    const reservation =
      answered.length === 1 && !answered.some(isList)
        ? await keyBudget.acquire(this.#options.keyAnswerBytesMax, limit)
        : await rangeBudget.acquire(bytesMax, limit);
    context.onEnd(() => reservation.release());
    return reservation;
  }

  /**
   * For a single key that is read before anything else runs, so that the others read at the same
   * moment do not count with the maximum. Null if it must wait, or needs no memory.
   */
  #reserveForKey(query: KvRangeRequest, { context }: LimitedCall): RangeReservation | null {
    if (isList(query) || query.countOnly) {
      return null;
    }
    const reservation = this.#dependencies.keyBudget.acquireNow(this.#options.keyAnswerBytesMax);
    if (reservation !== null) {
      context.onEnd(() => reservation.release());
    }
    return reservation;
  }

  async #open(query: KvRangeRequest, { context, limit }: LimitedCall): Promise<LongRange> {
    const { access, longRangeBudget } = this.#dependencies;
    const reservation = await longRangeBudget.acquire(LONG_RANGE_BYTES, limit);
    context.onEnd(() => reservation.release());
    const { machine } = runningKv(access);
    checkRead(query, context, machine);
    const range = await machine.openRange(query, { signal: limit.signal });
    const close = (): void => {
      range.close();
      reservation.release();
    };
    context.onEnd(close);
    const pages = (pageLimit: number): AsyncIterable<readonly KvRecord[]> =>
      this.#limited(range.pages(pageLimit), { reservation, context });
    return { ...range, kind: "long", pages, close };
  }

  /** Large records take more than was reserved, which then delays other ranges. */
  async *#limited(
    pages: AsyncIterable<readonly KvRecord[]>,
    { reservation, context }: { reservation: RangeReservation; context: RpcContext },
  ): AsyncGenerator<readonly KvRecord[], void, void> {
    for await (const page of pages) {
      reservation.resize(Math.max(LONG_RANGE_BYTES, 2 * recordsBytes(page)));
      using _timer = this.#dependencies.clock.after(TAKE_TIMEOUT_MS, () =>
        context.destroyConnection(),
      );
      yield page;
    }
  }
}

export function isList({ rangeEnd }: KvRangeRequest): boolean {
  return rangeEnd.length > 0;
}
