import { isJsonObject, within } from "../../../operator/crd/schema.ts";
import type { JsonObject } from "../../../operator/crd/schema.ts";
import type { SourceValue } from "../../yaml/convert.ts";
import type { YamlDocument } from "../../yaml/documents.ts";
import { YamlError } from "../../yaml/source-text.ts";

/** One Kubernetes resource in a file. */
export interface Resource {
  readonly kind: string;
  readonly name: string;
  /** The resource's kind and name for messages, such as `Namespace store`. */
  readonly title: string;
  readonly line: number;
  /** The parsed resource, without the metadata fields that only an API server writes. */
  readonly value: unknown;
  readonly document: YamlDocument;
  /** The resource's path in the YAML document: empty, or for example `items[0]` in a list. */
  readonly path: string;
}

/**
 * The metadata fields that the API server writes. They are present in every exported manifest, and
 * are ignored here.
 */
const SERVER_FIELDS: ReadonlySet<string> = new Set([
  "creationTimestamp",
  "deletionGracePeriodSeconds",
  "deletionTimestamp",
  "finalizers",
  "generateName",
  "generation",
  "managedFields",
  "ownerReferences",
  "resourceVersion",
  "selfLink",
  "uid",
]);

/**
 * All resources of a file, including those inside a `kind: List`.
 *
 * @throws YamlError if one of several is not a resource.
 */
export function findResources(documents: readonly YamlDocument[]): readonly Resource[] {
  const resources = documents.flatMap((document) => {
    const { value } = document;
    if (isJsonObject(value) && Array.isArray(value["items"])) {
      const items: readonly unknown[] = value["items"];
      return items.map((item, at) =>
        describe({ value: withListKind(item, value), document, path: `items[${at}]` }),
      );
    }
    return [describe({ value, document, path: "" })];
  });
  const stray = resources.find(({ kind }) => kind === "");
  if (stray !== undefined && resources.length > 1) {
    throw new YamlError(
      "this document has no kind: each one needs apiVersion and kind",
      stray.line,
    );
  }
  return resources;
}

/**
 * Returns the line and source text of a field. For a missing field, it returns those of the
 * innermost mapping around it.
 */
export function sourceOf(
  { document, path }: Pick<Resource, "document" | "path">,
  field: string,
): SourceValue {
  let at = within(path, field);
  // If the field is missing from the YAML, shorten its path until it names a parent that exists.
  // Field names may contain dots themselves, so every dot is tried as a place to cut.
  while (at !== "" && !document.sources.has(at)) {
    at = at.slice(0, Math.max(at.lastIndexOf("."), at.lastIndexOf("["), 0));
  }
  return document.sources.get(at) ?? { line: 1, text: "" };
}

function describe(found: Pick<Resource, "value" | "document" | "path">): Resource {
  const { value, document, path } = found;
  const fields = isJsonObject(value) ? value : {};
  const metadata = isJsonObject(fields["metadata"]) ? fields["metadata"] : {};
  const kind = textOf(fields["kind"]);
  const name = textOf(metadata["name"]);
  return {
    kind,
    name,
    title: `${kind === "" ? "something without a kind" : kind} ${name}`.trimEnd(),
    line: sourceOf(found, "").line,
    value: withoutServerFields(value),
    document,
    path,
  };
}

function withoutServerFields(value: unknown): unknown {
  if (!isJsonObject(value) || !isJsonObject(value["metadata"])) {
    return value;
  }
  const metadata = Object.entries(value["metadata"]).filter(([name]) => !SERVER_FIELDS.has(name));
  return { ...value, metadata: Object.fromEntries(metadata) };
}

/** Items of a RaftClusterList may omit kind and apiVersion, which follow from the list. */
function withListKind(item: unknown, list: JsonObject): unknown {
  const kind = textOf(list["kind"]).replace(/List$/, "");
  return isJsonObject(item) && item["kind"] === undefined && kind !== ""
    ? { apiVersion: list["apiVersion"], kind, ...item }
    : item;
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}
