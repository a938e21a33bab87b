import { IDENTITY_PREFIX, keyLinesOf } from "../../backup/encryption/key-lines.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { SECRETS } from "../kube-runtime/kube-kinds.ts";
import { bucketOf, type Destination } from "./destination-bucket.ts";
import type { RaftBackupSpec } from "./raft-backup.ts";

export type Encryption = RaftBackupSpec["encryption"];

interface Wanted {
  readonly namespace: string;
  readonly destination: Destination;
  readonly encryption: Encryption;
  /**
   * Whether the pod writes or reads a backup. Writing encrypts with the entry named `key` in the
   * Secret of encryption keys, so that entry must exist. Reading can decrypt with any entry of the
   * Secret.
   */
  readonly use: "write" | "read";
}

/**
 * Explains why a backup or restore pod could not use the Secrets that it mounts, or returns null if
 * it could. Without this check, Kubernetes would leave the pod in ContainerCreating and the user
 * would get no explanation. Whether a key fits a file or a bucket is checked later, by raftctl.
 */
export async function whyNotUsableSecrets(
  client: KubeClient,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<string | null> {
  return (
    (await whyNoKey(client, wanted, signal)) ?? (await whyNoBucketSecret(client, wanted, signal))
  );
}

export async function whyNoBucketSecret(
  client: KubeClient,
  { namespace, destination }: Wanted,
  signal: AbortSignal,
): Promise<string | null> {
  const bucket = bucketOf(destination);
  if (bucket === null) {
    return null;
  }
  // Kubernetes itself reports missing S3 credentials, because they are environment variables too.
  const credentials = bucket.provider === "s3" ? [] : (["credentialsSecretName"] as const);
  for (const field of [...credentials, "authoritySecretName"] as const) {
    const name = bucket[field];
    if (name !== undefined && !(await client.get({ kind: SECRETS, namespace, name }, signal))) {
      return `the Secret ${name} of ${bucket.provider}.${field} does not exist in the namespace ${namespace}: create it`;
    }
  }
  return null;
}

export async function whyNoKey(
  client: KubeClient,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<string | null> {
  const { namespace, encryption, use } = wanted;
  if (encryption === undefined) {
    return null;
  }
  const name = encryption.secretName;
  const secret = await client.get({ kind: SECRETS, namespace, name }, signal);
  const subject = `the Secret ${name} of encryption.secretName`;
  if (secret === null) {
    return `${subject} does not exist in the namespace ${namespace}: create it with an age identity in the entry "key"`;
  }
  const { data = {} } = secret;
  const entries = use === "read" ? Object.keys(data) : ["key"];
  const hasIdentity = entries.some((entry) =>
    keyLinesOf(Buffer.from(data[entry] ?? "", "base64")).some((line) =>
      line.startsWith(IDENTITY_PREFIX),
    ),
  );
  return hasIdentity
    ? null
    : `${subject} has no age identity: its entry "key" needs a line that begins with AGE-SECRET-KEY-, as age-keygen writes it`;
}
