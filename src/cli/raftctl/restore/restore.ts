import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import {
  isSuspended,
  type RaftCluster,
  type RestoreStatus,
} from "../../../operator/crd/api-types.ts";
import { CLOSED_TEXTS, closedAs } from "../../../operator/crd/closed-cluster.ts";
import {
  activeRestore,
  isIrreversible,
  type RestoreRequest,
  restoreRequestOf,
} from "../../../operator/crd/restore.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import { type CommandContext, givenOptions, hintLine } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";
import { resultLine } from "../shell/result.ts";
import { backupText, newPodNames, planLines } from "./restore-plan.ts";
import type { RestoredCluster } from "./restored-cluster.ts";

const LOOK_EVERY_MS = 500;
/** How long the operator may take to notice a request, which includes a change of its leader. */
const NOTICE_MAX_MS = 90_000;
const WITHDRAW_MAX_MS = 10_000;
const CHOOSING_OPTIONS = ["from", "to-time", "to-revision", "timeline", "keep-revision"] as const;

interface Run {
  readonly context: CommandContext;
  readonly target: RestoredCluster;
  readonly request: RestoreRequest;
}

interface Seen {
  readonly cluster: RaftCluster;
  readonly restore: RestoreStatus;
}

/**
 * Runs `raftctl restore`, which replaces a cluster's data by a backup. The operator does the work,
 * and touches the old cluster only after the prepared restore has been confirmed.
 */
export async function restoreCluster(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  checkOptions(context);
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const target = isInKubernetes(context)
    ? await (await import("./kubernetes-restore.ts")).kubernetesRestore(context)
    : await (await import("./local-restore.ts")).localRestore(context);
  const cluster = await target.read();
  const active = activeRestore(cluster);
  const last = cluster.status?.restore;
  // The operator may have finished the restore that an interrupted command has left behind.
  const isLeftBehind = last?.phase === "Complete" && restoreRequestOf(cluster)?.id === last.id;
  if (command.flags.has("continue") && isLeftBehind) {
    return await carryOut({ context, target, request: requestOf(cluster, last) });
  }
  if (command.flags.has("cancel") || command.flags.has("continue")) {
    const run = { context, target, request: requestOf(cluster, active) };
    return command.flags.has("cancel") ? await cancel(run) : await carryOut(run);
  }
  if (active !== null) {
    throw new CliError(
      `a restore is in progress (${active.message}): follow it with ${again(context, cluster, "--continue")}, or end it with --cancel`,
      EXIT_CODE.failure,
    );
  }
  const clusterID = checkRestorable(cluster);
  const id = randomBytes(8).toString("hex");
  const { from, discard } = await target.choose(cluster, id);
  const keepRevision = command.flags.has("keep-revision");
  const request = { id, clusterID, ...(from && { from }), keepRevision };
  const run = { context, target, request };
  terminal.note(`testing ${backupOf(run)} on a new volume; nothing is changed until you confirm`);
  try {
    await target.request(request, context.signal);
    return await carryOut(run);
  } catch (error) {
    const isUnwanted = error instanceof NotBegun || context.signal.aborted;
    // The operator removes the files of a restore that it is working on.
    if (discard !== undefined && isUnwanted && activeRestore(await target.read())?.id !== id) {
      await discard();
    }
    throw error;
  }
}

/** The operator has not taken the restore over, or has finished cleaning up after it. */
class NotBegun extends CliError {}

function checkOptions(context: CommandContext): void {
  const { command, terminal } = context;
  const { flags, values } = command;
  timeoutSeconds(command);
  const modes = (["cancel", "continue"] as const).filter((name) => flags.has(name));
  const other = CHOOSING_OPTIONS.find((name) => flags.has(name) || values.has(name)) ?? modes[1];
  if (modes.length > 0 && other !== undefined) {
    throw usage(`--${modes[0]} is for the restore in progress, and cannot be used with --${other}`);
  }
  const asksNothing = flags.has("yes") || flags.has("dry-run") || flags.has("cancel");
  if (!asksNothing && !terminal.inputIsTerminal) {
    throw usage("this cannot be undone: see the plan with --dry-run, and confirm it with --yes");
  }
}

/** Returns the id of the cluster to replace. The operator makes these checks again. */
function checkRestorable(cluster: RaftCluster): string {
  const { metadata, spec, status } = cluster;
  const closed = closedAs(cluster);
  const why = [
    metadata.deletionTimestamp !== undefined && "it is being deleted",
    spec.paused && "spec.paused is true",
    isSuspended(spec) && "it is suspended, so resume it first",
    closed !== null &&
      `it is ${CLOSED_TEXTS[closed]}, so restore the cluster that serves the clients instead`,
  ].find((reason) => reason !== false);
  if (why !== undefined || status?.clusterID === undefined) {
    const noCluster = "it has no cluster yet, so use spec.bootstrap.restore or snapshot restore";
    throw new CliError(`${metadata.name} is not restored: ${why ?? noCluster}`, EXIT_CODE.failure);
  }
  return status.clusterID;
}

function requestOf(cluster: RaftCluster, active: RestoreStatus | null): RestoreRequest {
  const found = restoreRequestOf(cluster);
  if (active === null) {
    const last = cluster.status?.restore;
    const outcome = last === undefined ? "" : `; the last one has ended: ${last.message}`;
    throw new CliError(`no restore is in progress${outcome}`, EXIT_CODE.failure);
  }
  return found?.id === active.id && "clusterID" in found
    ? found
    : { id: active.id, clusterID: active.replacedClusterID };
}

async function carryOut(run: Run): Promise<ExitCode> {
  const { context, target } = run;
  const { command, terminal } = context;
  let { request } = run;
  try {
    const seen = await follow(run, isPrepared);
    if (seen.restore.phase !== "Complete") {
      const lines = planLines(seen.cluster, seen.restore, { ...target, backup: backupOf(run) });
      for (const line of lines) {
        terminal[command.flags.has("json") ? "note" : "out"](line);
      }
      const confirmed = command.flags.has("dry-run") ? null : await askOwner(run, seen);
      if (confirmed === null) {
        return await decline(run, seen);
      }
      request = confirmed;
      await target.request(request, context.signal);
    }
    const end = await follow(run, isServing);
    await target.request(null, context.signal);
    const { warnings = [] } = end.restore.report ?? {};
    for (const warning of warnings.slice(seen.restore.report?.warnings.length)) {
      terminal.note(`warning: ${warning}`);
    }
    const sentence = `${end.cluster.metadata.name} is restored: ${end.restore.message}`;
    terminal.out(resultLine(context, sentence, resultOf(run, end)));
    return EXIT_CODE.ok;
  } catch (error) {
    throw context.signal.aborted ? await interrupted({ ...run, request }) : error;
  }
}

function isPrepared({ restore }: Seen): boolean {
  return isIrreversible(restore) || ["Prepared", "Archiving", "Complete"].includes(restore.phase);
}

function isServing({ cluster, restore }: Seen): boolean {
  return (
    restore.phase === "Complete" && cluster.status?.members?.some(({ ready }) => ready) === true
  );
}

/** Returns the confirmed request, or null if the owner says no. `--yes` never covers `--down`. */
async function askOwner(run: Run, { cluster, restore }: Seen): Promise<RestoreRequest | null> {
  const { context, request } = run;
  const { flags, values } = context.command;
  const down = new Set([...(request.down ?? []), ...(values.get("down")?.split(",") ?? [])]);
  const open = (restore.unreachable ?? []).filter((name) => !down.has(name));
  if (open.length > 0 && flags.has("yes")) {
    throw new CliError(
      `${open.join(", ")} cannot be reached: once you are certain that they are down, run ${again(context, cluster, `--continue --yes --down ${open.join(",")}`)}${isIrreversible(restore) ? "" : ", or end the restore with --cancel"}`,
      EXIT_CODE.unavailable,
    );
  }
  const areDown = `Are ${open.join(", ")} down, and certain to stay so until they are deleted?`;
  if (open.length > 0 && !(await confirm(context, areDown))) {
    return null;
  }
  const question = `Replace all data of ${cluster.metadata.name} by this backup? Clients are interrupted meanwhile.`;
  const isConfirmed = request.confirm === restore.clusterID || isIrreversible(restore);
  return isConfirmed || (await confirm(context, question))
    ? { ...request, confirm: restore.clusterID, down: [...down, ...open] }
    : null;
}

/** A dry run of a restore that was already in progress only shows it. */
async function decline(run: Run, seen: Seen): Promise<ExitCode> {
  const { command, terminal } = run.context;
  const isDry = command.flags.has("dry-run");
  if (isIrreversible(seen.restore) || (isDry && command.flags.has("continue"))) {
    terminal.out(resultLine(run.context, seen.restore.message, resultOf(run, seen)));
  } else {
    await cancel(run);
  }
  return isDry ? EXIT_CODE.ok : EXIT_CODE.failure;
}

async function cancel(run: Run): Promise<ExitCode> {
  const { context, target } = run;
  const tooLate = (cluster: RaftCluster): CliError =>
    new CliError(
      `the old cluster has been abandoned, so the restore cannot be cancelled: follow it with ${again(context, cluster, "--continue")}`,
      EXIT_CODE.failure,
    );
  const isPast = ({ restore }: Seen): boolean =>
    isIrreversible(restore) || restore.phase === "Complete";
  const before = await follow(run, () => true);
  if (isPast(before)) {
    throw tooLate(before.cluster);
  }
  await target.request(null, context.signal);
  const end = await follow(run, (seen) => isPast(seen) || activeRestore(seen.cluster) === null);
  if (isPast(end)) {
    throw tooLate(end.cluster);
  }
  context.terminal.out(resultLine(context, "nothing was changed", resultOf(run, end)));
  return EXIT_CODE.ok;
}

async function interrupted({ target, request }: Run): Promise<CliError> {
  if (request.confirm !== undefined) {
    const message = "stopped, but the operator continues the restore: follow it with --continue";
    return new CliError(message, EXIT_CODE.interrupted);
  }
  await target.request(null, AbortSignal.timeout(WITHDRAW_MAX_MS));
  return new CliError(
    "stopped: the restore is cancelled, and changes nothing",
    EXIT_CODE.interrupted,
  );
}

/**
 * Prints the progress until `isThere` is true.
 *
 * @throws CliError if the restore ends in another way, or takes too long.
 */
async function follow(run: Run, isThere: (seen: Seen) => boolean): Promise<Seen> {
  const { context, target, request } = run;
  const { command, terminal, clock, signal } = context;
  const startMs = clock.now();
  let shown: string | null = null;
  for (; ; await sleep(LOOK_EVERY_MS, undefined, { signal })) {
    const cluster = await target.read();
    const { restore } = cluster.status ?? {};
    const waitedMs = clock.now() - startMs;
    const isLate = waitedMs >= timeoutSeconds(command) * 1000;
    const isOwnRequest = restoreRequestOf(cluster)?.id === request.id;
    const giveUp = async (message: string, code: ExitCode): Promise<CliError> => {
      if (isOwnRequest) {
        await target.request(null, signal);
      }
      return new NotBegun(message, code);
    };
    if (restore?.id !== request.id) {
      if (!isOwnRequest) {
        throw await giveUp(
          "somebody else has withdrawn or replaced the request",
          EXIT_CODE.failure,
        );
      }
      if (isLate || waitedMs >= NOTICE_MAX_MS) {
        throw await giveUp(
          "nothing was changed: the operator has not begun the restore; check that it runs, and that it and its CRDs are as new as this program",
          EXIT_CODE.unavailable,
        );
      }
      continue;
    }
    if (isThere({ cluster, restore })) {
      return { cluster, restore };
    }
    if (restore.phase === "Failed" || restore.phase === "Cancelled") {
      throw await giveUp(restore.message, EXIT_CODE.failure);
    }
    if (restore.message !== shown && restore.phase !== "Complete") {
      shown = restore.message;
      terminal.note(shown);
    }
    if (isLate) {
      throw new CliError(
        `the restore has not ended yet (${restore.message}): follow it with ${again(context, cluster, "--continue")}`,
        EXIT_CODE.unavailable,
      );
    }
  }
}

function backupOf({ context, request }: Run): string {
  return request.from === undefined
    ? (context.command.values.get("from") ?? "the backup")
    : backupText(request.from);
}

function resultOf(run: Run, { cluster, restore }: Seen): object {
  const { phase, clusterID, replacedClusterID, replacedRevision, report } = restore;
  return {
    cluster: cluster.metadata.name,
    restored: phase === "Complete",
    phase,
    backup: backupOf(run),
    ...(phase === "Complete" ? { clusterID } : {}),
    replacedClusterID,
    replacedRevision,
    pods: newPodNames(cluster, restore, run.target),
    ...report,
  };
}

function again(context: CommandContext, { metadata }: RaftCluster, options: string): string {
  const line = hintLine(context, `restore ${metadata.name} ${options}`);
  return `${line}${givenOptions(context.command, KUBECTL_OPTIONS)}`;
}
