// Writes the page of the chart's values from values.yaml, whose comments say what each is for, and
// from its schema. Also writes the table of the operator's rights, from the rules of its roles.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isMap, parse, parseDocument } from "yaml";
import { listItem, settleFiles, withGeneratedPart } from "./generated-files.mjs";
import { root } from "./tools.mjs";

const CHART = "charts/raft-operator";
const VALUES = `${CHART}/values.yaml`;
const HELPERS = `${CHART}/templates/_helpers.tpl`;
const PERMISSIONS = "docs/reference/permissions.md";
/** Kubernetes knows what is in them. */
const WHOLE = new Set([
  "resources",
  "podSecurityContext",
  "securityContext",
  "monitoring.dashboardLabels",
]);
/** As in most charts, so the page only names them. */
const USUAL = new Set([
  "image.pullPolicy",
  "serviceAccount.create",
  "serviceAccount.name",
  "serviceAccount.annotations",
  "extraEnv",
  "podSecurityContext",
  "securityContext",
  "podAnnotations",
  "podLabels",
  "tolerations",
  "affinity",
  "priorityClassName",
  "nameOverride",
  "fullnameOverride",
]);

const read = (path) => readFileSync(join(root, path), "utf8");
const schema = JSON.parse(read(`${CHART}/values.schema.json`));

/** @throws Error for a value without a comment: `helm show values` would not explain it either. */
function rowsOf(map, allowed, path) {
  // The comment above a map's first field belongs to the map for the parser.
  let comment = map.commentBefore;
  return map.items.flatMap(({ key, value }) => {
    const name = path === "" ? key.value : `${path}.${key.value}`;
    const field = allowed?.properties?.[key.value];
    const text = (key.commentBefore ?? comment ?? "").trim().replaceAll(/\s*\n\s*/g, " ");
    comment = undefined;
    if (isMap(value) && value.items.length > 0 && !WHOLE.has(name)) {
      return rowsOf(value, field, name);
    }
    if (text === "") {
      throw new Error(`${name} has no comment in ${VALUES}`);
    }
    const facts = [allowedOf(field), defaultOf(value.toJSON())];
    return USUAL.has(name) ? [] : [listItem(name, facts, text)];
  });
}

function defaultOf(value) {
  const isEmpty =
    value === "" ||
    value === false ||
    (typeof value === "object" && Object.keys(value).length === 0);
  return isEmpty ? "" : `default \`${typeof value === "string" ? value : JSON.stringify(value)}\``;
}

function allowedOf({ enum: values, minimum, maximum } = {}) {
  if (values !== undefined) {
    return values.map((value) => `\`${value}\``).join(", ");
  }
  return minimum === undefined || maximum === undefined ? "" : `${minimum} to ${maximum}`;
}

/** One row for all resources that have the same verbs. */
function rightsTable() {
  const [, rules] = /define "raft-operator\.rules" -}}\n([^]*?){{- end/.exec(read(HELPERS));
  const rows = new Map();
  for (const { resources, verbs } of parse(rules)) {
    const key = verbs.join(", ");
    rows.set(key, [...(rows.get(key) ?? []), ...resources.map((name) => `\`${name}\``)]);
  }
  const lines = [...rows].map(([verbs, resources]) => `| ${resources.join(", ")} | ${verbs} |`);
  return ["| resources | verbs |", "|---|---|", ...lines].join("\n");
}

const page = [
  `<!-- Generated from ${VALUES} by scripts/gen-chart-reference.mjs: change that and run npm run gen. -->`,
  "# Values of the chart `raft-operator`",
  "Give them with `--set NAME=VALUE` or `--values FILE` to `helm install` and `helm upgrade`. Unknown names and values are refused. A key that is left empty gets its default, or Helm names it as missing. Values without a default are empty or `false`. Clusters have settings [of their own](raftcluster.md).",
  rowsOf(parseDocument(read(VALUES)).contents, schema, "").join("\n"),
  `\`helm show values\` also explains the usual ones: \`${[...USUAL].join("`, `")}\`.`,
];
settleFiles(
  {
    "docs/reference/chart-values.md": `${page.join("\n\n")}\n`,
    [PERMISSIONS]: withGeneratedPart(PERMISSIONS, rightsTable()),
  },
  CHART,
);
