import { restoreSnapshot } from "../../src/operator/backup/restore-snapshot.ts";
import { Registry } from "prom-client";
import { KubernetesHost } from "../../src/operator/kubernetes-host/kubernetes-host.ts";
import {
  EVENT_RECORDER_DEFAULTS,
  EventRecorder,
} from "../../src/operator/kube-runtime/event-recorder.ts";
import { KUBE_CLIENT_DEFAULTS, KubeClient } from "../../src/operator/kube-runtime/kube-client.ts";
import { ClientNodeTransport } from "../../src/operator/kube-runtime/kube-transport.ts";
import { RuntimeMetrics } from "../../src/operator/kube-runtime/runtime-metrics.ts";
import { SystemClock } from "../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../src/utils/logger.ts";
import { FakeApiServer } from "../support/fake-api-server.ts";
import { FakeEvictions } from "../support/fake-evictions.ts";
import { FakeStatefulSets } from "../support/fake-stateful-sets.ts";
import { raftCluster } from "../unit/operator/kube-runtime/api-harness.ts";
import { describeHost, type HostSubject } from "./host.ts";

const KEY = { namespace: "default", name: "demo" };

async function makeKubernetes(): Promise<HostSubject> {
  const server = new FakeApiServer();
  await server.start();
  const statefulSets = new FakeStatefulSets({ server });
  const clock = new SystemClock();
  const metrics = new RuntimeMetrics({ registry: new Registry() });
  const transport = new ClientNodeTransport({ config: server.kubeConfig(), clock });
  const client = new KubeClient(KUBE_CLIENT_DEFAULTS, {
    transport: new FakeEvictions({ server, transport }),
    clock,
    metrics,
  });
  const events = new EventRecorder(
    { ...EVENT_RECORDER_DEFAULTS, controller: "raft.crabmq.io/raft-operator", instance: "test" },
    { client, clock, unixMs: Date.now, logger: SILENT_LOGGER, metrics },
  );
  const host = new KubernetesHost(
    { adminDial: "podAddress", operatorNamespace: null },
    {
      client,
      events,
      clock,
      unixMs: Date.now,
      newToken: () => crypto.randomUUID(),
      restoreSnapshot,
      hasSeen: () => false,
    },
  );
  return {
    host,
    key: KEY,
    image: "localhost/node:1",
    createResource: () => {
      const resource = raftCluster(KEY.name);
      // Nobody plays the disruption controller, without which no budget lets a pod go.
      const spec = { ...(resource["spec"] as object), podDisruptionBudget: { enabled: false } };
      server.create("raftclusters", { ...resource, spec });
      return Promise.resolve();
    },
    changeSpec: (changes) => {
      server.change("raftclusters", KEY.name, { spec: changes });
      return Promise.resolve();
    },
    requestDeletion: () => {
      server.remove("raftclusters", KEY.name);
      return Promise.resolve();
    },
    createSecret: (name, files) => {
      const data = Object.entries(files).map(([key, text]) => [key, btoa(text)]);
      server.create("secrets", { metadata: { name }, data: Object.fromEntries(data) });
      return Promise.resolve();
    },
    killProcess: (ordinal) => {
      statefulSets.restart(`${KEY.name}-${ordinal}`);
      return Promise.resolve();
    },
    close: async () => {
      statefulSets[Symbol.dispose]();
      await server.stop();
      await transport.close();
    },
  };
}

describeHost("KubernetesHost", makeKubernetes);
