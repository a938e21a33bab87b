import { isDeepStrictEqual } from "node:util";
import { ABANDONED_KEY, podOrdinal, tokenSecretName } from "../../../../src/operator/crd/names.ts";
import { onlyBlockWith, readBlocks } from "../../../support/manual.ts";
import {
  type ClusterRef,
  expectValue,
  patchSpec,
  put,
  raftCluster,
  untilCluster,
  waitReady,
} from "../clients.ts";
import { conditionOf, isReady, waitFor } from "../kubernetes.ts";
import { moveOperatorOff } from "../machines.ts";
import { PAGES } from "../manual-pages.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { podsOf } from "../membership-watch.ts";
import { sharedStorage } from "../placement.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const [PAGE] = PAGES.losses;
/** Machine 0 also runs the control plane, so the survivor and the operator are there. */
const CUT = [1, 2] as const;
const PAIR = { key: "kept", value: "by the survivor" };
const PATIENCE_MS = 600_000;

export const RECOVERY_TO_THE_END: Scenario = {
  name: "the manual's recovery ends with three pods on three machines",
  unable: ({ testCluster }) =>
    testCluster === null ? "no machine is cut: this is not the test cluster" : null,
  run: (context) => inManualFolder(context, (folder) => followRecovery(context, folder)),
};

async function followRecovery(context: ScenarioContext, folder: string): Promise<void> {
  const { kubernetes, testCluster, step } = context;
  check(testCluster !== null, "there is no test cluster to cut machines of");
  const cluster = { namespace: await context.createNamespace("recovery"), name: "demo" };
  const { namespace } = cluster;
  const run = (script: string): Promise<string> =>
    runManual(context, { script, folder, namespace, cwd: folder });
  const machines = (await kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
  const away = CUT.map((at) => machines[at] ?? "");

  await step("the operator on the machine that stays", () => moveOperatorOff(context, away));
  const old = await step("three members on three machines", async () => {
    await kubernetes.apply(raftCluster(cluster, { replicas: 3, storage: sharedStorage(context) }));
    await waitSpread(context, cluster);
    await put(context, cluster, PAIR);
    return podsOf(context, cluster);
  });
  const survivor = old.find(({ machine }) => machine === machines[0])?.name ?? "";
  const lost = old.map(({ name }) => name).filter((name) => name !== survivor);
  const claimsOfLost = (): Promise<readonly (string | undefined)[]> =>
    Promise.all(
      lost.map(
        async (pod) =>
          (await kubernetes.get("pvc", { namespace, name: `data-${pod}` }))?.metadata.uid,
      ),
    );
  const claims = await claimsOfLost();

  try {
    await step("two machines cut and tainted, and the cluster recovered on the third", async () => {
      for (const machine of CUT) {
        await testCluster.cut(machine);
        await run(blockWith("out-of-service").replace("NODE", machines[machine] ?? ""));
      }
      await untilCluster(
        context,
        cluster,
        "the leader to be gone",
        (seen) =>
          seen.status?.leader === undefined && conditionOf(seen, "Available")?.status !== "True",
      );
      const options = `--from ${survivor} --down ${lost.join(",")} --yes`;
      await run(blockWith("--from demo-1").replace("--from demo-1", options));
    });
  } finally {
    for (const machine of CUT) {
      await testCluster.mend(machine);
      await kubernetes.try([
        "taint",
        "node",
        machines[machine] ?? "",
        "node.kubernetes.io/out-of-service-",
      ]);
    }
  }
  await step(
    "the machines return: three pods on three machines, and the old volumes kept",
    async () => {
      await waitSpread(context, cluster);
      check(isDeepStrictEqual(await claimsOfLost(), claims), "an abandoned volume is gone");
      const claim = await kubernetes.get("pvc", { ...cluster, name: `data-${survivor}` });
      check(claim !== null, "the survivor's volume is gone");
      await expectValue(context, cluster, PAIR);
    },
  );
  await step("the old cluster saved, and each old volume read and then deleted", async () => {
    const [save = "", release = ""] = blockWith("--abandoned CLUSTER-ID").split("\n");
    const [oldId = ""] =
      (await kubernetes.raftCluster(cluster))?.status?.abandoned?.clusterIDs ?? [];
    const saved = await run(
      `${save.replace("CLUSTER-ID", oldId)}\nkubectl raft snapshot status old.snapshot`,
    );
    check(saved.includes(oldId), `the snapshot is not of ${oldId}: ${saved}`);
    await patchSpec(context, cluster, { membership: { runAbandonedMembers: true } });
    for (const pod of lost) {
      const data = await waitFor(`the data of ${pod}`, PATIENCE_MS, () =>
        run(`kubectl raft member read ${pod} --cluster demo`),
      );
      check(data.includes(PAIR.value), `${pod} has only this: ${data}`);
    }
    await patchSpec(context, cluster, { membership: { runAbandonedMembers: false } });
    await run(lost.map((pod) => release.replaceAll("demo-0", pod)).join("\n"));
    await waitSpread(context, cluster);
    check(
      (await claimsOfLost()).every((uid) => uid === undefined),
      "a released claim has come back",
    );
  });
  await step("the running cluster listed as abandoned by mistake: it serves again", () =>
    listByMistake(context, cluster),
  );
}

/** The commands of the page's block that contains this text. */
function blockWith(text: string): string {
  const commands = readBlocks(PAGE).filter(({ language }) => language === "sh");
  return onlyBlockWith(commands, text).text;
}

async function waitSpread(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  await waitFor("exactly three pods on three machines", PATIENCE_MS, async () => {
    await waitReady(context, cluster, PATIENCE_MS);
    const pods = await podsOf(context, cluster);
    const places = pods.map(
      ({ name, machine }) => `${podOrdinal(cluster.name, name)} on ${machine}`,
    );
    check(
      pods.length === 3 && new Set(pods.map(({ machine }) => machine)).size === 3,
      `the pods are ${places.join(", ")}`,
    );
    return true;
  });
}

/** The cluster is paused at first, so that the members have time to read the wrong entry. */
async function listByMistake(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const { kubernetes } = context;
  const { clusterID = "", abandoned } = (await waitReady(context, cluster)).status ?? {};
  const listOf = (ids: readonly string[]): string => ids.map((id) => `${id}\n`).join("");
  const secret = ["secret", tokenSecretName(cluster.name), `--namespace=${cluster.namespace}`];
  const right = abandoned?.clusterIDs ?? [];
  await patchSpec(context, cluster, { paused: true });
  await waitReady(context, cluster);
  const stringData = { [ABANDONED_KEY]: listOf([...right, clusterID]) };
  await kubernetes.kubectl(["patch", ...secret, "--patch", JSON.stringify({ stringData })]);
  await waitFor("all members to stop serving", PATIENCE_MS, async () => {
    const seen = await kubernetes.raftCluster(cluster);
    return seen !== null && !isReady(seen) && seen.status?.readyReplicas === 0 ? true : null;
  });

  await patchSpec(context, cluster, { paused: false });

  await waitReady(context, cluster, PATIENCE_MS);
  await expectValue(context, cluster, PAIR);
  const stored = await kubernetes.kubectl([
    "get",
    ...secret,
    `--output=jsonpath={.data.${ABANDONED_KEY}}`,
  ]);
  const list = Buffer.from(stored, "base64").toString();
  check(list === listOf(right), `the list of abandoned clusters is ${JSON.stringify(list)}`);
}
