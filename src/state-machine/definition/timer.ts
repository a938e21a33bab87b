import { type CallChecks, checkKey } from "../rows/checks.ts";
import { ruleError } from "../rows/row-refusal.ts";
import type { RowTimers } from "../rows/types.ts";
import { checkName } from "./table.ts";
import type { Context, NotAsync, Timer, Timers } from "./types.ts";

type Primitive = string | number | boolean | bigint | symbol | null | undefined;
/** The result of a timer whose input type is given explicitly, so that nothing is inferred. */
type NotPromise = void | Primitive | (object & { readonly then?: never });

/**
 * Declares a kind of timer, which must be listed in the `timers` of `defineStateMachine`. `run` is
 * like a command that no client can call. Stored timers refer to it by `name`.
 */
export function defineTimer<Input = void, Result = NotPromise>(
  name: string,
  run: ((input: Input, context: Context) => Result) & NotAsync<Result>,
): Timer<Input> {
  checkName("timer", name);
  return { name, run };
}

/** Returns the timers as a definition's commands see them. */
export function typedTimers(
  timers: RowTimers,
  {
    known,
    checks,
  }: { readonly known: ReadonlyMap<string, Timer<never>>; readonly checks: CallChecks | undefined },
): Timers {
  const nameOf = ({ name }: Timer<never>, id: string): string => {
    if (!known.has(name)) {
      throw ruleError(
        "FAILED_PRECONDITION",
        `the timer ${JSON.stringify(name)} must be listed in the timers of defineStateMachine`,
      );
    }
    if (typeof id !== "string") {
      checkKey(id, checks);
    }
    return `${name}/${id}`;
  };
  return {
    set: (timer, id, { at, input }) =>
      timers.set(nameOf(timer, id), at, { timer: timer.name, input }),
    cancel: (timer, id) => timers.cancel(nameOf(timer, id)),
    dueAt: (timer, id) => timers.dueAt(nameOf(timer, id)),
  };
}
