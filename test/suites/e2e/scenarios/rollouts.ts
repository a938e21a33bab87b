import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import {
  HTTP_PORT,
  selectorText,
  TEMPLATE_INPUT_HASH_ANNOTATION,
} from "../../../../src/operator/crd/names.ts";
import type { RolloutPhase } from "../../../../src/operator/crd/rollout-status.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";
import { backUpToVolume } from "../backups.ts";
import { type ClusterRef, patchSpec, raftCluster, untilCluster, waitReady } from "../clients.ts";
import { KILLED } from "../exit-watch.ts";
import { KubectlWatch } from "../kubectl-watch.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { loginOf } from "../logins.ts";
import { podsOf } from "../membership-watch.ts";
import { sharedStorage } from "../placement.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { DirectWriter } from "../trouble/direct-writer.ts";
import { isServing, readWorld } from "../trouble/world.ts";

const CRASH_CODE = 3;
const CANARY_SECONDS = 30;

/** What each test image does beside running the member. */
const FAULTS = {
  // It counts from when the member serves, because a start takes long on a busy machine.
  late: `whenPage("readyz", /^/, () => setTimeout(() => process.exit(${CRASH_CODE}), 15_000));`,
  leader: `whenPage("metrics", /^raft_is_leader\\S* 1$/m, () => process.exit(${CRASH_CODE}));`,
  hungry: "globalThis.ballast = Buffer.alloc(300 << 20, 1);",
} as const;

const WHEN_PAGE = `function whenPage(path, pattern, then) {
  const timer = setInterval(async () => {
    const page = await fetch("http://127.0.0.1:${HTTP_PORT}/" + path).catch(() => null);
    if (page?.ok && pattern.test(await page.text())) {
      clearInterval(timer);
      then()?.unref();
    }
  }, 500).unref();
}`;

const built = new Set<string>();

async function imageWith(context: ScenarioContext, fault: keyof typeof FAULTS): Promise<string> {
  const name = `localhost/raft-e2e-${fault}:1`;
  if (built.has(name)) {
    return name;
  }
  const folder = await createTempFolder("faulty-image-");
  try {
    const program = `if (require("node:worker_threads").isMainThread) { ${FAULTS[fault]} }`;
    await writeFile(join(folder, "fault.cjs"), `${WHEN_PAGE}\n${program}\n`, { mode: 0o644 });
    const entrypoint = ["env", "NODE_OPTIONS=--require=/fault.cjs", "raft-node"];
    const lines = ["ARG BASE", "FROM ${BASE}", "COPY fault.cjs /"];
    const dockerfile = [...lines, `ENTRYPOINT ${JSON.stringify(entrypoint)}`].join("\n");
    await writeFile(join(folder, "Dockerfile"), dockerfile);
    const base = { argument: "BASE", base: context.images.raft };
    await context.testCluster?.buildImageFrom({ folder, name, ...base });
  } finally {
    await rm(folder, { recursive: true });
  }
  built.add(name);
  return name;
}

function unable({ testCluster }: ScenarioContext): string | null {
  return testCluster === null ? "only the test cluster's script can build a faulty image" : null;
}

async function create(context: ScenarioContext, cluster: ClusterRef, spec: object): Promise<void> {
  await context.kubernetes.apply(
    raftCluster(cluster, {
      image: context.images.raft,
      imagePullPolicy: "Never",
      storage: sharedStorage(context),
      rollout: { canarySeconds: CANARY_SECONDS },
      ...spec,
    }),
  );
}

/** Remembers the names of all pods of a namespace that have had each image and memory limit. */
class TemplateWatch implements Disposable {
  readonly #watch: KubectlWatch;
  readonly #lines = new Set<string>();

  constructor({ kubernetes }: ScenarioContext, namespace: string) {
    const template =
      "{.metadata.name} {.spec.containers[0].image} {.spec.containers[0].resources.limits.memory}";
    const query = { args: ["pods", "--namespace", namespace], template };
    this.#watch = new KubectlWatch(kubernetes, query, (line) => this.#lines.add(line));
  }

  checkOnePodHad(value: string): void {
    const lines = [...this.#lines].filter((line) => line.split(" ").includes(value));
    check(lines.length === 1, `not exactly one pod has had ${value}: ${lines.join(", ")}`);
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }
}

function untilPhase(
  context: ScenarioContext,
  cluster: ClusterRef,
  phase: RolloutPhase,
): Promise<RaftCluster> {
  const isThere = ({ status }: RaftCluster): boolean => status?.rollout?.phase === phase;
  return untilCluster(context, cluster, `the phase ${phase}`, isThere);
}

/** Waits until all members serve with the proven template again, and checks the reported cause. */
async function untilTakenBack(
  context: ScenarioContext,
  cluster: ClusterRef,
  { image, says }: { readonly image: string; readonly says: string },
): Promise<void> {
  await untilPhase(context, cluster, "TakenBack");
  const seen = await waitFor("all members to serve with the proven template", 300_000, async () => {
    const world = await readWorld(context.kubernetes, cluster);
    const { proven } = world.cluster.status?.rollout ?? {};
    const back = world.pods.filter(
      (pod) =>
        isServing(pod) &&
        pod.metadata.annotations?.[TEMPLATE_INPUT_HASH_ANNOTATION] === proven?.templateHash,
    );
    return back.length === 3 ? world.cluster : null;
  });
  const { reason, message = "" } = conditionOf(seen, "Stalled") ?? {};
  check(reason === "CanaryFailed" && message.includes(says), `Stalled says ${reason}: ${message}`);
  check(seen.status?.image === image, `status.image is ${seen.status?.image}`);
  console.log(`             ${message}`);
}

/** Runs a part of a scenario on three members, under a writer that must lose nothing. */
async function underWriter(
  context: ScenarioContext,
  suffix: string,
  part: (cluster: ClusterRef, templates: TemplateWatch) => Promise<void>,
): Promise<void> {
  const cluster = { namespace: await context.createNamespace(suffix), name: "demo" };
  context.exits.expect({ program: "member", code: CRASH_CODE });
  await context.step("three members", async () => {
    await create(context, cluster, { replicas: 3 });
    await waitReady(context, cluster, 300_000);
  });
  const hosts = new Map<string, string>();
  const template =
    '{.metadata.name} {.status.podIP} {.status.conditions[?(@.type=="Ready")].status}';
  const args = ["pods", "--namespace", cluster.namespace, "--selector", selectorText(cluster.name)];
  using _addresses = new KubectlWatch(context.kubernetes, { args, template }, (line) => {
    const [name = "", address = "", ready] = line.split(" ");
    hosts.delete(name);
    if (ready === "True") {
      hosts.set(name, address);
    }
  });
  using templates = new TemplateWatch(context, cluster.namespace);
  await using writer = new DirectWriter(() => [...hosts.values()], await loginOf(context, cluster));
  await part(cluster, templates);
  await writer.checkNothingLost();
  const count = writer.acknowledgedSince(0);
  check(count > 0, "no write was acknowledged");
  console.log(`             ${count} writes acknowledged, none lost`);
}

async function drainFollower(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const leader = (await kubernetes.raftCluster(cluster))?.status?.leader?.podName;
  const pod = (await podsOf(context, cluster)).findLast(({ name }) => name !== leader);
  check(pod !== undefined, "the cluster has no follower");
  const only = `--pod-selector=statefulset.kubernetes.io/pod-name=${pod.name}`;
  try {
    await kubernetes.kubectl(["drain", pod.machine, only, "--timeout=90s"]);
  } finally {
    await kubernetes.kubectl(["uncordon", pod.machine]);
  }
  const isGone = (await podsOf(context, cluster)).every(({ uid }) => uid !== pod.uid);
  check(isGone, `the drain has not evicted ${pod.name}`);
}

export const BAD_TEMPLATES: Scenario = {
  name: "rollouts: a late crash, a crash as the leader and too little memory are taken back",
  unable,
  run: (context) =>
    underWriter(context, "canary", async (cluster, templates) => {
      const { step, images } = context;
      const crash = { image: images.raft, says: `has crashed with exit code ${CRASH_CODE}` };
      for (const fault of ["late", "leader"] as const) {
        const image = await imageWith(context, fault);
        await step(`the image "${fault}" is taken back`, async () => {
          await patchSpec(context, cluster, { image });
          await untilCluster(context, cluster, "the rollout to begin", ({ status }) =>
            Boolean(status?.rollout?.phase && status.rollout.image === image),
          );
          await untilTakenBack(context, cluster, crash);
        });
        await step("a drain brings up the proven image", async () => {
          await drainFollower(context, cluster);
          await untilTakenBack(context, cluster, crash);
          templates.checkOnePodHad(image);
        });
      }
      const image = await imageWith(context, "hungry");
      await step("an image that needs more memory is proven", async () => {
        await patchSpec(context, cluster, { image });
        const { status } = await waitReady(context, cluster, 300_000);
        check(status?.image === image, `status.image is ${status?.image}`);
        check(status.rollout?.phase === "Complete", `the phase is ${status.rollout?.phase}`);
      });
      await step("too low a memory limit is taken back", async () => {
        context.exits.expect({ program: "member", code: KILLED, reason: "OOMKilled" });
        await patchSpec(context, cluster, { resources: { limits: { memory: "256Mi" } } });
        await untilTakenBack(context, cluster, { image, says: "OOMKilled" });
        templates.checkOnePodHad("256Mi");
        await patchSpec(context, cluster, { resources: { limits: { memory: "1Gi" } } });
        await waitReady(context, cluster);
      });
    }),
};

export const OPERATOR_CRASHES_ROLLOUT: Scenario = {
  name: "rollouts: the operator killed in each phase",
  unable,
  run: (context) =>
    underWriter(context, "killed", async (cluster, templates) => {
      const { kubernetes, operator, step, images } = context;
      context.exits.expect({ program: "operator", code: KILLED });
      const dieUntil = async (image: string, last: RolloutPhase): Promise<void> => {
        await operator.scale(0);
        await patchSpec(context, cluster, { image });
        const phases: (string | undefined)[] = [];
        while (phases.at(-1) !== last) {
          check(phases.length < 12, `the rollout has only reached ${phases.join(", ")}`);
          await operator.dieAt(["operator-after-record-rollout"], (_what, part) => part());
          phases.push((await kubernetes.raftCluster(cluster))?.status?.rollout?.phase);
        }
        console.log(`             killed in ${phases.join(", ")}`);
        await operator.restartWith(null);
      };
      const [bad, good] = [await imageWith(context, "late"), await imageWith(context, "hungry")];
      try {
        await step("a bad image is taken back", async () => {
          await dieUntil(bad, "TakenBack");
          await untilTakenBack(context, cluster, { image: images.raft, says: "has crashed" });
          templates.checkOnePodHad(bad);
        });
        await step("a good image is proven", async () => {
          await dieUntil(good, "Complete");
          const { status } = await waitReady(context, cluster);
          check(status?.image === good, `status.image is ${status?.image}`);
        });
      } finally {
        await operator.setEnvironment("RAFT_CRASH_AT-");
        await operator.scale(2);
      }
    }),
};

export const BAD_IMAGE_FOR_ALL: Scenario = {
  name: "rollouts: of ten clusters that get a bad image, one member runs it",
  unable,
  run: async (context) => {
    const { kubernetes, operator, step, images } = context;
    const namespace = await context.createNamespace("fleet");
    const clusters = Array.from({ length: 10 }, (_, at) => ({ namespace, name: `fleet${at}` }));
    const image = await imageWith(context, "late");
    context.exits.expect({ program: "member", code: CRASH_CODE });
    context.exits.expect({ program: "operator", code: KILLED });
    const list = (): Promise<readonly RaftCluster[]> =>
      kubernetes.list<RaftCluster>("raftclusters", { namespace });
    await step("ten clusters of two members", async () => {
      const resources = { requests: { cpu: "10m" }, limits: { memory: "256Mi" } };
      for (const cluster of clusters) {
        await create(context, cluster, { replicas: 2, resources });
      }
      for (const cluster of clusters) {
        await waitReady(context, cluster, 600_000);
      }
    });
    using templates = new TemplateWatch(context, namespace);

    await step("all get the image, and the operator is killed while nine wait", async () => {
      const names = clusters.map(({ name }) => name);
      const patch = `--patch=${JSON.stringify({ spec: { image } })}`;
      await kubernetes.kubectl(["patch", "raft", ...names, "-n", namespace, "--type=merge", patch]);
      await waitFor("nine queued clusters", 120_000, async () => {
        const queued = (await list()).filter(({ status }) => status?.rollout?.phase === "Queued");
        return queued.length === 9 || null;
      });
      await operator.signal(
        (await waitFor("a leader", 60_000, () => operator.leader())).pod,
        "KILL",
      );
    });

    const first = await step("one cluster takes it back, and the others stop", () =>
      waitFor("the other clusters to stop", 300_000, async () => {
        const all = await list();
        const failed = all.find(({ status }) => status?.rollout?.phase === "TakenBack");
        const says = `has failed in the cluster ${failed?.metadata.name},`;
        const stopped = all.filter((one) => conditionOf(one, "Ready")?.message.includes(says));
        return stopped.length === 9 && failed !== undefined ? failed.metadata : null;
      }),
    );

    await step("backups of the held and of a waiting cluster run the proven image", async () => {
      for (const cluster of [
        first,
        ...clusters.filter(({ name }) => name !== first.name).slice(-1),
      ]) {
        await backUpToVolume(context, cluster, `${cluster.name}-now`);
      }
      templates.checkOnePodHad(image);
      const table = await kubernetes.kubectl(["get", "raft", "--namespace", namespace]);
      check(/\bTakenBack\b/.test(table) && /\bQueued\b/.test(table), table);
      const unproven = (await list()).filter(({ status }) => status?.image !== images.raft);
      check(unproven.length === 0, `${unproven.length} clusters name an unproven image`);
    });
  },
};
