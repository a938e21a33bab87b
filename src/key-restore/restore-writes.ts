import { MIB } from "../utils/byte-units.ts";
import type { RestoreRun } from "./restore-run.ts";
import type { TenantCapacity } from "./tenant-capacity.ts";
import {
  type Difference,
  type PlannedChange,
  storedBytesOf,
  type TenantChange,
} from "./tenant-difference.ts";

/**
 * The most keys, and in the next constant the most bytes, that a tenant restore writes in one
 * transaction. The limits are small because the writes of other tenants may have to wait for one
 * such transaction.
 */
const GROUP_KEYS = 128;
export const GROUP_BYTES: number = 256 * 1024;
/**
 * The most bytes of existing values that one transaction of a tenant restore overwrites or deletes.
 * Members refuse a transaction that replaces more than twice this size, however small the new
 * values are.
 */
const GROUP_REPLACED_BYTES = 4 * MIB;

/** Sends the changes of a restore in small groups, and reports how far they have come. */
export class RestoreWrites {
  /**
   * The numbers of puts and deletions that the cluster has confirmed so far. After a failure they
   * may be too low, because the last, unconfirmed request may have taken effect too.
   */
  readonly done: { written: number; deleted: number } = { written: 0, deleted: 0 };
  readonly #progress: RestoreRun["progress"];
  readonly #prefix: string;
  #planned = 0;

  constructor({ progress }: Pick<RestoreRun, "progress">, prefix: string) {
    this.#progress = progress;
    this.#prefix = prefix;
  }

  get hasBegun(): boolean {
    return this.#planned > 0;
  }

  get summary(): string {
    return `at least ${this.done.written + this.done.deleted} of ${this.#planned} changes were made`;
  }

  /** Calls `prepare` once, and then `write` for each group of at most `bytesMax`. */
  async send(
    difference: Pick<Difference, "puts" | "deletions" | "changes">,
    options: {
      readonly capacity?: TenantCapacity;
      readonly bytesMax: number;
      readonly prepare?: () => Promise<void>;
    },
    write: (changes: readonly TenantChange[]) => Promise<void>,
  ): Promise<void> {
    const { done } = this;
    const sizeOf = (change: TenantChange): number => storedBytesOf(this.#prefix, change);
    const bytesMax = Math.min(GROUP_BYTES, options.bytesMax);
    this.#planned += difference.puts + difference.deletions;
    await options.prepare?.();
    for await (const { changes, bytes } of groupsOf(difference.changes(), { sizeOf, bytesMax })) {
      // Members accept deletions on a nearly full volume, and a cancellation may need no more.
      if (changes.some(({ kind }) => kind === "put")) {
        await options.capacity?.reserve(bytes);
      }
      await write(changes);
      for (const { kind } of changes) {
        done[kind === "put" ? "written" : "deleted"] += 1;
      }
      this.#progress({
        kind: "written",
        done: done.written + done.deleted,
        planned: this.#planned,
      });
    }
  }
}

async function* groupsOf(
  all: AsyncIterable<PlannedChange>,
  limit: { readonly sizeOf: (change: TenantChange) => number; readonly bytesMax: number },
): AsyncGenerator<
  { readonly changes: readonly TenantChange[]; readonly bytes: number },
  void,
  void
> {
  let changes: TenantChange[] = [];
  let bytes = 0;
  let replacedBytes = 0;
  // A group is written at one revision, so it may contain only one key of each lock or election.
  const queues = new Set<string>();
  for await (const change of all) {
    const size = limit.sizeOf(change);
    const isTooLarge =
      bytes + size > limit.bytesMax || replacedBytes + change.replacedBytes > GROUP_REPLACED_BYTES;
    const isQueueTaken = change.queues.some((queue) => queues.has(queue));
    if (changes.length >= GROUP_KEYS || (changes.length > 0 && isTooLarge) || isQueueTaken) {
      yield { changes, bytes };
      [changes, bytes, replacedBytes] = [[], 0, 0];
      queues.clear();
    }
    for (const queue of change.queues) {
      queues.add(queue);
    }
    changes.push(change);
    bytes += size;
    replacedBytes += change.replacedBytes;
  }
  if (changes.length > 0) {
    yield { changes, bytes };
  }
}
