import type { Destination, RaftBackupStatus } from "../../../src/operator/backup/raft-backup.ts";
import { installS3Server, S3Server } from "../../support/s3-server.ts";
import { STOPPED_WITHOUT_BUCKET } from "./archives.ts";
import type { ClusterRef } from "./clients.ts";
import { type KubernetesObject, waitFor } from "./kubernetes.ts";
import { check, type ScenarioContext } from "./scenario.ts";
import { MACHINE_ADDRESS } from "./test-cluster.ts";
import { createClaim } from "./volumes.ts";

/** The one that the S3 server has. */
export const BUCKET = "backups";
const ENDS_MAX_MS = 180_000;

export interface Backup extends Omit<KubernetesObject, "status"> {
  readonly status?: RaftBackupStatus;
}

/** Null if pods can use an S3 server of this machine, else the reason why not. */
export function unableToReachS3({ testCluster }: ScenarioContext): string | null {
  if (testCluster === null) {
    return "only pods of the test cluster reach an S3 server on this machine";
  }
  return installS3Server() === null ? "there is no S3 server" : null;
}

export async function withS3Server(
  { exits }: ScenarioContext,
  use: (server: S3Server) => Promise<void>,
): Promise<void> {
  const server = await S3Server.start(installS3Server() ?? "", { address: MACHINE_ADDRESS });
  try {
    await use(server);
  } finally {
    // The scenario's archivers outlive its bucket, because its namespaces are deleted afterwards.
    exits.expect(STOPPED_WITHOUT_BUCKET);
    await server.close();
  }
}

/** Makes the Secret that a destination names. `secretKey` replaces the right one. */
export async function createKeys(
  { kubernetes }: ScenarioContext,
  { environment }: S3Server,
  where: { readonly namespace: string; readonly name: string; readonly secretKey?: string },
): Promise<void> {
  const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = environment;
  const { secretKey = AWS_SECRET_ACCESS_KEY, ...metadata } = where;
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata,
    stringData: { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY: secretKey },
  });
}

/** Makes a backup as users do, and returns its status once it is complete or has failed. */
export async function backUp(
  context: ScenarioContext,
  cluster: ClusterRef,
  backup: NewBackup,
): Promise<RaftBackupStatus> {
  await createBackup(context, cluster, backup);
  return backupWith(context, { namespace: cluster.namespace, name: backup.name }, hasEnded);
}

/** The same to a volume of the namespace. Returns the revision. */
export async function backUpToVolume(
  context: ScenarioContext,
  cluster: ClusterRef,
  name: string,
): Promise<number> {
  const claimName = "backups";
  await createClaim(context, { namespace: cluster.namespace, name: claimName });
  const destination = { volume: { claimName } };
  return checkComplete(await backUp(context, cluster, { name, destination }));
}

export interface NewBackup {
  readonly name: string;
  readonly destination?: Destination;
  readonly timeoutSeconds?: number;
  readonly keep?: number;
}

export async function createBackup(
  { kubernetes }: ScenarioContext,
  { namespace, name: clusterName }: ClusterRef,
  { name, ...spec }: NewBackup,
): Promise<void> {
  await kubernetes.apply({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftBackup",
    metadata: { namespace, name },
    spec: { clusterName, ...spec },
  });
}

/** Waits until the backup is as wanted, and returns its status. */
export function backupWith(
  { kubernetes }: ScenarioContext,
  where: { readonly namespace: string; readonly name: string },
  isWanted: (backup: Backup) => boolean,
  timeoutMs: number = ENDS_MAX_MS,
): Promise<RaftBackupStatus> {
  return waitFor(`the expected status of the backup ${where.name}`, timeoutMs, async () => {
    const found = await kubernetes.get<Backup>("raftbackup", where);
    return found !== null && isWanted(found) ? (found.status ?? null) : null;
  });
}

export function hasEnded(backup: Backup | null): boolean {
  return ["Complete", "Failed"].includes(backup?.status?.phase ?? "");
}

/** Returns the revision that it contains. */
export function checkComplete({ phase, revision, ...status }: RaftBackupStatus): number {
  check(phase === "Complete" && revision !== undefined, `it is ${phase}: ${whyOf(status)}`);
  return revision;
}

/** The message of the condition that holds. */
export function whyOf({ conditions = [] }: Pick<RaftBackupStatus, "conditions">): string {
  return conditions.find(({ status }) => status === "True")?.message ?? "no condition holds";
}
