import { Buffer } from "node:buffer";
import type { TracedCall } from "../../grpc/rpc.ts";
import type { TracedKeys } from "../../model/call-trace.ts";
import { bytesOnOneLine } from "../../utils/printable-bytes.ts";

const LOGGED_BYTES_MAX = 512;

export type LogFields = Readonly<Record<string, unknown>>;

/** Escapes a key or a name that a client has chosen, and shortens it if it is very long. */
export function loggedText(value: Uint8Array | string): string {
  const bytes = typeof value === "string" ? Buffer.from(value) : value;
  const text = bytesOnOneLine(bytes.subarray(0, LOGGED_BYTES_MAX));
  return bytes.length > LOGGED_BYTES_MAX ? `${text}…` : text;
}

export function keyFields({ key, rangeEnd }: TracedKeys): LogFields {
  const isRange = rangeEnd !== undefined && rangeEnd.length > 0;
  return { key: loggedText(key), ...(isRange ? { rangeEnd: loggedText(rangeEnd) } : {}) };
}

/** Says who made a call. `caller` is a field of its own, so that no user's name can imitate it. */
export function callerFields({ caller, identity, peer }: TracedCall): LogFields {
  const certificate = identity?.kind === "client" ? identity.name : null;
  return {
    caller: caller?.kind ?? "anonymous",
    ...(caller?.kind === "user" ? { user: loggedText(caller.name) } : {}),
    ...(certificate === null ? {} : { certificate: loggedText(certificate) }),
    client: peer,
  };
}
