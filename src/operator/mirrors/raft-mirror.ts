import type { RaftMirrorSpec, RaftMirrorStatus } from "../../gen/raftmirror.d.ts";
import { isRecord, listAt, textAt, valueAt } from "../../utils/json.ts";
import { HostError } from "../crd/host-error.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";

export type { RaftMirrorStatus };

export interface RaftMirror extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly namespace: string };
  readonly spec: RaftMirrorSpec;
  readonly status?: RaftMirrorStatus;
}

/**
 * Converts an object from the API server, which has already validated it and filled in defaults.
 *
 * @throws HostError INVALID if the installed CRD is not the one that this operator knows.
 */
export function toRaftMirror(object: KubeObject): RaftMirror {
  if (!isRaftMirror(object)) {
    throw new HostError(
      `RaftMirror ${object.metadata.namespace ?? ""}/${object.metadata.name} is incomplete: apply the CRD that came with this operator`,
      { code: "INVALID", what: "spec" },
    );
  }
  return object;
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
