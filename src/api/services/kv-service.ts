import { KV } from "../../gen/methods.ts";
import type { etcdserverpb } from "../../gen/proto.js";
import type { WaitLimit } from "../../fairness/fair-budget.ts";
import {
  type DividedAnswer,
  longUnaryMethod,
  nearestInteger,
  onlyRequest,
  type RpcContext,
  type RpcService,
  streamMethod,
  unaryMethod,
} from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { UntilStopped } from "../../grpc/until-stopped.ts";
import { whyNotValidReadTxn } from "../../state-machine/kv/commands/command-check.ts";
import { FUTURE_REVISION, LEASE_NOT_FOUND } from "../../state-machine/kv/commands/etcd-errors.ts";
import {
  type KvCommand,
  type KvTxnCommand,
  type KvTxnOperation,
  LARGE_TXN,
} from "../../state-machine/kv/commands/operations.ts";
import type { KvRange, KvRangeRequest } from "../../state-machine/kv/commands/query.ts";
import { isReadOnlyTxn, rangesOf } from "../../state-machine/kv/commands/txn-contents.ts";
import { assert } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import {
  checkTenantShield,
  checkReadCommand,
  checkWrite,
  knownCaller,
} from "../auth/key-rights.ts";
import { readsHeldAt } from "../holds/held-history.ts";
import { expectedRows } from "../kv/expected-rows.ts";
import { divideRange } from "../kv/divided-range.ts";
import {
  isSerializableTxn,
  toDeleteRangeCommand,
  toPutCommand,
  toRangeRequest,
  toTxnCommand,
} from "../kv/kv-requests.ts";
import {
  toDeleteRangeResponse,
  toPutResponse,
  toTxnResponse,
  txnAnswerBytes,
} from "../kv/kv-responses.ts";
import { proposeDeletion } from "../kv/large-deletions.ts";
import { proposeTxn, type TxnSteps } from "../kv/large-txns.ts";
import {
  isList,
  type LongRange,
  RangeReader,
  type RangeReaderDependencies,
  type RangeReaderOptions,
} from "../kv/range-reader.ts";
import { encodeRangeAnswer, type RangeAnswer } from "../kv/range-response.ts";
import { checkStreamed, streamRange } from "../kv/range-stream.ts";
import { RepairWait } from "../kv/repair-wait.ts";
import { mainKeysOf, rowsReadByTxn, traceKeys, traceRows } from "../kv/traced-keys.ts";
import { isLeaseKnown } from "../lease/known-lease.ts";
import { ClientLimit } from "../limits/client-limit.ts";
import { ResponseRoom } from "../limits/response-room.ts";
import { runningKv } from "../node-access.ts";
import {
  checkProposable,
  type ProposalCall,
  type ProposedCommand,
  proposeCommand,
  proposeWrite,
  stepOf,
} from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import { checkServedState } from "../served-state.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { rejectionError, toEtcdStatus, toRaftStatus } from "../status.ts";
import { type KeyTranslation, translationOf } from "../tenants/key-translation.ts";
import type { UserMeters } from "../tenants/user-meters.ts";
import { checkOpen } from "../keyspaces/closed-calls.ts";

export interface KvServiceOptions extends RangeReaderOptions {
  /** The timeout for each step of a compaction. The compaction as a whole may take longer. */
  readonly requestTimeoutMs: number;
}

export interface KvServiceDependencies extends RangeReaderDependencies {
  readonly clock: Clock;
  readonly meters: Pick<UserMeters, "of">;
}

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  readsWithdrawn: true,
  create: (environment) => createKvService(environment, environment),
};

/** The service `etcdserverpb.KV` on the key-value state machine. */
export function createKvService(
  options: KvServiceOptions,
  dependencies: KvServiceDependencies,
): RpcService {
  const kv = new KvService(options, dependencies);
  const rangeResponse = {
    encode: (answer: RangeAnswer | DividedAnswer) => ({
      finish: () => ("parts" in answer ? answer : encodeRangeAnswer(answer)),
    }),
  };
  return {
    name: KV.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod({ ...KV.Range, response: rangeResponse }, (request, context) =>
        kv.range(request, context),
      ),
      streamMethod(
        {
          ...KV.RangeStream,
          response: { encode: (message: Uint8Array) => ({ finish: () => message }) },
        },
        (requests, context) => kv.rangeStream(requests, context),
      ),
      unaryMethod(KV.Put, (request, context) => kv.put(request, context)),
      unaryMethod(KV.DeleteRange, (request, context) => kv.deleteRange(request, context)),
      unaryMethod(KV.Txn, (request, context) => kv.txn(request, context)),
      longUnaryMethod(KV.Compact, (request, context) => kv.compact(request, context)),
    ],
  };
}

interface ReadCall<Context = RpcContext> {
  readonly isSerializable: boolean;
  readonly context: Context;
}

/** Returns true for a read-only operation that lists a key range, rather than just counting it. */
function onlyLists(operation: KvTxnOperation): boolean {
  const queries =
    operation.type === "range"
      ? [operation.request]
      : operation.type === "txn" && isReadOnlyTxn(operation)
        ? rangesOf(operation)
        : [];
  return queries.some((query) => isList(query) && !query.countOnly);
}

class KvService {
  readonly #options: KvServiceOptions;
  readonly #dependencies: KvServiceDependencies;
  readonly #headers = new ResponseHeaders();
  readonly #ranges: RangeReader;

  constructor(options: KvServiceOptions, dependencies: KvServiceDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#ranges = new RangeReader(options, dependencies);
  }

  async put(
    request: etcdserverpb.PutRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.PutResponse.$Shape> {
    const translation = translationOf(context);
    const command = translation.storedPut(toPutCommand(request));
    traceKeys(context, command);
    if (context.caller !== null) {
      await this.#checkWrite(command, context);
    }
    if (command.lease !== 0) {
      checkProposable(command);
      const limit = { deadlineMs: context.deadlineMs };
      if (!(await isLeaseKnown(command.lease, limit, runningKv(this.#dependencies.access)))) {
        checkOpen(context, runningKv(this.#dependencies.access).machine.auth.state, "unary");
        throw rejectionError("NOT_FOUND", LEASE_NOT_FOUND);
      }
    }
    // With `ignore_value` the request is small, but the put writes the key's whole value again.
    const { header, result } = await (command.ignoreValue
      ? this.#proposeWithPermit(command, context)
      : this.#propose(command, context));
    assert(result.type === "put", "a put is answered as one");
    return toPutResponse(header, translation.shownPut(result));
  }

  async deleteRange(
    request: etcdserverpb.DeleteRangeRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.DeleteRangeResponse.$Shape> {
    const translation = translationOf(context);
    const command = translation.storedDeletion(toDeleteRangeCommand(request));
    traceKeys(context, command);
    if (context.caller !== null) {
      await this.#checkWrite(command, context);
    }
    const permit = this.#afford(command, context, context);
    using _permit = permit === null ? null : await permit;
    context.trace?.enter("reading");
    const { header, result } = await proposeDeletion(command, this.#stepsOf(command, context));
    assert(result.type === "deleteRange", "a deletion is answered as one");
    traceRows(context, result.deleted);
    return toDeleteRangeResponse(header, translation.shownDeletion(result));
  }

  async range(
    request: etcdserverpb.RangeRequest,
    context: RpcContext,
  ): Promise<RangeAnswer | DividedAnswer> {
    const translation = translationOf(context);
    const query = this.#withHeld(translation.storedRange(toRangeRequest(request)), context);
    traceKeys(context, query);
    await this.#catchUp([query], { isSerializable: request.serializable, context });
    const limit = new ClientLimit(context, this.#dependencies);
    const permit = isList(query)
      ? this.#afford({ type: "range", request: query }, context, limit)
      : null;
    const canDivide = context.takesParts === true;
    const taken = permit === null ? null : await permit;
    try {
      for (let repairs: RepairWait | null = null; ;) {
        let range: KvRange | LongRange | null = null;
        try {
          context.trace?.enter("reading");
          range = shown(await this.#ranges.read(query, { context, limit, canDivide }), translation);
          const header = this.#headerOf(range);
          return range.kind === "long"
            ? await divideRange(range, { header, limit: query.limit, signal: limit.signal })
            : { header, kvs: range.kvs, more: range.more, count: range.count };
        } catch (error) {
          if (range?.kind === "long") {
            range.close();
          }
          repairs ??= new RepairWait(context, this.#dependencies);
          await repairs.waitOrThrow(error);
        }
      }
    } finally {
      // A `using` declaration would cost every single-key read an allocation.
      taken?.[Symbol.dispose]();
    }
  }

  async *rangeStream(
    requests: AsyncIterable<etcdserverpb.RangeRequest>,
    context: RpcContext,
  ): AsyncGenerator<Uint8Array, void, void> {
    const request = await onlyRequest(KV.RangeStream.name, requests);
    const translation = translationOf(context);
    const asked = toRangeRequest(request);
    checkStreamed(asked);
    const query = this.#withHeld(translation.storedRange(asked), context);
    traceKeys(context, query);
    using untilStopped = new UntilStopped(context);
    const { signal } = untilStopped;
    const catchingUp = this.#limitStep(context);
    await this.#catchUp([query], { isSerializable: request.serializable, context: catchingUp });
    const limit = { deadlineMs: context.deadlineMs, signal };
    const read = async (): Promise<KvRange | LongRange> => {
      using _permit = await this.#afford({ type: "range", request: query }, context, limit);
      return await this.#ranges.read(query, { context, limit, canDivide: true });
    };
    const range = shown(await read(), translation);
    context.trace?.enter("sending");
    const header = this.#headerOf(range);
    for await (const part of streamRange(range, { header, limit: query.limit })) {
      signal.throwIfAborted();
      yield part;
    }
  }

  async txn(
    request: etcdserverpb.TxnRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.TxnResponse.$Properties> {
    const command = translationOf(context).storedTxn(toTxnCommand(request));
    traceKeys(context, mainKeysOf(command));
    if (!isReadOnlyTxn(command)) {
      if (context.caller !== null) {
        await this.#checkWrite(command, context);
      }
      return await this.#writeTxn(command, context);
    }
    const refusal = whyNotValidReadTxn(command);
    if (refusal !== null) {
      throw rejectionError(refusal.code, refusal.message);
    }
    return await this.#readTxn(command, { isSerializable: isSerializableTxn(request), context });
  }

  /**
   * Compacts the history. With `physical`, it responds only after the compacted rows are removed
   * and their space can be reused, however long that takes. Otherwise the leader removes them
   * once no archiver or mirror needs them.
   */
  async compact(
    request: etcdserverpb.CompactionRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.CompactionResponse.$Shape> {
    const revision = nearestInteger(request.revision);
    const { auth } = runningKv(this.#dependencies.access).machine;
    const isPassed = (): boolean =>
      translationOf(context).kind === "tenant" ||
      (knownCaller(context, auth).kind === "anonymous" && auth.state.tenants.size > 0);
    if (!isPassed()) {
      await this.#checkCompaction(revision, context);
    }
    // A lagging member has caught up by now, and may have learned of a tenant or a closed keyspace.
    checkOpen(context, auth.state, "unary");
    if (isPassed()) {
      return { header: await this.#passCompaction(revision, context) };
    }
    const { header } = await this.#proposeStep({ type: "compact", revision }, context);
    if (request.physical) {
      await this.#removeCompacted(context).catch((error: unknown) => {
        const reason = toRaftStatus(error).message;
        throw new RpcError(
          RPC_CODE.UNKNOWN,
          `etcdserver: the history is compacted, and the leader will remove its rows later: ${reason}`,
          { cause: error },
        );
      });
    }
    return { header };
  }

  #withHeld(query: KvRangeRequest, context: RpcContext): KvRangeRequest {
    const { auth } = runningKv(this.#dependencies.access).machine;
    return readsHeldAt(query.revision, context, auth.state) ? { ...query, readsHeld: true } : query;
  }

  async #removeCompacted(context: RpcContext): Promise<void> {
    const { node, machine } = runningKv(this.#dependencies.access);
    while (!machine.compaction().isSwept) {
      context.signal.throwIfAborted();
      await this.#proposeStep({ type: "sweep" }, context);
    }
    await node.reclaimSpace();
  }

  /**
   * Handles a tenant's Compact, which succeeds but does nothing, because all tenants share one
   * history. The cluster compacts that history itself. An anonymous client's Compact is handled in
   * the same way while there are tenants.
   */
  async #passCompaction(
    revision: number,
    context: RpcContext,
  ): Promise<etcdserverpb.ResponseHeader.$Shape> {
    const { node, machine } = runningKv(this.#dependencies.access);
    await node.read(this.#limitStep(context));
    if (revision > machine.revision()) {
      throw rejectionError("OUT_OF_RANGE", FUTURE_REVISION);
    }
    return this.#headerOf({ revision: machine.revision() });
  }

  /**
   * Throws for an invalid compaction before it is proposed. The state machine would refuse it too,
   * but only after every member has written it to its log.
   */
  async #checkCompaction(revision: number, context: RpcContext): Promise<void> {
    const { node, machine } = runningKv(this.#dependencies.access);
    if (machine.refuseCompaction(revision) === null) {
      return;
    }
    await node.read(this.#limitStep(context));
    const refusal = machine.refuseCompaction(revision);
    if (refusal !== null) {
      throw rejectionError(refusal.code, refusal.message);
    }
  }

  async #proposeStep(command: KvCommand, context: RpcContext): Promise<ProposedCommand> {
    const { node } = runningKv(this.#dependencies.access);
    const limit = this.#limitStep(context);
    return await proposeCommand(command, limit, { node, headers: this.#headers });
  }

  #limitStep(context: RpcContext): ProposalCall {
    return stepOf(context, this.#options, this.#dependencies.clock);
  }

  /**
   * Validates a write and then checks the caller's permissions. As in etcd, an
   * invalid request is reported before missing permissions.
   */
  async #checkWrite(command: KvCommand, context: RpcContext): Promise<void> {
    checkProposable(command.type === "txn" ? { ...command, ...LARGE_TXN } : command);
    await checkWrite(command, context, runningKv(this.#dependencies.access));
  }

  /**
   * Waits until this member's state is recent enough for a read. A serializable read may see stale
   * data, but it is refused on a new member that has no state yet, where no key would exist.
   *
   * Even a serializable read catches up if it asks for a revision that this member does not have
   * yet. The software transactions (STM) of etcd's client use one member's revision at another
   * member, and they fail if a lagging member refuses it as a future revision, as etcd does.
   */
  async #catchUp(
    queries: readonly KvRangeRequest[],
    { isSerializable, context }: ReadCall<Pick<RpcContext, "deadlineMs" | "trace">>,
  ): Promise<void> {
    const { node, machine } = runningKv(this.#dependencies.access);
    const isBehind = queries.some(({ revision }) => revision > machine.revision());
    if (isSerializable && !isBehind) {
      checkServedState({ applied: machine.appliedIndex(), isStateMissing: false });
    } else {
      context.trace?.enter("consensus");
      await node.read({ deadlineMs: context.deadlineMs });
    }
  }

  async #readTxn(
    command: KvTxnCommand,
    call: ReadCall,
  ): Promise<etcdserverpb.TxnResponse.$Properties> {
    const { context } = call;
    const { node, machine } = runningKv(this.#dependencies.access);
    await this.#catchUp(rangesOf(command), call);
    const limit = new ClientLimit(context, this.#dependencies);
    using _permit = await this.#afford(command, context, limit);
    const room = await this.#ranges.reserve(rangesOf(command), { context, limit });
    const repairs = new RepairWait(context, this.#dependencies);
    const read = (): ReturnType<typeof machine.readTxnInTurns> => {
      checkReadCommand(command, context, machine);
      return machine.readTxnInTurns(command, limit).catch(async (error: unknown) => {
        await repairs.waitOrThrow(error);
        return await read();
      });
    };
    context.trace?.enter("reading");
    const result = await read();
    if (result.type === "rejected") {
      throw rejectionError(result.code, result.message);
    }
    traceRows(context, rowsReadByTxn(command, result, machine));
    room?.keep(txnAnswerBytes(result));
    return toTxnResponse(
      this.#headers.create(node, { revision: result.revision, term: null }),
      translationOf(context).shownTxn(result),
    );
  }

  /**
   * Runs a writing transaction. Once proposed, it must not fail for lack of memory. So the memory
   * for its range reads is reserved beforehand, and single-key results are counted afterwards.
   */
  async #writeTxn(
    command: KvTxnCommand,
    context: RpcContext,
  ): Promise<etcdserverpb.TxnResponse.$Properties> {
    const permit = this.#afford(command, context, context);
    using _permit = permit === null ? null : await permit;
    const lists = rangesOf(command).filter(isList);
    const room =
      lists.length === 0 ? null : await this.#ranges.reserve(lists, { context, limit: context });
    const steps = this.#stepsOf(command, context);
    context.trace?.enter("reading");
    const { header, result } = await proposeTxn(command, steps);
    assert(result.type === "txn", "a transaction is answered as one");
    traceRows(context, rowsReadByTxn(command, result, steps.machine));
    const bytes = txnAnswerBytes(result);
    const { clock, keyBudget } = this.#dependencies;
    if (room !== null || bytes > 0) {
      (room ?? ResponseRoom.ofCall(context, { budget: keyBudget, clock })).keep(bytes);
    }
    return toTxnResponse(header, translationOf(context).shownTxn(result));
  }

  /**
   * Charges a user for the rows of an operation. Returns null if the operation may run at once, and
   * otherwise a promise for its permit, to be disposed of when it has run.
   */
  #afford(
    operation: KvTxnOperation,
    { caller, trace }: RpcContext,
    limit: WaitLimit,
  ): Promise<Disposable> | null {
    const { meters, access } = this.#dependencies;
    const work = meters.of(caller)?.work;
    if (work === undefined) {
      return null;
    }
    const rows = expectedRows(operation, runningKv(access).machine);
    const permit = onlyLists(operation) ? work.affordList(rows, limit) : work.afford(rows, limit);
    if (permit !== null) {
      trace?.enter("queue");
    }
    return permit;
  }

  async #proposeWithPermit(
    command: Extract<KvTxnOperation, { type: "put" }>,
    context: RpcContext,
  ): Promise<ProposedCommand> {
    using _permit = await this.#afford(command, context, context);
    return await this.#propose(command, context);
  }

  #headerOf({ revision }: Pick<KvRange, "revision">): etcdserverpb.ResponseHeader.$Shape {
    const { node } = runningKv(this.#dependencies.access);
    return this.#headers.create(node, { revision, term: null });
  }

  #stepsOf(requested: KvCommand, context: RpcContext): TxnSteps {
    const { machine } = runningKv(this.#dependencies.access);
    const propose = async (command: KvCommand): Promise<ProposedCommand> => {
      // A tenant may have been created while the call waited for memory or counted keys.
      checkTenantShield(() => requested, context, machine);
      return await this.#propose(command, context);
    };
    return { machine, propose, call: context };
  }

  #propose(command: KvCommand, context: RpcContext): Promise<ProposedCommand> {
    const { node, machine } = runningKv(this.#dependencies.access);
    return proposeWrite(command, context, { node, machine, headers: this.#headers });
  }
}

function shown(range: KvRange | LongRange, translation: KeyTranslation): KvRange | LongRange {
  return range.kind === "long" ? translation.shownPages(range) : translation.shownRange(range);
}
