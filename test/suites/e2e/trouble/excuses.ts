/**
 * Every excuse that the checks accept.
 *
 * Nothing excuses a lost write. While the trouble lasts, `EXCUSES` says why a voter need not serve,
 * and `hasAbleMajority` says when writes may stop. After the trouble, three things are accepted:
 *
 * - A deleted claim stays until its pod restarts. The operator leaves that pod alone, so that the
 *   owner can still rescue the volume, and the event therefore ends by deleting the pod.
 * - A good template fails if its canary is killed or refused. It is then annotated to continue.
 * - The members may be spread poorly, because scaling in goes by ordinals and volumes cannot move.
 */
import type { MemberStatus } from "../../../../src/operator/crd/api-types.ts";
import type { Pod } from "../../../../src/operator/kube-runtime/kube-types.ts";
import { BAD_VARIABLE, type Trouble } from "./events.ts";
import { has } from "./plan.ts";
import {
  containerOf,
  isServing,
  machineAt,
  membersOf,
  nodeIdAt,
  podAt,
  schedulerMessage,
  type World,
} from "./world.ts";

interface Case extends Trouble {
  readonly member: MemberStatus;
  /** It is undefined if the pod is missing or terminating. */
  readonly pod: Pod | undefined;
  /** The Kubernetes node of the member's volume. */
  readonly machine: string | undefined;
  /** Whether the pod with which the member began the round is gone. */
  readonly hasLostPod: boolean;
  /** Whether the process with which the member began the round is gone. */
  readonly hasRestarted: boolean;
}

const EXCUSES: readonly { readonly reason: string; readonly applies: (facts: Case) => boolean }[] =
  [
    {
      reason: "its volume was deleted",
      applies: ({ events, before, member, hasLostPod }) =>
        hasLostPod &&
        events.some(
          (event) =>
            event.kind === "deleteClaim" && nodeIdAt(before, event.ordinal) === member.nodeID,
        ),
    },
    {
      reason: "it has the bad template",
      applies: ({ pod }) =>
        pod?.spec?.containers.some(({ env }) =>
          env?.some(({ name }) => name === BAD_VARIABLE.name),
        ) === true,
    },
    {
      reason: "its Kubernetes node is disconnected",
      applies: ({ cut, machine }) => cut.has(machine),
    },
    {
      reason: "it needs a new pod on a cordoned Kubernetes node",
      applies: ({ cordoned, machine, pod }) =>
        cordoned.has(machine) && pod?.spec?.nodeName === undefined,
    },
    {
      reason: "the quota refuses its new pod",
      applies: ({ events, pod }) =>
        pod === undefined &&
        events.some((event) => event.kind === "quota" && event.resource === "pods"),
    },
    {
      reason: "a new pod gets neither a place nor a DNS record without the API server",
      applies: ({ events, pod, hasLostPod }) =>
        has(events, "stopApiServer") && hasLostPod && !isServing(pod),
    },
    {
      reason: "it has restarted without its Secrets",
      applies: ({ events, hasRestarted }) => has(events, "deleteSecrets") && hasRestarted,
    },
    {
      reason: "only the stopped operator can exempt its pod from the spread constraints",
      applies: ({ events, pod }) =>
        has(events, "stopOperator") && schedulerMessage(pod).includes("topology spread"),
    },
    {
      // The operator reads the addresses of the pods from the API server, and tells them at the
      // admin port, which a request for a recovery blocks.
      reason: "it has restarted, and neither DNS nor the operator can tell it where its peers are",
      applies: ({ events, hasRestarted }) =>
        has(events, "stopDns") &&
        (["stopOperator", "stopApiServer", "askForRecovery"] as const).some((kind) =>
          has(events, kind),
        ) &&
        hasRestarted,
    },
  ];

/** Returns why the trouble keeps this member from serving, or null if the member has to serve. */
export function excuseOf(member: MemberStatus, world: World, trouble: Trouble): string | null {
  const pod = podAt(world, member.ordinal);
  const hasLostPod =
    pod === undefined || pod.metadata.uid !== podAt(trouble.before, member.ordinal)?.metadata.uid;
  const { containerID } = containerOf(podAt(trouble.before, member.ordinal)) ?? {};
  const hasRestarted = hasLostPod || trouble.killedContainers.has(containerID);
  const machine = machineAt(world, member.ordinal);
  const facts = { ...trouble, member, pod, hasLostPod, hasRestarted, machine };
  return EXCUSES.find(({ applies }) => applies(facts))?.reason ?? null;
}

/** Returns the voters, without the one that an unfinished operation may already have removed. */
export function settledVoters(world: World): readonly MemberStatus[] {
  const changing = world.cluster.status?.operation?.nodeID;
  return membersOf(world).filter(({ role, nodeID }) => role === "Voter" && nodeID !== changing);
}

/**
 * Whether a majority of the voters has no excuse. The status may lag behind a membership change, so
 * this must hold both with and without the member that is being added or removed.
 */
export function hasAbleMajority(world: World, trouble: Trouble): boolean {
  return [settledVoters(world), membersOf(world)].every((voters) => {
    const able = voters.filter((voter) => excuseOf(voter, world, trouble) === null);
    return able.length > voters.length / 2;
  });
}
