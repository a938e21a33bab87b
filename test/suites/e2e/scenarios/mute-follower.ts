import { join } from "node:path";
import { clientServiceName, PEER_PORT } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, raftCluster, waitReady } from "../clients.ts";
import { runCommand } from "../command.ts";
import { conditionOf, type PodObject, waitFor } from "../kubernetes.ts";
import { checkUntouched, podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { Writer } from "../writer.ts";

interface EndpointSlice {
  readonly endpoints: readonly {
    readonly conditions: { readonly ready: boolean };
    readonly targetRef: { readonly name: string };
  }[];
}

/**
 * A follower hears the leader's heartbeats, but cannot answer them. It looks alive to Kubernetes,
 * so only the members can tell that the loss of another one would stop all writes.
 */
export const MUTE_FOLLOWER: Scenario = {
  name: "a follower cannot dial its peers: no healthy member may be evicted",
  unable: ({ testCluster }) =>
    testCluster === null ? "only the test cluster's firewall may be changed" : null,
  run: async (context) => {
    const { kubernetes, testCluster, step } = context;
    check(testCluster !== null, "there is no test cluster whose firewall could be changed");
    const cluster = { namespace: await context.createNamespace("mute"), name: "mute" };
    const { status } = await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      return waitReady(context, cluster);
    });
    const writer = await step("a pod that writes", () => Writer.start(context, cluster));
    const pods = await podsOf(context, cluster);
    check(new Set(pods.map(({ machine }) => machine)).size === 3, "two members share a machine");
    const mute = pods.find(({ name }) => name !== status?.leader?.podName);
    check(mute !== undefined, "there is no follower");
    const healthy = pods.map(({ name }) => name).filter((name) => name !== mute.name);
    const pod = await kubernetes.get<PodObject>("pod", { ...cluster, name: mute.name });
    const podIP = pod?.status.podIP;
    check(podIP !== undefined, `${mute.name} has no address`);
    const checkHealthyStay = async (): Promise<void> => {
      for (const name of healthy) {
        check(!(await mayEvict(context, cluster, name)), `${name} may be evicted`);
      }
    };

    {
      const { machine } = mute;
      await using _fault = await testCluster.blockDialling({ machine, podIP, port: PEER_PORT });
      await step(`${mute.name} cannot dial: faultTolerance is 0, and evictions stop`, async () => {
        await untilTolerance(context, cluster, 0);
        await checkHealthyStay();
      });
      await step("its pod leaves the Service", () => untilServing(context, cluster, healthy));
      await step("only the unhealthy member may be evicted", async () => {
        await untilEvictable(context, cluster, mute.name);
        await checkHealthyStay();
      });
      await step("writes go on", () => writer.acknowledges());
      await step("raftctl status names the member and the cause", () =>
        checkStatusCommand(context, cluster, mute.name),
      );
      await step("Degraded names the member and the cause", async () => {
        const message = await waitFor("Degraded to be True", 120_000, async () => {
          const seen = await kubernetes.raftCluster(cluster);
          const degraded = seen === null ? null : conditionOf(seen, "Degraded");
          return degraded?.status === "True" ? degraded.message : null;
        });
        console.log(`             ${message}`);
        check(message.startsWith(`not healthy: ${mute.name} (`), `Degraded says: ${message}`);
      });
    }

    await step("the fault ends: everything returns without a restart", async () => {
      await waitReady(context, cluster, 180_000);
      await untilTolerance(context, cluster, 1);
      await untilServing(context, cluster, [...healthy, mute.name]);
      for (const name of healthy) {
        await untilEvictable(context, cluster, name);
      }
      checkUntouched(pods, await podsOf(context, cluster));
    });
    await step("every acknowledged write read back", () => writer.stop());
  },
};

async function untilTolerance(
  { kubernetes }: ScenarioContext,
  cluster: ClusterRef,
  wanted: number,
): Promise<void> {
  await waitFor(`faultTolerance ${wanted}`, 60_000, async () => {
    const { status } = (await kubernetes.raftCluster(cluster)) ?? {};
    return status?.leader !== undefined && status.quorum?.faultTolerance === wanted ? true : null;
  });
}

/** Waits until the client Service sends connections to exactly these pods. */
async function untilServing(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
  pods: readonly string[],
): Promise<void> {
  const wanted = pods.toSorted().join(", ");
  await waitFor(`the Service to have only ${wanted}`, 60_000, async () => {
    const selector = `kubernetes.io/service-name=${clientServiceName(name)}`;
    const slices = await kubernetes.list<EndpointSlice>("endpointslices", { namespace, selector });
    const serving = slices
      .flatMap(({ endpoints }) => endpoints)
      .filter(({ conditions }) => conditions.ready)
      .map(({ targetRef }) => targetRef.name);
    return serving.toSorted().join(", ") === wanted ? true : null;
  });
}

async function untilEvictable(
  context: ScenarioContext,
  cluster: ClusterRef,
  pod: string,
): Promise<void> {
  await waitFor(`the budget to allow the eviction of ${pod}`, 60_000, async () =>
    (await mayEvict(context, cluster, pod)) ? true : null,
  );
}

/** Asks the API server for an eviction as a dry run, which checks the budget but keeps the pod. */
async function mayEvict(
  { kubernetes }: ScenarioContext,
  { namespace }: ClusterRef,
  name: string,
): Promise<boolean> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction?dryRun=All`;
  const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { namespace, name } };
  const { code, stderr } = await kubernetes.try(
    ["create", "--raw", path, "-f", "-"],
    JSON.stringify(eviction),
  );
  check(code === 0 || stderr.includes("disruption budget"), `evicting ${name} failed: ${stderr}`);
  return code === 0;
}

async function checkStatusCommand(
  { kubernetes, root }: ScenarioContext,
  { namespace, name }: ClusterRef,
  unready: string,
): Promise<void> {
  const program = join(root, "src/cli/raftctl.ts");
  const { code, stdout, stderr } = await runCommand({
    program: process.execPath,
    args: ["--import", "tsx", program, "status", name, "--kubernetes", "--namespace", namespace],
    environment: kubernetes.command.environment,
  });
  console.log(`${stdout}${stderr}`.trimEnd().replaceAll(/^/gm, "             "));
  const row = stdout.split("\n").find((line) => line.includes(` ${unready}  `)) ?? "";
  check(code === 1, `raftctl status exited with ${code}`);
  check(stdout.includes("2 of 3 voters ready"), "raftctl status miscounts the voters");
  check(row.includes("leader"), `raftctl status names no cause for ${unready}`);
}
