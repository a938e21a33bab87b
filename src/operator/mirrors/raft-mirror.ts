import type { RaftMirrorSpec, RaftMirrorStatus } from "../../gen/raftmirror.d.ts";
import { isRecord, listAt, textAt, valueAt } from "../../utils/json.ts";
import { originalOf, type Recorded, recordOf, type ResourceRecord } from "../crd/record.ts";
import { type KubeObject, toResource } from "../kube-runtime/kube-object.ts";

export type { RaftMirrorStatus };

export interface RaftMirror extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly namespace: string };
  readonly spec: RaftMirrorSpec;
  readonly status?: RaftMirrorStatus;
}

export function toRaftMirror(object: KubeObject): RaftMirror {
  return toResource(object, "RaftMirror", isRaftMirror);
}

function isRaftMirror(object: KubeObject): object is RaftMirror {
  return (
    object.metadata.namespace !== undefined &&
    textAt(object, "spec", "clusterName") !== null &&
    listAt(object, "spec", "source", "endpoints").length > 0 &&
    isRecord(valueAt(object, "spec", "resources")) &&
    isRecord(valueAt(object, "status") ?? {})
  );
}

export function isPromoted({ status }: Pick<RaftMirror, "status">): boolean {
  return status?.phase === "Promoted";
}

/**
 * Returns the mirror with the promotion in its record, if its status lacks that. A copy of the
 * resource begins without a status.
 */
export function withRecordedPromotion(mirror: RaftMirror): RaftMirror {
  const clusterID = textAt(recordOf(mirror), "promotedInto");
  return clusterID === null || isPromoted(mirror)
    ? mirror
    : { ...mirror, status: { ...mirror.status, phase: "Promoted", clusterID } };
}

/**
 * Returns the id under which the mirror's pods guard its promotion. A copy keeps the id of its
 * original, so that it still fences a source that returns.
 */
export function guardIdOf(mirror: Recorded): string {
  return textAt(originalOf(mirror), "uid") ?? mirror.metadata.uid;
}

/** Whether this is a copy of a mirror that had been promoted. Its target's volumes may be older. */
export function isPromotedCopy(mirror: RaftMirror): boolean {
  const record = originalOf(mirror);
  return textAt(record, "promotedInto") !== null && record?.["promotedBy"] !== mirror.metadata.uid;
}

export function mirrorRecordOf(mirror: RaftMirror): ResourceRecord {
  const { promotedBy = mirror.metadata.uid } = recordOf(mirror) ?? {};
  const promotion = { promotedInto: mirror.status?.clusterID ?? "", promotedBy };
  return { uid: guardIdOf(mirror), ...(isPromoted(mirror) && promotion) };
}
