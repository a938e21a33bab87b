/** The wire format of a definition's calls and errors, as in docs/extending/clients.md. */
import type { Buffer } from "node:buffer";
import { findForbidden } from "../rows/allowed-values.ts";
import { withForbiddenValue } from "../rows/json-scan.ts";
import { encodeJson } from "../rows/json.ts";
import { findLostValue } from "../rows/lost-values.ts";

/** These names cannot be those of commands, because the client or JavaScript uses them. */
export const RESERVED_NAMES: ReadonlySet<string> = new Set([
  ..."query watch close then toJSON".split(" "),
  ...Object.getOwnPropertyNames(Object.prototype),
]);

const CODE = "[A-Z][A-Z0-9_]{0,63}";
const WHOLE_CODE = new RegExp(`^${CODE}$`);
const CODED_MESSAGE = new RegExp(`^\\[(${CODE})\\] (.*)$`, "s");
/** A module may import another copy of this package than the one that runs it. */
const BRAND: unique symbol = Symbol.for("raftcluster.ApplicationError");

/**
 * A refusal with one of your own error codes. A command or a query throws it, and the client throws
 * it again with the same code and message.
 */
export class ApplicationError<Code extends string = string> extends Error {
  override readonly name = "ApplicationError";
  /** The code consists of capital letters, digits and underscores, such as `NO_SUCH_GROUP`. */
  readonly code: Code;
  /** A refused command has no effect. `RaftClientError` has this property too. */
  readonly outcome = "notDone";

  constructor(code: Code, message: string, options?: ErrorOptions) {
    const isValid = typeof code === "string" && WHOLE_CODE.test(code);
    if (!isValid) {
      throw new Error(
        `the code of an ApplicationError must be 1 to 64 capital letters, digits and underscores, such as NO_SUCH_GROUP, found ${JSON.stringify(code)}`,
      );
    }
    super(message, options);
    this.code = code;
    Object.defineProperty(this, BRAND, { value: true });
  }
}

/** Puts the code of an ApplicationError into its message, which is all that a refusal carries. */
export function encodeError(error: unknown): unknown {
  return error instanceof Error && BRAND in error && "code" in error
    ? Object.assign(new Error(`[${String(error.code)}] ${error.message}`), { code: error.code })
    : error;
}

/** Returns true if a client would mistake the message of another error for one with a code. */
export function looksCoded(error: unknown, message: string): boolean {
  // The session layer's refusals have no trailer in a stream, so their texts count as codes too.
  const isCoded = CODED_MESSAGE.test(message) || /^(?:session|sequence) \d/.test(message);
  return isCoded && !(error instanceof Error && BRAND in error);
}

/** Returns the ApplicationError that a refusal's message stands for, or null. */
export function decodeError(error: Error): ApplicationError | null {
  const [, code, message = ""] = CODED_MESSAGE.exec(error.message) ?? [];
  return code === undefined ? null : new ApplicationError(code, message, { cause: error });
}

export type WireCall =
  | { readonly command: string; readonly input: unknown; readonly idempotencyKey?: unknown }
  | { readonly query: string; readonly input: unknown };

/**
 * Only the cluster knows whether it refuses the values that older releases have sent, such as an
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
