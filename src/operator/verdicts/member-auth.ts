/**
 * The authentication mode of a cluster with a custom state machine. Each member keeps the mode on
 * its own volume, and gets it before it bootstraps or joins, so that it is never open by accident.
 * A member that belongs to a cluster but has no mode therefore has a volume from before 0.5.0.
 */
import { someNames } from "../../utils/some-names.ts";
import { AUTH_MODES, type AuthMode } from "../crd/api-types.ts";
import { ENFORCE_AUTH_ANNOTATION, isAuthConfirmed } from "../crd/custom-machine.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { PodObservation } from "../facts/host.ts";
import { type AssignedPod, assignedPods } from "../members/identity.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";
import { conditionOf } from "./verdict.ts";
import { isTooOld } from "../facts/old-members.ts";
import { firstAuthMode } from "./founding.ts";

const HOSTS_NAMED_MAX = 20;

export interface MemberAuthPlan {
  /** The mode that all members should have now. Null leaves them open, and marks them as such. */
  readonly mode: AuthMode | null;
  /** The pods that respond with another mode. */
  readonly pods: readonly PodObservation[];
  /** Why `mode` is not that of the spec. `isLasting` means that it waits for the owner. */
  readonly obstacle: { readonly why: string; readonly isLasting: boolean } | null;
}

/** Decides which mode the members get. Returns null for the key-value store. */
export function planMemberAuth(observation: ClusterObservation): MemberAuthPlan | null {
  if (!runsCustomMachine(observation)) {
    return null;
  }
  const { spec, status } = observation.cluster;
  const members = assignedPods(observation);
  const recorded = status?.auth?.mode === "Off" ? undefined : status?.auth?.mode;
  const modes = members.map(({ node }) => node.memberAuth?.mode);
  const current = AUTH_MODES.findLast((one) => modes.includes(one)) ?? recorded ?? null;
  // As with the key-value store, removing the field does not open the cluster.
  const asked = spec.auth?.mode ?? current ?? firstAuthMode(observation);
  const obstacle = findObstacle(observation, { members, current, asked });
  const mode = obstacle === null ? asked : current;
  const pods = observation.pods.flatMap(({ pod, report }) => {
    const own = report.kind === "answered" ? report.status.memberAuth : undefined;
    const isAbandoned =
      report.kind === "answered" &&
      report.status.state === "Assigned" &&
      !members.some((member) => member.pod.uid === pod.uid);
    return own === undefined || own.mode === mode || isAbandoned ? [] : [pod];
  });
  return { mode, pods, obstacle };
}

function findObstacle(
  observation: ClusterObservation,
  facts: {
    readonly members: readonly AssignedPod[];
    readonly current: AuthMode | null;
    readonly asked: AuthMode;
  },
): MemberAuthPlan["obstacle"] {
  const { members, current, asked } = facts;
  const { cluster } = observation;
  const isStricter = AUTH_MODES.indexOf(asked) > AUTH_MODES.indexOf(current ?? "Off");
  if (!isStricter) {
    return null;
  }
  const wasOpen =
    members.length > 0 || conditionOf(cluster, "Authenticated")?.reason === "AuthNotEnforced";
  const isConfirmed = isAuthConfirmed(cluster);
  if (asked === "Require" && current === null && wasOpen && !isConfirmed) {
    const why = `it had no effect before the upgrade, and enforcing it may lock out clients. Give them credentials, and then ${howToConfirm(observation)}`;
    return { why, isLasting: true };
  }
  const ignorant = asked === "Require" ? findIgnorant(observation, members) : undefined;
  return ignorant === undefined
    ? null
    : { why: `${ignorant.pod.name} has not loaded the client CAs yet`, isLasting: false };
}

function howToConfirm({ cluster, setsVolumesAside: isLocal }: ClusterObservation): string {
  const { name, namespace } = cluster.metadata;
  return isLocal
    ? `add the annotation ${ENFORCE_AUTH_ANNOTATION}: "true" to the manifest, and run raftctl local up --detach -f FILE`
    : `run kubectl annotate raft ${name} --namespace ${namespace} --overwrite ${ENFORCE_AUTH_ANNOTATION}=true`;
}

/** Finds a member that would refuse users' certificates because it has not loaded their CA yet. */
export function findIgnorant(
  { certificates }: ClusterObservation,
  members: readonly AssignedPod[],
): AssignedPod | undefined {
  const authorities = [...(certificates?.clientFingerprints ?? [])];
  return members.find(({ node }) =>
    authorities.some((one) => node.tls?.clientAuthorities.includes(one) === false),
  );
}

/** Returns the pods of the members whose mode is not known, because they do not respond. */
export function silentMembers(observation: ClusterObservation): readonly string[] {
  const answering = assignedPods(observation).map(({ pod }) => pod.name);
  const emptied = observation.pods.flatMap(({ pod, report }) =>
    report.kind === "answered" && report.status.state === "Unassigned" ? [pod.name] : [],
  );
  return (observation.cluster.status?.members ?? [])
    .map(({ podName }) => podName)
    .filter((name) => !answering.includes(name) && !emptied.includes(name));
}

/** Returns the weakest mode of any member. A silent member is taken to have the recorded mode. */
export function weakestMode(observation: ClusterObservation): AuthMode | undefined {
  const recorded = observation.cluster.status?.auth?.mode;
  const modes = assignedPods(observation).flatMap(({ node }): readonly AuthMode[] =>
    node.memberAuth !== undefined || isTooOld(node) ? [node.memberAuth?.mode ?? "Off"] : [],
  );
  if (modes.length === 0) {
    return recorded;
  }
  const all = silentMembers(observation).length > 0 ? [...modes, recorded ?? "Off"] : modes;
  return AUTH_MODES.find((one) => all.includes(one));
}

/** Says why a cluster stays open in spite of the mode Require, or returns null if it does not. */
export function whyOpen(observation: ClusterObservation): string | null {
  const isRequired = observation.cluster.spec.auth?.mode === "Require";
  const obstacle = isRequired ? planMemberAuth(observation)?.obstacle : null;
  if (obstacle?.isLasting !== true) {
    return null;
  }
  const hosts = new Set(
    assignedPods(observation).flatMap(({ node }) => node.memberAuth?.anonymousHosts ?? []),
  );
  const callers =
    hosts.size === 0
      ? ""
      : `. Within the last hour, clients without credentials have called from ${someNames([...hosts], HOSTS_NAMED_MAX)}`;
  return `every client is served although spec.auth.mode is Require, because ${obstacle.why}${callers}`;
}
