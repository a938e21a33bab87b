import { RESOURCE_SCHEMA, type Schema } from "../../../gen/raftcluster.js";
import { type RaftUserSpec, SPEC_SCHEMA } from "../../../gen/raftuser.js";
import { API_GROUP, API_VERSION, KIND } from "../../../operator/crd/api-types.ts";
import { type ClusterKey, keyText } from "../../../operator/crd/names.ts";
import { whyNotMeetingRules } from "../../../operator/crd/rules.ts";
import {
  isJsonObject,
  type SchemaProblem,
  whyNotMatchingSchema,
  withDefaults,
} from "../../../operator/crd/schema.ts";
import { textAt } from "../../../utils/json.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { explainProblem } from "./manifest-problems.ts";
import type { Resource } from "./manifest-resources.ts";

export const USER_KIND = "RaftUser";
/** All users are in the cluster's state file, which is rewritten for each change of one user. */
const USERS_MAX = 100;

/** A RaftUser of a manifest file that meets the CRD, with its defaults filled in. */
export interface DeclaredUser {
  readonly metadata: ClusterKey;
  readonly spec: RaftUserSpec;
  /** Formats a problem with the file and line of its field. */
  readonly explain: (problem: SchemaProblem) => string;
}

function fieldsOf(schema: Schema | undefined): Readonly<Record<string, Schema>> {
  return schema?.type === "object" ? (schema.properties ?? {}) : {};
}

const USER_SCHEMA: Schema = {
  type: "object",
  required: ["apiVersion", "metadata", "spec"],
  properties: {
    apiVersion: { type: "string", enum: [`${API_GROUP}/${API_VERSION}`] },
    kind: { type: "string" },
    metadata: {
      type: "object",
      required: ["name"],
      properties: {
        ...fieldsOf(fieldsOf(RESOURCE_SCHEMA)["metadata"]),
        // The CRD leaves this check to the API server. Here the name also becomes part of a path.
        name: {
          type: "string",
          maxLength: 253,
          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
          what: "a name of lower-case letters, digits, '-' and '.', with a letter or digit at both ends",
        },
      },
    },
    spec: SPEC_SCHEMA,
  },
};

/**
 * Validates all RaftUsers of a manifest file, and returns those of the given cluster.
 *
 * @throws CliError with a sentence for each problem.
 */
export function readUsers(
  resources: readonly Resource[],
  { file, cluster }: { readonly file: string; readonly cluster: ClusterKey },
): readonly DeclaredUser[] {
  const clusters = resources
    .filter(({ kind }) => kind === KIND)
    .map(({ name, value }) =>
      keyText({ namespace: textAt(value, "metadata", "namespace") ?? "default", name }),
    );
  const users = new Map<string, DeclaredUser>();
  const problems: string[] = [];
  for (const resource of resources.filter(({ kind }) => kind === USER_KIND)) {
    const explain = (problem: SchemaProblem): string =>
      `${file}:${explainProblem(resource, { ...problem, message: `${resource.title}: ${problem.message}` })}`;
    const { status: _exported, ...written } = isJsonObject(resource.value) ? resource.value : {};
    const whole = { value: withDefaults(USER_SCHEMA, written), path: "" };
    const shape = whyNotMatchingSchema(USER_SCHEMA, whole);
    const invalid = [...shape, ...whyNotMeetingRules(USER_SCHEMA, whole, shape)];
    if (invalid.length > 0) {
      problems.push(...invalid.map(explain));
      continue;
    }
    // The cast is safe, because the type is generated from the schema that validated the value.
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    const { metadata, spec } = whole.value as Omit<DeclaredUser, "explain">;
    const { namespace, name } = metadata;
    const named = keyText({
      namespace: spec.clusterNamespace ?? namespace,
      name: spec.clusterName,
    });
    if (!clusters.includes(named)) {
      // Skipping such a user would let a typing mistake delete it from its cluster.
      const message = `spec.clusterNamespace and spec.clusterName must name a ${KIND} of this file (${clusters.join(", ")}), found ${named}`;
      problems.push(explain({ path: "spec.clusterName", message }));
    } else if (named === keyText(cluster)) {
      if (users.has(keyText(metadata))) {
        const message = `metadata.name must be unique in its namespace, found ${keyText(metadata)} again`;
        problems.push(explain({ path: "metadata.name", message }));
      }
      users.set(keyText(metadata), { metadata: { namespace, name }, spec, explain });
    }
  }
  if (users.size > USERS_MAX) {
    problems.push(
      `${file}: a local cluster can have at most ${USERS_MAX} ${USER_KIND}s, found ${users.size}`,
    );
  }
  if (problems.length > 0) {
    throw new CliError(problems.join("\n"), EXIT_CODE.configuration);
  }
  return [...users.values()];
}
