import {
  FakeRefusal,
  type FakeObject,
  type Json,
  notFound,
} from "../../../support/fake-api-objects.ts";
import { CONTAINER_NAME } from "../../../../src/operator/crd/names.ts";
import { quantityValue } from "../../../../src/operator/crd/schema.ts";
import { integerAt, listAt, textAt } from "../../../../src/utils/json.ts";
import { constraintsOf, KEY, storageClassOf, type StoredSet, templateText } from "./api-state.ts";
import {
  type AnswerKind,
  checkUid,
  type KubeCall,
  type KubeParts,
  notSimulated,
  seenBy,
  tell,
  uidToDelete,
} from "./kube-request.ts";

/** The StatefulSet. */
export const answerSet: AnswerKind = (call, parts) => {
  const { set } = parts.api.state;
  const { method } = call.request;
  if (method === "PATCH" && call.request.contentType === "application/apply-patch+yaml") {
    return { status: 200, body: toObject(apply(call, parts)) };
  }
  if (set === null || call.name !== KEY.name) {
    throw notFound({ kind: call.kind, ...KEY });
  }
  switch (method) {
    case "GET":
      return { status: 200, body: toObject(set) };
    case "PATCH":
      return { status: 200, body: toObject(scale(set, call, parts)) };
    case "DELETE":
      checkUid(KEY.name, set.uid, uidToDelete(call.request));
      tell(parts, call.caller, "deletes the StatefulSet");
      parts.api.change({
        set: null,
        arePodsOrphaned: textAt(call.request.body, "propagationPolicy") === "Orphan",
      });
      return { status: 200, body: toObject(set) };
    default:
      throw notSimulated(call);
  }
};

/** The operator changes only the size if its whole manifest was not taken. */
function scale(set: StoredSet, call: KubeCall, parts: KubeParts): StoredSet {
  const { request, caller } = call;
  const size = integerAt(request.body, "spec", "replicas");
  if (size === null) {
    throw notSimulated(call);
  }
  checkUid(KEY.name, set.uid, textAt(request.body, "metadata", "uid"));
  checkVersion(request.body, set);
  return store({ ...set, size }, caller, parts);
}

function checkVersion(asked: Json | null, set: StoredSet | null): void {
  const version = textAt(asked, "metadata", "resourceVersion");
  if (version !== null && version !== String(set?.version)) {
    throw new FakeRefusal(409, "Conflict", "the StatefulSet has been modified", KEY.name);
  }
}

function apply({ request, caller }: KubeCall, parts: KubeParts): StoredSet {
  const { set } = parts.api.state;
  const asked = request.body ?? {};
  checkVersion(asked, set);
  const wanted = toStored(parts.api.hasStartOrdinals ? asked : withoutOrdinals(asked));
  if (
    set !== null &&
    (set.claimBytes !== wanted.claimBytes || storageClassOf(set) !== storageClassOf(wanted))
  ) {
    const message = "updates to statefulset spec for volumeClaimTemplates are forbidden";
    throw new FakeRefusal(422, "Invalid", message, KEY.name);
  }
  return store(wanted, caller, parts);
}

function withoutOrdinals(asked: Json): Json {
  const { ordinals: _dropped, ...spec } = asked["spec"] as Json;
  return { ...asked, spec };
}

function store(
  wanted: Omit<StoredSet, "uid" | "version">,
  caller: KubeCall["caller"],
  parts: KubeParts,
): StoredSet {
  const { api, checks } = parts;
  const { set } = api.state;
  if (set !== null && set.size === wanted.size && set.manifestText === wanted.manifestText) {
    return set;
  }
  tell(parts, caller, `scales from ${set?.size ?? 0} to ${wanted.size} pods`);
  checks.scaling({ by: caller.name, seen: seenBy(caller) });
  const stored = { ...wanted, uid: set?.uid ?? api.newUid("set"), version: api.newVersion() };
  api.change({ set: stored, arePodsOrphaned: false });
  return stored;
}

function toStored(asked: Json): Omit<StoredSet, "uid" | "version"> {
  const { resourceVersion: _seen, ...metadata } = asked["metadata"] as Json;
  const manifest = { ...asked, metadata, spec: { ...(asked["spec"] as Json), replicas: null } };
  const [claim] = listAt(asked, "spec", "volumeClaimTemplates");
  const container = listAt(asked, "spec", "template", "spec", "containers").find(
    (one) => textAt(one, "name") === CONTAINER_NAME,
  );
  const level = listAt(container, "args").find((arg) => String(arg).startsWith("--log-level="));
  const image = textAt(container, "image") ?? "";
  return {
    ownerUid: textAt(listAt(asked, "metadata", "ownerReferences")[0], "uid") ?? "",
    size: integerAt(asked, "spec", "replicas") ?? 1,
    image,
    template: templateText(image, String(level).replace("--log-level=", ""), constraintsOf(asked)),
    claimBytes: quantityValue(textAt(claim, "spec", "resources", "requests", "storage")) ?? 0,
    manifest,
    manifestText: JSON.stringify(manifest),
  };
}

function toObject({ uid, version, size, manifest }: StoredSet): FakeObject {
  const metadata = manifest["metadata"] as FakeObject["metadata"];
  const versions = { uid, resourceVersion: String(version), generation: version };
  return {
    ...manifest,
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { ...metadata, ...versions },
    spec: { ...(manifest["spec"] as Json), replicas: size },
  };
}
