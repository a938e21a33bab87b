import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type {
  KvCommand,
  KvPutCommand,
  KvTxnOperation,
} from "../../state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../state-machine/kv/commands/query.ts";
import { STORED_OVERHEAD_BYTES } from "../../state-machine/kv/counting/stored-bytes.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Caller } from "../../model/caller.ts";

/**
 * The fraction by which a tenant may exceed its storage limit with updates that barely grow a
 * value. Kubernetes needs such updates to renew its leader leases, and to delete objects that have
 * a finalizer.
 */
const RESERVE_SHARE = 0.1;
const GROWTH_BYTES_MAX = 1024;
/**
 * The most puts in one request that may use the small allowance above a tenant's storage limit.
 * Checking each one costs a read.
 */
const UPDATES_MAX = 16;
const EMPTY = new Uint8Array(0);

/** Uses etcd's message for a full store, because its clients recognize that message. */
export class StorageLimitError extends RpcError {
  constructor() {
    super(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  }
}

export type MeasuredMachine = Pick<KvStateMachine, "auth" | "storedBytes" | "range">;

/**
 * Checks that a command's puts fit the tenant's storage limit. Deletions always pass. Only the
 * member that proposes a command checks it, so writes in flight can exceed the limit.
 *
 * @throws StorageLimitError
 */
export function checkStorage(command: KvCommand, caller: Caller, machine: MeasuredMachine): void {
  if (caller.kind !== "user" || caller.tenant === undefined) {
    return;
  }
  const limit = machine.auth.state.limitsOf(caller.name).storageBytes;
  const puts = limit === 0 ? [] : putsOf(command);
  if (puts.length === 0) {
    return;
  }
  const bytes = puts.reduce(
    (sum, { key, value }) => sum + key.length + value.length + STORED_OVERHEAD_BYTES,
    machine.storedBytes(caller.tenant.prefix) ?? 0,
  );
  const fits =
    bytes <= limit ||
    (bytes <= limit * (1 + RESERVE_SHARE) &&
      puts.length <= UPDATES_MAX &&
      puts.every((put) => barelyGrows(put, machine)));
  if (!fits) {
    throw new StorageLimitError();
  }
}

/** Returns all puts of a command, including both branches of a transaction. */
function putsOf(command: KvCommand | KvTxnOperation): readonly KvPutCommand[] {
  if (command.type === "txn") {
    return [...command.success, ...command.failure].flatMap(putsOf);
  }
  return command.type === "put" ? [command] : [];
}

function barelyGrows({ key, value }: KvPutCommand, machine: MeasuredMachine): boolean {
  const found = machine.range({ ...KV_RANGE_DEFAULTS, key, rangeEnd: EMPTY });
  const [record] = found.kind === "range" ? found.kvs : [];
  return record !== undefined && value.length <= record.value.length + GROWTH_BYTES_MAX;
}
