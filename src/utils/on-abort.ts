import { NumberMap } from "./number-map.ts";
import { createDeferred } from "./deferred.ts";

/**
 * Calls `callback` when the signal aborts, unless the result has been disposed. If the signal is
 * already aborted, the callback is never called, so the caller must check that too.
 */
export function onAbort(signal: AbortSignal, callback: () => void): Disposable {
  signal.addEventListener("abort", callback, { once: true });
  return { [Symbol.dispose]: () => signal.removeEventListener("abort", callback) };
}

/** Resolves once one of the signals has aborted. */
export async function whenAborted(...signals: readonly AbortSignal[]): Promise<void> {
  const aborted = createDeferred<void>();
  const listeners = signals.map((signal) => onAbort(signal, () => aborted.resolve()));
  if (!signals.some((signal) => signal.aborted)) {
    await aborted.promise;
  }
  for (const listener of listeners) {
    listener[Symbol.dispose]();
  }
}

/** Resolves or rejects like `work`, but rejects with the signal's reason as soon as it aborts. */
export async function orAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = createDeferred<never>();
  using _listening = onAbort(signal, () => aborted.reject(signal.reason));
  if (signal.aborted) {
    aborted.reject(signal.reason);
  }
  return await Promise.race([aborted.promise, work]);
}

interface Listener {
  readonly key: number;
  readonly callback: () => void;
}

const SHARED = new WeakMap<AbortSignal, NumberMap<Listener>>();

/**
 * Calls `callback` when the signal aborts, like `onAbort`, but for a signal with very many
 * listeners, such as one for each open gRPC call. All callbacks share one real listener, because an
 * `AbortSignal` scans all its listeners before it adds one: adding 40,000 directly would take a
 * minute.
 */
export function onSharedAbort(signal: AbortSignal, callback: () => void): Disposable {
  let listeners = SHARED.get(signal);
  if (listeners === undefined) {
    const added = new NumberMap<Listener>();
    listeners = added;
    SHARED.set(signal, added);
    signal.addEventListener("abort", () => callAll(added), { once: true });
  }
  const key = listeners.nextKey();
  listeners.set(key, { key, callback });
  return { [Symbol.dispose]: () => listeners.delete(key) };
}

function callAll(listeners: NumberMap<Listener>): void {
  for (const { key, callback } of listeners.values()) {
    // One of the abort callbacks that this loop has already run may have unregistered this
    // listener. It is called only if it is still registered.
    if (listeners.delete(key)) {
      callback();
    }
  }
}
