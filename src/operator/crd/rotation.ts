import { listAt, parseJson, textAt, valueAt } from "../../utils/json.ts";
import {
  type Credential,
  isSuspended,
  type RaftCluster,
  type RotationPhase,
  type RotationStatus,
} from "./api-types.ts";
import { hasUsers } from "./access.ts";

/**
 * The annotation with which `raftctl rotate` asks for a rotation. The operator removes it when the
 * rotation has ended.
 */
export const ROTATE = "raft.crabmq.io/rotate";

export const CREDENTIALS: readonly Credential[] = ["admin-token", "members-ca", "users-ca"];

/** The phases of a rotation that is in progress, in their order. */
export const ROTATION_STEPS: readonly RotationPhase[] = [
  "Trusting",
  "Issuing",
  "UpdatingSecrets",
  "WaitingForClients",
  "Revoking",
];

export const ROTATION_PHASES: readonly RotationPhase[] = [
  ...ROTATION_STEPS,
  "Complete",
  "Cancelled",
  "Failed",
];

export const STILL_VALID = "the old credentials may stay valid until another rotation completes";

/** The value of the annotation, which is written as JSON. */
export interface RotationRequest {
  readonly id: string;
  /**
   * The id of the rotation before this one, or an empty text. It keeps a saved manifest from
   * starting its old rotation again.
   */
  readonly after: string;
  readonly credentials: readonly Credential[];
  /**
   * Confirms that the clients are ready, by repeating `status.rotation.since` of the phase that
   * waits for them. It therefore cannot confirm credentials that the clients have never seen.
   */
  readonly confirmed?: string;
  readonly skipsWait?: boolean;
  readonly isCancelled?: boolean;
}

/** Returns null if the annotation is missing or invalid. */
function requestIn({ metadata }: RaftCluster): RotationRequest | null {
  const value = parseJson(metadata.annotations?.[ROTATE] ?? "null");
  const id = textAt(value, "id") ?? "";
  const named = listAt(value, "credentials");
  const credentials = CREDENTIALS.filter((credential) => named.includes(credential));
  if (!/^[\w-]{1,64}$/.test(id) || named.length === 0 || named.length !== credentials.length) {
    return null;
  }
  return {
    id,
    after: textAt(value, "after") ?? "",
    credentials,
    confirmed: textAt(value, "confirmed") ?? "",
    skipsWait: valueAt(value, "skipsWait") === true,
    isCancelled: valueAt(value, "isCancelled") === true,
  };
}

/** Returns the request of the rotation in the status, or null if it is gone or was replaced. */
export function currentRequest(cluster: RaftCluster): RotationRequest | null {
  const request = requestIn(cluster);
  return request?.id === cluster.status?.rotation?.id ? request : null;
}

/** Returns the request for a rotation that has not begun yet, or null if there is none. */
export function newRequest(cluster: RaftCluster): RotationRequest | null {
  const request = requestIn(cluster);
  const lastId = cluster.status?.rotation?.id ?? "";
  return request?.after === lastId && request.id !== lastId ? request : null;
}

/** Returns the rotation that is in progress, or null if there is none. */
export function activeRotation({ status }: Pick<RaftCluster, "status">): RotationStatus | null {
  const rotation = status?.rotation;
  return rotation !== undefined && ROTATION_STEPS.includes(rotation.phase) ? rotation : null;
}

/** Returns true if the rotation is in this phase or a later one. */
function hasReached(rotation: RotationStatus, phase: RotationPhase): boolean {
  return ROTATION_STEPS.indexOf(rotation.phase) >= ROTATION_STEPS.indexOf(phase);
}

/** Returns the id of the rotation whose credentials belong in the users' Secrets now, if any. */
export function rotationForUsers(cluster: RaftCluster): string | null {
  const rotation = activeRotation(cluster);
  return rotation !== null && hasReached(rotation, "UpdatingSecrets") ? rotation.id : null;
}

/** Returns true if the rotation cannot continue until its owner confirms that clients are ready. */
export function waitsForOwner(cluster: RaftCluster): boolean {
  const rotation = activeRotation(cluster);
  const request = currentRequest(cluster);
  const isAnswered =
    request !== null &&
    (request.confirmed === rotation?.since ||
      request.skipsWait === true ||
      request.isCancelled === true);
  return rotation?.phase === "WaitingForClients" && !isAnswered;
}

/** Returns true if the operator has something to do for a rotation, or soon will. */
export function isRotating(cluster: RaftCluster): boolean {
  const { metadata, spec } = cluster;
  const isAsked = activeRotation(cluster) !== null || metadata.annotations?.[ROTATE] !== undefined;
  return isAsked && !spec.paused && !isSuspended(spec) && !waitsForOwner(cluster);
}

/** Returns a text that changes with each request and phase, or null without any rotation. */
export function rotationVersion(cluster: unknown): string | null {
  const request = textAt(cluster, "metadata", "annotations", ROTATE);
  const phase = textAt(cluster, "status", "rotation", "phase");
  return request === null && phase === null ? null : `${phase} ${request}`;
}

/** Returns why the operator does not have this credential of the cluster, or null if it does. */
export function whyNotRotatable(
  { spec, status }: RaftCluster,
  credential: Credential,
): string | null {
  if (credential === "admin-token") {
    return null;
  }
  if (status?.tls === undefined) {
    return `the cluster has no ${credential}, because it does not use TLS`;
  }
  if (credential === "users-ca") {
    return hasUsers({ spec, status })
      ? null
      : "the cluster uses no users-ca, because authentication is off and spec.auth is not set";
  }
  const field = (["secretName", "issuerRef"] as const).find(
    (name) => spec.tls?.[name] !== undefined,
  );
  return field === undefined
    ? null
    : `the operator cannot rotate members-ca, because the members' certificate comes from spec.tls.${field}`;
}

/** Returns the credentials whose last rotation has not completed, and that can still be rotated. */
export function unfinishedCredentials(cluster: RaftCluster): readonly Credential[] {
  const { phase, credentials = [], unfinished = [] } = cluster.status?.rotation ?? {};
  const left = phase === "Complete" ? unfinished : [...unfinished, ...credentials];
  return CREDENTIALS.filter((one) => left.includes(one) && whyNotRotatable(cluster, one) === null);
}
