import { setTimeout as sleep } from "node:timers/promises";
import { keyText } from "../../../operator/crd/names.ts";
import { LocalStore, type LocalUser } from "../../../operator/local-host/local-store.ts";
import { readinessOf } from "../../../operator/local-host/user-loop.ts";
import { isPassing } from "../../../operator/users/user-status.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import type { LocalCluster } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { withValue } from "../shell/command-line.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { withUsersDue } from "./users-apply.ts";

const LOOK_EVERY_MS = 100;
/** After this many looks, which take about ten seconds, the command says what it waits for. */
const SILENT_LOOKS = 100;
/** The reasons that follow from what the owner has asked for, and so are not failures. */
const CHOSEN_REASONS: ReadonlySet<string> = new Set([
  "ClusterPaused",
  "ClusterClosed",
  "Suspended",
  "TenantClosed",
  "UsersNotRequired",
]);

export function notReadySentence(user: LocalUser): string {
  return `RaftUser ${keyText(user.metadata)} is not ready: ${readinessOf(user).message}`;
}

/**
 * Waits until the credentials of all users of a ready cluster work and all removed users are gone,
 * and prints how to get the credentials.
 *
 * @throws CliError if a user cannot become ready without human action.
 */
export async function untilUsersReady(
  context: CommandContext,
  { folder, key, state }: LocalCluster,
  signal: AbortSignal,
): Promise<void> {
  if ((state.users ?? []).length === 0) {
    return;
  }
  const { terminal } = context;
  const store = new LocalStore({ folder });
  // The stored conditions may date from an earlier run, or from before the cluster was ready.
  let { users = [] } = await store.change(withUsersDue, signal);
  for (let looks = 0; ; looks += 1) {
    const waiting = users.find((user) => isPassing(readinessOf(user).reason));
    if (waiting === undefined) {
      break;
    }
    if (looks === SILENT_LOOKS) {
      terminal.note(notReadySentence(waiting));
    }
    await sleep(LOOK_EVERY_MS, undefined, { signal });
    users = (await store.read()).users ?? [];
  }
  // The namespace may come from the manifest, and `local env` finds the cluster only with it.
  const command =
    key.namespace === "default"
      ? context.command
      : withValue(context.command, "namespace", key.namespace);
  const failures: string[] = [];
  for (const user of users) {
    const { reason, message } = readinessOf(user);
    const name = keyText(user.metadata);
    if (reason === "Ready") {
      terminal.note(`RaftUser ${name} is ready: ${message}`);
      terminal.note(
        `  eval "$(${hintLine({ ...context, command }, `local env ${key.name} --user ${name}`)})"`,
      );
    } else if (CHOSEN_REASONS.has(reason)) {
      terminal.note(notReadySentence(user));
    } else {
      failures.push(notReadySentence(user));
    }
  }
  if (failures.length > 0) {
    const rest = `${key.name} keeps running, and its users become ready once that is fixed`;
    throw new CliError([...failures, rest].join("\n"), EXIT_CODE.failure);
  }
}
