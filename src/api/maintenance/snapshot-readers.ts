import type { Clock } from "../../utils/clock.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RpcContext } from "../../grpc/rpc.ts";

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
/** How long a client may read nothing of its snapshot before it is disconnected. */
const TAKE_TIMEOUT_MS: number = 5 * 60_000;
/**
 * How often the progress of snapshot downloads is measured. Only a few downloads may run at once,
 * so a client that read too little in the last interval is disconnected when another client wants
 * to start one.
 */
const LOOK_INTERVAL_MS = 60_000;
const PROGRESS_BYTES_MIN: number = 1024 * 1024;

interface Reader {
  readonly call: Pick<RpcContext, "destroyConnection">;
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
      readonly call: Pick<RpcContext, "destroyConnection">;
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
    using _looking = this.#clock.every(LOOK_INTERVAL_MS, () => {
      reader.isSlow = reader.takenBytes < PROGRESS_BYTES_MIN;
      reader.takenBytes = 0;
    });
    try {
      for await (const piece of pieces) {
        using _limit = this.#clock.after(TAKE_TIMEOUT_MS, () => call.destroyConnection());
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
      slow.call.destroyConnection();
    }
    this.#readers.add(reader);
    return reader;
  }
}
