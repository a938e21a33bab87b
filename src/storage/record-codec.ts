import type { ConfState, HardState } from "../raft/types.ts";
import { ByteReader, ByteWriter, readUint32, writeUint32 } from "../utils/bytes.ts";
import { crc32c } from "../utils/crc32c.ts";
import { FORMAT_VERSION_FIRST, FORMAT_VERSIONS } from "../model/format-versions.ts";
import type { AppliedState, LogBounds } from "./store-state.ts";
import { type MemberBook, StorageError, type StoreIdentity } from "./types.ts";

/**
 * The envelope of every durable record except log entries, for all future versions: `version u8 |
 * kind u8 | payload | CRC-32C u32 of all before it`. It tells newer records from damaged ones.
 */
export const RECORD_VERSION = 1;
/**
 * The record version of a member book (the stored list of members' addresses and volumes) that also
 * stores the cluster's format version. It keeps older programs, which do not know that field, from
 * opening the volume.
 */
const MEMBER_BOOK_VERSION = 2;
/**
 * The record that stores the applied index is written with this version once the state machine's
 * rows have been discarded to make space for a snapshot. Older programs reject this version and so
 * cannot open the volume, where they would serve whatever rows remain.
 */
const MISSING_STATE_VERSION = 2;
/** The newest supported version of each kind of record that has more than one version. */
const NEWEST_VERSIONS: Readonly<Partial<Record<RecordKind, number>>> = {
  memberBook: MEMBER_BOOK_VERSION,
  applied: MISSING_STATE_VERSION,
};
/** Version of the whole database: its columns and key layout. */
export const STORE_FORMAT_VERSION = 1;

const RECORD_KINDS = {
  storeFormat: 1,
  identity: 2,
  hardState: 3,
  logBounds: 4,
  applied: 5,
  confState: 6,
  memberBook: 7,
  valuesSynced: 8,
} as const;

export type RecordKind = keyof typeof RECORD_KINDS;

const HEADER_BYTES = 2;
const CHECKSUM_BYTES = 4;

const ADVICE_CORRUPTION =
  "do not start this member from this volume: replace it by a new member on an empty volume, or restore the volume";

function writeRecord(
  kind: RecordKind,
  write: (writer: ByteWriter) => void,
  version: number = RECORD_VERSION,
): Uint8Array {
  const writer = new ByteWriter(64).byte(version).byte(RECORD_KINDS[kind]);
  write(writer);
  writer.uint32(0);
  const bytes = writer.finish();
  const end = bytes.byteLength - CHECKSUM_BYTES;
  writeUint32(bytes, end, crc32c(bytes, { end }));
  return bytes;
}

/** The error for a record that fails its check. */
export function createRecordCorruption(
  what: string,
  reason: string,
  facts: { readonly index?: number | null; readonly cause?: unknown } = {},
): StorageError {
  return new StorageError(
    `the stored ${what} is damaged: ${reason}; ${ADVICE_CORRUPTION}`,
    { code: "CORRUPTION", file: null, index: facts.index ?? null },
    { cause: facts.cause },
  );
}

export function createNewerFormat(what: string, found: number, supported: number): StorageError {
  return new StorageError(
    `the stored ${what} has format version ${found} and this program reads up to ${supported}: run the version that wrote it, or a newer one`,
    { code: "NEWER_FORMAT", found, supported },
  );
}

/**
 * Checks a stored record's checksum, version and kind, then decodes the payload.
 *
 * @throws StorageError CORRUPTION, or NEWER_FORMAT for an intact record.
 */
function readRecord<T>(
  kind: RecordKind,
  bytes: Uint8Array,
  read: (reader: ByteReader, version: number) => T,
): T {
  const end = bytes.byteLength - CHECKSUM_BYTES;
  if (end < HEADER_BYTES) {
    throw createRecordCorruption(
      `${kind} record`,
      `it has ${bytes.byteLength} bytes, fewer than ${HEADER_BYTES + CHECKSUM_BYTES}`,
    );
  }
  if (readUint32(bytes, end) !== crc32c(bytes, { end })) {
    throw createRecordCorruption(`${kind} record`, "its checksum does not match");
  }
  const version = bytes[0] ?? 0;
  const newest = NEWEST_VERSIONS[kind] ?? RECORD_VERSION;
  if (version > newest) {
    throw createNewerFormat(`${kind} record`, version, newest);
  }
  const reader = new ByteReader(bytes.subarray(0, end), {
    start: 1,
    fail: (reason) => new RangeError(reason),
  });
  const foundKind = reader.byte("the kind");
  if (foundKind !== RECORD_KINDS[kind]) {
    throw createRecordCorruption(`${kind} record`, `its kind is ${foundKind}`);
  }
  try {
    const value = read(reader, version);
    reader.end("it");
    return value;
  } catch (error) {
    if (error instanceof RangeError || error instanceof TypeError) {
      throw createRecordCorruption(`${kind} record`, error.message, { cause: error });
    }
    throw error;
  }
}

export function encodeStoreFormat(): Uint8Array {
  return writeRecord("storeFormat", (writer) => writer.uint32(STORE_FORMAT_VERSION));
}

/** @throws StorageError NEWER_FORMAT if the database's layout is newer than this program. */
export function checkStoreFormat(bytes: Uint8Array): void {
  const found = readRecord("storeFormat", bytes, (reader) => reader.uint32("the version"));
  if (found > STORE_FORMAT_VERSION) {
    throw createNewerFormat("database", found, STORE_FORMAT_VERSION);
  }
}

export function encodeIdentity(identity: StoreIdentity): Uint8Array {
  return writeRecord("identity", (writer) => {
    writer.text(identity.storeId).byte(identity.kind === "assigned" ? 1 : 0);
    if (identity.kind === "assigned") {
      writer.text(identity.clusterId).uint64(identity.nodeId);
    }
  });
}

export function decodeIdentity(bytes: Uint8Array): StoreIdentity {
  return readRecord("identity", bytes, (reader) => {
    const storeId = reader.text("the store id");
    return reader.boolean("assigned")
      ? {
          kind: "assigned",
          storeId,
          clusterId: reader.text("the cluster id"),
          nodeId: reader.uint64("node id"),
        }
      : { kind: "unassigned", storeId };
  });
}

export function encodeHardState({ term, vote, commit }: HardState): Uint8Array {
  return writeRecord("hardState", (writer) =>
    // A vote of 0 is stored if the node has not voted in this term. No node has the id 0.
    writer
      .uint64(term)
      .uint64(vote ?? 0)
      .uint64(commit),
  );
}

export function decodeHardState(bytes: Uint8Array): HardState {
  return readRecord("hardState", bytes, (reader) => {
    const term = reader.uint64("term");
    const vote = reader.uint64("vote");
    return { term, vote: vote === 0 ? null : vote, commit: reader.uint64("commit index") };
  });
}

/**
 * A position in the value files, which hold the data of large log entries outside RocksDB. The
 * `valuesSynced` record stores one, to say that all data of log entries before it was durable when
 * the record was written.
 */
export interface LogPlace {
  readonly file: number;
  readonly offset: number;
}

export function encodeValuesSynced({ file, offset }: LogPlace): Uint8Array {
  return writeRecord("valuesSynced", (writer) => writer.uint32(file).uint32(offset));
}

export function decodeValuesSynced(bytes: Uint8Array): LogPlace {
  return readRecord("valuesSynced", bytes, (reader) => ({
    file: reader.uint32("the number of a value file"),
    offset: reader.uint32("the offset in a value file"),
  }));
}

export function encodeLogBounds(bounds: LogBounds): Uint8Array {
  return writeRecord("logBounds", (writer) =>
    writer
      .uint32(bounds.generation)
      .uint64(bounds.firstIndex)
      .uint64(bounds.lastIndex)
      .uint64(bounds.previousTerm),
  );
}

export function decodeLogBounds(bytes: Uint8Array): LogBounds {
  return readRecord("logBounds", bytes, (reader) => ({
    generation: reader.uint32("the generation"),
    firstIndex: reader.uint64("first log index"),
    lastIndex: reader.uint64("last log index"),
    previousTerm: reader.uint64("term before the log"),
  }));
}

export function encodeApplied({ index, term, isMissing }: AppliedState): Uint8Array {
  return writeRecord(
    "applied",
    (writer) => writer.uint64(index).uint64(term),
    isMissing === true ? MISSING_STATE_VERSION : RECORD_VERSION,
  );
}

export function decodeApplied(
  bytes: Uint8Array,
): Pick<AppliedState, "index" | "term" | "isMissing"> {
  return readRecord("applied", bytes, (reader, version) => ({
    index: reader.uint64("applied index"),
    term: reader.uint64("applied term"),
    ...(version >= MISSING_STATE_VERSION ? { isMissing: true as const } : {}),
  }));
}

export function encodeConfState(confState: ConfState): Uint8Array {
  return writeRecord("confState", (writer) => {
    for (const nodeIds of [
      confState.voters,
      confState.learners,
      confState.votersOutgoing,
      confState.learnersNext,
    ]) {
      writer.list(nodeIds, (nodeId) => writer.uint64(nodeId));
    }
    writer.byte(confState.autoLeave ? 1 : 0);
  });
}

export function decodeConfState(bytes: Uint8Array): ConfState {
  return readRecord("confState", bytes, (reader) => {
    const nodeIds = (): readonly number[] =>
      reader.list("node ids", () => reader.uint64("node id"));
    return {
      voters: nodeIds(),
      learners: nodeIds(),
      votersOutgoing: nodeIds(),
      learnersNext: nodeIds(),
      autoLeave: reader.boolean("autoLeave"),
    };
  });
}

/**
 * Encodes the member book (the list of members' addresses and volumes) in the lowest record version
 * that can hold its contents, so that a downgrade stays possible while nothing newer is in use.
 */
export function encodeMemberBook(book: MemberBook): Uint8Array {
  const { formatVersion = FORMAT_VERSION_FIRST } = book;
  const isNewer = formatVersion > FORMAT_VERSION_FIRST;
  return writeRecord(
    "memberBook",
    (writer) => {
      writer
        .uint64(book.highestNodeId)
        .uint64(book.configurationIndex)
        .list(book.members, ({ nodeId, address, storeId }) => {
          writer.uint64(nodeId).text(address).text(storeId);
        });
      if (isNewer) {
        writer.uint32(formatVersion);
      }
    },
    isNewer ? MEMBER_BOOK_VERSION : RECORD_VERSION,
  );
}

/**
 * Decodes the stored member book (the list of members' addresses and volumes).
 *
 * @throws StorageError CORRUPTION or NEWER_FORMAT. The latter is also thrown if the cluster uses a
 * format version that this program does not know.
 */
export function decodeMemberBook(bytes: Uint8Array): MemberBook {
  const book = readRecord("memberBook", bytes, (reader, version) => ({
    highestNodeId: reader.uint64("highest node id"),
    configurationIndex: reader.uint64("configuration index"),
    members: reader.list("members", () => ({
      nodeId: reader.uint64("node id"),
      address: reader.text("the address"),
      storeId: reader.text("the store id"),
    })),
    ...(version >= MEMBER_BOOK_VERSION
      ? { formatVersion: reader.uint32("the format version") }
      : {}),
  }));
  const { formatVersion: found = FORMAT_VERSION_FIRST } = book;
  if (found > FORMAT_VERSIONS.max) {
    throw new StorageError(
      `the cluster of this volume uses format version ${found} and this program knows up to ${FORMAT_VERSIONS.max}: run the version that the other members run, or a newer one`,
      { code: "NEWER_FORMAT", found, supported: FORMAT_VERSIONS.max },
    );
  }
  return book;
}
