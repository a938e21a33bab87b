/**
 * A broken invariant is a bug in this process, not an operating error, so the process must stop.
 */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/** A value for the message of a broken invariant. */
export type Fact = number | string | null | undefined;

/**
 * Checks an invariant of this process. Each `{}` in `message` is replaced by the next value in
 * `facts`, but only on failure: where a check runs for every log entry, building the message would
 * cost more than the work that it guards. So a template string with values does not compile here.
 *
 * @throws InvariantError if the invariant is broken. Only the programs in `cli/` catch it, to log
 * it and exit.
 */
export function assert<Message extends string>(
  condition: boolean,
  message: string extends Message ? never : Message,
  ...facts: readonly Fact[]
): asserts condition {
  if (!condition) {
    throw new InvariantError(fillIn(message, facts));
  }
}

function fillIn(message: string, facts: readonly Fact[]): string {
  const [first = "", ...rest] = message.split("{}");
  return rest.reduce((text, part, at) => `${text}${facts[at] ?? "none"}${part}`, first);
}

/** Does not compile if a union gets a new member that the caller does not handle. */
export function assertNever(value: never): never {
  throw new InvariantError(`unreachable: ${JSON.stringify(value)}`);
}
