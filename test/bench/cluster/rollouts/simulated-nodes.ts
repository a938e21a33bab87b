import type { IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import { textAt, valueAt } from "../../../../src/utils/json.ts";
import type { KubeApiServer } from "../../../support/kube-apiserver.ts";

const PODS = "/api/v1/namespaces/default/pods";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
/** A kubelet renews its Lease this often. */
const RENEWAL_MS = 10_000;
/** A pod can change or go away between its event and the call. */
const OVERTAKEN = [404, 409];

/**
 * Plays the kubelets of Kubernetes nodes that have no address and run nothing. They renew their
 * Leases, report each of their pods as pending and then as ready, and remove deleted pods.
 */
export class SimulatedNodes implements Disposable {
  /** The latencies in ms of the calls since `reset`. */
  latencies: Record<"status" | "deletion" | "lease", number[]> = {
    status: [],
    deletion: [],
    lease: [],
  };
  readonly #server: KubeApiServer;
  readonly #stages = new Map<string, "starting" | "ready" | "stopping">();
  #failure: unknown = null;
  #events: IncomingMessage | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(server: KubeApiServer) {
    this.#server = server;
  }

  /** @throws the first error of a call in the background. */
  get readyCount(): number {
    if (this.#failure !== null) {
      throw new Error("a simulated kubelet has failed", { cause: this.#failure });
    }
    return [...this.#stages.values()].filter((stage) => stage === "ready").length;
  }

  reset(): void {
    this.latencies = { status: [], deletion: [], lease: [] };
  }

  async start(count: number): Promise<void> {
    for (let number = 0; number < count; number += 1) {
      await this.#call(null, "POST", "/api/v1/nodes", nodeOf(number));
      await this.#call(null, "POST", LEASES, leaseOf(number));
    }
    let next = 0;
    this.#timer = setInterval(() => {
      const lease = leaseOf(next++ % count);
      this.#run(this.#renew(lease));
    }, RENEWAL_MS / count);
    this.#run(this.#watch());
  }

  /** The API server ends a watch that falls behind, so it is resumed as a kubelet would do it. */
  async #watch(): Promise<void> {
    for (let version = "0"; this.#timer !== undefined;) {
      const path = `${PODS}?watch=true&fieldSelector=spec.nodeName!%3D&resourceVersion=${version}`;
      this.#events = await this.#server.stream("GET", path);
      for await (const line of createInterface({ input: this.#events })) {
        const event: unknown = JSON.parse(line);
        version = textAt(event, "object", "metadata", "resourceVersion") ?? "";
        if (version === "") {
          throw new Error(`the watch of pods has failed: ${line}`);
        }
        this.#run(this.#follow(event));
      }
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#events?.destroy();
  }

  #run(work: Promise<unknown>): void {
    work.catch((error: unknown) => (this.#failure ??= error));
  }

  async #renew(lease: ReturnType<typeof leaseOf>): Promise<void> {
    const path = `${LEASES}/${lease.metadata.name}`;
    await this.#call("lease", "PATCH", path, { spec: lease.spec });
  }

  async #follow(event: unknown): Promise<void> {
    const name = textAt(event, "object", "metadata", "name") ?? "";
    const stage = this.#stages.get(name);
    if (textAt(event, "type") === "DELETED") {
      this.#stages.delete(name);
    } else if (valueAt(event, "object", "metadata", "deletionTimestamp") !== undefined) {
      if (stage !== "stopping") {
        this.#stages.set(name, "stopping");
        await this.#call("deletion", "DELETE", `${PODS}/${name}?gracePeriodSeconds=0`);
      }
    } else if (stage === undefined) {
      this.#stages.set(name, "starting");
      for (const isReady of [false, true]) {
        await this.#call("status", "PATCH", `${PODS}/${name}/status`, {
          status: statusOf(isReady),
        });
      }
      if (this.#stages.get(name) === "starting") {
        this.#stages.set(name, "ready");
      }
    }
  }

  async #call(
    kind: keyof SimulatedNodes["latencies"] | null,
    ...call: Parameters<KubeApiServer["call"]>
  ): Promise<void> {
    const startedMs = performance.now();
    const { status, body } = await this.#server.call(...call);
    if (status >= 300 && !OVERTAKEN.includes(status)) {
      throw new Error(`${call[0]} ${call[1]} has failed with status ${status}: ${body}`);
    }
    if (kind !== null) {
      this.latencies[kind].push(performance.now() - startedMs);
    }
  }
}

function nodeOf(number: number): object {
  const capacity = { cpu: "16", memory: "64Gi", pods: "110" };
  const conditions = [
    { type: "Ready", status: "True", lastHeartbeatTime: new Date().toISOString() },
  ];
  return {
    metadata: { name: `node-${number}` },
    status: { capacity, allocatable: capacity, conditions },
  };
}

function leaseOf(number: number): {
  readonly metadata: { readonly name: string };
  readonly spec: object;
} {
  const name = `node-${number}`;
  const renewTime = new Date().toISOString().replace("Z", "000Z");
  return {
    metadata: { name },
    spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime },
  };
}

function statusOf(isReady: boolean): object {
  const now = new Date().toISOString();
  const conditions = ["Initialized", "ContainersReady", "Ready"].map((type) => ({
    type,
    status: isReady || type === "Initialized" ? "True" : "False",
    lastTransitionTime: now,
  }));
  const state = isReady
    ? { running: { startedAt: now } }
    : { waiting: { reason: "ContainerCreating" } };
  const container = {
    name: "app",
    image: "none",
    imageID: "",
    ready: isReady,
    restartCount: 0,
    state,
  };
  return { phase: isReady ? "Running" : "Pending", conditions, containerStatuses: [container] };
}
