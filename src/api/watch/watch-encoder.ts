import { etcdserverpb } from "../../gen/proto.js";
import type { PiecedResponse } from "../../grpc/rpc.ts";
import { int64FieldBytes, integerFieldBytes, WireWriter } from "../../utils/wire-writer.ts";

const { WatchResponse } = etcdserverpb;

/** The numbers of fields in etcd's WatchResponse. */
const WATCH_ID = 2;
const FRAGMENT = 7;

/**
 * Encoded events of at least this average size are sent without being copied into their response.
 * With many watchers, large copies would pile up faster than the garbage collector frees them.
 */
const PIECE_BYTES_MIN = 64 * 1024;

type Header = etcdserverpb.ResponseHeader.$Shape;

/** Encodes the responses of all watch streams of a node. */
export class WatchEncoder {
  readonly #header: (revision: number) => Header;
  #last: { readonly header: Header; readonly bytes: Uint8Array } | null = null;

  constructor(header: (revision: number) => Header) {
    this.#header = header;
  }

  /** Encodes a response that says that a watch was created or cancelled. */
  answer(response: etcdserverpb.WatchResponse.$Shape, revision: number): Uint8Array {
    return WatchResponse.encode({ header: this.#header(revision), ...response }).finish();
  }

  /** Encodes a progress notification. Other streams may get the same bytes. */
  progress(id: number, revision: number): Uint8Array {
    // Protobuf leaves out the id 0, which the first watch of most streams has.
    return id === 0
      ? this.#encodedHeader(revision)
      : this.#begin(id, { revision, isFragment: false }, 0).finish();
  }

  /** Encodes a response by hand, because one put may be sent to very many watches. */
  events(
    id: number,
    message: {
      /** The events, encoded as WatchResponses that hold nothing else. */
      readonly events: readonly Uint8Array[];
      readonly revision: number;
      readonly isFragment: boolean;
    },
  ): Uint8Array | PiecedResponse {
    const { events } = message;
    const bytes = events.reduce((sum, event) => sum + event.length, 0);
    if (bytes > PIECE_BYTES_MIN * events.length) {
      const head = this.#begin(id, message, 0).finish();
      return { byteLength: head.length + bytes, pieces: [head, ...events] };
    }
    const writer = this.#begin(id, message, bytes);
    for (const event of events) {
      writer.encoded(event);
    }
    return writer.finish();
  }

  /** Writes the fields that precede the events, and leaves room for `eventBytes` after them. */
  #begin(
    id: number,
    { revision, isFragment }: { readonly revision: number; readonly isFragment: boolean },
    eventBytes: number,
  ): WireWriter {
    const header = this.#encodedHeader(revision);
    const headBytes = header.length + int64FieldBytes(id) + integerFieldBytes(Number(isFragment));
    const writer = new WireWriter(headBytes + eventBytes);
    writer.encoded(header);
    writer.int64Field(WATCH_ID, id);
    writer.booleanField(FRAGMENT, isFragment);
    return writer;
  }

  /**
   * Encodes a WatchResponse that holds only the header. The result is cached, because the next
   * watches usually need the same header.
   */
  #encodedHeader(revision: number): Uint8Array {
    const header = this.#header(revision);
    if (
      this.#last?.header.revision !== revision ||
      this.#last.header.raftTerm !== header.raftTerm
    ) {
      this.#last = { header, bytes: WatchResponse.encode({ header }).finish() };
    }
    return this.#last.bytes;
  }
}
