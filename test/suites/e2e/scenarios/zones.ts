import { DATA_PATH } from "../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { backUp, BUCKET, checkComplete, createKeys, withS3Server } from "../backups.ts";
import { type ClusterRef, raftCluster, scale, untilCluster, waitReady } from "../clients.ts";
import { conditionOf } from "../kubernetes.ts";
import { moveOperatorOff, whileCordoned } from "../machines.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { podsOf } from "../membership-watch.ts";
import { checkSpread, zonalCluster } from "../placement.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

const PATIENCE_MS = 300_000;
/**
 * Each Kubernetes node is a zone. The first one also runs the control plane, so it is never lost.
 */
const [FIRST, SECOND, LAST] = ["node0", "node1", "node2"];

function zoneScenario(
  name: string,
  suffix: string,
  run: (context: ScenarioContext, cluster: ClusterRef) => Promise<void>,
): Scenario {
  return {
    name: `zones: ${name}`,
    unable: ({ testCluster }) => (testCluster === null ? "this is not the test cluster" : null),
    run: async (context) =>
      run(context, { namespace: await context.createNamespace(suffix), name: "demo" }),
  };
}

const LOST_AND_BACK = zoneScenario(
  "one is lost and returns, with three and with five members",
  "zone-loss",
  async (context, cluster) => {
    const { kubernetes, step } = context;
    const writer = await step("three members on volumes of the requested size", async () => {
      await kubernetes.apply(zonalCluster(context, cluster, { replicas: 3 }));
      await waitReady(context, cluster, PATIENCE_MS);
      await checkVolume(context, cluster);
      return Writer.start(context, cluster, { machine: FIRST });
    });
    for (const [replicas, spread] of [
      [3, "1+1+1"],
      [5, "1+2+2"],
    ] as const) {
      await step(`${replicas} members write without their fullest zone, and recover`, async () => {
        await scale(context, cluster, replicas);
        await waitReady(context, cluster, PATIENCE_MS);
        await checkSpread(context, cluster, spread);
        const pods = await podsOf(context, cluster);
        const countOn = (name: string): number => pods.filter((pod) => pod.machine === name).length;
        const lost = countOn(SECOND) > countOn(LAST) ? SECOND : LAST;
        await withoutZone(context, lost, async () => {
          await untilCluster(
            context,
            cluster,
            "the members of the lost zone to be missed",
            (seen) => {
              return seen.status?.quorum?.healthyVoters === replicas - countOn(lost);
            },
          );
          await writer.acknowledges();
        });
        await waitReady(context, cluster, PATIENCE_MS);
        await checkSpread(context, cluster, spread);
      });
    }
    await step("every acknowledged write read back", () => writer.stop());
  },
);

const RESTORE_WITHOUT_A_ZONE = zoneScenario(
  "a restore in place while one is down",
  "zone-restore",
  (context, cluster) =>
    withS3Server(context, (server) =>
      inManualFolder(context, async (folder) => {
        const { kubernetes, step } = context;
        const { namespace } = cluster;
        const run = (script: string): Promise<string> =>
          runManual(context, { script, folder, namespace });
        await step("three members, and a backup with a value", async () => {
          await createKeys(context, server, { namespace, name: "keys" });
          await kubernetes.apply(zonalCluster(context, cluster, { replicas: 3 }));
          await waitReady(context, cluster, PATIENCE_MS);
          await run("kubectl raft kv put greeting saved");
          const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
          checkComplete(await backUp(context, cluster, { name: "early", destination: { s3 } }));
          await run("kubectl raft kv put greeting later");
        });
        await step("without room for the new member, nothing is restored", async () => {
          await whileCordoned(context, [FIRST, SECOND, LAST], async () => {
            const printed = await run(
              "! kubectl raft restore demo --from early --yes --timeout=20s 2>&1",
            );
            check(printed.includes("the new member cannot be placed"), printed);
            await run("kubectl raft restore demo --cancel");
          });
          await waitReady(context, cluster, PATIENCE_MS);
        });
        const lost = (await podsOf(context, cluster)).find(({ machine }) => machine === LAST)?.name;
        await withoutZone(context, LAST, async () => {
          await step("the restore succeeds, and the cluster grows to two members", async () => {
            await run(`kubectl raft restore demo --from early --yes --down ${lost}`);
            await untilCluster(context, cluster, "the third member to wait for its zone", (seen) =>
              /demo-5.*topology spread/.test(conditionOf(seen, "Ready")?.message ?? ""),
            );
            const value = await run("kubectl raft kv get greeting");
            check(value.includes("saved"), `the value is ${value}`);
          });
        });
        await step("the zone returns, and gets the third member", async () => {
          await waitReady(context, cluster, PATIENCE_MS);
          await checkSpread(context, cluster, "1+1+1");
        });
      }),
    ),
);

const CROWDED_ZONE = zoneScenario(
  "a rolling update strands no pod in a crowded one",
  "zone-roll",
  async (context, cluster) => {
    const { kubernetes, step } = context;
    await step("three members in two zones, because the third was closed", async () => {
      await whileCordoned(context, [LAST], async () => {
        await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
        await waitReady(context, cluster, PATIENCE_MS);
      });
    });
    const pods = await podsOf(context, cluster);
    const crowded = pods.filter((pod) => pods.some((o) => o !== pod && o.machine === pod.machine));
    await step("a strict constraint restarts every member on its volume", async () => {
      await kubernetes.apply(zonalCluster(context, cluster, { replicas: 3 }));
      await waitReady(context, cluster, PATIENCE_MS);
      const now = await podsOf(context, cluster);
      check(
        now.every(({ uid }) => pods.every((old) => old.uid !== uid)),
        "a pod was not restarted",
      );
      await checkSpread(context, cluster, "1+2");
    });
    await step(
      "ZonesBalanced names the members, and replacing one puts a member in each zone",
      async () => {
        const names = crowded.map(({ name }) => name);
        await untilCluster(context, cluster, "the poor spread to be reported", (seen) => {
          const { reason, message = "" } = conditionOf(seen, "ZonesBalanced") ?? {};
          return reason === "MajorityInOneZone" && message.includes(names.join(", "));
        });
        const script = `kubectl raft member replace ${names[0]} --yes`;
        await inManualFolder(context, (folder) =>
          runManual(context, { script, folder, namespace: cluster.namespace }),
        );
        await waitReady(context, cluster, PATIENCE_MS);
        await checkSpread(context, cluster, "1+1+1");
      },
    );
  },
);

const FIVE_TO_THREE = zoneScenario(
  "five new members are still one in each after scaling to three",
  "zone-five",
  async (context, cluster) => {
    const { kubernetes, step } = context;
    await step("five members, whose pods start side by side", async () => {
      await kubernetes.apply(zonalCluster(context, cluster, { replicas: 5 }));
      await waitReady(context, cluster, PATIENCE_MS);
      await checkSpread(context, cluster, "1+2+2");
    });
    await step("three members", async () => {
      await scale(context, cluster, 3);
      await waitReady(context, cluster, PATIENCE_MS);
      await checkSpread(context, cluster, "1+1+1");
    });
  },
);

export const ZONE_SCENARIOS: readonly Scenario[] = [
  CROWDED_ZONE,
  RESTORE_WITHOUT_A_ZONE,
  LOST_AND_BACK,
  FIVE_TO_THREE,
];

/** Disconnects the zone's Kubernetes node, and runs `part` once Kubernetes has noticed that. */
async function withoutZone(
  context: ScenarioContext,
  machine: string,
  part: () => Promise<void>,
): Promise<void> {
  const { kubernetes, testCluster } = context;
  check(testCluster !== null, "there is no test cluster to cut a machine of");
  const untilReady = (status: string): Promise<string> =>
    kubernetes.kubectl([
      "wait",
      `node/${machine}`,
      `--for=condition=Ready=${status}`,
      "--timeout=110s",
    ]);
  await moveOperatorOff(context, [machine]);
  await testCluster.cut(Number(machine.at(-1)));
  try {
    await untilReady("Unknown");
    await part();
  } finally {
    await testCluster.mend(Number(machine.at(-1)));
    await untilReady("True");
  }
}

/** Guards the provisioner, because the other scenarios would pass on a plain folder too. */
async function checkVolume({ kubernetes }: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const script = `cd ${DATA_PATH}; stat --format=%g . lost+found; df --output=size --block-size=1M . | tail -1`;
  const where = [`${cluster.name}-0`, `--namespace=${cluster.namespace}`];
  const printed = await kubernetes.kubectl(["exec", ...where, "--", "sh", "-ec", script]);
  const [root, lostAndFound, mebibytes] = printed.trim().split(/\s+/).map(Number);
  check(
    root === 65532 && lostAndFound === root && Math.abs(1024 - (mebibytes ?? 0)) < 100,
    `the groups and the size of the volume are ${printed}`,
  );
}
