import { describe, expect, it, vi } from "vitest";
import {
  OperatorProcess,
  type OperatorProcessOptions,
} from "../../../src/operator/operator-process.ts";
import { valueAt } from "../../../src/utils/json.ts";
import { ClientNodeTransport } from "../../../src/operator/kube-runtime/kube-transport.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { fetchPage, pageText } from "../../support/fetch-page.ts";
import { FakeApiServer } from "../../support/fake-api-server.ts";
import { FakeStatefulSets } from "../../support/fake-stateful-sets.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/eventually.ts";
import { raftCluster } from "./kube-runtime/api-harness.ts";
import { selectorLabels } from "../../../src/operator/crd/names.ts";

interface Operator extends AsyncDisposable {
  stop(): Promise<void>;
}

function startOperator(
  server: FakeApiServer,
  options: Partial<OperatorProcessOptions> = {},
  crashPoint: (name: string) => void = () => undefined,
): Operator {
  const clock = new SystemClock();
  const transport = new ClientNodeTransport({ config: server.kubeConfig(), clock });
  const stopping = new AbortController();
  const operator = new OperatorProcess(
    {
      namespaces: [],
      defaultNodeImage: "localhost/node:1",
      defaultNodeArchitectures: ["amd64"],
      podNamespace: null,
      lease: { namespace: "default", name: "raft-operator" },
      listenHttp: { host: "127.0.0.1", port: 0 },
      metricsAuthentication: false,
      canarySeconds: 120,
      rolloutsMax: 20,
      workers: 2,
      adminDial: "podName",
      resyncMs: 300_000,
      reconcileTimeoutMs: 60_000,
      drainMs: 5_000,
      ...options,
    },
    { transport, clock, logger: SILENT_LOGGER, crashPoint },
  );
  const running = operator.run(stopping.signal);
  const stop = async (): Promise<void> => {
    stopping.abort();
    await running;
    await transport.close();
  };
  return { stop, [Symbol.asyncDispose]: stop };
}

function holder(server: FakeApiServer): unknown {
  return (server.get("leases", "raft-operator")?.["spec"] as Record<string, unknown> | undefined)?.[
    "holderIdentity"
  ];
}

function conditions(server: FakeApiServer): readonly { type: string; status: string }[] {
  const status = server.get("raftclusters", "demo")?.["status"] as
    | { conditions?: { type: string; status: string }[] }
    | undefined;
  return status?.conditions ?? [];
}

describe("operator process", () => {
  it("turns a resource into its objects and a status, and releases its Lease at the end", async () => {
    const server = new FakeApiServer();
    await server.start();
    using statefulSets = new FakeStatefulSets({ server });
    const operator = startOperator(server);
    server.create("raftclusters", raftCluster("demo"));

    await eventually(() => {
      expect(server.get("statefulsets", "demo")).not.toBeNull();
      expect(conditions(server)).toContainEqual(
        expect.objectContaining({ type: "Ready", status: "False" }),
      );
    });
    expect(server.get("raftclusters", "demo")?.metadata.finalizers).toEqual([
      "raft.crabmq.io/cleanup",
    ]);
    expect(holder(server)).toMatch(/_[0-9a-f-]{36}$/);

    await operator.stop();
    expect(holder(server)).toBe("");
    await eventually(() => expect(server.watchCount).toBe(0));
    expect(statefulSets).toBeDefined();
    await server.stop();
  });

  it.each([
    ["whatever a later operator's is for", {}],
    ["also where the status was lost", { status: null }],
  ])("keeps on which machines a cluster's image runs, %s", async (_when, change) => {
    const server = new FakeApiServer();
    await server.start();
    const template = (): unknown =>
      valueAt(server.get("statefulsets", "demo")?.["spec"], "template", "spec", "affinity");
    const first = startOperator(server, { defaultNodeArchitectures: ["amd64", "arm64"] });
    server.create("raftclusters", raftCluster("demo"));
    await eventually(() => expect(template()).toBeDefined());
    const before = template();
    await first.stop();
    server.change("raftclusters", "demo", change);

    const second = startOperator(server, { defaultNodeImage: "localhost/other:2" });
    const seen = server.requests.length;
    await eventually(() =>
      expect(server.requests.slice(seen).map(({ path }) => path)).toContainEqual(
        expect.stringMatching(/statefulsets\/demo$/),
      ),
    );
    await second.stop();

    expect(server.get("raftclusters", "demo")?.["status"]).toMatchObject({
      nodeImages: { repository: "localhost/node", architectures: ["amd64", "arm64"] },
    });
    expect(JSON.stringify(before)).toContain('"values":["amd64","arm64"]');
    expect(template()).toEqual(before);
    await server.stop();
  });

  it("lets one of two work, and the other take over", async () => {
    const server = new FakeApiServer();
    await server.start();
    const first = startOperator(server);
    await eventually(() => expect(holder(server)).toBeTypeOf("string"));
    const leader = holder(server);
    const second = startOperator(server);
    await eventually(() => expect(server.watchersOf("statefulsets")).toBe(2));
    expect(holder(server)).toBe(leader);

    await first.stop();
    await eventually(() => {
      expect(holder(server)).not.toBe("");
      expect(holder(server)).not.toBe(leader);
    });

    await second.stop();
    await server.stop();
  });

  it("makes a deleted budget again before the next periodic write is due", async () => {
    // The operator's time goes on with each look of the test, but never reaches that write.
    vi.useFakeTimers({ toFake: ["Date"] });
    let nowMs = Date.now();
    const endMs = nowMs + 30_000;
    const server = new FakeApiServer();
    await server.start();
    const operator = startOperator(server, { lease: null });
    const comesToBe = (plural: string): Promise<void> =>
      eventually(() => {
        nowMs = Math.min(endMs, nowMs + 20);
        vi.setSystemTime(nowMs);
        expect(server.get(plural, "demo")).not.toBeNull();
      });
    try {
      server.create("raftclusters", raftCluster("demo"));
      await comesToBe("statefulsets");

      for (let time = 1; time <= 3; time += 1) {
        server.remove("poddisruptionbudgets", "demo");
        await comesToBe("poddisruptionbudgets");
      }
    } finally {
      vi.useRealTimers();
      await operator.stop();
      await server.stop();
    }
  });

  it("deletes a network policy that the spec no longer asks for", async () => {
    const server = new FakeApiServer();
    await server.start();
    const operator = startOperator(server, { lease: null });
    server.create("raftclusters", raftCluster("demo"));
    server.change("raftclusters", "demo", { spec: { networkPolicy: {} } });
    await eventually(() => expect(server.get("networkpolicies", "demo")).not.toBeNull());

    server.change("raftclusters", "demo", { spec: { networkPolicy: null } });
    await eventually(() => expect(server.get("networkpolicies", "demo")).toBeNull());

    await operator.stop();
    await server.stop();
  });

  it("serves its metrics without a token only if it was not told to ask for one", async () => {
    const server = new FakeApiServer();
    await server.start();
    for (const metricsAuthentication of [false, true]) {
      const port = await freePort();
      const listenHttp = { host: "127.0.0.1", port };
      const operator = startOperator(server, { lease: null, listenHttp, metricsAuthentication });
      const statusOf = async (path: string): Promise<number> =>
        (await fetchPage(`http://127.0.0.1:${port}${path}`)).status;

      await eventually(async () => expect(await statusOf("/healthz")).toBe(200));
      expect(await statusOf("/metrics")).toBe(metricsAuthentication ? 401 : 200);

      await operator.stop();
    }
    await server.stop();
  });

  it("names the deleted claims of members in a metric", async () => {
    const server = new FakeApiServer();
    await server.start();
    const port = await freePort();
    const members = [0, 1].map((ordinal) => ({
      nodeID: String(ordinal + 1),
      podName: `demo-${ordinal}`,
      ordinal,
      address: "a",
      role: "Voter",
      ready: false,
      storeID: `store-${ordinal}`,
    }));
    server.create("raftclusters", raftCluster("demo"));
    server.change("raftclusters", "demo", { status: { members } }, "status");
    for (const name of ["data-demo-0", "data-demo-1", "data-demo-2"]) {
      const finalizers = ["kubernetes.io/pvc-protection"];
      server.create("persistentvolumeclaims", {
        metadata: { name, labels: selectorLabels("demo"), finalizers },
      });
    }
    const operator = startOperator(server, {
      lease: null,
      listenHttp: { host: "127.0.0.1", port },
    });

    server.remove("persistentvolumeclaims", "data-demo-2");
    server.remove("persistentvolumeclaims", "data-demo-1");

    await eventually(async () => {
      const text = await pageText(`http://127.0.0.1:${port}/metrics`);
      expect(text.match(/^raft_operator_claim_deleted.*/gm)).toEqual([
        'raft_operator_claim_deleted{namespace="default",raftcluster="demo",claim="data-demo-1"} 1',
      ]);
    });
    await operator.stop();
    await server.stop();
  });

  it("shows the conditions and backups of each cluster, and whether it is ready", async () => {
    const server = new FakeApiServer();
    await server.start();
    const port = await freePort();
    const operator = startOperator(server, {
      lease: null,
      listenHttp: { host: "127.0.0.1", port },
    });
    const metrics = async (): Promise<string> => await pageText(`http://127.0.0.1:${port}/metrics`);
    const cluster = 'namespace="default",raftcluster="demo"';
    server.create("raftclusters", raftCluster("demo"));

    await eventually(async () => {
      const text = await metrics();
      expect(text).toContain(
        `raft_operator_cluster_condition{${cluster},condition="Paused",status="False",reason="NotPaused"} 1\n`,
      );
      expect(text).toContain("raft_operator_ready 1\n");
    });
    const backup = { lastSuccessTime: "2026-03-10T03:00:00Z" };
    server.change("raftclusters", "demo", { status: { backup } }, "status");
    await eventually(async () =>
      expect(await metrics()).toContain(
        `raft_operator_backup_last_success_timestamp_seconds{${cluster}} 1773111600\n`,
      ),
    );

    server.remove("raftclusters", "demo");
    server.change("raftclusters", "demo", { metadata: { finalizers: null } });
    await eventually(async () => expect(await metrics()).not.toContain(cluster));

    await operator.stop();
    await server.stop();
  });

  it("looks after the backups of a cluster only once it asks for some", async () => {
    const server = new FakeApiServer();
    await server.start();
    const port = await freePort();
    const listenHttp = { host: "127.0.0.1", port };
    const operator = startOperator(server, { lease: null, listenHttp, resyncMs: 50 });
    const looks = async (): Promise<readonly number[]> => {
      const text = await pageText(`http://127.0.0.1:${port}/metrics`);
      return ["raftcluster", "raftbackupschedule", "raftarchive"].map((name) =>
        Number(
          new RegExp(`^workqueue_adds_total{name="${name}"} (\\d+)`, "m").exec(text)?.[1] ?? 0,
        ),
      );
    };
    server.create("raftclusters", raftCluster("demo"));

    await eventually(async () => expect((await looks())[0]).toBeGreaterThan(3));
    expect((await looks()).slice(1)).toEqual([0, 0]);
    const backup = { schedule: "0 3 * * *", destination: { s3: { bucket: "b" } } };
    server.change("raftclusters", "demo", { spec: { backup } });
    await eventually(async () => expect(Math.min(...(await looks()))).toBeGreaterThan(3));

    await operator.stop();
    await server.stop();
  });

  it("passes its crash points before and after each step", async () => {
    const server = new FakeApiServer();
    await server.start();
    const passed: string[] = [];
    const operator = startOperator(server, { lease: null }, (name) => passed.push(name));
    server.create("raftclusters", raftCluster("demo"));

    await eventually(() =>
      expect(passed.slice(0, 4)).toEqual([
        "operator-before-add-finalizer",
        "operator-after-add-finalizer",
        "operator-before-record-tls",
        "operator-after-record-tls",
      ]),
    );

    await operator.stop();
    await server.stop();
  });
});
