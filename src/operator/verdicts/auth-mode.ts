import { isDeepStrictEqual } from "node:util";
import { assertNever } from "../../utils/assert.ts";
import type { AuthMode, AuthStatus } from "../crd/api-types.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { toUserLimits, type UserLimits } from "../crd/user-limits.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { AnonymousCall, NodeAuth } from "../admin/node-auth.ts";
import { type AssignedPod, assignedPods, leaderOf } from "../members/identity.ts";
import { closedNow } from "./closed.ts";
import {
  findIgnorant,
  planMemberAuth,
  silentMembers,
  weakestMode,
  whyOpen,
} from "./member-auth.ts";
import { whyNotRevoked } from "./revocations.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";
import { no, yes, type VerdictOf } from "./verdict.ts";
import { firstAuthMode, isFounding, lacksFirstMode } from "./founding.ts";

/**
 * The resource's status shows the last call from an unauthenticated client. It is updated at most
 * this often, so that such clients do not cause a write of the status with each call.
 */
const CALL_REPORTED_EVERY_MS = 300_000;

export type AuthModeStep =
  | { readonly kind: "done" }
  /** The authentication mode cannot be changed yet. `why` explains that in a sentence. */
  | { readonly kind: "wait"; readonly why: string }
  /**
   * The authentication mode has to be sent to the leader. A `mode` of null lets clients change it.
   */
  | { readonly kind: "set"; readonly mode: AuthMode | null; readonly leader: AssignedPod };

/**
 * Decides what has to be done so that a key-value store enforces the authentication mode of the
 * spec. `planMemberAuth` does that for a custom state machine.
 */
export function planAuthMode(observation: ClusterObservation): AuthModeStep {
  if (runsCustomMachine(observation)) {
    return { kind: "done" };
  }
  const { spec, metadata } = observation.cluster;
  const mode = spec.auth?.mode ?? (lacksFirstMode(observation) ? firstAuthMode(observation) : null);
  const members = assignedPods(observation);
  const leader = leaderOf(members);
  const current = reportOf(members);
  const isManaged = current?.isManaged === true;
  const isDone = mode === null ? !isManaged : isManaged && current.mode === mode;
  // The authentication mode needs no change if it already matches the spec or the cluster is being
  // deleted. If no node responds, the mode that the resource's status records is assumed to be
  // still in force.
  if (isDone || members.length === 0 || metadata.deletionTimestamp !== undefined) {
    return { kind: "done" };
  }
  if (leader === null || spec.paused) {
    return { kind: "wait", why: spec.paused ? "spec.paused is true" : "the cluster has no leader" };
  }
  if (mode === null) {
    return { kind: "set", mode, leader };
  }
  const mayLockOut = mode === "Require" && current?.mode !== mode && !isFounding(observation);
  const ignorant = mayLockOut ? findIgnorant(observation, members) : undefined;
  return ignorant === undefined
    ? { kind: "set", mode, leader }
    : { kind: "wait", why: `${ignorant.pod.name} has not loaded the client CAs yet` };
}

/**
 * Returns the default user limits to send to the leader, or null if the cluster already has them or
 * cannot be updated now.
 */
export function planDefaultLimits(
  observation: ClusterObservation,
): { readonly limits: UserLimits; readonly leader: AssignedPod } | null {
  const { spec } = observation.cluster;
  const leader = leaderOf(assignedPods(observation));
  const current = leader?.node.auth?.defaultLimits;
  const limits = toUserLimits(spec.auth?.defaultLimits);
  return leader === null ||
    current === undefined ||
    spec.paused ||
    isDeepStrictEqual(current, limits)
    ? null
    : { limits, leader };
}

/**
 * Returns the authentication state that the leader reports or, during an election, that any other
 * member reports.
 */
function reportOf(members: readonly AssignedPod[]): NodeAuth | undefined {
  return (leaderOf(members) ?? members.find(({ node }) => node.auth !== undefined))?.node.auth;
}

/** Computes `status.auth`. Returns undefined while the mode is not known. */
export function authRecord(observation: ClusterObservation): AuthStatus | undefined {
  const { status } = observation.cluster;
  const members = assignedPods(observation);
  const mode = runsCustomMachine(observation)
    ? weakestMode(observation)
    : (reportOf(members)?.mode ?? status?.auth?.mode);
  if (mode === undefined) {
    return undefined;
  }
  const lastAnonymousCall = lastCall(
    status?.auth,
    members.flatMap(({ node }) => node.auth ?? node.memberAuth ?? []),
  );
  return { mode, ...(lastAnonymousCall === undefined ? {} : { lastAnonymousCall }) };
}

function lastCall(
  before: AuthStatus | undefined,
  members: readonly Pick<NodeAuth, "lastAnonymousCall">[],
): AuthStatus["lastAnonymousCall"] {
  const known = before?.lastAnonymousCall;
  const last = members.reduce<AnonymousCall | null>(
    (latest, { lastAnonymousCall: call }) =>
      call !== null && call.atMs > (latest?.atMs ?? 0) ? call : latest,
    null,
  );
  const isNews =
    last !== null &&
    (known === undefined || last.atMs >= Date.parse(known.time) + CALL_REPORTED_EVERY_MS);
  return isNews ? { time: rfc3339(last.atMs), method: last.method, address: last.address } : known;
}

/** Computes the status condition Authenticated, which is True if every client must authenticate. */
export function authenticatedVerdict(observation: ClusterObservation): VerdictOf<"Authenticated"> {
  const { cluster, certificateState, authRefusal } = observation;
  const { auth = {} } = cluster.spec;
  const unset = isFounding(observation) ? "the default mode" : "the removal of spec.auth.mode";
  const wanted = auth.mode === undefined ? unset : `spec.auth.mode ${auth.mode}`;
  const open = whyOpen(observation);
  if (open !== null) {
    return no("AuthNotEnforced", open);
  }
  const unrevoked = whyNotRevoked(observation);
  if (unrevoked !== null) {
    return no("RevocationNotInForce", unrevoked);
  }
  const step = planAuthMode(observation);
  const own = planMemberAuth(observation);
  if (authRefusal !== undefined) {
    const what = step.kind === "set" || own !== null ? wanted : "spec.auth.defaultLimits";
    return refusedVerdict(observation, `${what} is not in force: ${authRefusal}`);
  }
  // The mode stays in force while the operator gives it up, however long that has to wait.
  if (step.kind !== "done" && (auth.mode !== undefined || isFounding(observation))) {
    const why =
      step.kind === "wait" ? step.why : "the members are changing their authentication mode";
    return no("Changing", `${wanted} is not in force yet: ${why}`);
  }
  const inForceNow = authRecord(observation)?.mode;
  if (own !== null && inForceNow !== undefined && inForceNow !== (auth.mode ?? own.mode)) {
    const silent = silentMembers(observation).join(", ");
    const why = cluster.spec.paused
      ? "spec.paused is true"
      : (own.obstacle?.why ??
        (silent === "" ? "the members are changing their mode" : `no response from ${silent}`));
    return no("Changing", `${wanted} is not in force yet: ${why}`);
  }
  if (auth.certificates !== undefined && cluster.status?.tls === undefined) {
    const why = "spec.auth.certificates needs spec.tls, because this cluster has no certificates";
    return no("CertificateProblem", why);
  }
  const { problem = null, waitingFor = null } = certificateState?.users ?? {};
  if (problem !== null) {
    return no("CertificateProblem", problem);
  }
  if (waitingFor !== null) {
    return no("Changing", `the certificates of users are not complete: ${waitingFor}`);
  }
  const record = authRecord(observation);
  return record === undefined
    ? no("Starting", "no member has reported its mode yet")
    : inForce(record);
}

/** A closed cluster may refuse changes of its users until it is opened, which needs no warning. */
function refusedVerdict(
  observation: ClusterObservation,
  message: string,
): VerdictOf<"Authenticated"> {
  return no(closedNow(observation) === null ? "AuthModeRefused" : "ClusterClosed", message);
}

function inForce({ mode, lastAnonymousCall: last }: AuthStatus): VerdictOf<"Authenticated"> {
  const call =
    last === undefined
      ? null
      : `${last.address} called ${last.method} without a user at ${last.time}`;
  switch (mode) {
    case "Off":
      return no("UsersNotChecked", "authentication is off: every client may do everything");
    case "Allow":
      return call === null
        ? no("AnonymousAllowed", "clients without a user may do everything; none has called yet")
        : no("AnonymousClients", `clients without a user may do everything: ${call}`);
    case "Require":
      return yes("UsersRequired", `every client must be a user${call === null ? "" : `; ${call}`}`);
    default:
      return assertNever(mode);
  }
}
