import { notFound } from "../../../support/fake-api-objects.ts";
import type { RaftCluster, RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { listAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { KEY } from "./api-state.ts";
import {
  type AnswerKind,
  type KubeCall,
  type KubeParts,
  notSimulated,
  refusing,
  tell,
} from "./kube-request.ts";

/** The RaftCluster. */
export const answerCluster: AnswerKind = (call, parts) => {
  const { api } = parts;
  const { kind, name, request } = call;
  const { cluster } = api.state;
  if (cluster === null || name !== KEY.name) {
    throw notFound({ kind, ...KEY });
  }
  const resourceVersion = textAt(request.body, "metadata", "resourceVersion") ?? "";
  const seen = { ...cluster, metadata: { ...cluster.metadata, resourceVersion } };
  switch (request.method) {
    case "GET":
      return { status: 200, body: { ...cluster } };
    case "PUT": {
      const stored = refusing(KEY.name, () => writeStatus(call, parts, seen));
      return { status: 200, body: { ...stored } };
    }
    case "PATCH":
      refusing(KEY.name, () => patchMetadata(call, parts, seen));
      return { status: 200, body: { ...(api.state.cluster ?? cluster) } };
    default:
      throw notSimulated(call);
  }
};

function writeStatus(
  { request, caller }: KubeCall,
  parts: KubeParts,
  seen: RaftCluster,
): RaftCluster {
  const { api, checks } = parts;
  const before = api.state.cluster?.status;
  const status = (request.body?.["status"] ?? {}) as RaftClusterStatus;
  const stored = api.writeStatus(seen, status);
  checks.writingStatus(before, status);
  for (const field of ["recovery", "restore", "operation"] as const) {
    const text = JSON.stringify(status[field] ?? null);
    if (JSON.stringify(before?.[field] ?? null) !== text) {
      tell(parts, caller, `writes ${field} ${text}`);
    }
  }
  return stored;
}

function patchMetadata(call: KubeCall, parts: KubeParts, seen: RaftCluster): void {
  const { api, checks } = parts;
  const { request, caller } = call;
  const annotations = valueAt(request.body, "metadata", "annotations");
  const finalizers = valueAt(request.body, "metadata", "finalizers");
  if (finalizers !== undefined) {
    const left = listAt(request.body, "metadata", "finalizers").map(String);
    api.writeFinalizers(seen, left);
    if (left.length === 0) {
      checks.lettingGo(caller.name);
      tell(parts, caller, "lets the resource go");
    }
  } else if (annotations !== undefined) {
    for (const [name, value] of Object.entries(annotations as object)) {
      api.setAnnotation(seen, name, value === null ? null : String(value));
    }
  } else {
    throw notSimulated(call);
  }
}
