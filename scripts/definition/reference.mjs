// The reference page: every field with its default, what is allowed and what it does.
import { listItem } from "../generated-files.mjs";
import { rulesOf } from "./code.mjs";

/** Kubernetes has the same fields elsewhere, so the page leaves them to `kubectl explain`. */
const LIKE_IN_KUBERNETES = new Set([
  "imagePullSecrets[]",
  "resources",
  "podTemplate.metadata",
  "auxiliaryPods.labels",
  "auxiliaryPods.annotations",
  "auxiliaryPods.resources",
  "auxiliaryPods.env[]",
  "podTemplate.spec.tolerations[]",
  "podTemplate.spec.topologySpreadConstraints[]",
  "podTemplate.spec.affinity",
  "networkPolicy.clients[]",
  "networkPolicy.metrics[]",
  "auth.namespaceSelector",
  "conditions[]",
]);
/** Only the names of their fields are listed: they speak for themselves, or another page explains. */
const NAMES_ONLY = new Map([
  ["options", " [Node options](node-options.md) explains each of them."],
  ["env[]", " A value can come from a `secretKeyRef` or `configMapKeyRef`."],
]);
const LISTED_ELSEWHERE = new Map([
  ["spec.backup.destination", "`spec.destination` in a [RaftBackup](raftbackup.md#spec)"],
  ["status.destination", "`spec.destination`"],
]);
/** Only the operator needs these records, so their fields are left to `kubectl explain`. */
const RECORDS = new Set(
  [
    "nodeImages",
    "archive.periods[]",
    "archive.byRevisionOnly[]",
    "archive.trialRestore",
    "archive.requestedTrial",
    "earlierArchives[]",
    "operation",
    "joinTimeout",
    "upcomingPods[]",
    "replacements",
    "rollout.canary",
    "rollout.proven",
    "move",
    "bootstrap.found[]",
    "recovery",
    "restore.report",
    "restore.access",
    "copiedPassword",
    "fence",
    "credentials",
  ].map((path) => `status.${path}`),
);
/** Their rules are those of any container, or their descriptions say the same. */
const WITHOUT_RULES = new Set([
  "replicas",
  "image",
  "storage.size",
  "backup.schedule",
  "backup.trialRestore",
  "clientService.advertisedAddress",
  "destination.s3.bucket",
]);
/** Rules of Kubernetes for names, labels and containers. */
const IS_KNOWN = /letters, digits|must not be above|huge pages/;

/**
 * @throws Error for a field without a description: `kubectl explain` would have no text for it
 * either.
 */
export function referenceOf(definition, { source, notes }) {
  const { group, names, versions } = definition.spec;
  const [version] = versions;
  const schema = version.schema.openAPIV3Schema;
  const { spec, status } = schema.properties;
  return [
    `<!-- Generated from ${source} by scripts/gen-definition.mjs: change that and run npm run gen. -->`,
    `# ${names.kind}`,
    schema.description,
    `\`apiVersion: ${group}/${version.name}\`, \`kind: ${names.kind}\`${names.shortNames === undefined ? "" : `; for kubectl also \`${names.shortNames.join("`, `")}\``}. ${notes}`,
    rulesOf(schema)
      .map(({ message }) => sentenceOf(message))
      .join(" "),
    "## spec",
    fieldsOf(spec, "spec"),
    "## status",
    `\`kubectl explain ${names.singular}.status.FIELD\` describes any inner fields that are not listed here.`,
    fieldsOf(status, "status"),
  ]
    .filter((text) => text !== "")
    .join("\n\n")
    .concat("\n");
}

function descriptionOf(field, path) {
  if (field.description === undefined) {
    throw new Error(`${path} has no description in the definition`);
  }
  return field.description;
}

/** Nested like the fields. An object that stands at more than one place is listed at the first. */
function fieldsOf(root, rootName) {
  const places = new Map();
  const linesOf = (schema, path, indent) =>
    Object.entries(schema.properties ?? {}).flatMap(([name, field]) => {
      const [element, at] =
        field.items === undefined ? [field, `${path}${name}`] : [field.items, `${path}${name}[]`];
      const isRequired = rootName === "spec" && (schema.required ?? []).includes(name);
      const limits = limitsOf(field, isRequired);
      const fullPath = `${rootName}.${at}`;
      const sentences = [descriptionOf(field, at), ...rulesIn(field, at)];
      const row = (...more) =>
        `${indent}${listItem(fullPath, limits, [...sentences, ...more].join(" "))}`;
      if (element.properties === undefined || LIKE_IN_KUBERNETES.has(at)) return [row()];
      if (NAMES_ONLY.has(at)) {
        const names = Object.keys(element.properties).map((inner) => `\`${inner}\``);
        return [row(`Its fields are ${names.join(", ")}.${NAMES_ONLY.get(at)}`)];
      }
      const place = places.get(element) ?? LISTED_ELSEWHERE.get(fullPath);
      places.set(element, `\`${fullPath}\``);
      if (place !== undefined) return [row(`It has the same fields as ${place}.`)];
      // The inner fields of a record need their descriptions too, which this call checks.
      const inner = linesOf(element, `${at}.`, `${indent}  `);
      return RECORDS.has(fullPath) ? [row()] : [row(), ...inner];
    });
  return linesOf(root, "", "").join("\n");
}

/**
 * What can be given, and what holds without it. Lengths of texts and lists are left out: nobody
 * comes near them, and the API server names them.
 */
function limitsOf(schema, isRequired) {
  const { minimum, maximum } = schema;
  return [
    isRequired ? "required" : undefined,
    // An empty text is a field that is not set.
    schema.enum
      ?.filter((value) => value !== "")
      .map((value) => `\`${value}\``)
      .join(", "),
    range(minimum, maximum),
    defaultOf(schema),
  ];
}

function defaultOf(schema) {
  if (schema.default === undefined) {
    return schema.type === "boolean" ? "true or false" : undefined;
  }
  const isFilledByFields = typeof schema.default === "object" && schema.properties !== undefined;
  const isPlain = Object.values(schema.properties ?? {}).some((field) => "default" in field);
  return isFilledByFields && isPlain ? undefined : `default \`${textOf(schema.default)}\``;
}

function textOf(value) {
  if (typeof value !== "object") return String(value);
  const fields = Object.entries(value).map(([key, inner]) => `${key}: ${textOf(inner)}`);
  return `{${fields.join(", ")}}`;
}

/** Without the rules that begin with `unchanged()`: Kubernetes has those for the same field. */
function rulesIn(schema, path) {
  if (WITHOUT_RULES.has(path)) return [];
  const place = `spec.${path.replace(/\[\]$/, "")} `;
  return rulesOf(schema)
    .filter(({ message, optionalOldSelf }) => !optionalOldSelf && !IS_KNOWN.test(message))
    .map(({ message }) => sentenceOf(message.replace(place, "")));
}

/** What an error says about a wrong value, as a rule for any value; without the reason. */
function sentenceOf(message) {
  const text = message
    .replace(/^must have no such key: /, "")
    .replace(/^has both (\w+) and (\w+)/, "must not have both $1 and $2")
    .replace(/(, which is no limit,|: .*$)/g, "")
    .replaceAll(/\b(?:spec\.[\w.]+\w|metadata\.name)/g, (path) => `\`${path}\``)
    .replace(/ \.\.$/, " `..`");
  return `${text[0].toUpperCase()}${text.slice(1)}.`;
}

function range(from, to) {
  if (from === undefined) return undefined;
  return to === undefined ? `at least ${from}` : `${from} to ${to}`;
}
