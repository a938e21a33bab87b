import type { RaftCluster } from "../crd/api-types.ts";
import { claimName, DATA_VOLUME_NAME } from "../crd/names.ts";
import { ownedMeta, type Manifest } from "../kubernetes-host/manifests/manifest.ts";
import { buildPodTemplate, DATA_PATH } from "../kubernetes-host/manifests/pod-template.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { KEEP_REVISION_VARIABLE } from "../crd/restore-variables.ts";
import { quantityValue } from "../crd/schema.ts";
import type { Resources } from "../raftctl-pods/pod-resources.ts";
import { hashOf } from "../crd/template-hash.ts";
import { JOB_RESOURCES, jobLabels, podMetadata } from "../raftctl-pods/raftctl-pod.ts";
import {
  ATTEMPTS,
  buildDestinationPod,
  locationIn,
  identityLabels,
  type TokenHosts,
} from "./destination-pod.ts";
import type { Encryption } from "./pod-secrets.ts";
import type { Destination } from "./raft-backup.ts";
import type { JobSpec, PodSpec } from "../kube-runtime/kube-types.ts";

/**
 * The scratch folder in the restore Job's pod. An etcd snapshot or a zip file is downloaded there
 * before it is read.
 */
const SPOOL_PATH = "/spool";
/**
 * The size of a downloaded file is unknown beforehand, so the pod requests etcd's default quota. It
 * has no limit, so that a larger file can be restored too.
 */
const SPOOL_RESOURCES = { requests: { "ephemeral-storage": "2Gi" } };
/** Backup folders and this product's snapshots are restored as a stream, without a download. */
const IS_STREAMED = /(?:\/|\.snapshot)$/;
/** An annotation with the hash of the `spec.auxiliaryPods` from which a restore Job was built. */
const POD_SETTINGS_ANNOTATION = "raft.crabmq.io/pod-settings";

/**
 * The snapshot or backup folder to restore from, and the point in time or revision to restore to.
 */
export interface RestoreSource {
  readonly destination: Destination;
  /**
   * Where the snapshot or backup folder to restore from is: its object key in the bucket, or its
   * path in the backup volume. A folder ends with a slash.
   */
  readonly path: string;
  readonly toTime?: string | undefined;
  readonly toRevision?: number | undefined;
  readonly timeline?: string;
  readonly bumpRevision?: number | undefined;
  readonly raiseRevisionAbove?: number;
  readonly keepRevision?: true;
  readonly encryption?: Encryption;
  /**
   * True if the file to restore from is a plain copy of etcd's database file. Unlike a snapshot,
   * such a copy has no hash at its end that could be verified.
   */
  readonly skipHashCheck?: true;
}

/** How the Job of a restore in place differs from that of a new cluster. */
export interface InPlaceJob {
  readonly name: string;
  /** The ordinal of the volume claim to fill. */
  readonly ordinal: number;
  readonly args: readonly string[];
}

/**
 * Builds the Job that restores a snapshot to the volume of a cluster's first member. The Job's name
 * contains a hash of the request, so that a corrected request gets a new Job.
 */
export function buildRestoreJob(
  cluster: RaftCluster,
  {
    source,
    image,
    inPlace,
    tokenHosts,
  }: {
    readonly source: RestoreSource;
    readonly image: string;
    readonly inPlace?: InPlaceJob;
    readonly tokenHosts?: TokenHosts;
  },
): Manifest & { readonly spec: JobSpec } {
  const { name } = cluster.metadata;
  const {
    destination,
    path,
    toTime,
    toRevision,
    timeline,
    keepRevision,
    skipHashCheck,
    encryption,
  } = source;
  const metadata = ownedMeta(
    cluster,
    inPlace?.name ?? `${name}-restore-${hashOf({ source, image }).slice(0, 8)}`,
  );
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { ...metadata, annotations: { [POD_SETTINGS_ANNOTATION]: settingsHash(cluster) } },
    spec: {
      ...ATTEMPTS,
      template: {
        metadata: podMetadata(cluster, {
          labels: { ...jobLabels(name, "restore"), ...identityLabels(destination) },
        }),
        spec: {
          ...buildDestinationPod(destination, cluster, {
            image,
            args: [
              "snapshot",
              "restore",
              locationIn(destination, path),
              `--data-dir=${DATA_PATH}`,
              ...(toTime === undefined ? [] : [`--to-time=${toTime}`]),
              ...(toRevision === undefined ? [] : [`--to-revision=${toRevision}`]),
              ...(timeline === undefined ? [] : [`--timeline=${timeline}`]),
              ...revisionArguments(source),
              ...(skipHashCheck === true ? ["--skip-hash-check"] : []),
              ...(inPlace?.args ?? []),
            ],
            encryption,
            tokenHosts,
            resources: {
              defaults: [
                JOB_RESOURCES,
                ...(IS_STREAMED.test(path) ? [] : [SPOOL_RESOURCES]),
                ...(inPlace === undefined ? [] : [roomForMember(cluster)]),
              ],
            },
            env: [
              { name: "TMPDIR", value: SPOOL_PATH },
              ...(keepRevision === true ? [{ name: KEEP_REVISION_VARIABLE, value: "1" }] : []),
            ],
            mounts: [
              { name: DATA_VOLUME_NAME, mountPath: DATA_PATH },
              { name: "spool", mountPath: SPOOL_PATH },
            ],
            volumes: [
              { name: "spool", emptyDir: {} },
              {
                name: DATA_VOLUME_NAME,
                persistentVolumeClaim: { claimName: claimName(name, inPlace?.ordinal ?? 0) },
              },
            ],
          }),
          ...(inPlace === undefined ? {} : placementOfMembers(cluster, image)),
        },
      },
    },
  };
}

/** The default is spelled out, because an image of 0.7.0 would otherwise keep the revision. */
function revisionArguments(source: RestoreSource): readonly string[] {
  const { keepRevision, raiseRevisionAbove: above, bumpRevision } = source;
  if (keepRevision === true) {
    return [];
  }
  return above === undefined && bumpRevision !== undefined
    ? [`--bump-revision=${bumpRevision}`]
    : [`--raise-revision-above=${above ?? 0}`];
}

/**
 * A volume may be bound to the Kubernetes node or zone of the first pod that uses it. The Job must
 * therefore run where the new member may run. Neither of them is spread against the old members,
 * which are marked as uncounted until then.
 */
function placementOfMembers(cluster: RaftCluster, image: string): Partial<PodSpec> {
  const { spec } = buildPodTemplate(cluster, image);
  const fields = ["affinity", "topologySpreadConstraints"];
  return Object.fromEntries(Object.entries(spec).filter(([field]) => fields.includes(field)));
}

/** Returns the member's requests that exceed a Job's, so that the member fits where the Job ran. */
function roomForMember({ spec }: RaftCluster): Resources {
  // Kubernetes takes a limit for the request if none is given.
  const asked = { ...spec.resources.limits, ...spec.resources.requests };
  const larger = Object.entries(asked).filter(
    ([name, quantity]) =>
      (quantityValue(quantity) ?? 0) > (quantityValue(JOB_RESOURCES.requests?.[name]) ?? Infinity),
  );
  return { requests: Object.fromEntries(larger) };
}

/** Whether `spec.auxiliaryPods` has changed since this restore Job was created. */
export function hasOutdatedSettings(cluster: RaftCluster, { metadata }: KubeObject): boolean {
  return (metadata.annotations?.[POD_SETTINGS_ANNOTATION] ?? hashOf({})) !== settingsHash(cluster);
}

function settingsHash({ spec }: RaftCluster): string {
  return hashOf(spec.auxiliaryPods ?? {});
}
