import { Buffer } from "node:buffer";
import { asBuffer } from "../bytes.ts";
import { valueAt } from "../../utils/json.ts";
import type { DueTimer } from "../row-inspection.ts";
import type { CheckMode } from "./checks.ts";
import type { IndexSpec } from "./index-spec.ts";
import { objectionToSize } from "./json-scan.ts";
import { decodeJson } from "./json.ts";
import { encodeVersion } from "./row-layout.ts";

/** What the bytes of a command ask a row machine to do. */
export type RowEntry =
  | { readonly kind: "command"; readonly command: unknown }
  /**
   * Switches the cluster to another version of the user's state machine code. From format version
   * 18 on, it has that version's limit and indexes, because a member may already run a later
   * module.
   */
  | { readonly kind: "switch"; readonly version: number; readonly terms?: VersionTerms }
  /** Applies the command of a timer, if that timer is still set and due. */
  | { readonly kind: "timer"; readonly name: string }
  /** Keeps a timer as failed without running it, if it is still set for `atMs`. */
  | {
      readonly kind: "fail";
      readonly name: string;
      readonly atMs: number;
      readonly message: string;
    }
  /** Runs or removes a timer that has failed. */
  | { readonly kind: "retry" | "discard"; readonly name: string }
  /** Continues to build and to delete indexes. */
  | { readonly kind: "indexStep" }
  /** A command with too many values, which is refused when it is applied. */
  | { readonly kind: "tooLarge" }
  | { readonly kind: "invalid" };

/** What comes into force with a version, besides its code. */
export interface VersionTerms {
  readonly commandBytesMax: number;
  readonly indexes: readonly IndexSpec[];
}

// These prefixes are not valid JSON, so no command of the application can look like them.
const SWITCH_MARK: Buffer = Buffer.from("\0rules ");
const NAMED = [
  ["timer", Buffer.from("\0timer ")],
  ["retry", Buffer.from("\0retry ")],
  ["discard", Buffer.from("\0discard ")],
] as const;
const FAIL_MARK = "\0fail ";
export const INDEX_STEP: Buffer = Buffer.from("\0indexes");

export function encodeSwitch(version: number, terms?: VersionTerms): Buffer {
  const limit = terms === undefined ? "" : ` ${terms.commandBytesMax}`;
  const indexes = terms?.indexes.length ? ` ${JSON.stringify(terms.indexes)}` : "";
  return Buffer.concat([SWITCH_MARK, encodeVersion(version), Buffer.from(limit + indexes)]);
}

export function encodeFiring(name: Uint8Array): Buffer {
  return Buffer.concat([NAMED[0][1], name]);
}

export function encodeResolution(kind: "retry" | "discard", name: string): Buffer {
  return Buffer.from(`\0${kind} ${name}`);
}

/** Returns the entry that takes the place of a timer's firing after its trial runs have failed. */
export function encodeFailure({ atMs, firing }: DueTimer, message: string): Buffer {
  const hex = asBuffer(firing).toString("hex", NAMED[0][1].length);
  return Buffer.from(`${FAIL_MARK}${atMs} ${hex} ${message}`);
}

/** In the mode `refuse`, a command with too many values is not parsed. */
export function decodeRowEntry(data: Uint8Array, mode: CheckMode = "off"): RowEntry {
  if (data[0] !== 0) {
    if (mode === "refuse" && objectionToSize(data) !== null) {
      return { kind: "tooLarge" };
    }
    const decoded = decodeJson(data);
    return decoded === null ? { kind: "invalid" } : { kind: "command", command: decoded.value };
  }
  const bytes = asBuffer(data);
  for (const [kind, mark] of NAMED) {
    if (mark.equals(bytes.subarray(0, mark.length))) {
      return { kind, name: bytes.toString("utf8", mark.length) };
    }
  }
  if (INDEX_STEP.equals(bytes)) {
    return { kind: "indexStep" };
  }
  const text = bytes.toString();
  return text.startsWith(FAIL_MARK) ? decodeFailure(text) : decodeSwitch(text);
}

function decodeFailure(text: string): RowEntry {
  const [, atMs, hex = "", message = ""] = /^\0fail (\d{1,16}) ([\da-f]+) (.*)$/s.exec(text) ?? [];
  return atMs === undefined
    ? { kind: "invalid" }
    : { kind: "fail", name: Buffer.from(hex, "hex").toString(), atMs: Number(atMs), message };
}

function decodeSwitch(text: string): RowEntry {
  const [, version, limit, json = "[]"] =
    /^\0rules ([1-9]\d{0,8})(?: ([1-9]\d{0,8})(?: (\[.*))?)?$/s.exec(text) ?? [];
  const bytes = Buffer.from(json);
  const indexes = objectionToSize(bytes) === null ? decodeJson(bytes)?.value : undefined;
  if (version === undefined || !Array.isArray(indexes) || !indexes.every(isIndexSpec)) {
    return { kind: "invalid" };
  }
  const terms = limit && { terms: { commandBytesMax: Number(limit), indexes } };
  return { kind: "switch", version: Number(version), ...terms };
}

function isIndexSpec(spec: unknown): spec is IndexSpec {
  const [table, name, on] = ["table", "name", "on"].map((field) => valueAt(spec, field));
  return (
    Array.isArray(on) &&
    [table, name, ...on].every((text) => typeof text === "string") &&
    typeof valueAt(spec, "unique") === "boolean"
  );
}
