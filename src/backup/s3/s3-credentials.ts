import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../utils/thrown.ts";
import { BackupError } from "../backup-error.ts";
import type { S3Client } from "./s3-client.ts";

/**
 * The environment variables that tell a pod where to get credentials of its own. The credentials
 * may become available only some seconds after the pod has started.
 */
const SOURCES = [
  "AWS_WEB_IDENTITY_TOKEN_FILE",
  "AWS_CONTAINER_CREDENTIALS_FULL_URI",
  "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
] as const;
const RETRY_MS = 1000;

/**
 * Waits up to `maxMs` until the S3 client has credentials. If no source of credentials is
 * configured, it fails at once, since waiting cannot help but a new pod may be given one.
 *
 * @throws BackupError
 */
export async function awaitCredentials(
  client: S3Client,
  { location, maxMs }: { readonly location: string; readonly maxMs: number },
): Promise<void> {
  const endMs = performance.now() + maxMs;
  for (;;) {
    try {
      await client.config.credentials();
      return;
    } catch (error) {
      if (error instanceof BackupError) {
        throw error;
      }
      const source = sourceOf(process.env);
      if (source === null) {
        throw new BackupError(
          "UNAVAILABLE",
          `there are no credentials for ${location}: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`,
          { cause: error },
        );
      }
      if (performance.now() + RETRY_MS > endMs) {
        throw new BackupError(
          "REFUSED",
          `there are no credentials for ${location} at ${source}: ${errorText(error)}`,
          { cause: error },
        );
      }
    }
    await sleep(RETRY_MS);
  }
}

function sourceOf(environment: NodeJS.ProcessEnv): string | null {
  return environment["AWS_EC2_METADATA_DISABLED"] === "false"
    ? "this machine's metadata service"
    : (SOURCES.find((name) => environment[name] !== undefined) ?? null);
}
