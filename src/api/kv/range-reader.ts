import type { FairBudget } from "../../fairness/fair-budget.ts";
import { isLimited } from "../../fairness/party.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { disconnectIfUnread } from "../../grpc/unread-limit.ts";
import type { KvRange, KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import {
  isInKeyOrder,
  type LayOut,
  type PageLayout,
  RECORD_OVERHEAD_BYTES,
} from "../../state-machine/kv/reading/range.ts";
import { checkRead } from "../auth/key-rights.ts";
import type { ClientLimit } from "../limits/client-limit.ts";
import type { Clock } from "../../utils/clock.ts";
import type { SentRange } from "./divided-range.ts";
import { recordsBytes } from "./kv-responses.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { ResponseRoom } from "../limits/response-room.ts";
import { rejectionError } from "../status.ts";
import { rowsReadBy, traceRows } from "./traced-keys.ts";

/**
 * The largest range that is read into memory as a whole. A larger range is read while it is sent,
 * unless it must be sorted or converted to one JSON document.
 */
const WHOLE_BYTES_MAX: number = 4 * 1024 * 1024;
/**
 * The memory reserved for a range that is read while it is sent: enough for a usual page of records
 * and the previous page, which the socket may still hold.
 */
const LONG_RANGE_BYTES: number = 1024 * 1024;

export interface RangeReaderOptions {
  /** The size of the largest response that holds the value of a single key. */
  readonly keyAnswerBytesMax: number;
  /**
   * The memory that one range may take while it is read; the state machine rejects a larger one.
   */
  readonly rangeReadBytesMax: number;
}

export interface RangeReaderDependencies {
  readonly access: NodeAccess;
  readonly clock: Pick<Clock, "after">;
  /**
   * The memory budget for single-key reads. It is separate so that they do not wait for range
   * reads.
   */
  readonly keyBudget: FairBudget;
  readonly rangeBudget: FairBudget;
  /**
   * The memory budget for long ranges, which are read while they are sent. It is separate so that
   * short ranges do not wait for long ones.
   */
  readonly longRangeBudget: FairBudget;
}

/** A call, with the deadline and abort signal that limit its wait for memory and its read. */
export interface LimitedCall {
  readonly context: RpcContext;
  readonly limit: Pick<ClientLimit, "signal" | "deadlineMs">;
}

/** A range that is read while it is sent. Its memory is reserved until the call ends. */
export interface LongRange extends SentRange {
  readonly kind: "long";
}

/** Reads key ranges of any size while staying within the memory budgets for responses. */
export class RangeReader {
  readonly #options: RangeReaderOptions;
  readonly #dependencies: RangeReaderDependencies;

  constructor(options: RangeReaderOptions, dependencies: RangeReaderDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * Reads a range. If the range is long and the caller can send it in parts (`canDivide`), returns
   * a `LongRange` whose records have not been read yet.
   *
   * @throws RpcError, BudgetError, or the signal's abort reason.
   */
  async read(
    query: KvRangeRequest,
    call: LimitedCall & { readonly canDivide: boolean; readonly isLarge?: true },
  ): Promise<KvRange | LongRange> {
    const { machine } = runningKv(this.#dependencies.access);
    const { context, limit } = call;
    const canDivide = call.canDivide && isList(query) && isInKeyOrder(query);
    const { rangeReadBytesMax } = this.#options;
    // A list that cannot be divided may need most of the memory for lists, but few do. A user's
    // list therefore starts with the usual reservation, and is read again if that is too small.
    const startsSmall =
      canDivide || (isLimited(context.party) && isList(query) && call.isLarge !== true);
    const bytesMax = startsSmall ? Math.min(WHOLE_BYTES_MAX, rangeReadBytesMax) : rangeReadBytesMax;
    // Check first whether the key range is too large to hold in memory, and must instead be read
    // page by page while it is sent. Without this check, many clients that list all keys at once
    // would queue for the memory budget of small ranges, and each would read a page of large values
    // only to find that its range is too large.
    if (canDivide && machine.isLongRange(query, { bytesMax })) {
      return await this.#open(query, call);
    }
    const room =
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
        traceRows(context, rowsReadBy(query, result.count));
        room?.keep(recordsBytes(result.kvs));
        if (reading !== null) {
          await reading;
        }
        return result;
      }
      if (result.code !== "RESOURCE_EXHAUSTED" || !startsSmall) {
        throw rejectionError(result.code, result.message);
      }
    } catch (error) {
      // The read failed, so release the memory reserved for its response now instead of when the
      // call ends. The same call may retry the read after a corrupt stored value is repaired, and
      // the retry must not wait for the memory of this attempt.
      room?.[Symbol.dispose]();
      throw error;
    }
    room?.[Symbol.dispose]();
    return canDivide
      ? await this.#open(query, call)
      : await this.read(query, { ...call, isLarge: true });
  }

  /**
   * Reserves the most memory that the response may take, because its size is known only after the
   * read. Returns null if all queries only count keys, which needs just a few bytes.
   */
  async reserve(
    queries: readonly KvRangeRequest[],
    call: LimitedCall & { readonly bytesMax?: number },
  ): Promise<ResponseRoom | null> {
    const { bytesMax = this.#options.rangeReadBytesMax } = call;
    const answered = queries.filter(({ countOnly }) => !countOnly);
    if (answered.length === 0) {
      return null;
    }
    const { keyBudget, rangeBudget } = this.#dependencies;
    return answered.length === 1 && !answered.some(isList)
      ? await this.#roomIn(keyBudget, call.context).reserve(
          this.#options.keyAnswerBytesMax,
          call.limit,
        )
      : await this.#roomIn(rangeBudget, call.context).reserve(bytesMax, call.limit);
  }

  /**
   * Reserves memory for a single-key read synchronously. The caller can then read and shrink the
   * reservation before anything else runs, so concurrent reads do not each hold the maximum.
   * Returns null if the query is not such a read, needs no memory, or would have to wait.
   */
  #reserveForKey(query: KvRangeRequest, { context }: LimitedCall): ResponseRoom | null {
    if (isList(query) || query.countOnly) {
      return null;
    }
    const room = this.#roomIn(this.#dependencies.keyBudget, context);
    return room.reserveNow(this.#options.keyAnswerBytesMax) ? room : null;
  }

  #roomIn(budget: FairBudget, context: RpcContext): ResponseRoom {
    return ResponseRoom.ofCall(context, { budget, clock: this.#dependencies.clock });
  }

  async #open(query: KvRangeRequest, { context, limit }: LimitedCall): Promise<LongRange> {
    const { access, longRangeBudget, rangeBudget } = this.#dependencies;
    const room = await this.#roomIn(longRangeBudget, context).reserve(LONG_RANGE_BYTES, limit);
    const { machine } = runningKv(access);
    checkRead(query, context, machine);
    const range = await machine.openRange(query, {
      signal: limit.signal,
      loans: rangeBudget.loans,
    });
    const close = (): void => {
      range.close();
      room[Symbol.dispose]();
    };
    context.onEnd(close);
    room.limitUnread();
    const laidOut = (pageLimit: number, layOut: LayOut): AsyncIterable<PageLayout> =>
      this.#limited(range.laidOut(pageLimit, layOut), { room, context });
    return { ...range, kind: "long", laidOut, close };
  }

  /**
   * Yields the pages of a range that is read while it is sent, and ends a call whose client takes
   * too long to receive a page. A page of large records enlarges the memory reservation, which
   * delays other range reads.
   */
  async *#limited(
    pages: AsyncIterable<PageLayout>,
    { room, context }: { room: ResponseRoom; context: RpcContext },
  ): AsyncGenerator<PageLayout, void, void> {
    for await (const page of pages) {
      const records = page.valueOffsets.length;
      traceRows(context, records);
      const bytes = page.bytes.buffer.byteLength + records * RECORD_OVERHEAD_BYTES;
      using _unread = room.keep(Math.max(LONG_RANGE_BYTES, 2 * bytes));
      using _timer = disconnectIfUnread(context, "rangePage", this.#dependencies.clock);
      yield page;
    }
  }
}

export function isList({ rangeEnd }: KvRangeRequest): boolean {
  return rangeEnd.length > 0;
}
