import { setTimeout as sleep } from "node:timers/promises";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import type { ClusterHandle } from "./cluster-handle.ts";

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
  readonly cluster: Pick<ClusterHandle, "read">;
  /** Says how far the operation is, or throws if it has failed. */
  readonly judge: (resource: RaftCluster) => Verdict<Result> | Promise<Verdict<Result>>;
  /** When the time of `--timeout` has begun. The default is now. */
  readonly sinceMs?: number;
  /** Progress that the user has seen already. */
  readonly shown?: string;
}

/** Prints the progress of the operator's work until it is done, and returns its result. */
export async function follow<Result>(
  { command, terminal, clock, signal }: CommandContext,
  { cluster, judge, sinceMs = clock.now(), shown: before = "" }: FollowOptions<Result>,
): Promise<Result> {
  const untilMs = sinceMs + timeoutSeconds(command) * 1000;
  for (let shown = before; ; await sleep(LOOK_EVERY_MS, undefined, { signal })) {
    const verdict = await judge(await cluster.read());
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
  }
}
