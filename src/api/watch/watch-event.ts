import { etcdserverpb, mvccpb } from "../../gen/proto.js";
import { fromByteString } from "../../state-machine/bytes.ts";
import type { ChangeRecords, KeyChange } from "../../state-machine/kv/reading/changes.ts";
import { decodeRecord, toKvRecord } from "../../state-machine/kv/rows/stored-record.ts";
import { toKeyValue } from "../kv/range-response.ts";
import type { TenantTranslation } from "../tenants/key-translation.ts";

const { PUT, DELETE } = mvccpb.Event.EventType;
/**
 * The approximate heap memory of a watch event, not counting its key and its cached protobuf
 * encodings.
 */
const EVENT_OVERHEAD_BYTES = 300;
const NOTHING = new Uint8Array(0);

/**
 * Which protobuf encodings of an event its watches need: without the key's previous value
 * (`prev_kv`), with it, or both.
 */
export interface EventForms {
  /** True if some watch needs the event encoded without the key's previous value (`prev_kv`). */
  readonly plain: boolean;
  readonly withPrevious: boolean;
}

/**
 * A change to a key, with its cached encodings, which all watches share. The decoded records are
 * not kept.
 */
export class WatchEvent implements KeyChange {
  readonly revision: number;
  readonly sub: number;
  readonly kind: "put" | "delete";
  readonly key: string;
  #plain: Uint8Array | null = null;
  #withPrevious: Uint8Array | null = null;
  /** How many of the watches that were matched to this event have yet to read it. */
  #readers = 0;

  constructor({ revision, sub, kind, key }: KeyChange) {
    this.revision = revision;
    this.sub = sub;
    this.kind = kind;
    this.key = key;
  }

  expectReader(): void {
    this.#readers += 1;
  }

  /** Returns true if this was the last of the expected readers. */
  countReader(): boolean {
    this.#readers -= 1;
    return this.#readers === 0;
  }

  /**
   * Drops the encodings of a delivered event, so that they die as young objects. A watch that
   * resumes later reads the event from the store, and it then stays cached.
   */
  release(): void {
    this.#plain = null;
    this.#withPrevious = null;
  }

  /** The approximate memory that this event takes, including its encodings. */
  get bytes(): number {
    const shared = this.#plain === this.#withPrevious ? 0 : (this.#withPrevious?.length ?? 0);
    return EVENT_OVERHEAD_BYTES + this.key.length + (this.#plain?.length ?? 0) + shared;
  }

  /**
   * Returns an encoded WatchResponse with only this event, or null if `encode` must be called
   * first. The bytes are empty for a put that a deletion in the same transaction has undone, which
   * clients never see. Responses are built by concatenating these bytes, which protobuf decodes as
   * one message.
   */
  encoded({ withPrevious }: { readonly withPrevious: boolean }): Uint8Array | null {
    return withPrevious ? this.#withPrevious : this.#plain;
  }

  /**
   * Encodes and caches this watch event with the key's previous value, without it, or both, as
   * requested. `records` is null for a put that a deletion in the same transaction has undone,
   * which clients never see.
   */
  encode(records: ChangeRecords | null, { plain, withPrevious }: EventForms): void {
    if (records === null) {
      this.#plain = NOTHING;
      this.#withPrevious = NOTHING;
    } else if (records.previous === null) {
      this.#plain ??= encodeEvent(this, records);
      this.#withPrevious = this.#plain;
    } else {
      if (plain) {
        this.#plain ??= encodeEvent(this, { ...records, previous: null });
      }
      if (withPrevious) {
        this.#withPrevious ??= encodeEvent(this, records);
      }
    }
  }
}

/** Returns a copy of an encoded watch event without the key's previous value (`prev_kv`). */
export function withoutPrevious(encoded: Uint8Array): Uint8Array {
  const { events } = etcdserverpb.WatchResponse.decode(encoded);
  return etcdserverpb.WatchResponse.encode({
    events: events.map((event) => ({ ...event, prevKv: null })),
  }).finish();
}

/** Returns a copy of an encoded event with the keys and lease ids as the tenant sees them. */
export function shownIn(translation: TenantTranslation, encoded: Uint8Array): Uint8Array {
  const events = etcdserverpb.WatchResponse.decode(encoded).events.map(
    ({ kv, prevKv, ...event }) => ({
      ...event,
      kv: kv ? translation.shownMessage(kv) : null,
      prevKv: prevKv ? translation.shownMessage(prevKv) : null,
    }),
  );
  return etcdserverpb.WatchResponse.encode({ events }).finish();
}

function encodeEvent(
  { key: keyString, revision }: KeyChange,
  { record, previous }: ChangeRecords,
): Uint8Array {
  const key = fromByteString(keyString);
  const toMessage = (stored: Uint8Array): mvccpb.KeyValue.$Shape =>
    toKeyValue(toKvRecord(key, decodeRecord(stored)));
  const event = {
    type: record === null ? DELETE : PUT,
    kv: record === null ? { key, modRevision: revision } : toMessage(record),
    ...(previous === null ? {} : { prevKv: toMessage(previous) }),
  };
  const encoded = etcdserverpb.WatchResponse.encode({ events: [event] }).finish();
  // A small Buffer is part of a pool, all of which would stay in memory while the event is cached.
  return encoded.length < encoded.buffer.byteLength ? new Uint8Array(encoded) : encoded;
}
