import { etcdserverpb } from "../../gen/proto.js";
import { int64FieldBytes, integerFieldBytes, WireWriter } from "../../utils/wire-writer.ts";

const { WatchResponse } = etcdserverpb;

/** The numbers of fields in etcd's WatchResponse. */
const WATCH_ID = 2;
const FRAGMENT = 7;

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
      : this.events(id, { events: [], revision, isFragment: false });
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
  ): Uint8Array {
    const { events, revision, isFragment } = message;
    const header = this.#encodedHeader(revision);
    const headBytes = header.length + int64FieldBytes(id) + integerFieldBytes(Number(isFragment));
    const writer = new WireWriter(events.reduce((bytes, event) => bytes + event.length, headBytes));
    writer.encoded(header);
    writer.int64Field(WATCH_ID, id);
    writer.booleanField(FRAGMENT, isFragment);
    for (const event of events) {
      writer.encoded(event);
    }
    return writer.finish();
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
