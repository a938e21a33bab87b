import { resolve } from "node:path";
import { checkMembersCanRun } from "../shell/members-check.ts";
import { COPIED_REVISION_MAX } from "../../../model/keyspaces.ts";
import { LOST_REVISIONS } from "../../../model/raised-revision.ts";
import { machineText } from "../../../model/saved-machine.ts";
import {
  KEEP_REVISION_VARIABLE,
  RAISE_REVISION_VARIABLE,
} from "../../../operator/crd/restore-variables.ts";
import { restoredFromClause } from "../../../operator/crd/restored-from.ts";
import type { PresentAccess } from "../../../operator/facts/restore-host.ts";
import { laterSnapshot, raisedSnapshot } from "../../../snapshot-files/later-snapshot.ts";
import { lockingUsers, type SavedUsers } from "../../../snapshot-files/locked-users.ts";
import { raisedBefore, restoreVolume } from "../../../snapshot-files/restored-volume.ts";
import { type OpenedSnapshot, reportingDamage } from "../../../snapshot-files/snapshot.ts";
import { someNames } from "../../../utils/some-names.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { integerIn, integerOption, usage } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { checkedModule, positionText } from "./custom-backups.ts";
import { KEEPS_NO_INDEX, parseAccess, restoreInPlace } from "./in-place-volume.ts";
import type * as LocalClusters from "./restored-cluster.ts";
import { openUnverifiedState } from "./snapshot-source.ts";
import { asCliError } from "./snapshot-status.ts";
import { resultLine } from "../shell/result.ts";

/** The default name of the restored cluster, the same as for `local up`. */
const NAME_DEFAULT = "demo";

type RevisionChoice =
  | { readonly kind: "keep" }
  | { readonly kind: "bump"; readonly later: number }
  | { readonly kind: "raise"; readonly above: number };

interface RestoreOrder {
  readonly name: string | undefined;
  readonly dataDir: string | undefined;
  readonly choice: RevisionChoice;
  /** It is null unless the volume is for a restore in place. */
  readonly access: PresentAccess | null;
}

/**
 * Runs `raftctl snapshot restore`, which fills the first volume of a new cluster from a backup.
 * No member can start from the volume before the whole backup has been verified.
 */
export async function snapshotRestore(context: CommandContext): Promise<ExitCode> {
  const { command } = context;
  const [path = ""] = command.arguments;
  const name = command.values.get("cluster");
  const dataDir = command.values.get("data-dir");
  if (dataDir !== undefined && name !== undefined) {
    throw usage("--data-dir is for one volume and NAME for a local cluster: give one of them");
  }
  const choice = revisionChoice(context);
  const inPlace = command.values.get("in-place");
  const access = inPlace === undefined ? null : parseAccess(inPlace);
  if (access !== null && dataDir === undefined) {
    throw usage(
      "--in-place needs --data-dir: to restore a cluster in place, use the command restore",
    );
  }
  if (dataDir === undefined) {
    const { placeOf, requireNone } = await localClusters();
    // Check that the new cluster's name is free before reading the backup, because a pipe can be
    // read only once and a download takes long.
    await requireNone(placeOf(context, name ?? NAME_DEFAULT));
  }
  await checkMembersCanRun();
  const saved = await openUnverifiedState(context, path);
  const order = { name, dataDir, choice, access };
  return await reportingDamage(saved, () => restoreSaved(context, saved, order));
}

async function restoreSaved(
  context: CommandContext,
  saved: OpenedSnapshot,
  { name, dataDir, choice, access }: RestoreOrder,
): Promise<ExitCode> {
  const { terminal } = context;
  const module = await checkedModule(context, saved);
  const snapshot = await withRevision(saved, choice, dataDir);
  const { revision, stateMachine } = snapshot;
  const facts = { revision, backupRevision: saved.revision, stateMachine };
  const raised = revision === saved.revision ? null : `continues at ${positionText(snapshot)}`;
  if (dataDir === undefined) {
    const made = name ?? NAME_DEFAULT;
    if (stateMachine !== undefined && module === null) {
      throw usage(
        `the backup is of ${machineText(stateMachine)}: name its module with --state-machine=MODULE`,
      );
    }
    const { createRestored, placeOf } = await localClusters();
    await createRestored(context, {
      name: made,
      module,
      needsLogin: needsLogin(snapshot),
      fill: (folder) => restore(context, folder, snapshot),
    });
    if (needsLogin(snapshot)) {
      const why =
        stateMachine?.requiresLogin === true
          ? "the original did"
          : "this backup does not say whether the original did";
      terminal.note(
        `${made} requires a login, because ${why}. To serve everybody, start it with -f and a manifest that sets spec.auth.mode to "Off"`,
      );
    }
    const sentence = `${made} is restored at ${positionText(saved)}${raised === null ? "" : `, and ${raised}`}: start it with ${hintLine(context, `local up ${made}`)}`;
    terminal.out(resultLine(context, sentence, { ...placeOf(context, made).key, ...facts }));
    return EXIT_CODE.ok;
  }
  if (access !== null) {
    const { signal } = context;
    terminal.out(JSON.stringify(await restoreInPlace(dataDir, { snapshot, access, signal })));
    return EXIT_CODE.ok;
  }
  await restore(context, dataDir, snapshot);
  const sentence = `${resolve(dataDir)} holds ${positionText(saved)}: a new cluster on this volume ${raised ?? "starts there"}${restoredFromClause(saved.clusterId)}`;
  terminal.out(resultLine(context, sentence, { dataDir: resolve(dataDir), ...facts }));
  return EXIT_CODE.ok;
}

/** The code for local clusters takes long to load, and a restore to a volume does not need it. */
function localClusters(): Promise<typeof LocalClusters> {
  return import("./restored-cluster.ts");
}

/** @throws CliError */
function revisionChoice({ command, environment }: CommandContext): RevisionChoice {
  const option = "raise-revision-above";
  const given = (["keep-revision", "bump-revision", option] as const).filter(
    (one) => command.values.has(one) || command.flags.has(one),
  );
  if (given.length > 1) {
    throw usage(`--${given[0]} and --${given[1]} both set the revision: give only one`);
  }
  if (given[0] === "keep-revision" || (!given[0] && environment[KEEP_REVISION_VARIABLE] === "1")) {
    return { kind: "keep" };
  }
  const text = command.values.get(option) ?? environment[RAISE_REVISION_VARIABLE];
  if (text !== undefined) {
    const range = { min: 0, max: COPIED_REVISION_MAX - LOST_REVISIONS, otherwise: 0 };
    const values = new Map([[option, text]] as const);
    return { kind: "raise", above: integerIn({ ...command, values }, option, range) };
  }
  if (given[0] === "bump-revision") {
    return { kind: "bump", later: integerOption(command, "bump-revision") };
  }
  // The operator names the highest revision of a restore in place, unless that keeps the revision.
  return command.values.has("in-place") ? { kind: "keep" } : { kind: "raise", above: 0 };
}

/** @throws CliError */
async function withRevision(
  saved: OpenedSnapshot,
  choice: RevisionChoice,
  dataDir: string | undefined,
): Promise<OpenedSnapshot> {
  if (choice.kind === "raise") {
    const before = dataDir === undefined ? 0 : await raisedBefore(dataDir, saved);
    return raisedSnapshot(saved, { highestKnown: choice.above, nowMs: Date.now() }, before);
  }
  if (choice.kind === "keep" && saved.stateMachine !== undefined) {
    throw usage(KEEPS_NO_INDEX);
  }
  return choice.kind === "keep" ? saved : laterSnapshot(saved, choice);
}

/** The key-value store has its mode in its data, but a custom state machine has it in the spec. */
function needsLogin({ stateMachine }: OpenedSnapshot): boolean {
  return stateMachine !== undefined && stateMachine.requiresLogin !== false;
}

/** @throws CliError */
async function restore(
  { command, terminal, signal }: CommandContext,
  dataDir: string,
  saved: OpenedSnapshot,
): Promise<void> {
  const found = ({ managed }: SavedUsers): void => {
    if (managed.length > 0) {
      terminal.note(
        `these managed users keep their keys, but are locked until their RaftUsers are applied: ${someNames(managed)}. Without an operator, restore with --users-from-backup to keep their old credentials`,
      );
    }
  };
  const keepsUsers = command.flags.has("users-from-backup") || saved.custom !== undefined;
  const snapshot = keepsUsers ? saved : lockingUsers(saved, { mode: null, found });
  try {
    for (const lost of await restoreVolume(dataDir, { snapshot, signal })) {
      terminal.note(lost);
    }
  } catch (error) {
    throw asCliError(error, dataDir);
  }
}
