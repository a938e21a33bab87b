import { mkdtemp, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { ETCD_3_6 } from "../../api/etcd-version.ts";
import { exportedHistory } from "../../state-machine/kv/snapshots/exported-history.ts";
import type { PastEvent } from "../../state-machine/kv/snapshots/imported-history.ts";
import { LargeDeletions } from "../../state-machine/kv/rows/large-deletions.ts";
import { LeaseTable } from "../../state-machine/kv/rows/leases.ts";
import type { PastRecords } from "../../state-machine/kv/rows/records-at.ts";
import { ByteWriter } from "../../utils/bytes.ts";
import { renameDurably } from "../../utils/durable-file.ts";
import type { KeyValueView } from "../../utils/key-value.ts";
import { ConfigurationError } from "../process-outcome.ts";
import type { BboltEntry } from "./bbolt-format.ts";
import { appendDigest, BboltWriter, emptyBucket, inlineBucket } from "./bbolt-writer.ts";
import { eventKey } from "./etcd-keys.ts";
import { etcdUserBuckets, lostInEtcd } from "./etcd-users.ts";
import type { Snapshot } from "./snapshot.ts";
import { type SortedState, withSortedState } from "./sorted-state.ts";

/** What every etcd has, besides its keys and `meta`. */
const EMPTY_BUCKETS = ["alarm", "cluster", "members", "members_removed"];

/**
 * Writes a snapshot as one of an etcd, for `etcdutl`. This needs disk space for two copies of the
 * data, in the folder of the new file.
 *
 * @returns sentences about what the etcd will not have.
 * @throws ConfigurationError; the reason of the signal's abort.
 */
export async function exportToEtcd(
  path: string,
  { snapshot, signal }: { readonly snapshot: Snapshot; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const folder = await mkdtemp(join(dirname(path), ".raftctl-export-"));
  try {
    const file = join(folder, "file");
    const lost = await withSortedState({ snapshot, parent: folder, signal }, async (store) => {
      await writeFile(file, { ...store, signal });
      return lostInEtcd(store.machine.auth.state);
    });
    await appendDigest(file);
    await renameDurably(file, path);
    return lost;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function writeFile(
  path: string,
  { view, machine, signal }: SortedState & { readonly signal: AbortSignal },
): Promise<void> {
  const compactedRevision = machine.compaction().revision;
  const past = { view, deletions: LargeDeletions.load(view) };
  const writer = await BboltWriter.create(path);
  try {
    if (!past.deletions.isEmpty) {
      throw new ConfigurationError(
        "when this snapshot was saved, very many deleted keys were still being removed: save another one",
      );
    }
    const keys = await writer.writeBucket(entriesOf(past, { compactedRevision, signal }));
    const leases = await writer.writeBucket(Readable.from(leaseEntries(view)));
    const auth = etcdUserBuckets(machine.auth.state);
    const buckets: readonly (readonly [string, Buffer])[] = [
      ...EMPTY_BUCKETS.map((name) => [name, emptyBucket()] as const),
      ["auth", inlineBucket(auth.auth)],
      ["authRoles", await writer.writeBucket(Readable.from(auth.authRoles))],
      ["authUsers", await writer.writeBucket(Readable.from(auth.authUsers))],
      ["key", keys],
      ["lease", leases],
      ["meta", metaBucket(compactedRevision)],
    ];
    await writer.finish(buckets.toSorted(([left], [right]) => (left < right ? -1 : 1)));
  } finally {
    await writer.close();
  }
}

function metaBucket(compactedRevision: number): Buffer {
  const entries: BboltEntry[] = [];
  if (compactedRevision >= 0) {
    const value = eventKey({ revision: compactedRevision, sub: 0, isDeleted: false });
    for (const name of ["finishedCompactRev", "scheduledCompactRev"]) {
      entries.push({ key: Buffer.from(name), value });
    }
  }
  // etcd 3.7 opens that, too.
  const version = { key: Buffer.from("storageVersion"), value: Buffer.from(ETCD_3_6.storage) };
  return inlineBucket([...entries, version]);
}

async function* entriesOf(
  past: PastRecords,
  options: { readonly compactedRevision: number; readonly signal: AbortSignal },
): AsyncGenerator<BboltEntry, void, void> {
  for (const event of exportedHistory(past, options)) {
    options.signal.throwIfAborted();
    const { revision, sub, record } = event;
    yield {
      key: eventKey({ revision, sub, isDeleted: record === null }),
      value: keyValueOf(event),
    };
  }
}

/** Sorted as bytes, as bbolt wants its keys. */
function leaseEntries(view: KeyValueView): readonly BboltEntry[] {
  const table = new LeaseTable();
  table.load(view);
  return Array.from(table.entries(), ([id, { ttl }]) => {
    const key = Buffer.alloc(8);
    key.writeBigInt64BE(BigInt(id));
    const value = new ByteWriter().byte(0x08).int64(id).byte(0x10).varint(ttl).finish();
    return { key, value: Buffer.from(value) };
  }).toSorted((left, right) => left.key.compare(right.key));
}

/** A protobuf message mvccpb.KeyValue. */
function keyValueOf({ key, record }: PastEvent): Buffer {
  const writer = new ByteWriter().byte(0x0a).bytes(key);
  if (record !== null) {
    const { createRevision, modRevision, version, lease, value } = record;
    writer.byte(0x10).varint(createRevision).byte(0x18).varint(modRevision);
    writer.byte(0x20).varint(version).byte(0x2a).bytes(value);
    writer.byte(0x30).int64(lease);
  }
  return Buffer.from(writer.finish());
}
