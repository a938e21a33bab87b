import { join } from "node:path";
import { integerAt } from "../../utils/json.ts";
import { errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import { sourceError } from "../buckets/bucket-failure.ts";
import { noCredentials, ProblemError, refused } from "../buckets/bucket-problems.ts";
import { readSetting } from "../buckets/bucket-settings.ts";
import type { Environment } from "../buckets/bucket-store.ts";
import { readCredentialFiles } from "../buckets/credential-files.ts";
import type { S3Client } from "./s3-client.ts";
import type { Profile } from "./s3-profile.ts";

const NAMES = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"] as const;

/** The environment variables that tell a pod where to get credentials of its own. */
const SOURCES = [
  "AWS_WEB_IDENTITY_TOKEN_FILE",
  "AWS_CONTAINER_CREDENTIALS_FULL_URI",
  "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
] as const;

/** Defaults for settings that the AWS client reads only from environment variables. */
const DEFAULT_ENVIRONMENT = {
  // Do not fetch credentials from the EC2 instance metadata service. If no S3 credentials are
  // configured, the program must report that, and not silently use the IAM role of the machine that
  // it runs on.
  AWS_EC2_METADATA_DISABLED: "true",
  // The SDK is bundled into this program, so its warning about future releases does not apply.
  AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: "true",
} as const;

interface FileCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration: Date;
}

/**
 * Trims the `AWS_` environment variables in place, and adds our defaults. The AWS client reads them
 * by itself, and would send any surrounding white space to the server.
 *
 * @throws BackupError REFUSED
 */
export function prepareEnvironment(environment: Record<string, string | undefined>): void {
  for (const name of Object.keys(environment).filter((one) => one.startsWith("AWS_"))) {
    const value = readSetting(environment, name);
    if (value === null) {
      delete environment[name];
    } else {
      environment[name] = value;
    }
  }
  for (const [name, value] of Object.entries(DEFAULT_ENVIRONMENT)) {
    environment[name] ??= value;
  }
}

/**
 * Reads credentials from a folder, such as a mounted Secret, whose files are named like the
 * environment variables. While the folder has none of these files, the variables are used.
 *
 * @throws BackupError REFUSED
 */
export async function credentialsIn(
  folder: string,
  environment: Environment,
): Promise<FileCredentials> {
  const files = await readCredentialFiles(folder, NAMES);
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
 * Fetches the credentials before a request, so that an error of their source is not taken for the
 * bucket's.
 *
 * @throws BackupError, ProblemError
 */
export async function requireCredentials(client: S3Client, profile: Profile): Promise<void> {
  try {
    await client.config.credentials();
  } catch (error) {
    if (error instanceof BackupError) {
      throw error;
    }
    if (profile.fetchesCredentials) {
      throw profileError(profile, error);
    }
    const source =
      process.env["AWS_EC2_METADATA_DISABLED"] === "false"
        ? "this machine's metadata service"
        : SOURCES.find((name) => process.env[name] !== undefined);
    throw source === undefined
      ? new ProblemError(noCredentials("set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"))
      : sourceError(source, error);
  }
}

/** An outage of STS is retried. A program or a login is not, since it may prompt the user. */
function profileError({ name }: Profile, error: unknown): ProblemError {
  const source = `the AWS profile ${name}`;
  // This message quotes the program's arguments and output, which may hold secrets.
  const why = errorText(error).startsWith("Command failed")
    ? "its credential_process has failed; run that command to see why"
    : errorText(error);
  if (integerAt(error, "$metadata", "httpStatusCode") === 403) {
    return new ProblemError(refused(() => `${source} is refused: ${why}`));
  }
  return error instanceof Error && error.name.endsWith("ProviderError")
    ? new ProblemError(noCredentials(`${source} cannot be used: ${why}`))
    : sourceError(source, error);
}
