/** The time and the random numbers of one log entry. */
export interface EntryValues {
  readonly now: number;
  readonly random: () => number;
}

/** Returns the same sequence of numbers in [0, 1) for the same entry. It is part of the format. */
export function seededRandom(index: number, timeMs: number): () => number {
  // This is the generator sfc32, whose state is four 32-bit integers.
  let [a, b, c, counter] = [index | 0, timeMs | 0, (index / 2 ** 32) ^ (timeMs / 2 ** 24), 0];
  const next = (): number => {
    counter = (counter + 1) | 0;
    const value = (a + b + counter) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + value) | 0;
    return value >>> 0;
  };
  // Neighbouring entries have nearly the same seed, so the first values are discarded.
  for (let round = 0; round < 16; round += 1) {
    next();
  }
  return () => (next() * 2 ** 21 + (next() >>> 11)) / 2 ** 53;
}

/**
 * Returns the values for functions that a library has kept. Their numbers are a sequence of their
 * own, so that a library that draws one on its first use does not move those of the command.
 */
export function libraryValues({ index, now }: { index: number; now: number }): EntryValues {
  let next: (() => number) | null = null;
  return { now, random: () => (next ??= seededRandom(index, -now - 1))() };
}

let current: EntryValues | null = null;
/** The class that `globalThis.Date` was last seen to be, and what stands in for it. */
let dates: { readonly real: DateConstructor; readonly standIn: DateConstructor } | null = null;
let realNow: () => number = Date.now;
let realRandom: () => number = Math.random;

// The application may keep these functions, so outside a command they behave like the originals.
const now = (): number => current?.now ?? realNow();
const random = (): number => (current?.random ?? realRandom)();

/**
 * Runs synchronous code while `Date.now()`, `new Date()` and `Math.random()` return the values of a
 * log entry. No other code can run meanwhile, so none is affected.
 */
export function withEntryGlobals<T>(values: EntryValues, call: () => T): T {
  const real = globalThis.Date;
  if (current === null) {
    dates = dates?.real === real ? dates : { real, standIn: standInFor(real) };
    [realNow, realRandom] = [real.now, Math.random];
  }
  const outer = { values: current, now: real.now, random: Math.random };
  current = values;
  real.now = now;
  globalThis.Date = dates?.standIn ?? real;
  Math.random = random;
  try {
    return call();
  } finally {
    current = outer.values;
    real.now = outer.now;
    globalThis.Date = real;
    Math.random = outer.random;
  }
}

/** A proxy shares the prototype of the real class, so `instanceof Date` keeps working. */
function standInFor(real: DateConstructor): DateConstructor {
  return new Proxy(real, {
    construct: (target, given, newTarget): object =>
      Reflect.construct(target, given.length === 0 ? [now()] : given, newTarget),
    apply: (target) => new target(now()).toString(),
  });
}
