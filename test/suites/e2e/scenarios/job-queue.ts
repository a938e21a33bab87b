import { clientServiceName } from "../../../../src/operator/crd/names.ts";
import { type ClusterRef, replacePod, runInPod } from "../clients.ts";
import { waitFor } from "../kubernetes.ts";
import { appName } from "../logins.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { followSample, unableToBuild } from "./own-state-machine.ts";

const JOBS = 12;
const WORKERS = "app=worker";
const CALL = "raftctl call --cacert=/secret/ca.crt --cert=/secret/tls.crt --key=/secret/tls.key";
/** Runs a worker that dies with its first line, which says that a job begins. */
const DIE_AT_WORK = `
const { spawn } = require("node:child_process");
const stdio = ["ignore", "pipe", "inherit"];
const worker = spawn("node", ["/app/worker.js", process.argv[1]], { stdio });
worker.stdout.once("data", (line) => {
  worker.kill("SIGKILL");
  process.stdout.write(line);
});`;

export const JOB_QUEUE: Scenario = {
  name: "the sample's job queue: each job ends once, although a worker and a member die",
  unable: unableToBuild,
  run: async (context) => {
    const { kubernetes, step } = context;
    const cluster = await followSample(context, "job-queue");
    const { namespace } = cluster;

    const ids = await step(`no worker, and ${JOBS} jobs`, async () => {
      await scaleWorkers(context, cluster, 0);
      await waitFor("the workers to end", 60_000, async () => {
        const pods = await kubernetes.list("pods", { namespace, selector: WORKERS });
        return pods.length === 0 ? true : null;
      });
      const propose = `${CALL} --endpoint "$0" add "$job"`;
      const script = `for job in $(seq ${JOBS}); do ${propose}; done`;
      const printed = await runSample(context, cluster, ["sh", "-c", script]);
      return printed.split("\n").map((id) => String(JSON.parse(id)));
    });

    const begun = await step("a worker killed in the middle of a job", () =>
      runSample(context, cluster, ["node", "-e", DIE_AT_WORK]),
    );
    check(begun === `${ids[0]} begins`, `the worker that was killed had printed: ${begun}`);

    await step("two workers, and a member replaced", async () => {
      await scaleWorkers(context, cluster, 2);
      await replacePod(context, cluster);
    });

    await step("each job is done, and was ended by one worker", async () => {
      const open = [...CALL.split(" "), "open", "--endpoint"];
      await waitFor("no open job", 120_000, async () =>
        (await runSample(context, cluster, open)).includes('"items":[]') ? true : null,
      );
      const where = ["--namespace", namespace, "--selector", WORKERS, "--tail=-1"];
      const printed = await kubernetes.kubectl(["logs", ...where]);
      const done = [...printed.matchAll(/^(\d+) is done$/gm)].map(([, id = ""]) => id);
      check(done.toSorted().join() === ids.toSorted().join(), `not each once: ${printed}`);
    });
  },
};

async function scaleWorkers(
  { kubernetes }: ScenarioContext,
  { namespace }: ClusterRef,
  replicas: number,
): Promise<void> {
  const count = `--replicas=${replicas}`;
  await kubernetes.kubectl(["scale", "deployment/worker", count, "--namespace", namespace]);
}

/** Runs a command in a pod of the sample's image, with the cluster's address as last argument. */
function runSample(
  context: ScenarioContext,
  { namespace, name }: ClusterRef,
  command: readonly string[],
): Promise<string> {
  return runInPod(context, {
    namespace,
    name: "job-queue-client",
    image: `docker.io/library/${name}:1`,
    secretName: appName({ namespace, name }),
    command: ["env", "TLS_DIR=/secret", ...command, `${clientServiceName(name)}:2379`],
  });
}
