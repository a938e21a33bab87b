import { Buffer } from "node:buffer";
import protobuf from "protobufjs/minimal.js";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

/**
 * The most protobuf fields in one request, including those of nested messages. The largest
 * transaction has 10,000 puts with up to 6 fields each. Without a limit, 2 MB of empty messages
 * would block the event loop for more than a second and take 100 times their size in memory.
 */
export const FIELDS_MAX = 60_000;
/** The smallest protobuf field has one byte for its tag, and one for its value or length. */
const FIELD_BYTES_MIN = 2;

export function tooManyFields(): RpcError {
  return new RpcError(
    RPC_CODE.INVALID_ARGUMENT,
    `a request may have ${FIELDS_MAX} fields, with those of all its operations; this one has more`,
  );
}

class CountingReader extends protobuf.BufferReader {
  #fields = 0;

  override tag(): number {
    this.#fields += 1;
    if (this.#fields > FIELDS_MAX) {
      throw tooManyFields();
    }
    return super.tag();
  }
}

/**
 * Wraps a request in a reader that makes the generated protobuf decoder throw if the request has
 * more than FIELDS_MAX fields. A small request is returned unchanged, because it cannot reach that
 * limit.
 */
export function limitFields(bytes: Uint8Array): Uint8Array | protobuf.Reader {
  return bytes.length <= FIELDS_MAX * FIELD_BYTES_MIN
    ? bytes
    : new CountingReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
}
