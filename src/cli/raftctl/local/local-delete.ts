import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { AdminClient } from "../../../operator/facts/admin-client.ts";
import { clusterFolder, hasVolumes, runLock } from "../../../operator/local-host/local-host.ts";
import { LocalStore } from "../../../operator/local-host/local-store.ts";
import { LocalOperator } from "../../../operator/local-operator.ts";
import { SILENT_LOGGER } from "../../../utils/logger.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { namespaceOf, readCluster, rootFolder } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { nodeEnvironment } from "../shell/node-command.ts";
import { keptSentence, requireCluster } from "./local-get.ts";

const POLL_MS = 100;

export async function localDelete(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, environment, signal } = context;
  const root = rootFolder(command, environment);
  const [name = ""] = command.arguments;
  const key = { namespace: namespaceOf(command), name };
  const { resource } = await requireCluster(context, { root, key });
  const timeout = timeoutSeconds(command);
  const store = new LocalStore({ folder: clusterFolder(root, key) });
  await store.requestDeletion(Date.now(), signal);
  if (!command.flags.has("no-wait")) {
    await finishDeletion(context, { root, key, timeoutMs: timeout * 1000 });
  }
  const retains = resource.spec.storage.retentionPolicy.whenDeleted === "Retain";
  // Tell the user that the deleted cluster's volumes are kept only if there are any. A cluster that
  // never ran has none, even if its retention policy is Retain.
  const keeps = retains && (await hasVolumes(clusterFolder(root, key), key));
  const verb = command.flags.has("no-wait") ? "is being deleted" : "deleted";
  terminal.out(
    keeps
      ? `${name} ${verb}; ${keptSentence(context, { root, key })}`
      : `${name} ${verb}${retains ? "" : ", with its volumes"}`,
  );
  return EXIT_CODE.ok;
}

/**
 * Waits until the `raftctl local up` process that supervises the cluster has deleted it. If there
 * is no such process, this process does the deletion itself.
 */
async function finishDeletion(
  context: CommandContext,
  request: { readonly root: string; readonly key: ClusterKey; readonly timeoutMs: number },
): Promise<void> {
  const { root, key, timeoutMs } = request;
  const deadline = AbortSignal.timeout(timeoutMs);
  const signal = AbortSignal.any([context.signal, deadline]);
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
