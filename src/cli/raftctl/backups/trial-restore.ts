import { randomUUID } from "node:crypto";
import { type RaftCluster, TRIAL_REQUEST } from "../../../operator/crd/api-types.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { follow, type Verdict } from "../clusters/follow.ts";
import { kubernetesHandle } from "../clusters/kubernetes-handle.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

/** Runs `raftctl trial-restore`, which asks the operator for a trial and waits for its result. */
export async function trialRestore(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock } = context;
  timeoutSeconds(command);
  const sinceMs = clock.now();
  const cluster = await kubernetesHandle(context);
  const { metadata, spec } = await cluster.read();
  const { name } = metadata;
  if (spec.backup === undefined || spec.paused) {
    const why = spec.paused
      ? "is paused: set spec.paused to false"
      : "has no spec.backup: test a folder of backups with snapshot verify";
    throw new CliError(
      `no trial restore was started, because ${name} ${why}`,
      EXIT_CODE.configuration,
    );
  }
  const id = randomUUID();
  await cluster.request(TRIAL_REQUEST, id);
  const result = await follow(context, {
    sinceMs,
    look: async () => judge(await cluster.read(), id),
  });
  const text = `the trial restore has ${result.succeeded ? "passed" : "failed"}: ${result.message}`;
  terminal.out(command.flags.has("json") ? JSON.stringify(result) : text);
  return result.succeeded ? EXIT_CODE.ok : EXIT_CODE.failure;
}

function judge(
  { metadata, status }: RaftCluster,
  id: string,
): Verdict<{ readonly succeeded: boolean; readonly message: string }> {
  const { requestedTrial, lastTrialRestore: result } = status?.archive ?? {};
  const jobName = requestedTrial?.id === id ? (requestedTrial.jobName ?? null) : undefined;
  if (jobName === null && result !== undefined) {
    return { kind: "done", result };
  }
  if (jobName === undefined && metadata.annotations?.[TRIAL_REQUEST] !== id) {
    throw new CliError(
      "another request for a trial restore has replaced this one",
      EXIT_CODE.failure,
    );
  }
  const progress = `waiting for ${typeof jobName === "string" ? `the Job ${jobName}` : "the operator to start the trial"}`;
  const late = (): CliError =>
    new CliError(
      `still ${progress}; the request stays, and its result will be in status.archive.lastTrialRestore of ${metadata.name}`,
      EXIT_CODE.unavailable,
    );
  return { kind: "waiting", progress, late };
}
