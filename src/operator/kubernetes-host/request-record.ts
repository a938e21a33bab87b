/**
 * Admission webhooks and policies may change a StatefulSet before it is stored, so its fields do
 * not show what the operator has asked for. An annotation records that. It is outside of the pod
 * template, so that it restarts nothing, and outside of the immutable claim template, so that an
 * older operator can still write the StatefulSet.
 */
import { listAt, parseJson, textAt } from "../../utils/json.ts";
import type { ClaimTemplateFacts } from "../crd/claim-template.ts";
import { CONTAINER_NAME, REQUESTED_ANNOTATION } from "../crd/names.ts";
import { quantityValue } from "../crd/schema.ts";
import type { StatefulSet } from "../kube-runtime/kube-types.ts";
import { placementRulesOf, type TemplateRules } from "./admitted-placement.ts";
import type { StatefulSetManifest } from "./manifests/stateful-set.ts";

/** The number of earlier pod templates whose placement rules are remembered. */
const EARLIER_TEMPLATES_MAX = 16;

export interface RequestRecord {
  readonly image: string;
  /** The StorageClass and size of the claim template that the StatefulSet was created with. */
  readonly storageClassName: string | null;
  readonly size: string | null;
  /** The placement rules of the templates that running pods may come from, oldest first. */
  readonly earlier: readonly TemplateRules[];
}

/** Reads the record. Returns null if there is none, as with operators before 0.7.0. */
export function recordOf({ metadata }: StatefulSet): RequestRecord | null {
  const record = parseJson(metadata.annotations?.[REQUESTED_ANNOTATION] ?? "null");
  const image = textAt(record, "image");
  if (image === null) {
    return null;
  }
  return {
    image,
    storageClassName: textAt(record, "storageClassName"),
    size: textAt(record, "size"),
    earlier: listAt(record, "earlier").map((template) => ({
      hash: textAt(template, "hash") ?? "",
      rules: listAt(template, "rules").filter((rule) => typeof rule === "string"),
    })),
  };
}

/** Returns what the operator has requested. Without a record, the stored values count. */
export function requestOf(statefulSet: StatefulSet): RequestRecord {
  return recordOf(statefulSet) ?? { ...valuesOf(statefulSet), earlier: [] };
}

/** Returns the values that the recorded fields have in the object itself. */
export function valuesOf({
  spec,
}: StatefulSet | StatefulSetManifest): Omit<RequestRecord, "earlier"> {
  const [claim] = spec?.volumeClaimTemplates ?? [];
  const node = spec?.template?.spec?.containers.find(({ name }) => name === CONTAINER_NAME);
  return {
    image: node?.image ?? "",
    storageClassName: claim?.spec?.storageClassName ?? null,
    size: claim?.spec?.resources?.requests?.storage?.toString() ?? null,
  };
}

/** Describes the claims that the operator has asked a StatefulSet to create for new pods. */
export function claimTemplateOf(statefulSet: StatefulSet): ClaimTemplateFacts {
  const { storageClassName, size } = requestOf(statefulSet);
  const admittedClassName = valuesOf(statefulSet).storageClassName;
  return {
    storageClassName,
    bytes: quantityValue(size),
    ...(admittedClassName === storageClassName ? {} : { admittedClassName }),
  };
}

/** Returns the record to write with a manifest. `found` is the StatefulSet that it will update. */
export function nextRecord(
  manifest: StatefulSetManifest,
  found: StatefulSet | null,
): RequestRecord {
  const wanted = valuesOf(manifest);
  if (found === null) {
    return { ...wanted, earlier: [] };
  }
  const last = requestOf(found);
  const stored = placementRulesOf(found.spec?.template ?? {});
  const next = placementRulesOf(manifest.spec.template);
  if (stored.hash === next.hash && stored.rules.every((rule) => next.rules.includes(rule))) {
    return { ...last, image: wanted.image };
  }
  // One hash can stand for several stored templates, because policies come and go.
  const known = last.earlier.find(({ hash }) => hash === stored.hash);
  const rules = [...new Set([...(known?.rules ?? []), ...stored.rules])];
  const earlier = [...last.earlier.filter((one) => one !== known), { hash: stored.hash, rules }];
  return { ...last, image: wanted.image, earlier: earlier.slice(-EARLIER_TEMPLATES_MAX) };
}
