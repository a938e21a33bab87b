import { Buffer } from "node:buffer";
import { assertNever } from "../../utils/assert.ts";
import type { FieldType, MessageType } from "./message-types.ts";
import { ResponseReader, type WireValue } from "./response-reader.ts";
import { VARINT } from "../../utils/wire-writer.ts";

/**
 * JSON output is emitted in pieces of about this length, so that the text of a large response is
 * never in memory as a whole.
 */
export const PIECE_CHARACTERS: number = 32 * 1024;

/**
 * Converts a protobuf message that one of our services has encoded to JSON, as etcd writes it:
 * field names as in the .proto files, 64-bit integers as strings, bytes as base64, and default
 * values omitted. The text is yielded in pieces, which are split only between top-level fields or
 * the elements of a top-level list.
 */
export function* jsonFromMessage(type: MessageType, bytes: Uint8Array): Iterable<string> {
  const members = new Members(type, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  let piece = "{";
  for (let part = members.next(); part !== null; part = members.next()) {
    piece += part;
    if (piece.length >= PIECE_CHARACTERS) {
      yield piece;
      piece = "";
    }
  }
  yield `${piece}}`;
}

function textOfMessage(type: MessageType, bytes: Buffer): string {
  const members = new Members(type, bytes);
  let text = "{";
  for (let part = members.next(); part !== null; part = members.next()) {
    text += part;
  }
  return `${text}}`;
}

/**
 * Produces the members of a JSON object, with their separators, from an encoded protobuf message.
 * Our encoders write the elements of a repeated field consecutively, so the JSON can be written in
 * a single pass.
 */
class Members {
  readonly #type: MessageType;
  readonly #reader: ResponseReader;
  readonly #written: FieldType[] = [];
  /** The repeated field whose JSON array is still open, or null. */
  #list: FieldType | null = null;

  constructor(type: MessageType, bytes: Buffer) {
    this.#type = type;
    this.#reader = new ResponseReader(bytes);
  }

  /** Returns the next part of the JSON text, or null after the last part. */
  next(): string | null {
    while (!this.#reader.isAtEnd) {
      const tag = Number(this.#reader.varint());
      const field = this.#type.fieldsById.get(Math.floor(tag / 8));
      if (field === undefined) {
        throw new TypeError(`an answer has the tag ${tag}, which src/proto does not have`);
      }
      const elements = elementsOf(field, this.#reader.value(tag % 8));
      if (elements !== null) {
        return field === this.#list ? `,${elements}` : this.#begin(field) + elements;
      }
    }
    return this.#endList();
  }

  #begin(field: FieldType): string {
    if (this.#written.includes(field)) {
      throw new TypeError(`an answer has ${field.name} in two places`);
    }
    const before = `${this.#endList() ?? ""}${this.#written.length === 0 ? "" : ","}`;
    this.#written.push(field);
    this.#list = field.isRepeated ? field : null;
    return `${before}"${field.name}":${field.isRepeated ? "[" : ""}`;
  }

  #endList(): string | null {
    const end = this.#list === null ? null : "]";
    this.#list = null;
    return end;
  }
}

/**
 * Returns the JSON for one encoded value of a field. Returns null if there is nothing to write: for
 * a default value, or for an empty packed list.
 */
function elementsOf(field: FieldType, value: WireValue): string | null {
  if (!field.isRepeated) {
    const isDefault =
      field.kind !== "message" &&
      field.oneof === null &&
      (typeof value === "object" ? value.length === 0 : Number(value) === 0);
    return isDefault ? null : textOf(field, value);
  }
  const isPacked = field.kind === "integer" || field.kind === "enum" || field.kind === "bool";
  if (!isPacked || !(typeof value === "object")) {
    return textOf(field, value);
  }
  const reader = new ResponseReader(value);
  const elements: string[] = [];
  while (!reader.isAtEnd) {
    elements.push(textOf(field, reader.value(VARINT)));
  }
  return elements.length === 0 ? null : elements.join(",");
}

function textOf(field: FieldType, value: WireValue): string {
  if (typeof value === "object") {
    switch (field.kind) {
      case "message":
        return textOfMessage(field.type(), value);
      case "bytes":
        return `"${value.toString("base64")}"`;
      case "string":
        return JSON.stringify(value.toString("utf8"));
      default:
        throw new TypeError(`an answer has bytes in ${field.name}`);
    }
  }
  switch (field.kind) {
    case "bool":
      return String(value !== 0);
    case "enum": {
      const number = Number(BigInt.asIntN(32, BigInt(value)));
      const name = [...field.values].find(([, known]) => known === number)?.[0];
      return name === undefined ? String(number) : `"${name}"`;
    }
    case "integer": {
      const { bits, isSigned } = field;
      const integer = typeof value === "number" || !isSigned ? value : BigInt.asIntN(bits, value);
      return bits === 64 ? `"${integer}"` : String(integer);
    }
    case "message":
    case "bytes":
    case "string":
      throw new TypeError(`an answer has an integer in ${field.name}`);
    default:
      return assertNever(field);
  }
}
