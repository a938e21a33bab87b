// The definition as code: what the schema says as data, and what a resource looks like as types.

/** The types of the data. They are here because src/gen imports nothing. */
const SCHEMA_TYPES = `/** A rule of the definition, in the Common Expression Language. */
export interface Rule {
  readonly rule: string;
  /** A sentence that names the field, or what the value must be. */
  readonly message: string;
  /** \`change\`: looked at only where there was a value before. */
  readonly when: "always" | "change";
}

interface Common {
  readonly rules?: readonly Rule[];
}

/** The part of the definition's schema that checks values. */
export type Schema =
  | (Common & {
      readonly type: "string";
      readonly minLength?: number;
      readonly maxLength?: number;
      readonly enum?: readonly string[];
      readonly pattern?: string;
      /** What the pattern asks for, in words. */
      readonly what?: string;
      readonly default?: string;
    })
  | (Common & {
      readonly type: "integer";
      readonly format?: "int32" | "int64";
      readonly minimum?: number;
      readonly maximum?: number;
      readonly default?: number;
    })
  | (Common & { readonly type: "boolean"; readonly default?: boolean })
  /** A Kubernetes quantity: a number, or a text such as 100m or 256Mi. */
  | (Common & { readonly type: "quantity"; readonly maxLength?: number })
  | (Common & {
      readonly type: "array";
      readonly items: Schema;
      readonly minItems?: number;
      readonly maxItems?: number;
      /** Fields of the items that no two may share. */
      readonly keys?: readonly string[];
    })
  | (Common & {
      readonly type: "object";
      readonly properties?: Readonly<Record<string, Schema>>;
      /** For maps: what every value is. */
      readonly additionalProperties?: Schema;
      readonly required?: readonly string[];
      readonly maxProperties?: number;
      readonly default?: Readonly<Record<string, unknown>>;
    });
`;

const CHECKS = [
  "type",
  "format",
  "enum",
  "minimum",
  "maximum",
  "minLength",
  "maxLength",
  "pattern",
  "minItems",
  "maxItems",
  "maxProperties",
  "required",
  "default",
];

/** The definition has no type for a quantity: only it may be of any. */
export function isQuantity(schema) {
  return schema.type === undefined && schema["x-kubernetes-preserve-unknown-fields"] === true;
}

/** All rules about a value, also those that the definition cannot hold. */
export function rulesOf(schema) {
  return [...(schema["x-kubernetes-validations"] ?? []), ...(schema.admissionRules ?? [])];
}

/** A schema of the definition as `Schema`. @throws Error for what `Schema` cannot say. */
export function reduceSchema(schema, path = "") {
  const rules = rulesOf(schema).map(({ rule, message, optionalOldSelf }) => ({
    rule,
    message,
    when: /\boldSelf\b/.test(rule) && optionalOldSelf !== true ? "change" : "always",
  }));
  const common = rules.length > 0 ? { rules } : {};
  if (isQuantity(schema)) {
    return { type: "quantity", maxLength: schema.maxLength, ...common };
  }
  if (!["string", "integer", "boolean", "array", "object"].includes(schema.type)) {
    throw new Error(`${path} is of type ${schema.type}, which src/gen cannot say`);
  }
  const kept = CHECKS.filter((key) => schema[key] !== undefined).map((key) => [key, schema[key]]);
  const reduced = { ...Object.fromEntries(kept), ...common };
  if (schema.pattern !== undefined) {
    if (schema.description === undefined) {
      throw new Error(`${path} has a pattern but no description that says it in words`);
    }
    reduced.what = inSentence(schema.description);
  }
  if (schema["x-kubernetes-list-type"] === "map") {
    reduced.keys = schema["x-kubernetes-list-map-keys"];
  }
  if (schema.properties !== undefined) {
    reduced.properties = Object.fromEntries(
      Object.entries(schema.properties).map(([name, inner]) => [
        name,
        reduceSchema(inner, `${path}.${name}`),
      ]),
    );
  }
  for (const key of ["items", "additionalProperties"]) {
    if (schema[key] !== undefined) reduced[key] = reduceSchema(schema[key], `${path}.${key}`);
  }
  return reduced;
}

function inSentence(description) {
  const [first] = description.split(/\.(?: |$)/);
  return `${first[0].toLowerCase()}${first.slice(1)}`;
}

/** The TypeScript type of a value after the API server has filled in the defaults. */
function typeOf(schema, indent) {
  if (isQuantity(schema)) return "number | string";
  switch (schema.type) {
    case "string":
      return schema.enum === undefined
        ? "string"
        : schema.enum.map((value) => JSON.stringify(value)).join(" | ");
    case "integer":
      return "number";
    case "boolean":
      return "boolean";
    case "array": {
      const item = typeOf(schema.items, indent);
      return `readonly ${item.includes(" | ") && !item.startsWith("{") ? `(${item})` : item}[]`;
    }
    default:
      return schema.additionalProperties === undefined
        ? fieldsOf(schema, indent)
        : `Readonly<Record<string, ${typeOf(schema.additionalProperties, indent)}>>`;
  }
}

function keyOf(name) {
  return /^\w+$/.test(name) ? name : JSON.stringify(name);
}

function fieldsOf(schema, indent) {
  const inner = `${indent}  `;
  const lines = Object.entries(schema.properties ?? {}).flatMap(([name, field]) => {
    const isThere = field.default !== undefined || (schema.required ?? []).includes(name);
    const type = typeOf(field, inner);
    return [
      ...(field.description === undefined ? [] : [`${inner}/** ${field.description} */`]),
      `${inner}readonly ${keyOf(name)}${isThere ? "" : "?"}: ${type};`,
    ];
  });
  return ["{", ...lines, `${indent}}`].join("\n");
}

const HEADER =
  "// Generated from src/operator/crd/raftcluster.yaml by scripts/gen-definition.mjs: change that and run npm run gen.\n";

/** The types of a resource that only Kubernetes checks. */
export function typesOf({ spec: { names, versions } }, source) {
  const { spec, status } = versions[0].schema.openAPIV3Schema.properties;
  return [
    `// Generated from ${source} by scripts/gen-definition.mjs: change that and run npm run gen.\n`,
    `/** ${spec.description} With every default filled in. */\nexport interface ${names.kind}Spec ${fieldsOf(spec, "")}\n`,
    `/** ${status.description} */\nexport interface ${names.kind}Status ${fieldsOf(status, "")}\n`,
  ].join("\n");
}

/** Returns the types of a resource, and the schema with which `raftctl local` checks its spec. */
export function specCodeOf(definition, source) {
  const { spec } = definition.spec.versions[0].schema.openAPIV3Schema.properties;
  const types = typesOf(definition, source);
  const [header] = types.split("\n");
  return {
    js: `${header}\nexport const SPEC_SCHEMA = ${JSON.stringify(reduceSchema(spec), null, 1)};\n`,
    dts: `${types}\nexport declare const SPEC_SCHEMA: import("./raftcluster.js").Schema;\n`,
  };
}

/** The texts of src/gen/raftcluster.js and its types. */
export function codeOf({ definition, metadata }) {
  const { group, names, versions } = definition.spec;
  const [version] = versions;
  const schema = version.schema.openAPIV3Schema;
  const constants = {
    API_GROUP: group,
    API_VERSION: version.name,
    KIND: names.kind,
    PLURAL: names.plural,
  };
  // The metadata's own schema takes the place of the definition's, which must leave it to
  // Kubernetes; the status is written by programs alone.
  const { spec } = schema.properties;
  const resource = { ...schema, properties: { metadata, spec } };
  const js = [
    HEADER,
    ...Object.entries(constants).map(
      ([name, value]) => `export const ${name} = ${JSON.stringify(value)};\n`,
    ),
    `export const RESOURCE_SCHEMA = ${JSON.stringify(reduceSchema(resource), null, 1)};\n`,
  ].join("");
  const dts = [
    HEADER,
    ...Object.entries(constants).map(
      ([name, value]) => `export declare const ${name}: ${JSON.stringify(value)};\n`,
    ),
    SCHEMA_TYPES,
    "/** Of `metadata` and `spec`. */\nexport declare const RESOURCE_SCHEMA: Schema;\n",
    `/** ${spec.description} With every default filled in. */\nexport interface SpecFields ${fieldsOf(spec, "")}\n`,
  ].join("\n");
  return { js, dts };
}
