import { getFips } from "node:crypto";
import { Readable } from "node:stream";
import { integerAt } from "../../utils/json.ts";
import { missing, ProblemError, unreadable } from "../buckets/bucket-problems.ts";
import { readSetting } from "../buckets/bucket-settings.ts";
import type { BucketStore, StoredObject, StoreSettings } from "../buckets/bucket-store.ts";
import {
  DeleteObjectCommand,
  fromIni,
  GetObjectCommand,
  HeadObjectCommand,
  S3Client,
} from "./s3-client.ts";
import { credentialsIn, prepareEnvironment, requireCredentials } from "./s3-credentials.ts";
import { explainS3Error } from "./s3-errors.ts";
import { listPage } from "./s3-listing.ts";
import { type Profile, readProfile } from "./s3-profile.ts";
import { S3Upload, WRITE_ID } from "./s3-upload.ts";

const PARTS_MAX = 10_000;
/** Every server accepts a signature whose time is wrong by less than this. */
const CLOCK_ERROR_MS = 120_000;
/** The statuses of a HEAD request that can have several causes. */
const EXPLAINED_BY_GET: ReadonlySet<number> = new Set([301, 307, 400, 401, 403, 405, 501]);

/**
 * Opens a bucket at AWS or on another S3 server. Credentials are found in the AWS SDK's usual ways.
 *
 * @throws BackupError
 */
export async function openStore(settings: StoreSettings): Promise<BucketStore> {
  const { bucket: Bucket, endpoint, s3: options = {} } = settings;
  const client = await clientFor(settings);
  const { checksum = getFips() === 1 ? "SHA256" : "MD5", encryption = null } = options;
  return {
    server: endpoint === null ? "AWS" : `the S3 server ${endpoint}`,
    name: `bucket ${Bucket}`,
    partsMax: PARTS_MAX,
    // Without an endpoint too, because AWS's configuration file may name another server.
    mayIgnoreConditions: true,
    find: (Key) => find(client, { Bucket, Key }),
    async download(Key, offset) {
      const range = offset === 0 ? {} : { Range: `bytes=${offset}-` };
      const response = await client.send(new GetObjectCommand({ Bucket, Key, ...range }));
      if (!(response.Body instanceof Readable)) {
        throw new TypeError(`${Key} comes without a stream`);
      }
      return {
        version: response.ETag ?? null,
        contentRange: response.ContentRange ?? null,
        contentLength: response.ContentLength ?? null,
        contentType: response.ContentType ?? null,
        body: response.Body,
      };
    },
    list: (request) => listPage(client, Bucket, request),
    async delete(Key) {
      await client.send(new DeleteObjectCommand({ Bucket, Key }));
    },
    upload: (Key, writeId) =>
      new S3Upload({ client, object: { Bucket, Key }, writeId, checksum, encryption }),
    explain: explainS3Error,
    [Symbol.dispose]: () => client.destroy(),
  };
}

async function clientFor(settings: StoreSettings): Promise<S3Client> {
  const { endpoint, environment, credentialsFolder, agents } = settings;
  prepareEnvironment(process.env);
  const profile = await readProfile(settings);
  trustBundle(settings, profile);
  const region =
    readSetting(environment, "AWS_REGION") ??
    readSetting(environment, "AWS_DEFAULT_REGION") ??
    profile.region ??
    // Most S3 servers other than AWS have no regions, but the request signature needs one.
    (endpoint === null ? null : "us-east-1");
  const mayUsePlainProxy = Boolean(environment["HTTP_PROXY"] || environment["http_proxy"]);
  const client = new S3Client({
    ...(endpoint === null ? {} : { endpoint }),
    ...(region === null ? {} : { region }),
    ...(credentialsFolder === null
      ? {}
      : { credentials: () => credentialsIn(credentialsFolder, environment) }),
    // The SDK's usual search would hide why the profile has failed, and try other identities.
    ...(profile.fetchesCredentials ? { credentials: fromIni({ profile: profile.name }) } : {}),
    forcePathStyle: endpoint !== null && settings.s3?.isVirtualHost !== true,
    // Some servers refuse the checksums that the SDK would add by default. Each uploaded part
    // gets an explicit checksum instead.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    maxAttempts: 1,
    // The agent for HTTP_PROXY would send the headers of a request with `Expect` twice.
    ...(mayUsePlainProxy ? { expectContinueHeader: false } : {}),
    requestHandler: { httpAgent: agents.http, httpsAgent: agents.https },
  });
  client.middlewareStack.add(
    (next) => (request) => sendSigned(client, profile, () => next(request)),
    {
      step: "initialize",
      priority: "high",
    },
  );
  return client;
}

function trustBundle({ environment, agents }: StoreSettings, { name, caBundle }: Profile): void {
  const path = readSetting(environment, "AWS_CA_BUNDLE");
  if (path !== null) {
    agents.trustOnly({ path, setting: "AWS_CA_BUNDLE" });
  } else if (caBundle !== null) {
    agents.trustOnly({ path: caBundle, setting: `ca_bundle of the AWS profile ${name}` });
  }
}

/**
 * Sends a request once there are credentials. If its failure has taught the client that this
 * machine's clock is wrong, the request is signed again with the server's time.
 */
async function sendSigned<T>(
  client: S3Client,
  profile: Profile,
  send: () => Promise<T>,
): Promise<T> {
  await requireCredentials(client, profile);
  const offsetMs = client.config.systemClockOffset;
  try {
    return await send();
  } catch (error) {
    if (Math.abs(client.config.systemClockOffset - offsetMs) < CLOCK_ERROR_MS) {
      throw error;
    }
    return await send();
  }
}

/**
 * The response to a HEAD request has no body that could explain a refusal, so a GET request is sent
 * to learn whether the credentials, the region or only a permission is wrong.
 */
async function find(
  client: S3Client,
  object: { readonly Bucket: string; readonly Key: string },
): Promise<StoredObject> {
  const found = await client.send(new HeadObjectCommand(object)).catch(async (error: unknown) => {
    const status = integerAt(error, "$metadata", "httpStatusCode");
    if (status === 404) {
      throw new ProblemError(missing);
    }
    if (status === null || !EXPLAINED_BY_GET.has(status)) {
      throw error;
    }
    const response = await client.send(new GetObjectCommand(object));
    if (response.Body instanceof Readable) {
      response.Body.destroy();
    }
    return response;
  });
  // A proxy may report success with an empty response or a page of its own.
  if (
    found.ETag === undefined &&
    (!found.ContentLength || found.ContentType?.includes("html") === true)
  ) {
    throw new ProblemError(unreadable);
  }
  return { bytes: found.ContentLength ?? null, writeId: found.Metadata?.[WRITE_ID] ?? null };
}
