import { Buffer } from "node:buffer";
import { RefusalError } from "../../core/errors.ts";
import type { Party } from "../../fairness/party.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { tenantOfCaller } from "../../model/caller.ts";
import { NEVER_CLOSED, WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import { fromByteString, toByteString } from "../../state-machine/bytes.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRange,
  type KvRangeRequest,
  type KvRangeResult,
} from "../../state-machine/kv/commands/query.ts";
import type { KvRecord } from "../../state-machine/kv/commands/record.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Clock } from "../../utils/clock.ts";
import { onAbort } from "../../utils/on-abort.ts";
import { WakeUp } from "../../utils/wake-up.ts";
import { checkRead } from "../auth/key-rights.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { checkServedState } from "../served-state.ts";
import { historyFromFor, type KeyspaceCall } from "../keyspaces/closed-calls.ts";
import { rejectionError } from "../status.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
import type { WatchHubs } from "../watch/watch-hubs.ts";
import type { QueuedKey } from "./creation-order.ts";
import { SharedQueue } from "./shared-queue.ts";

const SLASH = 0x2f;
/** A queue of up to this many keys is read directly, so a free lock needs no shared copy. */
const SHORT_KEYS_MAX = 8;

/** The queues that calls are waiting for at each member of this process, by their key prefix. */
const QUEUES = new WeakMap<KvStateMachine, Map<string, SharedQueue>>();

export interface QueueDependencies {
  readonly access: NodeAccess;
  readonly clock: Pick<Clock, "now" | "every" | "after">;
  readonly hubs: Pick<WatchHubs, "of">;
  readonly meters: Pick<UserMeters, "of">;
}

export interface ReadingCall extends KeyspaceCall {
  readonly signal: AbortSignal;
  readonly party: Party;
}

/** Returns the range of the keys `NAME/...`, which form the queue of a lock or election. */
export function queueRange(name: Uint8Array): KvRangeRequest {
  const key = Buffer.concat([name, Buffer.of(SLASH)]);
  const rangeEnd = Buffer.concat([name, Buffer.of(SLASH + 1)]);
  return { ...KV_RANGE_DEFAULTS, key, rangeEnd, keysOnly: true };
}

/**
 * Lets one call look at the queue of a lock or election, and wait for it to change.
 *
 * What the call learns may be outdated, but no key can be added ahead of an existing one. So a key
 * that was first at some revision is still first for as long as it has the same creation revision,
 * and only that has to be confirmed in the store.
 */
export class QueueReader implements Disposable {
  readonly #range: KvRangeRequest;
  readonly #key: string | null;
  readonly #call: ReadingCall;
  readonly #dependencies: QueueDependencies;
  readonly #machine: KvStateMachine;
  readonly #origin: string;
  readonly #woken = new WakeUp();
  #shared: { readonly queue: SharedQueue; readonly ends: readonly Disposable[] } | null = null;
  #failure: { readonly error: unknown } | null = null;

  /** `key` is the call's own key, or null if the call only wants to know the head of the queue. */
  constructor(
    { name, key }: { readonly name: Uint8Array; readonly key: Uint8Array | null },
    call: ReadingCall,
    dependencies: QueueDependencies,
  ) {
    this.#range = queueRange(name);
    this.#key = key === null ? null : toByteString(key);
    this.#call = call;
    this.#dependencies = dependencies;
    this.#machine = runningKv(dependencies.access).machine;
    this.#origin = this.#originNow();
    // Where others are waiting already, a call gets its memory or a refusal before it puts its key.
    if (key !== null && QUEUES.get(this.#machine)?.has(toByteString(this.#range.key)) === true) {
      this.#share();
    }
  }

  /** Throws if there is no memory for the call to wait, or the queue could not be read. */
  throwIfRefused(): void {
    if (this.#failure !== null) {
      throw this.#failure.error;
    }
  }

  /** Throws if the call may not read the queue, or not wait for it any longer. */
  check(): void {
    this.#call.signal.throwIfAborted();
    this.throwIfRefused();
    const { node, machine } = runningKv(this.#dependencies.access);
    checkServedState(node.appliedState());
    checkRead(this.#range, this.#call, machine);
    // Only a restore can add keys ahead of others. A lagging member may miss the closing.
    if (this.#originNow() !== this.#origin) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "etcdserver: the keys have been replaced by a copy");
    }
  }

  /**
   * Returns where the call's key stood at a revision from `joinedAt` on, or null if that is not
   * known yet. The store must have reached `joinedAt`.
   */
  placeOf(own: {
    readonly revision: number;
    readonly joinedAt: number;
  }): "first" | "behind" | "gone" | null {
    const key = this.#key ?? "";
    const order = this.#shared?.queue.orderSince(own.joinedAt);
    if (order === undefined) {
      const keys = this.#readIfShort()?.kvs.map(toQueuedKey);
      const at = keys?.findIndex((one) => one.key === key && one.createRevision === own.revision);
      return at === undefined ? null : at < 0 ? "gone" : at === 0 ? "first" : "behind";
    }
    if (order === null) {
      return null;
    }
    if (order.createRevisionOf(key) !== own.revision) {
      return "gone";
    }
    return order.first?.key === key ? "first" : "behind";
  }

  /** Returns the record at the head of the queue, or null, with the revision of the read. */
  async first(): Promise<{ readonly record: KvRecord | null; readonly revision: number }> {
    for (;;) {
      this.check();
      const order = this.#shared?.queue.orderSince(1) ?? null;
      const known = order?.first ?? null;
      const confirmed = known === null ? null : this.confirm(known, { keysOnly: false });
      if (confirmed !== null) {
        return confirmed;
      }
      const short = this.#readIfShort();
      if (short !== null) {
        const [head] = short.kvs;
        const found =
          head === undefined
            ? { record: null, revision: short.revision }
            : this.confirm(toQueuedKey(head), { keysOnly: false });
        if (found !== null) {
          return found;
        }
        continue;
      }
      if (order !== null && known === null) {
        // The rows that a large deletion has left behind can make an empty queue seem long.
        const request = { ...this.#range, countOnly: true };
        const { count, revision } = rangeOf(await this.#machine.rangeInTurns(request, this.#call));
        if (count === 0) {
          return { record: null, revision };
        }
      }
      await this.wait();
    }
  }

  /** Reads a key from the store. Returns null if it has been deleted, even if it exists again. */
  confirm(
    { key, createRevision }: QueuedKey,
    { keysOnly }: { readonly keysOnly: boolean },
  ): { readonly record: KvRecord; readonly revision: number } | null {
    const request = { ...KV_RANGE_DEFAULTS, key: fromByteString(key), keysOnly };
    const { kvs, revision } = rangeOf(this.#machine.range(request));
    const [record] = kvs;
    return record?.createRevision === createRevision ? { record, revision } : null;
  }

  /** Resolves when the call should `check` and look at the queue again. */
  async wait(): Promise<void> {
    // If the others go on without this member, the call would miss the lock and block the queue.
    // Otherwise the whole queue may be standing still, so the call keeps waiting.
    const { serving } = runningKv(this.#dependencies.access).node.status();
    if (serving.kind === "refusing" && serving.othersServe === true) {
      throw new RefusalError(serving.reason, "cannotServe");
    }
    if (this.#shared === null) {
      this.#share();
    } else {
      await this.#woken.wait();
    }
  }

  [Symbol.dispose](): void {
    for (const end of this.#shared?.ends ?? []) {
      end[Symbol.dispose]();
    }
  }

  /** Returns a text that changes when a copy into the queue's keyspace begins or ends. */
  #originNow(): string {
    const { state } = this.#machine.auth;
    const name = toByteString(this.#range.key);
    // Root passes no tenant's gate, but can use a tenant's queue.
    const gates = tenantOfCaller(this.#call.caller) === null ? [...state.gates] : [];
    const ofTenant = gates.find(([prefix]) => prefix !== WHOLE_KEYSPACE && name.startsWith(prefix));
    const { state: closed, historyFrom } = ofTenant?.[1] ?? NEVER_CLOSED;
    return `${historyFromFor(this.#call, state)} ${closed === "target" ? "copying" : historyFrom}`;
  }

  /** Returns all keys of the queue in their order, or null if there may be too many. */
  #readIfShort(): KvRange | null {
    const rows = this.#machine.rangeKeyCount(this.#range, SHORT_KEYS_MAX + 1);
    if (rows > SHORT_KEYS_MAX) {
      return null;
    }
    const sorted = { ...this.#range, sortTarget: "create", sortOrder: "ascend" } as const;
    return rangeOf(this.#machine.range(sorted));
  }

  #share(): void {
    const { clock, hubs, meters } = this.#dependencies;
    const { caller, party, signal } = this.#call;
    const machine = this.#machine;
    const prefix = toByteString(this.#range.key);
    const queues = QUEUES.get(machine) ?? new Map<string, SharedQueue>();
    const queue =
      queues.get(prefix) ??
      new SharedQueue(this.#range, {
        machine,
        hub: hubs.of(machine),
        clock,
        closed: () => void queues.delete(prefix),
      });
    QUEUES.set(machine, queues.set(prefix, queue));
    const wake = (): void => this.#woken.ring();
    const fail = (error: unknown): void => {
      this.#failure ??= { error };
      wake();
    };
    const work = meters.of(caller)?.work ?? null;
    const waiting = queue.add({ key: this.#key, party, work, wake, fail });
    this.#shared = { queue, ends: [waiting, onAbort(signal, wake)] };
  }
}

function toQueuedKey({ key, createRevision }: KvRecord): QueuedKey {
  return { key: toByteString(key), createRevision };
}

function rangeOf(result: KvRangeResult): KvRange {
  if (result.kind === "rejected") {
    throw rejectionError(result.code, result.message);
  }
  return result;
}
