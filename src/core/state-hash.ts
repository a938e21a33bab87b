import { createHash } from "node:crypto";
import type { StateMachine } from "../state-machine/types.ts";
import { StorageError } from "../storage/types.ts";
import { RaftError } from "./errors.ts";

/** All members must hash chunks of the same size to get the same result. */
const HASH_CHUNK_BYTES = 256 * 1024;

interface HashOptions {
  readonly signal: AbortSignal;
}

/**
 * Opens the current state for hashing.
 *
 * @throws RaftError STATE_MACHINE if the state cannot be read now; this does not stop the node.
 */
export function openState(
  stateMachine: Pick<StateMachine, "createSnapshot">,
  { signal }: HashOptions,
): AsyncIterable<Uint8Array> {
  try {
    return stateMachine.createSnapshot({ chunkBytesMax: HASH_CHUNK_BYTES, signal });
  } catch (cause) {
    throw createUnreadable(cause);
  }
}

/**
 * SHA-256 of all chunks in order.
 *
 * @throws the reason of the signal's abort; StorageError READER_ENDED; RaftError STATE_MACHINE if a
 * chunk cannot be read for another reason.
 */
export async function hashState(
  chunks: AsyncIterable<Uint8Array>,
  { signal }: HashOptions,
): Promise<Uint8Array> {
  const hash = createHash("sha256");
  try {
    for await (const chunk of chunks) {
      hash.update(chunk);
    }
  } catch (cause) {
    const isEnded = cause instanceof StorageError && cause.code === "READER_ENDED";
    throw signal.aborted || isEnded ? cause : createUnreadable(cause);
  }
  return new Uint8Array(hash.digest());
}

function createUnreadable(cause: unknown): RaftError {
  return new RaftError(
    "the state machine's state cannot be read completely",
    { code: "STATE_MACHINE", rejection: "failed" },
    { cause },
  );
}
