/**
 * A RaftBackup takes the destination and the key that it does not name from its cluster. The
 * cluster may change or disappear afterwards, so the backup's status records what it has used.
 */
import { isRecord, parseJson } from "../../utils/json.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { Job } from "../kube-runtime/kube-types.ts";
import type { Destination, RaftBackup, RaftBackupSpec, RaftBackupStatus } from "./raft-backup.ts";

/**
 * The annotation in which a backup's Job carries its settings. The status is written after the Job
 * is created, and the operator may stop in between.
 */
export const SETTINGS_ANNOTATION = "raft.crabmq.io/backup-settings";

export interface BackupSettings
  extends Pick<RaftBackupSpec, "encryption">,
    Pick<RaftBackupStatus, "access"> {
  readonly destination: Destination;
}

export type AccessModes = NonNullable<RaftBackupStatus["access"]>;

/** Returns the modes that are in force in a cluster. Those that its status lacks are absent. */
export function accessModesOf({ status }: RaftCluster): AccessModes {
  const authMode = status?.auth?.mode;
  // A running cluster without certificates serves its clients in plaintext.
  const clientTLS = status?.tls?.policy?.client ?? (authMode === undefined ? undefined : "Allow");
  return { ...(authMode && { authMode }), ...(clientTLS && { clientTLS }) };
}

/** Returns the settings for a backup that starts now, or null if it would have no destination. */
export function settingsToUse({ spec }: RaftBackup, cluster: RaftCluster): BackupSettings | null {
  const access = accessModesOf(cluster);
  return merged(spec, {
    ...cluster.spec.backup,
    ...(Object.keys(access).length > 0 && { access }),
  });
}

/**
 * Returns the settings with which a backup's file was written, or null if the backup has not got a
 * destination. The cluster's present key says nothing about a file that exists already.
 */
export function usedSettings({ spec, status }: RaftBackup): BackupSettings | null {
  return merged(spec, status);
}

/** Returns null for a Job of release 0.7.0 or earlier, which uses only its backup's spec. */
export function settingsOfJob({ metadata }: Job): BackupSettings | null {
  const found = parseJson(metadata.annotations?.[SETTINGS_ANNOTATION] ?? "null");
  return isSettings(found) ? merged(found) : null;
}

/** The API server checks the fields when they are written to the status. */
function isSettings(value: unknown): value is BackupSettings {
  return isRecord(value) && isRecord(value["destination"]);
}

function merged(
  own: Partial<BackupSettings>,
  defaults: Partial<BackupSettings> = {},
): BackupSettings | null {
  const { destination = defaults.destination, encryption = defaults.encryption } = own;
  const { access = defaults.access } = own;
  return destination === undefined
    ? null
    : { destination, ...(encryption && { encryption }), ...(access && { access }) };
}
