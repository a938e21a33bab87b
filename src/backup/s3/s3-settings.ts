import { BackupError } from "../backup-error.ts";

export const SERVER_SIDE_KINDS = ["AES256", "aws:kms", "aws:kms:dsse"] as const;

/** How the S3 server is asked to encrypt new objects. */
export interface ServerSideEncryption {
  readonly kind: (typeof SERVER_SIDE_KINDS)[number];
  /** Null lets the server choose the key. */
  readonly kmsKeyId: string | null;
}

/**
 * A setting such as AWS_REGION, without the white space and line ends around it that files and
 * Secrets often have; null if nothing is left.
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
 * Cleans the settings that AWS's client reads from the environment by itself: it would send them as
 * they are.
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
