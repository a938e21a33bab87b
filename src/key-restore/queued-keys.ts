/**
 * The keys of a lock or election form a queue in the order of their creation revisions. A restore
 * gives them new ones, which must be distinct and in the same order. Otherwise another client would
 * get the lock, and etcd's client libraries would grant it to all whose revisions are equal.
 */
import { Buffer } from "node:buffer";
import { mvccpb } from "../gen/proto.js";
import { pagesOf, SortedRows, type SortedRowsOptions } from "../snapshot-files/sorted-rows.ts";
import type { TenantKey } from "../snapshot-files/tenant-keys.ts";
import type { Int64 } from "../utils/bytes.ts";

type Put = TenantKey & { readonly replacedBytes: number };

/** Returns `NAME/` if the key is `NAME/LEASE` with its own lease in hexadecimal, or else null. */
export function queueOf({ key, lease }: Pick<TenantKey, "key" | "lease">): string | null {
  if (lease === null) {
    return null;
  }
  const [text, id] = [Buffer.from(key).toString("latin1"), lease.id.toString(16)];
  return text.endsWith(`/${id}`) ? text.slice(0, -id.length) : null;
}

/** Sorts the puts of queued keys by their creation revisions, in a temporary file. */
export class QueuedPuts implements Disposable {
  readonly #rows: SortedRows;

  constructor(options: SortedRowsOptions) {
    this.#rows = new SortedRows(options);
  }

  async add({ replacedBytes, lease, ...record }: Put): Promise<void> {
    const head = Buffer.alloc(12);
    head.writeBigUInt64BE(BigInt(record.createRevision));
    head.writeUInt32BE(replacedBytes, 8);
    const value = mvccpb.KeyValue.encode({ ...record, lease: lease?.id ?? 0 }).finish();
    await this.#rows.write([{ op: "put", key: Buffer.concat([head, record.key]), value }]);
  }

  /** Returns a function that yields all puts in order. `ttls` must contain their leases. */
  async finish(ttls: ReadonlyMap<Int64, number>): Promise<() => Iterable<Put>> {
    const sorted = await this.#rows.finish();
    return function* () {
      for (const page of pagesOf(sorted)) {
        for (const row of page) {
          const { key, value, createRevision, modRevision, lease } = mvccpb.KeyValue.decode(
            row.value,
          );
          const replacedBytes = Buffer.from(row.key).readUInt32BE(8);
          const leased = { id: lease, ttl: ttls.get(lease) ?? 0 };
          yield { key, value, createRevision, modRevision, lease: leased, replacedBytes };
        }
      }
    };
  }

  [Symbol.dispose](): void {
    this.#rows[Symbol.dispose]();
  }
}
