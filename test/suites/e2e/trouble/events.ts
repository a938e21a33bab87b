import { spawn } from "node:child_process";
import { RECOVER_FROM } from "../../../../src/operator/crd/api-types.ts";
import { formatRecoverFrom } from "../../../../src/operator/crd/recovery-request.ts";
import {
  ADMIN_PORT,
  claimName,
  podName,
  selectorText,
} from "../../../../src/operator/crd/names.ts";
import { REPLACE_MEMBER } from "../../../../src/operator/crd/replace-request.ts";
import { hasFailed, ROLLOUT_NOW } from "../../../../src/operator/crd/rollout.ts";
import { assertNever } from "../../../../src/utils/assert.ts";
import { type ClusterRef, patchSpec, scale } from "../clients.ts";
import { killedOnDispose } from "../command.ts";
import { deleteSecrets, untilSecretsMissed } from "../deleted-secrets.ts";
import { KILLED } from "../exit-watch.ts";
import { waitFor } from "../kubernetes.ts";
import { check, type ScenarioContext } from "../scenario.ts";
import type { TestCluster } from "../test-cluster.ts";
import { has, type TroubleEvent } from "./plan.ts";
import {
  claimAt,
  containerOf,
  machineAt,
  membersOf,
  nodeIdAt,
  podAt,
  readWorld,
  type World,
} from "./world.ts";

/** This Kubernetes node runs the control plane and the operator, so it is never disconnected. */
export const CONTROL_MACHINE = "node0";
const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
const WAIT_MS = 180_000;
/** A canary cannot pass with the bad template, which ends every process within this time. */
export const CANARY_SECONDS = 10;
const CRASH_CODE = 3;
export const BAD_VARIABLE = {
  name: "NODE_OPTIONS",
  value: `--import=data:text/javascript,setTimeout(process.exit,8000,${CRASH_CODE}).unref()`,
} as const;

/** What the events of a round have done. */
export interface Trouble {
  /** The healthy cluster with which the round began. */
  readonly before: World;
  readonly events: TroubleEvent[];
  readonly cordoned: Set<string | undefined>;
  readonly cut: Set<string | undefined>;
  readonly killedContainers: Set<string | undefined>;
}

export function noTrouble(before: World): Trouble {
  return { before, events: [], cordoned: new Set(), cut: new Set(), killedContainers: new Set() };
}

export interface Stage extends ScenarioContext {
  readonly testCluster: TestCluster;
  readonly cluster: ClusterRef;
}

export type End = () => PromiseLike<unknown>;

interface Scene {
  readonly trouble: Trouble;
  readonly world: World;
  /** Registers a step that ends the event. The steps run in reverse order, after a failure too. */
  readonly atEnd: (end: End) => void;
}

export async function beginEvent(stage: Stage, event: TroubleEvent, scene: Scene): Promise<void> {
  const { kubernetes, operator, testCluster, cluster } = stage;
  const { trouble, atEnd } = scene;
  trouble.events.push(event);
  switch (event.kind) {
    case "deletePods":
      return await deletePods(stage, event.ordinals);
    case "killPods":
      return await killPods(stage, event.ordinals, scene);
    case "cordon":
    case "drain":
      return await cordon(stage, event, scene);
    case "cut":
      return await cut(stage, event, scene);
    case "stopDns":
      atEnd(() => testCluster.start("coredns"));
      return await testCluster.stop("coredns");
    case "stopOperator":
      atEnd(() => operator.scale(1));
      return await operator.scale(0);
    case "stopApiServer":
      atEnd(async () => {
        await testCluster.start("apiserver");
        await waitFor("the API server", WAIT_MS, () =>
          kubernetes.kubectl(["get", "--raw=/readyz"]),
        );
      });
      return await testCluster.stop("apiserver");
    case "scale":
      return await scale(stage, cluster, event.replicas);
    case "changeTemplate": {
      const annotations = { changed: crypto.randomUUID() };
      return await patchSpec(stage, cluster, { podTemplate: { metadata: { annotations } } });
    }
    case "badTemplate":
      return await rollOutBadTemplate(stage, event.untilHeld, scene);
    case "replace": {
      const { before } = trouble;
      const request = `${before.cluster.status?.clusterID}/${nodeIdAt(before, event.ordinal)}`;
      return await kubectl(stage, [
        "annotate",
        "raft",
        cluster.name,
        "--overwrite",
        `${REPLACE_MEMBER}=${request}`,
      ]);
    }
    case "deleteClaim":
      return await deleteClaim(stage, event, scene);
    case "deleteSecrets":
      return await loseSecrets(stage, scene);
    case "askForRecovery":
      return await askForRecovery(stage, event.ordinal, scene);
    case "quota":
      await kubectl(stage, ["create", "quota", "exhausted", `--hard=${event.resource}=0`]);
      return atEnd(() => kubectl(stage, ["delete", "quota", "exhausted"]));
    default:
      return assertNever(event);
  }
}

async function kubectl({ kubernetes, cluster }: Stage, args: readonly string[]): Promise<void> {
  await kubernetes.kubectl([...args, `--namespace=${cluster.namespace}`]);
}

function deletePods(stage: Stage, ordinals: readonly number[]): Promise<void> {
  const names = ordinals.map((ordinal) => podName(stage.cluster.name, ordinal));
  return kubectl(stage, ["delete", "pod", ...names, "--wait=false", "--ignore-not-found"]);
}

async function killPods(
  { exits, testCluster }: Stage,
  ordinals: readonly number[],
  { trouble, world }: Scene,
): Promise<void> {
  const ids = ordinals.flatMap((ordinal) => containerOf(podAt(world, ordinal))?.containerID ?? []);
  for (const containerId of ids) {
    exits.expect({ program: "member", code: KILLED, containerId });
    trouble.killedContainers.add(containerId);
  }
  await Promise.all(ids.map((id) => testCluster.kill(id)));
}

function machineOf({ before }: Trouble, ordinal: number): string {
  const machine = machineAt(before, ordinal);
  check(machine !== undefined, `the claim of ordinal ${ordinal} names no Kubernetes node`);
  return machine;
}

async function cordon(
  stage: Stage,
  event: { readonly kind: string; readonly ordinal: number },
  { trouble, atEnd }: Scene,
): Promise<void> {
  const machine = machineOf(trouble, event.ordinal);
  trouble.cordoned.add(machine);
  atEnd(() => kubectl(stage, ["uncordon", machine]));
  await kubectl(stage, ["cordon", machine]);
  if (event.kind === "drain") {
    // The disruption budget may hold a drain up, so it keeps trying for the rest of the round.
    const { program, environment } = stage.kubernetes.command;
    const args = ["drain", machine, `--pod-selector=${selectorText(stage.cluster.name)}`];
    const drain = killedOnDispose(
      spawn(program, args, { stdio: "ignore", env: { ...process.env, ...environment } }),
    );
    atEnd(() => drain[Symbol.asyncDispose]());
    // A healthy cluster must allow the eviction.
    if (trouble.events.length === 1) {
      await waitFor(`the drain of ${machine} to evict a pod`, WAIT_MS, async () => {
        const now = await readWorld(stage.kubernetes, stage.cluster);
        const count = ({ pods }: World): number =>
          pods.filter(
            ({ metadata, spec }) =>
              spec?.nodeName === machine && metadata.deletionTimestamp === undefined,
          ).length;
        return count(now) < count(trouble.before) ? true : null;
      });
    }
  }
}

async function cut(
  stage: Stage,
  event: Extract<TroubleEvent, { kind: "cut" }>,
  { trouble, atEnd }: Scene,
): Promise<void> {
  const wanted = machineOf(trouble, event.ordinal);
  const machine = wanted === CONTROL_MACHINE ? "node1" : wanted;
  const untilReady = (status: string): Promise<void> =>
    kubectl(stage, [
      "wait",
      `node/${machine}`,
      `--for=condition=Ready=${status}`,
      `--timeout=${WAIT_MS}ms`,
    ]);
  trouble.cut.add(machine);
  atEnd(async () => {
    await stage.testCluster.mend(Number(machine.at(-1)));
    await untilReady("True");
  });
  await stage.testCluster.cut(Number(machine.at(-1)));
  if (event.isOutOfService) {
    await untilReady("Unknown");
    await kubectl(stage, ["taint", "node", machine, OUT_OF_SERVICE]);
    atEnd(() => kubectl(stage, ["taint", "node", machine, `${OUT_OF_SERVICE}-`]));
  }
}

async function deleteClaim(
  stage: Stage,
  { ordinal, withPod }: Extract<TroubleEvent, { kind: "deleteClaim" }>,
  { atEnd }: Scene,
): Promise<void> {
  const { kubernetes, cluster } = stage;
  await kubectl(stage, [
    "delete",
    "pvc",
    claimName(cluster.name, ordinal),
    "--wait=false",
    "--ignore-not-found",
  ]);
  if (withPod) {
    await deletePods(stage, [ordinal]);
    return;
  }
  // excuses.ts explains why this event ends with a restart.
  atEnd(async () => {
    const claim = claimAt(await readWorld(kubernetes, cluster), ordinal);
    if (claim?.metadata.deletionTimestamp !== undefined) {
      await deletePods(stage, [ordinal]);
    }
  });
}

async function rollOutBadTemplate(
  stage: Stage,
  untilHeld: boolean,
  { trouble, atEnd }: Scene,
): Promise<void> {
  stage.exits.expect({ program: "member", code: CRASH_CODE });
  await patchSpec(stage, stage.cluster, { env: [BAD_VARIABLE] });
  atEnd(() => patchSpec(stage, stage.cluster, { env: null }));
  // After another event, the change may be a repair, or no pod may be free to get it.
  if (untilHeld && trouble.events.length === 1) {
    await waitFor("the bad template to be taken back", WAIT_MS, async () => {
      const { cluster } = await readWorld(stage.kubernetes, stage.cluster);
      return cluster.status?.rollout?.phase === "TakenBack" || null;
    });
  }
}

/** Continues a good rollout that the trouble has made fail, as its owner would. */
export async function continueRollout(
  stage: Stage,
  world: World,
  { events }: Trouble,
): Promise<void> {
  const { metadata, status } = world.cluster;
  const mayFail = events.some(({ kind }) => kind === "killPods" || kind === "quota");
  const isCurrent = status?.observedGeneration === metadata.generation;
  if (mayFail && isCurrent && hasFailed(status.rollout ?? {})) {
    const request = `${ROLLOUT_NOW}=${metadata.generation}`;
    await kubectl(stage, ["annotate", "raft", metadata.name, "--overwrite", request]);
  }
}

async function loseSecrets(stage: Stage, { trouble, atEnd }: Scene): Promise<void> {
  atEnd(await deleteSecrets(stage, stage.cluster));
  if (!has(trouble.events, "stopOperator")) {
    await untilSecretsMissed(stage, stage.cluster);
  }
}

async function askForRecovery(
  stage: Stage,
  wanted: number,
  { trouble, world, atEnd }: Scene,
): Promise<void> {
  const { clusterID: clusterId = "", leader } = trouble.before.cluster.status ?? {};
  // A leader would show the operator that the cluster works.
  const followers = membersOf(trouble.before).filter(({ nodeID }) => nodeID !== leader?.nodeID);
  const survivor = followers.find(({ ordinal }) => ordinal === wanted) ?? followers[0];
  check(survivor !== undefined, "the cluster has no follower");
  for (const { metadata, status } of world.pods) {
    if (metadata.name !== survivor.podName && status?.podIP !== undefined) {
      const target = { machine: CONTROL_MACHINE, podIP: status.podIP, port: ADMIN_PORT };
      const block = await stage.testCluster.blockReaching(target);
      atEnd(() => block[Symbol.asyncDispose]());
    }
  }
  const from = { clusterId, podName: survivor.podName, storeId: survivor.storeID };
  const request = formatRecoverFrom({ ...from, keepsRevision: false, down: [] });
  await kubectl(stage, ["annotate", "raft", stage.cluster.name, `${RECOVER_FROM}=${request}`]);
  // After another event, the operator or the survivor may be away.
  if (trouble.events.length === 1) {
    await waitFor("the refusal of the recovery", WAIT_MS, async () => {
      const { cluster } = await readWorld(stage.kubernetes, stage.cluster);
      return cluster.metadata.annotations?.[RECOVER_FROM] === undefined || null;
    });
  }
}
