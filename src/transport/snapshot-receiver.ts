import type { MessageOf, NodeId } from "../raft/index.ts";
import type { Clock } from "../utils/clock.ts";
import { onAbort } from "../utils/on-abort.ts";
import { toError } from "../utils/thrown.ts";
import { waitAtMost } from "../utils/pause.ts";
import type { Hello } from "./hello.ts";
import type { PeerRequests } from "./peer-requests.ts";
import { ChunkReader } from "./snapshot-chunks.ts";
import { decodeSnapshotPart, encodeReceived, encodeSnapshotAccepted } from "./stream-codec.ts";
import { malformed, TransportError } from "./transport-error.ts";
import type { TransportReceiver } from "./types.ts";

interface Arrival {
  readonly message: MessageOf<"snapshot">;
  readonly requests: PeerRequests;
  readonly abort: AbortController;
  /**
   * Resolves when the node has finished handling this incoming snapshot, whether it has accepted or
   * rejected it.
   */
  readonly settled: Promise<void>;
}

/**
 * Receives snapshots, one at a time: a newer one replaces the current one, an older one is refused.
 */
export class SnapshotReceiver {
  readonly #options: { readonly nodeId: NodeId; readonly answerIntervalMs: number };
  readonly #clock: Clock;
  #current: Arrival | null = null;

  constructor(
    options: { readonly nodeId: NodeId; readonly answerIntervalMs: number },
    dependencies: { readonly clock: Clock },
  ) {
    this.#options = options;
    this.#clock = dependencies.clock;
  }

  /**
   * Handles a snapshot stream after its handshake was accepted: the Raft snapshot message, the data
   * chunks and the end marker. Responds from time to time while the node reads the chunks and
   * verifies the state.
   *
   * @throws TransportError SNAPSHOT_FAILED with the error of the node, the chunks or the
   * connection.
   */
  async *receive(
    hello: Hello,
    dependencies: {
      readonly requests: PeerRequests;
      readonly receiver: Pick<TransportReceiver, "receiveSnapshot">;
      /** Aborted when the caller has disconnected. */
      readonly signal: AbortSignal;
    },
  ): AsyncIterable<Uint8Array> {
    const { requests, receiver, signal } = dependencies;
    yield encodeSnapshotAccepted();
    const message = await this.#readMessage(requests, hello);
    await this.#replace(message);
    const abort = new AbortController();
    const stop = (): void =>
      abort.abort(new TransportError("the sender is gone", { code: "SNAPSHOT_FAILED" }));
    using _listening = onAbort(signal, stop);
    const chunks = new ChunkReader({ requests });
    const outcome: { isSettled: boolean; error: Error | null } = { isSettled: false, error: null };
    const settled = receiver
      .receiveSnapshot({ message, chunks }, { signal: abort.signal })
      .catch((error: unknown) => {
        outcome.error = toError(error);
      })
      .finally(() => {
        outcome.isSettled = true;
      });
    const arrival = { message, requests, abort, settled };
    this.#current = arrival;
    try {
      while (!outcome.isSettled) {
        await waitAtMost(this.#options.answerIntervalMs, settled, this.#clock);
        yield encodeReceived(chunks.chunksReceived);
      }
      checkOutcome(message, outcome.error, chunks);
    } finally {
      // If the sending peer disconnects, the gRPC server ends this handler while the node may still
      // be waiting for chunks. So abort the node's reception of the snapshot, and wait until it has
      // stopped.
      const ended = new TransportError("the stream has ended", { code: "SNAPSHOT_FAILED" });
      abort.abort(ended);
      requests.fail(ended);
      await settled;
      if (this.#current === arrival) {
        this.#current = null;
      }
    }
  }

  /**
   * Aborts the snapshot that is being received, if any, with `error`. Resolves when the node has
   * stopped processing that snapshot.
   */
  async close(error: TransportError): Promise<void> {
    const current = this.#current;
    if (current !== null) {
      current.abort.abort(error);
      current.requests.fail(error);
      await current.settled;
      if (this.#current === current) {
        this.#current = null;
      }
    }
  }

  async #readMessage(requests: PeerRequests, hello: Hello): Promise<MessageOf<"snapshot">> {
    const bytes = await requests.next();
    const part = bytes === null ? null : decodeSnapshotPart(bytes);
    if (part?.kind !== "message") {
      throw malformed("snapshot", "must begin with its message");
    }
    const { from, to } = part.message;
    if (from !== hello.from.nodeId || to !== this.#options.nodeId) {
      throw malformed(
        "snapshot's message",
        `must go from node ${hello.from.nodeId} to node ${this.#options.nodeId}, found ${from} to ${to}`,
      );
    }
    return part.message;
  }

  async #replace(message: MessageOf<"snapshot">): Promise<void> {
    for (let current = this.#current; current !== null; current = this.#current) {
      if (message.term < current.message.term) {
        throw new TransportError(
          `a snapshot of term ${message.term} came while one of term ${current.message.term} is being received`,
          { code: "SUPERSEDED" },
        );
      }
      await this.close(
        new TransportError(
          `a newer snapshot from node ${message.from}, at index ${message.snapshot.metadata.index}, takes its place`,
          { code: "SUPERSEDED" },
        ),
      );
    }
  }
}

function checkOutcome(
  message: MessageOf<"snapshot">,
  error: Error | null,
  chunks: ChunkReader,
): void {
  const what = `the snapshot at index ${message.snapshot.metadata.index}`;
  if (error !== null) {
    throw new TransportError(
      `${what} was not taken: ${error.message}`,
      { code: "SNAPSHOT_FAILED" },
      { cause: error },
    );
  }
  if (!chunks.isComplete) {
    throw new TransportError(`${what} was taken without all of its chunks`, {
      code: "SNAPSHOT_FAILED",
    });
  }
}
