/** Stand-ins for the clocks and the cryptographic random sources of Node.js. */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { performance } from "node:perf_hooks";
import { valueAt } from "../../utils/json.ts";
import { ruleError } from "./row-refusal.ts";

/**
 * A command's clock advances by a millisecond after this many readings, so that a loop that waits
 * for it ends. The few readings of a library's first use then rarely make a member differ. This
 * number is part of the format.
 */
const READINGS_PER_MS = 1000;
const RANDOM_FUNCTIONS: readonly string[] = [
  "generateKeyPairSync",
  "generateKeySync",
  "generatePrimeSync",
  "randomBytes",
  "randomFillSync",
  "randomInt",
  "randomUUID",
  "randomUUIDv7",
];
/** The functions of `Temporal.Now`, with the methods that derive them from a zoned time. */
const TEMPORAL_FUNCTIONS: Readonly<Record<string, string | null>> = {
  instant: "toInstant",
  zonedDateTimeISO: null,
  plainDateTimeISO: "toPlainDateTime",
  plainDateISO: "toPlainDate",
  plainTimeISO: "toPlainTime",
};

/** What one run of a command has taken from Node.js. */
export class SourceGuard {
  readonly nowMs: number;
  /** The name of the first cryptographic random source that was called, if any. */
  drawnFrom: string | null = null;
  #readings = 0;

  constructor(nowMs: number) {
    this.nowMs = nowMs;
  }

  /** Returns a Unix time in whole milliseconds, which begins at the time of the entry. */
  readClock(): number {
    const passedMs = Math.floor(this.#readings / READINGS_PER_MS);
    this.#readings += 1;
    return this.nowMs + passedMs;
  }
}

/** Returns the error that refuses a command or a timer which has called a random source. */
export function drawnError(call: string, source: string): Error {
  return ruleError(
    "FAILED_PRECONDITION",
    `in ${call}, crypto.${source}() would give each member another value: create the value in the client and pass it as an input, or use context.index or context.random() if it need not be secret; nothing was written`,
  );
}

type CurrentGuard = () => SourceGuard | undefined;

/**
 * Installs stand-ins that behave like the originals while `current` returns no guard. Nothing is
 * replaced in a program that has frozen these objects.
 */
export function guardNodeSources(current: CurrentGuard): void {
  guardClocks(current);
  guardTemporal(current);
  const webCrypto: object = Object.getPrototypeOf(crypto.webcrypto);
  guardRandom(crypto, RANDOM_FUNCTIONS, current);
  guardRandom(webCrypto, ["getRandomValues", "randomUUID"], current);
  // Without this call, named imports such as `randomUUID` would keep the originals.
  syncBuiltinESMExports();
}

/** In a command, the process seems to have started in 1970, so that all clocks agree. */
function guardClocks(current: CurrentGuard): void {
  const clocks: object = Object.getPrototypeOf(performance);
  // A member reads this clock very often, and a proxy would be slower than a function.
  const realNow = performance.now.bind(performance);
  Reflect.set(clocks, "now", () => current()?.readClock() ?? realNow());
  const { timeOrigin } = performance;
  Reflect.defineProperty(clocks, "timeOrigin", { get: () => (current() ? 0 : timeOrigin) });
  replace(process, "uptime", { current, answer: (guard) => guard.readClock() / 1000 });
  replace(process.hrtime, "bigint", {
    current,
    answer: (guard) => 1_000_000n * BigInt(guard.readClock()),
  });
  replace(process, "hrtime", {
    current,
    answer: (guard, [since]) => {
      const [seconds = 0, nanoseconds = 0]: readonly number[] = Array.isArray(since) ? since : [];
      const passedMs = guard.readClock() - 1000 * seconds;
      const rest = 1e6 * (passedMs % 1000) - nanoseconds;
      const borrowed = rest < 0 ? 1 : 0;
      return [Math.trunc(passedMs / 1000) - borrowed, rest + 1e9 * borrowed];
    },
  });
}

/** `Temporal` exists from Node.js 26 on. Like `Date`, it stands still during a command. */
function guardTemporal(current: CurrentGuard): void {
  const now: unknown = valueAt(Reflect.get(globalThis, "Temporal"), "Now");
  if (typeof now !== "object" || now === null) {
    return;
  }
  for (const [name, derive] of Object.entries(TEMPORAL_FUNCTIONS)) {
    replace(now, name, {
      current,
      answer: ({ nowMs }, [zone = callMethod(now, "timeZoneId")]) => {
        const instant = callMethod(new Date(nowMs), "toTemporalInstant");
        const zoned = callMethod(instant, "toZonedDateTimeISO", zone);
        return derive === null ? zoned : callMethod(zoned, derive);
      },
    });
  }
}

/**
 * The call is only noted, and still returns true random values. If it threw, a library that fills
 * a pool with them would go on with an empty pool, and hand out predictable tokens.
 */
function guardRandom(owner: object, names: readonly string[], current: CurrentGuard): void {
  for (const name of names) {
    replace(owner, name, {
      current,
      answer: (guard, _given, callReal) => {
        guard.drawnFrom ??= name;
        return callReal();
      },
    });
  }
}

/** A proxy keeps the function's properties. A function that this Node.js lacks is left out. */
function replace(
  owner: object,
  name: string,
  {
    current,
    answer,
  }: {
    readonly current: CurrentGuard;
    readonly answer: (
      guard: SourceGuard,
      given: readonly unknown[],
      callReal: () => unknown,
    ) => unknown;
  },
): void {
  const real: unknown = Reflect.get(owner, name);
  if (typeof real === "function") {
    const apply = (_target: unknown, self: unknown, given: unknown[]): unknown => {
      const guard = current();
      return guard === undefined
        ? Reflect.apply(real, self, given)
        : answer(guard, given, () => Reflect.apply(real, self, given));
    };
    Reflect.set(owner, name, new Proxy(real, { apply }));
  }
}

function callMethod(owner: unknown, name: string, ...given: readonly unknown[]): unknown {
  return Reflect.apply(Reflect.get(Object(owner), name), owner, given);
}
