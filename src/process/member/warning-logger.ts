import { emitWarning } from "node:process";
import { inspect } from "node:util";
import type { Clock } from "../../utils/clock.ts";
import { type Logger, SILENT_LOGGER } from "../../utils/logger.ts";

const WINDOW_MS = 60_000;
/** How often one message is emitted in a window. Failing timers could flood the output. */
const REPETITIONS_MAX = 3;
/** The most different messages in a window. */
const MESSAGES_MAX = 100;

type Fields = Readonly<Record<string, unknown>>;

/**
 * Creates the default logger of a member inside another program. It emits errors as process
 * warnings, which Node.js prints and a program can handle, and drops all other messages.
 */
export function createWarningLogger(fields: Fields, clock: Pick<Clock, "after">): Logger {
  const counts = new Map<string, number>();
  let omitted = 0;
  const emit = (message: string, details: Fields): void =>
    emitWarning(message, {
      type: "RaftClusterWarning",
      detail: inspect(details, { breakLength: Infinity, maxStringLength: 2000 }),
    });
  const endWindow = (): void => {
    if (omitted > 0) {
      emit(`${omitted} more errors were left out: pass a logger to see all`, fields);
    }
    counts.clear();
    omitted = 0;
  };
  const report = (message: string, details: Fields): void => {
    if (counts.size === 0) {
      clock.after(WINDOW_MS, endWindow);
    }
    const count = counts.get(message) ?? 0;
    if (count === 0 ? counts.size < MESSAGES_MAX : count < REPETITIONS_MAX) {
      counts.set(message, count + 1);
      emit(message, details);
    } else {
      omitted += 1;
    }
  };
  const loggerWith = (own: Fields): Logger => ({
    ...SILENT_LOGGER,
    error: (message, more) => report(message, { ...own, ...more }),
    child: (more) => loggerWith({ ...own, ...more }),
  });
  return loggerWith(fields);
}
