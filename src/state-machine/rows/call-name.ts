const NAME_CHARACTERS_SHOWN = 64;

/**
 * Returns a name for messages, such as "the query holder". A module without a definition may give
 * its calls no names, so they are only "the query".
 */
export function callName(kind: "command" | "query" | "timer", call: unknown): string {
  const name: unknown = typeof call === "object" && call !== null ? Reflect.get(call, kind) : null;
  return typeof name === "string"
    ? `the ${kind} ${name.slice(0, NAME_CHARACTERS_SHOWN)}`
    : `the ${kind}`;
}
