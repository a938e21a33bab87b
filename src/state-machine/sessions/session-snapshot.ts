import type { KeyValueView } from "../../model/key-value.ts";
import { corruptSnapshot } from "../errors.ts";
import { type ChunkFormat, rowChunks, stageRowChunks } from "../row-chunks.ts";
import type { StateStage } from "../types.ts";
import { SESSION_FORMAT } from "./session-envelope.ts";
import { decodeSessionRow, isSessionKey, sessionRows } from "./session-rows.ts";

/**
 * The format of the snapshot chunks that hold the client sessions. They come before the chunks of
 * the application's state machine, which are passed on unchanged.
 */
const FORMAT: ChunkFormat = { mark: "ses", version: SESSION_FORMAT, owner: "client sessions" };
/**
 * The size limit for a session's row in a snapshot. Real rows are far smaller, so a larger length
 * can only come from corruption.
 */
const ROW_BYTES_MAX: number = 64 * 1024;

/**
 * Encodes the client sessions in `view` as snapshot chunks of at most `chunkBytesMax`. It yields at
 * least one chunk.
 */
export function sessionChunks(
  view: KeyValueView,
  options: { readonly chunkBytesMax: number; readonly signal: AbortSignal },
): AsyncGenerator<Uint8Array, void, void> {
  return rowChunks(sessionRows(view), { ...options, format: FORMAT });
}

/**
 * Reads the snapshot chunks of the client sessions from the front of `chunks` and writes their rows
 * to the staging area `stage`. The remaining chunks are left for the application's state machine.
 *
 * @throws StateMachineError CORRUPT_SNAPSHOT or NEWER_FORMAT.
 */
export async function stageSessions(
  chunks: AsyncIterator<Uint8Array>,
  stage: StateStage,
): Promise<void> {
  await stageRowChunks(chunks, {
    format: FORMAT,
    stage,
    rowBytesMax: ROW_BYTES_MAX,
    checkRow: (row, chunk) => {
      if (!isSessionKey(row.key)) {
        throw corruptSnapshot(chunk, "a row among the client sessions does not belong to them");
      }
      // The session row is decoded only to validate it: this throws with an explanation if the row
      // is invalid.
      decodeSessionRow(row);
    },
  });
}
