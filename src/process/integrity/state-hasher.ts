import { Buffer } from "node:buffer";
import type { HashAnswer } from "../../api/integrity/integrity-port.ts";
import { hashState } from "../../core/state-hash.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { RaftNode } from "../../node.ts";
import type { LogIndex } from "../../raft/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { errorText } from "../../utils/thrown.ts";
import { paced } from "./pacer.ts";

/**
 * How long a member waits to reach the log index at which all members hash their state for
 * comparison. A member that lags further behind takes no part in it.
 */
const INDEX_WAIT_MS = 30_000;
/**
 * The most state hashes that are computed at once. Several members may be asked to compare the
 * members' states at the same time, and each hash keeps a view of the state open.
 */
const HASHES_MAX = 4;

export interface HashCall {
  readonly signal: AbortSignal;
  /**
   * Called with 0 once the requested log index is applied, and then with the size of each hashed
   * chunk of the state.
   */
  readonly hashed?: (bytes: number) => void;
}

/**
 * Hashes this member's state at a given log index, at the limited rate that applies to all
 * background data checks.
 */
export class StateHasher {
  readonly #dependencies: { readonly clock: Clock; readonly bytesPerSecond: () => number };
  #runningCount = 0;

  constructor(dependencies: { readonly clock: Clock; readonly bytesPerSecond: () => number }) {
    this.#dependencies = dependencies;
  }

  /**
   * Waits until this member has applied `index`, and hashes its state at that index.
   *
   * @throws RpcError UNAVAILABLE if a later attempt may succeed.
   */
  async hashAt(
    index: LogIndex,
    call: HashCall & { readonly node: Pick<RaftNode, "openStateAt"> },
  ): Promise<HashAnswer> {
    call.signal.throwIfAborted();
    if (this.#runningCount >= HASHES_MAX) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, `it is already computing ${HASHES_MAX} hashes`);
    }
    const ending = new AbortController();
    const { signal } = ending;
    using _listening = onAbort(call.signal, () => ending.abort(call.signal.reason));
    using timer = this.#dependencies.clock.after(INDEX_WAIT_MS, () => {
      const message = `it did not apply index ${index} within ${INDEX_WAIT_MS / 1000} s`;
      ending.abort(new RpcError(RPC_CODE.FAILED_PRECONDITION, message));
    });
    this.#runningCount += 1;
    try {
      const state = await call.node.openStateAt(index, { signal });
      timer[Symbol.dispose]();
      if (state.kind === "passed") {
        return state;
      }
      call.hashed?.(0);
      const bytesOf = ({ length }: Uint8Array): number => {
        call.hashed?.(length);
        return length;
      };
      const chunks = paced(state.chunks, { ...this.#dependencies, signal, bytesOf });
      const hash = await hashState(chunks, { signal });
      return { kind: "hash", hash: Buffer.from(hash).toString("hex") };
    } catch (error) {
      signal.throwIfAborted();
      // Any failure to hash the state is reported as UNAVAILABLE, so that the caller retries. The
      // usual causes are transient: a damaged value is being repaired, or the store has ended the
      // read because the volume is short of space.
      const cause = error instanceof Error ? (error.cause ?? error) : error;
      throw new RpcError(RPC_CODE.UNAVAILABLE, errorText(cause), { cause: error });
    } finally {
      this.#runningCount -= 1;
    }
  }
}
