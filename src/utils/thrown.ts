/** What was thrown, as an Error: a library or a user's code may throw anything. */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown), { cause: thrown });
}

/** The message of whatever was thrown. */
export function errorText(thrown: unknown): string {
  // If all addresses of a name fail, Node.js reports an AggregateError without a message.
  if (thrown instanceof AggregateError && thrown.message === "") {
    return thrown.errors.map(errorText).join("; ");
  }
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** The `code` of a system error, such as ENOENT; undefined for anything else. */
export function errorCode(thrown: unknown): unknown {
  return typeof thrown === "object" && thrown !== null && "code" in thrown
    ? thrown.code
    : undefined;
}

/** True if the error, or one that caused it, is a write that found no space on the disk. */
export function isDiskFull(error: unknown): boolean {
  const code = errorCode(error);
  return (
    code === "ENOSPC" ||
    code === "EDQUOT" ||
    (error instanceof Error && error.cause !== undefined && isDiskFull(error.cause))
  );
}
