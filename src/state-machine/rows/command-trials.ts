import { inspect } from "node:util";
import type { KeyValueView } from "../../model/key-value.ts";
import { valueAt } from "../../utils/json.ts";
import type {
  CallNames,
  QueryLimits,
  TrialCommand,
  TrialRuns,
  TrialVerdict,
} from "../row-inspection.ts";
import { callName } from "./call-name.ts";
import { missingParts } from "./command-context.ts";
import { seededRandom, withEntryGlobals } from "./entry-globals.ts";
import type { Catalog } from "./index-catalog.ts";
import {
  INTERRUPTED_AFTER,
  runInterruptibly,
  threadCpuMs,
  waitForInterruption,
} from "./interruptible.ts";
import { outsideCommand, withLastingGlobals } from "./lasting-globals.ts";
import type { Ledger } from "./ledger.ts";
import { NO_LOG } from "./no-log.ts";
import { RowBatch, type RowBatchDependencies } from "./row-batch.ts";
import { decodeRowEntry } from "./row-entry.ts";
import { readVersion } from "./row-layout.ts";
import { withoutStrayPromises } from "./stray-promises.ts";
import { ValueEncoder } from "./value-encoder.ts";

/** The member's watchdog ends a process whose main thread is busy for 45 s. */
const TIMEOUT_MS = { min: 10, max: 30_000 };
/**
 * A late command is refused once its attempts have had the processor for this share of the limit.
 * Until then it is tried again, because the process may have been paused or throttled.
 */
const CPU_SHARE = 0.8;
const ATTEMPTS_MAX = 10;
/**
 * A trial run begins below this many arguments, which take about 40 % of the stack. A member that
 * has not optimized the command's code yet needs more stack for the same recursion.
 */
const STACK_FILLER_LENGTH = 48 * 1024;
/** Each promise of a command is kept, and gets a handler afterwards that takes more memory. */
const PROMISES_MAX = 20_000;
const PASSED: TrialVerdict = { kind: "passed" };

type Resource = Extract<TrialVerdict, { readonly kind: "refused" }>["resource"];

interface TrialDependencies extends Pick<RowBatchDependencies, "rules" | "known"> {
  readonly names: CallNames | null;
  /** Returns true if the cluster or its version of the rules has begun with format version 20. */
  readonly isGuarded: () => boolean;
  /** Returns the applied state, whose view the caller closes. */
  readonly state: () => {
    readonly view: KeyValueView & { readonly appliedIndex: number };
    readonly ledger: Ledger | null;
    readonly catalog: Catalog;
  };
}

/** @throws RangeError if the option of a module is invalid. */
export function checkTrialOption(option: unknown): void {
  const timeoutMs = valueAt(option, "timeoutMs");
  const { min, max } = TIMEOUT_MS;
  const isLimit = typeof timeoutMs === "number" && timeoutMs >= min && timeoutMs <= max;
  if (option !== undefined && typeof option !== "boolean" && !isLimit) {
    throw new RangeError(
      `trialRuns must be true, false or { timeoutMs } with a number from ${min} to ${max}, found ${inspect(option)}`,
    );
  }
}

/**
 * Applies each command to a draft of its own, which is thrown away. Several commands share one time
 * limit, because each limit has a cost. An interruption skips `finally` blocks, so everything that
 * a command replaces or opens is put back outside the interrupted code.
 */
export class CommandTrials implements TrialRuns {
  readonly #dependencies: TrialDependencies;
  /** What the real run of a command would log or count goes nowhere. */
  readonly #silent: RowBatchDependencies;
  readonly #attempts = new WeakMap<
    TrialCommand,
    { readonly count: number; readonly cpuMs: number }
  >();
  readonly #stackFiller: readonly number[] = Array.from({ length: STACK_FILLER_LENGTH }, () => 0);
  #endMs = Infinity;
  #isLate = false;

  constructor(dependencies: TrialDependencies) {
    const { rules, known, names } = dependencies;
    const logger = NO_LOG;
    this.#dependencies = dependencies;
    this.#silent = {
      rules,
      known,
      values: new ValueEncoder({ logger }),
      missing: missingParts({ isRefused: rules.needsStamps === true }, { logger }),
      reports: { names, logger, watch: null },
      expectIndexes: () => undefined,
      reading: () => this.#checkTime(),
      logger,
    };
  }

  /** An application from before trial runs were the default may rely on slow commands. */
  get timeoutMs(): number | null {
    const { rules, isGuarded } = this.#dependencies;
    if (rules.trialRuns === undefined) {
      return isGuarded() ? null : TIMEOUT_MS.max;
    }
    return typeof rules.trialRuns === "object" ? rules.trialRuns.timeoutMs : null;
  }

  runSome(commands: readonly TrialCommand[], limits: QueryLimits): readonly TrialVerdict[] {
    const state = this.#dependencies.state();
    try {
      return this.#runRound(commands, { state, limits });
    } finally {
      state.view.close();
    }
  }

  #runRound(
    commands: readonly TrialCommand[],
    {
      state,
      limits,
    }: { readonly state: ReturnType<TrialDependencies["state"]>; readonly limits: QueryLimits },
  ): readonly TrialVerdict[] {
    const { timeoutMs, roundMs, clock, watch, isPatient = false } = limits;
    const repeats = (isPatient && commands[0] && this.#attempts.get(commands[0])?.count) || 0;
    const realMs = timeoutMs * 2 ** repeats;
    const { view } = state;
    const shared = { get: view.get.bind(view), scan: view.scan.bind(view), close: () => undefined };
    const index = view.appliedIndex + 1;
    const version = readVersion(view);
    const drafts: RowBatch[] = [];
    const outcomes: (Resource | null)[] = [];
    const [roundEndMs, startCpuMs] = [clock.now() + roundMs, threadCpuMs()];
    const interruptMs = realMs === 0 ? 0 : INTERRUPTED_AFTER * realMs + roundMs;
    const interruptAtMs = performance.now() + (interruptMs || Infinity);
    const runAll = (): void => {
      for (const { data, stamp } of commands) {
        const draft = new RowBatch({ ...state, view: shared, version }, this.#silent);
        drafts.push(draft);
        watch?.next("the trial run of a command", interruptAtMs - performance.now());
        const lacked = callsApplication(data)
          ? this.#run(() => draft.apply({ index, term: 0, data, stamp }), realMs)
          : null;
        watch?.settle?.();
        outcomes.push(lacked);
        if (lacked !== null || clock.now() >= roundEndMs) {
          return;
        }
      }
    };
    let hasFilledHeap = false;
    try {
      watch?.begin();
      const run = (): void => {
        runInterruptibly(() => Reflect.apply(runAll, undefined, this.#stackFiller), interruptMs);
        watch?.next("", Infinity);
      };
      withoutStrayPromises(
        () => restoringGlobals(index, run),
        NO_LOG,
        (count) => {
          if (count === PROMISES_MAX && interruptMs > 0) {
            hasFilledHeap = true;
            waitForInterruption();
          }
        },
      );
    } finally {
      hasFilledHeap = watch?.end() === true || hasFilledHeap;
      for (const draft of drafts) {
        draft[Symbol.dispose]();
      }
    }
    if (outcomes.length < drafts.length) {
      outcomes.push(hasFilledHeap ? "memory" : "time");
    }
    const isMemberFull = (watch?.whyNotFinished?.() ?? null) !== null;
    return commands.slice(0, outcomes.length).flatMap((command, at) => {
      const lacked = outcomes[at] ?? null;
      if (lacked === null) {
        return [PASSED];
      }
      if (lacked === "time" && isMemberFull) {
        return [{ kind: "starved", of: "memory" }];
      }
      const { count = 0, cpuMs: earlierMs = 0 } = this.#attempts.get(command) ?? {};
      const cpuMs = (isPatient ? 0 : earlierMs) + threadCpuMs() - startCpuMs;
      if (lacked !== "time" || cpuMs >= CPU_SHARE * timeoutMs) {
        return [
          this.#refusal(command, {
            resource: lacked,
            timeoutMs,
            isThrottled: count > 1 && !isPatient,
          }),
        ];
      }
      this.#attempts.set(command, { count: count + 1, cpuMs });
      return count + 1 < ATTEMPTS_MAX ? [] : [{ kind: "starved" }];
    });
  }

  /** Returns what the command has run out of, if anything. */
  #run(apply: () => unknown, timeoutMs: number): Resource | null {
    this.#endMs = timeoutMs === 0 ? Infinity : performance.now() + timeoutMs;
    this.#isLate = false;
    let lacked: Resource | null = null;
    try {
      apply();
    } catch (error) {
      // Any other error comes from the store, which has reported it, or from rows that are newer
      // than the ledger in memory. Neither says anything about the command.
      if (error instanceof RangeError) {
        lacked = error.message.includes("call stack") ? "stack" : "memory";
      }
    }
    return this.#isLate ? "time" : lacked;
  }

  /** Ending a command here is cleaner than interrupting it, which may happen inside the store. */
  #checkTime(): void {
    if (outsideCommand(() => performance.now()) > this.#endMs) {
      this.#isLate = true;
      throw new Error("the time for this trial run is over");
    }
  }

  #refusal(
    { data }: TrialCommand,
    {
      resource,
      timeoutMs,
      isThrottled,
    }: { readonly resource: Resource; readonly timeoutMs: number; readonly isThrottled: boolean },
  ): TrialVerdict {
    const { call, given, subject } = describeCall(data);
    const isKnown = typeof given === "string" && this.#dependencies.names?.[call].has(given);
    const [what, advice] = {
      time: [
        `took longer than ${timeoutMs} ms`,
        "look for an endless loop, divide the work among several commands, or raise trialRuns.timeoutMs",
      ],
      stack: ["ran out of stack", "look for an endless or very deep recursion"],
      memory: [
        "nearly filled this member's memory",
        "look for a loop that keeps allocating, or give the members more memory",
      ],
    }[resource];
    const hint =
      resource === "time" && isThrottled
        ? "; this member also got less than half of a processor in several attempts, so it may need more CPU"
        : "";
    const message = `${subject} ${what} in its trial run, and was not proposed: ${advice}${hint}`;
    return { kind: "refused", resource, call, name: isKnown === true ? given : "", message };
  }
}

/** The machine's other entries, such as the steps of an index, run only code that bounds itself. */
function callsApplication(data: Uint8Array): boolean {
  return data[0] !== 0 || ["timer", "retry"].includes(decodeRowEntry(data).kind);
}

function describeCall(data: Uint8Array): {
  readonly call: "command" | "timer";
  /** The name of the function, which a client may have made up. */
  readonly given: unknown;
  readonly subject: string;
} {
  const entry = decodeRowEntry(data, "refuse");
  if (entry.kind === "timer" || entry.kind === "retry") {
    // A definition names a timer by its function and its id.
    return { call: "timer", given: entry.name.split("/")[0], subject: `the timer ${entry.name}` };
  }
  const command = entry.kind === "command" ? entry.command : null;
  const given = valueAt(command, "command");
  return { call: "command", given, subject: callName("command", command) };
}

/** Each wrapper of a command puts back what it has found, so an outer one undoes the inner ones. */
function restoringGlobals(index: number, call: () => unknown): void {
  const { RangeError: real } = globalThis;
  const now = Date.now();
  const values = { now, random: seededRandom(index, now) };
  try {
    withLastingGlobals(values, () => withEntryGlobals(values, call));
  } finally {
    globalThis.RangeError = real;
  }
}
