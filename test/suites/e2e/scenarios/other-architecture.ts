import { podName } from "../../../../src/operator/crd/names.ts";
import { raftCluster, waitReady } from "../clients.ts";
import { type PodObject, waitFor } from "../kubernetes.ts";
import { podsOf } from "../membership-watch.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const ARCHITECTURE = "arm64";
const CAPACITY = { cpu: "8", memory: "32Gi", pods: "110" };
/** Kubernetes gives up a machine after 40 seconds without a sign of life. */
const HEARTBEAT_MS = 10_000;

/** The tests' image is for amd64. Members are spread over all machines that can run it. */
export const OTHER_ARCHITECTURE: Scenario = {
  name: "a machine of another architecture: members are put there only if the image runs on it",
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("architecture");
    const cluster = { namespace, name: "amd" };
    const machines = (await kubernetes.list("nodes", {})).length;
    await using machine = await PretendedMachine.join(context, namespace);

    await step("one member more than there are machines for them", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: machines + 1 }));
      await waitReady(context, cluster, 240_000);
      const used = (await podsOf(context, cluster)).map((pod) => pod.machine);
      check(!used.includes(machine.name), `${machine.name} has a member: ${used.join(", ")}`);
    });
    await step("a pod for that architecture is put there", () => machine.takes("other"));
    await step("a member is put there if the image is for both", () =>
      withImageForBoth(context, async () => {
        const both = { namespace, name: "both" };
        const nodeSelector = { "kubernetes.io/hostname": machine.name };
        await kubernetes.apply(raftCluster(both, { podTemplate: { spec: { nodeSelector } } }));
        const pod = podName(both.name, 0);
        await machine.has(pod);
        const where = ["--namespace", namespace];
        await kubernetes.kubectl(["delete", "raftcluster", both.name, ...where, "--wait=false"]);
        await waitFor(`${pod} to be deleted`, 60_000, async () => {
          const found = await kubernetes.get<PodObject>("pod", { namespace, name: pod });
          return found?.metadata.deletionTimestamp === undefined ? null : true;
        });
        await machine.end(pod);
      }),
    );
  },
};

/** As if the operator's image had been built for both architectures. */
async function withImageForBoth(
  { operator }: ScenarioContext,
  work: () => Promise<void>,
): Promise<void> {
  const restart = async (change: string, replicas: number): Promise<void> => {
    await operator.scale(0);
    await operator.setEnvironment(change);
    await operator.deleteLease();
    await operator.scale(replicas);
  };
  await restart(`RAFT_DEFAULT_NODE_ARCHITECTURES=amd64,${ARCHITECTURE}`, 1);
  try {
    await work();
  } finally {
    await restart("RAFT_DEFAULT_NODE_ARCHITECTURES-", 2);
  }
}

/** A machine that Kubernetes schedules pods to, though nothing runs them. */
class PretendedMachine implements AsyncDisposable {
  readonly name: string;
  readonly #context: ScenarioContext;
  readonly #heartbeat: NodeJS.Timeout;

  private constructor(context: ScenarioContext, name: string) {
    this.name = name;
    this.#context = context;
    this.#heartbeat = setInterval(() => void this.#beat(), HEARTBEAT_MS);
  }

  static async join(context: ScenarioContext, name: string): Promise<PretendedMachine> {
    const labels = {
      "kubernetes.io/arch": ARCHITECTURE,
      "kubernetes.io/hostname": name,
      "kubernetes.io/os": "linux",
      // A member's volume is bound to the zone of its machine.
      "topology.kubernetes.io/zone": "a",
    };
    await context.kubernetes.apply({
      apiVersion: "v1",
      kind: "Node",
      metadata: { name, labels },
    });
    const machine = new PretendedMachine(context, name);
    await machine.#beat();
    return machine;
  }

  async #beat(): Promise<void> {
    const now = new Date().toISOString();
    const ready = {
      type: "Ready",
      status: "True",
      reason: "Pretended",
      lastHeartbeatTime: now,
      lastTransitionTime: now,
    };
    const status = { capacity: CAPACITY, allocatable: CAPACITY, conditions: [ready] };
    const patch = ["--subresource=status", "--type=merge", `--patch=${JSON.stringify({ status })}`];
    await this.#context.kubernetes.try(["patch", "node", this.name, ...patch]);
  }

  /** Waits until a pod of its architecture is scheduled to it. */
  async takes(pod: string): Promise<void> {
    const { kubernetes, images } = this.#context;
    const namespace = this.name;
    await kubernetes.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name: pod },
      spec: {
        nodeSelector: { "kubernetes.io/arch": ARCHITECTURE },
        securityContext: {
          runAsNonRoot: true,
          runAsUser: 65532,
          seccompProfile: { type: "RuntimeDefault" },
        },
        containers: [
          {
            name: "idle",
            image: images.raft,
            imagePullPolicy: "Never",
            securityContext: {
              allowPrivilegeEscalation: false,
              capabilities: { drop: ["ALL"] },
            },
          },
        ],
      },
    });
    await this.has(pod);
    await this.end(pod);
  }

  /** Waits until the pod is scheduled to it. */
  async has(pod: string): Promise<void> {
    await waitFor(`${pod} to be scheduled to ${this.name}`, 60_000, async () => {
      const found = await this.#context.kubernetes.get<PodObject>("pod", {
        namespace: this.name,
        name: pod,
      });
      return found?.spec?.["nodeName"] === this.name ? true : null;
    });
  }

  /** Nothing there would say that a deleted pod has ended. */
  async end(pod: string): Promise<void> {
    const how = ["--namespace", this.name, "--grace-period=0", "--force"];
    await this.#context.kubernetes.kubectl(["delete", "pod", pod, ...how]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#heartbeat);
    await this.#context.kubernetes.kubectl(["delete", "node", this.name]);
  }
}
