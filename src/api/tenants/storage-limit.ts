import { RaftError } from "../../core/errors.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Caller } from "../../model/caller.ts";
import { toByteString } from "../../state-machine/bytes.ts";
import type {
  KvCommand,
  KvPutCommand,
  KvTxnOperation,
} from "../../state-machine/kv/commands/operations.ts";
import { STORED_OVERHEAD_BYTES } from "../../state-machine/kv/counting/stored-bytes.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { ServedNode } from "../served-node.ts";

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

/** Uses etcd's message for a full store, because its clients recognize that message. */
export class StorageLimitError extends RpcError {
  constructor() {
    super(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  }
}

export interface StorageDependencies {
  readonly machine: Pick<KvStateMachine, "storedBytes" | "valueBytes"> & {
    readonly auth: Pick<KvStateMachine["auth"], "state">;
  };
  readonly node: Pick<ServedNode, "read">;
}

/** Each member of this process has its own writes in flight, by the key prefix of the tenant. */
const WRITES = new WeakMap<StorageDependencies["machine"], Map<string, TenantWrites>>();

/**
 * Calls `propose` if the command's puts fit the tenant's storage limit, together with the writes
 * that this member has in flight for the tenant. Deletions always pass. Members do not check the
 * limit when they apply a command, because their byte counts differ.
 *
 * @throws StorageLimitError, as a rejection; what `propose` throws.
 */
export function proposeWithinLimit<Result>(
  write: {
    readonly command: KvCommand;
    readonly caller: Caller;
    readonly propose: () => Promise<Result>;
  },
  dependencies: StorageDependencies,
): Promise<Result> {
  const { command, caller, propose } = write;
  if (caller.kind !== "user" || caller.tenant === undefined) {
    return propose();
  }
  const { machine } = dependencies;
  const limit = machine.auth.state.limitsOf(caller.name).storageBytes;
  const puts = limit === 0 ? [] : putsOf(command);
  if (puts.length === 0) {
    return propose();
  }
  const { prefix } = caller.tenant;
  const all = WRITES.get(machine) ?? new Map<string, TenantWrites>();
  const writes =
    all.get(prefix) ?? new TenantWrites(prefix, dependencies, () => all.delete(prefix));
  WRITES.set(machine, all.set(prefix, writes));
  return writes.run({ command, puts, limit }, propose);
}

interface Write {
  readonly command: KvCommand;
  readonly puts: readonly KvPutCommand[];
  readonly limit: number;
}

/**
 * One tenant's writes that this member has proposed but not yet applied. A write that fits only if
 * some of them fail waits for their outcome, so that a tenant is never refused for bytes that it
 * does not store. The deadlines of the proposals bound that wait.
 */
class TenantWrites {
  readonly #prefix: string;
  readonly #dependencies: StorageDependencies;
  readonly #onIdle: () => void;
  /** The values in flight by key, which a later put with `ignore_value` may write again. */
  readonly #values = new Map<string, { puts: number; bytesMax: number }>();
  #proposedBytes = 0;
  /** The bytes of proposals that timed out and may still be applied. They count as stored. */
  #unknownBytes = 0;
  #writes = 0;
  /** Settles when the last waiting write has been admitted or refused. It is null if none waits. */
  #lastWaiting: Promise<void> | null = null;
  #onOutcome: (() => void) | null = null;

  constructor(prefix: string, dependencies: StorageDependencies, onIdle: () => void) {
    this.#prefix = prefix;
    this.#dependencies = dependencies;
    this.#onIdle = onIdle;
  }

  async run<Result>(write: Write, propose: () => Promise<Result>): Promise<Result> {
    this.#writes += 1;
    let bytes: number;
    try {
      bytes = (this.#lastWaiting === null ? this.#admit(write) : null) ?? (await this.#wait(write));
    } catch (error) {
      this.#leave();
      throw error;
    }
    let isUnknown = false;
    try {
      return await propose();
    } catch (error) {
      isUnknown = error instanceof RaftError && error.code === "OUTCOME_UNKNOWN";
      throw error;
    } finally {
      this.#proposedBytes -= bytes;
      if (isUnknown) {
        void this.#releaseLater(write, bytes);
      } else {
        this.#release(write);
      }
      this.#onOutcome?.();
    }
  }

  /** Admits waiting writes in order. Only the first one is measured again after each outcome. */
  async #wait(write: Write): Promise<number> {
    const before = this.#lastWaiting;
    let passOn = (): void => undefined;
    const own = new Promise<void>((resolve) => {
      passOn = resolve;
    });
    this.#lastWaiting = own;
    try {
      await before;
      for (;;) {
        const bytes = this.#admit(write);
        if (bytes !== null) {
          return bytes;
        }
        await new Promise<void>((resolve) => {
          this.#onOutcome = resolve;
        });
      }
    } finally {
      this.#lastWaiting = this.#lastWaiting === own ? null : this.#lastWaiting;
      passOn();
    }
  }

  /**
   * Counts a write as in flight and returns its size, or returns null if it has to wait.
   *
   * @throws StorageLimitError
   */
  #admit(write: Write): number | null {
    const bytes = this.#bytesOf(write.command);
    const stored = (this.#dependencies.machine.storedBytes(this.#prefix) ?? 0) + this.#unknownBytes;
    if (!this.#fits(write, stored + this.#proposedBytes + bytes)) {
      if (this.#proposedBytes === 0 || stored + bytes > write.limit * (1 + RESERVE_SHARE)) {
        throw new StorageLimitError();
      }
      return null;
    }
    this.#proposedBytes += bytes;
    for (const { key, value } of write.puts) {
      const name = toByteString(key);
      const { puts = 0, bytesMax = 0 } = this.#values.get(name) ?? {};
      this.#values.set(name, { puts: puts + 1, bytesMax: Math.max(bytesMax, value.length) });
    }
    return bytes;
  }

  #fits({ puts, limit }: Write, totalBytes: number): boolean {
    return (
      totalBytes <= limit ||
      (totalBytes <= limit * (1 + RESERVE_SHARE) &&
        puts.length <= UPDATES_MAX &&
        puts.every(({ key, value }) => {
          const before = this.#dependencies.machine.valueBytes(key);
          return before !== null && value.length <= before + GROWTH_BYTES_MAX;
        }))
    );
  }

  /** Returns the most bytes that a command can add. A transaction runs only one of its branches. */
  #bytesOf(command: KvCommand | KvTxnOperation): number {
    if (command.type === "txn") {
      const sum = (branch: readonly KvTxnOperation[]): number =>
        branch.reduce((bytes, operation) => bytes + this.#bytesOf(operation), 0);
      return Math.max(sum(command.success), sum(command.failure));
    }
    if (command.type !== "put") {
      return 0;
    }
    const { key, value, ignoreValue } = command;
    const valueBytes = ignoreValue
      ? Math.max(
          this.#dependencies.machine.valueBytes(key) ?? 0,
          this.#values.get(toByteString(key))?.bytesMax ?? 0,
        )
      : value.length;
    return key.length + valueBytes + STORED_OVERHEAD_BYTES;
  }

  /**
   * Keeps counting a write whose proposal timed out until this member has caught up with the
   * leader. Otherwise a client with short deadlines would never have anything in flight.
   */
  async #releaseLater(write: Write, bytes: number): Promise<void> {
    this.#unknownBytes += bytes;
    // The bytes are released even if the read fails. Otherwise they would count forever.
    await Promise.allSettled([
      this.#dependencies.node.read({ deadlineMs: Number.POSITIVE_INFINITY, failsFast: false }),
    ]);
    this.#unknownBytes -= bytes;
    this.#release(write);
  }

  #release({ puts }: Write): void {
    for (const { key } of puts) {
      const name = toByteString(key);
      const inFlight = this.#values.get(name);
      if (inFlight !== undefined && inFlight.puts > 1) {
        inFlight.puts -= 1;
      } else {
        this.#values.delete(name);
      }
    }
    this.#leave();
  }

  #leave(): void {
    this.#writes -= 1;
    if (this.#writes === 0) {
      this.#onIdle();
    }
  }
}

/** Returns all puts of a command, including both branches of a transaction. */
function putsOf(command: KvCommand | KvTxnOperation): readonly KvPutCommand[] {
  if (command.type === "txn") {
    return [...command.success, ...command.failure].flatMap(putsOf);
  }
  return command.type === "put" ? [command] : [];
}
