/** What the main thread gives to the watchdog's thread. */
export interface WatchdogData {
  readonly memory: SharedArrayBuffer;
  readonly dataDir: string;
  readonly timeoutSeconds: number;
}

/** The global function of the main thread that ends the process because a command hangs. */
export const END_HUNG = "raftcluster.endHung";
/** The global function of the main thread that looks at the heap in the middle of a query. */
export const CHECK_HEAP = "raftcluster.checkHeap";

const CALLS = 0;
const IS_NOTED = 1;
const QUERIES = 2;
const NAME_BYTES = 3;
const CHECK = 4;
const NAME_AT = 48;
const NAME_BYTES_MAX = 256;

/**
 * How far a check of the heap has come:
 * - `asked`: the watchdog waits for the answer, and the query has not returned since it asked.
 * - `held`: the heap is nearly full, and the check waits for the query's time limit.
 * - `ending`: the watchdog has asked for the query's termination, which follows the check.
 */
const CHECK_STATES = ["idle", "asked", "held", "ending"] as const;
export type CheckState = (typeof CHECK_STATES)[number];

/** The memory in which the main thread shows the watchdog what the state machine is doing. */
export class WatchdogMemory {
  readonly buffer: SharedArrayBuffer;
  readonly #counters: Int32Array;
  /** The first and the last index of the commands, and the time of a query's interruption. */
  readonly #numbers: Float64Array;
  readonly #name: Buffer;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(NAME_AT + NAME_BYTES_MAX)) {
    this.buffer = buffer;
    this.#counters = new Int32Array(buffer, 0, 5);
    this.#numbers = new Float64Array(buffer, 24, 3);
    this.#name = Buffer.from(buffer, NAME_AT);
  }

  begin(first: number, last: number): void {
    this.#numbers[0] = first;
    this.#numbers[1] = last;
    Atomics.add(this.#counters, CALLS, 1);
  }

  /** Returns true if the watchdog has written a note, which is now out of date. */
  end(): boolean {
    Atomics.add(this.#counters, CALLS, 1);
    return Atomics.exchange(this.#counters, IS_NOTED, 0) === 1;
  }

  /** Returns a number that identifies the running call of `apply`, or null if none runs. */
  runningCall(): number | null {
    const calls = Atomics.load(this.#counters, CALLS);
    return calls % 2 === 0 ? null : calls;
  }

  /** The main thread calls this before and after a query, or several in a row. */
  toggleQueries(): void {
    this.setQuery("", Infinity);
    Atomics.add(this.#counters, QUERIES, 1);
    Atomics.notify(this.#counters, QUERIES);
  }

  /** Resolves once a query begins, or at once if one is running. */
  async whenQueried(): Promise<void> {
    const id = Atomics.load(this.#counters, QUERIES);
    if (id % 2 === 0) {
      await Atomics.waitAsync(this.#counters, QUERIES, id).value;
    }
  }

  setQuery(name: string, interruptedInMs: number): void {
    this.#counters[NAME_BYTES] = name === "" ? 0 : this.#name.write(name);
    this.#numbers[2] = sharedNowMs() + interruptedInMs;
  }

  /** Returns null unless a query runs. The id identifies it and the others in its row. */
  runningQuery(): {
    readonly id: number;
    readonly name: string;
    readonly interruptedInMs: number;
  } | null {
    const id = Atomics.load(this.#counters, QUERIES);
    if (id % 2 === 0) {
      return null;
    }
    const name = this.#name.toString("utf8", 0, this.#counters[NAME_BYTES]) || "a query";
    return { id, name, interruptedInMs: (this.#numbers[2] ?? Infinity) - sharedNowMs() };
  }

  checkState(): CheckState {
    return CHECK_STATES[Atomics.load(this.#counters, CHECK)] ?? "idle";
  }

  /** Returns false, and changes nothing, unless the check is in the state `from`. */
  moveCheck(from: CheckState, to: CheckState): boolean {
    const [expected, next] = [CHECK_STATES.indexOf(from), CHECK_STATES.indexOf(to)];
    return Atomics.compareExchange(this.#counters, CHECK, expected, next) === expected;
  }

  commands(): { readonly first: number; readonly last: number } {
    const [first = 0, last = 0] = this.#numbers;
    return { first, last };
  }

  markNoted(): void {
    Atomics.store(this.#counters, IS_NOTED, 1);
  }
}

/** Unlike `performance.now`, this has the same origin in all threads. */
function sharedNowMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return 1000 * seconds + nanoseconds / 1e6;
}
