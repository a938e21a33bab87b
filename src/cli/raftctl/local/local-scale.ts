import { LocalStore } from "../../../operator/local-host/local-store.ts";
import { watchState } from "../../../operator/local-host/state-watch.ts";
import { WakeableSleep } from "../../../utils/wakeable-sleep.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import { follow, type Verdict } from "../clusters/follow.ts";
import { findCluster, readCluster, rootFolder } from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { conditionStatus } from "./local-get.ts";
import { announceShrinking } from "./local-shrinking.ts";
import { scaled } from "./local-replicas.ts";
import { resultLine } from "../shell/result.ts";

/** How often the state file is read if no change is reported, as on a network file system. */
const POLL_MS = 200;

/**
 * Runs `raftctl local scale`. Like `kubectl scale`, it changes only `spec.replicas`, and the
 * `raftctl local up` process that runs the cluster does the rest.
 */
export async function localScale(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  const text = command.values.get("replicas");
  if (text === undefined) {
    throw usage("local scale needs --replicas N");
  }
  const cluster = await findCluster(context);
  const { key, folder, resource, runBy } = cluster;
  const manifest = scaled(context, resource, text);
  if (runBy === null) {
    throw new CliError(
      `${key.name} is not running: start it with ${hintLine(context, `local up ${key.name}`)}, then scale it`,
      EXIT_CODE.unavailable,
    );
  }
  const { spec } = manifest;
  const members = resource.status?.members ?? [];
  announceShrinking(context, { folder, name: key.name, members, after: spec });
  await new LocalStore({ folder }).apply(manifest, Date.now(), signal);
  const waits = !command.flags.has("no-wait");
  if (waits) {
    await untilScaled(context, cluster);
  }
  const { replicas } = spec;
  const sentence = `${key.name} ${waits ? "has" : "will have"} ${replicas} member${replicas === 1 ? "" : "s"}`;
  terminal.out(resultLine(context, sentence, { ...key, replicas, complete: waits }));
  return EXIT_CODE.ok;
}

/**
 * Waits until the cluster is Ready with its new size. @throws CliError with the reason for the
 * delay after the timeout.
 */
async function untilScaled(context: CommandContext, { key, folder }: LocalCluster): Promise<void> {
  const root = rootFolder(context.command, context.environment);
  const seconds = timeoutSeconds(context.command);
  const pause = new WakeableSleep();
  const wake = (): void => pause.wake();
  using _watch = watchState(folder, { changed: wake, failed: wake });
  const look = async (): Promise<Verdict<null>> => {
    const cluster = await readCluster(root, key);
    if (cluster === null) {
      throw new CliError(`${key.name} was deleted meanwhile`, EXIT_CODE.failure);
    }
    const { resource } = cluster;
    const isCurrent = resource.status?.observedGeneration === resource.metadata.generation;
    if (isCurrent && conditionStatus(resource, "Ready") === "True") {
      return { kind: "done", result: null };
    }
    const ready = resource.status?.conditions?.find(({ type }) => type === "Ready");
    const sentence = `${key.name} is not Ready after ${seconds} seconds: ${ready?.message ?? "its status is not known yet"}; scaling continues in the background`;
    return {
      kind: "waiting",
      progress: null,
      late: () => new CliError(sentence, EXIT_CODE.unavailable),
    };
  };
  await follow(context, { look, wait: () => pause.sleep(POLL_MS, context.signal) });
}
