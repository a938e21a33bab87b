/**
 * The result of a step that only sometimes waits: a promise if the step is still running, or null
 * if it has already finished. Such a step may throw as well as reject. It is used where every
 * request passes, because an async function costs a promise and a microtask even if it never waits.
 */
export type Pending = Promise<unknown> | null;

/** Runs `next` when `pending` has finished, and at once if it already has. */
export function andThen(pending: Pending, next: () => Pending): Pending {
  return pending === null ? next() : pending.then(next);
}
