import { isRecord, listAt, textAt } from "../../utils/json.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { MEMBERS_MAX } from "../crd/api-types.ts";
import { claimName, selectorText } from "../crd/names.ts";
import { quantityValue } from "../crd/schema.ts";
import type { ClaimTemplateFacts } from "../crd/claim-template.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { VOLUME_CLAIMS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";

/**
 * Lists the volume claims of a cluster. Claims without the cluster's label count too, because a
 * StatefulSet uses a claim by its name, and somebody may have restored the claims by hand.
 */
export async function listClaims(
  client: KubeClient,
  cluster: RaftCluster,
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  const { namespace, name } = cluster.metadata;
  const labelled = await client.list(
    VOLUME_CLAIMS,
    { namespace, labelSelector: selectorText(name) },
    signal,
  );
  const known = new Set(labelled.items.map(({ metadata }) => metadata.name));
  const others = ordinalsTaken(cluster)
    .map((ordinal) => claimName(name, ordinal))
    .filter((claim) => !known.has(claim));
  // Each volume claim that may lack the cluster's label is looked up with a list request filtered
  // by name, because the operator's role does not allow `get` on claims.
  const found = await Promise.all(
    others.map((claim) =>
      client.list(VOLUME_CLAIMS, { namespace, fieldSelector: `metadata.name=${claim}` }, signal),
    ),
  );
  return [...labelled.items, ...found.flatMap(({ items }) => items)];
}

/** Describes the claims that a StatefulSet creates for new pods. */
export function claimTemplateOf(statefulSet: KubeObject): ClaimTemplateFacts {
  const [claim] = listAt(statefulSet, "spec", "volumeClaimTemplates");
  return {
    storageClassName: textAt(claim, "spec", "storageClassName"),
    bytes: quantityValue(textAt(claim, "spec", "resources", "requests", "storage") ?? undefined),
  };
}

/**
 * Whether the claim is still waiting for a new, empty volume. A claim with a data source does not
 * count, because a user has created it.
 */
export function isUnused(claim: KubeObject): boolean {
  const { spec } = claim;
  return (
    textAt(claim, "status", "phase") === "Pending" &&
    ["volumeName", "dataSource", "dataSourceRef", "selector"].every(
      (field) => !isRecord(spec) || spec[field] === undefined || spec[field] === "",
    )
  );
}

/**
 * Returns the pod ordinals at which a volume claim belongs to the cluster even without the
 * cluster's label. Until the cluster is bootstrapped, the contents of the volumes are unknown, so
 * that is every ordinal. Afterwards it is only the ordinals of members, and of a member that was
 * just removed. So a volume that somebody created at an unused ordinal is never deleted.
 */
function ordinalsTaken({ metadata, status }: RaftCluster): readonly number[] {
  if (status?.clusterID === undefined || status.operation?.type === "Bootstrap") {
    const isDeleted = metadata.deletionTimestamp !== undefined;
    return isDeleted ? [] : Array.from({ length: MEMBERS_MAX }, (_, ordinal) => ordinal);
  }
  const { members = [], operation } = status;
  const removed = operation?.type === "RemoveMember" ? [operation.ordinal] : [];
  const ordinals = [...members.map(({ ordinal }) => ordinal), ...removed];
  return [...new Set(ordinals)].filter((ordinal) => ordinal >= 0);
}
