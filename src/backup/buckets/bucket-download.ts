import { BackupError, hasCode } from "../backup-error.ts";
import type { ObjectCalls } from "./bucket-calls.ts";
import { ProblemError, temporary, unreadable } from "./bucket-problems.ts";
import type { Download } from "./bucket-store.ts";

interface Position {
  /** The position in the object of the response's first byte. */
  readonly start: number;
  /** The size of the whole object, if the server tells it. */
  readonly size: number | null;
  readonly version: string | null;
}

/**
 * Streams an object. If the download breaks off, it continues at the same byte, provided that the
 * key still names the same object.
 */
export async function* downloadObject(calls: ObjectCalls): AsyncGenerator<Uint8Array, void, void> {
  const { store, key, once } = calls;
  const opened = await calls.attempts("cheap").run(() => open(calls));
  const { first } = opened;
  let { download } = opened;
  const attempts = calls.attempts("costly");
  let offset = 0;
  for (;;) {
    try {
      for await (const piece of remainder(calls, download, { first, offset })) {
        offset += piece.length;
        attempts.progressed();
        yield piece;
      }
      return;
    } catch (error) {
      if (offset === first.size) {
        return;
      }
      await attempts.failed(error);
    }
    download = await attempts.run(() => once(() => store.download(key, offset)));
  }
}

/**
 * Begins a download. A proxy that has lost its server may still report success, with a part of the
 * object, with nothing or with a page of its own. The caller would take that for a damaged backup,
 * and restore an older one. So the size is looked up, unless the response leaves no doubt about it.
 */
async function open({
  store,
  key,
  once,
}: ObjectCalls): Promise<{ readonly download: Download; readonly first: Position }> {
  const download = await once(() => store.download(key, 0));
  const first = positionOf(download);
  if (first.version !== null && (first.size ?? 0) > 0) {
    return { download, first };
  }
  try {
    // The object has just been sent, so a lookup that does not find it is not believed either.
    const found = await once(() => store.find(key)).catch((error: unknown) => {
      if (hasCode(error, "MISSING")) {
        return null;
      }
      throw error;
    });
    const isWebPage = first.version === null && /^text\/html/i.test(download.contentType ?? "");
    const size = first.size ?? found?.bytes ?? null;
    if (size === null || size !== found?.bytes || isWebPage) {
      await once(rejectResponse);
    }
    return { download, first: { ...first, size } };
  } catch (error) {
    download.body.destroy();
    throw error;
  }
}

/** Yields the bytes of one response from `offset` on, and throws if it ends before the object. */
async function* remainder(
  { once, location }: ObjectCalls,
  download: Download,
  { first, offset }: { readonly first: Position; readonly offset: number },
): AsyncGenerator<Uint8Array, void, void> {
  const { start, size, version } = positionOf(download);
  const pieces: AsyncIterator<Uint8Array> = download.body[Symbol.asyncIterator]();
  let at = start;
  const next = async (): Promise<Uint8Array | null> => {
    const step = await pieces.next();
    if (step.done !== true) {
      return step.value;
    }
    if (at < (first.size ?? 0)) {
      const why = `the download of ${location} ended after ${at} of ${first.size} bytes: try again`;
      throw new ProblemError(temporary(() => why));
    }
    return null;
  };
  try {
    // A stream can only be closed through its iterator once the iteration has begun.
    let piece = await once(next);
    if (version !== first.version || differ(size, first.size)) {
      // Only another version proves that the object has changed. Otherwise a proxy has answered.
      if (first.version !== null && (version === null || version === first.version)) {
        await once(rejectResponse);
      }
      throw new BackupError("UNAVAILABLE", `${location} was replaced while it was read: try again`);
    }
    if (start > offset) {
      const message = `the download of ${location} continued at byte ${start} instead of ${offset}: try again`;
      throw new BackupError("UNAVAILABLE", message);
    }
    for (; piece !== null; piece = await once(next)) {
      // A server that ignores the range sends the object from its start again.
      const unseen = piece.subarray(Math.max(0, offset - at));
      at += piece.length;
      if (unseen.length > 0) {
        yield unseen;
      }
    }
  } finally {
    await pieces.return?.();
  }
}

/** Fails an attempt whose response cannot be believed, so that it is repeated. */
function rejectResponse(): Promise<never> {
  return Promise.reject(new ProblemError(unreadable));
}

function positionOf({ contentRange, contentLength, version }: Download): Position {
  const [, start, size] = /^bytes (\d+)-\d+\/(\d+)?/.exec(contentRange ?? "") ?? [];
  return start === undefined
    ? { start: 0, size: contentLength, version }
    : { start: Number(start), size: size === undefined ? null : Number(size), version };
}

function differ(a: number | null, b: number | null): boolean {
  return a !== null && b !== null && a !== b;
}
