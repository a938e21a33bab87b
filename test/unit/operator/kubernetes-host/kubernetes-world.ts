import { restoreSnapshot } from "../../../../src/operator/backup/restore-snapshot.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import type { HostObservation, WorkloadRequest } from "../../../../src/operator/facts/host.ts";
import { KubernetesHost } from "../../../../src/operator/kubernetes-host/kubernetes-host.ts";
import {
  EventRecorder,
  EVENT_RECORDER_DEFAULTS,
} from "../../../../src/operator/kube-runtime/event-recorder.ts";
import {
  KUBE_CLIENT_DEFAULTS,
  KubeClient,
} from "../../../../src/operator/kube-runtime/kube-client.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeEvictions } from "../../../support/fake-evictions.ts";
import { type ApiHarness, raftCluster, startApi } from "../kube-runtime/api-harness.ts";

export const SIGNAL: AbortSignal = new AbortController().signal;
export const KEY = { namespace: "default", name: "demo" } as const;
export const LABELS = { "raft.crabmq.io/cluster": "demo" } as const;

export interface World extends AsyncDisposable {
  readonly api: ApiHarness;
  readonly server: ApiHarness["server"];
  readonly host: KubernetesHost;
  readonly evictions: FakeEvictions;
  observe(): Promise<HostObservation>;
}

export async function startWorld(
  options: { readonly adminDial?: "podName" | "podAddress" } = {},
): Promise<World> {
  const api = await startApi();
  const evictions = new FakeEvictions({
    server: api.server,
    transport: { send: () => Promise.reject(new Error("only evictions go this way")) },
  });
  const { clock, metrics } = api;
  const evicting = new KubeClient(KUBE_CLIENT_DEFAULTS, { transport: evictions, clock, metrics });
  api.client.evict = (...request) => evicting.evict(...request);
  const stop = new AbortController();
  let tokens = 0;
  const events = new EventRecorder(
    { ...EVENT_RECORDER_DEFAULTS, controller: "raft.crabmq.io/raft-operator", instance: "test" },
    {
      client: api.client,
      clock: api.clock,
      unixMs: Date.now,
      logger: SILENT_LOGGER,
      metrics: api.metrics,
    },
  );
  const recording = events.run(stop.signal, stop.signal);
  const host = new KubernetesHost(
    { adminDial: options.adminDial ?? "podName", operatorNamespace: "raft-system" },
    {
      client: api.client,
      events,
      clock,
      unixMs: Date.now,
      newToken: () => {
        tokens += 1;
        return `token-${tokens}`;
      },
      restoreSnapshot,
      hasSeen: ({ kind, name }) => api.server.get(kind.plural, name) !== null,
    },
  );
  api.server.create("raftclusters", raftCluster("demo"));
  return {
    api,
    server: api.server,
    host,
    evictions,
    observe: async () => {
      const seen = await host.observe(KEY, SIGNAL);
      if (seen === null) {
        throw new Error("the resource does not exist");
      }
      return seen;
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await recording;
      await api[Symbol.asyncDispose]();
    },
  };
}

export async function errorOf(promise: Promise<unknown>): Promise<HostError> {
  const error: unknown = await promise.then(
    () => null,
    (reason: unknown) => reason,
  );
  if (!(error instanceof HostError)) {
    throw new Error(`expected a HostError, got ${String(error)}`);
  }
  return error;
}

/** Plays the StatefulSet's controller: a pod with the template's metadata, and its claim. */
export function makePod(world: World, ordinal: number): void {
  const spec = world.server.get("statefulsets", "demo")!["spec"] as {
    template: {
      metadata: { labels: Record<string, string>; annotations: Record<string, string> };
    };
  };
  world.server.create("persistentvolumeclaims", {
    metadata: { name: `data-demo-${ordinal}`, labels: LABELS },
  });
  world.server.create("pods", {
    metadata: { name: `demo-${ordinal}`, ...spec.template.metadata },
    status: {
      phase: "Running",
      podIP: `10.0.0.${ordinal + 1}`,
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses: [{ name: "node", restartCount: 2, state: { running: {} } }],
    },
  });
}

/** What is asked of a host that has no workload yet, or has one of this size. */
export function workload(size: number, image: string): WorkloadRequest {
  return { size, image, minAvailable: 1, observedSize: null, observedVersion: null };
}
