/**
 * Decodes a text file that a person has supplied: UTF-8, or UTF-16 if it begins with a byte order
 * mark, as Windows PowerShell writes it. The mark is removed. This is "decode" of the WHATWG
 * Encoding Standard.
 *
 * Do not use it for passwords or a state machine's payloads, which must stay byte for byte.
 */
export { legacyHookDecode as decodeText } from "@exodus/bytes/encoding-lite.js";
