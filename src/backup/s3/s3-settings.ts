import { BackupError } from "../backup-error.ts";

export const SERVER_SIDE_KINDS = ["AES256", "aws:kms", "aws:kms:dsse"] as const;

/** How the S3 server is asked to encrypt new objects. */
export interface ServerSideEncryption {
  readonly kind: (typeof SERVER_SIDE_KINDS)[number];
  /** The id of the KMS key to encrypt with, or null to let the server choose the key. */
  readonly kmsKeyId: string | null;
}

/**
 * Returns a setting such as AWS_REGION, without the surrounding white space and line ends that
 * files and Secrets often have. Returns null if the setting is missing or empty.
 *
 * @throws BackupError REFUSED
 */
export function readSetting(
  environment: Readonly<Record<string, string | undefined>>,
  name: string,
): string | null {
  const value = environment[name]?.trim() ?? "";
  const found = /\p{Cc}/u.exec(value)?.[0];
  if (found !== undefined) {
    throw new BackupError(
      "REFUSED",
      `${name} must be one line of text, but has the character ${JSON.stringify(found)} in it`,
    );
  }
  return value === "" ? null : value;
}

/**
 * Trims the `AWS_` environment variables in place. The AWS client reads them by itself, and would
 * send any surrounding white space to the server.
 *
 * @throws BackupError REFUSED
 */
export function cleanSettings(environment: Record<string, string | undefined>): void {
  for (const name of Object.keys(environment).filter((one) => one.startsWith("AWS_"))) {
    const value = readSetting(environment, name);
    if (value === null) {
      delete environment[name];
    } else {
      environment[name] = value;
    }
  }
}
