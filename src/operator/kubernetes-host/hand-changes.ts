import { CLAIM_RETENTION, UPDATE_STRATEGY } from "./manifests/stateful-set.ts";
import { isRecord, parseJson, valueAt } from "../../utils/json.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { CONTAINER_NAME } from "../crd/names.ts";
import { KUBE_CLIENT_DEFAULTS } from "../kube-runtime/kube-client.ts";
import { isOwned } from "./owned-objects.ts";
import { requestedFirstOrdinal } from "./pod-range.ts";
import { requestOf, valuesOf } from "./request-record.ts";
import type { ManagedFieldsEntry, StatefulSet } from "../kube-runtime/kube-types.ts";

/**
 * The pod template annotation that `kubectl rollout restart` sets. The command changes nothing
 * else.
 */
export const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

/**
 * The most fields that are named when the operator reports manual changes to the StatefulSet's pod
 * template. A longer list would not help the user.
 */
const FIELDS_MAX = 5;

/**
 * Returns the fields of the StatefulSet's pod template that somebody else has set and the operator
 * does not manage. Server-side apply leaves them in place, so every new pod gets them. `owner` is
 * the operator's field manager name.
 */
export function fieldsSetByHand(statefulSet: StatefulSet, owner: string): readonly string[] {
  return foreignFields(statefulSet, owner).slice(0, FIELDS_MAX);
}

/**
 * Whether somebody has replaced the requested image, as `kubectl set image` does. That makes them
 * the field's manager, whereas a change by admission leaves the field to the operator.
 */
export function isImageSetByHand(statefulSet: StatefulSet): boolean {
  return (
    valuesOf(statefulSet).image !== requestOf(statefulSet).image &&
    foreignFields(statefulSet, KUBE_CLIENT_DEFAULTS.fieldOwner).includes(
      `spec.template.spec.containers[${CONTAINER_NAME}].image`,
    )
  );
}

function foreignFields(statefulSet: StatefulSet, owner: string): readonly string[] {
  const owned = (isOurs: boolean): readonly string[] =>
    (statefulSet.metadata.managedFields ?? [])
      .filter((entry) => (entry.manager === owner) === isOurs)
      .flatMap((entry) => leaves(valueAt(entry.fieldsV1, "f:spec", "f:template"), "spec.template"));
  const ours = new Set(owned(true));
  const theirs = owned(false).filter(
    (field) => !ours.has(field) && !field.endsWith(`.${RESTARTED_AT}`),
  );
  return [...new Set(theirs)];
}

/**
 * Returns the `managedFields` with which the operator takes over a StatefulSet that a restore of
 * the namespace has created, or null for any other. Its creator owns every field, so the operator's
 * applies could remove none. Only a creator can own the selector, which never changes.
 */
export function takenOverFields(
  cluster: RaftCluster,
  statefulSet: StatefulSet,
): readonly ManagedFieldsEntry[] | null {
  const { fieldOwner: manager } = KUBE_CLIENT_DEFAULTS;
  const entries = statefulSet.metadata.managedFields ?? [];
  const isOurs = (entry: ManagedFieldsEntry): boolean => entry.manager === manager;
  const creator = entries.find(
    (entry) =>
      !isOurs(entry) &&
      valueAt(entry.fieldsV1, "f:spec", "f:selector") !== undefined &&
      (entry.operation === "Update" || !isOwned(cluster, statefulSet)),
  );
  if (creator === undefined) {
    return null;
  }
  // The creator's labels stay, and so does the time of a restart, whose loss would restart the
  // pods.
  const spec = JSON.stringify(valueAt(creator.fieldsV1, "f:spec"), (key, value: unknown) =>
    key === `f:${RESTARTED_AT}` ? undefined : value,
  );
  const own = { ...creator, manager, operation: "Apply", fieldsV1: { "f:spec": parseJson(spec) } };
  return [own, ...entries.filter((entry) => entry !== creator && !isOurs(entry))];
}

/**
 * Returns a merge patch that undoes manual changes to the StatefulSet's spec outside the pod
 * template, or null if there are none. Such changes could make Kubernetes restart members without
 * regard to the quorum, delete pods below a new first ordinal, or delete volumes.
 *
 * Server-side apply is not enough: it keeps fields that the operator's manifest lacks, and it is
 * refused while `rollingUpdate` is set.
 */
export function undoingPatch(statefulSet: StatefulSet): Readonly<Record<string, unknown>> | null {
  const { spec } = statefulSet;
  const start = requestedFirstOrdinal(statefulSet);
  const startsElsewhere = (spec?.ordinals?.start ?? 0) !== (start ?? 0);
  const isRolling =
    spec?.updateStrategy?.type === "RollingUpdate" || isRecord(spec?.updateStrategy?.rollingUpdate);
  const retention = spec?.persistentVolumeClaimRetentionPolicy;
  const deletesVolumes = [retention?.whenDeleted, retention?.whenScaled].includes("Delete");
  // A `minReadySeconds` without a manager comes from admission. It stays, because it would come
  // back with every write and endangers no member.
  const isDelayAdmitted = statefulSet.metadata.managedFields?.every(
    ({ fieldsV1 }) => valueAt(fieldsV1, "f:spec", "f:minReadySeconds") === undefined,
  );
  const patch = {
    ...(isRolling ? { updateStrategy: { ...UPDATE_STRATEGY, rollingUpdate: null } } : {}),
    ...(deletesVolumes ? { persistentVolumeClaimRetentionPolicy: CLAIM_RETENTION } : {}),
    ...(startsElsewhere ? { ordinals: start === null ? null : { start } } : {}),
    ...((spec?.minReadySeconds ?? 0) === 0 || isDelayAdmitted ? {} : { minReadySeconds: null }),
  };
  return Object.keys(patch).length === 0 ? null : patch;
}

/**
 * Converts a `managedFields` tree to a list of field paths. For example, `{"f:a":
 * {"k:{\"name\":\"x\"}": {"f:b": {}}}}` becomes `a[x].b`.
 */
function leaves(fields: unknown, path: string): readonly string[] {
  if (!isRecord(fields)) {
    return [];
  }
  const inner = Object.entries(fields).filter(([key]) => key !== ".");
  return inner.length === 0
    ? [path]
    : inner.flatMap(([key, value]) => leaves(value, `${path}${stepOf(key)}`));
}

function stepOf(key: string): string {
  if (key.startsWith("f:")) {
    return `.${key.slice(2)}`;
  }
  const name = /^k:\{.*"(?:name|mountPath|topologyKey)":"([^"]*)"/.exec(key)?.[1];
  return `[${name ?? key.slice(2)}]`;
}
