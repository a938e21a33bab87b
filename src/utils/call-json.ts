import { Buffer } from "node:buffer";

/**
 * Returns the JSON of an object with these fields and the field `input`, which must be valid JSON.
 * The input is copied as it is, because parsing would silently round a large integer.
 */
export function callWithJson(
  fields: Readonly<Record<string, string | undefined>>,
  input: Uint8Array | null,
): Buffer {
  const json = JSON.stringify(fields);
  return input === null
    ? Buffer.from(json)
    : Buffer.concat([Buffer.from(`${json.slice(0, -1)},"input":`), input, Buffer.from("}")]);
}
