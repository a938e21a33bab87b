/** What the main thread gives to the watchdog's thread. */
export interface WatchdogData {
  readonly memory: SharedArrayBuffer;
  readonly dataDir: string;
  readonly timeoutSeconds: number;
}

/** The global function of the main thread that ends the process because a command hangs. */
export const END_HUNG = "raftcluster.endHung";

const CALLS = 0;
const IS_NOTED = 1;

/** The memory in which the main thread shows the watchdog what the state machine is applying. */
export class WatchdogMemory {
  readonly buffer: SharedArrayBuffer;
  readonly #counters: Int32Array;
  readonly #indexes: Float64Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(24)) {
    this.buffer = buffer;
    this.#counters = new Int32Array(buffer, 0, 2);
    this.#indexes = new Float64Array(buffer, 8, 2);
  }

  begin(first: number, last: number): void {
    this.#indexes[0] = first;
    this.#indexes[1] = last;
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

  commands(): { readonly first: number; readonly last: number } {
    const [first = 0, last = 0] = this.#indexes;
    return { first, last };
  }

  markNoted(): void {
    Atomics.store(this.#counters, IS_NOTED, 1);
  }
}
