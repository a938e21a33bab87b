import { Buffer } from "node:buffer";
import { raft } from "../gen/proto.js";
import { checkSafeInteger, EMPTY_BYTES, type MessageOf } from "../raft/index.ts";
import type { Hello } from "./hello.ts";
import { readMessage, type SizedMessage, writeMessage } from "./message-codec.ts";
import { malformed } from "./transport-error.ts";
import type { MemberVolume, PeerMessage } from "./types.ts";
import { PeerMessageReader } from "./peer-message-reader.ts";
import {
  bytesFieldBytes,
  FIXED32,
  integerFieldBytes,
  lengthFieldBytes,
  WireWriter,
} from "../utils/wire-writer.ts";

/**
 * A batch of Raft messages on a stream of raft.v1.Transport. Frames are encoded by hand, without
 * any object between a message and its bytes. Handshakes and responses are rare, and use the
 * generated protobuf code.
 */

export interface Frame {
  readonly number: number;
  readonly messages: readonly PeerMessage[];
  readonly tightVolumes: readonly MemberVolume[];
}

/** Field numbers of raft.v1.MessagesRequest and raft.v1.Frame. */
const REQUEST_FRAME = 2;
const FRAME_NUMBER = 1;
const FRAME_MESSAGES = 2;
const FRAME_TIGHT_VOLUMES = 3;

/**
 * A shared empty list, because almost every batch of Raft messages reports no nearly full volume.
 */
const NO_VOLUMES: readonly MemberVolume[] = [];

/** Encodes a MessagesRequest that holds a frame (a numbered batch of Raft messages). */
export function encodeFrame(frame: {
  readonly number: number;
  readonly messages: readonly SizedMessage[];
  readonly tightVolumes?: readonly MemberVolume[];
}): Uint8Array {
  const volumes = (frame.tightVolumes ?? NO_VOLUMES).map(encodeVolume);
  let bodyBytes = integerFieldBytes(frame.number);
  for (const { sizeBytes } of frame.messages) {
    bodyBytes += lengthFieldBytes(sizeBytes);
  }
  for (const volume of volumes) {
    bodyBytes += bytesFieldBytes(volume);
  }
  const writer = new WireWriter(lengthFieldBytes(bodyBytes));
  writer.lengthPrefix(REQUEST_FRAME, bodyBytes);
  writer.integerField(FRAME_NUMBER, frame.number);
  for (const message of frame.messages) {
    writer.lengthPrefix(FRAME_MESSAGES, message.sizeBytes);
    writeMessage(writer, message);
  }
  for (const volume of volumes) {
    writer.bytesField(FRAME_TIGHT_VOLUMES, volume);
  }
  return writer.finish();
}

/** @throws TransportError MALFORMED for anything except a frame with messages that peers send. */
export function decodeFrame(bytes: Uint8Array): Frame {
  const request = new PeerMessageReader(bytes);
  let frame: PeerMessageReader | null = null;
  for (let field = request.nextField(); field !== 0; field = request.nextField()) {
    if (field === REQUEST_FRAME) {
      frame = request.message("frame");
    } else {
      request.skip();
    }
  }
  if (frame === null) {
    throw malformed("request", "must hold a frame after the hello");
  }
  let number = 0;
  const messages: PeerMessage[] = [];
  let tightVolumes: MemberVolume[] | null = null;
  for (let field = frame.nextField(); field !== 0; field = frame.nextField()) {
    if (field === FRAME_NUMBER) {
      number = frame.integer("frame number");
    } else if (field === FRAME_MESSAGES) {
      const message = readMessage(frame.message("message"));
      if (message.type === "snapshot") {
        throw malformed("message of type snapshot", "must come on a stream of its own");
      }
      messages.push(message);
    } else if (field === FRAME_TIGHT_VOLUMES) {
      tightVolumes ??= [];
      tightVolumes.push(decodeVolume(frame.bytes("member's volume")));
    } else {
      frame.skip();
    }
  }
  return { number, messages, tightVolumes: tightVolumes ?? NO_VOLUMES };
}

function encodeVolume(volume: MemberVolume): Uint8Array {
  return raft.v1.MemberVolume.encode(volume).finish();
}

function decodeVolume(bytes: Uint8Array): MemberVolume {
  const volume = decode(raft.v1.MemberVolume, bytes);
  return {
    nodeId: integer(volume.nodeId, "volume's node id"),
    volumeBytes: integer(volume.volumeBytes, "volume's size"),
    freeBytes: integer(volume.freeBytes, "volume's free space"),
    marginBytes: integer(volume.marginBytes, "volume's margin"),
    isShort: volume.isShort ?? false,
    isSettling: volume.isSettling ?? false,
    lastIndex: integer(volume.lastIndex, "volume's last index"),
  };
}

export function encodeMessagesHello(hello: Hello): Uint8Array {
  return raft.v1.MessagesRequest.encode({ hello: toProto(hello) }).finish();
}

export function encodeSnapshotHello(hello: Hello): Uint8Array {
  return raft.v1.SendSnapshotRequest.encode({ hello: toProto(hello) }).finish();
}

/** @throws TransportError MALFORMED */
export function decodeMessagesHello(bytes: Uint8Array): Hello {
  return fromProto(decode(raft.v1.MessagesRequest, bytes).hello);
}

/** @throws TransportError MALFORMED */
export function decodeSnapshotHello(bytes: Uint8Array): Hello {
  return fromProto(decode(raft.v1.SendSnapshotRequest, bytes).hello);
}

/**
 * Encodes the response that both gRPC methods of the transport use: the number of the message batch
 * or snapshot chunk up to which everything has arrived. Only a stream of messages sets `serves`.
 */
export function encodeReceived(received: number, serves = false): Uint8Array {
  return raft.v1.MessagesResponse.encode(serves ? { received, serves } : { received }).finish();
}

/** @throws TransportError MALFORMED */
export function decodeReceived(bytes: Uint8Array): {
  readonly received: number;
  readonly serves: boolean;
} {
  const { received, serves } = decode(raft.v1.MessagesResponse, bytes);
  return { received: integer(received, "number of what was received"), serves };
}

/** Encodes the first response on a snapshot stream, which accepts the sender's handshake. */
export function encodeSnapshotAccepted(): Uint8Array {
  // Without this field, a sender of release 0.7.0 would compute a hash that nobody checks.
  return raft.v1.SendSnapshotResponse.encode({ hashIsOptional: true }).finish();
}

export type SnapshotPart =
  | {
      readonly kind: "message";
      readonly message: MessageOf<"snapshot">;
    }
  | {
      readonly kind: "chunk";
      readonly number: number;
      readonly data: Uint8Array;
      readonly crc32c: number;
    }
  | {
      readonly kind: "end";
      readonly chunks: number;
      readonly bytes: number;
    };

/** Field numbers of raft.v1.SendSnapshotRequest. */
const SNAPSHOT_MESSAGE = 2;
const SNAPSHOT_CHUNK = 3;
const SNAPSHOT_OMITS_HASH = 5;
/** These are the protobuf field numbers of the message `raft.v1.SnapshotChunk`. */
const CHUNK_NUMBER = 1;
const CHUNK_DATA = 2;
const CHUNK_CRC32C = 3;

export function encodeSnapshotMessage(message: SizedMessage): Uint8Array {
  const writer = new WireWriter(integerFieldBytes(1) + lengthFieldBytes(message.sizeBytes));
  // Without this field, a receiver of release 0.7.0 would demand a hash of all chunks.
  writer.integerField(SNAPSHOT_OMITS_HASH, 1);
  writer.lengthPrefix(SNAPSHOT_MESSAGE, message.sizeBytes);
  writeMessage(writer, message);
  return writer.finish();
}

/**
 * Encodes the request for one snapshot chunk. It is returned in pieces, so that the data is not
 * copied.
 */
export function encodeSnapshotChunk(chunk: {
  readonly number: number;
  readonly data: Uint8Array;
  readonly crc32c: number;
}): readonly Uint8Array[] {
  const { number, data } = chunk;
  const checksum = Buffer.of(CHUNK_CRC32C * 8 + FIXED32, 0, 0, 0, 0);
  checksum.writeUInt32LE(chunk.crc32c, 1);
  const bytes = integerFieldBytes(number) + lengthFieldBytes(data.length) + checksum.length;
  const head = new WireWriter(lengthFieldBytes(bytes) - data.length - checksum.length);
  head.lengthPrefix(SNAPSHOT_CHUNK, bytes);
  head.integerField(CHUNK_NUMBER, number);
  head.lengthPrefix(CHUNK_DATA, data.length);
  return [head.finish(), data, checksum];
}

export function encodeSnapshotEnd(end: {
  readonly chunks: number;
  readonly bytes: number;
}): Uint8Array {
  return raft.v1.SendSnapshotRequest.encode({ end }).finish();
}

/**
 * Decodes a request that follows the handshake on a snapshot stream.
 *
 * @throws TransportError MALFORMED
 */
export function decodeSnapshotPart(bytes: Uint8Array): SnapshotPart {
  const reader = new PeerMessageReader(bytes);
  for (let field = reader.nextField(); field !== 0; field = reader.nextField()) {
    if (field === SNAPSHOT_MESSAGE) {
      const message = readMessage(reader.message("snapshot's message"));
      if (message.type !== "snapshot") {
        throw malformed("snapshot's message", `must be of type snapshot, found ${message.type}`);
      }
      return { kind: "message", message };
    }
    reader.skip();
  }
  const { chunk, end } = decode(raft.v1.SendSnapshotRequest, bytes);
  if (chunk !== undefined && chunk !== null) {
    const number = integer(chunk.number, "chunk's number");
    return { kind: "chunk", number, data: view(chunk.data), crc32c: chunk.crc32c ?? 0 };
  }
  if (end !== undefined && end !== null) {
    return {
      kind: "end",
      chunks: integer(end.chunks, "snapshot's number of chunks"),
      bytes: integer(end.bytes, "snapshot's size"),
    };
  }
  throw malformed("snapshot stream", "must hold a message, a chunk or an end after the hello");
}

function toProto(hello: Hello): raft.v1.Hello.$Properties {
  return {
    clusterId: hello.clusterId,
    fromNodeId: hello.from.nodeId,
    fromStoreId: hello.from.storeId,
    fromAddress: hello.from.address,
    toNodeId: hello.toNodeId,
    toStoreId: hello.toStoreId,
    formatVersionMin: hello.versions.min,
    formatVersionMax: hello.versions.max,
    epoch: hello.epoch,
    runId: hello.runId ?? 0,
    fromName: hello.introduction?.name ?? "",
    fromClientAddress: hello.introduction?.clientAddress ?? "",
    rulesVersion: hello.rulesVersion ?? 0,
    clientAuthMode: hello.clientRules?.authMode ?? "",
    requiresClientTls: hello.clientRules?.requiresTls ?? false,
  };
}

function fromProto(hello: raft.v1.Hello.$Properties | null | undefined): Hello {
  if (hello === null || hello === undefined) {
    throw malformed("stream", "must begin with a hello");
  }
  return {
    clusterId: hello.clusterId ?? "",
    from: {
      nodeId: integer(hello.fromNodeId, "node id"),
      storeId: hello.fromStoreId ?? "",
      address: hello.fromAddress ?? "",
    },
    toNodeId: integer(hello.toNodeId, "node id"),
    toStoreId: hello.toStoreId ?? "",
    versions: { min: hello.formatVersionMin ?? 0, max: hello.formatVersionMax ?? 0 },
    epoch: integer(hello.epoch, "stream epoch"),
    ...(hello.runId ? { runId: integer(hello.runId, "run id") } : {}),
    ...introductionOf(hello),
    ...clientRulesOf(hello),
    ...(hello.rulesVersion ? { rulesVersion: hello.rulesVersion } : {}),
  };
}

function introductionOf(hello: raft.v1.Hello.$Properties): Pick<Hello, "introduction"> {
  const name = hello.fromName ?? "";
  const clientAddress = hello.fromClientAddress ?? "";
  return name === "" && clientAddress === "" ? {} : { introduction: { name, clientAddress } };
}

function clientRulesOf(hello: raft.v1.Hello.$Properties): Pick<Hello, "clientRules"> {
  const authMode = hello.clientAuthMode ?? "";
  const requiresTls = hello.requiresClientTls ?? false;
  return authMode === "" && !requiresTls ? {} : { clientRules: { authMode, requiresTls } };
}

function integer(value: number | null | undefined, field: string): number {
  try {
    return checkSafeInteger(value ?? 0, field);
  } catch (cause) {
    throw malformed(field, `is not a safe integer: ${String(value)}`, { cause });
  }
}

/** The same bytes as a plain Uint8Array instead of Node.js's Buffer. */
function view(bytes: Uint8Array | null | undefined): Uint8Array {
  return bytes === null || bytes === undefined
    ? EMPTY_BYTES
    : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function decode<T>(type: { decode(bytes: Uint8Array): T }, bytes: Uint8Array): T {
  try {
    return type.decode(bytes);
  } catch (cause) {
    throw malformed("message", "is not protobuf of its type", { cause });
  }
}
