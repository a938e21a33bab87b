import { SNAPSHOT_BLOCK_BYTES } from "../../api/maintenance/snapshot-file.ts";
import { authWrites } from "../../state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import {
  ImportedHistory,
  type PastEvent,
} from "../../state-machine/kv/snapshots/imported-history.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import { FIRST_REVISION } from "../../state-machine/kv/rows/stored-state.ts";
import type { StateStage } from "../../state-machine/types.ts";
import { ByteReader } from "../../utils/bytes.ts";
import {
  FORMAT_VERSION_COMPACTION,
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_LEASES,
  FORMAT_VERSION_USERS,
} from "../../model/format-versions.ts";
import type { KeyValueWrite } from "../../model/key-value.ts";
import { ConfigurationError } from "../../process/process-outcome.ts";
import { BboltFile } from "./bbolt-file.ts";
import { type EventPosition, parseEventKey } from "./etcd-keys.ts";
import { lostFromEtcd, readEtcdUsers } from "./etcd-users.ts";
import { readKeyspace } from "./exported-keyspace.ts";
import { readPieces, type SeekableFile } from "../seekable-file.ts";
import type { Snapshot } from "../snapshot.ts";
import { SnapshotCheck } from "../snapshot-check.ts";

/**
 * The most keys, and the most leases, that an etcd snapshot may have to be restored. Each takes a
 * few hundred bytes of memory.
 */
const KEYS_MAX = 8_000_000;
/** Imported rows are written in batches of about this many. */
const GROUP_ROWS = 1000;
const GROUP_BYTES = 1024 * 1024;

/**
 * Whether the digest at the end of an etcd snapshot is verified. A snapshot has one, but a copy of
 * etcd's `member/snap/db` does not. With "optional", the digest is verified if the file has one.
 */
export type DigestRule = "required" | "optional" | "ignored";

/** What an etcd snapshot contains besides its keys. */
interface EtcdFacts {
  /** The revision up to which the history is compacted, or -1 if there was no compaction. */
  readonly compactedRevision: number;
  readonly revision: number;
  /** The time to live of each lease, in seconds. */
  readonly leases: ReadonlyMap<LeaseId, number>;
  /** True if there are leases, or if records in the history refer to leases that have ended. */
  readonly hasLeases: boolean;
  readonly auth: AuthState;
}

/**
 * Opens an etcd snapshot, which is a bbolt file followed by its digest. A cluster restored from it
 * has the same keys at the same revisions, with the same history, leases, users and roles.
 *
 * @throws ConfigurationError that says what is wrong with the file.
 */
export async function openEtcdSnapshot(
  source: SeekableFile,
  { digest, signal }: { readonly digest: DigestRule; readonly signal?: AbortSignal | undefined },
): Promise<Snapshot> {
  const path = source.name;
  const check = new SnapshotCheck(path);
  let bytes = 0;
  for await (const piece of readPieces(source)) {
    signal?.throwIfAborted();
    check.add(piece);
    bytes += piece.length;
  }
  const lacksDigest = bytes % SNAPSHOT_BLOCK_BYTES === 0;
  const skipsCheck = digest === "ignored" || (digest === "optional" && lacksDigest);
  const checked = skipsCheck ? check.unchecked() : check.finish({ mayBeDatabase: true });
  const facts = await reading(source, (file) => readFacts(path, file));
  return {
    ...checked,
    ...(skipsCheck ? { isUnchecked: true } : {}),
    ...(await reading(source, (file) => readKeyspace(file, facts.revision))),
    revision: facts.revision,
    formatVersion: formatVersionOf(facts),
    origin: "an etcd",
    stageTo: async (stage) => {
      await reading(source, (file) => stageEtcd(path, { facts, file, stage }));
      return lostFromEtcd(facts.auth);
    },
  };
}

async function reading<T>(source: SeekableFile, read: (file: BboltFile) => Promise<T>): Promise<T> {
  const file = await BboltFile.open(source);
  try {
    const result = await read(file);
    // The snapshot file is opened once more after it has been read, because opening throws if the
    // file has changed since it was first opened. That ensures that all that was read is from one
    // version.
    await (await source.open())[Symbol.asyncDispose]();
    return result;
  } finally {
    await file.close();
  }
}

function formatVersionOf({ hasLeases, compactedRevision, auth }: EtcdFacts): number {
  if (auth !== AuthState.EMPTY) {
    return FORMAT_VERSION_USERS;
  }
  if (hasLeases) {
    return FORMAT_VERSION_LEASES;
  }
  return compactedRevision < 0 ? FORMAT_VERSION_FIRST : FORMAT_VERSION_COMPACTION;
}

async function readFacts(path: string, file: BboltFile): Promise<EtcdFacts> {
  let compactedRevision = -1;
  // A compaction that was only scheduled counts too, because etcd would finish it at its next
  // start.
  for (const name of ["scheduledCompactRev", "finishedCompactRev"]) {
    const stored = await file.get("meta", name);
    const { revision } = stored === null ? { revision: -1 } : positionOf(path, stored);
    compactedRevision = Math.max(compactedRevision, revision);
  }
  let latest = FIRST_REVISION;
  for await (const { key } of file.entriesReversed("key")) {
    latest = positionOf(path, key).revision;
    break;
  }
  const leases = await readLeases(path, file);
  return {
    compactedRevision,
    revision: Math.max(latest, compactedRevision),
    leases,
    hasLeases: leases.size > 0 || (await hasLeasedRecord(path, file)),
    auth: await readEtcdUsers(file, (reason) => unreadable(path, reason)),
  };
}

/** Reads etcd's `lease` bucket, whose values are leasepb.Lease protobuf messages. */
async function readLeases(path: string, file: BboltFile): Promise<EtcdFacts["leases"]> {
  const leases = new Map<LeaseId, number>();
  for await (const { value } of file.entriesReversed("lease")) {
    const reader = new ByteReader(value, { fail: (reason) => unreadable(path, reason) });
    let id: LeaseId = 0;
    let ttl = 0;
    while (reader.left() > 0) {
      const field = reader.byte("a field of a lease");
      const number = reader.int64("a number of a lease");
      if (field === 0x08) {
        id = number;
      } else if (field === 0x10) {
        ttl = Number(number);
      }
    }
    leases.set(id, ttl);
    if (leases.size > KEYS_MAX) {
      throw new ConfigurationError(
        `${path} has more than ${KEYS_MAX} leases, which are too many to restore`,
      );
    }
  }
  return leases;
}

async function hasLeasedRecord(path: string, file: BboltFile): Promise<boolean> {
  for await (const entry of file.entriesReversed("key")) {
    const lease = readEvent(path, entry).record?.lease ?? 0;
    if (lease !== 0) {
      return true;
    }
  }
  return false;
}

async function stageEtcd(
  path: string,
  request: { readonly facts: EtcdFacts; readonly file: BboltFile; readonly stage: StateStage },
): Promise<void> {
  const { facts, file, stage } = request;
  const history = new ImportedHistory(facts);
  // The compacted revision comes first, so that large values can go straight into value files.
  await stage.write(history.keylessRows(facts));
  let group: KeyValueWrite[] = [];
  let groupBytes = 0;
  for await (const { key, value } of file.entriesReversed("key")) {
    if (value.length === 0) {
      // Skip an entry of etcd's `key` bucket that has an empty value. `etcdutl snapshot restore
      // --bump-revision` writes such an entry only to raise the revision, so it is not a change of
      // any key.
      continue;
    }
    group.push(...history.rowsOf(readEvent(path, { key, value })));
    groupBytes += value.length;
    if (group.length >= GROUP_ROWS || groupBytes >= GROUP_BYTES) {
      await stage.write(group);
      group = [];
      groupBytes = 0;
    }
    if (history.keyCount > KEYS_MAX) {
      throw new ConfigurationError(
        `${path} has more than ${KEYS_MAX} keys, which are too many to restore`,
      );
    }
  }
  await stage.write(group);
  await stage.write([...authWrites(AuthState.EMPTY, facts.auth)]);
}

/** Decodes an entry of etcd's `key` bucket, whose value is the protobuf message mvccpb.KeyValue. */
function readEvent(
  path: string,
  entry: { readonly key: Buffer; readonly value: Buffer },
): PastEvent {
  const { revision, sub, isDeleted } = positionOf(path, entry.key);
  const reader = new ByteReader(entry.value, { fail: (reason) => unreadable(path, reason) });
  const record = { createRevision: 0, modRevision: 0, version: 0 };
  let key: Uint8Array = new Uint8Array(0);
  let value: Uint8Array = key;
  let lease: LeaseId = 0;
  while (reader.left() > 0) {
    const field = reader.byte("a field of a key");
    switch (field) {
      case 0x0a:
        key = reader.bytes("a key");
        break;
      case 0x10:
        record.createRevision = reader.varint("a create revision");
        break;
      case 0x18:
        record.modRevision = reader.varint("a mod revision");
        break;
      case 0x20:
        record.version = reader.varint("a version");
        break;
      case 0x2a:
        value = reader.bytes("a value");
        break;
      case 0x30:
        lease = reader.int64("the lease of a key");
        break;
      default:
        throw unreadable(path, `a key has an unknown field ${field}`);
    }
  }
  return { revision, sub, key, record: isDeleted ? null : { ...record, lease, value } };
}

function positionOf(path: string, key: Buffer): EventPosition {
  const position = parseEventKey(key);
  if (position === null) {
    throw unreadable(path, "a revision has the wrong form");
  }
  return position;
}

function unreadable(path: string, reason: string): ConfigurationError {
  return new ConfigurationError(`${path} cannot be read: ${reason}`);
}
