import { parseArgs } from "node:util";
import { type Operation, OPERATION_NAMES } from "./calls.ts";
import type { EverydayOptions } from "./everyday/measure.ts";
import { GENERATOR_NAMES, type GeneratorName } from "./generators.ts";
import { BEHAVIOUR_NAMES } from "./neighbours/behaviours.ts";
import type { NeighbourOptions } from "./neighbours/run.ts";
import { VARIANTS } from "./neighbours/verdict.ts";
import type { Target } from "./rounds.ts";
import { MODEL_NAMES } from "./tenants/model.ts";
import type { TenantOptions } from "./tenants/run.ts";

/** What is measured apart from calls a second, each on fresh members. */
export const SCALE_NAMES = [
  "watches",
  "leases",
  "keys",
  "objects",
  "join",
  "control-plane",
  "rollouts",
] as const;
export type ScaleName = (typeof SCALE_NAMES)[number];

const PART_NAMES = [...OPERATION_NAMES, "failover", ...SCALE_NAMES, "everyday", "tenants"] as const;
const WITH_API_SERVER: readonly string[] = ["control-plane", "rollouts"];
const WITH_PREHEAT: readonly string[] = ["everyday", ...WITH_API_SERVER, "tenants"];
const TARGETS = ["leader", "all"] as const;

export interface BenchOptions {
  readonly operations: readonly Operation[];
  /** How many leaders are killed; 0 without that part. */
  readonly kills: number;
  /** In the order to measure them. */
  readonly scales: readonly { readonly name: ScaleName; readonly count: number }[];
  /** Null unless `--neighbours` is given. */
  readonly neighbours: NeighbourOptions | null;
  /** Null if tenants are not measured. */
  readonly tenants: TenantOptions | null;
  /** Null if the everyday load is not measured. */
  readonly everyday: EverydayOptions | null;
  /** The number of writes that each store serves before it is measured. */
  readonly preheatWrites: number;
  readonly rounds: number;
  readonly seconds: number;
  /** Null for those that each operation is usually measured with. */
  readonly clientCounts: readonly number[] | null;
  readonly generators: readonly GeneratorName[];
  readonly target: Target;
  readonly isSingle: boolean;
  readonly hasTls: boolean;
  /** The delay that is added to every sync of both stores. */
  readonly syncMs: number;
  readonly programs: readonly string[];
  readonly nodeArgs: readonly string[];
  readonly runtimeFlags: readonly string[];
  readonly hasEtcd: boolean;
  readonly isJson: boolean;
}

const FULL = {
  rounds: "5",
  seconds: "5",
  kills: "5",
  watches: "10000",
  leases: "100000",
  keys: "1000000",
  objects: "200000",
  join: "3000",
  "control-plane": "2000",
  rollouts: "100",
  tenants: "20,40,80",
  rate: "85",
  "warm-seconds": "90",
  "idle-seconds": "30",
};
/** To see that everything works: too little for figures. */
const SHORT: typeof FULL = {
  rounds: "1",
  seconds: "1",
  kills: "1",
  watches: "100",
  leases: "1000",
  keys: "10000",
  objects: "2000",
  join: "30",
  "control-plane": "20",
  rollouts: "5",
  tenants: "1,2",
  rate: "85",
  "warm-seconds": "1",
  "idle-seconds": "1",
};

/** In five seconds, the quiet tenant makes 200 calls of each kind. */
const NEIGHBOUR_SECONDS = 5;

/** This is a multiple of the progress interval, and gives a p99 more than a thousand calls. */
const TENANT_SECONDS = 20;

const EVERYDAY_SECONDS = 90;

const SHORT_CLIENTS = "1,64";

const COUNT_MAX = 100_000_000;

/** A text: what is wrong with the options. */
export function readOptions(args: readonly string[]): BenchOptions | string {
  try {
    return read(args);
  } catch (error) {
    // parseArgs says which option it does not know, and the functions below which value is wrong.
    return error instanceof Error ? error.message : String(error);
  }
}

function read(args: readonly string[]): BenchOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: "string" },
      short: { type: "boolean", default: false },
      single: { type: "boolean", default: false },
      tls: { type: "boolean", default: false },
      rounds: { type: "string" },
      seconds: { type: "string" },
      clients: { type: "string" },
      by: { type: "string", default: GENERATOR_NAMES.join(",") },
      target: { type: "string", default: "leader" },
      kills: { type: "string" },
      leases: { type: "string" },
      watches: { type: "string" },
      keys: { type: "string" },
      objects: { type: "string" },
      join: { type: "string" },
      "control-plane": { type: "string" },
      rollouts: { type: "string" },
      "sync-ms": { type: "string", default: "0" },
      tenants: { type: "string" },
      everyday: { type: "boolean" },
      rate: { type: "string" },
      "warm-seconds": { type: "string" },
      "idle-seconds": { type: "string" },
      preheat: { type: "string", default: "0" },
      model: { type: "string" },
      neighbours: { type: "boolean", default: false },
      rows: { type: "string" },
      variants: { type: "string" },
      program: { type: "string", multiple: true, default: [] },
      node: { type: "string", multiple: true, default: [] },
      runtime: { type: "string", multiple: true, default: [] },
      "no-etcd": { type: "boolean", default: false },
      json: { type: "boolean", default: false },
    },
  });
  const defaults = values.short ? SHORT : FULL;
  const clients = values.clients ?? (values.short ? SHORT_CLIENTS : null);
  const count = (name: keyof typeof FULL): number =>
    countOf(
      name,
      values[name] ?? defaults[name],
      name === "kills" || name === "warm-seconds" ? 0 : 1,
    );
  const secondsOr = (usual: number): number =>
    values.seconds === undefined && !values.short ? usual : count("seconds");
  // Who says how many watches wants to see watches.
  const counted = ([...SCALE_NAMES, "everyday", "tenants"] as const).filter(
    (name) => values[name] !== undefined,
  );
  const parts =
    values.only === undefined
      ? counted.length > 0 || values.neighbours
        ? counted
        : // A control plane needs a kube-apiserver, so it is measured only on request.
          PART_NAMES.filter((name) => !WITH_API_SERVER.includes(name))
      : namesOf("only", values.only, PART_NAMES);
  if (!values.neighbours && (values.rows ?? values.variants) !== undefined) {
    throw new Error("--rows and --variants select parts of --neighbours: add that option");
  }
  if (values.neighbours && (values.single || values.tls)) {
    throw new Error("--neighbours runs three members without TLS: leave out --single and --tls");
  }
  if (values.tls && parts.some((name) => WITH_API_SERVER.includes(name))) {
    throw new Error("--control-plane and --rollouts run without TLS: leave out --tls");
  }
  const neighbours = {
    behaviours: namesOf("rows", values.rows ?? BEHAVIOUR_NAMES.join(","), BEHAVIOUR_NAMES),
    variants: namesOf("variants", values.variants ?? VARIANTS.join(","), VARIANTS).filter(
      (variant) => variant !== "etcd" || !values["no-etcd"],
    ),
    seconds: secondsOr(NEIGHBOUR_SECONDS),
  };
  if (neighbours.variants.length === 0) {
    throw new Error(
      "--variants etcd and --no-etcd leave nothing to measure: leave out one of them",
    );
  }
  if (values.model !== undefined && !parts.includes("tenants")) {
    throw new Error("--model selects the load of tenants: add --tenants or --only tenants");
  }
  const counts = (values.tenants ?? defaults.tenants)
    .split(",")
    .map((text) => countOf("tenants", text, 1));
  const tenants = {
    counts: [...new Set(counts)].sort((left, right) => left - right),
    model: namesOf("model", values.model ?? "recorded", MODEL_NAMES)[0] ?? "recorded",
    seconds: secondsOr(TENANT_SECONDS),
  };
  const hasEveryday = values.everyday === true || parts.includes("everyday");
  if (
    !hasEveryday &&
    (values.rate ?? values["warm-seconds"] ?? values["idle-seconds"]) !== undefined
  ) {
    throw new Error(
      "--rate, --warm-seconds and --idle-seconds belong to --everyday: add that option",
    );
  }
  const everyday = {
    rate: count("rate"),
    warmSeconds: count("warm-seconds"),
    seconds: secondsOr(EVERYDAY_SECONDS),
    idleSeconds: count("idle-seconds"),
  };
  return {
    everyday: hasEveryday ? everyday : null,
    preheatWrites: preheatOf(values.preheat, values.neighbours ? ["neighbours"] : parts),
    tenants: parts.includes("tenants") ? tenants : null,
    neighbours: values.neighbours ? neighbours : null,
    operations: OPERATION_NAMES.filter((name) => parts.includes(name)),
    kills: parts.includes("failover") && !values.single ? count("kills") : 0,
    scales: SCALE_NAMES.filter((name) => parts.includes(name)).map((name) => ({
      name,
      count: count(name),
    })),
    rounds: count("rounds"),
    seconds: count("seconds"),
    clientCounts:
      clients === null ? null : clients.split(",").map((text) => countOf("clients", text, 1)),
    generators: namesOf("by", values.by, GENERATOR_NAMES),
    target: namesOf("target", values.target, TARGETS)[0] ?? "leader",
    isSingle: values.single,
    hasTls: values.tls,
    syncMs: countOf("sync-ms", values["sync-ms"], 0),
    programs: values.program,
    nodeArgs: values.node,
    runtimeFlags: values.runtime,
    hasEtcd: !values["no-etcd"],
    isJson: values.json,
  };
}

function preheatOf(text: string, parts: readonly string[]): number {
  const writes = countOf("preheat", text, 0);
  const other = parts.find((name) => !WITH_PREHEAT.includes(name));
  if (writes > 0 && other !== undefined) {
    throw new Error(
      `--preheat works only with --${WITH_PREHEAT.join(", --")}, but this run measures ${other}`,
    );
  }
  return writes;
}

function countOf(name: string, text: string, min: number): number {
  const found = Number(text);
  if (!/^\d+$/.test(text) || found < min || found > COUNT_MAX) {
    throw new Error(
      `--${name} must be an integer from ${min} to ${COUNT_MAX}, found ${JSON.stringify(text)}`,
    );
  }
  return found;
}

function namesOf<Name extends string>(
  option: string,
  text: string,
  allowed: readonly Name[],
): readonly Name[] {
  return text.split(",").map((word) => {
    const found = allowed.find((name) => name === word);
    if (found === undefined) {
      throw new Error(
        `--${option} must be of ${allowed.join(", ")}, found ${JSON.stringify(word)}`,
      );
    }
    return found;
  });
}
