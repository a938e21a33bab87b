import { isDeepStrictEqual } from "node:util";
import { isMetricsKey } from "../../model/metrics-key.ts";
import { integerAt, listAt, parseJson, textAt, valueAt } from "../../utils/json.ts";
import { CLIENT_CERTIFICATES, CLIENT_MODES } from "../../tls/policy.ts";
import { type AbandonedStatus, AUTH_MODES, type RotationStatus } from "../crd/api-types.ts";
import { CLUSTER_ID_ANNOTATION, RETAINED_ANNOTATION } from "../crd/names.ts";
import type { RetainedAccess, RetainedStatus } from "../crd/retention.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { CREDENTIALS, ROTATION_PHASES, STILL_VALID } from "../crd/rotation.ts";
import { rfc3339 } from "../crd/rfc3339.ts";

/** Says on a Secret with a CA or the admin token which cluster it was made for. */
export interface SecretRecord {
  /** The uid of the RaftCluster that used the Secret last. */
  readonly resourceUid: string;
  readonly retained: RetainedStatus;
}

/** Returns the annotations of a merge patch that writes the record, or that removes it for null. */
export function annotationsOf(
  record: SecretRecord | null,
): Readonly<Record<string, string | null>> {
  return {
    [CLUSTER_ID_ANNOTATION]: record?.retained.clusterIDs.at(-1) ?? null,
    [RETAINED_ANNOTATION]:
      record && JSON.stringify({ uid: record.resourceUid, ...record.retained }),
  };
}

/**
 * Returns null if the Secret names no cluster: it has served none yet, an older operator wrote it,
 * or its owner has removed the id to hand it to another cluster. Damaged parts are left out.
 */
export function recordOn({ metadata: { annotations } }: KubeObject): SecretRecord | null {
  const clusterId = annotations?.[CLUSTER_ID_ANNOTATION];
  if (clusterId === undefined) {
    return null;
  }
  const value = parseJson(annotations?.[RETAINED_ANNOTATION] ?? "null");
  const maxAgeSeconds = integerAt(value, "compaction", "maxAgeSeconds");
  const maxRevisions = integerAt(value, "compaction", "maxRevisions");
  const metricsKey = textAt(value, "metricsKey") ?? "";
  const abandoned = valueAt(value, "abandoned");
  const access = valueAt(value, "access");
  const rotation = toRotation(valueAt(value, "rotation"));
  return {
    resourceUid: textAt(value, "uid") ?? "",
    retained: {
      clusterIDs: [...idsIn(value).filter((id) => id !== clusterId), clusterId],
      ...(maxAgeSeconds === null || maxRevisions === null
        ? {}
        : { compaction: { maxAgeSeconds, maxRevisions } }),
      ...(isMetricsKey(metricsKey) ? { metricsKey } : {}),
      ...(access === undefined ? {} : { access: toAccess(access) }),
      ...(abandoned === undefined ? {} : { abandoned: toAbandoned(abandoned) }),
      ...(rotation === null ? {} : { rotation }),
    },
  };
}

/**
 * Returns the rotation that the records on a cluster's Secrets agree on. If the Secrets were saved
 * at different moments of a rotation, some of them may hold revoked credentials, so the result is
 * a failed rotation of everything that any of them names.
 */
export function rotationOn(secrets: readonly KubeObject[]): RotationStatus | undefined {
  const all = secrets
    .flatMap((secret) => recordOn(secret) ?? [])
    .map(({ retained }) => retained.rotation);
  const known = all.filter((rotation) => rotation !== undefined);
  const latest = known.toSorted((one, other) => one.since.localeCompare(other.since)).at(-1);
  if (latest === undefined || all.every((one) => isDeepStrictEqual(one, latest))) {
    return latest;
  }
  const named = known.flatMap(({ credentials, unfinished = [] }) => [
    ...credentials,
    ...unfinished,
  ]);
  return {
    ...latest,
    phase: "Failed",
    unfinished: CREDENTIALS.filter(
      (one) => named.includes(one) && !latest.credentials.includes(one),
    ),
    message: `the Secrets of this cluster are from different moments of a rotation; ${STILL_VALID}`,
  };
}

/**
 * Whether a copy of a Secret was saved before this rotation began, or before it was completed. Such
 * a copy may hold revoked credentials. A Secret without a record is taken as it is.
 */
export function isFromBefore(secret: KubeObject, rotation: RotationStatus | undefined): boolean {
  const record = recordOn(secret);
  const saved = record?.retained.rotation;
  const missesEnd = rotation?.phase === "Complete" && saved?.phase !== "Complete";
  return record !== null && (saved?.id !== rotation?.id || missesEnd);
}

function toRotation(value: unknown): RotationStatus | null {
  const [id, since, cause] = ["id", "since", "cause"].map((field) => textAt(value, field));
  const phase = ROTATION_PHASES.find((one) => one === valueAt(value, "phase"));
  const credentialsAt = (field: string): RotationStatus["credentials"] =>
    CREDENTIALS.filter((one) => listAt(value, field).includes(one));
  if (!id || !since || phase === undefined || Number.isNaN(Date.parse(since))) {
    return null;
  }
  return {
    id,
    credentials: credentialsAt("credentials"),
    unfinished: credentialsAt("unfinished"),
    phase,
    since: rfc3339(Date.parse(since)),
    message: textAt(value, "message") ?? "",
    ...(cause ? { cause } : {}),
  };
}

function toAccess(value: unknown): RetainedAccess {
  const authMode = AUTH_MODES.find((mode) => mode === valueAt(value, "authMode"));
  const client = CLIENT_MODES.find((mode) => mode === valueAt(value, "tls", "client"));
  const clientCertificates = CLIENT_CERTIFICATES.find(
    (mode) => mode === valueAt(value, "tls", "clientCertificates"),
  );
  return {
    ...(authMode && { authMode }),
    ...(client && clientCertificates && { tls: { client, clientCertificates } }),
  };
}

function toAbandoned(value: unknown): AbandonedStatus {
  const volumes = listAt(value, "volumes").flatMap((volume) => {
    const [name, uid] = [textAt(volume, "name"), textAt(volume, "uid")];
    const ordinal = integerAt(volume, "ordinal");
    return name === null || uid === null || ordinal === null ? [] : [{ name, uid, ordinal }];
  });
  return { clusterIDs: idsIn(value), volumes };
}

function idsIn(value: unknown): readonly string[] {
  return listAt(value, "clusterIDs").filter((id) => typeof id === "string");
}
