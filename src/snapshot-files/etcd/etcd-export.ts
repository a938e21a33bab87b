import { createHash, randomUUID } from "node:crypto";
import { type FileHandle, open, unlink } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { ETCD_3_6 } from "../../api/etcd-version.ts";
import { exportedHistory } from "../../state-machine/kv/snapshots/exported-history.ts";
import type { PastEvent } from "../../state-machine/kv/snapshots/imported-history.ts";
import { LargeDeletions } from "../../state-machine/kv/rows/large-deletions.ts";
import { LeaseTable } from "../../state-machine/kv/rows/leases.ts";
import type { PastRecords } from "../../state-machine/kv/rows/records-at.ts";
import { FIRST_REVISION } from "../../state-machine/kv/rows/stored-state.ts";
import { ByteWriter } from "../../utils/bytes.ts";
import type { KeyValueView } from "../../model/key-value.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import type { BboltEntry } from "./bbolt-format.ts";
import { BboltWriter, emptyBucket, inlineBucket } from "./bbolt-writer.ts";
import { eventKey } from "./etcd-keys.ts";
import { etcdUserBuckets, lostInEtcd } from "./etcd-users.ts";
import { keyspaceEntries } from "./exported-keyspace.ts";
import { type ScratchRequest, type SortedState, withSortedState } from "../sorted-state.ts";
import { isLossMark } from "../../model/after-loss.ts";

/** The buckets that every etcd database has, and that an export leaves empty. */
const EMPTY_BUCKETS = ["alarm", "cluster", "members", "members_removed"];

/**
 * Converts a snapshot to etcd's format, for `etcdutl`, and passes its bytes to `save`. This needs
 * disk space for two copies of the data in the folder `parent`. The temporary files have no names,
 * so even a killed process leaves no plaintext behind.
 *
 * @returns warnings about what is lost in the conversion.
 * @throws ConfigurationError; the reason of the signal's abort; the errors of `save`.
 */
export async function exportToEtcd(
  request: ScratchRequest,
  save: (pieces: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<readonly string[]> {
  const { parent, signal } = request;
  const path = join(parent, `.raftctl-scratch-${randomUUID()}`);
  const file = await open(path, "wx+", 0o600);
  try {
    await unlink(path);
    const lost = await withSortedState(request, async (store) => {
      await writeDatabase(new BboltWriter(file), { ...store, ...request });
      return lostInEtcd(store.machine.auth.state);
    });
    await save(withDigest(file, signal));
    return lost;
  } finally {
    await file.close();
  }
}

/**
 * Returns the content of a bbolt database file, followed by the SHA-256 digest with which every
 * etcd snapshot ends.
 */
async function* withDigest(
  file: FileHandle,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, void> {
  const digest = createHash("sha256");
  const pieces = file.createReadStream({ start: 0, autoClose: false });
  for await (const piece of pieces as AsyncIterable<Buffer>) {
    signal.throwIfAborted();
    digest.update(piece);
    yield piece;
  }
  yield digest.digest();
}

async function writeDatabase(
  writer: BboltWriter,
  { view, machine, signal, snapshot }: SortedState & ScratchRequest,
): Promise<void> {
  const compactedRevision = machine.compaction().revision;
  const past = { view, deletions: LargeDeletions.load(view) };
  if (!past.deletions.isEmpty) {
    throw new ConfigurationError(
      "when this snapshot was saved, very many deleted keys were still being removed: save another one",
    );
  }
  const revision = machine.revision();
  const keys = await writer.writeBucket(entriesOf(past, { revision, compactedRevision, signal }));
  const leases = await writer.writeBucket(Readable.from(leaseEntries(view)));
  const auth = etcdUserBuckets(machine.auth.state, revision);
  const hasTenants = snapshot.hasTenants === true || machine.auth.state.tenants.size > 0;
  const { tenant, tenantIdentity } = snapshot;
  const keyspace = keyspaceEntries({ tenant, tenantIdentity, hasTenants }, revision);
  const buckets: readonly (readonly [string, Buffer])[] = [
    ...EMPTY_BUCKETS.map((name) => [name, emptyBucket()] as const),
    ["auth", inlineBucket(auth.auth)],
    ["authRoles", await writer.writeBucket(Readable.from(auth.authRoles))],
    ["authUsers", await writer.writeBucket(Readable.from(auth.authUsers))],
    ["key", keys],
    ["lease", leases],
    ["meta", metaBucket(compactedRevision, keyspace)],
  ];
  await writer.finish(buckets.toSorted(([left], [right]) => (left < right ? -1 : 1)));
}

function metaBucket(compactedRevision: number, own: readonly BboltEntry[]): Buffer {
  const entries = [...own];
  if (compactedRevision >= 0) {
    const value = eventKey({ revision: compactedRevision, sub: 0, isDeleted: false });
    for (const name of ["finishedCompactRev", "scheduledCompactRev"]) {
      entries.push({ key: Buffer.from(name), value });
    }
  }
  // The file declares the storage version of etcd 3.6, which etcd 3.7 can also open.
  const version = { key: Buffer.from("storageVersion"), value: Buffer.from(ETCD_3_6.storage) };
  return inlineBucket([...entries, version].sort((left, right) => left.key.compare(right.key)));
}

async function* entriesOf(
  past: PastRecords,
  options: {
    readonly revision: number;
    readonly compactedRevision: number;
    readonly signal: AbortSignal;
  },
): AsyncGenerator<BboltEntry, void, void> {
  let reached = Math.max(FIRST_REVISION, options.compactedRevision);
  for (const event of exportedHistory(past, options)) {
    options.signal.throwIfAborted();
    const { revision, sub, record } = event;
    yield {
      key: eventKey({ revision, sub, isDeleted: record === null }),
      value: keyValueOf(event),
    };
    reached = Math.max(reached, revision);
  }
  if (reached < options.revision) {
    // The revision has jumped after the last change. etcd continues at the revision of its last
    // entry, so an empty one is added, as `etcdutl snapshot restore --bump-revision` does.
    const key = eventKey({ revision: options.revision, sub: 0, isDeleted: false });
    yield { key, value: Buffer.alloc(0) };
  }
}

/**
 * Returns the entries of etcd's `lease` bucket, sorted by the bytes of their keys as bbolt
 * requires.
 */
function leaseEntries(view: KeyValueView): readonly BboltEntry[] {
  const table = new LeaseTable();
  table.load(view);
  const leases = [...table.entries()].filter(([id, lease]) => !isLossMark(id, lease));
  return Array.from(leases, ([id, { ttl }]) => {
    const key = Buffer.alloc(8);
    key.writeBigInt64BE(BigInt(id));
    const value = new ByteWriter().byte(0x08).int64(id).byte(0x10).varint(ttl).finish();
    return { key, value: Buffer.from(value) };
  }).toSorted((left, right) => left.key.compare(right.key));
}

/** Encodes an event as the protobuf message mvccpb.KeyValue. */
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
