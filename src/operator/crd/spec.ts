import { RESOURCE_SCHEMA } from "../../gen/raftcluster.js";
import type { Schema, SpecFields } from "../../gen/raftcluster.js";
import { API_GROUP, API_VERSION, KIND } from "./api-types.ts";
import type { RaftClusterSpec } from "./api-types.ts";
import { whyNotMeetingRules } from "./rules.ts";
import { whyNotMatchingSchema, isJsonObject, show, withDefaults } from "./schema.ts";
import type { JsonObject, SchemaProblem } from "./schema.ts";

/** A manifest as users write it, without a status and the fields that a server adds. */
export interface RaftClusterManifest {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  /** The spec of the RaftCluster, with all defaults filled in. */
  readonly spec: RaftClusterSpec;
}

export type ManifestResult =
  | { readonly kind: "manifest"; readonly manifest: RaftClusterManifest }
  | { readonly kind: "invalid"; readonly problems: readonly SchemaProblem[] };

const TOP_FIELDS = ["apiVersion", "kind", "metadata", "spec", "status"];
const METADATA_FIELDS = ["name", "namespace", "labels", "annotations"];
/**
 * The part of the CRD's schema (`spec.resources`) whose validation rules Kubernetes enforces with a
 * separate admission policy instead of with the CRD.
 */
const POLICY_SCHEMA = only(RESOURCE_SCHEMA, ["spec", "resources"]);

/**
 * Validates a manifest with the CRD, so that a manifest that works here is also accepted by a
 * Kubernetes cluster. Unknown fields are problems, not ignored. Pure; reports all problems at once.
 *
 * `stored` is the existing resource. As in the API server, invalid values that it already has and
 * that do not change are accepted.
 */
export function parseManifest(
  value: unknown,
  stored?: Pick<RaftClusterManifest, "spec">,
): ManifestResult {
  if (!isJsonObject(value)) {
    return invalid([
      problem("manifest", `must be an object of kind ${KIND}, found ${show(value)}`),
    ]);
  }
  const { metadata, spec } = value;
  const hasMetadata = isJsonObject(metadata);
  const resource = withDefaults(RESOURCE_SCHEMA, {
    // If the manifest's metadata has no name, the empty default makes validation report an invalid
    // name. If the whole metadata is missing, a valid placeholder name avoids a second error about
    // the name.
    metadata: hasMetadata ? { name: "", ...pick(metadata, METADATA_FIELDS) } : { name: "none" },
    spec,
  });
  const known = new Set(
    stored === undefined ? [] : whyNotValidResource(stored).map(({ message }) => message),
  );
  const problems = [
    ...whyNotValidTopLevel(value),
    ...(hasMetadata
      ? whyNotValidMetadataFields(metadata)
      : [problem("metadata", `must be an object with a name, found ${show(metadata)}`)]),
    ...whyNotValidResource(resource).filter(({ message }) => !known.has(message)),
  ];
  return problems.length > 0
    ? invalid(problems)
    : { kind: "manifest", manifest: checkedManifest(resource) };
}

/**
 * Returns the problems for which the admission policy that is installed with the CRD would refuse
 * this spec. The operator checks them itself, because older API servers lack such policies.
 */
export function whyNotMeetingPolicy({ resources }: RaftClusterSpec): readonly SchemaProblem[] {
  return whyNotValidResource({ spec: { resources } }, POLICY_SCHEMA);
}

function whyNotValidResource(
  resource: unknown,
  schema: Schema = RESOURCE_SCHEMA,
): readonly SchemaProblem[] {
  const whole = { value: resource, path: "" };
  const shape = whyNotMatchingSchema(schema, whole);
  return [...shape, ...whyNotMeetingRules(schema, whole, shape)];
}

/** Returns a copy of the schema that contains only the field at this path. */
function only(schema: Schema, [name, ...rest]: readonly string[]): Schema {
  const field = schema.type === "object" && name !== undefined ? schema.properties?.[name] : null;
  return name === undefined || field === null || field === undefined
    ? schema
    : { type: "object", properties: { [name]: only(field, rest) } };
}

function problem(path: string, rest: string): SchemaProblem {
  return { path, message: `${path} ${rest}` };
}

function invalid(problems: readonly SchemaProblem[]): ManifestResult {
  return { kind: "invalid", problems };
}

function pick(value: JsonObject, fields: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(value).filter(([key]) => fields.includes(key)));
}

function whyNotValidTopLevel(value: JsonObject): readonly SchemaProblem[] {
  const apiVersion = `${API_GROUP}/${API_VERSION}`;
  return [
    ...(value["apiVersion"] === apiVersion
      ? []
      : [problem("apiVersion", `must be ${apiVersion}, found ${show(value["apiVersion"])}`)]),
    ...(value["kind"] === KIND
      ? []
      : [problem("kind", `must be ${KIND}, found ${show(value["kind"])}`)]),
    ...Object.keys(value)
      .filter((key) => !TOP_FIELDS.includes(key))
      .map((key) =>
        problem(key, `is an unknown field: a manifest has ${TOP_FIELDS.slice(0, 4).join(", ")}`),
      ),
  ];
}

function whyNotValidMetadataFields(metadata: JsonObject): readonly SchemaProblem[] {
  return Object.entries(metadata)
    .filter(([key, value]) => !METADATA_FIELDS.includes(key) && value !== null)
    .map(([key]) =>
      problem(`metadata.${key}`, `cannot be set here, only ${METADATA_FIELDS.join(", ")}`),
    );
}

/**
 * Casts a validated resource to the manifest type. This is the only such cast, and it is safe
 * because the type is generated from the schema that validated the resource.
 */
function checkedManifest(resource: unknown): RaftClusterManifest {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  const { metadata, spec } = resource as {
    readonly metadata: Partial<RaftClusterManifest["metadata"]> & { readonly name: string };
    readonly spec: SpecFields;
  };
  return {
    metadata: { namespace: "default", labels: {}, annotations: {}, ...metadata },
    spec,
  };
}
