import type { QueryWatch } from "../../state-machine/row-inspection.ts";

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
const QUERIES = 2;
const NAME_BYTES = 3;
const NAME_AT = 32;
const NAME_BYTES_MAX = 256;

/** The memory in which the main thread shows the watchdog what the state machine is doing. */
export class WatchdogMemory {
  readonly buffer: SharedArrayBuffer;
  readonly #counters: Int32Array;
  readonly #indexes: Float64Array;
  readonly #name: Buffer;
  /** The main thread calls these around a query, or around several in a row. */
  readonly queries: QueryWatch = {
    begin: () => {
      this.#counters[NAME_BYTES] = 0;
      Atomics.add(this.#counters, QUERIES, 1);
    },
    name: (name) => {
      this.#counters[NAME_BYTES] = this.#name.write(name);
    },
    end: () => void Atomics.add(this.#counters, QUERIES, 1),
  };

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(NAME_AT + NAME_BYTES_MAX)) {
    this.buffer = buffer;
    this.#counters = new Int32Array(buffer, 0, 4);
    this.#indexes = new Float64Array(buffer, 16, 2);
    this.#name = Buffer.from(buffer, NAME_AT);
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

  /** Returns a number that identifies the running queries and the current one's name, or null. */
  runningQuery(): { readonly id: number; readonly name: string } | null {
    const id = Atomics.load(this.#counters, QUERIES);
    const name = this.#name.toString("utf8", 0, this.#counters[NAME_BYTES]) || "a query";
    return id % 2 === 0 ? null : { id, name };
  }

  commands(): { readonly first: number; readonly last: number } {
    const [first = 0, last = 0] = this.#indexes;
    return { first, last };
  }

  markNoted(): void {
    Atomics.store(this.#counters, IS_NOTED, 1);
  }
}
