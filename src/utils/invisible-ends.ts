/**
 * Describes the invisible characters that an editor may have left at the ends of a password, as in
 * "begins with a byte order mark". Returns null if there are none.
 */
export function describeInvisibleEnds(password: string): string | null {
  const found = [
    // In UTF-8, the byte order mark of UTF-16 is read as two replacement characters.
    ...(password.startsWith("\uFFFD\uFFFD") ? ["is in UTF-16 instead of UTF-8"] : []),
    ...(password.startsWith("\uFEFF") ? ["begins with a byte order mark"] : []),
    ...(/^\uFEFF?[^\S\uFEFF]/.test(password) ? ["begins with white space"] : []),
    ...(/[^\S\uFEFF]$/.test(password) ? ["ends with white space or an empty line"] : []),
  ];
  return found.length === 0 ? null : found.join(" and ");
}
