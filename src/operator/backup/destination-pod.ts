import { credentialsVariable, locationText, PROVIDERS } from "../../backup/bucket-providers.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { literalText } from "../kubernetes-host/manifests/literal-text.ts";
import { CONTAINER_NAME } from "../crd/names.ts";
import { buildRaftctlPod, type Program } from "../raftctl-pods/raftctl-pod.ts";
import type { Encryption } from "./pod-secrets.ts";
import { bucketOf, type Destination, type DestinationBucket } from "./destination-bucket.ts";
import type { EnvVar, JobSpec, PodSpec, SecretVolumeSource } from "../kube-runtime/kube-types.ts";

/**
 * The exit codes of raftctl for a wrong argument or setting (cli/exit-codes.ts). They are not
 * retried, because another attempt would fail in the same way.
 */
const FINAL_EXIT_CODES = [64, 78];

/**
 * The retry settings of a Job that runs raftctl: three attempts, or only one if an argument or
 * setting is wrong. A pod that is drained or preempted does not count as an attempt.
 */
export const ATTEMPTS: Partial<JobSpec> = {
  backoffLimit: 2,
  podFailurePolicy: {
    rules: [
      {
        action: "FailJob",
        onExitCodes: { containerName: CONTAINER_NAME, operator: "In", values: FINAL_EXIT_CODES },
      },
      { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
    ],
  },
};

/** Where the pod mounts the volume, if the backup destination is a volume and not a bucket. */
export const VOLUME_PATH = "/backup";
const ENCRYPTION_PATH = "/etc/raft/encryption";
const URL_LOGIN = /^(https?:\/\/)[^/]*@/;
const S3_KEYS = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];

/** The hosts beside a provider's own to which the administrator lets pods send tokens. */
export type TokenHosts = readonly string[] | undefined;

/**
 * The raftctl option that tells a backup pod where its encryption key is mounted. It is not an
 * environment variable, because an older image would ignore an unknown variable and write
 * plaintext, whereas it refuses an unknown option.
 */
export const ENCRYPTION_OPTION: string = `--encryption-key=${ENCRYPTION_PATH}`;

/** Returns raftctl's options for S3 server-side encryption. Only commands that write need them. */
export function serverSideEncryptionOptions({ s3 }: Destination): readonly string[] {
  return [
    ...(s3?.serverSideEncryption === undefined ? [] : [`--s3-sse=${s3.serverSideEncryption}`]),
    ...(s3?.kmsKeyId === undefined ? [] : [`--s3-kms-key-id=${s3.kmsKeyId}`]),
  ];
}

/**
 * If a pod's error message shows that its image is too old for one of our command-line options,
 * appends the advice to change `spec.image`.
 */
export function withImageAdvice(message: string): string {
  return /unknown option --(?:encryption-key|s3-sse|s3-kms-key-id|skip-hash-check|in-place|token-hosts)/.test(
    message,
  )
    ? `${message}; the cluster's image is too old for this setting, so set spec.image to the operator's image`
    : message;
}

/**
 * Returns the argument by which raftctl in a backup pod refers to `path` in the destination: a
 * location in a bucket, or a path in the mounted volume.
 */
export function locationIn(destination: Destination, path: string): string {
  const bucket = bucketOf(destination);
  return bucket === null ? `${VOLUME_PATH}/${path}` : locationText(bucket, path);
}

/** Returns the labels that a pod needs in order to log in to a destination. */
export function identityLabels(destination: Destination): Readonly<Record<string, string>> {
  return identityOf(bucketOf(destination)).labels ?? {};
}

/** Builds the spec of a pod that runs raftctl with access to a backup destination. */
export function buildDestinationPod(
  destination: Destination,
  cluster: RaftCluster,
  {
    encryption,
    tokenHosts,
    ...program
  }: Program & { readonly encryption?: Encryption; readonly tokenHosts?: TokenHosts },
): PodSpec {
  const { s3, volume } = destination;
  const { args, env = [], mounts, volumes } = program;
  const bucket = bucketOf(destination);
  const secrets = mountedSecrets(bucket, encryption);
  return buildRaftctlPod(cluster, {
    ...program,
    args: [
      ...args,
      ...(encryption === undefined ? [] : [ENCRYPTION_OPTION]),
      ...(bucket === null ? [] : bucketOptions(bucket, tokenHosts)),
      ...(s3?.forcePathStyle === false ? ["--s3-virtual-host"] : []),
    ],
    env:
      bucket === null
        ? env
        : withOwnersVariables([...env, ...bucketVariables(bucket, s3)], { cluster, bucket }),
    mounts: [
      ...mounts,
      ...(volume === undefined ? [] : [{ name: "backup", mountPath: VOLUME_PATH }]),
      ...secrets.map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
    ],
    volumes: [
      ...volumes,
      ...(volume === undefined
        ? []
        : [{ name: "backup", persistentVolumeClaim: { claimName: volume.claimName } }]),
      ...secrets.map(({ name, secret }) => ({ name, secret })),
    ],
  });
}

function identityOf(bucket: DestinationBucket | null): (typeof PROVIDERS)["s3"]["identity"] {
  return bucket === null || bucket.credentialsSecretName !== undefined
    ? {}
    : PROVIDERS[bucket.provider].identity;
}

function bucketOptions(
  { provider, endpoint }: DestinationBucket,
  tokenHosts: TokenHosts = [],
): readonly string[] {
  return [
    // The option is given even if it is empty, because an image that lacks the provider refuses it.
    // Such an image might otherwise take the bucket's location for a local path.
    ...(PROVIDERS[provider].sendsTokens ? [`--token-hosts=${tokenHosts.join(",")}`] : []),
    // The CRD lets an S3 endpoint contain a user and a password. The S3 client ignores them, and
    // every account of the Kubernetes node could read them in the pod's arguments.
    ...(endpoint === undefined
      ? []
      : [`--${provider}-endpoint=${endpoint.replace(URL_LOGIN, "$1")}`]),
  ];
}

function authorityPath({ provider }: DestinationBucket): string {
  return `/etc/raft/${provider}`;
}

function credentialsPath({ provider }: DestinationBucket): string {
  return `/etc/raft/${provider}-credentials`;
}

interface MountedSecret {
  readonly name: string;
  readonly mountPath: string;
  readonly secret: SecretVolumeSource;
}

/**
 * Lists the Secrets that the pod mounts. Each is mounted as a whole folder, because the kubelet
 * does not update a file mounted by subPath.
 */
function mountedSecrets(
  bucket: DestinationBucket | null,
  encryption: Encryption,
): readonly MountedSecret[] {
  // The volume with the S3 credentials is optional, because it lists the key AWS_SESSION_TOKEN,
  // which the Secret may lack. Kubernetes still reports a missing Secret, since the pod's
  // environment variables refer to it too.
  const ofS3 = { items: S3_KEYS.map((key) => ({ key, path: key })), optional: true };
  return [
    ...(bucket === null
      ? []
      : [
          {
            name: "authority",
            mountPath: authorityPath(bucket),
            secret: { secretName: bucket.authoritySecretName, defaultMode: 0o444 },
          },
          {
            name: `${bucket.provider}-credentials`,
            mountPath: credentialsPath(bucket),
            secret: {
              secretName: bucket.credentialsSecretName,
              defaultMode: 0o400,
              ...(bucket.provider === "s3" ? ofS3 : {}),
            },
          },
        ]),
    {
      name: "encryption",
      mountPath: ENCRYPTION_PATH,
      secret: { secretName: encryption?.secretName, defaultMode: 0o400 },
    },
  ].flatMap(({ secret: { secretName, ...rest }, ...mount }) =>
    secretName === undefined ? [] : [{ ...mount, secret: { secretName, ...rest } }],
  );
}

function bucketVariables(bucket: DestinationBucket, s3: Destination["s3"]): readonly EnvVar[] {
  const { provider, credentialsSecretName, authoritySecretName } = bucket;
  return [
    ...(credentialsSecretName === undefined
      ? []
      : [{ name: credentialsVariable(provider), value: credentialsPath(bucket) }]),
    ...s3Variables(s3),
    ...(authoritySecretName === undefined
      ? []
      : [{ name: "NODE_EXTRA_CA_CERTS", value: `${authorityPath(bucket)}/ca.crt` }]),
  ];
}

function s3Variables(s3: Destination["s3"]): readonly EnvVar[] {
  const { credentialsSecretName: name, region } = s3 ?? {};
  return [
    // The S3 credentials are passed both as a mounted folder and as environment variables, because
    // raftctl in images up to release 0.3.0 does not read them from the folder. A cluster with
    // such an image is still backed up, and dropping the variables would replace every archive pod.
    ...(name === undefined
      ? []
      : S3_KEYS.map((key) => ({
          name: key,
          valueFrom: { secretKeyRef: { name, key, optional: key === "AWS_SESSION_TOKEN" } },
        }))),
    ...(region === undefined ? [] : [{ name: "AWS_REGION", value: literalText(region) }]),
  ];
}

/**
 * Adds `spec.auxiliaryPods.env`, and then the defaults for the workload identity. The first
 * variable of each name counts.
 */
function withOwnersVariables(
  own: readonly EnvVar[],
  { cluster, bucket }: { readonly cluster: RaftCluster; readonly bucket: DestinationBucket },
): readonly EnvVar[] {
  const all = [
    ...own,
    ...(cluster.spec.auxiliaryPods?.env ?? []),
    ...Object.entries(identityOf(bucket).variables ?? {}).map(([name, value]) => ({ name, value })),
  ];
  return all.filter((one, at) => all.findIndex(({ name }) => name === one.name) === at);
}
