import { integerAt, listAt, parseJson, textAt, valueAt } from "../../utils/json.ts";
import {
  AUTH_MODES,
  API_GROUP,
  API_VERSION,
  KIND,
  type RaftCluster,
  type RaftClusterSpec,
  type RestorePhase,
  type RestoreReport,
  type RestoreStatus,
} from "./api-types.ts";
import { show } from "./schema.ts";
import { parseManifest } from "./spec.ts";
import { hashOf } from "./template-hash.ts";

/** The annotation that asks for a restore in place. Its value is a `RestoreRequest` in JSON. */
export const RESTORE = "raft.crabmq.io/restore";

export type RestoreFrom = NonNullable<NonNullable<RaftClusterSpec["bootstrap"]>["restore"]>;

/**
 * A request to replace a cluster's data by a backup. Applying a manifest with this annotation again
 * never repeats the restore, because `confirm` has to name an id that is chosen anew each time.
 */
export interface RestoreRequest {
  readonly id: string;
  /** The cluster to replace. The request is ignored once the resource has another one. */
  readonly clusterID: string;
  /** The backup. It is absent for a local cluster, where raftctl reads the backup itself. */
  readonly from?: RestoreFrom;
  readonly keepRevision?: boolean;
  /** Takes the roles and the users without a RaftUser from the backup, and not from the present. */
  readonly usersFromBackup?: boolean;
  /** raftctl never confirms such a request, which only tests a backup. */
  readonly dryRun?: boolean;
  /** The owner confirms the prepared restore by copying `status.restore.clusterID` here. */
  readonly confirm?: string;
  /** The pods that cannot be reached, and that the owner knows to be down. */
  readonly down?: readonly string[];
}

export interface InvalidRequest {
  readonly id: string;
  readonly problem: string;
}

/** Returns the request in the resource's annotation, or null if there is none. */
export function restoreRequestOf({
  metadata,
}: RaftCluster): RestoreRequest | InvalidRequest | null {
  const text = metadata.annotations?.[RESTORE];
  if (text === undefined) {
    return null;
  }
  const found = parseJson(text);
  const [id, clusterID] = [textAt(found, "id"), textAt(found, "clusterID")];
  if (id === null || !/^[a-z0-9]{1,32}$/.test(id) || clusterID === null) {
    return {
      id: hashOf(text).slice(0, 16),
      problem: `the annotation ${RESTORE} must be JSON with a clusterID and an id of at most 32 lower-case letters and digits, found ${show(text)}`,
    };
  }
  const given = valueAt(found, "from");
  const from = given === undefined ? undefined : parseFrom(given);
  if (typeof from === "string") {
    return { id, problem: `the field from of the annotation ${RESTORE} is invalid: ${from}` };
  }
  const confirm = textAt(found, "confirm");
  return {
    id,
    clusterID,
    ...(from === undefined ? {} : { from }),
    keepRevision: valueAt(found, "keepRevision") === true,
    ...(valueAt(found, "usersFromBackup") === true ? { usersFromBackup: true } : {}),
    ...(valueAt(found, "dryRun") === true ? { dryRun: true } : {}),
    ...(confirm === null ? {} : { confirm }),
    down: listAt(found, "down").filter((name) => typeof name === "string"),
  };
}

/** The API server does not check annotations, so the rules of the same field in the spec apply. */
function parseFrom(restore: unknown): RestoreFrom | string {
  const result = parseManifest({
    apiVersion: `${API_GROUP}/${API_VERSION}`,
    kind: KIND,
    metadata: { name: "restored" },
    spec: { bootstrap: { restore } },
  });
  return result.kind === "manifest"
    ? (result.manifest.spec.bootstrap?.restore ?? "it is empty")
    : result.problems.map(({ message }) => message).join("; ");
}

const ENDED: ReadonlySet<RestorePhase> = new Set(["Complete", "Cancelled", "Failed"]);
const IRREVERSIBLE: ReadonlySet<RestorePhase> = new Set(["Stopping", "Bootstrapping", "Opening"]);

/** Returns the restore in place that is in progress, or null. */
export function activeRestore({ status }: Pick<RaftCluster, "status">): RestoreStatus | null {
  return status?.restore === undefined || ENDED.has(status.restore.phase) ? null : status.restore;
}

/** Whether the old cluster has been abandoned, so that the restore can only go forward. */
export function isIrreversible({ phase }: RestoreStatus): boolean {
  return IRREVERSIBLE.has(phase);
}

/** Whether the backup of a restore in place is of the cluster with this id. */
export function isBackupOf({ report }: RestoreStatus, clusterId: string): boolean {
  return report?.origin?.includes(clusterId) === true;
}

/** Returns a text that changes with each phase of a restore in place; null if there was none. */
export function restoreVersion(cluster: unknown): string | null {
  const phase = textAt(cluster, "status", "restore", "phase");
  return phase === null ? null : `${textAt(cluster, "status", "restore", "id")} ${phase}`;
}

/** Reads what `raftctl snapshot restore --in-place` has printed. Returns null for anything else. */
export function parseRestoreReport(text: string): RestoreReport | null {
  const found = parseJson(text);
  const [revision, backupRevision] = [
    integerAt(found, "revision"),
    integerAt(found, "backupRevision"),
  ];
  const names = (field: string): readonly string[] =>
    listAt(found, field).filter((name) => typeof name === "string");
  const origin = textAt(found, "origin");
  const authMode = AUTH_MODES.find((mode) => mode === textAt(found, "authMode"));
  const stateMachine = textAt(found, "stateMachine");
  const [savedAt, fileTime] = [textAt(found, "savedAt"), textAt(found, "fileTime")];
  const [bytes, accessWarnings] = [integerAt(found, "bytes"), integerAt(found, "accessWarnings")];
  return revision === null || backupRevision === null
    ? null
    : {
        revision,
        backupRevision,
        ...(origin === null ? {} : { origin }),
        ...(authMode === undefined ? {} : { authMode }),
        ...(stateMachine === null ? {} : { stateMachine }),
        ...(savedAt === null ? {} : { savedAt }),
        ...(fileTime === null ? {} : { fileTime }),
        ...(bytes === null ? {} : { bytes }),
        ...(accessWarnings === null ? {} : { accessWarnings }),
        disabledUsers: names("disabledUsers"),
        missingTenants: names("missingTenants"),
        warnings: names("warnings"),
      };
}
