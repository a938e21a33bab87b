import type { Server } from "@grpc/grpc-js";
import { CLUSTER_LABEL } from "../../../src/operator/crd/names.ts";
import type { FakeObject } from "../../support/fake-api-objects.ts";
import type { FakeApiServer } from "../../support/fake-api-server.ts";
import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import { podAddress, serveNode } from "./nodes.ts";

interface StatefulSetSpec {
  readonly replicas: number;
  readonly template: {
    readonly metadata: {
      readonly labels: Record<string, string>;
      readonly annotations: Record<string, string>;
    };
  };
}

/** Many clusters that are well, on one machine and with no data. */
export class IdleClusters {
  readonly #server: FakeApiServer;
  readonly #size: number;
  readonly #names: readonly string[];
  readonly #nodes: Server[] = [];

  constructor(
    options: { readonly count: number; readonly size: number },
    dependencies: { readonly server: FakeApiServer },
  ) {
    this.#server = dependencies.server;
    this.#size = options.size;
    this.#names = Array.from({ length: options.count }, (_, number) => `c${number}`);
    this.#server.objects.onEvent(({ plural, type, object }) => {
      if (plural === "statefulsets" && type !== "DELETED") {
        // Not within the event, because other listeners must see events in order.
        queueMicrotask(() => this.#makePods(object));
      }
    });
  }

  async start(): Promise<void> {
    for (const [number, clusterName] of this.#names.entries()) {
      for (let ordinal = 0; ordinal < this.#size; ordinal += 1) {
        const address = podAddress(number, ordinal);
        this.#nodes.push(await serveNode({ clusterName, address, ordinal, size: this.#size }));
      }
      const resource = raftCluster(clusterName);
      // The nodes have no certificates.
      const tls = { peers: { enabled: false } };
      const spec = { ...(resource["spec"] as object), replicas: this.#size, tls };
      this.#server.create("raftclusters", { ...resource, spec });
    }
  }

  get readyCount(): number {
    return this.#names.filter((name) => {
      const status = this.#server.get("raftclusters", name)?.["status"] as
        | { readonly conditions?: readonly { readonly type: string; readonly status: string }[] }
        | undefined;
      return status?.conditions?.some((one) => one.type === "Ready" && one.status === "True");
    }).length;
  }

  stop(): void {
    for (const node of this.#nodes) {
      node.forceShutdown();
    }
  }

  /** What the StatefulSet's controller and the kubelets would do. */
  #makePods(statefulSet: FakeObject): void {
    const { name } = statefulSet.metadata;
    const { replicas, template } = statefulSet["spec"] as StatefulSetSpec;
    for (let ordinal = 0; ordinal < replicas; ordinal += 1) {
      if (this.#server.get("pods", `${name}-${ordinal}`) !== null) {
        continue;
      }
      this.#server.create("persistentvolumeclaims", {
        metadata: { name: `data-${name}-${ordinal}`, labels: { [CLUSTER_LABEL]: name } },
        status: { phase: "Bound", capacity: { storage: "1Gi" } },
      });
      this.#server.create("pods", {
        metadata: { name: `${name}-${ordinal}`, ...template.metadata },
        status: {
          phase: "Running",
          podIP: podAddress(Number(name.slice(1)), ordinal),
          conditions: [{ type: "Ready", status: "True" }],
          containerStatuses: [{ name: "node", restartCount: 0, state: { running: {} } }],
        },
      });
    }
  }
}
