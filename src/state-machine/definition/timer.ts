import { ruleError } from "../rows/row-refusal.ts";
import type { RowTimers } from "../rows/types.ts";
import { checkName } from "./table.ts";
import type { Context, Timer, Timers } from "./types.ts";

/**
 * Declares a kind of timer, which must be listed in the `timers` of `defineStateMachine`. `run` is
 * like a command that no client can call. Stored timers refer to it by `name`.
 */
export function defineTimer<Input = void>(
  name: string,
  run: (input: Input, context: Context) => void,
): Timer<Input> {
  checkName("timer", name);
  return { name, run };
}

/** Returns the timers as a definition's commands see them. */
export function typedTimers(timers: RowTimers, known: ReadonlyMap<string, Timer<never>>): Timers {
  const nameOf = ({ name }: Timer<never>, id: string): string => {
    if (!known.has(name)) {
      throw ruleError(
        "FAILED_PRECONDITION",
        `the timer ${JSON.stringify(name)} must be listed in the timers of defineStateMachine`,
      );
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
