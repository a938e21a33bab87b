import { Buffer } from "node:buffer";
import { FIELDS_MAX, tooManyFields } from "../../grpc/field-limit.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { assertNever } from "../../utils/assert.ts";
import { type Int64, int64Bytes, varintBytes, writeInt64, writeVarint } from "../../utils/bytes.ts";
import { errorText } from "../../utils/thrown.ts";
import { LENGTH_DELIMITED, VARINT } from "../../utils/wire-writer.ts";
import type { FieldType, MessageType } from "./message-types.ts";

/**
 * The deepest allowed nesting of messages, such as transactions in transactions. Protobuf's own
 * decoders have the same limit.
 */
const DEPTH_MAX = 100;
/**
 * The deepest allowed nesting of JSON objects and arrays. A message in an array takes two levels.
 */
const JSON_DEPTH_MAX: number = 4 * DEPTH_MAX;
const [QUOTE, COMMA, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('",[]{}');
/** How many characters of an invalid value an error message quotes. */
const SHOWN_CHARACTERS = 40;

/**
 * Converts a JSON text to an encoded protobuf message. It accepts what protobuf's JSON format
 * allows: both spellings of a field name, numbers as strings, and both base64 alphabets. The
 * conversion in protobufjs is not used because it lacks our limit on the number of fields, and
 * keeps an integer above 2^53 exact only if it is quoted. Some clients send such lease ids without
 * quotes.
 *
 * @throws RpcError INVALID_ARGUMENT that names the field.
 */
export function messageFromJson(type: MessageType, text: string): Uint8Array {
  const value = parseJson(text);
  return encodeMessage(type, value, { path: "", depth: 0 });
}

/**
 * The location of a value in a JSON request: its field path, for error messages, and its nesting
 * depth.
 */
interface JsonPosition {
  readonly path: string;
  readonly depth: number;
}

/** @throws RpcError INVALID_ARGUMENT. */
function parseJson(text: string): unknown {
  // An empty body stands for an empty message.
  if (text.trim() === "") {
    return {};
  }
  checkValues(text);
  try {
    return JSON.parse(/\d{16}/.test(text) ? quoteLongIntegers(text) : text);
  } catch (error) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `the body is not one JSON document: ${errorText(error)}`,
      { cause: error },
    );
  }
}

/**
 * Limits the number and nesting of JSON values before parsing, because a parsed empty object takes
 * 50 times the memory of its text.
 *
 * @throws RpcError INVALID_ARGUMENT.
 */
function checkValues(text: string): void {
  let values = 0;
  let depth = 0;
  for (let at = 0; at < text.length; at += 1) {
    switch (text.charCodeAt(at)) {
      case QUOTE:
        at = endOfText(text, at) - 1;
        break;
      case OPEN_LIST:
      case OPEN_OBJECT:
        values += 1;
        depth += 1;
        break;
      case CLOSE_LIST:
      case CLOSE_OBJECT:
        depth -= 1;
        break;
      case COMMA:
        values += 1;
        break;
      default:
    }
    if (values > FIELDS_MAX) {
      throw tooManyFields();
    }
    if (depth > JSON_DEPTH_MAX) {
      throw nestedTooDeep();
    }
  }
}

function nestedTooDeep(): RpcError {
  return new RpcError(
    RPC_CODE.INVALID_ARGUMENT,
    `the request has messages nested more than ${DEPTH_MAX} deep`,
  );
}

/**
 * Puts quotes around long integers in a JSON text, because JSON.parse would round integers above
 * 2^53 and some clients send lease ids as numbers. In protobuf's JSON format, a quoted integer
 * means the same.
 */
function quoteLongIntegers(text: string): string {
  const parts: string[] = [];
  let at = 0;
  while (at < text.length) {
    const opens = text.indexOf('"', at);
    const between = text.slice(at, opens < 0 ? text.length : opens);
    parts.push(between.replaceAll(/-?\b\d{16,}\b(?![.eE])/g, '"$&"'));
    if (opens < 0) {
      break;
    }
    at = endOfText(text, opens);
    parts.push(text.slice(opens, at));
  }
  return parts.join("");
}

/** Returns the index after the closing quote of the JSON string that begins at index `from`. */
function endOfText(text: string, from: number): number {
  for (let at = from + 1; ; at += 1) {
    at = text.indexOf('"', at);
    if (at < 0) {
      return text.length;
    }
    let escapes = 0;
    while (text[at - 1 - escapes] === "\\") {
      escapes += 1;
    }
    if (escapes % 2 === 0) {
      return at + 1;
    }
  }
}

function encodeMessage(type: MessageType, value: unknown, position: JsonPosition): Uint8Array {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw wrong(position.path, "a JSON object", value);
  }
  if (position.depth > DEPTH_MAX) {
    throw nestedTooDeep();
  }
  // Unknown JSON fields are normally refused, to catch misspelled names. A message type without
  // fields has no name to misspell, so it accepts any JSON object.
  if (type.fieldsById.size === 0) {
    return new Uint8Array(0);
  }
  const parts: Uint8Array[] = [];
  const seen = new Set<string>();
  for (const [name, content] of Object.entries(value)) {
    const path = position.path === "" ? name : `${position.path}.${name}`;
    const field = type.fieldsByName.get(name);
    if (field === undefined) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `unknown field ${shorten(path)}: there are ${[...type.fieldsById.values()].map((known) => known.name).join(", ")}`,
      );
    }
    if (content !== null) {
      claim(field, { seen, path });
      encodeField(field, content, { parts, position: { path, depth: position.depth } });
    }
  }
  return Buffer.concat(parts);
}

/**
 * Records that a field is present in a JSON object.
 *
 * @throws RpcError if this field, or another field of the same oneof, has already appeared.
 */
function claim(
  field: FieldType,
  { seen, path }: { readonly seen: Set<string>; readonly path: string },
): void {
  const key = field.oneof ?? field.name;
  if (seen.has(key)) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      field.oneof === null
        ? `${path} occurs twice: use only one spelling of a field, such as range_end or rangeEnd`
        : `${path} cannot be set together with another field of ${field.oneof}`,
    );
  }
  seen.add(key);
}

function encodeField(
  field: FieldType,
  content: unknown,
  { parts, position }: { readonly parts: Uint8Array[]; readonly position: JsonPosition },
): void {
  if (!field.isRepeated) {
    parts.push(...encodeElement(field, content, position));
    return;
  }
  if (!Array.isArray(content)) {
    throw wrong(position.path, "a list", content);
  }
  for (const [at, element] of content.entries()) {
    parts.push(...encodeElement(field, element, { ...position, path: `${position.path}[${at}]` }));
  }
}

/** Encodes one value of a field as its protobuf tag followed by its payload. */
function encodeElement(
  field: FieldType,
  value: unknown,
  position: JsonPosition,
): readonly Uint8Array[] {
  const tagged = (integer: Int64): readonly Uint8Array[] => [
    varints(field.id * 8 + VARINT, integer),
  ];
  const measured = (bytes: Uint8Array): readonly Uint8Array[] => [
    varints(field.id * 8 + LENGTH_DELIMITED, bytes.length),
    bytes,
  ];
  switch (field.kind) {
    case "message":
      return measured(
        encodeMessage(field.type(), value, { ...position, depth: position.depth + 1 }),
      );
    case "bytes":
      return measured(readBytes(value, position.path));
    case "string":
      if (typeof value !== "string") {
        throw wrong(position.path, "a text", value);
      }
      return measured(Buffer.from(value));
    case "bool":
      if (typeof value !== "boolean") {
        throw wrong(position.path, "true or false", value);
      }
      return tagged(value ? 1 : 0);
    case "enum":
      return tagged(readEnum(field.values, value, position.path));
    case "integer":
      return tagged(readInteger(field, value, position.path));
    default:
      return assertNever(field);
  }
}

/**
 * Decodes base64. Like etcd, it accepts the standard and the URL-safe alphabet, with or without `=`
 * padding.
 */
function readBytes(value: unknown, path: string): Uint8Array {
  const isBase64 =
    typeof value === "string" &&
    (/^[A-Za-z0-9+/]*={0,2}$/.test(value) || /^[A-Za-z0-9_-]*={0,2}$/.test(value));
  const digits = isBase64 ? value.replace(/=+$/, "") : "";
  if (!isBase64 || digits.length % 4 === 1) {
    throw wrong(path, "a string in base64", value);
  }
  return Buffer.from(digits, "base64");
}

function readEnum(values: ReadonlyMap<string, number>, value: unknown, path: string): number {
  const number = typeof value === "string" ? values.get(value) : value;
  if (typeof number !== "number" || !Number.isInteger(number) || Math.abs(number) >= 2 ** 31) {
    throw wrong(path, `one of ${[...values.keys()].join(", ")}`, value);
  }
  return number;
}

function readInteger(
  { bits, isSigned }: { readonly bits: 32 | 64; readonly isSigned: boolean },
  value: unknown,
  path: string,
): bigint {
  const isExact =
    (typeof value === "number" && Number.isSafeInteger(value)) ||
    (typeof value === "string" && /^-?\d{1,20}$/.test(value));
  const integer = isExact ? BigInt(value) : null;
  const min = isSigned ? -(2n ** BigInt(bits - 1)) : 0n;
  const max = isSigned ? 2n ** BigInt(bits - 1) - 1n : 2n ** BigInt(bits) - 1n;
  if (integer === null || integer < min || integer > max) {
    throw wrong(path, `an integer from ${min} to ${max}`, value);
  }
  return integer;
}

/** Encodes a protobuf tag, followed by an integer value or a length. */
function varints(tag: number, integer: Int64): Uint8Array {
  const bytes = Buffer.allocUnsafe(varintBytes(tag) + int64Bytes(integer));
  writeInt64(bytes, writeVarint(bytes, 0, tag), integer);
  return bytes;
}

function wrong(path: string, expected: string, found: unknown): RpcError {
  return new RpcError(
    RPC_CODE.INVALID_ARGUMENT,
    `${path === "" ? "the body" : shorten(path)} must be ${expected}, found ${shorten(JSON.stringify(found))}`,
  );
}

function shorten(text: string): string {
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}...` : text;
}
