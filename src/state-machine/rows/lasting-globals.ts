/**
 * A library may keep `Math.random` or extend `Date` when it is imported, which is before any
 * command runs. The stand-ins that it gets here behave like the originals, except while a command
 * of format version 18 runs.
 */
import type { EntryValues } from "./entry-globals.ts";
import { guardNodeSources, type SourceGuard } from "./node-sources.ts";

/** All copies of this package in a process share the stand-ins of the first. */
const SHARED = Symbol.for("raftcluster.entryValues");

interface LastingValues extends EntryValues {
  /** This is missing unless the cluster guards the clocks and random sources of Node.js. */
  readonly guard?: SourceGuard | undefined;
}

interface Shared {
  current: LastingValues | null;
  /** This is missing if a copy of release 0.7.0 has installed the stand-ins. */
  hasGuards?: true;
}

let shared: Shared | null = null;

/** Installs the stand-ins, unless that has been done. Call it before a module is imported. */
export function installLastingGlobals(): Shared {
  shared ??= Reflect.get(globalThis, SHARED) ?? null;
  const state = (shared ??= install());
  if (state.hasGuards !== true) {
    state.hasGuards = true;
    guardNodeSources(() => state.current?.guard);
  }
  return state;
}

/** Runs synchronous code while the stand-ins return these values. */
export function withLastingGlobals<T>(values: LastingValues, call: () => T): T {
  return withCurrent(installLastingGlobals(), values, call);
}

/**
 * Runs the member's own code, such as a read of the store, in the middle of a command. That code
 * needs the real clocks, and the command must not notice how often it has read them.
 */
export function outsideCommand<T>(call: () => T): T {
  return shared === null ? call() : withCurrent(shared, null, call);
}

function withCurrent<T>(state: Shared, values: LastingValues | null, call: () => T): T {
  const outer = state.current;
  state.current = values;
  try {
    return call();
  } finally {
    state.current = outer;
  }
}

function install(): Shared {
  const state: Shared = { current: null };
  const [real, realNow, realRandom] = [globalThis.Date, Date.now, Math.random];
  const standIn: DateConstructor = new Proxy(real, {
    construct: (target, given, newTarget): object =>
      Reflect.construct(
        target,
        given.length === 0 && state.current !== null ? [state.current.now] : given,
        newTarget === standIn ? target : newTarget,
      ),
    apply: (target) => (state.current === null ? target() : String(new target(state.current.now))),
  });
  // These fail without an error in a program that has frozen its globals.
  Reflect.defineProperty(globalThis, SHARED, { value: state });
  Reflect.set(Math, "random", () => (state.current?.random ?? realRandom)());
  Reflect.set(real, "now", () => state.current?.now ?? realNow());
  Reflect.set(real.prototype, "constructor", standIn);
  Reflect.set(globalThis, "Date", standIn);
  if (typeof Intl === "object") {
    followInFormats(state);
  }
  return state;
}

/** A format that is given no date reads the clock by itself. */
function followInFormats(state: Shared): void {
  const { prototype } = Intl.DateTimeFormat;
  const real = Object.getOwnPropertyDescriptors(prototype);
  const orNow = (date: unknown): unknown => (date === undefined ? state.current?.now : date);
  Reflect.defineProperty(prototype, "format", {
    get(this: Intl.DateTimeFormat) {
      const format = real.format.get?.call(this) ?? String;
      return (date: unknown): string => Reflect.apply(format, undefined, [orNow(date)]);
    },
  });
  Reflect.set(prototype, "formatToParts", function (this: Intl.DateTimeFormat, date: unknown) {
    return Reflect.apply(real.formatToParts.value ?? String, this, [orNow(date)]);
  });
}
