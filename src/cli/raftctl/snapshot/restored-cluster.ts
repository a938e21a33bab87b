import type { ClusterKey } from "../../../operator/crd/names.ts";
import { mergeFile } from "../../../operator/local-host/apply-file.ts";
import {
  clusterFolder,
  hasVolumes,
  localVolumes,
  runLock,
} from "../../../operator/local-host/local-host.ts";
import { LocalStore } from "../../../operator/local-host/local-store.ts";
import { namespaceOf, requireName, rootFolder } from "../clusters/local-clusters.ts";
import { plainDocument } from "../local/local-prepare.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";

interface ClusterPlace {
  readonly key: ClusterKey;
  readonly folder: string;
}

interface RestoredCluster {
  readonly name: string;
  /** The path of a custom state machine's module, or null for the key-value store. */
  readonly module: string | null;
  readonly needsLogin: boolean;
  /** Restores the backup to the data folder of the first member. */
  readonly fill: (dataDir: string) => Promise<void>;
}

/** Creates a local cluster that begins with a backup, without starting it. @throws CliError */
export async function createRestored(
  context: CommandContext,
  { name, module, needsLogin, fill }: RestoredCluster,
): Promise<void> {
  const { signal } = context;
  const { folder, key } = placeOf(context, name);
  // Hold the local cluster's lock during the restore, so that another raftctl process cannot create
  // an empty cluster of the same name meanwhile.
  const lock = runLock(folder);
  await lock.acquire({ waitMs: 0, signal });
  try {
    await requireNone({ folder, key });
    const volumes = localVolumes(folder);
    await fill(volumes.dataFolder(0));
    const store = new LocalStore({ folder });
    // A deleted cluster of this name may have left the choice of another state machine behind.
    await store.change(
      ({ stateMachine: _earlier, ...state }) =>
        module === null ? state : { ...state, stateMachine: module },
      signal,
    );
    // Record the data folder as the volume of the new local cluster's first member. This comes
    // after the restore, so that a failed restore does not leave a registered volume with partial
    // data.
    await volumes.ensure(0);
    const manifest = mergeFile(null, plainDocument(key));
    // The mode is no part of the last applied file, so a manifest without it does not remove it.
    const auth = needsLogin && { auth: { mode: "Require" } as const };
    await store.apply(
      () => ({ ...manifest, spec: { ...manifest.spec, ...auth } }),
      Date.now(),
      signal,
    );
  } finally {
    await lock.release();
  }
}

/** @throws CliError */
export function placeOf({ command, environment }: CommandContext, name: string): ClusterPlace {
  requireName("NAME", name);
  const key = { namespace: namespaceOf(command), name };
  return { key, folder: clusterFolder(rootFolder(command, environment), key) };
}

/** Checks that neither a cluster of this name nor its data exists. @throws CliError */
export async function requireNone({ folder, key }: ClusterPlace): Promise<void> {
  const { resource } = await new LocalStore({ folder }).read();
  if (resource !== null || (await hasVolumes(folder, key))) {
    throw new CliError(
      `${folder} already holds cluster ${key.name} or its data: give the restored one another name`,
      EXIT_CODE.configuration,
    );
  }
}
