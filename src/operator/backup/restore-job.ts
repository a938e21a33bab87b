import type { RaftCluster } from "../crd/api-types.ts";
import { claimName, DATA_VOLUME_NAME } from "../crd/names.ts";
import { ownedMeta, type Manifest } from "../kubernetes-host/manifests/manifest.ts";
import { DATA_PATH } from "../kubernetes-host/manifests/pod-template.ts";
import { hashOf } from "../crd/template-hash.ts";
import { jobLabels } from "../raftctl-pods/raftctl-pod.ts";
import { ATTEMPTS, buildDestinationPod, locationIn } from "./destination-pod.ts";
import type { Encryption } from "./encryption-secret.ts";
import type { Destination } from "./raft-backup.ts";

/**
 * The scratch folder in the restore Job's pod. An etcd snapshot or a zip file is downloaded there
 * before it is read.
 */
const SPOOL_PATH = "/spool";

/**
 * The snapshot or backup folder to restore from, and the point in time or revision to restore to.
 */
export interface RestoreSource {
  readonly destination: Destination;
  /**
   * Where the snapshot or backup folder to restore from is: its object key in the S3 bucket, or its
   * path in the backup volume. A folder ends with a slash.
   */
  readonly path: string;
  readonly toTime?: string | undefined;
  readonly toRevision?: number | undefined;
  readonly timeline?: string;
  readonly bumpRevision?: number | undefined;
  readonly encryption?: Encryption;
  /**
   * True if the file to restore from is a plain copy of etcd's database file. Unlike a snapshot,
   * such a copy has no hash at its end that could be verified.
   */
  readonly skipHashCheck?: true;
}

/**
 * Builds the Job that restores a snapshot to the volume of a cluster's first member. The Job's name
 * contains a hash of the request, so that a corrected request gets a new Job.
 */
export function buildRestoreJob(
  cluster: RaftCluster,
  { source, image }: { readonly source: RestoreSource; readonly image: string },
): Manifest & { readonly spec: unknown } {
  const { name } = cluster.metadata;
  const {
    destination,
    path,
    toTime,
    toRevision,
    timeline,
    bumpRevision,
    skipHashCheck,
    encryption,
  } = source;
  const metadata = ownedMeta(cluster, `${name}-restore-${hashOf({ source, image }).slice(0, 8)}`);
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      ...ATTEMPTS,
      template: {
        metadata: { labels: jobLabels(name, "restore") },
        spec: buildDestinationPod(destination, cluster, {
          image,
          args: [
            "snapshot",
            "restore",
            locationIn(destination, path),
            `--data-dir=${DATA_PATH}`,
            ...(toTime === undefined ? [] : [`--to-time=${toTime}`]),
            ...(toRevision === undefined ? [] : [`--to-revision=${toRevision}`]),
            ...(timeline === undefined ? [] : [`--timeline=${timeline}`]),
            ...(bumpRevision === undefined ? [] : [`--bump-revision=${bumpRevision}`]),
            ...(skipHashCheck === true ? ["--skip-hash-check"] : []),
          ],
          encryption,
          env: [{ name: "TMPDIR", value: SPOOL_PATH }],
          mounts: [
            { name: DATA_VOLUME_NAME, mountPath: DATA_PATH },
            { name: "spool", mountPath: SPOOL_PATH },
          ],
          volumes: [
            { name: "spool", emptyDir: {} },
            {
              name: DATA_VOLUME_NAME,
              persistentVolumeClaim: { claimName: claimName(name, 0) },
            },
          ],
        }),
      },
    },
  };
}
