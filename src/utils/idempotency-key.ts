/** Returns the idempotency key that the text of an `Idempotency-Key` header stands for. */
export function keyInHeader(text: string): string {
  // Proxies and `fetch` join the values of a repeated header with commas.
  const [first = "", ...others] = text.split(", ");
  const key = first !== "" && others.every((other) => other === first) ? first : text;
  // The header's specification puts the key in quotes, but most clients leave them out.
  return key.replace(/^"(.*)"$/, "$1");
}

/** A key that a header would change could not be retried over HTTP, where it is another key. */
export function whyNotIdempotencyKey(key: unknown): string | null {
  return typeof key === "string" && (/^[ \t]|[ \t]$/.test(key) || keyInHeader(key) !== key)
    ? `an idempotency key must not be in quotes, begin or end with a space, or repeat itself after a comma, because an HTTP header would change it, found ${JSON.stringify(key)}`
    : null;
}
