import { RaftClientError } from "../client/client-error.ts";
import { type Calls, type StateMachineClient, typedClient } from "../client/typed-client.ts";
import type { RequestLimits } from "../client/types.ts";
import type { StateMachineDefinition } from "../state-machine/definition/types.ts";
import { StateMachineError } from "../state-machine/errors.ts";
import { COMMAND_BYTES_DEFAULT } from "../state-machine/rows/checks.ts";
import { decodeRowEntry, encodeSwitch } from "../state-machine/rows/row-entry.ts";
import type { CommandResult } from "../state-machine/types.ts";
import { type Logger, SILENT_LOGGER } from "../utils/logger.ts";
import { onSharedAbort } from "../utils/on-abort.ts";
import { WakeUp } from "../utils/wake-up.ts";
import { loadAfresh } from "./fresh-module.ts";
import { TwinMachines } from "./twin-machines.ts";

const START_MS: number = Date.UTC(2030, 0, 1);
/** More timers than this at one moment mean that a timer keeps setting itself without a delay. */
const TIMERS_AT_ONCE_MAX = 1_000_000;

export interface TestClusterOptions {
  /** The Unix time at which the fake clock begins. The default is 1 January 2030. */
  readonly now?: number;
  /** The version that is in force until `upgrade`. The default is that of the definition. */
  readonly version?: number;
  /**
   * The URL or the absolute path of the module that exports the definition. The second copy is then
   * loaded from it again and again, which reveals state that is kept in a variable.
   */
  readonly module?: URL | string;
}

/** A state machine in memory, with a clock that moves only when the test says so. */
export interface TestCluster<Definition extends StateMachineDefinition> {
  /** An anonymous client. A command that is not deterministic throws a `NondeterminismError`. */
  readonly client: StateMachineClient<Definition>;
  /** Returns a client whose commands and queries see this caller. */
  as(caller: string): StateMachineClient<Definition>;
  readonly now: number;
  /** Moves the clock, and runs each timer at its time. It rejects if a timer throws. */
  advance(durationMs: number): Promise<void>;
  /** Puts the definition's own version in force, as at the end of a rolling upgrade. */
  upgrade(): Promise<void>;
  /** Returns the rows whose keys begin with `prefix`. */
  rows(prefix?: string): Record<string, unknown>;
}

/** Runs a definition in memory. Each command is applied to two copies, which must agree. */
export function createTestCluster<Definition extends StateMachineDefinition>(
  definition: Definition,
  options: TestClusterOptions = {},
): TestCluster<Definition> {
  return new MemoryCluster(definition, options);
}

class MemoryCluster<Definition extends StateMachineDefinition> implements TestCluster<Definition> {
  readonly client: StateMachineClient<Definition>;
  readonly #twins: TwinMachines;
  readonly #upgrade: Uint8Array;
  #now: number;
  #queue: Promise<unknown>;
  /** The last error of the application's code that a real member would only write to its log. */
  #logged: unknown;

  constructor(definition: Definition, options: TestClusterOptions) {
    const { now = START_MS, version = definition.version, module } = options;
    checkInteger("now", now, { min: 0, max: Number.MAX_SAFE_INTEGER });
    checkInteger("version", version, { min: 1, max: definition.version });
    const logger: Logger = {
      ...SILENT_LOGGER,
      warn: (_message, fields) => {
        this.#logged = fields?.["err"];
      },
    };
    const { commandBytesMax = COMMAND_BYTES_DEFAULT } = definition;
    this.#twins = new TwinMachines(definition, {
      logger,
      loadAfresh: module === undefined ? undefined : () => loadAfresh(module),
    });
    this.#upgrade = encodeSwitch(definition.version, commandBytesMax);
    this.#now = now;
    this.#queue = this.#apply(encodeSwitch(version, commandBytesMax), null);
    this.client = typedClient(this.#callsOf(null));
  }

  get now(): number {
    return this.#now;
  }

  as(caller: string): StateMachineClient<Definition> {
    return typedClient(this.#callsOf(caller));
  }

  async advance(durationMs: number): Promise<void> {
    checkInteger("the duration", durationMs, { min: 0, max: Number.MAX_SAFE_INTEGER - this.#now });
    await this.#serially(async () => {
      const endMs = this.#now + durationMs;
      for (let atOnce = 0; ; atOnce += 1) {
        const [timer] = this.#twins.rows.dueTimers({ nowMs: endMs, limit: 1 });
        if (timer === undefined) {
          break;
        }
        atOnce = timer.atMs > this.#now ? 0 : atOnce;
        if (atOnce > TIMERS_AT_ONCE_MAX) {
          throw new Error(`over ${TIMERS_AT_ONCE_MAX} timers have run at the time ${this.#now}`);
        }
        this.#now = Math.max(this.#now, timer.atMs);
        await this.#fire(timer.firing);
      }
      this.#now = endMs;
    });
  }

  async upgrade(): Promise<void> {
    await this.#serially(() => this.#apply(this.#upgrade, null));
  }

  rows(prefix = ""): Record<string, unknown> {
    const rows: [string, unknown][] = [];
    for (let start = ""; ; ) {
      const page = this.#twins.rows.browse({ prefix, start, limit: Infinity });
      const last = page.at(-1);
      if (last === undefined) {
        return Object.fromEntries(rows);
      }
      for (const { key, value } of page) {
        rows.push([key, JSON.parse(value)]);
      }
      start = `${last.key}\0`;
    }
  }

  async #fire(firing: Uint8Array): Promise<void> {
    const result = await this.#apply(firing, null);
    const entry = decodeRowEntry(firing);
    if (result.kind === "rejected" && entry.kind === "timer") {
      throw new Error(`the timer ${entry.name} has failed: ${this.#explain(result.message)}`, {
        cause: this.#logged,
      });
    }
  }

  #apply(data: Uint8Array, caller: string | null): Promise<CommandResult> {
    this.#logged = undefined;
    return this.#twins.apply(data, { timeMs: this.#now, caller, hasChecks: true });
  }

  #serially<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(work);
    // The caller gets the failure, which must not fail the next call too.
    this.#queue = done.catch(() => undefined);
    return done;
  }

  #callsOf(caller: string | null): Calls {
    const closing = new AbortController();
    const { signal } = closing;
    const checkOpen = (): void => {
      if (signal.aborted) {
        throw new RaftClientError("the client is closed", {
          code: "CANCELLED",
          outcome: "notDone",
        });
      }
    };
    return {
      propose: (data) =>
        this.#serially(async () => {
          checkOpen();
          const result = await this.#apply(data, caller);
          if (result.kind === "rejected") {
            throw this.#refusal(result);
          }
          return result.result;
        }),
      query: (data) =>
        this.#serially(async () => {
          checkOpen();
          return await this.#read(() => this.#twins.machine.query(data, { signal, caller }));
        }),
      watch: (data, limits) => this.#watch(data, { ...limits, caller, closed: signal }),
      close: () => closing.abort(),
    };
  }

  async *#watch(
    data: Uint8Array,
    options: RequestLimits & { readonly caller: string | null; readonly closed: AbortSignal },
  ): AsyncGenerator<Uint8Array, void, void> {
    const { caller, closed, signal = closed } = options;
    const wakeUp = new WakeUp();
    const changed = (): void => wakeUp.ring();
    using _closing = onSharedAbort(closed, changed);
    using _aborting = onSharedAbort(signal, changed);
    using query = this.#twins.rows.follow(data, { caller, changed });
    let yielded: Uint8Array | null = null;
    while (!closed.aborted && !signal.aborted) {
      const { result } = await this.#serially(() => this.#read(async () => query.run()));
      if (yielded === null || Buffer.compare(result, yielded) !== 0) {
        yielded = result;
        yield result;
      }
      await wakeUp.wait();
    }
  }

  async #read<T>(read: () => Promise<T>): Promise<T> {
    this.#logged = undefined;
    try {
      return await read();
    } catch (error) {
      throw error instanceof StateMachineError && error.detail.code === "REJECTED"
        ? this.#refusal({ kind: "rejected", code: error.detail.rejection, message: error.message })
        : error;
    }
  }

  #refusal({ code, message, session }: CommandResult & { kind: "rejected" }): RaftClientError {
    const outcome = session === "result-not-kept" ? "done" : "notDone";
    return new RaftClientError(this.#explain(message), { code, outcome, cause: this.#logged });
  }

  /** A real member points to its log for a bug, but a test has no log. */
  #explain(message: string): string {
    return this.#logged instanceof Error ? `${message} (${String(this.#logged)})` : message;
  }
}

function checkInteger(
  name: string,
  value: number,
  { min, max }: { readonly min: number; readonly max: number },
): void {
  if (!Number.isSafeInteger(value) || value < min || value > max) {
    throw new TypeError(`${name} must be an integer from ${min} to ${max}, found ${String(value)}`);
  }
}
