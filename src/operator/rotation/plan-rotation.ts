import { readCertificates } from "../../tls/pem.ts";
import { tokenId } from "../../utils/accepted-tokens.ts";
import { assertNever } from "../../utils/assert.ts";
import { someNames } from "../../utils/some-names.ts";
import type { StoredCertificates } from "../cluster-certificates/certificate-store.ts";
import type { RotationStatus } from "../crd/api-types.ts";
import { tlsSecretName, usersSecretName } from "../crd/names.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { type RotationRequest, whyNotRotatable } from "../crd/rotation.ts";
import type { NodeStatus } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { NewCredentials } from "./new-credentials.ts";
import type { UserProgress } from "./rotation-host.ts";

/** A rotation that skips the wait for clients waits this long, at most, for the users' Secrets. */
const SECRETS_MAX_MS = 120_000;
const NAMES_MAX = 5;
/** The Secret of a RaftUser with one of these reasons will be updated without anybody's help. */
const PASSING_REASONS: ReadonlySet<string | null> = new Set([
  "Ready",
  "Waiting",
  "ClusterUnavailable",
]);

export interface RotationFacts {
  readonly observation: Pick<ClusterObservation, "cluster" | "pods" | "certificateState">;
  readonly rotation: RotationStatus;
  /** The request for this rotation, or null if somebody has removed it. */
  readonly request: RotationRequest | null;
  readonly next: NewCredentials;
  /** The certificates that are now stored for the members. */
  readonly stored: StoredCertificates | null;
  readonly users: readonly UserProgress[] | null;
  readonly mountDelayMs: number;
  readonly nowMs: number;
}

export type Progress = Pick<RotationStatus, "phase" | "message">;

export const FIRST_STEP: Progress = {
  phase: "Trusting",
  message: "the members learn to accept the new credentials",
};

/** Returns why the cluster cannot rotate these credentials, or null if it can. */
export function whyNotRotate(
  { cluster }: RotationFacts["observation"],
  rotation: Pick<RotationStatus, "credentials" | "cause">,
): string | null {
  const isByIssuer = rotation.cause !== undefined && cluster.spec.tls?.issuerRef !== undefined;
  const credentials = rotation.credentials.filter((one) => !isByIssuer || one !== "members-ca");
  return (
    credentials.map((one) => whyNotRotatable(cluster, one)).find((why) => why !== null) ?? null
  );
}

/**
 * Decides whether a rotation enters its next phase, after the credentials of its current phase have
 * been written. It has no side effects.
 */
export function planRotation(facts: RotationFacts): Progress {
  const { phase } = facts.rotation;
  const stayFor = (message: string | null): Progress | null =>
    message === null ? null : { phase, message };
  switch (phase) {
    case "Trusting":
      return (
        stayFor(awaitedMembers(facts, acceptsNew, "to accept the new credentials")) ?? {
          phase: "Issuing",
          message: "the new credentials are put to use",
        }
      );
    case "Issuing":
      return (
        stayFor(awaitedMembers(facts, sendsNewToken, "to use the new admin token")) ?? {
          phase: "UpdatingSecrets",
          message: "the users' Secrets are brought up to date",
        }
      );
    case "UpdatingSecrets":
      return (
        stayFor(awaitedSecrets(facts)) ?? { phase: "WaitingForClients", message: adviceOf(facts) }
      );
    case "WaitingForClients":
      return (
        stayFor(awaitedClients(facts)) ??
        stayFor(awaitedStreams(facts)) ?? {
          phase: "Revoking",
          message: "the old credentials are being dropped",
        }
      );
    case "Revoking":
      return (
        stayFor(awaitedMembers(facts, refusesOld, "to drop the old credentials")) ?? {
          phase: "Complete",
          message: `all running members refuse the old credentials${passwordWarning(facts)}`,
        }
      );
    case "Complete":
    case "Cancelled":
    case "Failed":
      return facts.rotation;
    default:
      return assertNever(phase);
  }
}

/** A pod that is not running need not be awaited, because it starts with the latest Secrets. */
function awaitedMembers(
  facts: RotationFacts,
  isDone: (node: NodeStatus, facts: RotationFacts) => boolean,
  task: string,
): string | null {
  const { pods } = facts.observation;
  const problem = whyNotChangeCas(facts);
  if (problem !== null) {
    return `the certificates cannot be changed: ${problem}`;
  }
  // A deleted pod serves until it stops. If it does not respond, its Kubernetes node may be gone.
  const running = pods.filter(
    ({ pod, report }) => pod.running && (!pod.terminating || report.kind === "answered"),
  );
  const away = running.find(({ report }) => report.kind === "unreachable");
  if (away !== undefined) {
    return `waiting for ${away.pod.name}, which cannot be reached: if this lasts, delete that pod`;
  }
  const behind = running.filter(
    ({ report }) => report.kind === "answered" && !isDone(report.status, facts),
  );
  if (behind.length > 0) {
    return `waiting for ${listOf(behind.map(({ pod }) => pod))} ${task}`;
  }
  return running.length === 0 ? "waiting for the members to start" : null;
}

/** A member would cut a stream with the old token, and the writes that it forwards would fail. */
function awaitedStreams({ observation }: RotationFacts): string | null {
  const behind = observation.pods.filter(
    ({ report }) => report.kind === "answered" && report.status.credentials?.outdatedStreams,
  );
  const names = listOf(behind.map(({ pod }) => pod));
  return behind.length === 0 ? null : `waiting for ${names} to renew the streams to other members`;
}

function isForced({ rotation, request, nowMs }: RotationFacts): boolean {
  return request?.skipsWait === true || nowMs >= Date.parse(rotation.continuesAt ?? "");
}

function acceptsNew({ tls, credentials }: NodeStatus, { next }: RotationFacts): boolean {
  return (
    includesAll(credentials?.tokenIds, next.token === null ? [] : [tokenId(next.token)]) &&
    includesAll(tls?.trusted, fingerprintsOf(next.membersCa?.certificate)) &&
    includesAll(tls?.clientAuthorities, fingerprintsOf(next.usersCa?.certificate))
  );
}

function sendsNewToken({ credentials }: NodeStatus, { next }: RotationFacts): boolean {
  return next.token === null || credentials?.tokenIds[0] === tokenId(next.token);
}

function refusesOld({ tls, credentials }: NodeStatus, facts: RotationFacts): boolean {
  const { token, membersCa, usersCa } = facts.next;
  return (
    credentials?.distrustedConnections === 0 &&
    credentials.outdatedStreams === undefined &&
    (token === null || includesAll([tokenId(token)], credentials.tokenIds)) &&
    (membersCa === null || includesAll(fingerprintsOf(membersCa.certificate), tls?.trusted)) &&
    (usersCa === null ||
      includesAll(fingerprintsOf(facts.stored?.clientAuthorities ?? ""), tls?.clientAuthorities))
  );
}

function awaitedSecrets(facts: RotationFacts): string | null {
  const { observation, rotation, users, nowMs } = facts;
  const isOverdue = isForced(facts) && nowMs >= Date.parse(rotation.since) + SECRETS_MAX_MS;
  if (!rotatesCa(facts) || isOverdue) {
    return null;
  }
  if (users === null) {
    return "waiting until the operator can list all RaftUsers";
  }
  const behind = usersBehind(facts).filter(({ reason }) => PASSING_REASONS.has(reason));
  const state = observation.certificateState;
  return behind.length > 0
    ? `waiting for the Secrets of ${behind.length} of ${users.length} RaftUsers: ${listOf(behind)}`
    : (whyNotChangeCas(facts) ?? state?.users?.problem ?? state?.users?.waitingFor ?? null);
}

function awaitedClients(facts: RotationFacts): string | null {
  const { rotation, request, mountDelayMs, nowMs } = facts;
  if (isForced(facts)) {
    return null;
  }
  if (request?.confirmed !== rotation.since) {
    return adviceOf(facts);
  }
  const untilMs = Date.parse(rotation.since) + mountDelayMs;
  return nowMs < untilMs
    ? `waiting until ${rfc3339(untilMs)}, so that Kubernetes can update the Secrets in the clients' pods`
    : null;
}

/** A broken RaftUser is only named, so that no tenant can hold up the rotation. */
function adviceOf(facts: RotationFacts): string {
  const behind = usersBehind(facts);
  const warning =
    behind.length === 0
      ? ""
      : `. These RaftUsers still have their old Secrets, and will be locked out until they are ready: ${listOf(behind)}`;
  const { cluster } = facts.observation;
  const { name } = cluster.metadata;
  const otherSite =
    rotatesCa(facts) && cluster.spec.tls?.client?.otherSiteSecretName !== undefined
      ? `. The other site needs the new CAs first: copy ca.crt of the Secrets ${tlsSecretName(name)} and ${usersSecretName(name)} into the Secret of its otherSiteSecretName, now and once more when the rotation is complete`
      : "";
  const more = `${otherSite}${warning}${passwordWarning(facts)}`;
  return isForced(facts)
    ? `the wait for clients is skipped${more}`
    : `the old credentials stay valid until you prepare the clients and run rotate --continue${more}`;
}

function passwordWarning({ next, users }: RotationFacts): string {
  const derived = (users ?? []).filter(({ hasDerivedPassword }) => hasDerivedPassword === true);
  return next.token === null || derived.length === 0
    ? ""
    : `. The passwords of these RaftUsers were derived from an earlier admin token, so raise their spec.authentication.generation if that has leaked: ${listOf(derived)}`;
}

function usersBehind(facts: RotationFacts): readonly UserProgress[] {
  const users = rotatesCa(facts) ? (facts.users ?? []) : [];
  return users.filter(({ rotationId }) => rotationId !== facts.rotation.id);
}

function whyNotChangeCas({ observation, next }: RotationFacts): string | null {
  const { problem = null, unaffectedCa } = observation.certificateState ?? {};
  const isAffected =
    (next.membersCa !== null && unaffectedCa !== "members-ca") ||
    (next.usersCa !== null && unaffectedCa !== "users-ca");
  return isAffected ? problem : null;
}

function rotatesCa({ next }: RotationFacts): boolean {
  return next.membersCa !== null || next.usersCa !== null;
}

function fingerprintsOf(pem = ""): readonly string[] {
  return readCertificates(pem).map(({ fingerprint }) => fingerprint);
}

function includesAll(all: readonly string[] = [], some: readonly string[] = []): boolean {
  return some.every((one) => all.includes(one));
}

function listOf(named: readonly { readonly name: string }[]): string {
  return someNames(
    named.map(({ name }) => name),
    NAMES_MAX,
  );
}
