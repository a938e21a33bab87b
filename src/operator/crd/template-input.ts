import { isDeepStrictEqual } from "node:util";
import { RESOURCE_SCHEMA } from "../../gen/raftcluster.js";
import type { Schema } from "../../gen/raftcluster.js";
import type { RaftClusterSpec } from "./api-types.ts";
import { valueAt } from "../../utils/json.ts";
import { isJsonObject, withDefaults } from "./schema.ts";
import type { JsonObject } from "./schema.ts";
import { hashOf } from "./template-hash.ts";

/**
 * The spec's fields that the pod template is built from, beside the image and the advertised
 * address. Add every new field that the template depends on here, whatever its default is.
 */
const POD_FIELDS = [
  "imagePullPolicy",
  "imagePullSecrets",
  "resources",
  "podTemplate",
  "raft",
  "terminationGracePeriodSeconds",
  "logLevel",
  "connectionsMax",
  "options",
  "env",
] as const satisfies readonly (keyof RaftClusterSpec)[];

/** Returns the part of a spec that the pod template is built from, without the image. */
export function podFieldsOf(spec: RaftClusterSpec): Partial<RaftClusterSpec> {
  const advertisedAddress = spec.clientService?.advertisedAddress;
  return {
    ...Object.fromEntries(POD_FIELDS.map((field) => [field, spec[field]])),
    ...(advertisedAddress === undefined ? {} : { clientService: { advertisedAddress } }),
  };
}

/** Returns a spec from which the same pod template is built as from `other`. */
export function withPodFields(spec: RaftClusterSpec, other: RaftClusterSpec): RaftClusterSpec {
  const { clientService: _replaced, ...rest } = spec;
  return { ...rest, ...podFieldsOf(other) };
}

/**
 * Returns what the pod template is built from. Each pod carries a hash of it, so that the operator
 * can tell whether a template differs because the user changed the spec or only because a newer
 * operator has other defaults.
 */
export function templateInput(
  spec: RaftClusterSpec,
  image: string,
  {
    hasCertificates = false,
    definition = RESOURCE_SCHEMA,
  }: { readonly hasCertificates?: boolean; readonly definition?: Schema } = {},
): JsonObject {
  const { clientService, ...fields } = podFieldsOf(spec);
  const input = { ...fields, advertisedAddress: clientService?.advertisedAddress };
  return {
    image,
    ...(hasCertificates ? { hasCertificates } : {}),
    ...withoutNewDefaults(fieldsOf(definition)["spec"], input, "spec"),
  };
}

/**
 * Whether a pod with this hash was created from the same spec fields and image as `input`. Empty
 * lists and mappings make no difference: they may remain after a field was set and removed again.
 */
export function isHashOfInput(hash: string | null, input: JsonObject): boolean {
  const exact = hashOf(input);
  if (hash === exact) {
    return true;
  }
  const hashes = equivalentHashes.get(exact) ?? spellings(withoutEmpty(input)).map(hashOf);
  if (equivalentHashes.size >= CACHED_INPUTS_MAX) {
    equivalentHashes.clear();
  }
  equivalentHashes.set(exact, hashes);
  return hash !== null && hashes.includes(hash);
}

/** Hashing all spellings takes two milliseconds, and a rollout compares every pod in each round. */
const equivalentHashes = new Map<string, readonly string[]>();
const CACHED_INPUTS_MAX = 128;

/**
 * The spec fields of the first release. They count toward the hash that detects changes of a pod's
 * settings even when they have their default. Never add a field here. Every other field is only
 * hashed when it differs from its default, so that a CRD with a new field changes no hash.
 */
const HASHED_WITH_DEFAULT: ReadonlySet<string> = new Set([
  "spec.imagePullPolicy",
  "spec.resources",
  "spec.raft",
  "spec.raft.tickMs",
  "spec.raft.electionTicks",
  "spec.raft.heartbeatTicks",
  "spec.terminationGracePeriodSeconds",
  "spec.logLevel",
]);

/**
 * Removes the spec fields that have their default value before the spec is hashed, so that a new
 * field in the CRD does not change the hash and restart the pods. The fields that the first release
 * already had (`HASHED_WITH_DEFAULT`) are kept.
 */
function withoutNewDefaults(
  schema: Schema | undefined,
  value: JsonObject,
  path: string,
): JsonObject {
  const fields = fieldsOf(schema);
  const entries = Object.entries(value).flatMap(([name, given]) => {
    const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
    const at = `${path}.${name}`;
    const isNewDefault =
      field !== undefined &&
      "default" in field &&
      !HASHED_WITH_DEFAULT.has(at) &&
      isDeepStrictEqual(given, withDefaults(field, field.default));
    if (isNewDefault) {
      return [];
    }
    return [[name, isJsonObject(given) ? withoutNewDefaults(field, given, at) : given] as const];
  });
  return Object.fromEntries(entries);
}

function fieldsOf(schema: Schema | undefined): Readonly<Record<string, Schema>> {
  return schema?.type === "object" ? (schema.properties ?? {}) : {};
}

type Path = readonly [string, ...string[]];

/**
 * The spec fields for which an empty list or mapping results in the same pod as leaving the field
 * out. A field is listed before the fields nested in it. `affinity` and `topologySpreadConstraints`
 * are not listed, because an empty value there turns off the operator's default rules for spreading
 * pods.
 */
const MAY_BE_EMPTY: readonly (readonly [path: Path, empty: unknown])[] = [
  [["imagePullSecrets"], []],
  [["options"], {}],
  [["env"], []],
  [["podTemplate"], {}],
  [["podTemplate", "metadata"], {}],
  [["podTemplate", "metadata", "labels"], {}],
  [["podTemplate", "metadata", "annotations"], {}],
  [["podTemplate", "spec"], {}],
  [["podTemplate", "spec", "nodeSelector"], {}],
  [["podTemplate", "spec", "tolerations"], []],
];

function withoutEmpty(input: JsonObject): JsonObject {
  return MAY_BE_EMPTY.toReversed().reduce(
    (value, [path, empty]) =>
      isDeepStrictEqual(valueAt(value, ...path), empty) ? replaced(value, path, undefined) : value,
    input,
  );
}

/**
 * Returns all equivalent variants of the spec fields that a pod template is built from, one for
 * each combination of empty fields that a user may have left in the spec.
 */
function spellings(input: JsonObject): readonly JsonObject[] {
  return MAY_BE_EMPTY.reduce<readonly JsonObject[]>(
    (found, [path, empty]) =>
      found.flatMap((value) =>
        isJsonObject(valueAt(value, ...path.slice(0, -1))) && valueAt(value, ...path) === undefined
          ? [value, replaced(value, path, empty)]
          : [value],
      ),
    [input],
  );
}

/**
 * Returns a copy of `value` with the field at the path set to `by`, or removed if `by` is
 * undefined.
 */
function replaced(value: JsonObject, [name, ...rest]: Path, by: unknown): JsonObject {
  const inner = value[name];
  const [next, ...deeper] = rest;
  const field =
    next !== undefined && isJsonObject(inner) ? replaced(inner, [next, ...deeper], by) : by;
  const { [name]: _before, ...others } = value;
  return field === undefined ? others : { ...others, [name]: field };
}
