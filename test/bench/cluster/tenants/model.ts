import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { sum } from "../statistics.ts";

/** One kind of request that a connection repeats. */
export interface ModelCall {
  /** The load generator in ../go/tenants says which request each kind stands for. */
  readonly kind: string;
  readonly key: string;
  /** How often the request is made within the model's `seconds`. */
  readonly count: number;
  /** The mean size of the value for a write, and of the response for any other call. */
  readonly bytes: number;
}

export interface ModelConnection {
  /** The prefixes that are watched, with previous values and progress notifications. */
  readonly watches: readonly string[];
  readonly calls: readonly ModelCall[];
}

/** What one control plane asks of its store. */
export interface Model {
  readonly source: string;
  readonly seconds: number;
  /** A connection sends a PING after this much silence. With 0, it sends none. */
  readonly keepaliveSeconds: number;
  /** The number of keys under each prefix, and the mean size of their values. */
  readonly stored: readonly { prefix: string; keys: number; bytes: number }[];
  readonly connections: readonly ModelConnection[];
}

export const RECORDING: string = fileURLToPath(new URL("idle-control-plane.json", import.meta.url));

export const MODEL_NAMES = ["recorded", "synthetic", "silent"] as const;
export type ModelName = (typeof MODEL_NAMES)[number];

export function modelOf(name: ModelName): Model {
  return name === "recorded"
    ? (JSON.parse(readFileSync(RECORDING, "utf8")) as Model)
    : syntheticModel(name === "synthetic" ? ["get", "update"] : []);
}

/**
 * Two API servers each have a connection and a watch for each of 60 resources. Together they make
 * two calls a second of each of the given kinds.
 */
function syntheticModel(kinds: readonly string[]): Model {
  const bytes = 2000;
  const prefixes = Array.from({ length: 60 }, (_, at) => `/registry/kind-${at}/`);
  return {
    source: "a synthetic control plane",
    seconds: 60,
    keepaliveSeconds: 0,
    stored: prefixes.map((prefix) => ({ prefix, keys: 3, bytes })),
    connections: [...prefixes, ...prefixes].map((prefix, at) => ({
      watches: [prefix],
      calls: kinds.map((kind) => ({ kind, key: `${prefix}changing-${at}`, count: 1, bytes })),
    })),
  };
}

export function describeModel({ source, seconds, stored, connections }: Model): string {
  const calls = connections.flatMap((connection) => connection.calls);
  const watches = connections.flatMap((connection) => connection.watches);
  const kilobytes = sum(stored.map(({ keys, bytes }) => keys * bytes)) / 1000;
  const rates = [...new Set(calls.map(({ kind }) => kind))].map((kind) => {
    const ofKind = calls.filter((call) => call.kind === kind);
    const count = sum(ofKind.map((call) => call.count));
    const bytes = sum(ofKind.map((call) => call.count * call.bytes)) / count;
    return `  ${kind}: ${(count / seconds).toFixed(3)} a second, ${bytes.toFixed(0)} bytes each`;
  });
  return [
    `Each tenant is ${source}.`,
    `  ${connections.length} connections, ${watches.length} watches`,
    `  ${sum(stored.map(({ keys }) => keys))} keys with ${kilobytes.toFixed(0)} kB of values`,
    ...rates,
  ].join("\n");
}
