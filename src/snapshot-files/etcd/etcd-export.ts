import { createHash, randomUUID } from "node:crypto";
import { type FileHandle, open, unlink } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { ETCD_3_6 } from "../../api/etcd-version.ts";
import { asBuffer } from "../../state-machine/bytes.ts";
import type { PastEvent } from "../../state-machine/kv/snapshots/imported-history.ts";
import { LargeDeletions } from "../../state-machine/kv/rows/large-deletions.ts";
import { LeaseTable } from "../../state-machine/kv/rows/leases.ts";
import { FIRST_REVISION } from "../../state-machine/kv/rows/stored-state.ts";
import { MIB } from "../../utils/byte-units.ts";
import { ByteWriter } from "../../utils/bytes.ts";
import type { KeyValueView } from "../../model/key-value.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import type { BboltEntry } from "./bbolt-format.ts";
import { BboltWriter, emptyBucket, inlineBucket } from "./bbolt-writer.ts";
import { eventKey } from "./etcd-keys.ts";
import { etcdUserBuckets, lostInEtcd } from "./etcd-users.ts";
import { ExportedHistory } from "./exported-history.ts";
import { keyspaceEntries } from "./exported-keyspace.ts";
import { type ScratchRequest, withSortedState } from "../sorted-state.ts";
import { isLossMark } from "../../model/after-loss.ts";

/** The buckets that every etcd database has, and that an export leaves empty. */
const EMPTY_BUCKETS = ["alarm", "cluster", "members", "members_removed"];
/** The most bytes that the tags, lengths and numbers of a mvccpb.KeyValue take. */
const KEY_VALUE_OVERHEAD_BYTES = 64;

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
    const lost = await writeDatabase(new BboltWriter(file), request);
    // The stream reads ahead, so the next piece is hashed while `save` writes the current one.
    await save(Readable.from(withDigest(file, signal), { highWaterMark: 2 }));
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
  const pieces = file.createReadStream({ start: 0, autoClose: false, highWaterMark: MIB });
  for await (const piece of pieces as AsyncIterable<Buffer>) {
    signal.throwIfAborted();
    digest.update(piece);
    yield piece;
  }
  yield digest.digest();
}

/** Returns warnings about what is lost in the conversion. */
async function writeDatabase(
  writer: BboltWriter,
  request: ScratchRequest,
): Promise<readonly string[]> {
  const { snapshot, signal } = request;
  using history = new ExportedHistory(request);
  // The sorted state is deleted before the database is written, so there are never three copies.
  const state = await withSortedState(request, async ({ view, machine }) => {
    const deletions = LargeDeletions.load(view);
    if (!deletions.isEmpty) {
      throw new ConfigurationError(
        "when this snapshot was saved, very many deleted keys were still being removed: save another one",
      );
    }
    const compactedRevision = machine.compaction().revision;
    await history.read({ view, deletions }, compactedRevision);
    const leases = leaseEntries(view);
    return { revision: machine.revision(), compactedRevision, leases, auth: machine.auth.state };
  });
  const { revision, compactedRevision } = state;
  const keys = await writer.writeBucket(entriesOf(history.events(), { ...state, signal }));
  const leases = await writer.writeBucket(state.leases);
  const auth = etcdUserBuckets(state.auth, revision);
  const hasTenants = snapshot.hasTenants === true || state.auth.tenants.size > 0;
  const { tenant, tenantIdentity } = snapshot;
  const keyspace = keyspaceEntries({ tenant, tenantIdentity, hasTenants }, revision);
  const buckets: readonly (readonly [string, Buffer])[] = [
    ...EMPTY_BUCKETS.map((name) => [name, emptyBucket()] as const),
    ["auth", inlineBucket(auth.auth)],
    ["authRoles", await writer.writeBucket(auth.authRoles)],
    ["authUsers", await writer.writeBucket(auth.authUsers)],
    ["key", keys],
    ["lease", leases],
    ["meta", metaBucket(compactedRevision, keyspace)],
  ];
  await writer.finish(buckets.toSorted(([left], [right]) => (left < right ? -1 : 1)));
  return lostInEtcd(state.auth);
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

function* entriesOf(
  events: Iterable<PastEvent>,
  options: {
    readonly revision: number;
    readonly compactedRevision: number;
    readonly signal: AbortSignal;
  },
): Generator<BboltEntry, void, void> {
  let reached = Math.max(FIRST_REVISION, options.compactedRevision);
  for (const event of events) {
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
  const bytes = KEY_VALUE_OVERHEAD_BYTES + key.length + (record?.value.length ?? 0);
  const writer = new ByteWriter(bytes).byte(0x0a).bytes(key);
  if (record !== null) {
    const { createRevision, modRevision, version, lease, value } = record;
    writer.byte(0x10).varint(createRevision).byte(0x18).varint(modRevision);
    writer.byte(0x20).varint(version).byte(0x2a).bytes(value);
    writer.byte(0x30).int64(lease);
  }
  return asBuffer(writer.finish());
}
