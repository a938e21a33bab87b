import { runLock } from "../../../operator/local-host/local-host.ts";
import { endProcess } from "../../../operator/local-host/pod-process.ts";
import { signalProcess } from "../../../operator/local-host/process-identity.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import { findCluster, isUp } from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { resultLine } from "../shell/result.ts";
import { pause } from "../../../utils/pause.ts";
import { follow } from "../clusters/follow.ts";

const POLL_MS = 50;
const ORPHAN_GRACE_MS = 10_000;

/** Stops a cluster's processes, even if nothing supervises them, and keeps its data. */
export async function localStop(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const cluster = await findCluster(context);
  const { key } = cluster;
  const { name } = key;
  const timeout = timeoutSeconds(command);
  if (!isUp(cluster)) {
    terminal.out(resultLine(context, `${name} is not running`, { ...key, wasRunning: false }));
    return EXIT_CODE.ok;
  }
  await endSupervisor(context, cluster, timeout);
  await endOrphans(context, cluster);
  const sentence = `${name} is stopped; its data is kept`;
  terminal.out(resultLine(context, sentence, { ...key, wasRunning: true }));
  terminal.note(`${hintLine(context, `local up ${name}`)} starts it again`);
  return EXIT_CODE.ok;
}

/**
 * Sends SIGTERM to the `raftctl local up` process that supervises the cluster, and waits for it to
 * exit. That process stops its nodes gracefully first.
 */
async function endSupervisor(
  context: CommandContext,
  { key, folder }: LocalCluster,
  timeoutSeconds: number,
): Promise<void> {
  const lock = runLock(folder);
  const holder = await lock.holder();
  if (holder === null) {
    return;
  }
  signalProcess(holder, "SIGTERM");
  const late = (): CliError =>
    new CliError(
      `${key.name} is not stopped after ${timeoutSeconds} seconds: process ${holder.pid} is still stopping it`,
      EXIT_CODE.unavailable,
    );
  await follow(context, {
    look: async () =>
      (await lock.holder())?.pid === holder.pid
        ? { kind: "waiting", progress: null, late }
        : { kind: "done", result: null },
    wait: () => pause(POLL_MS, context.signal),
  });
}

/**
 * Stops nodes that still run although the `raftctl local up` process that supervised them was
 * killed. The cluster's lock is held, so that a new such process cannot adopt the nodes meanwhile.
 */
async function endOrphans(
  { signal }: CommandContext,
  { folder, state }: LocalCluster,
): Promise<void> {
  const lock = runLock(folder);
  await lock.acquire({ waitMs: 0, signal });
  try {
    const processes = state.pods.flatMap(({ process }) => (process === null ? [] : [process]));
    await Promise.all(processes.map((process) => endProcess(process, ORPHAN_GRACE_MS)));
  } finally {
    await lock.release();
  }
}
