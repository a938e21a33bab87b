import { createHash, randomUUID } from "node:crypto";
import { BackupError } from "../backup-error.ts";
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from "./s3-client.ts";
import { commitObject, WRITE_ID } from "./s3-commit.ts";
import type { ServerSideEncryption } from "./s3-settings.ts";

/** The size of the parts of a multipart upload. One part at a time is held in memory. */
const PART_BYTES = 16 * 1024 * 1024;
const PARTS_MAX = 10_000;

/**
 * The checksum algorithm for uploaded parts. Buckets with Object Lock refuse parts without a
 * checksum. Some servers support only MD5, which Node.js does not have in FIPS mode.
 */
export type PartChecksum = "MD5" | "SHA256";

interface Target {
  readonly client: S3Client;
  readonly object: { readonly Bucket: string; readonly Key: string };
  readonly checksum: PartChecksum;
  readonly encryption: ServerSideEncryption | null;
}

/**
 * Uploads an object unless its key is taken. If a multipart upload fails, it is aborted so that no
 * parts are left.
 *
 * @throws S3's own errors, and any error that `pieces` throws.
 */
export async function writeObject(
  target: Target,
  pieces: AsyncIterable<Uint8Array>,
): Promise<void> {
  const { client, object, checksum } = target;
  const writeId = randomUUID();
  // The fields for server-side encryption and the object's metadata go only into the request that
  // creates the object (PutObject or CreateMultipartUpload). S3 refuses them in the requests that
  // upload parts.
  const labelled = { ...object, ...encryptionFields(target), Metadata: { [WRITE_ID]: writeId } };
  const parts: { PartNumber: number; ETag?: string; ChecksumSHA256?: string }[] = [];
  let bytes = 0;
  let UploadId: string | undefined;
  try {
    for await (const { body, isLast } of partsOf(pieces)) {
      bytes += body.length;
      const part = { Body: body, ...checksumOf(body, checksum) };
      if (isLast && UploadId === undefined) {
        await commitObject(client, {
          object,
          writeId,
          bytes,
          send: (condition) =>
            client.send(new PutObjectCommand({ ...labelled, ...part, ...condition })),
        });
        return;
      }
      UploadId ??= await beginUpload(client, { ...labelled, checksum });
      const PartNumber = parts.length + 1;
      const request = new UploadPartCommand({ ...object, ...part, UploadId, PartNumber });
      const { ETag, ChecksumSHA256 } = await client.send(request);
      parts.push({
        PartNumber,
        ...(ETag === undefined ? {} : { ETag }),
        ...(ChecksumSHA256 === undefined ? {} : { ChecksumSHA256 }),
      });
    }
    const upload = { ...object, UploadId, MultipartUpload: { Parts: parts } };
    await commitObject(client, {
      object,
      writeId,
      bytes,
      send: (condition) =>
        client.send(new CompleteMultipartUploadCommand({ ...upload, ...condition })),
    });
  } catch (error) {
    if (UploadId !== undefined) {
      await endUpload(client, { ...object, UploadId }, error);
    }
    throw error;
  }
}

function encryptionFields({ encryption }: Target): {
  readonly ServerSideEncryption?: ServerSideEncryption["kind"];
  readonly SSEKMSKeyId?: string;
} {
  if (encryption === null) {
    return {};
  }
  const { kind, kmsKeyId } = encryption;
  return { ServerSideEncryption: kind, ...(kmsKeyId === null ? {} : { SSEKMSKeyId: kmsKeyId }) };
}

/**
 * Regroups a stream into upload parts, of which all but the last have the same size. They share one
 * buffer, so each part is only valid until the next one is requested.
 */
async function* partsOf(
  pieces: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly body: Uint8Array; readonly isLast: boolean }, void, void> {
  const buffer = Buffer.allocUnsafe(PART_BYTES);
  let count = 1;
  let filled = 0;
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length; ) {
      if (filled === PART_BYTES) {
        if (count === PARTS_MAX) {
          const gibibytes = Math.floor((PARTS_MAX * PART_BYTES) / 1024 ** 3);
          throw new BackupError("REFUSED", `an object in S3 can have at most ${gibibytes} GiB`);
        }
        yield { body: buffer, isLast: false };
        count += 1;
        filled = 0;
      }
      const end = Math.min(piece.length, at + PART_BYTES - filled);
      buffer.set(piece.subarray(at, end), filled);
      filled += end - at;
      at = end;
    }
  }
  yield { body: buffer.subarray(0, filled), isLast: true };
}

function checksumOf(
  body: Uint8Array,
  checksum: PartChecksum,
): { readonly ContentMD5: string } | { readonly ChecksumSHA256: string } {
  return checksum === "MD5"
    ? { ContentMD5: createHash("md5").update(body).digest("base64") }
    : { ChecksumSHA256: createHash("sha256").update(body).digest("base64") };
}

async function beginUpload(
  client: S3Client,
  {
    checksum,
    ...labelled
  }: Target["object"] & {
    readonly Metadata: Record<string, string>;
    readonly checksum: PartChecksum;
  },
): Promise<string> {
  const ChecksumAlgorithm = checksum === "MD5" ? undefined : checksum;
  const request = new CreateMultipartUploadCommand({
    ...labelled,
    ...(ChecksumAlgorithm === undefined ? {} : { ChecksumAlgorithm }),
  });
  const { UploadId } = await client.send(request);
  if (UploadId === undefined) {
    throw new TypeError(`the upload of ${labelled.Key} has no id`);
  }
  return UploadId;
}

/**
 * Aborts a failed multipart upload, whose parts would take space. If the abort fails too, its error
 * is only attached to `reason`, because the original failure matters more.
 */
async function endUpload(
  client: S3Client,
  upload: Target["object"] & { readonly UploadId: string },
  reason: unknown,
): Promise<void> {
  try {
    await client.send(new AbortMultipartUploadCommand(upload));
  } catch (error) {
    if (reason instanceof Error) {
      reason.cause ??= error;
    }
  }
}
