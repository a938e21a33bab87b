import { Buffer } from "node:buffer";
import type { Party } from "../../fairness/party.ts";
import type { etcdserverpb, mvccpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type Caller, CLUSTER } from "../../model/caller.ts";
import { toByteString } from "../../state-machine/bytes.ts";
import type {
  KvCommand,
  KvPutCommand,
  KvTxnCommand,
  KvTxnOperation,
  LeaseId,
} from "../../state-machine/kv/commands/operations.ts";
import {
  KV_RANGE_DEFAULTS,
  type KvRange,
  type KvRangeRequest,
} from "../../state-machine/kv/commands/query.ts";
import type { KvRecord } from "../../state-machine/kv/commands/record.ts";
import { assert } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import { checkRead, checkWrite } from "../auth/key-rights.ts";
import { expectedRows } from "../kv/expected-rows.ts";
import { grantLease } from "../lease/grant-lease.ts";
import { stepDeadline } from "../limits/step-limit.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { type ProposalCall, type ProposedCommand, proposeCommand } from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import { checkServedState } from "../served-state.ts";
import { rejectionError } from "../status.ts";
import { keySpaceOf } from "../tenants/key-space.ts";
import { proposeWithinLimit } from "../tenants/storage-limit.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
import type { InnerWatchesDependencies, Since } from "../watch/inner-watches.ts";
import { nextEvent } from "../watch/next-event.ts";
import { untilChanged } from "../watch/until-changed.ts";
import type { WatchHubs } from "../watch/watch-hubs.ts";
import { keyOnly } from "../watch/watch-index.ts";
import { checkOpen } from "../spaces/closed-calls.ts";

const EMPTY = new Uint8Array(0);
const SLASH = 0x2f;
/**
 * The TTL in seconds of the lease that the server grants if a lock or election request names none.
 * etcd uses the same value.
 */
const TTL = 60;

export interface QueueOptions {
  readonly requestTimeoutMs: number;
}

export interface QueueDependencies {
  readonly access: NodeAccess;
  readonly clock: Pick<Clock, "now" | "every">;
  readonly hubs: Pick<WatchHubs, "of">;
  readonly meters: Pick<UserMeters, "of">;
}

/** The deadline, abort signal and caller of one Lock or Election call. */
export interface QueueCall extends Pick<ProposalCall, "trace"> {
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
  readonly caller: Caller | null;
  readonly party: Party;
}

type Watcher = Pick<QueueCall, "caller" | "party">;

/** A client's key in the queue of a lock or election. The key is deleted when its lease ends. */
export interface QueueEntry {
  readonly key: Uint8Array;
  /** The key's creation revision, which determines its position in the queue. */
  readonly revision: number;
  readonly lease: LeaseId;
  /**
   * If a key with the same lease was already in the queue of the lock or election, this is that
   * key's value. It is null if the key was newly created.
   */
  readonly valueBefore: Uint8Array | null;
  readonly header: etcdserverpb.ResponseHeader.$Shape;
}

/**
 * Implements the queues behind locks and elections. A queue consists of the keys `NAME/LEASE`, and
 * the key that was created first is at its head. etcd's client library uses the same layout, so its
 * users and the clients of these services can share a lock. All names, keys and lease ids here are
 * as they are stored: a tenant's names and keys already have its key prefix, and its lease ids are
 * already translated.
 */
export class LeaseQueue {
  readonly #options: QueueOptions;
  readonly #dependencies: QueueDependencies;
  readonly #headers = new ResponseHeaders();

  constructor(options: QueueOptions, dependencies: QueueDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * Adds a key for the lease to the queue of a lock or election, or returns the lease's existing
   * entry in that queue.
   */
  async join(
    request: { readonly name: Uint8Array; readonly lease: LeaseId; readonly value: Uint8Array },
    call: QueueCall,
  ): Promise<QueueEntry> {
    const waitsFor = { type: "range", request: withPrefix(prefixOf(request.name)) } as const;
    await this.#check({ type: "txn", compares: [], success: [waitsFor], failure: [] }, call);
    const lease = await this.leaseFor(request.lease, call);
    const shownLease = keySpaceOf(call).lease(lease);
    const key = Buffer.concat([prefixOf(request.name), Buffer.from(shownLease.toString(16))]);
    const { header, results } = await this.#txn({
      created: { key, revision: 0 },
      success: [putWith({ key, lease, value: request.value })],
      failure: [{ type: "range", request: { ...KV_RANGE_DEFAULTS, key, rangeEnd: EMPTY } }],
      call,
    });
    const [result] = results;
    if (result?.type === "put") {
      return { key, revision: result.revision, lease, valueBefore: null, header };
    }
    assert(result?.type === "range", "a key that exists is read");
    const [record] = result.range.kvs;
    assert(record !== undefined, "a key that exists has a record");
    const { createRevision, value } = record;
    return { key, revision: createRevision, lease, valueBefore: value, header };
  }

  /**
   * Returns `lease` unchanged, or grants a new lease if `lease` is 0. The new id is returned as it
   * is stored, which differs from the id that a tenant sees.
   */
  async leaseFor(lease: LeaseId, call: QueueCall): Promise<LeaseId> {
    if (lease !== 0) {
      return lease;
    }
    const { id } = await grantLease({ id: 0, ttl: TTL }, this.#limit(call), {
      ...runningKv(this.#dependencies.access),
      headers: this.#headers,
    });
    return keySpaceOf(call).lease(id);
  }

  /**
   * Waits until the entry is at the head of its lock or election queue. Resolves with the entry's
   * own response header if there was no wait, and otherwise with a header for the revision at which
   * the entry was first.
   *
   * @throws RpcError with the message `gone` if the entry's key was deleted meanwhile; the signal's
   * abort reason.
   */
  async untilFirst(
    entry: QueueEntry,
    { call, gone }: { readonly call: QueueCall; readonly gone: string },
  ): Promise<etcdserverpb.ResponseHeader.$Shape> {
    const { access } = this.#dependencies;
    const { signal } = call;
    for (let isFirstLook = true; ; isFirstLook = false) {
      const { node, machine } = runningKv(access);
      // Find the key directly ahead of this client's key in the lock's queue, which is the newest
      // key created before it. A stale read is safe, because keys ahead can only be deleted, never
      // added.
      const { kvs, revision } = await this.#read(
        {
          ...withPrefix(prefixOfKey(entry.key)),
          maxCreateRevision: entry.revision - 1,
          sortTarget: "create",
          sortOrder: "descend",
          keysOnly: true,
        },
        call,
      );
      const [ahead] = kvs;
      if (ahead === undefined && isFirstLook) {
        return entry.header;
      }
      if (ahead === undefined) {
        await node.read(this.#limit(call));
        checkOpen(call, machine.auth.state, "unary");
      }
      const own = machine.range({ ...KV_RANGE_DEFAULTS, key: entry.key, rangeEnd: EMPTY });
      if (own.kind === "rejected" || own.kvs[0]?.createRevision !== entry.revision) {
        throw new RpcError(RPC_CODE.UNKNOWN, gone);
      }
      if (ahead === undefined) {
        return this.headerAt(own.revision);
      }
      const keys = [ahead.key, entry.key].map((key) => keyOnly(toByteString(key)));
      await untilChanged(keys, { revision, signal }, this.#watching({ key: entry.key }, call));
    }
  }

  /**
   * Waits until the entry is at the head of its lock or election queue, like `untilFirst`, but
   * deletes the entry if the wait fails, so that it does not block others.
   */
  async untilFirstOrLeave(
    entry: QueueEntry,
    wait: { readonly call: QueueCall; readonly gone: string },
  ): Promise<etcdserverpb.ResponseHeader.$Shape> {
    try {
      return await this.untilFirst(entry, wait);
    } catch (error) {
      // The wait for the lock or election failed, so delete the client's key from the queue. The
      // client's call may have ended, so the deletion gets its own signal and deadline. It runs
      // with the cluster's root permissions, because the user may have lost its own meanwhile. If
      // the deletion fails too, the key disappears when its lease ends.
      const { signal } = new AbortController();
      const caller = wait.call.caller === null ? null : CLUSTER;
      const call = {
        deadlineMs: Number.POSITIVE_INFINITY,
        signal,
        caller,
        party: wait.call.party,
        trace: wait.call.trace,
      };
      await Promise.allSettled([this.leave(entry, call)]);
      throw error;
    }
  }

  /**
   * Changes the value of a client's key in an election's queue. Returns null if that key no longer
   * exists.
   */
  async replace(
    entry: Pick<QueueEntry, "key" | "revision" | "lease">,
    { value, call }: { readonly value: Uint8Array; readonly call: QueueCall },
  ): Promise<etcdserverpb.ResponseHeader.$Shape | null> {
    const { header, succeeded } = await this.#txn({
      created: entry,
      success: [putWith({ ...entry, value })],
      failure: [],
      call,
    });
    return succeeded ? header : null;
  }

  /** Deletes a client's key from the queue of a lock or election, if the key still exists. */
  async leave(
    entry: Pick<QueueEntry, "key" | "revision">,
    call: QueueCall,
  ): Promise<etcdserverpb.ResponseHeader.$Shape> {
    const { key } = entry;
    const { header } = await this.#txn({
      created: entry,
      success: [{ type: "deleteRange", key, rangeEnd: EMPTY, prevKv: false }],
      failure: [],
      call,
    });
    return header;
  }

  /** Deletes a key regardless of its creation revision. */
  async delete(key: Uint8Array, call: QueueCall): Promise<etcdserverpb.ResponseHeader.$Shape> {
    const command = { type: "deleteRange", key, rangeEnd: EMPTY, prevKv: false } as const;
    const { header } = await this.#propose(command, call);
    return header;
  }

  /**
   * Returns the record at the head of a lock or election queue (null if it is empty), with the
   * revision of the read.
   */
  async first(
    name: Uint8Array,
    call: QueueCall,
  ): Promise<{
    readonly record: KvRecord | null;
    readonly revision: number;
    readonly header: etcdserverpb.ResponseHeader.$Shape;
  }> {
    const { kvs, revision } = await this.#read(
      { ...withPrefix(prefixOf(name)), sortTarget: "create", sortOrder: "ascend" },
      call,
    );
    return { record: kvs[0] ?? null, revision, header: this.headerAt(revision) };
  }

  /**
   * Waits for the first put into an election's queue of candidates after `since.revision` and
   * returns its record. Returns null if that part of the history has been compacted.
   */
  async untilPut(name: Uint8Array, since: Since & Watcher): Promise<mvccpb.KeyValue | null> {
    const { key, rangeEnd } = withPrefix(prefixOf(name));
    const range = { start: toByteString(key), end: toByteString(rangeEnd) };
    const wanted = { ...since, withDeletions: false };
    const event = await nextEvent(range, wanted, this.#watching({ key, rangeEnd }, since));
    return event?.kv ?? null;
  }

  /**
   * Waits for the next value of a key. Returns null if the key is deleted first, or if that part of
   * the history has been compacted.
   */
  async nextValue(key: Uint8Array, since: Since & Watcher): Promise<mvccpb.KeyValue | null> {
    const range = keyOnly(toByteString(key));
    const event = await nextEvent(range, since, this.#watching({ key }, since));
    return event?.kind === "put" ? event.kv : null;
  }

  headerAt(revision: number): etcdserverpb.ResponseHeader.$Shape {
    const { node } = runningKv(this.#dependencies.access);
    return this.#headers.create(node, { revision, term: null });
  }

  /** Waits until this member has applied everything that was committed before the call. */
  async catchUp(call: QueueCall): Promise<void> {
    await runningKv(this.#dependencies.access).node.read(this.#limit(call));
  }

  /**
   * Returns the dependencies for an internal watch on a key or range. Their `check` ends the wait
   * if the caller loses permission to read those keys, or if this member can no longer serve.
   */
  #watching(
    { key, rangeEnd = EMPTY }: { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array },
    call: Watcher,
  ): InnerWatchesDependencies {
    const { access, clock, hubs } = this.#dependencies;
    const check = (): void => {
      const { node, machine } = runningKv(access);
      checkServedState(node.appliedState());
      checkRead({ key, rangeEnd }, call, machine);
    };
    return { hub: hubs.of(runningKv(access).machine), party: call.party, clock, check };
  }

  async #read(request: KvRangeRequest, call: QueueCall): Promise<KvRange> {
    const { machine } = runningKv(this.#dependencies.access);
    // Each waiter sorts the whole queue, so a thousand waiters read a million rows together.
    const work = this.#dependencies.meters.of(call.caller)?.work;
    using _turn = await work?.affordList(expectedRows({ type: "range", request }, machine), call);
    checkRead(request, call, machine);
    const result = await machine.rangeInTurns({ ...request, limit: 1 }, call);
    if (result.kind === "rejected") {
      throw rejectionError(result.code, result.message);
    }
    return result;
  }

  /**
   * Runs a transaction that takes the `success` branch if `created.key` has the creation revision
   * `created.revision`. Revision 0 means that the key does not exist.
   */
  async #txn(request: {
    readonly created: Pick<QueueEntry, "key" | "revision">;
    readonly success: readonly KvTxnOperation[];
    readonly failure: readonly KvTxnOperation[];
    readonly call: QueueCall;
  }) {
    const { created, success, failure, call } = request;
    const { key, revision: number } = created;
    const operand = { target: "create", number } as const;
    const command: KvTxnCommand = {
      type: "txn",
      compares: [{ key, rangeEnd: EMPTY, result: "equal", operand }],
      success,
      failure,
    };
    const { header, result } = await this.#propose(command, call);
    assert(result.type === "txn", "a transaction is answered as one");
    return { header, succeeded: result.succeeded, results: result.results };
  }

  async #propose(
    command: Parameters<typeof proposeCommand>[0],
    call: QueueCall,
  ): Promise<ProposedCommand> {
    await this.#check(command, call);
    const running = runningKv(this.#dependencies.access);
    const { node } = running;
    const { caller } = call;
    const propose = (): Promise<ProposedCommand> =>
      proposeCommand(command, this.#limit(call), { node, headers: this.#headers });
    return await (caller === null
      ? propose()
      : proposeWithinLimit({ command, caller, propose }, running));
  }

  async #check(command: KvCommand, call: QueueCall): Promise<void> {
    if (call.caller !== null) {
      await checkWrite(command, this.#limit(call), runningKv(this.#dependencies.access));
    }
  }

  /**
   * Returns the deadline for one step of a call. A call that waits for a lock has no server timeout
   * as a whole, but each of its steps has one.
   */
  #limit(call: QueueCall): ProposalCall {
    const deadlineMs = stepDeadline(call, { ...this.#options, ...this.#dependencies });
    return { deadlineMs, caller: call.caller, trace: call.trace };
  }
}

/**
 * Translates the name and lease id of a Lock or Election request to the form in which they are
 * stored. For a tenant, this adds its key prefix and maps its lease id.
 */
export function storedRequest(
  { name, lease = 0 }: { readonly name: Uint8Array; readonly lease?: LeaseId },
  call: Pick<QueueCall, "caller">,
): { readonly name: Uint8Array; readonly lease: LeaseId } {
  const space = keySpaceOf(call);
  return { name: space.storedName(name), lease: space.lease(lease) };
}

function prefixOf(name: Uint8Array): Buffer {
  return Buffer.concat([name, Buffer.of(SLASH)]);
}

/**
 * Returns the `NAME/` part of a lock or election key, `NAME/LEASE`. The last slash ends it, because
 * lease ids contain none.
 */
function prefixOfKey(key: Uint8Array): Uint8Array {
  return key.subarray(0, key.lastIndexOf(SLASH) + 1);
}

function withPrefix(prefix: Uint8Array): KvRangeRequest {
  const rangeEnd = Buffer.from(prefix);
  rangeEnd[rangeEnd.length - 1] = SLASH + 1;
  return { ...KV_RANGE_DEFAULTS, key: prefix, rangeEnd };
}

function putWith(put: Pick<KvPutCommand, "key" | "lease" | "value">): KvPutCommand {
  const { key, lease, value } = put;
  const flags = { prevKv: false, ignoreValue: false, ignoreLease: false };
  return { type: "put", key, lease, value, ...flags };
}
