/**
 * The keys of a lock or election form a queue in the order of their creation revisions. Ordinary
 * writes give them new ones, which must be distinct and in the same order. Otherwise another client
 * would get the lock, and etcd's client libraries would grant it to all whose revisions are equal.
 */
import { Buffer } from "node:buffer";
import { mvccpb } from "../gen/proto.js";
import { SortedRows, type SortedRowsOptions } from "../snapshot-files/sorted-rows.ts";
import type { TenantKey } from "../snapshot-files/tenant-keys.ts";
import type { Int64 } from "../utils/bytes.ts";

type Put = TenantKey & { readonly replacedBytes: number };

const NUMBERED = /^(.*\/)(-?)([\da-f]{1,19})$/s;

/**
 * Returns names for the queues that a key may be in, which are none for most keys. The keys of a
 * queue are `NAME/LEASE`, with the lease's id in hexadecimal or, in some libraries, in decimal.
 * Root sees a tenant's ids XORed with a number that it does not know, but that is the same for the
 * whole queue. That number is part of the name, which keeps other numbered keys apart.
 */
export function queuesOf(key: Uint8Array, lease: Int64): readonly string[] {
  const match = lease === 0 ? null : NUMBERED.exec(Buffer.from(key).toString("latin1"));
  if (match === null) {
    return [];
  }
  const [, name, sign, digits = ""] = match;
  return [`0x${digits}`, ...(/^\d+$/.test(digits) ? [digits] : [])].map((number) => {
    const id = sign === "" ? BigInt(number) : -BigInt(number);
    return `${name}${BigInt.asUintN(64, id ^ BigInt(lease))}`;
  });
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
  finish(ttls: ReadonlyMap<Int64, number>): () => Iterable<Put> {
    const sorted = this.#rows.sorted();
    return function* () {
      for (const row of sorted) {
        const record = mvccpb.KeyValue.decode(row.value);
        const { key, value, createRevision, modRevision, version } = record;
        const replacedBytes = Buffer.from(row.key).readUInt32BE(8);
        const lease = { id: record.lease, ttl: ttls.get(record.lease) ?? 0 };
        yield { key, value, createRevision, modRevision, version, lease, replacedBytes };
      }
    };
  }

  [Symbol.dispose](): void {
    this.#rows[Symbol.dispose]();
  }
}
