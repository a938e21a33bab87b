import { podHost } from "../../../../src/operator/crd/names.ts";
import { etcdctl, waitReady } from "../clients.ts";
import { zonalCluster } from "../placement.ts";
import { rollAllPods } from "../roll.ts";
import { check, type Scenario } from "../scenario.ts";

const MEMBERS = [0, 1, 2];

/** etcd's Go client repeats no write that may have been done, so each refused one is an error. */
export const CLIENT_ROLL: Scenario = {
  name: "a roll under etcd's own client, with all members as endpoints: no request fails",
  run: async (context) => {
    const { step } = context;
    const cluster = { namespace: await context.createNamespace("client"), name: "rolled" };
    await step("three members", async () => {
      await context.kubernetes.apply(zonalCluster(context, cluster, { replicas: MEMBERS.length }));
      await waitReady(context, cluster);
    });
    await step("every pod replaced while 50 clients write for a minute", async () => {
      const [report] = await Promise.all([
        etcdctl(context, cluster, ["check", "perf"], {
          hosts: MEMBERS.map((ordinal) => podHost(cluster, ordinal)),
          // It fails too where the machine is slower than it expects.
          mayFail: true,
          timeoutMs: 240_000,
        }),
        rollAllPods(context, cluster),
      ]);
      const lines = report.split(/[\r\n]+/);
      const verdict = lines.filter((line) => /^(PASS|FAIL|Slowest|Stddev)/.test(line));
      check(verdict.length > 0, `etcdctl check perf did not end by itself: ${report.slice(-2000)}`);
      const errors = lines.filter((line) => line.includes("ERROR(") && !line.includes("Cleanup"));
      check(errors.length === 0, `requests failed: ${errors.join("; ")}`);
      console.log(`             ${verdict.join("; ")}`);
    });
  },
};
