import { tmpdir } from "node:os";
import type { RestoreProgress, RestoreRun } from "../../../key-restore/restore-run.ts";
import { errorText } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { worded } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { progressNotes } from "../shell/progress-notes.ts";
import { Refusal } from "../shell/refusal.ts";
import { asCliError } from "../snapshot/snapshot-status.ts";

/** Connects a restore of keys to the command line and the terminal. */
export function restoreRunOf(context: CommandContext): RestoreRun {
  // Each phase is silent at first, so that a short one prints nothing.
  let phase: { kind: RestoreProgress["kind"]; note: (sentence: string) => void } | null = null;
  return {
    parent: context.command.values.get("data-dir") ?? tmpdir(),
    signal: context.signal,
    progress: (progress) => {
      if (phase?.kind !== progress.kind) {
        phase = { kind: progress.kind, note: progressNotes(context) };
      }
      phase.note(
        progress.kind === "written"
          ? `made ${progress.done} of ${progress.planned} changes`
          : `${progress.kind} ${progress.keys} keys`,
      );
    },
  };
}

/** Runs `work`. @throws CliError that ends with the `state` in which the keys are left. */
export async function explaining<Result>(
  { parent, signal }: RestoreRun,
  { work, state }: { readonly work: () => Promise<Result>; readonly state: () => string },
): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const failure = signal.aborted ? worded(error) : asCliError(error, parent);
    if (error instanceof Refusal || !(failure instanceof CliError || signal.aborted)) {
      throw error;
    }
    throw new CliError(
      `${failure instanceof CliError ? errorText(failure) : "stopped"}\n${state()}`,
      failure instanceof CliError ? failure.exitCode : EXIT_CODE.interrupted,
      { cause: error },
    );
  }
}
