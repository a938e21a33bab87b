import {
  claimName,
  CLUSTER_LABEL,
  DATA_VOLUME_NAME,
  podName,
  selectorLabels,
} from "../../../src/operator/crd/names.ts";
import { listAt, valueAt } from "../../../src/utils/json.ts";
import type { FakeApiServer, FakeObject } from "../../support/fake-api-server.ts";
import type { PodSpec } from "./container.ts";

const LOOK_EVERY_MS = 250;
/** What the CRDs fill into the resources that the operator creates. */
const DEFAULTS: Readonly<Record<string, object>> = {
  raftbackups: { timeoutSeconds: 3600 },
  raftusers: {
    authentication: { generation: 1 },
    retentionPolicy: { whenDeleted: "Retain" },
  },
};
const PENDING = {
  phase: "Pending",
  conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }],
};

interface Template {
  readonly metadata: {
    readonly labels: Record<string, string>;
    readonly annotations?: Record<string, string>;
  };
  readonly spec: PodSpec;
}

/**
 * Plays the controllers beside a fake API server: it makes the pods of StatefulSets, Deployments
 * and Jobs, and ends Jobs with their pods.
 */
export class PlayedControllers implements Disposable {
  /** The names of clusters that may have no new pods, as with a quota. */
  readonly refused: Set<string> = new Set();
  readonly #server: FakeApiServer;
  readonly #timer = setInterval(() => this.#look(), LOOK_EVERY_MS);
  readonly #unsubscribe: () => void;

  constructor(dependencies: { readonly server: FakeApiServer }) {
    this.#server = dependencies.server;
    this.#unsubscribe = this.#server.objects.onEvent(({ plural, type, object }) => {
      const spec = DEFAULTS[plural];
      if (spec !== undefined && type === "ADDED") {
        // Not within the event, because other listeners must see events in order.
        queueMicrotask(() => this.#server.change(plural, object.metadata.name, { spec }));
      }
    });
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#unsubscribe();
  }

  #look(): void {
    for (const set of this.#list("statefulsets")) {
      this.#syncPods(set);
    }
    for (const deployment of this.#list("deployments")) {
      this.#syncArchive(deployment);
    }
    for (const job of this.#list("jobs")) {
      if (job["status"] === undefined) {
        this.#syncJob(job);
      }
    }
  }

  #syncPods(set: FakeObject): void {
    const { name, uid } = set.metadata;
    const { replicas, template } = set["spec"] as { replicas: number; template: Template };
    const isKept = this.#server.get("raftclusters", name) !== null;
    const wanted = Array.from({ length: isKept ? replicas : 0 }, (_, index) =>
      podName(name, index),
    );
    for (const [ordinal, pod] of wanted.entries()) {
      if (this.#server.get("pods", pod) === null) {
        this.#createMember(set, template, ordinal);
      }
    }
    for (const { metadata } of this.#list("pods")) {
      const isOwned = metadata.ownerReferences?.some((owner) => owner["uid"] === uid) === true;
      if (isOwned && !wanted.includes(metadata.name)) {
        this.#server.remove("pods", metadata.name);
      }
    }
    if (!isKept) {
      this.#server.remove("statefulsets", name);
    }
  }

  /** One pod with the Deployment's name, as long as its cluster exists. */
  #syncArchive({ metadata: { name, labels = {} }, spec }: FakeObject): void {
    const cluster = labels[CLUSTER_LABEL] ?? "";
    const hasPod = this.#server.get("pods", name) !== null;
    if (this.#server.get("raftclusters", cluster) === null) {
      this.#server.remove("deployments", name);
      if (hasPod) {
        this.#server.remove("pods", name);
      }
    } else if (!hasPod && !this.refused.has(cluster)) {
      const { template } = spec as { template: Template };
      const metadata = { ...template.metadata, name };
      this.#server.create("pods", { metadata, spec: template.spec, status: PENDING });
    }
  }

  #createMember(set: FakeObject, { metadata, spec }: Template, ordinal: number): void {
    const { name, uid } = set.metadata;
    const pod = podName(name, ordinal);
    const claim = claimName(name, ordinal);
    if (this.refused.has(name)) {
      this.#reportRefusal(set, pod);
      return;
    }
    if (this.#server.get("persistentvolumeclaims", claim) === null) {
      const [template] = listAt(set, "spec", "volumeClaimTemplates");
      const capacity = valueAt(template, "spec", "resources", "requests");
      this.#server.create("persistentvolumeclaims", {
        metadata: { name: claim, labels: selectorLabels(name) },
        status: { phase: "Bound", capacity },
      });
    }
    const volume = { name: DATA_VOLUME_NAME, persistentVolumeClaim: { claimName: claim } };
    this.#server.create("pods", {
      metadata: { ...metadata, name: pod, ownerReferences: [{ kind: "StatefulSet", uid }] },
      spec: { ...spec, volumes: [...spec.volumes, volume] },
      status: PENDING,
    });
  }

  /** Once for each pod, which a real controller counts in the same event. */
  #reportRefusal({ metadata: { name, uid } }: FakeObject, pod: string): void {
    if (this.#server.get("events", `${pod}.refused`) === null) {
      this.#server.create("events", {
        metadata: { name: `${pod}.refused` },
        regarding: { kind: "StatefulSet", name, uid },
        reason: "FailedCreate",
        note: `create Pod ${pod} in StatefulSet ${name} failed error: pods "${pod}" is forbidden: exceeded quota: small`,
        eventTime: null,
        deprecatedLastTimestamp: new Date().toISOString(),
      });
    }
  }

  /** One attempt, as after an exit code for which another would not help. */
  #syncJob({ metadata: { name, uid }, spec }: FakeObject): void {
    const pod = this.#server.get("pods", name);
    if (pod === null) {
      const { template } = spec as { template: Template };
      const labels = { ...template.metadata.labels, "batch.kubernetes.io/job-name": name };
      this.#server.create("pods", {
        metadata: { name, labels, ownerReferences: [{ kind: "Job", uid }] },
        spec: template.spec,
        status: PENDING,
      });
      return;
    }
    const { phase } = pod["status"] as { phase: string };
    const type = { Succeeded: "Complete", Failed: "Failed" }[phase];
    if (type !== undefined) {
      const reason = type === "Failed" ? "PodFailurePolicy" : "CompletionsReached";
      const conditions = [{ type, status: "True", reason }];
      this.#server.change("jobs", name, { status: { conditions } }, "status");
    }
  }

  #list(plural: string): readonly FakeObject[] {
    return this.#server.objects.list(this.#server.kind(plural), null);
  }
}
