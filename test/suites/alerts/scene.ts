import { poll } from "../../support/poll.ts";
import type { Alert, Job, Prometheus, Target } from "./prometheus.ts";
import type { Rule, RuleFile } from "./shipped.ts";

const NAMESPACE = "default";

/** What the alerts without a cluster are about. */
export const OPERATOR = "operator";

/** The alerts that a machine without enough CPU raises by itself. */
const NEED_ONLY_LOAD = /Slow$|Durations$/;

/** By node id, which is one more than the ordinal of the pod. */
export interface ScrapedCluster {
  readonly nodes: ReadonlyMap<number, { readonly addresses: { readonly http: string } }>;
}

interface FiringAlert {
  readonly name: string;
  readonly severity: string | undefined;
  /** The name of a cluster, or `OPERATOR`. */
  readonly about: string;
  readonly description: string;
}

export interface Expectation {
  readonly ours?: readonly string[];
  readonly etcds?: readonly string[];
  /** Called all the time, for a fault that would end by itself or shows only under load. */
  readonly sustain?: () => Promise<void>;
}

/** The clusters that Prometheus scrapes, and the alerts that it raises. */
export class Scene {
  readonly prometheus: Prometheus;
  readonly #jobs: readonly Job[];
  readonly #rules: readonly Rule[];
  #written: Promise<void> = Promise.resolve();
  /** The names of all alerts that were expected and came. */
  readonly #seen = new Set<string>();
  /** A member that was killed keeps its address, as the pod of a container that restarts. */
  readonly #addresses = new Map<string, string>();

  constructor(options: {
    readonly prometheus: Prometheus;
    readonly jobs: readonly Job[];
    readonly rules: readonly RuleFile[];
  }) {
    this.prometheus = options.prometheus;
    this.#jobs = options.jobs;
    this.#rules = options.rules.flatMap(({ groups }) => groups.flatMap(({ rules }) => rules));
  }

  /** To be repeated after a member has started, because it then has another port. */
  async follow(name: string, cluster: ScrapedCluster): Promise<void> {
    for (const [nodeId, node] of cluster.nodes) {
      this.#addresses.set(`${name}-${nodeId - 1}`, node.addresses.http);
    }
    await this.#write();
  }

  async forget(name: string): Promise<void> {
    for (const pod of this.#addresses.keys()) {
      if (clusterOf(pod) === name) {
        this.#addresses.delete(pod);
      }
    }
    await this.#write();
  }

  /**
   * Waits until exactly these of our alerts fire about a cluster, or about the operator, and at
   * least those of etcd, in each severity that they have. Without expectations, none may fire.
   */
  async expectAlerts(about: string, expectation: Expectation = {}): Promise<void> {
    const { ours = [], etcds = [], sustain } = expectation;
    const names = [...ours, ...etcds];
    const mayAlsoFire = (name: string): boolean =>
      NEED_ONLY_LOAD.test(name) || (!isOwn(name) && names.length > 0);
    const expected = this.#rules.filter(({ alert }) => names.includes(alert));
    let firing: readonly FiringAlert[] = [];
    await poll(
      `these alerts fire about ${about}: ${names.join(", ") || "none"}`,
      async () => {
        await sustain?.();
        const alerts = firingOf(await this.prometheus.alerts());
        firing = alerts.filter((alert) => alert.about === about);
        return (
          firing.every(({ name }) => names.includes(name) || mayAlsoFire(name)) &&
          expected.every(({ alert, labels }) =>
            firing.some(
              ({ name, severity }) => name === alert && severity === labels?.["severity"],
            ),
          )
        );
      },
      {
        // The rates of some faults depend on how often `sustain` is called.
        everyMs: 250,
        explain: () => `; there are ${firing.map(({ name }) => name).join(", ") || "none"}`,
      },
    );
    for (const { name, description } of firing) {
      if (isOwn(name) && /no value|error/.test(description)) {
        throw new Error(`${name} has a gap in its description: ${description}`);
      }
    }
    for (const { alert } of expected) {
      this.#seen.add(alert);
    }
  }

  /** @throws Error naming the alerts that no fault has raised, unless they are exempt. */
  expectAllSeen(exempt: readonly string[]): void {
    const missing = this.#rules
      .map(({ alert }) => alert)
      .filter((alert) => !this.#seen.has(alert) && !exempt.includes(alert));
    if (missing.length > 0) {
      throw new Error(`no fault raises ${missing.join(", ")}`);
    }
  }

  /** One at a time, because faults run side by side and the newest list has to stay. */
  async #write(): Promise<void> {
    this.#written = this.#written.then(async () => {
      const targets = this.#targets();
      for (const job of this.#jobs) {
        await this.prometheus.follow(job, targets);
      }
    });
    await this.#written;
  }

  #targets(): readonly Target[] {
    return [...this.#addresses].map(([pod, address]) => ({
      address,
      labels: {
        __meta_kubernetes_namespace: NAMESPACE,
        __meta_kubernetes_pod_name: pod,
        __meta_kubernetes_pod_container_name: "node",
        __meta_kubernetes_pod_label_raft_crabmq_io_cluster: clusterOf(pod),
      },
    }));
  }
}

function clusterOf(pod: string): string {
  return pod.slice(0, pod.lastIndexOf("-"));
}

function isOwn(alert: string): boolean {
  return alert.startsWith("Raft");
}

function firingOf(alerts: readonly Alert[]): readonly FiringAlert[] {
  return alerts
    .filter(({ state }) => state === "firing")
    .map(({ labels, annotations }) => ({
      name: labels["alertname"] ?? "",
      severity: labels["severity"],
      about: labels["raftcluster"] ?? labels["job"]?.split(`etcd-${NAMESPACE}-`)[1] ?? OPERATOR,
      description: annotations["description"] ?? "",
    }));
}
