import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { missingLines, readCommands } from "../../../support/manual.ts";
import { TUTORIAL, tutorialScript } from "../../../support/tutorial.ts";
import { backUpToVolume } from "../backups.ts";
import { type ClusterRef, patchSpec, scale, waitReady } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { commandsOf, inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { followSample, unableToBuild } from "./own-state-machine.ts";

const WAIT_MAX_MS = 420_000;
const PARTITIONS = "0,1,2,3";

interface Assignment {
  readonly consumer: string;
  readonly generation: number;
  readonly partitions: readonly number[];
}

/** Collects all that the consumers have printed, including those whose pods are gone. */
class Consumers {
  readonly #context: ScenarioContext;
  readonly #namespace: string;
  readonly #printed = new Map<string, readonly Assignment[]>();

  constructor(context: ScenarioContext, { namespace }: ClusterRef) {
    this.#context = context;
    this.#namespace = namespace;
  }

  get assignments(): readonly Assignment[] {
    return [...this.#printed.values()].flat();
  }

  /** Waits until `count` consumers run, and share all partitions in one generation. */
  async scaleTo(count: number): Promise<void> {
    const { kubernetes } = this.#context;
    const namespace = this.#namespace;
    const where = ["--namespace", namespace];
    await kubernetes.kubectl(["scale", "deployment/billing", `--replicas=${count}`, ...where]);
    await waitFor(`${count} consumers to share the partitions`, WAIT_MAX_MS, async () => {
      const pods = await kubernetes.list("pods", { namespace, selector: "app=billing" });
      const latest: Assignment[] = [];
      for (const { metadata } of pods) {
        const { stdout } = await kubernetes.try(["logs", metadata.name, ...where]);
        const lines = stdout.split("\n").filter((line) => line.startsWith("{"));
        if (lines.length > 0) {
          const assignments = lines.map((line) => JSON.parse(line) as Assignment);
          this.#printed.set(metadata.name, assignments);
          latest.push(...assignments.slice(-1));
        }
      }
      const owned = latest.flatMap(({ partitions }) => partitions).toSorted((a, b) => a - b);
      const isSettled =
        pods.length === count &&
        latest.length === count &&
        latest.every(
          (one) => one.generation === latest[0]?.generation && one.partitions.length > 0,
        );
      return isSettled && owned.join() === PARTITIONS ? true : null;
    });
  }

  checkOneOwner(): void {
    const owners = new Map<string, string>();
    for (const { consumer, generation, partitions } of this.assignments) {
      for (const key of partitions.map((one) => `partition ${one} in generation ${generation}`)) {
        check((owners.get(key) ?? consumer) === consumer, `${key} has two owners`);
        owners.set(key, consumer);
      }
    }
  }

  /** A live query continues at another member, and never goes back. */
  checkNeverBack(): void {
    for (const [name, assignments] of this.#printed) {
      const generations = assignments.map(({ generation }) => generation);
      const isRising = generations.every((one, at) => one >= (generations[at - 1] ?? 0));
      check(isRising, `${name} has seen the generations ${generations.join()}`);
    }
  }
}

export const COORDINATOR: Scenario = {
  name: "the sample's coordinator: one owner for each partition, through its whole life",
  unable: unableToBuild,
  run: async (context) => {
    const cluster = await followSample(context, "coordinator");
    const { namespace } = cluster;
    await inManualFolder(context, (folder) =>
      live(context, cluster, {
        folder,
        run: (script) => runManual(context, { script, folder, namespace }),
      }),
    );
  },
};

async function live(
  context: ScenarioContext,
  cluster: ClusterRef,
  { folder, run }: { readonly folder: string; readonly run: (script: string) => Promise<string> },
): Promise<void> {
  const { step } = context;
  const consumers = new Consumers(context, cluster);
  const hasTopic = async (topic: string): Promise<boolean> => {
    const query = JSON.stringify({ query: "leaders", input: { topic } });
    return !(await run(`kubectl raft query '${query}' 2>&1 || true`)).includes("NO_SUCH_TOPIC");
  };
  await consumers.scaleTo(2);

  await step("a client without a certificate is refused", async () => {
    const program = `import { createClient } from "raftcluster/client";
      import { readFileSync } from "node:fs";
      const client = createClient(["coordinator-client:2379"], { tls: { ca: readFileSync("/tls/ca.crt") } });
      await client.query.leaders({ topic: "orders" }).catch((error) => console.log(error.code));
      client.close();`;
    const command = `cd /app && node --input-type=module --eval "$0"`;
    const printed = await run(`kubectl exec deployment/billing -- sh -c '${command}' '${program}'`);
    check(printed.includes("UNAUTHENTICATED"), printed);
  });

  await step("the leader killed during a rebalance", async () => {
    const leader = (await waitReady(context, cluster, WAIT_MAX_MS)).status?.leader?.podName;
    check(leader !== undefined, "the status names no leader");
    await Promise.all([
      consumers.scaleTo(3),
      run(`kubectl delete pod ${leader} --grace-period=0 --force`),
    ]);
  });

  await step("five members and back, while a consumer times out", async () => {
    await scale(context, cluster, 5);
    await consumers.scaleTo(2);
    await waitReady(context, cluster, WAIT_MAX_MS);
    await scale(context, cluster, 3);
    await waitReady(context, cluster, WAIT_MAX_MS);
  });

  await step("version 2 of the rules, which deals the partitions out backwards", async () => {
    await patchSpec(context, cluster, { image: await buildVersion2(context, folder) });
    await consumers.scaleTo(3);
    await waitReady(context, cluster, WAIT_MAX_MS);
    await waitFor("version 2 to be in force", WAIT_MAX_MS, async () =>
      (await run(`kubectl raft query '{"query": "version"}'`)).trim() === "2" ? true : null,
    );
    await consumers.scaleTo(4);
    const last = consumers.assignments.filter(({ partitions }) => partitions.length === 1);
    const generation = Math.max(...last.map((one) => one.generation));
    const [first] = last
      .filter((one) => one.generation === generation)
      .toSorted((one, other) => (one.consumer < other.consumer ? -1 : 1));
    check(first?.partitions[0] === 3, `the first consumer has ${JSON.stringify(first)}`);
    consumers.checkNeverBack();
  });

  await step("a backup, more rebalances, and the restore in place", async () => {
    await backUpToVolume(context, cluster, "early");
    const create = { command: "createTopic", input: { topic: "late", partitions: 1 } };
    await run(`kubectl raft propose '${JSON.stringify(create)}'`);
    await consumers.scaleTo(2);
    await run("kubectl raft restore coordinator --from early --yes");
    check((await hasTopic("orders")) && !(await hasTopic("late")), "the topics are not restored");
    // The backup has two consumers that are gone by now. Their restored timers must remove them.
    await consumers.scaleTo(3);
  });

  await step("no partition had two owners in one generation", async () => {
    const generations = new Set(consumers.assignments.map(({ generation }) => generation));
    check(generations.size >= 7, `the consumers have seen only ${generations.size} generations`);
    consumers.checkOneOwner();
  });
}

async function buildVersion2(context: ScenarioContext, folder: string): Promise<string> {
  const sample = await readFile(join(context.root, "samples/coordinator/coordinator.ts"), "utf8");
  const edits = [
    ["version: 1,", "version: 2, oldestVersion: 1,"],
    ["queries: {", "queries: { version: (_input, { version }) => version,"],
    ["{ rows, index }: Context", "{ rows, index, version }: Context"],
    ["const dealt =", "if (version >= 2) items.reverse();\nconst dealt ="],
  ] as const;
  const text = edits.reduce((source, [before, after]) => {
    check(source.includes(before), `the sample no longer has ${before}`);
    return source.replace(before, after);
  }, sample);
  await writeFile(join(folder, "coordinator.ts"), text);
  await writeFile(
    join(folder, "Dockerfile"),
    "ARG BASE\nFROM ${BASE}\nCOPY coordinator.ts /app/\n",
  );
  const name = "docker.io/library/coordinator:2";
  const base = "docker.io/library/coordinator:1";
  await context.testCluster?.buildImageFrom({ folder, name, argument: "BASE", base });
  return name;
}

export const TUTORIAL_PAGE: Scenario = {
  name: "the tutorial's state machine, deployed as its page says",
  unable: unableToBuild,
  run: async (context) => {
    const { kubernetes, images, root, step } = context;
    const namespace = await context.createNamespace("tutorial");
    // The restricted standard refuses the page's plain pod.
    await kubernetes.kubectl([
      "label",
      "namespace",
      namespace,
      "pod-security.kubernetes.io/enforce-",
    ]);
    await inManualFolder(context, async (folder) => {
      const run = (script: string): Promise<string> =>
        runManual(context, { script, folder, namespace, cwd: folder });
      await step("the page's files, bundled and built into an image", async () => {
        // `npm run package-test` installs the packages as the page does.
        await symlink(join(root, "node_modules"), join(folder, "node_modules"));
        await run(tutorialScript(({ text }) => text.startsWith("npx esbuild")).script);
        const name = "docker.io/library/groups:1";
        const argument = "RAFTCLUSTER_IMAGE";
        await context.testCluster?.buildImageFrom({ folder, name, argument, base: images.raft });
      });
      await step(TUTORIAL, async () => {
        const printed = await run(commandsOf(context, TUTORIAL, namespace).join(""));
        const shown = readCommands(TUTORIAL, "kubernetes").map(({ output }) => output ?? "");
        check(missingLines(shown.join(""), printed).length === 0, `it printed: ${printed}`);
      });
    });
  },
};
