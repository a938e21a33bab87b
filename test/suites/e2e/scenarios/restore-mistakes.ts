import { backUpToVolume } from "../backups.ts";
import { messageWith, waitReady } from "../clients.ts";
import { KILLED } from "../exit-watch.ts";
import { waitFor } from "../kubernetes.ts";
import { MirrorBench, WAIT_MAX_MS, WITH_USERS } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";

const SPEC = { ...WITH_USERS, replicas: 3 };

export const RESTORE_MISTAKES: Scenario = {
  name: "restore in place: a wrong backup is undone, and a deletion during the switch loses nothing",
  run: (context) => MirrorBench.within(context, "mistakes", makeMistakes),
};

async function makeMistakes(bench: MirrorBench): Promise<void> {
  bench.context.exits.expect({ program: "operator", code: KILLED });
  const { context } = bench;
  const { step, operator, kubernetes } = context;
  const cluster = bench.ref("demo");
  const expectValue = async (value: string): Promise<void> => {
    await waitReady(context, cluster, WAIT_MAX_MS);
    const found = await bench.run("kubectl raft kv get key");
    check(found.trim() === value, `the key is ${found} instead of ${value}`);
  };
  await step("a backup, and a user and a write after it", async () => {
    await bench.createCluster("demo", SPEC);
    await bench.run("kubectl raft kv put key saved");
    await backUpToVolume(context, cluster, "early");
    await bench.apply("RaftUser", "later", { clusterName: "demo" });
    await bench.run(
      "kubectl wait --for=condition=Ready raftuser/later --timeout=3m && kubectl raft kv put key latest",
    );
  });
  await step("the old volumes give a snapshot, as the restore says", async () => {
    const printed = await bench.run("kubectl raft restore demo --from early --yes 2>&1");
    check(/^Saved: +at 20.*created after the backup, and stay: \S+later$/ms.test(printed), printed);
    await expectValue("saved");
    const command = /kubectl raft snapshot save FILE[^,]*/.exec(printed)?.[0] ?? "false";
    await bench.run(`${command} && kubectl raft kv restore key FILE --yes`);
    await expectValue("latest");
    const { spec } = (await kubernetes.raftCluster(cluster)) ?? {};
    check(spec?.membership.runAbandonedMembers !== true, "the old members still run");
    await bench.run("kubectl delete pvc data-demo-0 data-demo-1 data-demo-2");
  });
  await step("the cluster is deleted and created again during the switch", async () => {
    try {
      await operator.restartWith("operator-before-abandon-cluster");
      // The operator dies whenever it wants to go on from this phase.
      await bench.run(
        [
          "kubectl raft restore demo --from early --yes &",
          "kubectl wait raft/demo --for=jsonpath={.status.restore.phase}=Stopping --timeout=3m",
          'kill "$!"',
          "kubectl delete raft demo --wait=false",
        ].join("\n"),
      );
    } finally {
      await operator.restartWith(null);
    }
    await bench.run("kubectl wait --for=delete raft/demo --timeout=3m");
    await bench.apply("RaftCluster", "demo", SPEC);
    await messageWith(context, cluster, { type: "Stalled", text: "kubectl raft recover" });
  });
  await step("a recovery brings its data back", async () => {
    await bench.run("kubectl wait --for=jsonpath={.status.phase}=Running pod/demo-3 --timeout=3m");
    // The operator refuses until all pods have started, and any of them may have the newest log.
    await waitFor("a recovery from the newest survivor", WAIT_MAX_MS, async () => {
      const printed = await bench.run("kubectl raft recover demo 2>&1");
      const [, command] = /^begin a new cluster with (.*)$/m.exec(printed) ?? [];
      check(command !== undefined, printed);
      return await bench.run(`${command} --yes`);
    });
    await expectValue("latest");
  });
}
