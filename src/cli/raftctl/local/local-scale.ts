import { setTimeout as sleep } from "node:timers/promises";
import { keepsVolumes } from "../../../operator/local-host/apply-file.ts";
import { parseManifest } from "../../../operator/crd/spec.ts";
import type { RaftClusterManifest } from "../../../operator/crd/spec.ts";
import { LocalStore } from "../../../operator/local-host/local-store.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import { chooseCluster, readCluster, rootFolder } from "../clusters/local-clusters.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { conditionStatus } from "./local-get.ts";
import { announceShrinking } from "./local-shrinking.ts";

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
  const cluster = await chooseCluster(context, command.arguments[0]);
  const { key, folder, resource, runBy } = cluster;
  if (/^0+$/.test(text)) {
    throw usage(
      `spec.replicas cannot be 0: ${hintLine(context, `local stop ${key.name}`)} stops every member and keeps the data`,
    );
  }
  const manifest = scaled(cluster, text);
  if (runBy === null) {
    throw new CliError(
      `${key.name} is not running: start it with ${hintLine(context, `local up ${key.name}`)}, then scale it`,
      EXIT_CODE.unavailable,
    );
  }
  const { spec } = manifest;
  await announceShrinking(context, { folder, name: key.name, before: resource, after: spec });
  await new LocalStore({ folder }).apply(manifest, Date.now(), signal);
  const waits = !command.flags.has("no-wait");
  if (waits) {
    await untilScaled(context, cluster);
  }
  terminal.out(
    `${key.name} ${waits ? "has" : "will have"} ${spec.replicas} member${spec.replicas === 1 ? "" : "s"}`,
  );
  return EXIT_CODE.ok;
}

/**
 * Returns the cluster's manifest with a new number of replicas, validated with the rules and
 * messages of the CRD.
 *
 * @throws CliError
 */
function scaled({ key, resource }: LocalCluster, replicas: string): RaftClusterManifest {
  const { labels = {}, annotations = {} } = resource.metadata;
  const { storage } = resource.spec;
  const whenScaled = keepsVolumes(resource) ? "Retain" : "Delete";
  const wanted = {
    apiVersion: resource.apiVersion,
    kind: resource.kind,
    metadata: { ...key, labels, annotations },
    spec: {
      ...resource.spec,
      storage: { ...storage, retentionPolicy: { ...storage.retentionPolicy, whenScaled } },
      replicas: /^\d{1,9}$/.test(replicas) ? Number(replicas) : replicas,
    },
  };
  // Validate the scaled manifest as an update of the existing resource. A value that the CRD no
  // longer allows is then accepted as long as it is unchanged, and does not prevent scaling.
  const parsed = parseManifest(wanted, resource);
  if (parsed.kind === "invalid") {
    throw usage(parsed.problems.map(({ message }) => message).join("\n"));
  }
  return parsed.manifest;
}

/**
 * Waits until the cluster is Ready with its new size. @throws CliError with the reason for the
 * delay after the timeout.
 */
async function untilScaled(context: CommandContext, { key }: LocalCluster): Promise<void> {
  const root = rootFolder(context.command, context.environment);
  const seconds = timeoutSeconds(context.command);
  const endMs = context.clock.now() + seconds * 1000;
  for (;;) {
    const cluster = await readCluster(root, key);
    if (cluster === null) {
      throw new CliError(`${key.name} was deleted meanwhile`, EXIT_CODE.failure);
    }
    const { resource } = cluster;
    const isCurrent = resource.status?.observedGeneration === resource.metadata.generation;
    if (isCurrent && conditionStatus(resource, "Ready") === "True") {
      return;
    }
    if (context.clock.now() > endMs) {
      const ready = resource.status?.conditions?.find(({ type }) => type === "Ready");
      throw new CliError(
        `${key.name} is not Ready after ${seconds} seconds: ${ready?.message ?? "its status is not known yet"}; scaling continues in the background`,
        EXIT_CODE.unavailable,
      );
    }
    await sleep(POLL_MS, undefined, { signal: context.signal });
  }
}
