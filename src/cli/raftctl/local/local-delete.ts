import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { AdminClient } from "../../../operator/admin/admin-client.ts";
import {
  clusterFolder,
  hasVolumes,
  localVolumes,
  logFolder,
  runLock,
} from "../../../operator/local-host/local-host.ts";
import { retainsVolumes } from "../../../operator/crd/retention.ts";
import { LocalStore, STATE_FILE } from "../../../operator/local-host/local-store.ts";
import { isRunning } from "../../../operator/local-host/process-identity.ts";
import { LocalOperator } from "../../../operator/local-operator.ts";
import { SILENT_LOGGER } from "../../../utils/logger.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import {
  isKept,
  isUp,
  namespaceOf,
  readCluster,
  requireName,
  rootFolder,
} from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { nodeEnvironment } from "../shell/node-command.ts";
import { keptSentence, requireCluster } from "./local-get.ts";
import { confirm } from "../shell/confirm.ts";
import { resultLine } from "../shell/result.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

const POLL_MS = 100;

interface Deletion {
  readonly root: string;
  readonly key: ClusterKey;
  readonly timeoutMs: number;
}

export async function localDelete(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, environment, signal } = context;
  const root = rootFolder(command, environment);
  const name = command.values.get("cluster") ?? "";
  const key = { namespace: namespaceOf(command), name };
  const deletion = { root, key, timeoutMs: timeoutSeconds(command) * 1000 };
  if (command.flags.has("data")) {
    return await deleteWithData(context, deletion);
  }
  const { resource, folder } = await requireCluster(context, { root, key });
  await new LocalStore({ folder }).requestDeletion(Date.now(), signal);
  const waits = !command.flags.has("no-wait");
  if (waits) {
    await finishDeletion(context, deletion);
  }
  const retains = retainsVolumes(resource);
  // Tell the user that the deleted cluster's volumes are kept only if there are any. A cluster that
  // never ran has none, even if its retention policy is Retain.
  const dataKept = retains && (await hasVolumes(folder, key));
  const verb = waits ? "deleted" : "is being deleted";
  const sentence = dataKept
    ? `${name} ${verb}; ${keptSentence(context, { root, key })}`
    : `${name} ${verb}${retains ? "" : ", with its volumes"}`;
  terminal.out(resultLine(context, sentence, { ...key, complete: waits, dataKept }));
  return EXIT_CODE.ok;
}

/** Deletes a cluster and its folder, or only the folder that an earlier deletion has left. */
async function deleteWithData(context: CommandContext, deletion: Deletion): Promise<ExitCode> {
  const { command, terminal, signal } = context;
  const { root, key, timeoutMs } = deletion;
  if (command.flags.has("no-wait")) {
    throw usage("--data cannot be combined with --no-wait: the members must stop first");
  }
  requireName("NAME", key.name);
  const folder = clusterFolder(root, key);
  const store = new LocalStore({ folder });
  // A folder without any trace of a cluster is somebody else's, as after a mistyped --dir.
  if ((await store.read()).deleted === undefined && !(await isKept(root, key))) {
    await requireCluster(context, { root, key });
  }
  if (!(await confirm(context, `${key.name} and all files in ${folder} will be deleted.`))) {
    throw new CliError("nothing was deleted", EXIT_CODE.failure);
  }
  const before = await readCluster(root, key);
  if (before !== null && isUp(before)) {
    await store.requestDeletion(Date.now(), signal);
    await finishDeletion(context, deletion);
  }
  // On a full disk, this frees the little space that taking the lock needs.
  await rm(logFolder(folder), { recursive: true, force: true });
  const lock = runLock(folder);
  await lock.acquire({ waitMs: timeoutMs, signal });
  try {
    const { resource, pods } = await store.read();
    const isOther = resource !== null && resource.metadata.uid !== before?.resource.metadata.uid;
    if (isOther || pods.some(({ process }) => process !== null && isRunning(process))) {
      throw new CliError(
        `${key.name} was started again meanwhile, so its data is kept`,
        EXIT_CODE.failure,
      );
    }
    await removeFolder(folder, key);
  } finally {
    await lock.release();
  }
  const result = { ...key, complete: true, dataKept: false };
  terminal.out(resultLine(context, `${key.name} deleted, with its data`, result));
  return EXIT_CODE.ok;
}

/** Removes a cluster's folder in an order that lets a second run finish an interrupted one. */
async function removeFolder(folder: string, { name }: ClusterKey): Promise<void> {
  // Each volume vanishes in one step, so none is left incomplete.
  const volumes = localVolumes(folder);
  for (const volume of await volumes.list(name)) {
    await volumes.delete(volume);
  }
  // The state file shows that the folder is a cluster's, and the locks keep others out, so both go
  // last. The folder itself may be a symbolic link, whose removal would leave the files.
  const rank = (entry: string): number =>
    entry.endsWith(".lock") ? 2 : Number(entry === STATE_FILE);
  for (const entry of (await readdir(folder)).sort((left, right) => rank(left) - rank(right))) {
    await rm(join(folder, entry), { recursive: true, force: true });
  }
  await rm(folder, { recursive: true, force: true });
}

/**
 * Waits until the `raftctl local up` process that supervises the cluster has deleted it. If there
 * is no such process, this process does the deletion itself.
 */
async function finishDeletion(
  context: CommandContext,
  { root, key, timeoutMs }: Deletion,
): Promise<void> {
  using deadline = new CallDeadline({ timeoutMs }, { parent: context.signal });
  const { signal } = deadline;
  while (!signal.aborted && (await readCluster(root, key)) !== null) {
    if ((await runLock(clusterFolder(root, key)).holder()) === null) {
      await deletingOperator(context, { root, key }).run(signal);
    } else {
      await sleep(POLL_MS);
    }
  }
  if ((await readCluster(root, key)) !== null) {
    context.signal.throwIfAborted();
    throw new CliError(
      `${key.name} is not deleted after ${timeoutMs / 1000} seconds: run the command again to continue`,
      EXIT_CODE.unavailable,
    );
  }
}

function deletingOperator(
  context: CommandContext,
  place: { readonly root: string; readonly key: ClusterKey },
): LocalOperator {
  const { nodeCommand, clock, environment } = context;
  return new LocalOperator(
    { ...place, nodeCommand, nodeEnvironment: nodeEnvironment(environment), stopGraceMs: 10_000 },
    {
      admin: new AdminClient(),
      clock,
      logger: SILENT_LOGGER,
      now: Date.now,
      event: () => undefined,
    },
  );
}
