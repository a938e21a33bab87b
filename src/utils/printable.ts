/**
 * Control characters, which move a terminal's cursor or change its state, except tabs and line
 * ends, and marks that change the direction of the text around them.
 */
export const CONTROL: RegExp = /(?![\t\n])\p{Cc}|[\u202A-\u202E\u2066-\u2069]/u;

const EVERY_CONTROL = new RegExp(CONTROL, "gu");

/**
 * Makes untrusted text safe to print on a terminal, by replacing control characters with escapes
 * such as `\u001b`. Inside a JSON string, the escape means the same as the character.
 */
export function escapeControls(text: string): string {
  return text.replaceAll(
    EVERY_CONTROL,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
