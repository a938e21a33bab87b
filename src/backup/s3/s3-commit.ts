import { setTimeout as sleep } from "node:timers/promises";
import { exponentialMs } from "../../utils/backoff.ts";
import { BackupError } from "../backup-error.ts";
import { DeleteObjectCommand, HeadObjectCommand, type S3Client } from "./s3-client.ts";
import { statusOf } from "./s3-errors.ts";

/**
 * The name of the S3 metadata field in which each upload stores a random id. After an unclear
 * response, the uploader reads this field to tell whether the object is its own or another
 * writer's.
 */
export const WRITE_ID = "raft-write-id";

/**
 * The HTTP statuses that S3 servers send if a key is taken, but also while another write to the key
 * is still in progress.
 */
const CONFLICTS: ReadonlySet<number | undefined> = new Set([409, 412]);
const NOT_IMPLEMENTED = 501;
const ATTEMPTS_MAX = 4;
const RETRY = { baseMs: 100, maxMs: 1000 };

interface ObjectName {
  readonly Bucket: string;
  readonly Key: string;
}

export interface NewObject {
  readonly object: ObjectName;
  readonly writeId: string;
  readonly bytes: number;
  /** Sends PutObject or CompleteMultipartUpload. */
  readonly send: (condition: {
    readonly IfNoneMatch?: "*";
  }) => Promise<{ readonly ETag?: string | undefined }>;
}

/**
 * Sends the request that makes an object appear. An unclear response is never trusted: the object
 * counts as written, or its key as taken, only if a HEAD request finds it.
 *
 * @throws BackupError EXISTS if another write has created the object; S3's own errors.
 */
export async function commitObject(client: S3Client, wanted: NewObject): Promise<void> {
  let isConditional = true;
  for (let attempt = 1; ; attempt += 1) {
    let failure: unknown;
    try {
      const { ETag } = await wanted.send(isConditional ? { IfNoneMatch: "*" } : {});
      if (ETag !== undefined) {
        return;
      }
      // The upload was acknowledged without an ETag. Every S3 server sends one, so the response may
      // have come from a proxy, and is not trusted.
      failure = notStored(wanted.object, "was acknowledged, but the server does not have it");
    } catch (error) {
      if (!mayBeStored(error)) {
        throw error;
      }
      failure = error;
    }
    if (await isStored(client, wanted, failure)) {
      return;
    }
    const status = statusOf(failure);
    if (status === NOT_IMPLEMENTED && isConditional) {
      // This server does not support `If-None-Match`. The HEAD request has just shown that the key
      // is free, so the write is repeated without that header.
      isConditional = false;
    } else if (CONFLICTS.has(status) && attempt < ATTEMPTS_MAX) {
      await sleep(exponentialMs(RETRY, attempt - 1));
    } else {
      throw failure;
    }
  }
}

/**
 * Returns true if the object may have been stored despite this error, because an earlier attempt of
 * the client may have succeeded and only its response was lost.
 */
function mayBeStored(error: unknown): boolean {
  const status = statusOf(error);
  return status === undefined || status === 404 || status >= 500 || CONFLICTS.has(status);
}

/**
 * Finds out with a HEAD request whether an S3 upload took effect although it ended with `failure`.
 * Returns true if the object exists and was created by this upload, and false if there is no
 * object.
 */
async function isStored(client: S3Client, wanted: NewObject, failure: unknown): Promise<boolean> {
  const { object, writeId, bytes } = wanted;
  const found = await client.send(new HeadObjectCommand(object)).catch((error: unknown) => {
    if (statusOf(error) === 404) {
      return null;
    }
    // The upload has failed, and so has the HEAD request that checks whether the object exists. If
    // the upload failed with a conflict (409 or 412), that does not prove that the object exists,
    // so the HEAD request's error is reported. Otherwise the upload's error is.
    throw CONFLICTS.has(statusOf(failure)) ? error : failure;
  });
  if (found === null) {
    return false;
  }
  if (found.Metadata?.[WRITE_ID] !== writeId) {
    const message = `${locationOf(object)} already exists: give another name`;
    throw new BackupError("EXISTS", message, { cause: failure });
  }
  if (found.ContentLength !== bytes) {
    // The server has stored fewer or more bytes than were uploaded. The object is deleted, because
    // the next upload attempt would find it and take it for complete.
    await client.send(new DeleteObjectCommand(object));
    throw notStored(object, `was cut off after ${found.ContentLength} of ${bytes} bytes`);
  }
  return true;
}

function notStored(object: ObjectName, what: string): BackupError {
  return new BackupError("UNAVAILABLE", `the upload of ${locationOf(object)} ${what}: try again`);
}

function locationOf({ Bucket, Key }: ObjectName): string {
  return `s3://${Bucket}/${Key}`;
}
