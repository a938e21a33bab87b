import type { CallChecks } from "../rows/checks.ts";
import { ruleError } from "../rows/row-refusal.ts";
import type { RowTimers } from "../rows/types.ts";
import { checkId, checkName } from "./names.ts";
import type { Context, Timer, Timers } from "./types.ts";

type TimerFunction<Input> = (input: Input, context: Context) => void;

/**
 * Declares a kind of timer, which must be listed in the `timers` of `defineStateMachine`. `run` is
 * like a command that no client can call. Stored timers refer to it by `name`.
 */
export function defineTimer<Input = void, Run = unknown>(
  name: string,
  run: TimerFunction<Input> & Run,
): Timer<Input> & {
  /**
   * This only exists as a type, by which `defineStateMachine` refuses an async function. Checking
   * the result here would be circular for a timer that sets itself again.
   */
  readonly declared?: Run;
} {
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
  const nameOf = ({ name }: Timer<never>, id: string | number): string => {
    if (!known.has(name)) {
      throw ruleError(
        "FAILED_PRECONDITION",
        `the timer ${JSON.stringify(name)} must be listed in the timers of defineStateMachine`,
      );
    }
    checkId(id, checks);
    return `${name}/${id}`;
  };
  return {
    set: (
      timer: Timer<never>,
      id: string | number,
      { at, input }: { at: number; input?: unknown },
    ) => timers.set(nameOf(timer, id), at, { timer: timer.name, input }),
    cancel: (timer, id) => timers.cancel(nameOf(timer, id)),
    dueAt: (timer, id) => timers.dueAt(nameOf(timer, id)),
  };
}
