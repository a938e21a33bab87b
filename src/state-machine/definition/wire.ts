/** The wire format of a definition's calls and errors, as in docs/extending/clients.md. */
import type { Buffer } from "node:buffer";
import { findForbidden } from "../rows/allowed-values.ts";
import { withForbiddenValue } from "../rows/json-scan.ts";
import { encodeJson } from "../rows/json.ts";
import { findLostValue } from "../rows/lost-values.ts";

export { ApplicationError, decodeError } from "../rows/application-error.ts";

/** These names cannot be those of commands, because the client or JavaScript uses them. */
export const RESERVED_NAMES: ReadonlySet<string> = new Set([
  ..."query watch close then toJSON".split(" "),
  ...Object.getOwnPropertyNames(Object.prototype),
]);

export type WireCall =
  | { readonly command: string; readonly input: unknown; readonly idempotencyKey?: unknown }
  | { readonly query: string; readonly input: unknown };

/**
 * Only the cluster knows whether it refuses the values that format version 17 allows, such as an
 * `Error` or bytes. So the call says that it had one.
 *
 * @throws TypeError if the input has a value that no release has sent, such as a `Map`.
 */
export function encodeCall(call: WireCall): Buffer {
  const found = findForbidden(call, { bytesMax: Infinity, isPassive: false });
  const forbidden = found?.kind === "forbidden" ? found.sentence : null;
  let encoded: Buffer;
  try {
    encoded = encodeJson(call);
  } catch (error) {
    throw forbidden === null ? error : new TypeError(forbidden, { cause: error });
  }
  const lost = findLostValue(call, encoded);
  if (lost !== null) {
    throw new TypeError(lost);
  }
  const kind = "command" in call ? "command" : "query";
  return forbidden === null ? encoded : withForbiddenValue(encoded, kind, forbidden);
}

/** Returns a property of a decoded call, or undefined if the call is not an object. */
export function fieldOf(call: unknown, name: string): unknown {
  return typeof call === "object" && call !== null ? Reflect.get(call, name) : undefined;
}
