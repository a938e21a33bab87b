import { HostError } from "../crd/host-error.ts";
import { MIRROR_LABEL, mirrorDeploymentName } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { DEPLOYMENTS, PODS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import type { ObjectRef } from "../kube-runtime/kube-object.ts";
import { isReady, isRunning, podProblem } from "../kubernetes-host/pod-problem.ts";
import { newestPods, statusAddress, whySilent } from "../raftctl-pods/deployed-pod.ts";
import { type DeploymentManifest, hasTemplateOf, isApplied } from "../raftctl-pods/deployment.ts";
import { buildMirrorDeployment, type MirrorTarget } from "./mirror-deployment.ts";
import { type MirrorReport, mirrorReportOf } from "./mirror-report.ts";
import type { RaftMirror } from "./raft-mirror.ts";
import type { Deployment, Pod } from "../kube-runtime/kube-types.ts";

export interface MirrorPodDependencies {
  readonly client: KubeClient;
  /** Fetches `/status` from the pod at `host:port`. */
  readonly ask: (address: string, signal: AbortSignal) => Promise<unknown>;
}

/** Creates or updates a mirror's Deployment, and returns what its pod reports. */
export async function keepPod(
  mirror: RaftMirror,
  target: MirrorTarget,
  dependencies: MirrorPodDependencies,
  signal: AbortSignal,
): Promise<MirrorReport> {
  const { client } = dependencies;
  const ref = deploymentOf(mirror);
  try {
    const found = await client.get(ref, signal);
    if (found !== null && !isOwn(mirror, found)) {
      const message = `the Deployment ${ref.name} exists and does not belong to this RaftMirror: give the RaftMirror another name`;
      return { reason: "NameTaken", message };
    }
    const noSecret = await whyNoSecret(mirror, client, signal);
    // The first pod waits for the Secret, because a running pod would see it up to a minute late.
    if (noSecret !== null && found === null && mirror.status?.position === undefined) {
      return noSecret;
    }
    const manifest = buildMirrorDeployment(mirror, target);
    const deployment = found !== null && isApplied(manifest, found) ? found : null;
    if (deployment === null) {
      await client.apply(DEPLOYMENTS, manifest, signal);
    }
    return {
      ...(await askPods(mirror, { manifest, deployment }, dependencies, signal)),
      ...noSecret,
    };
  } catch (error) {
    if (error instanceof HostError && ["FORBIDDEN", "INVALID"].includes(error.code)) {
      return { reason: "Refused", message: error.message };
    }
    throw error;
  }
}

/** Deletes a mirror's Deployment. Returns what is left of it, or null once all of it is gone. */
export async function stopPod(
  mirror: RaftMirror,
  client: KubeClient,
  signal: AbortSignal,
): Promise<string | null> {
  const ref = deploymentOf(mirror);
  const found = await client.get(ref, signal);
  const isLeft = found !== null && isOwn(mirror, found);
  if (isLeft && found.metadata.deletionTimestamp === undefined) {
    // In the foreground, the Deployment outlasts its ReplicaSets, which could still create a pod.
    await client.delete(ref, { uid: found.metadata.uid, propagation: "Foreground" }, signal);
  }
  const [pod] = (await client.list(PODS, podsOf(mirror), signal)).items;
  if (pod !== undefined) {
    return `the pod ${pod.metadata.name}`;
  }
  return isLeft ? `the Deployment ${ref.name}` : null;
}

async function whyNoSecret(
  { metadata: { namespace }, spec }: RaftMirror,
  client: KubeClient,
  signal: AbortSignal,
): Promise<MirrorReport | null> {
  const name = spec.source.secretName;
  if (
    name === undefined ||
    (await client.get({ kind: SECRETS, namespace, name }, signal)) !== null
  ) {
    return null;
  }
  const message = `the Secret ${name} does not exist in this namespace: create it, or correct spec.source.secretName`;
  return { reason: "SecretNotFound", message };
}

async function askPods(
  mirror: RaftMirror,
  {
    manifest,
    deployment,
  }: { readonly manifest: DeploymentManifest; readonly deployment: Deployment | null },
  { client, ask }: MirrorPodDependencies,
  signal: AbortSignal,
): Promise<MirrorReport> {
  // The report of a pod with an earlier spec may be about another source.
  const pods = (await newestPods(client, podsOf(mirror), signal)).filter((pod) =>
    hasTemplateOf(manifest, pod),
  );
  for (const address of pods.flatMap((pod) => statusAddress(pod) ?? [])) {
    const report = mirrorReportOf(await ask(address, signal));
    if (report !== null) {
      return report;
    }
  }
  return explainSilence(mirror, pods[0], deployment);
}

function explainSilence(
  { metadata, spec }: RaftMirror,
  pod: Pod | undefined,
  deployment: Deployment | null,
): MirrorReport {
  // A pod that has not passed its first probe is not expected to respond yet.
  const isStarting =
    pod !== undefined && isRunning(pod) && !isReady(pod) && podProblem(pod) === null;
  const { reason, message } = whySilent(isStarting ? undefined : pod, deployment);
  if (/unknown (?:command|option)/.test(message)) {
    return {
      reason: "NotSupported",
      message: `the image of RaftCluster ${spec.clusterName} is too old for this mirror, so set its spec.image to the operator's image; ${message}`,
    };
  }
  const describe = `kubectl describe pods --selector ${MIRROR_LABEL}=${metadata.name} --namespace ${metadata.namespace}`;
  const advice = {
    Starting: `if this lasts, see ${describe}`,
    PodNotRunning: `see ${describe}`,
    NoAnswer: "if a NetworkPolicy selects the pod, it must let the operator reach that port",
    Refused: "adjust spec.resources, or the quotas and policies of the namespace",
  };
  return { reason, message: `${message}; ${advice[reason]}` };
}

function deploymentOf({ metadata: { namespace, name } }: RaftMirror): ObjectRef {
  return { kind: DEPLOYMENTS, namespace, name: mirrorDeploymentName(name) };
}

function podsOf({ metadata: { namespace, name } }: RaftMirror): Parameters<typeof newestPods>[1] {
  return { namespace, labelSelector: `${MIRROR_LABEL}=${name}` };
}

/** The label decides, because `kubectl delete --cascade=orphan` removes the owner reference. */
function isOwn({ metadata }: RaftMirror, deployment: Deployment): boolean {
  return deployment.metadata.labels?.[MIRROR_LABEL] === metadata.name;
}
