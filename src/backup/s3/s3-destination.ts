import { getFips } from "node:crypto";
import { Readable } from "node:stream";
import type { BackupDestination } from "../backup-destination.ts";
import {
  DeleteObjectCommand,
  GetObjectCommand,
  paginateListObjectsV2,
  S3Client,
} from "./s3-client.ts";
import { readCredentialFiles } from "./s3-credential-files.ts";
import { awaitCredentials } from "./s3-credentials.ts";
import { asBackupError, type S3Request } from "./s3-errors.ts";
import { cleanSettings, type ServerSideEncryption } from "./s3-settings.ts";
import { type PartChecksum, writeObject } from "./s3-write.ts";

const CONNECT_MAX_MS = 10_000;
const SILENCE_MAX_MS = 60_000;
const CREDENTIALS_MAX_MS = 60_000;
/** Objects of these storage classes can only be read while S3 keeps a restored copy of them. */
const COLD_CLASSES: ReadonlySet<unknown> = new Set(["GLACIER", "DEEP_ARCHIVE"]);

/** Defaults for settings that the AWS client reads only from environment variables. */
const DEFAULT_ENVIRONMENT = {
  // Do not fetch credentials from the EC2 instance metadata service. If no S3 credentials are
  // configured, the program must report that, and not silently use the IAM role of the machine that
  // it runs on.
  AWS_EC2_METADATA_DISABLED: "true",
  // The SDK is bundled into this program, so its warning about future releases does not apply.
  AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED: "true",
} as const;

export interface S3Settings {
  readonly bucket: string;
  /** The URL of the S3 server, or null for AWS. */
  readonly endpoint: string | null;
  /** The bucket's region, or null to take it from AWS's own settings. */
  readonly region: string | null;
  /** True to address objects as `ENDPOINT/BUCKET/KEY` instead of `BUCKET.ENDPOINT/KEY`. */
  readonly isPathStyle: boolean;
  /** The server-side encryption of new objects. By default, the bucket's own setting applies. */
  readonly encryption?: ServerSideEncryption | null;
  /** A folder with credentials, which is read again for every request. */
  readonly credentialsFolder?: string | null;
  /** The checksum that is sent with uploads. The default is MD5, or SHA-256 in FIPS mode. */
  readonly checksum?: PartChecksum;
  /** How long to wait for credentials that a pod gets after its start. Default: a minute. */
  readonly credentialsMaxMs?: number;
}

/** Stores backups as objects in an S3 bucket. Credentials are found in the AWS SDK's usual ways. */
export class S3Destination implements BackupDestination, Disposable {
  readonly #settings: S3Settings;
  readonly #client: S3Client;

  /** @throws BackupError */
  constructor(settings: S3Settings) {
    this.#settings = settings;
    cleanSettings(process.env);
    for (const [name, value] of Object.entries(DEFAULT_ENVIRONMENT)) {
      process.env[name] ??= value;
    }
    const { endpoint, region, isPathStyle, credentialsFolder = null } = settings;
    this.#client = new S3Client({
      ...(endpoint === null ? {} : { endpoint }),
      ...(region === null ? {} : { region }),
      ...(credentialsFolder === null
        ? {}
        : { credentials: () => readCredentialFiles(credentialsFolder, process.env) }),
      forcePathStyle: isPathStyle,
      // Some servers refuse the checksums that the SDK would add by default. Each uploaded part
      // gets an explicit checksum instead.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      requestHandler: { connectionTimeout: CONNECT_MAX_MS, socketTimeout: SILENCE_MAX_MS },
    });
  }

  locationOf(key: string): string {
    return `s3://${this.#settings.bucket}/${key}`;
  }

  async write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const object = { Bucket: this.#settings.bucket, Key: key };
    const checksum = this.#settings.checksum ?? (getFips() === 1 ? "SHA256" : "MD5");
    const { encryption = null } = this.#settings;
    const target = { client: this.#client, object, checksum, encryption };
    await this.#asking(key, () => writeObject(target, pieces));
  }

  async *read(key: string): AsyncGenerator<Uint8Array, void, void> {
    const request = new GetObjectCommand({ Bucket: this.#settings.bucket, Key: key });
    const { Body } = await this.#asking(key, () => this.#client.send(request));
    if (!(Body instanceof Readable)) {
      throw new TypeError(`${this.locationOf(key)} comes without a stream`);
    }
    try {
      yield* Body as AsyncIterable<Buffer>;
    } catch (error) {
      throw asBackupError(error, this.#facts(key));
    }
  }

  async list(folder: string, onCold?: (key: string) => void): Promise<readonly string[]> {
    let listed = await this.#list(folder, {});
    if (onCold !== undefined && listed.cold.length > 0) {
      // Not every S3 server knows the `RestoreStatus` attribute, so it is only requested if some
      // objects are in cold storage.
      listed = await this.#list(folder, { OptionalObjectAttributes: ["RestoreStatus"] });
      listed.cold.forEach((key) => onCold(key));
    }
    return listed.keys.sort();
  }

  async storedTimes(
    folder: string,
    isWanted: (key: string) => boolean,
  ): Promise<ReadonlyMap<string, number>> {
    const { times } = await this.#list(folder, {});
    return new Map([...times].filter(([key]) => isWanted(key)));
  }

  async #list(
    folder: string,
    options: { readonly OptionalObjectAttributes?: "RestoreStatus"[] },
  ): Promise<{ keys: string[]; cold: string[]; times: Map<string, number> }> {
    const keys: string[] = [];
    const cold: string[] = [];
    const times = new Map<string, number>();
    await this.#asking(folder, async () => {
      const request = { Bucket: this.#settings.bucket, Prefix: folder, ...options };
      for await (const page of paginateListObjectsV2({ client: this.#client }, request)) {
        for (const { Key, LastModified, StorageClass, RestoreStatus } of page.Contents ?? []) {
          if (Key === undefined) {
            continue;
          }
          keys.push(Key);
          if (LastModified !== undefined) {
            times.set(Key, LastModified.getTime());
          }
          if (COLD_CLASSES.has(StorageClass) && RestoreStatus?.IsRestoreInProgress !== false) {
            cold.push(Key);
          }
        }
      }
    });
    return { keys, cold, times };
  }

  async delete(key: string): Promise<void> {
    const request = new DeleteObjectCommand({ Bucket: this.#settings.bucket, Key: key });
    await this.#asking(key, () => this.#client.send(request));
  }

  [Symbol.dispose](): void {
    this.#client.destroy();
  }

  async #asking<T>(key: string, ask: () => Promise<T>): Promise<T> {
    const { credentialsMaxMs = CREDENTIALS_MAX_MS } = this.#settings;
    await awaitCredentials(this.#client, {
      location: this.locationOf(key),
      maxMs: credentialsMaxMs,
    });
    try {
      return await ask();
    } catch (error) {
      throw asBackupError(error, this.#facts(key));
    }
  }

  #facts(key: string): S3Request {
    return { ...this.#settings, location: this.locationOf(key) };
  }
}
