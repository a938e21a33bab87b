// Rules that the definition cannot hold, as a ValidatingAdmissionPolicy. The API server shows the
// rules of a definition no value without a type, and no map of such values; a policy sees them.

/**
 * Every rule that stands under `admissionRules`, with the path of the value that it is about. Inner
 * ones come first: only the first broken rule is told, and outer ones count on the kind of values.
 */
function admissionRules(schema, path) {
  return [
    ...Object.entries(schema.properties ?? {}).flatMap(([name, inner]) =>
      admissionRules(inner, [...path, name]),
    ),
    ...(schema.admissionRules ?? []).map((rule) => ({ ...rule, path })),
  ];
}

/**
 * The policy and its binding. Values that a resource had before, and that a write leaves as they
 * are, are not looked at: it still takes its status, can be corrected and be deleted.
 */
export function policyOf({ metadata, spec }) {
  const [version] = spec.versions;
  const rules = admissionRules(version.schema.openAPIV3Schema, []);
  const paths = [...new Set(rules.map(({ path }) => path.join(".")))];
  const outermost = paths.filter((path) => !paths.some((other) => path.startsWith(`${other}.`)));
  const about = {
    name: metadata.name,
    // As the definition, which a deleted release leaves behind.
    annotations: metadata.annotations,
  };
  const policy = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: about,
    spec: {
      failurePolicy: "Fail",
      // With all defaults: else what one program has applied looks changed to another, such as Helm 4.
      matchConstraints: {
        matchPolicy: "Equivalent",
        namespaceSelector: {},
        objectSelector: {},
        resourceRules: [
          {
            apiGroups: [spec.group],
            apiVersions: [version.name],
            resources: [spec.names.plural],
            operations: ["CREATE", "UPDATE"],
            scope: "*",
          },
        ],
      },
      matchConditions: [
        {
          name: "changed",
          expression: `oldObject == null || ${outermost
            .map((path) => `${valueOf("object", path)} != ${valueOf("oldObject", path)}`)
            .join(" || ")}`,
        },
      ],
      variables: paths.map((path) => ({ name: nameOf(path), expression: valueOf("object", path) })),
      validations: rules.map(({ rule, message, path }) => {
        const at = path.join(".");
        const sentence = message.startsWith("spec.") ? message : `${at} ${message}`;
        const named = paths.find((one) => sentence.startsWith(one)) ?? at;
        return {
          expression: rule.replace(/(?<![.\w])self\b/g, variable(at)),
          message: sentence,
          messageExpression: withValue(sentence, variable(named)),
        };
      }),
    },
  };
  const binding = {
    apiVersion: policy.apiVersion,
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: about,
    spec: { policyName: metadata.name, validationActions: ["Deny"] },
  };
  return [policy, binding];
}

/** A policy behind `spec.deletionProtection`, and its binding, which passes any parameters. */
export function protectionOf({ metadata: { annotations } }, { name, spec }) {
  const apiVersion = "admissionregistration.k8s.io/v1";
  const metadata = { name, annotations };
  // Without a namespace, the parameters are looked up in the namespace of the request.
  const paramRef = { selector: {}, parameterNotFoundAction: "Allow" };
  return [
    { apiVersion, kind: "ValidatingAdmissionPolicy", metadata, spec },
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: name, ...(spec.paramKind && { paramRef }), validationActions: ["Deny"] },
    },
  ];
}

/** The value at the path, or an empty map. Its type is left open: the definition says none. */
function valueOf(object, path) {
  return `dyn(${object}).?${path.replaceAll(".", ".?")}.orValue({})`;
}

/** `spec.resources.limits` is the variable `resources_limits`. */
function nameOf(path) {
  return path.split(".").slice(1).join("_");
}

function variable(path) {
  return `variables.${nameOf(path)}`;
}

/** The sentence with the value that was found, before the reason, as an expression. */
function withValue(sentence, value) {
  const [, what, why = ""] = /^(.*?)((?:: |; ).*)?$/.exec(sentence);
  return `${literal(`${what}, found %s${why}`)}.format([${value}])`;
}

function literal(text) {
  return `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
}
