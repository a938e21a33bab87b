import type { ByteReader, ByteWriter, Int64 } from "../../../utils/bytes.ts";

/** One key with its metadata, as in etcd. Revisions and version are safe integers. */
export interface KvRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The revision of the put that created the key, since its last deletion. */
  readonly createRevision: number;
  /** The revision of the last put. */
  readonly modRevision: number;
  /** The number of puts since the key was created, including the put that created it. */
  readonly version: number;
  /** The id of the key's lease, or 0 for none. It is rounded if it is not a safe integer. */
  readonly lease: number;
  /**
   * The exact lease id, set only if it is not a safe integer. Only client-chosen ids are that
   * large.
   */
  readonly largeLease?: bigint;
}

/** Converts a lease id to the `lease` and `largeLease` fields of a record. */
export function leaseFields(lease: Int64): Pick<KvRecord, "lease" | "largeLease"> {
  return typeof lease === "number" ? { lease } : { lease: Number(lease), largeLease: lease };
}

/** The exact id of the record's lease. */
export function leaseOf({ lease, largeLease }: Pick<KvRecord, "lease" | "largeLease">): Int64 {
  return largeLease ?? lease;
}

/** Writes the number of records, then the records; `readRecords` reads them. */
export function writeRecords(writer: ByteWriter, records: readonly KvRecord[]): ByteWriter {
  writer.varint(records.length);
  for (const record of records) {
    writer
      .varint(record.createRevision)
      .varint(record.modRevision)
      .varint(record.version)
      .int64(leaseOf(record))
      .bytes(record.key)
      .bytes(record.value);
  }
  return writer;
}

/** @throws StateMachineError UNDECODABLE. */
export function readRecords(reader: ByteReader): readonly KvRecord[] {
  const count = reader.varint("the number of records");
  const records: KvRecord[] = [];
  for (let number = 0; number < count; number += 1) {
    records.push({
      createRevision: reader.varint("the create revision"),
      modRevision: reader.varint("the mod revision"),
      version: reader.varint("the version"),
      ...leaseFields(reader.int64("the lease")),
      key: reader.bytes("the key"),
      value: reader.bytes("the value"),
    });
  }
  return records;
}
