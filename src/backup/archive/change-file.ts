import { createHash } from "node:crypto";
import { constants, gunzipSync, gzipSync } from "node:zlib";
import type { Change } from "../../model/changes.ts";
import { ByteReader, ByteWriter, type Int64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../model/key-value.ts";
import { BackupError } from "../backup-error.ts";
import { UnsupportedFileError } from "../unreadable-file.ts";

/**
 * A file with all changes of some revisions. It needs no other change file to be understood.
 *
 * | bytes | what |
 * |---|---|
 * | a line | `raftcluster changes 1`, or `2` in a timeline that has diverged |
 * | after its length | gzip of a `ChangeFileHead` |
 * | after its length | gzip of the changes, in order |
 * | 32 | SHA-256 of all of this |
 *
 * Both formats have the same layout, and archives contain both. A head that ends without
 * `HistoryFacts` was written by release 0.3.0.
 *
 * From the data format version 15 on, some revisions of a file may have no changes.
 */
const MAGIC = "raftcluster changes ";
const FIRST_LINE = Buffer.from(`${MAGIC}1\n`);
const DIVERGED_FIRST_LINE = Buffer.from(`${MAGIC}2\n`);
const DIGEST_BYTES = 32;

/**
 * The longest time between two polls of the cluster (each recorded as a `Mark`) that does not count
 * as a break in observing it.
 */
export const MARKS_APART_MAX_MS = 3000;

/** The result of a linearizable read: at `timeMs` the cluster had reached this state. */
export interface Mark {
  readonly timeMs: number;
  readonly revision: number;
  /**
   * The database rows of all users, roles and tenants at the time of this poll. Polls that found
   * equal rows share the same array.
   */
  readonly users: readonly KeyValue[];
}

/**
 * Identifies the cluster's keys and values as of the end of a change file, so that a live cluster
 * can be compared with the archive.
 */
export interface Fingerprint {
  /**
   * The revision at which the cluster's keys were hashed. It is not later than the change file's
   * last revision.
   */
  readonly revision: number;
  /** The cluster's response to `HashKV` for `revision`. */
  readonly hash: number;
  /**
   * A chained SHA-256 of all changes from the revision at which the cluster's keys were hashed
   * (exclusive) to the end of the change file. It is empty if there are no such changes.
   */
  readonly digest: Uint8Array;
}

/**
 * The result of one poll of the cluster's leases by the archiver. Leases must be polled, because
 * watches do not report them.
 */
export interface LeaseReading {
  readonly timeMs: number;
  readonly revision: number;
  /**
   * The cluster's revision at the moment when the leases were read. The archiver first polls the
   * cluster's revision and then reads the leases, so this may be later than the polled revision.
   */
  readonly readRevision: number;
  /**
   * True if this reading lists all leases of the cluster, and false if it has only the differences
   * from earlier readings.
   */
  readonly isComplete: boolean;
  /**
   * The stored records of the leases that were granted since the archiver's previous poll of the
   * leases, and of the leases attached to keys that have changed since then.
   */
  readonly rows: readonly KeyValue[];
  readonly ended: readonly Int64[];
}

export interface HistoryFacts {
  /**
   * The change file's position in the archive (its sequence of files, its timeline and the file
   * that the sequence continues), encoded as in the last part of its name.
   */
  readonly place: string;
  /**
   * True if this file's timeline (its history of the cluster's data) is known to contradict an
   * earlier one in the same archive.
   */
  readonly hasDiverged: boolean;
  /**
   * Identifies the cluster's data at the end of the file. It is null if the cluster had not
   * returned a hash yet.
   */
  readonly fingerprint: Fingerprint | null;
  readonly leaseReadings: readonly LeaseReading[];
}

export interface ChangeFileHead {
  readonly clusterId: string;
  /**
   * The data format version that a program must support to read the archived cluster's state
   * (model/format-versions.ts).
   */
  readonly formatVersion: number;
  readonly first: number;
  /** The last revision in the file, or `first - 1` if the revision has not risen. */
  readonly last: number;
  /**
   * The times and revisions that the archiver saw when it polled the cluster, oldest first. The
   * last poll has the change file's last revision, or a later one if the archiver was still
   * catching up.
   */
  readonly marks: readonly Mark[];
  /**
   * The stored records of the leases attached to the keys that changed in this change file, except
   * leases that ended before the archiver could read them. Restores read them only from files of
   * release 0.3.0, which have no `history`. New files have an empty list.
   */
  readonly leases: readonly KeyValue[];
  /**
   * Says which history of the cluster's data this change file belongs to. It is null in a file of
   * release 0.3.0.
   */
  readonly history: HistoryFacts | null;
}

export interface ChangeFile extends ChangeFileHead {
  changes(): Generator<Change, void, void>;
}

export function encodeChanges(changes: readonly Change[]): Uint8Array {
  const writer = new ByteWriter();
  for (const { revision, key, record } of changes) {
    // Version 0 stands for a deletion, since no existing key has that version.
    writer
      .varint(revision)
      .bytes(key)
      .varint(record?.version ?? 0);
    if (record !== null) {
      writer.varint(record.createRevision).int64(record.lease).bytes(record.value);
    }
  }
  return writer.finish();
}

/** Encodes a complete change file. Each element of `changes` is a result of `encodeChanges`. */
export function encodeChangeFile(head: ChangeFileHead, changes: readonly Uint8Array[]): Buffer {
  const options = { level: constants.Z_BEST_SPEED };
  const parts = new ByteWriter()
    .bytes(gzipSync(encodeHead(head), options))
    .bytes(gzipSync(Buffer.concat(changes), options));
  const line = head.history?.hasDiverged === true ? DIVERGED_FIRST_LINE : FIRST_LINE;
  const content = Buffer.concat([line, parts.finish()]);
  return Buffer.concat([content, digestOf(content)]);
}

function encodeHead(head: ChangeFileHead): Uint8Array {
  const writer = new ByteWriter();
  const writeRows = (rows: readonly KeyValue[]): void => {
    writer.list(rows, ({ key, value }) => writer.bytes(key).bytes(value));
  };
  const versions = [...new Set(head.marks.map(({ users }) => users))];
  writer.text(head.clusterId).varint(head.formatVersion).varint(head.first).varint(head.last);
  writer.list(versions, writeRows);
  writer.list(head.marks, ({ timeMs, revision, users }) =>
    writer.varint(timeMs).varint(revision).varint(versions.indexOf(users)),
  );
  writeRows(head.leases);
  if (head.history !== null) {
    const { place, hasDiverged, fingerprint, leaseReadings } = head.history;
    writer.text(place).byte(Number(hasDiverged));
    writer.list(fingerprint === null ? [] : [fingerprint], ({ revision, hash, digest }) =>
      writer.varint(revision).varint(hash).bytes(digest),
    );
    writer.list(leaseReadings, ({ timeMs, revision, readRevision, isComplete, rows, ended }) => {
      writer.varint(timeMs).varint(revision).varint(readRevision).byte(Number(isComplete));
      writeRows(rows);
      writer.list(ended, (id) => writer.int64(id));
    });
  }
  return writer.finish();
}

/**
 * Verifies and decodes a change file.
 *
 * @throws BackupError DAMAGED, or REFUSED for a file in the format of a newer release.
 */
export function decodeChangeFile(name: string, bytes: Buffer): ChangeFile {
  const fail = (reason: string): BackupError =>
    new BackupError("DAMAGED", `${name} is damaged: ${reason}`);
  const content = bytes.subarray(0, -DIGEST_BYTES);
  if (!digestOf(content).equals(bytes.subarray(-DIGEST_BYTES))) {
    throw fail("its content does not have the digest at its end");
  }
  const line = content.subarray(0, FIRST_LINE.length);
  if (!line.equals(FIRST_LINE) && !line.equals(DIVERGED_FIRST_LINE)) {
    throw new UnsupportedFileError(
      `${name} is not a change file of format 1 or 2: use the release that wrote it, or a newer one`,
    );
  }
  const parts = new ByteReader(content, { start: FIRST_LINE.length, fail });
  const head = decodeHead(new ByteReader(gunzipSync(parts.bytes("the head")), { fail }), fail);
  const packed = parts.bytes("the changes");
  return { ...head, changes: () => decodeChanges(new ByteReader(gunzipSync(packed), { fail })) };
}

function decodeHead(reader: ByteReader, fail: (reason: string) => Error): ChangeFileHead {
  const readRows = (): readonly KeyValue[] =>
    reader.list("rows", () => ({ key: reader.bytes("a key"), value: reader.bytes("a value") }));
  const facts = {
    clusterId: reader.text("the cluster's id"),
    formatVersion: reader.varint("the format version"),
    first: reader.varint("the first revision"),
    last: reader.varint("the last revision"),
  };
  const versions = reader.list("versions of the users", readRows);
  const marks = reader.list("marks", () => {
    const [timeMs, revision] = [reader.varint("a time"), reader.varint("a revision")];
    const users = versions[reader.varint("a version of the users")];
    if (users === undefined) {
      throw fail("a mark has no users");
    }
    return { timeMs, revision, users };
  });
  const leases = readRows();
  if (reader.left() === 0) {
    return { ...facts, marks, leases, history: null };
  }
  const [place, hasDiverged] = [reader.text("the place"), reader.boolean("the divergence")];
  const [fingerprint = null] = reader.list("fingerprints", () => ({
    revision: reader.varint("the revision of the hash"),
    hash: reader.varint("the hash"),
    digest: reader.bytes("the digest of the changes"),
  }));
  const leaseReadings = reader.list("readings of leases", () => ({
    timeMs: reader.varint("a time"),
    revision: reader.varint("a revision"),
    readRevision: reader.varint("a revision"),
    isComplete: reader.boolean("the completeness of a reading"),
    rows: readRows(),
    ended: reader.list("ended leases", () => reader.int64("a lease")),
  }));
  return { ...facts, marks, leases, history: { place, hasDiverged, fingerprint, leaseReadings } };
}

function* decodeChanges(reader: ByteReader): Generator<Change, void, void> {
  while (reader.left() > 0) {
    const revision = reader.varint("a revision");
    const key = reader.bytes("a key");
    const version = reader.varint("a version");
    const record =
      version === 0
        ? null
        : {
            version,
            createRevision: reader.varint("a create revision"),
            lease: reader.int64("a lease"),
            value: reader.bytes("a value"),
          };
    yield { revision, key, record };
  }
}

function digestOf(content: Uint8Array): Buffer {
  return createHash("sha256").update(content).digest();
}
