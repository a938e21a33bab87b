import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { TRIAL_REQUEST } from "../../../operator/crd/api-types.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { KubernetesClusters } from "../clusters/kubernetes-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";

const LOOK_EVERY_MS = 1000;

/** Runs `raftctl trial-restore`, which asks the operator for a trial and waits for its result. */
export async function trialRestore(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock, signal } = context;
  const untilMs = clock.now() + timeoutSeconds(command) * 1000;
  const clusters = new KubernetesClusters(command, { clock });
  const given = command.arguments[0] ?? command.values.get("cluster") ?? null;
  const cluster = await clusters.read(given, signal);
  const { name } = cluster.metadata;
  if (cluster.spec.backup === undefined || cluster.spec.paused) {
    const why = cluster.spec.paused
      ? "is paused: set spec.paused to false"
      : "has no spec.backup: test a folder of backups with snapshot verify";
    throw new CliError(
      `no trial restore was started, because ${name} ${why}`,
      EXIT_CODE.configuration,
    );
  }
  const id = randomUUID();
  await clusters.requestTrial(cluster, id, signal);
  for (let shown = ""; ; await sleep(LOOK_EVERY_MS, undefined, { signal })) {
    const { metadata, status } = await clusters.read(name, signal);
    const { requestedTrial, lastTrialRestore: result } = status?.archive ?? {};
    const jobName = requestedTrial?.id === id ? (requestedTrial.jobName ?? null) : undefined;
    if (jobName === null && result !== undefined) {
      const text = `the trial restore has ${result.succeeded ? "passed" : "failed"}: ${result.message}`;
      terminal.out(command.flags.has("json") ? JSON.stringify(result) : text);
      return result.succeeded ? EXIT_CODE.ok : EXIT_CODE.failure;
    }
    if (jobName === undefined && metadata.annotations?.[TRIAL_REQUEST] !== id) {
      throw new CliError(
        "another request for a trial restore has replaced this one",
        EXIT_CODE.failure,
      );
    }
    const progress = `waiting for ${typeof jobName === "string" ? `the Job ${jobName}` : "the operator to start the trial"}`;
    if (clock.now() >= untilMs) {
      throw new CliError(
        `still ${progress}; the request stays, and its result will be in status.archive.lastTrialRestore of ${name}`,
        EXIT_CODE.unavailable,
      );
    }
    if (progress !== shown) {
      terminal.note(progress);
      shown = progress;
    }
  }
}
