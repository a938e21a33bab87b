import type { RaftCluster } from "../crd/api-types.ts";
import { literalText } from "../kubernetes-host/manifests/literal-text.ts";
import { CONTAINER_NAME } from "../crd/names.ts";
import { buildRaftctlPod, type Program } from "../raftctl-pods/raftctl-pod.ts";
import type { Encryption } from "./encryption-secret.ts";
import type { Destination } from "./raft-backup.ts";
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

/** Where the pod mounts the volume, if the backup destination is a volume and not S3. */
export const VOLUME_PATH = "/backup";
const AUTHORITY_PATH = "/etc/raft/s3";
const CREDENTIALS_PATH = "/etc/raft/s3-credentials";
const ENCRYPTION_PATH = "/etc/raft/encryption";
const CREDENTIAL_KEYS = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];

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
  return /unknown option --(?:encryption-key|s3-sse|s3-kms-key-id|skip-hash-check|in-place)/.test(
    message,
  )
    ? `${message}; the cluster's image is too old for this setting, so set spec.image to the operator's image`
    : message;
}

/**
 * Returns the argument by which raftctl in a backup pod refers to `path` in the destination: an
 * `s3://` URL, or a path in the mounted volume.
 */
export function locationIn({ s3 }: Destination, path: string): string {
  return s3 === undefined ? `${VOLUME_PATH}/${path}` : `s3://${s3.bucket}/${path}`;
}

/** Builds the spec of a pod that runs raftctl with access to a backup destination. */
export function buildDestinationPod(
  { s3, volume }: Destination,
  cluster: RaftCluster,
  { encryption, ...program }: Program & { readonly encryption?: Encryption },
): PodSpec {
  const { args, env = [], mounts, volumes } = program;
  const secrets = mountedSecrets(s3, encryption);
  return buildRaftctlPod(cluster, {
    ...program,
    args: [
      ...args,
      ...(encryption === undefined ? [] : [ENCRYPTION_OPTION]),
      ...(s3?.endpoint === undefined ? [] : [`--s3-endpoint=${s3.endpoint}`]),
      ...(s3?.forcePathStyle === false ? ["--s3-virtual-host"] : []),
    ],
    env: [...env, ...s3Environment(s3)],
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

/**
 * Lists the Secrets that the pod mounts. Each is mounted as a whole folder, because the kubelet
 * does not update a file mounted by subPath.
 */
function mountedSecrets(
  s3: Destination["s3"],
  encryption: Encryption,
): readonly {
  readonly name: string;
  readonly mountPath: string;
  readonly secret: SecretVolumeSource;
}[] {
  return [
    {
      name: "authority",
      mountPath: AUTHORITY_PATH,
      secret: { secretName: s3?.authoritySecretName, defaultMode: 0o444 },
    },
    {
      name: "s3-credentials",
      mountPath: CREDENTIALS_PATH,
      secret: {
        secretName: s3?.credentialsSecretName,
        defaultMode: 0o400,
        items: CREDENTIAL_KEYS.map((key) => ({ key, path: key })),
        // The volume with the S3 credentials is optional, because it lists the key
        // AWS_SESSION_TOKEN, which the Secret may lack. Kubernetes still reports a missing Secret,
        // since the pod's environment variables refer to it too.
        optional: true,
      },
    },
    {
      name: "encryption",
      mountPath: ENCRYPTION_PATH,
      secret: { secretName: encryption?.secretName, defaultMode: 0o400 },
    },
  ].flatMap(({ secret: { secretName, ...rest }, ...mount }) =>
    secretName === undefined ? [] : [{ ...mount, secret: { secretName, ...rest } }],
  );
}

function s3Environment(s3: Destination["s3"]): readonly EnvVar[] {
  if (s3 === undefined) {
    return [];
  }
  const { credentialsSecretName: name, region, authoritySecretName } = s3;
  const fromSecret = (secretName: string, key: string, optional: boolean): EnvVar => ({
    name: key,
    valueFrom: { secretKeyRef: { name: secretName, key, optional } },
  });
  return [
    ...(name === undefined
      ? []
      : [
          // The S3 credentials are passed both as a mounted folder and as environment variables,
          // because raftctl in images up to release 0.3.0 does not read them from the folder.
          { name: "RAFT_S3_CREDENTIALS_DIR", value: CREDENTIALS_PATH },
          fromSecret(name, "AWS_ACCESS_KEY_ID", false),
          fromSecret(name, "AWS_SECRET_ACCESS_KEY", false),
          fromSecret(name, "AWS_SESSION_TOKEN", true),
        ]),
    ...(region === undefined ? [] : [{ name: "AWS_REGION", value: literalText(region) }]),
    ...(authoritySecretName === undefined
      ? []
      : [{ name: "NODE_EXTRA_CA_CERTS", value: `${AUTHORITY_PATH}/ca.crt` }]),
  ];
}
