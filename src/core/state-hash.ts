import { createHash } from "node:crypto";
import type { LogIndex } from "../raft/index.ts";
import type { StateMachine } from "../state-machine/types.ts";
import { StorageError } from "../storage/types.ts";
import { createDeferred } from "../utils/deferred.ts";
import { onAbort } from "../utils/on-abort.ts";
import { toError } from "../utils/thrown.ts";
import { RaftError } from "./errors.ts";
import type { PassedIndex, StateMarks } from "./state-marks.ts";

/**
 * The size of the chunks in which the state machine's state is read for hashing. All members must
 * use the same size to get the same hash.
 */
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
 * A read-only view of the state machine's state at one log index. It stays open until all chunks
 * are read or `return` is called on their iterator.
 */
export interface OpenedState {
  readonly kind: "opened";
  readonly chunks: AsyncIterable<Uint8Array>;
}

/**
 * Opens the state machine's state for hashing as soon as exactly the entries up to `index` are
 * applied.
 *
 * @throws the reason of the signal's abort, and the errors of `openState` and `loopTasks`.
 */
export async function openStateAt(
  index: LogIndex,
  dependencies: HashOptions & {
    readonly stateMachine: Pick<StateMachine, "createSnapshot">;
    readonly appliedIndex: () => LogIndex;
    readonly marks: StateMarks;
    readonly loopTasks: (task: () => void) => Promise<void>;
  },
): Promise<OpenedState | PassedIndex> {
  const { signal, stateMachine, marks } = dependencies;
  signal.throwIfAborted();
  const { promise, resolve, reject } = createDeferred<OpenedState | PassedIndex>();
  let mark: Disposable | null = null;
  const reached = (appliedIndex: LogIndex): void => {
    try {
      resolve(
        appliedIndex === index
          ? { kind: "opened", chunks: openState(stateMachine, { signal }) }
          : { kind: "passed", appliedIndex },
      );
    } catch (error) {
      reject(toError(error));
    }
  };
  using _listening = onAbort(signal, () => {
    mark?.[Symbol.dispose]();
    reject(toError(signal.reason));
  });
  dependencies
    .loopTasks(() => {
      if (signal.aborted) {
        return;
      }
      if (dependencies.appliedIndex() >= index) {
        reached(dependencies.appliedIndex());
      } else {
        mark = marks.add({ index, reached });
      }
    })
    .catch(reject);
  return await promise;
}

/**
 * Returns the SHA-256 of all chunks in order.
 *
 * @throws the reason of the signal's abort; StorageError READER_ENDED or VALUE_DAMAGED; RaftError
 * STATE_MACHINE if a chunk cannot be read for another reason.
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
    const isTransient =
      cause instanceof StorageError && ["READER_ENDED", "VALUE_DAMAGED"].includes(cause.code);
    throw signal.aborted || isTransient ? cause : createUnreadable(cause);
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
