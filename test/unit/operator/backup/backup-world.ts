import type { ClusterEvent } from "../../../../src/operator/crd/api-types.ts";
import { Registry } from "prom-client";
import { onTestFinished } from "vitest";
import { BackupReconciler } from "../../../../src/operator/backup/backup-reconciler.ts";
import { OwnSchedules } from "../../../../src/operator/backup/copied-backups.ts";
import { ScheduleReconciler } from "../../../../src/operator/backup/schedule-reconciler.ts";
import type { KubeClient } from "../../../../src/operator/kube-runtime/kube-client.ts";
import { valueAt } from "../../../../src/utils/json.ts";
import type { FakeApiServer, FakeObject } from "../../../support/fake-api-server.ts";
import { raftCluster, startApi } from "../kube-runtime/api-harness.ts";
import { RAFT_CLUSTERS } from "../../../../src/operator/kube-runtime/kube-kinds.ts";
import {
  registerClusterMetrics,
  shownStatus,
} from "../../../../src/operator/kubernetes-host/cluster-metrics.ts";

const SIGNAL = new AbortController().signal;
export const S3 = { bucket: "b", credentialsSecretName: "keys" } as const;
export const FOLDER = "default/demo/id-1/";

export const ENCRYPTION = { secretName: "age" } as const;

/** Creates the Secret of `ENCRYPTION`. Only raftctl checks more of a key than its beginning. */
export function createKeySecret(server: FakeApiServer, entry = "key"): void {
  const data = { [entry]: btoa("# created: today\nAGE-SECRET-KEY-1TEST\n") };
  server.create("secrets", { metadata: { name: ENCRYPTION.secretName }, data });
}

/** When the fake API server creates all objects. */
const CREATED_AT = "2026-01-01T00:00:00Z";

/** As `raftctl snapshot save --json` reports it. */
export function savedMessage(file: string, more: object = {}): string {
  const path = `s3://b/${FOLDER}${file}`;
  return JSON.stringify({ path, bytes: 544, revision: 7, sha256: "ab", ...more });
}

/** A cluster `demo`, and both reconcilers of backups with a clock that stands still. */
export class BackupWorld {
  readonly server: FakeApiServer;
  readonly client: KubeClient;
  readonly events: ClusterEvent[] = [];
  nowMs: number = Date.parse(CREATED_AT);
  readonly #backups: BackupReconciler;
  readonly #schedules: ScheduleReconciler;

  private constructor({ server, client }: Awaited<ReturnType<typeof startApi>>) {
    this.server = server;
    this.client = client;
    const events = { record: (_subject: unknown, event: ClusterEvent) => this.events.push(event) };
    const nowMs = (): number => this.nowMs;
    const own = new OwnSchedules();
    this.#backups = new BackupReconciler({ client, events, nowMs, defaultImage: "node:2", own });
    this.#schedules = new ScheduleReconciler({ client, nowMs, own });
  }

  static async start(spec: object = {}): Promise<BackupWorld> {
    const api = await startApi();
    onTestFinished(() => api[Symbol.asyncDispose]());
    const cluster = raftCluster("demo");
    api.server.create("raftclusters", {
      ...cluster,
      spec: { ...(cluster["spec"] as object), ...spec },
    });
    const status = { clusterID: "id-1", image: "node:1" };
    api.server.change("raftclusters", "demo", { status }, "status");
    return new BackupWorld(api);
  }

  create(name: string, spec: object = {}): void {
    const destination = { s3: S3 };
    this.server.create("raftbackups", {
      metadata: { name },
      spec: { clusterName: "demo", destination, timeoutSeconds: 60, ...spec },
    });
  }

  /** Returns the resource afterwards, and when it is looked at again. */
  async backup(name: string): Promise<{
    readonly status: Readonly<Record<string, unknown>>;
    readonly requeueAfterMs: number | null;
  }> {
    const { requeueAfterMs } = await this.#backups.reconcile(
      { namespace: "default", name },
      SIGNAL,
    );
    const status = this.server.get("raftbackups", name)?.["status"];
    return { status: (status ?? {}) as Readonly<Record<string, unknown>>, requeueAfterMs };
  }

  async schedule(): Promise<{
    readonly status: Readonly<Record<string, unknown>> | undefined;
    readonly requeueAfterMs: number | null;
  }> {
    const key = { namespace: "default", name: "demo" };
    const { requeueAfterMs } = await this.#schedules.reconcile(key, SIGNAL);
    for (const name of this.backupNames) {
      // The definition's default, which the fake API server does not know.
      if (valueAt(this.server.get("raftbackups", name), "spec", "timeoutSeconds") === undefined) {
        this.server.change("raftbackups", name, { spec: { timeoutSeconds: 3600 } });
      }
    }
    const status = this.server.get("raftclusters", "demo")?.["status"] as {
      backup?: Readonly<Record<string, unknown>>;
    };
    return { status: status.backup, requeueAfterMs };
  }

  /** Sets the cluster's condition Closed, as the cluster's own reconcile would. */
  setClosed(reason: "MirrorTarget" | "Fenced" | "TargetOpened"): void {
    const status = reason === "TargetOpened" ? "False" : "True";
    const lastTransitionTime = new Date(this.nowMs).toISOString();
    const conditions = [{ type: "Closed", status, reason, lastTransitionTime }];
    this.server.change("raftclusters", "demo", { status: { conditions } }, "status");
  }

  /** Returns the operator's metrics about the cluster, from which alerts are computed. */
  async metrics(): Promise<string> {
    const { items } = await this.client.list(RAFT_CLUSTERS, { namespace: "default" }, SIGNAL);
    const registry = new Registry();
    registerClusterMetrics({
      registry,
      claims: () => [],
      clusters: () => items.map((one) => ({ ...one, ...shownStatus(one) })),
    });
    return await registry.metrics();
  }

  get backupNames(): readonly string[] {
    const kind = this.server.kind("raftbackups");
    return this.server.objects.list(kind, "default").map(({ metadata }) => metadata.name);
  }

  /** Plays the Job's controller and the kubelet. */
  end(
    name: string,
    end: {
      readonly type: "Complete" | "FailureTarget" | "Failed";
      readonly reason?: string;
      readonly message?: string;
    },
    pod: { readonly exitCode: number; readonly message: string } | null,
  ): void {
    if (pod !== null) {
      this.createPod(name, { terminated: pod });
    }
    const conditions = [{ status: "True", ...end }];
    this.server.change("jobs", `${name}-backup`, { status: { conditions } }, "status");
  }

  /** `injected`: a container that a webhook has put before ours, such as a mesh's proxy. */
  createPod(name: string, state: object, injected: readonly object[] = []): void {
    this.server.create("pods", {
      metadata: {
        name: `${name}-pod`,
        labels: { "raft.crabmq.io/backup": name },
        ownerReferences: [{ uid: this.job(name).metadata.uid }],
      },
      status: {
        phase: "running" in state ? "Running" : "Pending",
        containerStatuses: [...injected, { name: "node", state }],
      },
    });
  }

  complete(name: string, file: string, more: object = {}): void {
    const message = savedMessage(file, more);
    this.end(name, { type: "Complete" }, { exitCode: 0, message });
  }

  job(name: string): FakeObject {
    const job = this.server.get("jobs", `${name}-backup`);
    if (job === null) {
      throw new Error(`there is no Job for ${name}`);
    }
    return job;
  }
}
