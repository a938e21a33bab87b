import { CLIENT_PORT, clientServiceName, podName } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, etcdctl, untilCluster, waitReady } from "../clients.ts";
import { zonalCluster, checkSpread } from "../placement.ts";
import { conditionOf, waitFor } from "../kubernetes.ts";
import { connectToPod, loginOf } from "../logins.ts";
import { moveOperatorOff } from "../machines.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

/** Machine 0 also runs the control plane, so the survivor and the operator are there. */
const CUT = [1, 2] as const;
/** Longer than a kubelet takes to renew a Secret. */
const WATCHED_MS = 120_000;

/** The pods to which the client Service sends clients. */
async function servedBy(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
): Promise<readonly string[]> {
  const text = await kubernetes.kubectl([
    "get",
    "endpointslices",
    `--namespace=${namespace}`,
    `--selector=kubernetes.io/service-name=${clientServiceName(name)}`,
    "--output=jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}",
  ]);
  return text.split(/\s+/);
}

export const RETURNING_MEMBERS: Scenario = {
  name: "two machines that return after their cluster was replaced serve nobody",
  unable: ({ testCluster }) =>
    testCluster === null ? "no machine is cut: this is not the test cluster" : null,
  run: async (context) => {
    const { kubernetes, testCluster, step } = context;
    check(testCluster !== null, "there is no test cluster to cut machines of");
    const cluster = { namespace: await context.createNamespace("returning"), name: "back" };
    const { namespace, name } = cluster;
    const machines = (await kubernetes.list("nodes", {})).map(({ metadata }) => metadata.name);
    const away = CUT.map((at) => machines[at] ?? "");

    await step("the operator on the machine that stays", () => moveOperatorOff(context, away));
    const old = await step("three members on three machines", async () => {
      await kubernetes.apply(zonalCluster(context, cluster, { replicas: 3 }));
      await waitReady(context, cluster);
      const pods = await podsOf(context, cluster);
      const places = new Set(pods.map(({ machine }) => machine));
      check(places.size === 3, `they run on ${[...places].join(", ")}`);
      return pods;
    });
    const login = await loginOf(context, cluster);
    const survivor = old.find(({ machine }) => machine === machines[0])?.name ?? podName(name, 0);
    const lost = old.filter((pod) => pod.name !== survivor);
    const hosts = await Promise.all(
      lost.map((pod) =>
        kubernetes.kubectl([
          "get",
          "pod",
          pod.name,
          `--namespace=${namespace}`,
          "--output=jsonpath={.status.podIP}",
        ]),
      ),
    );
    try {
      await step("both machines cut, and a new cluster begun with the third member", async () => {
        for (const machine of CUT) {
          await testCluster.cut(machine);
        }
        await untilCluster(
          context,
          cluster,
          "the status to say that it does not know whether the members serve",
          (seen) =>
            seen.status?.leader === undefined &&
            conditionOf(seen, "Available")?.status === "Unknown",
        );
        await inManualFolder(context, async (folder) => {
          const run = (script: string): Promise<string> =>
            runManual(context, { script, folder, namespace });
          const refusal = await run(`! kubectl raft recover ${name} --from ${survivor} --yes 2>&1`);
          const [, command] = /they are down, run (.* --down .*)$/m.exec(refusal) ?? [];
          check(command !== undefined, `without --down, the command printed ${refusal}`);
          await run(command);
        });
      });
    } finally {
      for (const machine of CUT) {
        await testCluster.mend(machine);
      }
    }
    await step("the machines return: what their members acknowledge is kept", async () => {
      // An address may belong to a new member by then.
      const acknowledged: string[] = [];
      const endMs = Date.now() + WATCHED_MS;
      for (let at = 0; Date.now() < endMs; at += 1) {
        for (const [of, host] of hosts.entries()) {
          const key = `late-${of}-${at}`;
          using client = connectToPod(`${host}:${CLIENT_PORT}`, login, { callMs: 2000 });
          if ((await client.put(key, "late")) === "OK") {
            acknowledged.push(key);
          }
        }
        const served = await servedBy(context, cluster);
        const stale = lost.filter((pod) => served.includes(pod.name));
        check(stale.length === 0, `clients are sent to ${stale.map((pod) => pod.name).join(", ")}`);
      }
      const kept = (
        await etcdctl(context, cluster, ["get", "late-", "--prefix", "--keys-only"])
      ).split(/\s+/);
      const missing = acknowledged.filter((key) => !kept.includes(key));
      check(missing.length === 0, `${missing.length} acknowledged writes are missing`);
    });
    await step("the new cluster grows beside them", async () => {
      await waitFor("three voters", 300_000, async () => {
        const { status } = await waitReady(context, cluster, 300_000);
        return status?.quorum?.voters === 3 ? true : null;
      });
      await checkSpread(context, cluster, "1+1+1");
    });
  },
};
