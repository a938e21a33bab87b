/**
 * Converts untrusted text into one readable line of at most `lengthMax` characters. Control
 * characters, line breaks and invalid bytes become spaces.
 */
export function oneLine(text: string, lengthMax: number = Infinity): string {
  const line = text.replaceAll(/[\s\p{C}\uFFFD]+/gu, " ").trim();
  // If the line must be shortened, do not cut through a character that takes two UTF-16 code units,
  // such as an emoji.
  return line.length <= lengthMax
    ? line
    : `${line.slice(0, lengthMax - 3).replace(/[\uD800-\uDBFF]$/, "")}...`;
}
