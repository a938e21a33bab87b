import { RaftClientError } from "../client/client-error.ts";
import { type Calls, type StateMachineClient, typedClient } from "../client/typed-client.ts";
import type { RequestLimits } from "../client/types.ts";
import { FORMAT_VERSIONS } from "../model/format-versions.ts";
import type { StateMachineDefinition } from "../state-machine/definition/types.ts";
import { StateMachineError } from "../state-machine/errors.ts";
import {
  ADMINISTRATOR,
  type DueTimer,
  type PendingQuery,
  type QueryAnswer,
  type TrialCommand,
} from "../state-machine/row-inspection.ts";
import { COMMAND_BYTES_DEFAULT } from "../state-machine/rows/checks.ts";
import {
  describeIndex,
  describeUnlisted,
  indexesOf,
  nameOfIndex,
  unlistedIndexesOf,
} from "../state-machine/rows/index-spec.ts";
import { loadAfresh } from "../state-machine/rows/fresh-module.ts";
import { checkReleases, neededRelease } from "../state-machine/rows/releases.ts";
import { decodeRowEntry, encodeFailure, encodeSwitch } from "../state-machine/rows/row-entry.ts";
import { UNLISTED_INDEX } from "../state-machine/rows/row-state-machine.ts";
import type { StampedRowRules } from "../state-machine/rows/types.ts";
import { stampOf } from "../state-machine/sessions/session-envelope.ts";
import type { CommandResult, Stamp } from "../state-machine/types.ts";
import { type Logger, SILENT_LOGGER } from "../utils/logger.ts";
import { onSharedAbort } from "../utils/on-abort.ts";
import { WakeUp } from "../utils/wake-up.ts";
import { MemberLimits, type TestLimits } from "./member-limits.ts";
import { TwinMachines } from "./twin-machines.ts";

const START_MS: number = Date.UTC(2030, 0, 1);
/** More timers than this at one moment mean that a timer keeps setting itself without a delay. */
const TIMERS_AT_ONCE_MAX = 1_000_000;

export interface TestClusterOptions {
  /** The Unix time at which the fake clock begins. The default is 1 January 2030. */
  readonly now?: number;
  /**
   * The version that is in force until `upgrade`, whose code and indexes come from the definition's
   * `previous`. The default is the definition's own version, as in a new cluster.
   */
  readonly version?: number;
  /**
   * The URL or the absolute path of the module that exports the definition. The second copy is then
   * loaded from it again and again, which reveals state that is kept in a variable.
   */
  readonly module?: URL | string;
  /**
   * A copy of the definition that runs in production, to check `oldestVersion` or a change without
   * a new version. Until `upgrade`, its version and its indexes are in force, and each command must
   * have the same effect with both definitions.
   */
  readonly previous?: StateMachineDefinition;
  readonly limits?: TestLimits;
}

/** A line that a command, a timer or a query has written with `context.log`. */
export interface LogLine {
  readonly message: string;
  readonly fields: unknown;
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
  /**
   * Puts the definition's own version in force, as at the end of a rolling upgrade, and builds its
   * new indexes. It rejects if one cannot be built.
   */
  upgrade(): Promise<void>;
  readonly logs: readonly LogLine[];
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
  readonly logs: LogLine[] = [];
  readonly #twins: TwinMachines;
  readonly #limits: MemberLimits;
  readonly #upgrade: Uint8Array;
  #now: number;
  #queue: Promise<unknown>;
  /** The last error of the application's code that a real member would only write to its log. */
  #logged: unknown;
  /** A real member only logs this mistake too, because it cannot refuse the command safely. */
  #unlisted: string | null = null;

  constructor(definition: Definition, options: TestClusterOptions) {
    const { now = START_MS, module, previous, limits = {} } = options;
    const first = previous ?? definition;
    const { version = first.version } = options;
    checkInteger("now", now, { min: 0, max: Number.MAX_SAFE_INTEGER });
    checkInteger("previous.version", first.version, { min: 1, max: definition.version });
    checkInteger("version", version, { min: 1, max: first.version });
    checkReleases(definition);
    neededRelease(definition, version);
    if (first.version === definition.version) {
      checkSameIndexes(first, definition);
    }
    checkNoneForgotten(previous ?? definition.previous ?? definition, definition);
    const logger: Logger = {
      ...SILENT_LOGGER,
      info: (message, { call, fields } = {}) => {
        this.logs.push(...(call === undefined ? [] : [{ message, fields }]));
      },
      warn: (_message, fields) => {
        this.#logged = fields?.["err"] ?? this.#logged;
      },
      error: (message, fields) => {
        this.#unlisted ??= message === UNLISTED_INDEX ? String(fields?.["index"]) : null;
      },
    };
    this.#limits = new MemberLimits(limits);
    this.#twins = new TwinMachines(definition, {
      logger,
      memory: this.#limits.memory,
      previous,
      loadAfresh: module === undefined ? undefined : () => loadAfresh(module),
    });
    this.#twins.rows.administration?.observe({ hasLed: () => true, called: () => undefined });
    this.#upgrade = switchOf(definition, definition.version);
    this.#now = now;
    this.#queue = this.#apply(switchOf(neededRelease(first, version), version), null);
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
        await this.#fire(timer);
      }
      this.#now = endMs;
    });
  }

  async upgrade(): Promise<void> {
    await this.#serially(async () => {
      this.#twins.endUpgrade();
      await this.#apply(this.#upgrade, null);
      const indexes = this.#twins.rows.administration?.indexes() ?? [];
      const failed = indexes.find(({ state }) => state === "failed");
      if (failed !== undefined) {
        throw new Error(`the index ${failed.name} cannot be built: ${failed.problem}`);
      }
    });
  }

  rows(prefix = ""): Record<string, unknown> {
    const rows: [string, unknown][] = [];
    for (let start = ""; ;) {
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

  async #fire(timer: DueTimer): Promise<void> {
    const { firing } = timer;
    const message = this.#whyNotRun({ data: firing, stamp: this.#stampOf(null) });
    const result =
      message === null ? await this.#apply(firing, null) : await this.#fail(timer, message);
    const entry = decodeRowEntry(firing);
    if (result.kind === "rejected" && entry.kind === "timer") {
      throw new Error(`the timer ${entry.name} has failed: ${this.#explain(result.message)}`, {
        cause: this.#logged,
      });
    }
  }

  async #fail(timer: DueTimer, message: string): Promise<CommandResult> {
    await this.#apply(encodeFailure(timer, message), ADMINISTRATOR);
    return { kind: "rejected", code: "RESOURCE_EXHAUSTED", message };
  }

  #stampOf(caller: string | null): Stamp {
    return stampOf(FORMAT_VERSIONS.max, this.#now, caller);
  }

  /** Returns the reason if a command or a timer fails its trial run. */
  #whyNotRun(command: TrialCommand): string | null {
    const { trials } = this.#twins.rows;
    const [verdict] = trials?.runSome([command], this.#limits.ofTrials(trials)) ?? [];
    if (trials === undefined || verdict?.kind === "passed") {
      return null;
    }
    // A real client would turn to another member if the process hardly ran.
    return verdict?.kind === "refused" ? verdict.message : this.#whyNotRun(command);
  }

  /** Applies an entry, and then all steps of the builds that it has begun. */
  async #apply(data: Uint8Array, caller: string | null): Promise<CommandResult> {
    const stamp = this.#stampOf(caller);
    const nextStep = (): Uint8Array | null => this.#twins.rows.administration?.indexStep() ?? null;
    this.#logged = undefined;
    const result = await this.#twins.apply(data, stamp);
    for (let step = nextStep(); step !== null; step = nextStep()) {
      await this.#twins.apply(step, stamp);
    }
    if (this.#unlisted !== null) {
      throw new Error(`${UNLISTED_INDEX}: ${this.#unlisted}`);
    }
    return result;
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
          this.#limits.check(data, "call");
          const message = this.#whyNotRun({ data, stamp: this.#stampOf(caller) });
          if (message !== null) {
            throw new RaftClientError(message, { code: "RESOURCE_EXHAUSTED", outcome: "notDone" });
          }
          const result = await this.#apply(data, caller);
          if (result.kind === "rejected") {
            throw this.#refusal(result);
          }
          return result.result;
        }),
      query: (data) =>
        this.#serially(async () => {
          checkOpen();
          this.#limits.check(data, "call");
          return this.#read({ request: data, caller }).result;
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
    this.#limits.check(data, "live query");
    const wakeUp = new WakeUp();
    const changed = (): void => wakeUp.ring();
    using _closing = onSharedAbort(closed, changed);
    using _aborting = onSharedAbort(signal, changed);
    using query = this.#twins.rows.follow(data, { caller, changed });
    let yielded: Uint8Array | null = null;
    while (!closed.aborted && !signal.aborted) {
      const { result } = await this.#serially(async () => this.#read(query));
      if (yielded === null || Buffer.compare(result, yielded) !== 0) {
        yielded = result;
        yield result;
      }
      await wakeUp.wait();
    }
  }

  #read(query: PendingQuery): QueryAnswer {
    this.#logged = undefined;
    try {
      // A query has no answer if the process hardly ran during its time, and is then run again.
      const [answer] = this.#twins.rows.answerSome?.([query], this.#limits.ofQueries) ?? [];
      return answer?.() ?? this.#read(query);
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

function switchOf(definition: StampedRowRules, version: number): Uint8Array {
  const { commandBytesMax = COMMAND_BYTES_DEFAULT } = definition;
  return encodeSwitch(version, { commandBytesMax, indexes: indexesOf(definition) });
}

function checkSameIndexes(previous: StateMachineDefinition, next: StateMachineDefinition): void {
  const [before, after] = [previous, next].map((definition) =>
    indexesOf(definition).map(describeIndex).toSorted().join(", "),
  );
  if (before !== after) {
    throw new TypeError(
      `the indexes have changed from ${before || "none"} to ${after || "none"}, so the version must be at least ${next.version + 1}`,
    );
  }
}

/** A test may declare tables for other definitions, so only an index that is lost counts. */
function checkNoneForgotten(previous: StampedRowRules, next: StateMachineDefinition): void {
  const [before, after] = [indexesOf(previous).map(nameOfIndex), indexesOf(next).map(nameOfIndex)];
  const forgotten = unlistedIndexesOf(next).filter(
    (name) => before.includes(name) && !after.includes(name),
  );
  if (forgotten.length > 0) {
    throw new TypeError(describeUnlisted(forgotten));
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
