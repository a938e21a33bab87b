import { etcdserverpb } from "../../gen/proto.js";
import type {
  KvCompare,
  KvCompareOperand,
  KvCompareResult,
  KvDeleteRangeCommand,
  KvPutCommand,
  KvTxnCommand,
  KvTxnOperation,
} from "../../state-machine/kv/commands/operations.ts";
import type {
  KvRangeRequest,
  KvSortOrder,
  KvSortTarget,
} from "../../state-machine/kv/commands/query.ts";
import { nearestInteger } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

const { PutRequest, DeleteRangeRequest, RangeRequest, TxnRequest, Compare } = etcdserverpb;

const SORT_ORDERS: readonly KvSortOrder[] = ["none", "ascend", "descend"];
const SORT_TARGETS: readonly KvSortTarget[] = ["key", "version", "create", "mod", "value"];
const COMPARE_RESULTS: readonly KvCompareResult[] = ["equal", "greater", "less", "notEqual"];
const EMPTY = new Uint8Array(0);

export function toPutCommand(request: etcdserverpb.PutRequest): KvPutCommand {
  const { key, value, lease, prevKv, ignoreValue, ignoreLease } = request;
  return { type: "put", key, value, lease, prevKv, ignoreValue, ignoreLease };
}

export function toDeleteRangeCommand(
  request: etcdserverpb.DeleteRangeRequest,
): KvDeleteRangeCommand {
  const { key, rangeEnd, prevKv } = request;
  return { type: "deleteRange", key, rangeEnd, prevKv };
}

/** @throws RpcError INVALID_ARGUMENT. */
export function toRangeRequest(request: etcdserverpb.RangeRequest): KvRangeRequest {
  const sortOrder = SORT_ORDERS[request.sortOrder];
  const sortTarget = SORT_TARGETS[request.sortTarget];
  if (sortOrder === undefined || sortTarget === undefined) {
    throw new RpcError(RPC_CODE.INVALID_ARGUMENT, "etcdserver: invalid sort option");
  }
  return {
    key: request.key,
    rangeEnd: request.rangeEnd,
    limit: notBelowZero(request.limit),
    revision: notBelowZero(request.revision),
    sortOrder,
    sortTarget,
    keysOnly: request.keysOnly,
    countOnly: request.countOnly,
    minModRevision: nearestInteger(request.minModRevision),
    maxModRevision: nearestInteger(request.maxModRevision),
    minCreateRevision: nearestInteger(request.minCreateRevision),
    maxCreateRevision: nearestInteger(request.maxCreateRevision),
  };
}

/** @throws RpcError INVALID_ARGUMENT. */
export function toTxnCommand(request: etcdserverpb.TxnRequest): KvTxnCommand {
  return {
    type: "txn",
    compares: request.compare.map((compare) => toCompare(asMessage(compare, Compare))),
    success: request.success.map(toOperation),
    failure: request.failure.map(toOperation),
  };
}

/**
 * True if the transaction may be answered from this member's state, which may be stale. That holds
 * if it only reads ranges and each of them is serializable.
 */
export function isSerializableTxn({ success, failure }: etcdserverpb.TxnRequest): boolean {
  const operations = [...success, ...failure];
  return operations.length > 0 && operations.every((op) => op.requestRange?.serializable === true);
}

function toOperation(operation: etcdserverpb.RequestOp.$Properties): KvTxnOperation {
  const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
  if (isSet(requestRange)) {
    return { type: "range", request: toRangeRequest(asMessage(requestRange, RangeRequest)) };
  }
  if (isSet(requestPut)) {
    return toPutCommand(asMessage(requestPut, PutRequest));
  }
  if (isSet(requestDeleteRange)) {
    return toDeleteRangeCommand(asMessage(requestDeleteRange, DeleteRangeRequest));
  }
  if (isSet(requestTxn)) {
    return toTxnCommand(asMessage(requestTxn, TxnRequest));
  }
  // etcd returns this error for an operation that contains no request.
  throw new RpcError(RPC_CODE.INVALID_ARGUMENT, "etcdserver: key not found");
}

/**
 * Returns `part` as a message instance, so that missing fields have their default values. A decoded
 * message is already an instance and is returned unchanged.
 */
function asMessage<Properties extends object, Message extends Properties>(
  part: Properties,
  type: new (properties: Properties) => Message,
): Message {
  return part instanceof type ? part : new type(part);
}

function isSet<T>(message: T | null | undefined): message is T {
  return message !== null && message !== undefined;
}

function toCompare(compare: etcdserverpb.Compare): KvCompare {
  const result = COMPARE_RESULTS[compare.result];
  if (result === undefined) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `result of a compare must be EQUAL, GREATER, LESS or NOT_EQUAL, found ${compare.result}`,
    );
  }
  return {
    key: compare.key,
    rangeEnd: compare.rangeEnd,
    result,
    operand: toOperand(compare),
  };
}

/**
 * Returns the operand of a comparison. An operand that is missing, or that belongs to a different
 * target, counts as 0 or empty.
 */
function toOperand(compare: etcdserverpb.Compare): KvCompareOperand {
  const { CompareTarget } = etcdserverpb.Compare;
  switch (compare.target) {
    case CompareTarget.VERSION:
      return { target: "version", number: nearestInteger(compare.version ?? 0) };
    case CompareTarget.CREATE:
      return {
        target: "create",
        number: nearestInteger(compare.createRevision ?? 0),
      };
    case CompareTarget.MOD:
      return {
        target: "mod",
        number: nearestInteger(compare.modRevision ?? 0),
      };
    case CompareTarget.VALUE:
      return { target: "value", value: compare.value ?? EMPTY };
    case CompareTarget.LEASE:
      return { target: "lease", number: compare.lease ?? 0 };
    default:
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `target of a compare must be VERSION, CREATE, MOD, VALUE or LEASE, found ${String(compare.target)}`,
      );
  }
}

/** Like etcd, treats a limit or revision below 0 as 0. */
function notBelowZero(value: number): number {
  return Math.max(0, nearestInteger(value));
}
