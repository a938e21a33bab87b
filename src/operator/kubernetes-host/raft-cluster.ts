import { RESOURCE_SCHEMA } from "../../gen/raftcluster.js";
import type { Schema } from "../../gen/raftcluster.js";
import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { isRecord, valueAt } from "../../utils/json.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";

/**
 * The only place that converts JSON to a RaftCluster. The API server has already validated the
 * resource and filled in defaults. This checks that it did so with a CRD that this operator knows.
 *
 * @throws HostError INVALID if a field is missing that this version's schema always fills in.
 */
export function toRaftCluster(object: KubeObject): RaftCluster {
  if (isRaftCluster(object)) {
    return object;
  }
  const what = FILLED_FIELDS.find(
    ({ path, type }) => typeof valueAt(object, ...path) !== type,
  )?.path.join(".");
  throw new HostError(
    `${object.kind} ${object.metadata.namespace ?? ""}/${object.metadata.name} has no ${what ?? "spec"}: its CRD in this cluster is older than this operator; apply the CRD that came with the operator`,
    { code: "INVALID", what: what ?? "spec" },
  );
}

interface FilledField {
  readonly path: readonly string[];
  readonly type: string;
}

const FILLED_FIELDS: readonly FilledField[] = [
  { path: ["metadata", "namespace"], type: "string" },
  { path: ["metadata", "generation"], type: "number" },
  ...(RESOURCE_SCHEMA.type === "object" ? filledFields(RESOURCE_SCHEMA, []) : []),
];

/**
 * Lists the fields of a CRD schema that the API server fills in on every resource. These are the
 * fields that have a default and whose enclosing objects have a default too.
 */
function filledFields(
  schema: Extract<Schema, { type: "object" }>,
  path: readonly string[],
): readonly FilledField[] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, field]) => {
    const at = [...path, name];
    if (field.type === "object") {
      return at.join() === "spec" || field.default !== undefined ? filledFields(field, at) : [];
    }
    const type = field.type === "integer" ? "number" : field.type;
    return "default" in field ? [{ path: at, type }] : [];
  });
}

function isRaftCluster(object: unknown): object is RaftCluster {
  const status = valueAt(object, "status");
  return (
    FILLED_FIELDS.every(({ path, type }) => typeof valueAt(object, ...path) === type) &&
    (status === undefined || isRecord(status))
  );
}
