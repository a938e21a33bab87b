import type { RaftMirrorSpec, RaftMirrorStatus } from "../../gen/raftmirror.d.ts";
import { isRecord, listAt, textAt, valueAt } from "../../utils/json.ts";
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
