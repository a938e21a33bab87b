import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import { EndingNamespaces } from "../../../../src/operator/kubernetes-host/ending-namespaces.ts";
import { OperatorProcess } from "../../../../src/operator/operator-process.ts";
import {
  KUBE_CLIENT_DEFAULTS,
  KubeClient,
} from "../../../../src/operator/kube-runtime/kube-client.ts";
import { ClientNodeTransport } from "../../../../src/operator/kube-runtime/kube-transport.ts";
import { RuntimeMetrics } from "../../../../src/operator/kube-runtime/runtime-metrics.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { AuthorizedTransport } from "../../../support/authorized-transport.ts";
import { eventually } from "../../../support/eventually.ts";
import { FakeApiServer } from "../../../support/fake-api-server.ts";
import { raftCluster } from "../kube-runtime/api-harness.ts";
import { raftMirror } from "../../../support/raft-mirror.ts";

const ALL = [
  {
    apiGroups: ["", "apps", "policy", "raft.crabmq.io", "coordination.k8s.io", "events.k8s.io"],
    resources: [
      "raftclusters",
      "raftclusters/status",
      "raftclusters/finalizers",
      "raftmirrors",
      "raftmirrors/status",
      "statefulsets",
      "services",
      "serviceaccounts",
      "secrets",
      "pods",
      "persistentvolumeclaims",
      "poddisruptionbudgets",
      "leases",
      "events",
      "namespaces",
    ],
    verbs: ["get", "list", "watch", "create", "patch", "update", "delete"],
  },
];

interface World extends AsyncDisposable {
  readonly server: FakeApiServer;
  readonly transport: AuthorizedTransport;
}

async function startWorld(): Promise<World> {
  const server = new FakeApiServer();
  await server.start();
  const direct = new ClientNodeTransport({
    config: server.kubeConfig(),
    clock: new SystemClock(),
  });
  const transport = new AuthorizedTransport({ server, transport: direct });
  transport.rules.set("default", ALL);
  return {
    server,
    transport,
    [Symbol.asyncDispose]: async () => {
      await direct.close();
      await server.stop();
    },
  };
}

function startOperator(
  { transport }: World,
  options: { readonly namespaces: readonly string[]; readonly leaseNamespace: string },
): AsyncDisposable {
  const stop = new AbortController();
  const running = new OperatorProcess(
    {
      namespaces: options.namespaces,
      defaultNodeImage: "localhost/node:1",
      defaultNodeArchitectures: ["amd64"],
      podNamespace: options.leaseNamespace,
      lease: { namespace: options.leaseNamespace, name: "raft-operator" },
      listenHttp: { host: "127.0.0.1", port: 0 },
      metricsAuthentication: false,
      canarySeconds: 120,
      rolloutsMax: 20,
      workers: 2,
      adminDial: "podName",
      resyncMs: 300_000,
      reconcileTimeoutMs: 60_000,
      drainMs: 5_000,
    },
    { transport, clock: new SystemClock(), logger: SILENT_LOGGER, crashPoint: () => undefined },
  ).run(stop.signal);
  return {
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await running;
    },
  };
}

describe("a namespace that is being deleted", () => {
  it.each([
    ["watched by an operator elsewhere", { namespaces: ["default"], leaseNamespace: "system" }],
    ["the operator's own, where it watches all", { namespaces: [], leaseNamespace: "default" }],
  ])(
    "keeps no cluster or mirror, though the operator's rights go first: %s",
    async (_, options) => {
      await using world = await startWorld();
      const { server, transport } = world;
      transport.rules.set("system", ALL);
      if (options.namespaces.length === 0) {
        transport.rules.set("*", ALL);
      }
      await using _operator = startOperator(world, options);
      server.create("raftclusters", raftCluster("demo"));
      const finalizers = (): unknown => server.get("raftclusters", "demo")?.metadata.finalizers;
      await eventually(() => expect(finalizers()).toEqual(["raft.crabmq.io/cleanup"]));

      const metadata = { name: "move", finalizers: ["raft.crabmq.io/cleanup"] };
      server.create("raftmirrors", { ...raftMirror("move"), metadata });

      transport.ending.add("default");
      await eventually(() =>
        expect(server.get("raftmirrors", "move")?.metadata.finalizers).toEqual([]),
      );
      await eventually(() => expect(finalizers()).toEqual([]));
      transport.rules.clear();
      server.remove("raftclusters", "demo");

      expect(server.get("raftclusters", "demo")).toBeNull();
    },
  );

  it("has its clusters left alone, until a namespace of its name is there again", async () => {
    await using world = await startWorld();
    const { server, transport } = world;
    const clock = new SystemClock();
    const metrics = new RuntimeMetrics({ registry: new Registry() });
    const namespaces = new EndingNamespaces({
      releaseUsers: () => Promise.resolve(),
      client: new KubeClient(KUBE_CLIENT_DEFAULTS, { transport, clock, metrics }),
      clock,
      logger: SILENT_LOGGER,
      namespaces: () => ["default", "other"],
    });
    transport.rules.set("other", ALL);
    const reconciled: string[] = [];
    const reconciler = namespaces.spare({
      reconcile: ({ namespace }) => {
        reconciled.push(namespace);
        return Promise.resolve({ requeueAfterMs: null });
      },
    });
    const look = async (): Promise<readonly string[]> => {
      reconciled.length = 0;
      const { signal } = new AbortController();
      await reconciler.reconcile({ namespace: "default", name: "demo" }, signal);
      await reconciler.reconcile({ namespace: "other", name: "demo" }, signal);
      return [...reconciled];
    };
    const demo = raftCluster("demo");
    const others = ["example.com/theirs"];
    const finalizers = ["raft.crabmq.io/cleanup", ...others];
    server.create("raftclusters", { ...demo, metadata: { ...demo.metadata, finalizers } });
    const stop = new AbortController();
    const running = namespaces.run(stop.signal);
    try {
      transport.ending.add("default");
      await eventually(async () => expect(await look()).toEqual(["other"]));
      await eventually(() =>
        expect(server.get("raftclusters", "demo")?.metadata.finalizers).toEqual(others),
      );

      transport.ending.clear();
      await eventually(async () => expect(await look()).toEqual(["default", "other"]));
    } finally {
      stop.abort();
      await running;
    }
  });
});
