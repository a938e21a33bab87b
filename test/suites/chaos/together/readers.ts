import { etcdserverpb, mvccpb } from "../../../../src/gen/proto.js";
import { readSnapshotStream } from "../../../../src/snapshot-files/snapshot-stream.ts";
import { pause } from "../faults.ts";
import { ChaosViolation } from "../violation.ts";
import type { AcknowledgedWrite, Change } from "../write-log.ts";
import type { Row, State } from "./chronicle.ts";
import { StreamError, type StreamOptions, serverStream } from "./server-stream.ts";
import type { Stage } from "./stage.ts";
import { LABELLED_VALUES } from "./values.ts";

const ALL_KEYS = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
/** DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED and UNAVAILABLE, after which a client tries again. */
const RETRYABLE: ReadonlySet<number> = new Set([4, 8, 14]);
const OUT_OF_RANGE = 11;
const SLOW_BYTES_PER_SECOND = 60_000;

/** How the owner of the cluster reads at the member of this place. */
export function at({ cluster }: Stage, place: number): StreamOptions {
  return { address: cluster.clientAddress(place) ?? "", token: cluster.token };
}

/** Reads all keys with RangeStream. @throws StreamError */
export async function readState(options: StreamOptions): Promise<State> {
  const request = etcdserverpb.RangeRequest.encode(ALL_KEYS).finish();
  const rows = new Map<string, Row>();
  let revision = 0;
  for await (const message of serverStream(
    { path: "/etcdserverpb.KV/RangeStream", request },
    options,
  )) {
    const { rangeResponse } = etcdserverpb.RangeStreamResponse.decode(message);
    revision = rangeResponse?.header?.revision ?? revision;
    for (const kv of rangeResponse?.kvs ?? []) {
      rows.set(keyOf(kv), { value: labelOf(kv), modRevision: kv.modRevision ?? 0 });
    }
  }
  return { revision, rows };
}

/** A watch was cancelled, because the revision that it needs next is compacted. */
export class CompactedError extends StreamError {
  constructor(revision: number) {
    super(OUT_OF_RANGE, `the history is compacted up to revision ${revision}`);
  }
}

/** Yields the changes of all keys, revision by revision, without an end. @throws StreamError */
export async function* watchAll(
  startRevision: number,
  options: StreamOptions,
): AsyncGenerator<AcknowledgedWrite, void, void> {
  const createRequest = { ...ALL_KEYS, startRevision };
  const request = etcdserverpb.WatchRequest.encode({ createRequest }).finish();
  const call = { path: "/etcdserverpb.Watch/Watch", request, staysOpen: true };
  for await (const message of serverStream(call, options)) {
    const { canceled, cancelReason, compactRevision, events } =
      etcdserverpb.WatchResponse.decode(message);
    if (compactRevision > 0) {
      throw new CompactedError(compactRevision);
    }
    if (canceled) {
      throw new ChaosViolation(`a watch was cancelled: ${cancelReason}`);
    }
    const revisions = new Map<number, Change[]>();
    for (const { type, kv } of events) {
      const revision = kv?.modRevision ?? 0;
      const changes = revisions.get(revision) ?? [];
      revisions.set(revision, changes);
      const isDeleted = type === mvccpb.Event.EventType.DELETE;
      changes.push({ key: keyOf(kv ?? {}), value: isDeleted ? null : labelOf(kv ?? {}) });
    }
    for (const [revision, changes] of revisions) {
      yield { revision, changes };
    }
  }
  throw new ChaosViolation("a member ended a watch without an error");
}

/**
 * Reads a snapshot to its end.
 *
 * @throws StreamError, or ConfigurationError if the member has sent a damaged snapshot.
 */
export async function readSnapshot(options: StreamOptions): Promise<void> {
  async function* blobs(): AsyncGenerator<Uint8Array, void, void> {
    const call = { path: "/etcdserverpb.Maintenance/Snapshot", request: new Uint8Array(0) };
    for await (const message of serverStream(call, options)) {
      yield etcdserverpb.SnapshotResponse.decode(message).blob;
    }
  }
  const { pieces } = await readSnapshotStream("a member's snapshot", blobs());
  while ((await pieces.next()).done !== true) {
    // Reading the pieces verifies the checksum.
  }
}

/**
 * Returns null if the stream ended with an error that a client retries, and counts the reason.
 *
 * @throws ChaosViolation for any other error of the stream.
 */
export async function unlessInterrupted<T>(
  stage: Stage,
  name: string,
  reading: Promise<T>,
): Promise<T | null> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof StreamError)) {
      throw error;
    }
    if (error.code !== null && !RETRYABLE.has(error.code) && !(error instanceof CompactedError)) {
      throw new ChaosViolation(
        `${name} ended with an error that is not retryable: ${error.message}`,
      );
    }
    stage.tally.optional(`${name} ended: ${error.message.replaceAll(/\d+/g, "N")}`).add();
    return null;
  }
}

function keyOf({ key }: mvccpb.KeyValue.$Properties): string {
  return Buffer.from(key ?? []).toString();
}

function labelOf({ value }: mvccpb.KeyValue.$Properties): string {
  return LABELLED_VALUES.textOf(value ?? new Uint8Array(0));
}

/** Waits as long as these bytes take on a slow connection, unless the signal is aborted. */
export async function trickle(bytes: number, signal: AbortSignal): Promise<void> {
  await pause((1000 * bytes) / SLOW_BYTES_PER_SECOND, signal);
}
