/** The status codes of gRPC, as defined by google.rpc.Code. */
export const RPC_CODE = {
  OK: 0,
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16,
} as const;

export type RpcCodeName = keyof typeof RPC_CODE;
export type RpcCode = (typeof RPC_CODE)[RpcCodeName];

const NAMES: ReadonlyMap<number, RpcCodeName> = new Map(
  Object.keys(RPC_CODE)
    .filter(isCodeName)
    .map((name) => [RPC_CODE[name], name]),
);

function isCodeName(name: string): name is RpcCodeName {
  return name in RPC_CODE;
}

const CODES: readonly RpcCode[] = Object.values(RPC_CODE);

/** Returns the value as a gRPC status code, or null if it is not one. */
export function rpcCodeOf(value: unknown): RpcCode | null {
  return CODES.find((code) => code === value) ?? null;
}

/** Returns the name of a status code, such as NOT_FOUND, for messages, metrics and logs. */
export function rpcCodeName(code: number): RpcCodeName {
  return NAMES.get(code) ?? "UNKNOWN";
}

/**
 * The failure of a call, as its client sees it. It has no stack trace, because collecting one takes
 * longer than a whole call, and many clients end a stream by cancelling it. If a bug caused the
 * failure, that error is the `cause`, and has its own stack trace.
 */
export class RpcError extends Error {
  override readonly name = "RpcError";
  readonly code: RpcCode;
  /** Trailing metadata, for programs to read. */
  readonly trailers: Readonly<Record<string, string>>;
  /** True if the call may have written something, so that its status must not deny that. */
  readonly mayHaveWritten: boolean;

  constructor(
    code: RpcCode,
    message: string,
    options?: ErrorOptions & {
      readonly trailers?: Readonly<Record<string, string>>;
      readonly mayHaveWritten?: boolean;
    },
  ) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message, options);
    Error.stackTraceLimit = stackTraceLimit;
    this.code = code;
    this.trailers = options?.trailers ?? {};
    this.mayHaveWritten = options?.mayHaveWritten === true;
  }
}

/**
 * Converts any error to an RpcError. Other errors are bugs, so the client only gets INTERNAL and a
 * pointer to the node's log.
 */
export function toInternalError(error: unknown): RpcError {
  return error instanceof RpcError
    ? error
    : new RpcError(RPC_CODE.INTERNAL, "the node failed at this request; its log says why", {
        cause: error,
      });
}

/** Returns true if the error is an `RpcError` with exactly this message. */
export function isRefusal(error: unknown, message: string): boolean {
  return error instanceof RpcError && error.message === message;
}
