import { randomUUID } from "node:crypto";
import { GIB } from "../../utils/byte-units.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import type { ObjectCalls } from "./bucket-calls.ts";
import { BucketFailure } from "./bucket-failure.ts";
import { conflict, missing, uploadGone } from "./bucket-problems.ts";
import type { Part, StoredObject, Upload } from "./bucket-store.ts";
import { PART_BYTES } from "./part-size.ts";

interface Writing extends ObjectCalls {
  readonly upload: Upload;
  /**
   * A random id that is stored with the object. After an unclear response, it tells whether the
   * object comes from this upload or from another writer.
   */
  readonly writeId: string;
}

/**
 * Uploads an object unless its key is taken. After a failure, the uploaded parts are discarded.
 *
 * @throws BackupError, and any error that `pieces` throws.
 */
export async function uploadObject(
  calls: ObjectCalls,
  pieces: AsyncIterable<Uint8Array>,
): Promise<void> {
  const { store, key, once } = calls;
  const writeId = randomUUID();
  const upload = store.upload(key, writeId);
  try {
    for await (const { part, isLast } of partsOf(pieces, calls)) {
      await (isLast ? commit : add)({ ...calls, upload, writeId }, part);
    }
  } catch (error) {
    // The original failure matters more than parts that stay behind and take space.
    const [aborted] = await Promise.allSettled([
      calls.attempts("cleanup").run(() => once(() => upload.abort())),
    ]);
    if (aborted.status === "rejected" && error instanceof Error) {
      error.cause ??= aborted.reason;
    }
    throw error;
  }
}

async function add(writing: Writing, part: Part): Promise<void> {
  await writing.attempts("costly").run(async () => {
    try {
      await writing.once(() => writing.upload.add(part));
    } catch (failure) {
      // A server may check the condition as early as now, when the object cannot be our own.
      const isConflict = failure instanceof BucketFailure && failure.diagnosis.problem === conflict;
      throw isConflict && (await find(writing)) !== null ? taken(writing.location) : failure;
    }
  });
}

function taken(location: string): BackupError {
  return new BackupError("EXISTS", `${location} already exists: give another name`);
}

/**
 * Sends the last part and makes the object appear. An unclear response is never trusted: the object
 * counts as written, or its key as taken, only if looking it up shows that.
 */
async function commit(writing: Writing, last: Part): Promise<void> {
  const { store, upload, once } = writing;
  const attempts = writing.attempts(last.number === 1 ? "cheap" : "costly");
  await attempts.run(async () => {
    if (
      store.mayIgnoreConditions &&
      (await isStored(writing, await findIfAllowed(writing), last))
    ) {
      return;
    }
    try {
      await once(() => upload.commit(last));
    } catch (failure) {
      if (!(await isStored(writing, await findAfter(writing, failure), last))) {
        throw failure;
      }
    }
  });
}

async function find({ store, key, once }: ObjectCalls): Promise<StoredObject | null> {
  try {
    return await once(() => store.find(key));
  } catch (error) {
    if (error instanceof BucketFailure && error.diagnosis.problem === missing) {
      return null;
    }
    throw error;
  }
}

/** An account that may write but not read has to rely on the upload's condition. */
async function findIfAllowed(calls: ObjectCalls): Promise<StoredObject | null> {
  try {
    return await find(calls);
  } catch (error) {
    if (hasCode(error, "DENIED")) {
      return null;
    }
    throw error;
  }
}

/** Looks the object up after a failed upload, because only the response may have been lost. */
async function findAfter(calls: ObjectCalls, failure: unknown): Promise<StoredObject | null> {
  if (!(failure instanceof BucketFailure)) {
    throw failure;
  }
  try {
    return await find(calls);
  } catch (error) {
    // These two problems say nothing without the lookup, so its error is the one that matters.
    throw [conflict, uploadGone].includes(failure.diagnosis.problem) ? error : failure;
  }
}

/**
 * Returns true if this upload has created the object, and false if there is no object.
 *
 * @throws BackupError EXISTS if another writer has created it.
 */
async function isStored(
  { store, key, location, once, attempts, writeId }: Writing,
  found: StoredObject | null,
  last: Part,
): Promise<boolean> {
  if (found === null) {
    return false;
  }
  if (found.writeId !== writeId) {
    throw taken(location);
  }
  const bytes = last.offset + last.body.length;
  if (found.bytes !== null && found.bytes !== bytes) {
    // The object is deleted, because the next upload would find it and take it for complete.
    await attempts("cheap").run(() => once(() => store.delete(key)));
    const message = `the upload of ${location} was cut off after ${found.bytes} of ${bytes} bytes: try again`;
    throw new BackupError("UNAVAILABLE", message);
  }
  return true;
}

/** Regroups a stream into parts. They share one buffer, so each is valid only until the next. */
async function* partsOf(
  pieces: AsyncIterable<Uint8Array>,
  { store: { partsMax }, location }: ObjectCalls,
): AsyncGenerator<{ readonly part: Part; readonly isLast: boolean }, void, void> {
  const buffer = Buffer.allocUnsafe(PART_BYTES);
  let number = 1;
  let filled = 0;
  const current = (): Part => ({
    number,
    offset: (number - 1) * PART_BYTES,
    body: buffer.subarray(0, filled),
  });
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length;) {
      if (filled === PART_BYTES) {
        if (number === partsMax) {
          const gibibytes = Math.floor((partsMax * PART_BYTES) / GIB);
          throw new BackupError("REFUSED", `${location} can have at most ${gibibytes} GiB`);
        }
        yield { part: current(), isLast: false };
        number += 1;
        filled = 0;
      }
      const end = Math.min(piece.length, at + PART_BYTES - filled);
      buffer.set(piece.subarray(at, end), filled);
      filled += end - at;
      at = end;
    }
  }
  yield { part: current(), isLast: true };
}
