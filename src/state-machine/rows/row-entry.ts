import { Buffer } from "node:buffer";
import { asBuffer } from "../bytes.ts";
import { decodeJson } from "./json.ts";
import { encodeVersion } from "./row-layout.ts";

/** What the bytes of a command ask a row machine to do. */
export type RowEntry =
  | { readonly kind: "command"; readonly command: unknown }
  /**
   * Switches the cluster to another version of the user's state machine code. From format version
   * 18 on, it has that version's limit, because a member may already run a later module.
   */
  | { readonly kind: "switch"; readonly version: number; readonly commandBytesMax?: number }
  /** Applies the command of a timer, if that timer is still set and due. */
  | { readonly kind: "timer"; readonly name: string }
  | { readonly kind: "invalid" };

// These prefixes are not valid JSON, so no command of the application can look like them.
const SWITCH_MARK: Buffer = Buffer.from("\0rules ");
const TIMER_MARK: Buffer = Buffer.from("\0timer ");

export function encodeSwitch(version: number, commandBytesMax?: number): Buffer {
  const limit = commandBytesMax === undefined ? "" : ` ${commandBytesMax}`;
  return Buffer.concat([SWITCH_MARK, encodeVersion(version), Buffer.from(limit)]);
}

export function encodeFiring(name: Uint8Array): Buffer {
  return Buffer.concat([TIMER_MARK, name]);
}

export function decodeRowEntry(data: Uint8Array): RowEntry {
  if (data[0] !== 0) {
    const decoded = decodeJson(data);
    return decoded === null ? { kind: "invalid" } : { kind: "command", command: decoded.value };
  }
  const bytes = asBuffer(data);
  if (TIMER_MARK.equals(bytes.subarray(0, TIMER_MARK.length))) {
    return { kind: "timer", name: bytes.toString("utf8", TIMER_MARK.length) };
  }
  const [, version, limit] =
    /^\0rules ([1-9]\d{0,8})(?: ([1-9]\d{0,8}))?$/.exec(bytes.toString("latin1")) ?? [];
  return version === undefined
    ? { kind: "invalid" }
    : {
        kind: "switch",
        version: Number(version),
        ...(limit && { commandBytesMax: Number(limit) }),
      };
}
