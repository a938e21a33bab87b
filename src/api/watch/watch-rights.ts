import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Rights } from "../../state-machine/kv/auth/rights.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { ProposalRefusal } from "../../state-machine/types.ts";
import { knownCaller } from "../auth/key-rights.ts";
import { readsHeld } from "../holds/held-history.ts";
import type { KeyRange } from "../../utils/range-tree.ts";
import { AFTER_ALL_KEYS } from "../../utils/range-tree.ts";
import {
  checkOpen,
  historyFromFor,
  type KeyspaceCall,
  whyNotEnter,
} from "../keyspaces/closed-calls.ts";

/** Go's names for the status codes with which a watch can be refused. */
const GO_CODES: Readonly<Partial<Record<ProposalRefusal["code"], string>>> = {
  INVALID_ARGUMENT: "InvalidArgument",
  PERMISSION_DENIED: "PermissionDenied",
  UNAUTHENTICATED: "Unauthenticated",
};

/**
 * Checks which keys the client of one watch stream may watch. Its permissions can change while the
 * stream is open.
 */
export class WatchRights {
  /** Watches that start before this revision are told that it has been compacted. */
  readonly historyFrom: number;
  readonly readsHeld: boolean;
  readonly #call: KeyspaceCall;
  readonly #auth: KvStateMachine["auth"];
  #last: Rights | ProposalRefusal | null = null;

  constructor(call: KeyspaceCall, { auth }: { readonly auth: KvStateMachine["auth"] }) {
    this.#call = call;
    this.#auth = auth;
    this.historyFrom = historyFromFor(call, auth.state);
    this.readsHeld = readsHeld(call, auth.state);
    checkOpen(call, auth.state, "stream");
  }

  /**
   * `listener` is called when the client may have fewer rights than before, and `closed` when the
   * stream must end because its keyspace has been closed.
   */
  observe(listener: () => void, closed: (error: RpcError) => void): Disposable {
    return this.#auth.observe(() => {
      const refusal = this.#whyNotContinue();
      if (refusal !== null) {
        closed(refusal);
      } else if (this.#last !== null && !this.#isAsBefore()) {
        listener();
      }
    });
  }

  /**
   * Returns why the client may not watch the range, or null if it may. The texts must stay exactly
   * as they are, because etcd's client compares them in full and recreates the watch after some.
   *
   * @throws RpcError UNAVAILABLE if authentication was turned on after the stream began.
   */
  whyNotWatch({ start, end }: KeyRange): string | null {
    const rights = this.#current();
    if ("message" in rights) {
      return `rpc error: code = ${GO_CODES[rights.code] ?? "Unknown"} desc = ${rights.message}`;
    }
    return rights.isRoot || rights.read.covers({ start, end: end === AFTER_ALL_KEYS ? null : end })
      ? null
      : "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
  }

  #whyNotContinue(): RpcError | null {
    const { state } = this.#auth;
    if (state.gates.size === 0) {
      return null;
    }
    // A member that catches up with a snapshot may never see the keyspace closed.
    return historyFromFor(this.#call, state) > this.historyFrom
      ? new RpcError(RPC_CODE.UNAVAILABLE, "etcdserver: the keys have been replaced by a copy")
      : whyNotEnter(this.#call, state, "stream");
  }

  #isAsBefore(): boolean {
    const { caller } = this.#call;
    const auth = this.#auth;
    return caller === null ? auth.state.mode === "Off" : auth.rightsOf(caller) === this.#last;
  }

  #current(): Rights | ProposalRefusal {
    this.#last = this.#auth.rightsOf(knownCaller(this.#call, this.#auth));
    return this.#last;
  }
}
