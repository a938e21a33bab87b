import type { Clock } from "../../utils/clock.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { disconnectIfUnread, UNREAD_MS, type UnreadCall } from "../../grpc/unread-limit.ts";

/**
 * The most snapshots that are sent to clients at once. Each holds a view of the state, whose files
 * stay on disk until the snapshot has been sent.
 */
const READERS_MAX = 2;
/**
 * Extra slots for concurrent snapshot downloads, reserved for clients with the cluster's admin
 * token, such as the operator's backups.
 */
const PROVEN_MAX = 1;
/**
 * Only a few downloads may run at once, so a client that read less than this in the last interval
 * loses its download when another client wants to start one.
 */
const PROGRESS_BYTES_MIN: number = 1024 * 1024;

interface Reader {
  readonly call: UnreadCall;
  readonly isProven: boolean;
  takenBytes: number;
  isSlow: boolean;
}

/**
 * Limits how many snapshots are sent at once, and evicts slow clients so that they cannot block
 * backups.
 */
export class SnapshotReaders {
  readonly #clock: Pick<Clock, "after" | "every">;
  readonly #readers = new Set<Reader>();

  constructor(dependencies: { readonly clock: Pick<Clock, "after" | "every"> }) {
    this.#clock = dependencies.clock;
  }

  /**
   * Yields the chunks of a snapshot while holding one of the limited slots for concurrent
   * downloads.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if too many snapshots are being sent.
   */
  async *send<Piece>(
    pieces: AsyncIterable<Piece>,
    options: {
      readonly call: UnreadCall;
      /**
       * True if the client that downloads the snapshot has authenticated with the cluster's admin
       * token, and so may use the download slot that is reserved for backups.
       */
      readonly isProven: boolean;
      readonly bytesOf: (piece: Piece) => number;
    },
  ): AsyncIterable<Piece> {
    const { call, isProven, bytesOf } = options;
    const reader = this.#open({ call, isProven, takenBytes: 0, isSlow: false });
    using _looking = this.#clock.every(UNREAD_MS.slowSnapshot, () => {
      reader.isSlow = reader.takenBytes < PROGRESS_BYTES_MIN;
      reader.takenBytes = 0;
    });
    try {
      for await (const piece of pieces) {
        using _limit = disconnectIfUnread(call, "snapshotChunk", this.#clock);
        yield piece;
        reader.takenBytes += bytesOf(piece);
      }
    } finally {
      this.#readers.delete(reader);
    }
  }

  #open(reader: Reader): Reader {
    const readers = [...this.#readers];
    const others = readers.filter(({ isProven }) => !isProven).length;
    const proven = readers.length - others;
    // A client without the cluster's admin token never takes the download slot that is reserved for
    // backups.
    const isFree = reader.isProven
      ? readers.length < READERS_MAX + PROVEN_MAX
      : others + Math.max(0, proven - PROVEN_MAX) < READERS_MAX;
    if (!isFree) {
      const slow = readers.find(({ isSlow, isProven }) => isSlow && (reader.isProven || !isProven));
      if (slow === undefined) {
        throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
      }
      this.#readers.delete(slow);
      slow.call.endUnread("slowSnapshot");
    }
    this.#readers.add(reader);
    return reader;
  }
}
