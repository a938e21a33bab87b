import { textAt } from "../../../../src/utils/json.ts";
import { fetchPage } from "../../../support/fetch-page.ts";
import { poll } from "../../../support/poll.ts";
import { writeToBoth } from "../acknowledged-writes.ts";
import { whyNoApiServer } from "../control-plane.ts";
import { KILLED } from "../exit-watch.ts";
import { waitFor } from "../kubernetes.ts";
import { acceptingStricter, blockWith, MirrorBench, WAIT_MAX_MS } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { type SourceEtcd, startSourceEtcd } from "../source-etcd.ts";

/** A slow link to the source makes each phase last long enough to be noticed. */
const LINK_DELAY_MS = 300;

export const MIRROR_CRASHES: Scenario = {
  name: "mirrors: the pod and the operator are killed in each phase and in a cancellation",
  unable: whyNoApiServer,
  run: (context) => MirrorBench.within(context, "crashes", crashEverywhere),
};

async function crashEverywhere(bench: MirrorBench): Promise<void> {
  bench.context.exits.expect({ program: "operator", code: KILLED });
  bench.context.exits.expect({ program: "raftctl", code: KILLED });
  const { step } = bench.context;
  await using etcd = await startSourceEtcd(bench.context);
  check((await etcd.client.put("first")) === "OK", "etcd refuses a write");
  await bench.createCluster("demo", { replicas: 1 });
  const target = await bench.connect("demo", "demo-app");
  await bench.createSecret("etcd", etcd.files);
  const killIn = (phase: string): Promise<void> =>
    step(`killed while ${phase}`, async () => kill(bench, etcd, await holdIn(bench, etcd, phase)));
  // A promotion that is interrupted may fail. What counts is the state that it leaves.
  const promote = (): Promise<string> =>
    bench.run(acceptingStricter("kubectl raft promote move --yes --timeout=180")).catch(String);

  etcd.link.pause();
  await bench.apply("RaftMirror", "move", {
    clusterName: "demo",
    source: { endpoints: [etcd.url], secretName: "etcd" },
  });
  await killIn("Pending");
  await killIn("Copying");
  await using writes = writeToBoth(etcd.client, target);
  await killIn("Following");
  await bench.until("move", "Following");

  const cancelled = promote();
  await killIn("Verifying");
  await step("killed while a promotion is cancelled, with the source fenced", async () => {
    const pod = await holdIn(bench, etcd, "Fencing");
    // A stopped process cannot lift its fence, so the cancellation stays unfinished.
    await bench.context.kubernetes.signal(
      { namespace: bench.namespace, pod, program: "raftctl" },
      "STOP",
    );
    const said = await bench.run("kubectl raft promote move --cancel").catch(String);
    check(said.includes("may still be fenced"), `the cancellation said: ${said}`);
    await kill(bench, etcd, pod);
    await cancelled;
    await writes.continued();
    check((await etcd.client.put("cancelled")) === "OK", "the source is still fenced");
    await bench.until("move", "Following");
  });

  const interrupted = promote();
  await killIn("Fencing");
  etcd.link.heal();
  const outcome = await interrupted;
  check(outcome.includes("not promoted"), `the interrupted promotion said: ${outcome}`);
  await writes.continued();
  await bench.run(acceptingStricter("kubectl raft promote move --yes"));
  await bench.until("move", "Promoted");
  await killIn("Promoted");
  etcd.link.heal();
  await bench.run("kubectl wait --for=condition=Promoted raftmirror/move --timeout=0");
  await writes.continued();
  await writes.verify(() => target.keys());

  await step("a disarmed alarm comes back, until the RaftMirror is deleted", async () => {
    await etcd.etcdctl("alarm", "disarm");
    await waitFor("the alarm", WAIT_MAX_MS, async () => (await isFenced(etcd)) || null);
    const wayBack = blockWith("docs/operating/promotion.md", "alarm disarm");
    await bench.run(wayBack.replaceAll("etcdctl", etcd.etcdctlLine));
    check((await etcd.client.put("back")) === "OK", "there is no way back");
  });
}

async function isFenced(etcd: SourceEtcd): Promise<boolean> {
  return (await etcd.etcdctl("alarm", "list")).includes("CORRUPT");
}

/** Waits for a phase, and keeps the pod in it by blocking its link. Returns the pod's name. */
async function holdIn(bench: MirrorBench, etcd: SourceEtcd, phase: string): Promise<string> {
  const { name, url } = await bench.podOf("move");
  let status: unknown = null;
  await poll(
    `the phase ${phase}`,
    async () => {
      status = await (await fetchPage(`${url}/status`)).json();
      return textAt(status, "phase") === phase && (phase !== "Fencing" || (await isFenced(etcd)));
    },
    { waitMs: WAIT_MAX_MS, everyMs: 20, explain: () => `; last: ${JSON.stringify(status)}` },
  );
  etcd.link.pause();
  return name;
}

/** Kills the mirror's process and the active operator, and waits for a new pod of the mirror. */
async function kill(bench: MirrorBench, { link }: SourceEtcd, pod: string): Promise<void> {
  const {
    namespace,
    context: { kubernetes, operator },
  } = bench;
  // Each pod is also deleted, because the kubelet would wait longer before every restart.
  const remove = (name: string, where: string): Promise<string> =>
    kubernetes.kubectl(["delete", "pod", name, "--namespace", where, "--now"]);
  await kubernetes.signal({ namespace, pod, program: "raftctl" }, "KILL");
  link.cut();
  await remove(pod, namespace);
  const leader = await waitFor("an active operator", WAIT_MAX_MS, () => operator.leader());
  await operator.signal(leader.pod, "KILL");
  await remove(leader.pod, operator.namespace);
  await bench.podOf("move");
  link.heal();
  link.delay(LINK_DELAY_MS, "backward");
}
