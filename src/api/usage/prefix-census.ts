import type { raft } from "../../gen/proto.js";
import {
  type CensusPosition,
  censusStep,
  CENSUS_START,
} from "../../state-machine/kv/counting/census.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Clock } from "../../utils/clock.ts";
import { PrefixTable, tenantUsers } from "./prefix-table.ts";

const KEPT_PREFIXES = 5000;
/** A result is reused for this many times as long as it took to count. */
const REUSE_FACTOR = 5;
const REUSE_MS_MIN = 1000;
/** If nobody asks for this long, the count is stopped and its result is dropped. */
const IDLE_MS = 90_000;

type Machine = Pick<KvStateMachine, "auth" | "readRows">;

interface Count {
  readonly machine: Machine;
  readonly table: PrefixTable;
  readonly startMs: number;
  rowsRead: number;
}

/**
 * Counts the stored keys and bytes by prefix, in the background and only while somebody asks for
 * them. Writes therefore pay nothing for these figures.
 */
export class PrefixCensus {
  readonly #clock: Clock;
  #running: Count | null = null;
  #result: {
    readonly table: PrefixTable;
    readonly startMs: number;
    readonly reusedUntilMs: number;
  } | null = null;
  #failure: { readonly error: unknown } | null = null;
  #idle: Disposable | null = null;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /**
   * Returns the latest result, and begins a new count if one is due.
   *
   * @throws the error that has ended the last count.
   */
  read(machine: Machine, tenantPrefix: string): raft.v1.CountPrefixesResponse.$Shape {
    const failure = this.#failure;
    if (failure !== null) {
      this.#forget();
      throw failure.error;
    }
    this.#idle?.[Symbol.dispose]();
    this.#idle = this.#clock.after(IDLE_MS, () => this.#forget());
    const startMs = this.#clock.now();
    if (this.#running === null && startMs >= (this.#result?.reusedUntilMs ?? startMs)) {
      const table = new PrefixTable(
        { kept: KEPT_PREFIXES, weightOf: ({ storedBytes }) => storedBytes },
        tenantUsers(machine.auth.state),
      );
      this.#running = { machine, table, startMs, rowsRead: 0 };
      this.#step(this.#running, CENSUS_START);
    }
    return {
      prefixes: this.#result?.table.list(tenantPrefix) ?? [],
      ageSeconds: Math.round((startMs - (this.#result?.startMs ?? startMs)) / 1000),
      isCounted: this.#result !== null,
      isCounting: this.#running !== null,
      rowsRead: this.#running?.rowsRead ?? 0,
    };
  }

  #step(count: Count, position: CensusPosition): void {
    if (count !== this.#running) {
      return;
    }
    const { machine, table, startMs } = count;
    const stepStartMs = this.#clock.now();
    try {
      const next = machine.readRows((source) =>
        censusStep(position, { ...source, ...source.past() }, (key, bytes, keys) => {
          const figures = table.of(key);
          figures.storedBytes += bytes;
          figures.keys += keys;
          count.rowsRead += 1;
        }),
      );
      const nowMs = this.#clock.now();
      if (next === null) {
        const reusedMs = Math.max(REUSE_MS_MIN, REUSE_FACTOR * (nowMs - startMs));
        this.#result = { table, startMs, reusedUntilMs: nowMs + reusedMs };
        this.#running = null;
      } else {
        // The rest leaves at least half of the time to clients.
        this.#clock.after(nowMs - stepStartMs, () => this.#step(count, next));
      }
    } catch (error) {
      this.#failure = { error };
    }
  }

  #forget(): void {
    this.#running = null;
    this.#result = null;
    this.#failure = null;
  }
}
