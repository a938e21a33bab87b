import { selectionOf } from "../../../support/fake-api-answers.ts";
import { type FakeObject, FakeRefusal, notFound } from "../../../support/fake-api-objects.ts";
import { claimName, claimOrdinal, selectorLabels } from "../../../../src/operator/crd/names.ts";
import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import { isTextMap, textAt, valueAt } from "../../../../src/utils/json.ts";
import { KEY, type StoredClaim } from "./api-state.ts";
import {
  type AnswerKind,
  checkUid,
  type KubeCall,
  type KubeParts,
  refusing,
  seenBy,
  tell,
  uidToDelete,
} from "./kube-request.ts";

const SIZE = ["spec", "resources", "requests", "storage"] as const;

/** The PersistentVolumeClaims, each of which has its volume. */
export const answerClaims: AnswerKind = (call, parts) => {
  const { api } = parts;
  const { request, kind } = call;
  const { claims } = api.state;
  if (request.method === "GET") {
    const items = [...claims.values()].map(toObject).filter(selectionOf(request));
    return { status: 200, body: { metadata: { resourceVersion: "1" }, items } };
  }
  const name = call.name ?? textAt(request.body, "metadata", "name") ?? "";
  const ordinal = claimOrdinal(KEY.name, name);
  const found = claims.get(ordinal ?? -1);
  if (request.method === "POST") {
    if (found !== undefined || ordinal === null) {
      throw new FakeRefusal(409, "AlreadyExists", `${name} already exists`, name);
    }
    const bytes = quantityValue(textAt(request.body, ...SIZE)) ?? 0;
    const uid = api.newUid("claim");
    const annotations = annotationsOf(call);
    const sizes = { requestedBytes: bytes, bytes };
    const stored = { ordinal, name, uid, isTerminating: false, annotations, ...sizes };
    api.putClaim(stored);
    return { status: 201, body: toObject(stored) };
  }
  if (found === undefined) {
    throw notFound({ kind, namespace: KEY.namespace, name });
  }
  if (request.method === "DELETE") {
    checkUid(name, found.uid, uidToDelete(request));
    remove(found, call, parts);
  } else {
    checkUid(name, found.uid, textAt(request.body, "metadata", "uid"));
    patch(found, call, parts);
  }
  return { status: 200, body: toObject(api.state.claims.get(found.ordinal) ?? found) };
};

function remove(claim: StoredClaim, { caller }: KubeCall, { api, ...parts }: KubeParts): void {
  tell({ api, ...parts }, caller, `deletes ${claim.name}`);
  parts.checks.deletingClaim(claim, seenBy(caller));
  api.putClaim({ ...claim, isTerminating: true });
}

function patch(claim: StoredClaim, call: KubeCall, parts: KubeParts): void {
  const { api, checks } = parts;
  const { request, caller } = call;
  const size = textAt(request.body, ...SIZE);
  if (size === null) {
    api.putClaim({ ...claim, annotations: { ...claim.annotations, ...annotationsOf(call) } });
    return;
  }
  tell(parts, caller, `asks for ${size} for ${claim.name}`);
  const bytes = quantityValue(size) ?? 0;
  checks.resizingClaim(claim, { bytes, seen: seenBy(caller), by: caller.name });
  refusing(claim.name, () => api.resizeClaim(claim, bytes));
}

function annotationsOf({ request }: KubeCall): Readonly<Record<string, string>> {
  const asked = valueAt(request.body, "metadata", "annotations");
  return isTextMap(asked) ? asked : {};
}

function toObject(claim: StoredClaim): FakeObject {
  const { ordinal, uid, annotations, isTerminating, requestedBytes, bytes, storageClassName } =
    claim;
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      name: claimName(KEY.name, ordinal),
      namespace: KEY.namespace,
      uid,
      resourceVersion: "1",
      generation: 1,
      creationTimestamp: "2026-01-01T00:00:00Z",
      labels: { ...selectorLabels(KEY.name) },
      annotations: { ...annotations },
      ...(isTerminating ? { deletionTimestamp: "2026-01-01T00:00:00Z" } : {}),
    },
    spec: {
      ...(storageClassName === undefined ? {} : { storageClassName }),
      ...(claim.zone === undefined ? {} : { volumeName: claim.zone }),
      resources: { requests: { storage: String(requestedBytes) } },
    },
    status: { phase: "Bound", capacity: { storage: String(bytes) } },
  };
}
