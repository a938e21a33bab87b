import { type FakeAnswer, selectionOf } from "../../../support/fake-api-answers.ts";
import {
  type FakeApiObjects,
  type FakeObject,
  type Json,
  notFound,
} from "../../../support/fake-api-objects.ts";
import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import {
  claimName,
  CONTAINER_NAME,
  podOrdinal,
  UNCOUNTED_AT_ANNOTATION,
  UNCOUNTED_LABEL,
} from "../../../../src/operator/crd/names.ts";
import { integerAt, textAt, valueAt } from "../../../../src/utils/json.ts";
import { KEY, type StoredPod } from "./api-state.ts";
import {
  checkUid,
  type KubeCall,
  type KubeParts,
  notSimulated,
  seenBy,
  tell,
  uidToDelete,
} from "./kube-request.ts";
import { labelsOf, machineName } from "./scheduler.ts";

/** The members' pods, and in lists also those of Jobs, which are among `objects`. */
export function answerPods(call: KubeCall, parts: KubeParts, objects: FakeApiObjects): FakeAnswer {
  const { pods } = parts.api.state;
  const { request, kind, name } = call;
  if (name === null && request.method === "GET") {
    const members = [...pods.values()].map((pod) => toObject(pod, parts));
    const items = [...members, ...objects.list(kind, KEY.namespace)].filter(selectionOf(request));
    return { status: 200, body: { metadata: { resourceVersion: "1" }, items } };
  }
  const pod = pods.get(podOrdinal(KEY.name, name ?? "") ?? -1);
  if (pod === undefined) {
    throw notFound({ kind, namespace: KEY.namespace, name: name ?? "" });
  }
  const mark = valueAt(request.body, "metadata", "labels", UNCOUNTED_LABEL);
  if (request.method === "PATCH" && mark !== undefined) {
    tell(parts, call.caller, `has ${pod.name} ${mark === null ? "counted" : "uncounted"}`);
    const at = valueAt(request.body, "metadata", "annotations", UNCOUNTED_AT_ANNOTATION);
    const { [UNCOUNTED_AT_ANNOTATION]: _before, ...kept } = pod.annotations;
    const annotations = typeof at === "string" ? { ...kept, [UNCOUNTED_AT_ANNOTATION]: at } : kept;
    parts.api.putPod({ ...pod, annotations, isUncounted: mark !== null });
    return { status: 200, body: toObject(pod, parts) };
  }
  if (request.method !== "DELETE") {
    throw notSimulated(call);
  }
  checkUid(pod.name, pod.uid, uidToDelete(request));
  remove(pod, call, parts);
  if (integerAt(request.body, "gracePeriodSeconds") === 0) {
    parts.pods.deleteByForce(pod.ordinal);
  }
  return { status: 200, body: toObject(pod, parts) };
}

/** Counts in the disruption budget, as of Kubernetes 1.34, whose status is never behind here. */
export function answerEviction(
  call: KubeCall,
  parts: KubeParts,
  budget: FakeObject | null,
): FakeAnswer {
  const { pods } = parts.api.state;
  const { kind, name } = call;
  const pod = pods.get(podOrdinal(KEY.name, name ?? "") ?? -1);
  if (pod === undefined) {
    throw notFound({ kind, namespace: KEY.namespace, name: name ?? "" });
  }
  const { currentHealthy, desiredHealthy } = statusOfBudget(budget, parts);
  const isSpared = pod.phase === "running" && pod.terminationDueUs === null;
  const isAllowed =
    currentHealthy > desiredHealthy || (!pod.isReady && currentHealthy === desiredHealthy);
  if (budget !== null && isSpared && !isAllowed) {
    const message = `The disruption budget ${budget.metadata.name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
    const details = { causes: [{ reason: "DisruptionBudget", message }] };
    return { status: 429, body: { kind: "Status", status: "Failure", code: 429, details } };
  }
  const asked = textAt(call.request.body, "deleteOptions", "preconditions", "uid");
  checkUid(pod.name, pod.uid, asked);
  remove(pod, call, parts);
  return { status: 201, body: { kind: "Status", status: "Success", code: 201 } };
}

/** What the disruption controller writes. */
export function statusOfBudget(
  budget: FakeObject | null,
  { api }: KubeParts,
): { readonly [Field in "expectedPods" | "currentHealthy" | "desiredHealthy"]: number } {
  const { set, pods } = api.state;
  return {
    expectedPods: set?.size ?? 0,
    currentHealthy: [...pods.values()].filter(({ isReady }) => isReady).length,
    desiredHealthy: integerAt(budget, "spec", "minAvailable") ?? 0,
  };
}

function remove(pod: StoredPod, { caller }: KubeCall, parts: KubeParts): void {
  const seen = seenBy(caller);
  if (pod.terminationDueUs !== null) {
    return;
  }
  tell(parts, caller, `deletes ${pod.name}`);
  // All go with a deleted resource.
  if (seen.metadata.deletionTimestamp === undefined) {
    parts.checks.deletingPod(pod, seen, caller.name);
  }
  parts.pods.terminate(pod);
}

const REFUSED = {
  type: "PodScheduled",
  status: "False",
  reason: "Unschedulable",
  message: "1 node(s) didn't match pod topology spread constraints",
};

/** Each ordinal has a Kubernetes node of its own. */
function toObject(pod: StoredPod, { clock, simulation }: KubeParts): FakeObject {
  const isWaiting = simulation.options.zones !== undefined && pod.zone === undefined;
  const { name, ordinal, uid, annotations, createdUs, startedUs, terminationDueUs } = pod;
  const state: Json =
    pod.hasFailingDisk === true
      ? { terminated: { exitCode: EXIT_CODE.io, message: "IO error: Input/output error" } }
      : startedUs === null
        ? { waiting: { reason: "ContainerCreating" } }
        : { running: { startedAt: clock.timeAt(startedUs) } };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      namespace: KEY.namespace,
      uid,
      resourceVersion: "1",
      generation: 1,
      creationTimestamp: clock.timeAt(createdUs),
      labels: labelsOf(pod),
      annotations: { ...annotations },
      ...(terminationDueUs === null
        ? {}
        : { deletionTimestamp: clock.timeAt(terminationDueUs), deletionGracePeriodSeconds: 60 }),
    },
    spec: {
      ...(isWaiting ? {} : { nodeName: machineName(ordinal, pod.zone) }),
      topologySpreadConstraints: JSON.parse(JSON.stringify(pod.constraints)) as Json,
      volumes: [{ persistentVolumeClaim: { claimName: claimName(KEY.name, ordinal) } }],
    },
    status: {
      phase: pod.phase === "running" ? "Running" : "Pending",
      conditions: [
        { type: "Ready", status: pod.isReady ? "True" : "False" },
        ...(isWaiting && pod.wasRefused === true ? [REFUSED] : []),
      ],
      containerStatuses: [{ name: CONTAINER_NAME, restartCount: pod.restarts, state }],
    },
  };
}
