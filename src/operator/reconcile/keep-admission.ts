import { isDeepStrictEqual } from "node:util";
import { someNames } from "../../utils/some-names.ts";
import { AdminError, type AdminTarget } from "../admin/admin-client.ts";
import { type Admission, admissionVersion, keepsClientsOut } from "../crd/admission.ts";
import { AUTH_MODES, type ClusterEvent } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { type AdmissionHost, isFitToServe } from "../facts/admission-host.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { Host } from "../facts/host.ts";
import { highestRevision } from "../facts/passed-revision.ts";
import { assess } from "../members/assess.ts";
import { type AssignedPod, assignedPods } from "../members/identity.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";
import { copiesAmong, nextAdmission } from "../plan/admission-record.ts";
import { type AdmissionStep, decideAdmission } from "../plan/admission.ts";
import { planAuthMode } from "../verdicts/auth-mode.ts";
import { planMemberAuth } from "../verdicts/member-auth.ts";
import { planRevocations } from "../verdicts/revocations.ts";
import type { ClusterMemory } from "./cluster-memory.ts";

/** The most users that are locked at once. */
const CALLS_MAX = 8;

export interface AdmissionDependencies {
  readonly admissions: AdmissionHost;
  readonly host: Pick<Host, "recordEvent">;
  readonly memory: Pick<ClusterMemory, "admission">;
  readonly now: () => number;
  readonly newClusterId: () => string;
  readonly crashPoint: (name: string) => void;
  readonly signal: AbortSignal;
}

/** `wait` has a clause for the status, or null if the cluster itself is not ready for more. */
export type AdmissionOutcome =
  | { readonly kind: "changed" }
  | { readonly kind: "wait"; readonly why: string | null }
  | { readonly kind: "failed"; readonly why: string };

/** Whether `keepAdmission` has anything to do. A cached observation is enough to tell. */
export function isAdmissionDue(observation: ClusterObservation): boolean {
  const { admission, adminToken } = observation;
  return (
    adminToken !== null &&
    !isLeftAlone(observation) &&
    (keepsClientsOut(admission) ||
      !isDeepStrictEqual(nextAdmission(admission, observation, ""), admission))
  );
}

/**
 * Begins an admission if one is due, so that members which start afterwards keep their clients out.
 *
 * @throws HostError
 */
export async function barBeforeStart(
  observation: ClusterObservation,
  { admissions, newClusterId, signal }: AdmissionDependencies,
): Promise<void> {
  await admissions.change(
    observation.cluster,
    (stored) => {
      const next = nextAdmission(stored, observation, newClusterId());
      return keepsClientsOut(next) ? next : stored;
    },
    signal,
  );
}

/**
 * Takes the next step of the admission of clients.
 *
 * @throws HostError if an admission is due, but cannot be recorded.
 */
export async function keepAdmission(
  observation: ClusterObservation,
  dependencies: AdmissionDependencies,
): Promise<AdmissionOutcome> {
  const { cluster, admission, adminToken, workload, volumes } = observation;
  try {
    if (adminToken === null && workload !== null && !isLeftAlone(observation)) {
      // The record was not read, because no pod runs yet. Kubernetes may start one at any moment.
      if (cluster.status?.clusterID === undefined || copiesAmong(volumes).length > 0) {
        await barBeforeStart(observation, dependencies);
      }
    } else if (isAdmissionDue(observation)) {
      const next = nextAdmission(admission, observation, dependencies.newClusterId());
      return isDeepStrictEqual(next, admission)
        ? await work({ observation, admission: next }, dependencies)
        : await record(next, observation, dependencies);
    }
  } catch (error) {
    dependencies.signal.throwIfAborted();
    if (error instanceof HostError || error instanceof AdminError) {
      // Other steps must not take a cluster for open because its record could not be written.
      if (error instanceof HostError && isUnrecorded(observation)) {
        throw error;
      }
      return { kind: "failed", why: error.message };
    }
    throw error;
  }
  return { kind: "wait", why: cluster.spec.paused ? "spec.paused is true" : null };
}

function isUnrecorded(observation: ClusterObservation): boolean {
  const { admission, adminToken } = observation;
  const next = nextAdmission(admission, observation, "");
  return adminToken !== null && keepsClientsOut(next) && !isDeepStrictEqual(next, admission);
}

function isLeftAlone({ cluster: { spec, metadata } }: ClusterObservation): boolean {
  return spec.paused || metadata.deletionTimestamp !== undefined;
}

async function record(
  next: Admission,
  { cluster, admission }: ClusterObservation,
  { admissions, crashPoint, signal }: AdmissionDependencies,
): Promise<AdmissionOutcome> {
  crashPoint("operator-before-record-admission");
  await admissions.change(
    cluster,
    (stored) => (isDeepStrictEqual(stored, admission) ? next : stored),
    signal,
  );
  crashPoint("operator-after-record-admission");
  return { kind: "changed" };
}

async function work(
  { observation, admission }: { observation: ClusterObservation; admission: Admission },
  dependencies: AdmissionDependencies,
): Promise<AdmissionOutcome> {
  const { admissions, memory, signal } = dependencies;
  const { cluster, adminToken, pods } = observation;
  const { leader, identity } = assess(observation);
  if (leader === null || identity.kind !== "established" || !isFitToServe(leader.node)) {
    memory.admission = null;
    return { kind: "wait", why: null };
  }
  const [nowMs, version] = [dependencies.now(), admissionVersion(admission)];
  if (memory.admission?.version !== version) {
    memory.admission = { version, sinceMs: nowMs };
  }
  const security = pods.find(({ pod }) => pod.uid === leader.pod.uid)?.security ?? null;
  const target = { address: leader.pod.adminAddress, token: adminToken ?? "", security };
  const hasKeys = !runsCustomMachine(observation) && leader.node.auth !== undefined;
  const step = decideAdmission({
    admission,
    isClosed: leader.node.closedAs !== undefined,
    highestRevision: hasKeys ? highestRevision(observation) : null,
    whyUnprotected: whyUnprotected(observation, leader),
    lacksTlsMode: lacksTlsMode(observation),
    // The users are read first, so that the rules and the list cover all that they have created.
    users: await admissions.users(cluster, admission),
    rules: await admissions.applyRules(cluster, signal),
    managed: hasKeys ? await admissions.calls.managedUsers(target, signal) : [],
    waitedMs: nowMs - memory.admission.sinceMs,
    nowMs,
  });
  if (step.kind === "wait") {
    admissions.wakeUsers(cluster, step.awaited);
    return { kind: "wait", why: step.why };
  }
  return await advance(step, { observation, target }, dependencies);
}

async function advance(
  { loss, lock, next }: Extract<AdmissionStep, { kind: "advance" }>,
  facts: { observation: ClusterObservation; target: AdminTarget },
  dependencies: AdmissionDependencies,
): Promise<AdmissionOutcome> {
  const { admissions, host, signal } = dependencies;
  const { observation, target } = facts;
  const { cluster } = observation;
  const revision = loss ? await admissions.calls.continueAfterLoss(target, loss, signal) : null;
  for (let at = 0; at < lock.length; at += CALLS_MAX) {
    const names = lock.slice(at, at + CALLS_MAX);
    await Promise.all(names.map((name) => admissions.calls.lockUser(target, name, signal)));
  }
  const outcome = await record(next, observation, dependencies);
  admissions.wakeUsers(cluster, lock);
  if (next.phase === "Waiting" && next.isFromSnapshots === true) {
    host.recordEvent(cluster, lossEvent(revision));
  } else if (next.phase === "Admitted" && lock.length > 0) {
    const message = `these users are locked, and keep their keys until a RaftUser puts them in force: ${someNames(lock, 10)}`;
    host.recordEvent(cluster, { type: "Warning", reason: "UsersLocked", action: "Admit", message });
  }
  return outcome;
}

function lossEvent(revision: number | null): ClusterEvent {
  const cause = "a majority of the volumes comes from storage snapshots";
  return revision === null
    ? {
        type: "Warning",
        reason: "RevisionNotRaised",
        action: "Admit",
        message: `${cause}, but these members cannot raise their revision or log index, so it may be used twice: restart the clients`,
      }
    : {
        type: "Normal",
        reason: "RevisionRaised",
        action: "Admit",
        message: `${cause}, so the cluster continues at revision ${revision}, and its leases end`,
      };
}

/** A refusal ends the wait only if the mode in force is no weaker, or if the cluster is closed. */
function whyUnprotected(observation: ClusterObservation, { node }: AssignedPod): string | null {
  const { cluster, authRefusal } = observation;
  const refused = authRefusal === undefined ? "" : `: ${authRefusal}`;
  if (planRevocations(observation).pods.length > 0) {
    return `sending the revoked certificates to the members${refused}`;
  }
  const step = planAuthMode(observation);
  const isWeaker =
    node.closedAs === undefined &&
    AUTH_MODES.indexOf(node.auth?.mode ?? "Off") <
      AUTH_MODES.indexOf(step.kind === "set" ? (step.mode ?? "Off") : "Off");
  const isDue = step.kind === "wait" || (step.kind === "set" && isWeaker);
  const why = step.kind === "wait" ? `: ${step.why}` : refused;
  return isDue || (planMemberAuth(observation)?.pods ?? []).length > 0
    ? `putting ${cluster.spec.auth?.mode === undefined ? "the authentication mode" : "spec.auth.mode"} in force${why}`
    : null;
}

function lacksTlsMode(observation: ClusterObservation): boolean {
  const { mode, certificates } = observation.cluster.spec.tls?.client ?? {};
  return assignedPods(observation).some(
    ({ node: { tls } }) =>
      (mode === "Require" && tls?.policy.client !== mode) ||
      (certificates === "Require" && tls?.policy.clientCertificates !== certificates),
  );
}
