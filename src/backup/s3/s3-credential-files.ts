import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorCode, errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { readSetting } from "./s3-settings.ts";

const NAMES = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"] as const;
const READS_MAX = 5;

type Settings = Readonly<Record<string, string | undefined>>;

export interface FileCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration: Date;
}

/**
 * Reads credentials from a folder, such as a mounted Secret, whose files are named like the
 * environment variables. While the folder has none of these files, the variables are used.
 *
 * @throws BackupError REFUSED
 */
export async function readCredentialFiles(
  folder: string,
  environment: Settings,
): Promise<FileCredentials> {
  const files = await readConsistently(folder);
  const settings = Object.values(files).every((text) => text === undefined) ? environment : files;
  const required = (name: (typeof NAMES)[number]): string => {
    const value = readSetting(settings, name);
    if (value === null) {
      const message = `the S3 credentials are incomplete: ${join(folder, name)} is missing or empty`;
      throw new BackupError("REFUSED", message);
    }
    return value;
  };
  const sessionToken = readSetting(settings, "AWS_SESSION_TOKEN");
  return {
    accessKeyId: required("AWS_ACCESS_KEY_ID"),
    secretAccessKey: required("AWS_SECRET_ACCESS_KEY"),
    ...(sessionToken === null ? {} : { sessionToken }),
    // The S3 client caches credentials until they expire. An expiration in the past makes it read
    // the files again for every request, so that rotated credentials take effect at once.
    expiration: new Date(0),
  };
}

/**
 * Reads the S3 credential files in `folder` repeatedly until two reads in a row agree. A single
 * read during a rotation could pair the old access key ID with the new secret key.
 */
async function readConsistently(folder: string): Promise<Settings> {
  let before = await readAll(folder);
  for (let reads = 1; reads < READS_MAX; reads += 1) {
    const now = await readAll(folder);
    if (isDeepStrictEqual(now, before)) {
      return now;
    }
    before = now;
  }
  throw new BackupError("UNAVAILABLE", `the S3 credentials in ${folder} keep changing`);
}

async function readAll(folder: string): Promise<Settings> {
  const read = async (name: string): Promise<readonly [string, string | undefined]> => {
    try {
      return [name, await readFile(join(folder, name), "utf8")];
    } catch (error) {
      if (errorCode(error) === "ENOENT") {
        return [name, undefined];
      }
      const message = `the S3 credentials in ${folder} cannot be read: ${errorText(error)}`;
      throw new BackupError("REFUSED", message, { cause: error });
    }
  };
  return Object.fromEntries(await Promise.all(NAMES.map(read)));
}
