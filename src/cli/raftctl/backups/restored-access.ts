/**
 * A new cluster requires a login and TLS unless its spec says otherwise, so a manifest for a
 * restore must state the modes of the original, whose clients would otherwise be locked out.
 */
import { type AccessModes, accessModesOf } from "../../../operator/backup/backup-settings.ts";
import type { RaftBackup } from "../../../operator/backup/raft-backup.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { hasCustomMachine } from "../../../operator/crd/custom-machine.ts";
import { type EarlierFolder, folderOfBackup, nameOf } from "./backup-folders.ts";

interface Resources {
  readonly cluster: RaftCluster | null;
  /** The oldest backup comes first. */
  readonly backups: readonly RaftBackup[];
}

/** Returns the modes of the present cluster, or else those of the last backup that has some. */
export function modesOfNewest({ cluster, backups }: Resources): AccessModes {
  return { ...recordedIn(backups), ...(cluster && accessModesOf(cluster)) };
}

/**
 * Returns the modes of the cluster that wrote a folder. The present cluster's count only if it has
 * continued that one, because a GitOps tool may have founded a stricter one under the same name.
 */
export function modesOfFolder(
  { cluster, backups }: Resources,
  { folder }: EarlierFolder,
): AccessModes {
  const { clusterID, abandoned, earlierArchives = [] } = cluster?.status ?? {};
  const isContinued =
    [clusterID, ...(abandoned?.clusterIDs ?? [])].some((id) => folder.endsWith(`/${id}/`)) ||
    earlierArchives.some((one) => one.folder === folder);
  const own = backups.filter((backup) => {
    const access = folderOfBackup(backup);
    return access !== null && nameOf(access) === folder;
  });
  return modesOfNewest({ cluster: isContinued ? cluster : null, backups: own });
}

function recordedIn(backups: readonly RaftBackup[]): AccessModes {
  return backups.findLast(({ status }) => status?.access !== undefined)?.status?.access ?? {};
}

/** Returns `auth` and `tls` for the restored cluster, and comments on what they leave unset. */
export function withModes(
  cluster: RaftCluster | null,
  { modes, newName }: { readonly modes: AccessModes; readonly newName: string },
): { readonly fields: object; readonly comments: readonly string[] } {
  const { auth, tls } = cluster?.spec ?? {};
  const authMode = auth?.mode ?? modes.authMode;
  const tlsMode = tls?.client?.mode ?? modes.clientTLS;
  // Any spec.auth prevents the application's Secret, and Require is the default. A custom state
  // machine without TLS can have no such Secret, and is refused without the mode.
  const isDefault =
    auth === undefined &&
    authMode === "Require" &&
    !(tlsMode === "Off" && cluster !== null && hasCustomMachine(cluster));
  const statesMode = authMode !== undefined && !isDefault;
  const isOpen = authMode === "Off" || authMode === "Allow";
  return {
    fields: {
      ...(statesMode && { auth: { ...auth, mode: authMode } }),
      ...(tlsMode && { tls: { ...tls, client: { ...tls?.client, mode: tlsMode } } }),
    },
    comments: [
      isDefault && "auth.mode is Require, as in the original, because that is the default.",
      authMode === undefined &&
        'The original\'s auth.mode is unknown, so a login will be required. If its clients had none, set auth.mode to "Off".',
      tlsMode === undefined &&
        !isOpen &&
        "The original's tls.client.mode is unknown, so TLS will be required. If its clients used plaintext, set it to Allow.",
      auth === undefined &&
        !statesMode &&
        `Without spec.auth, applications get their credentials in the Secret ${newName}-app.`,
    ].filter((line) => line !== false),
  };
}
