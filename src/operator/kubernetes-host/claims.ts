import type { RaftCluster } from "../crd/api-types.ts";
import { MEMBERS_MAX } from "../crd/api-types.ts";
import { claimName, selectorText } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { VOLUME_CLAIMS } from "../kube-runtime/kube-kinds.ts";
import type { Claim } from "../kube-runtime/kube-types.ts";

/**
 * Lists the volume claims of a cluster. Claims without the cluster's label count too, because a
 * StatefulSet uses a claim by its name, and somebody may have restored the claims by hand.
 */
export async function listClaims(
  client: KubeClient,
  cluster: RaftCluster,
  signal: AbortSignal,
): Promise<readonly Claim[]> {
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

/**
 * Whether the claim is still waiting for a new, empty volume. A claim with a data source does not
 * count, because a user has created it.
 */
export function isUnused(claim: Claim): boolean {
  const { volumeName, dataSource, dataSourceRef, selector } = claim.spec ?? {};
  return (
    claim.status?.phase === "Pending" && !(volumeName || dataSource || dataSourceRef || selector)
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
