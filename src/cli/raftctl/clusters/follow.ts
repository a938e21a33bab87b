import { pause } from "../../../utils/pause.ts";
import type { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

const LOOK_EVERY_MS = 500;

export type Verdict<Result> =
  | { readonly kind: "done"; readonly result: Result }
  | {
      readonly kind: "waiting";
      /** It is printed whenever it has changed. Null prints nothing. */
      readonly progress: string | null;
      /** Returns the error with which the command ends if its time is over. */
      readonly late: () => CliError | Promise<CliError>;
    };

export interface FollowOptions<Result> {
  /** Says how far the operation is, or throws if it has failed. */
  readonly look: () => Promise<Verdict<Result>>;
  /** Waits between two looks, and must end when the command's signal aborts. */
  readonly wait?: () => Promise<void>;
  /** When the time of `--timeout` has begun. The default is now. */
  readonly sinceMs?: number;
  /** Progress that the user has seen already. */
  readonly shown?: string;
}

/** Prints the progress of another process's work until it is done, and returns its result. */
export async function follow<Result>(
  { command, terminal, clock, signal }: CommandContext,
  {
    look,
    wait = () => pause(LOOK_EVERY_MS, signal),
    sinceMs = clock.now(),
    shown: before = "",
  }: FollowOptions<Result>,
): Promise<Result> {
  const untilMs = sinceMs + timeoutSeconds(command) * 1000;
  for (let shown = before; ;) {
    const verdict = await look();
    if (verdict.kind === "done") {
      return verdict.result;
    }
    if (verdict.progress !== null && verdict.progress !== shown) {
      shown = verdict.progress;
      terminal.note(shown);
    }
    if (clock.now() >= untilMs) {
      throw await verdict.late();
    }
    await wait();
    signal.throwIfAborted();
  }
}
