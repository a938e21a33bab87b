import { Buffer } from "node:buffer";
import type { etcdserverpb, mvccpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { toByteString } from "../../state-machine/bytes.ts";
import { decodeKvResult } from "../../state-machine/kv/commands/command.ts";
import type {
  KvCommand,
  KvCompare,
  KvTxnOperation,
  KvTxnResult,
  LeaseId,
} from "../../state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../state-machine/kv/commands/query.ts";
import type { CommandResult } from "../../state-machine/types.ts";
import { assert } from "../../utils/assert.ts";
import { checkWrite } from "../auth/key-rights.ts";
import { grantLease } from "../lease/grant-lease.ts";
import { runningKv } from "../node-access.ts";
import {
  type ProposalCall,
  type ProposedCommand,
  proposeWrite,
  stepOf,
} from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import { afterWrite } from "../status.ts";
import { translationOf } from "../tenants/key-translation.ts";
import type { InnerWatchesDependencies, Since } from "../watch/inner-watches.ts";
import { nextEvent } from "../watch/next-event.ts";
import { keyOnly } from "../watch/watch-index.ts";
import { deletionOf, hasRevision, putWith } from "./queue-commands.ts";
import {
  type QueueDependencies,
  QueueReader,
  queueRange,
  type ReadingCall,
} from "./queue-reader.ts";
import { Withdrawals } from "./withdrawals.ts";

const EMPTY = new Uint8Array(0);
/**
 * The TTL in seconds of the lease that the server grants if a lock or election request names none.
 * etcd uses the same value.
 */
const TTL = 60;

export interface QueueOptions {
  readonly requestTimeoutMs: number;
}

/** The deadline, abort signal and caller of one Lock or Election call. */
export interface QueueCall
  extends ReadingCall,
    Pick<ProposalCall, "deadlineMs" | "peer" | "trace"> {}

type LateResult = ProposalCall["onLateResult"];

type Watcher = Pick<InnerWatchesDependencies, "party" | "check">;
type Header = etcdserverpb.ResponseHeader.$Shape;

/** A client's key in the queue of a lock or election. The key is deleted when its lease ends. */
export interface QueueEntry {
  readonly key: Uint8Array;
  /** The key's creation revision, which determines its position in the queue. */
  readonly revision: number;
  readonly lease: LeaseId;
}

/** What a Lock or Campaign call asks for. */
interface Candidate {
  readonly name: Uint8Array;
  readonly lease: LeaseId;
  readonly value: Uint8Array | null;
}

/** The entry of a call that has put its key. */
interface JoinedEntry extends QueueEntry {
  /** The revision of the call's put. It is above `revision` if the key existed already. */
  readonly joinedAt: number;
  readonly header: Header;
}

/**
 * Implements the queues behind locks and elections. A queue consists of the keys `NAME/LEASE`, and
 * the key that was created first is at its head. etcd's client library uses the same layout, so its
 * users and the clients of these services can share a lock. All names, keys and lease ids here are
 * as they are stored: a tenant's names and keys already have its key prefix, and its lease ids are
 * already translated.
 *
 * Calls with the same lease share a key, for example when a client retries at another member. A
 * call that fails must not delete the key once another call has succeeded with it. Each call
 * therefore puts the key, and deletes it only if nobody has put it since.
 */
export class LeaseQueue {
  readonly #options: QueueOptions;
  readonly #dependencies: QueueDependencies;
  readonly #headers = new ResponseHeaders();
  readonly #withdrawals: Withdrawals;

  constructor(options: QueueOptions, dependencies: QueueDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#withdrawals = new Withdrawals(options, dependencies);
  }

  /**
   * Adds a key for the lease to a queue, and waits until that key is first. A key that exists keeps
   * its place, and also its value if `value` is null. `firstHeader` has a revision at which the key
   * was first.
   *
   * @throws RpcError with the message `gone` if the key is deleted meanwhile; the signal's abort
   * reason.
   */
  async acquire(
    request: Candidate,
    { call, gone }: { readonly call: QueueCall; readonly gone: string },
  ): Promise<JoinedEntry & { readonly firstHeader: Header }> {
    const waitsFor = { type: "range", request: queueRange(request.name) } as const;
    await this.#check({ type: "txn", compares: [], success: [waitsFor], failure: [] }, call);
    return await this.withLease(request.lease, call, (lease) =>
      this.#joinAndWait({ ...request, lease }, { call, gone }),
    );
  }

  async #joinAndWait(
    { name, lease, value }: Candidate,
    { call, gone }: { readonly call: QueueCall; readonly gone: string },
  ): Promise<JoinedEntry & { readonly firstHeader: Header }> {
    const shownLease = translationOf(call).lease(lease);
    const key = Buffer.concat([queueRange(name).key, Buffer.from(shownLease.toString(16))]);
    using reader = new QueueReader({ name, key }, call, this.#dependencies);
    reader.throwIfRefused();
    const entry = await this.#join({ name, key, lease, value }, call);
    let wasBehind = false;
    try {
      for (let hasWaited = false; ; hasWaited = true) {
        reader.check();
        const place = reader.placeOf(entry);
        if (place === "first" || place === "gone") {
          const firstHeader =
            place === "first" ? await this.#confirm(entry, { reader, call, hasWaited }) : null;
          if (firstHeader === null) {
            throw new RpcError(RPC_CODE.UNKNOWN, gone);
          }
          return { ...entry, firstHeader };
        }
        wasBehind ||= place === "behind";
        await reader.wait();
      }
    } catch (error) {
      const { peer, trace } = call;
      await this.#withdrawals.withdraw({ ...entry, name, wasBehind }, { peer, trace });
      throw afterWrite(error, "etcd");
    }
  }

  async #join(
    { name, key, lease, value }: Candidate & Pick<QueueEntry, "key">,
    call: QueueCall,
  ): Promise<JoinedEntry> {
    const onLateResult = this.#withdrawIfLate({ name, key }, call.peer);
    const read = { ...KV_RANGE_DEFAULTS, key, keysOnly: true };
    const putAndRead = [putWith({ key, lease, value }), { type: "range", request: read }] as const;
    // Only a key that exists can keep its value. A value is sent only once, since it may be large.
    const { header, results } = await this.#txn(
      value === null
        ? {
            compares: [hasRevision(key, "create", 0)],
            success: [putWith({ key, lease, value: EMPTY })],
            failure: putAndRead,
            call,
            onLateResult,
          }
        : { compares: [], success: putAndRead, failure: [], call, onLateResult },
    );
    return { key, lease, ...joinedBy(results), header };
  }

  /**
   * Returns what to do if a call has failed without knowing its put's outcome, and the put lands.
   */
  #withdrawIfLate(
    queued: { readonly name: Uint8Array; readonly key: Uint8Array },
    peer: string,
  ): (late: CommandResult) => void {
    return (late) => {
      const result = late.kind === "applied" ? decodeKvResult(late.result) : null;
      if (result?.type === "txn") {
        const entry = { ...queued, ...joinedBy(result.results), wasBehind: false };
        void this.#withdrawals.withdraw(entry, { peer });
      }
    };
  }

  /**
   * Makes sure that an entry that was seen first still exists. Returns a header with a revision at
   * which it did, or null if it is gone.
   */
  async #confirm(
    entry: JoinedEntry,
    look: { readonly reader: QueueReader; readonly call: QueueCall; readonly hasWaited: boolean },
  ): Promise<Header | null> {
    const { reader, call, hasWaited } = look;
    // Without a wait, this member has only just applied the call's own put, and so is up to date.
    if (hasWaited) {
      await this.#catchUp(call);
      reader.check();
    }
    const own = { key: toByteString(entry.key), createRevision: entry.revision };
    const found = reader.confirm(own, { keysOnly: true });
    if (found === null) {
      return null;
    }
    if (found.record.modRevision !== entry.joinedAt) {
      // A later call has put the key, and would delete it if that call failed.
      return await this.replace(entry, { value: null, call });
    }
    return hasWaited ? this.headerAt(found.revision) : entry.header;
  }

  /**
   * Calls `use` with `lease`, or with a new lease if `lease` is 0. The new id is given as it is
   * stored, which differs from the id that a tenant sees.
   */
  async withLease<Result>(
    lease: LeaseId,
    call: QueueCall,
    use: (lease: LeaseId) => Promise<Result>,
  ): Promise<Result> {
    if (lease !== 0) {
      return await use(lease);
    }
    const { id } = await grantLease({ id: 0, ttl: TTL }, this.#limit(call), {
      ...runningKv(this.#dependencies.access),
      headers: this.#headers,
    });
    try {
      return await use(translationOf(call).lease(id));
    } catch (error) {
      throw afterWrite(error, "etcd");
    }
  }

  /**
   * Puts a client's key again, with a new value unless `value` is null. Returns null if that key no
   * longer exists.
   */
  async replace(
    { key, revision, lease }: QueueEntry,
    { value, call }: { readonly value: Uint8Array | null; readonly call: QueueCall },
  ): Promise<Header | null> {
    const { header, succeeded } = await this.#txn({
      compares: [hasRevision(key, "create", revision)],
      success: [putWith({ key, lease, value })],
      failure: [],
      call,
    });
    return succeeded ? header : null;
  }

  /** Deletes a client's key from the queue of a lock or election, if the key still exists. */
  async leave({ key, revision }: QueueEntry, call: QueueCall): Promise<Header> {
    const compares = [hasRevision(key, "create", revision)];
    const { header } = await this.#txn({ compares, success: [deletionOf(key)], failure: [], call });
    return header;
  }

  /** Deletes a key regardless of its creation revision. */
  async delete(key: Uint8Array, call: QueueCall): Promise<Header> {
    const { header } = await this.#propose(deletionOf(key), call);
    return header;
  }

  /** Opens a reader for the head of a queue, which sees at least all earlier commits. */
  async openReader(name: Uint8Array, call: QueueCall): Promise<QueueReader> {
    await this.#catchUp(call);
    return new QueueReader({ name, key: null }, call, this.#dependencies);
  }

  /**
   * Waits for the first put into an election's queue of candidates after `since.revision` and
   * returns its record. Returns null if that part of the history has been compacted.
   */
  async untilPut(name: Uint8Array, since: Since & Watcher): Promise<mvccpb.KeyValue | null> {
    const { key, rangeEnd } = queueRange(name);
    const range = { start: toByteString(key), end: toByteString(rangeEnd) };
    const wanted = { ...since, withDeletions: false };
    const event = await nextEvent(range, wanted, this.#watching(since));
    return event?.kv ?? null;
  }

  /**
   * Waits for the next value of a key. Returns null if the key is deleted first, or if that part of
   * the history has been compacted.
   */
  async nextValue(key: Uint8Array, since: Since & Watcher): Promise<mvccpb.KeyValue | null> {
    const range = keyOnly(toByteString(key));
    const event = await nextEvent(range, since, this.#watching(since));
    return event?.kind === "put" ? event.kv : null;
  }

  headerAt(revision: number): Header {
    const { node } = runningKv(this.#dependencies.access);
    return this.#headers.create(node, { revision, term: null });
  }

  /** Waits until this member has applied everything that was committed before the call. */
  async #catchUp(call: QueueCall): Promise<void> {
    await runningKv(this.#dependencies.access).node.read(this.#limit(call));
  }

  #watching({ party, check }: Watcher): InnerWatchesDependencies {
    const { access, clock, hubs } = this.#dependencies;
    return { hub: hubs.of(runningKv(access).machine), party, clock, check };
  }

  async #txn(request: {
    readonly compares: readonly KvCompare[];
    readonly success: readonly KvTxnOperation[];
    readonly failure: readonly KvTxnOperation[];
    readonly call: QueueCall;
    readonly onLateResult?: LateResult;
  }) {
    const { compares, success, failure, call, onLateResult } = request;
    const command = { type: "txn", compares, success, failure } as const;
    const { header, result } = await this.#propose(command, call, onLateResult);
    assert(result.type === "txn", "a transaction is answered as one");
    return { header, succeeded: result.succeeded, results: result.results };
  }

  async #propose(
    command: KvCommand,
    call: QueueCall,
    onLateResult?: LateResult,
  ): Promise<ProposedCommand> {
    await this.#check(command, call);
    const { node, machine } = runningKv(this.#dependencies.access);
    return await proposeWrite(
      command,
      { ...this.#limit(call), onLateResult },
      { node, machine, headers: this.#headers },
    );
  }

  async #check(command: KvCommand, call: QueueCall): Promise<void> {
    if (call.caller !== null) {
      await checkWrite(command, this.#limit(call), runningKv(this.#dependencies.access));
    }
  }

  #limit(call: QueueCall): ProposalCall {
    return stepOf(call, this.#options, this.#dependencies.clock);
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
  const translation = translationOf(call);
  return { name: translation.storedName(name), lease: translation.lease(lease) };
}

/** Returns what the transaction with which a call joins a queue has written. */
function joinedBy(results: KvTxnResult["results"]): Pick<JoinedEntry, "revision" | "joinedAt"> {
  const [put, got] = results;
  assert(put?.type === "put", "joining a queue puts a key");
  const record = got?.type === "range" ? got.range.kvs[0] : undefined;
  return { revision: record?.createRevision ?? put.revision, joinedAt: put.revision };
}
