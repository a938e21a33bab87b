import { randomBytes } from "node:crypto";
import {
  isSuspended,
  type RaftCluster,
  type RestoreStatus,
} from "../../../operator/crd/api-types.ts";
import { CLOSED_TEXTS, closedAs } from "../../../operator/crd/closed-cluster.ts";
import {
  activeRestore,
  isIrreversible,
  RESTORE,
  type RestoreRequest,
  restoreRequestOf,
} from "../../../operator/crd/restore.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { ClusterHandle } from "../clusters/cluster-handle.ts";
import { findHandle } from "../clusters/find-handle.ts";
import { follow, type Verdict } from "../clusters/follow.ts";
import { clusterIdOf } from "../member/members-cluster.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import { type CommandContext, givenOptions, hintLine } from "../shell/context.ts";
import { BUCKET_ACCESS, type OptionName } from "../shell/options.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";
import { resultLine } from "../shell/result.ts";
import { askNodes } from "../status/node-answers.ts";
import { findBackup } from "./kubernetes-restore.ts";
import { stageBackup } from "./local-restore.ts";
import {
  checkConfirmable,
  NotBegun,
  pendingRequest,
  TAKEN_AWAY,
  withConfirmation,
  withNewRequest,
  withoutRequest,
} from "./own-request.ts";
import { backupText, newPodNames, planLines } from "./restore-plan.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

/** How long the operator may take to notice a request, which includes a change of its leader. */
const NOTICE_MAX_MS = 90_000;
const WITHDRAW_MAX_MS = 10_000;
const ASK_DEADLINE_MS = 5000;
const CHOOSING_OPTIONS = [
  "from",
  "to-time",
  "to-revision",
  "timeline",
  "keep-revision",
  "users-from-backup",
] as const;

/** These options say how raftctl reads a backup, which it does not do in Kubernetes. */
const LOCAL_OPTIONS: readonly OptionName[] = ["encryption-key", ...BUCKET_ACCESS];

interface Run {
  readonly context: CommandContext;
  readonly target: ClusterHandle;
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
  const target = await findHandle(context, { afterStart: "continues a confirmed restore" });
  const cluster = await target.read();
  const active = activeRestore(cluster);
  const last = cluster.status?.restore;
  // The operator may have finished the restore that an interrupted command has left behind.
  const isLeftBehind = last?.phase === "Complete" && restoreRequestOf(cluster)?.id === last.id;
  if (command.flags.has("continue") && isLeftBehind) {
    return await carryOut({ context, target, request: requestOf(cluster, last) });
  }
  if (command.flags.has("cancel") || command.flags.has("continue")) {
    const pending = active === null ? pendingRequest(cluster) : null;
    const run = { context, target, request: pending ?? requestOf(cluster, active) };
    if (pending !== null && command.flags.has("cancel")) {
      await withdraw(run, { keepsConfirmed: false });
      const result = { cluster: cluster.metadata.name, restored: false };
      terminal.out(resultLine(context, "nothing was changed", result));
      return EXIT_CODE.ok;
    }
    if (!command.flags.has("cancel") && !isOnlyLooking(context)) {
      checkConfirmable(run.request);
    }
    return command.flags.has("cancel") ? await cancel(run) : await carryOut(run);
  }
  if (active !== null) {
    checkConfirmable(requestOf(cluster, active));
    throw new CliError(
      `a restore is in progress (${active.message}): follow it with ${again(context, cluster, "--continue")}, or end it with --cancel`,
      EXIT_CODE.failure,
    );
  }
  const clusterID = await checkRestorable(cluster, { target, signal: context.signal });
  const id = randomBytes(8).toString("hex");
  const { name } = cluster.metadata;
  const from = target.isLocal ? undefined : await findBackup(command, { target, cluster });
  const discard = target.isLocal ? await stageBackup(context, { name, requestId: id }) : undefined;
  const keepRevision = command.flags.has("keep-revision");
  const request = {
    id,
    clusterID,
    ...(from && { from }),
    keepRevision,
    ...(command.flags.has("users-from-backup") && { usersFromBackup: true }),
    ...(command.flags.has("dry-run") && { dryRun: true }),
  };
  const run = { context, target, request };
  terminal.note(`testing ${backupOf(run)} on a new volume; nothing is changed until you confirm`);
  try {
    await target.request(RESTORE, (current) => withNewRequest(current, request));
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

/** A dry run of a restore that was already in progress only shows it. */
function isOnlyLooking({ command: { flags } }: CommandContext): boolean {
  return flags.has("dry-run") && flags.has("continue");
}

/** Removes the command's own request, and returns whether it is gone. */
async function withdraw(
  { context, target, request: { id } }: Run,
  { keepsConfirmed, signal = context.signal }: { keepsConfirmed: boolean; signal?: AbortSignal },
): Promise<boolean> {
  let isGone = false;
  if (!isOnlyLooking(context)) {
    await target.request(
      RESTORE,
      (current) => {
        const text = withoutRequest(current, { id, keepsConfirmed });
        isGone = text === null || restoreRequestOf(current)?.id !== id;
        return text;
      },
      signal,
    );
  }
  return isGone;
}

function checkOptions(context: CommandContext): void {
  const { command, terminal } = context;
  const { flags, values } = command;
  timeoutSeconds(command);
  const modes = (["cancel", "continue"] as const).filter((name) => flags.has(name));
  const other = CHOOSING_OPTIONS.find((name) => flags.has(name) || values.has(name)) ?? modes[1];
  if (modes.length > 0 && other !== undefined) {
    throw usage(`--${modes[0]} is for the restore in progress, and cannot be used with --${other}`);
  }
  if (flags.has("cancel") && flags.has("dry-run")) {
    throw usage("--cancel cannot be used with --dry-run: to look at the restore, use --continue");
  }
  const asksNothing = flags.has("yes") || flags.has("dry-run") || flags.has("cancel");
  if (!asksNothing && !terminal.inputIsTerminal) {
    throw usage("this cannot be undone: see the plan with --dry-run, and confirm it with --yes");
  }
  const local = LOCAL_OPTIONS.find((name) => values.has(name) || flags.has(name));
  if (local !== undefined && isInKubernetes(context)) {
    throw usage(
      `--${local} is for a local cluster: in Kubernetes, a Job reads the backup with the settings and Secrets of its RaftBackup or of spec.backup`,
    );
  }
}

/** Returns the id of the cluster to replace. The operator makes these checks again. */
async function checkRestorable(
  cluster: RaftCluster,
  { target, signal }: { readonly target: ClusterHandle; readonly signal: AbortSignal },
): Promise<string> {
  const { metadata, spec, status } = cluster;
  const closed = closedAs(cluster);
  const why = [
    metadata.deletionTimestamp !== undefined && "it is being deleted",
    spec.paused && "spec.paused is true",
    isSuspended(spec) && "it is suspended, so resume it first",
    closed !== null &&
      `it is ${CLOSED_TEXTS[closed]}, so restore the cluster that serves the clients instead`,
  ].find((reason) => reason !== false);
  const endpoints = why === undefined && !status?.clusterID ? await target.admins() : [];
  const answers = await askNodes(endpoints, { deadlineMs: ASK_DEADLINE_MS, signal });
  const clusterID = clusterIdOf(cluster, answers);
  if (why !== undefined || clusterID === undefined) {
    const noCluster =
      "it has no cluster yet, and no volumes of one respond, so use spec.bootstrap.restore or snapshot restore";
    throw new CliError(`${metadata.name} is not restored: ${why ?? noCluster}`, EXIT_CODE.failure);
  }
  return clusterID;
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
  try {
    const seen = await until(run, isPrepared);
    if (seen.restore.phase !== "Complete") {
      const lines = planLines(seen.cluster, seen.restore, { ...target, backup: backupOf(run) });
      for (const line of lines) {
        terminal[command.flags.has("json") ? "note" : "out"](line);
      }
      const confirmed = command.flags.has("dry-run") ? null : await askOwner(run, seen);
      if (confirmed === null) {
        return await decline(run, seen);
      }
      await target.request(RESTORE, (current) => withConfirmation(current, confirmed));
    }
    const end = await until(run, isServing);
    await withdraw(run, { keepsConfirmed: false });
    for (const note of closingNotes(run, { seen, end })) {
      terminal.note(note);
    }
    const sentence = `${end.cluster.metadata.name} is restored: ${end.restore.message}`;
    terminal.out(resultLine(context, sentence, resultOf(run, end)));
    return EXIT_CODE.ok;
  } catch (error) {
    throw context.signal.aborted ? await interrupted(run) : error;
  }
}

/** Says what has changed since the plan was shown, and how to get the old data back. */
function closingNotes(
  { context, request }: Run,
  { seen, end }: { seen: Seen; end: Seen },
): readonly string[] {
  const findingsOf = ({ restore: { report, access } }: Seen): readonly string[] => [
    ...(access?.differences ?? []),
    ...(report?.warnings ?? []),
  ];
  const shown = new Set(seen.restore.phase === "Complete" ? [] : findingsOf(seen));
  const save = `snapshot save FILE --abandoned ${end.restore.replacedClusterID} --cluster ${end.cluster.metadata.name}`;
  return [
    ...findingsOf(end).flatMap((sentence) => (shown.has(sentence) ? [] : [`warning: ${sentence}`])),
    `to undo this, save the old data with ${hintLine(context, save)}${givenOptions(context.command, KUBECTL_OPTIONS)}, and restore that file${request.usersFromBackup === true ? " with --users-from-backup, which brings the users back too" : ""}`,
  ];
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

async function decline(run: Run, seen: Seen): Promise<ExitCode> {
  const { command, terminal } = run.context;
  const isDry = command.flags.has("dry-run");
  if (isIrreversible(seen.restore) || isOnlyLooking(run.context)) {
    terminal.out(resultLine(run.context, seen.restore.message, resultOf(run, seen)));
  } else {
    await cancel(run);
  }
  return isDry ? EXIT_CODE.ok : EXIT_CODE.failure;
}

async function cancel(run: Run): Promise<ExitCode> {
  const { context } = run;
  const tooLate = (cluster: RaftCluster): CliError =>
    new CliError(
      `the old cluster has been abandoned, so the restore cannot be cancelled: follow it with ${again(context, cluster, "--continue")}`,
      EXIT_CODE.failure,
    );
  const isPast = ({ restore }: Seen): boolean =>
    isIrreversible(restore) || restore.phase === "Complete";
  const before = await until(run, () => true);
  if (isPast(before)) {
    throw tooLate(before.cluster);
  }
  // A dry run, or a "no" at an outdated prompt, must not end what somebody else has confirmed.
  const keepsConfirmed = !context.command.flags.has("cancel") && run.request.confirm === undefined;
  if (!(await withdraw(run, { keepsConfirmed }))) {
    const sentence = "somebody else has confirmed this restore, so it continues";
    context.terminal.out(resultLine(context, sentence, resultOf(run, before)));
    return EXIT_CODE.ok;
  }
  const end = await until(run, (seen) => isPast(seen) || activeRestore(seen.cluster) === null);
  if (isPast(end)) {
    throw tooLate(end.cluster);
  }
  context.terminal.out(resultLine(context, "nothing was changed", resultOf(run, end)));
  return EXIT_CODE.ok;
}

async function interrupted(run: Run): Promise<CliError> {
  using deadline = new CallDeadline({ timeoutMs: WITHDRAW_MAX_MS });
  const { signal } = deadline;
  // With --continue, the request is another command's, which may still be waiting at its prompt.
  const isOwn = !run.context.command.flags.has("continue");
  if (!isOwn || !(await withdraw(run, { keepsConfirmed: true, signal }))) {
    const message = "stopped, but the operator continues the restore: follow it with --continue";
    return new CliError(message, EXIT_CODE.interrupted);
  }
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
async function until(run: Run, isThere: (seen: Seen) => boolean): Promise<Seen> {
  const { context, target, request } = run;
  const sinceMs = context.clock.now();
  const giveUp = async (message: string, code: ExitCode): Promise<CliError> => {
    await withdraw(run, { keepsConfirmed: false });
    return new NotBegun(message, code);
  };
  const unnoticed = (): Promise<CliError> =>
    giveUp(
      "nothing was changed: the operator has not begun the restore; check that it runs, and that it and its CRDs are as new as this program",
      EXIT_CODE.unavailable,
    );
  const judge = async (cluster: RaftCluster): Promise<Verdict<Seen>> => {
    const { restore } = cluster.status ?? {};
    if (restore?.id !== request.id) {
      if (restoreRequestOf(cluster)?.id !== request.id) {
        throw new NotBegun(TAKEN_AWAY, EXIT_CODE.failure);
      }
      if (context.clock.now() - sinceMs >= NOTICE_MAX_MS) {
        throw await unnoticed();
      }
      return { kind: "waiting", progress: null, late: unnoticed };
    }
    if (isThere({ cluster, restore })) {
      return { kind: "done", result: { cluster, restore } };
    }
    if (restore.phase === "Failed" || restore.phase === "Cancelled") {
      throw await giveUp(restore.message, EXIT_CODE.failure);
    }
    return {
      kind: "waiting",
      progress: restore.phase === "Complete" ? null : restore.message,
      late: () =>
        new CliError(
          `the restore has not ended yet (${restore.message}): follow it with ${again(context, cluster, "--continue")}`,
          EXIT_CODE.unavailable,
        ),
    };
  };
  return await follow(context, { sinceMs, look: () => target.read().then(judge) });
}

function backupOf({ context, request }: Run): string {
  return request.from === undefined
    ? (context.command.values.get("from") ?? "the backup")
    : backupText(request.from);
}

function resultOf(run: Run, { cluster, restore }: Seen): object {
  const { phase, clusterID, replacedClusterID, replacedRevision, report, access } = restore;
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
    access,
  };
}

function again(context: CommandContext, { metadata }: RaftCluster, options: string): string {
  const line = hintLine(context, `restore ${metadata.name} ${options}`);
  return `${line}${givenOptions(context.command, KUBECTL_OPTIONS)}`;
}
