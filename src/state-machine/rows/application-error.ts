/** The application's own error codes, and how they travel in the message of a refusal. */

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
