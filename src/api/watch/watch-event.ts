import { etcdserverpb, mvccpb } from "../../gen/proto.js";
import { fromByteString } from "../../state-machine/bytes.ts";
import type { ChangeRecords, KeyChange } from "../../state-machine/kv/reading/changes.ts";
import { decodeHead, decodeRecord, toKvRecord } from "../../state-machine/kv/rows/stored-record.ts";
import { toKeyValue } from "../kv/range-response.ts";
import type { TenantKeySpace } from "../tenants/key-space.ts";

const { PUT, DELETE } = mvccpb.Event.EventType;
/** Approximate heap memory of an event besides its key and its encoded forms. */
const EVENT_OVERHEAD_BYTES = 300;
const NOTHING = new Uint8Array(0);

/** The forms of an event that are wanted. */
export interface EventForms {
  /** Without the previous record. */
  readonly plain: boolean;
  readonly withPrevious: boolean;
}

/**
 * A change with its encoded forms, which all watches share that want the same. The records
 * themselves are not kept.
 */
export class WatchEvent implements KeyChange {
  readonly revision: number;
  readonly sub: number;
  readonly kind: "put" | "delete";
  readonly key: string;
  /** Of the record that a deletion has removed; 0 until it is encoded. */
  #removedRevision = 0;
  #plain: Uint8Array | null = null;
  #withPrevious: Uint8Array | null = null;

  constructor({ revision, sub, kind, key }: KeyChange) {
    this.revision = revision;
    this.sub = sub;
    this.kind = kind;
    this.key = key;
  }

  /** Approximate memory. */
  get bytes(): number {
    const shared = this.#plain === this.#withPrevious ? 0 : (this.#withPrevious?.length ?? 0);
    return EVENT_OVERHEAD_BYTES + this.key.length + (this.#plain?.length ?? 0) + shared;
  }

  /**
   * True if its client loses nothing by taking it for one of the revision before, see `backdate`:
   * it is a deletion, and the key did not change in that revision.
   */
  get canBeBackdated(): boolean {
    return this.kind === "delete" && this.#removedRevision < this.revision - 1;
  }

  /**
   * A WatchResponse with only this event; empty if the event never became visible. Concatenated
   * protobuf messages are one message, so responses are put together from these bytes. Null if it
   * must be encoded first.
   */
  encoded({ withPrevious }: { readonly withPrevious: boolean }): Uint8Array | null {
    return withPrevious ? this.#withPrevious : this.#plain;
  }

  /** `records`: null if the event never became visible. */
  encode(records: ChangeRecords | null, { plain, withPrevious }: EventForms): void {
    if (this.kind === "delete" && records !== null && records.previous !== null) {
      this.#removedRevision = decodeHead(records.previous).modRevision;
    }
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

/** The same encoded event, as one of the revision before. */
export function backdate(encoded: Uint8Array): Uint8Array {
  const { events } = etcdserverpb.WatchResponse.decode(encoded);
  const earlier = events.map(({ kv, ...event }) => ({
    ...event,
    kv: { ...kv, modRevision: (kv?.modRevision ?? 1) - 1 },
  }));
  return etcdserverpb.WatchResponse.encode({ events: earlier }).finish();
}

/** The same encoded event without its previous record. */
export function withoutPrevious(encoded: Uint8Array): Uint8Array {
  const { events } = etcdserverpb.WatchResponse.decode(encoded);
  return etcdserverpb.WatchResponse.encode({
    events: events.map((event) => ({ ...event, prevKv: null })),
  }).finish();
}

/** The same encoded event as a tenant sees it. */
export function shownIn(space: TenantKeySpace, encoded: Uint8Array): Uint8Array {
  const events = etcdserverpb.WatchResponse.decode(encoded).events.map(
    ({ kv, prevKv, ...event }) => ({
      ...event,
      kv: kv ? space.shownMessage(kv) : null,
      prevKv: prevKv ? space.shownMessage(prevKv) : null,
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
  // A copy: the encoder's bytes are a view of a larger buffer, which the event would keep alive.
  return new Uint8Array(etcdserverpb.WatchResponse.encode({ events: [event] }).finish());
}
