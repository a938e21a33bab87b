import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { OperatorProcess } from "../../../src/operator/operator-process.ts";
import { ClientNodeTransport } from "../../../src/operator/kube-runtime/kube-transport.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { AuthorizedTransport, type Rule } from "../../support/authorized-transport.ts";
import { eventually } from "../../support/eventually.ts";
import { FakeApiServer, type FakeInput } from "../../support/fake-api-server.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { freePort } from "../../support/free-port.ts";
import { raftCluster } from "../operator/kube-runtime/api-harness.ts";
import { raftMirror } from "../../support/raft-mirror.ts";
import { repositoryPath } from "./repository.ts";

const ADOPTED = [
  ["serviceaccounts", "demo-node"],
  ["services", "demo-peers"],
  ["services", "demo-client"],
  ["poddisruptionbudgets", "demo"],
  ["networkpolicies", "demo"],
  ["statefulsets", "demo"],
] as const;

const rules: readonly Rule[] = parseAllDocuments(
  readFileSync(repositoryPath("manifests/install.yaml"), "utf8"),
).flatMap((document) => {
  const { kind, metadata, rules: found } = document.toJS();
  const isOperators = ["raft-operator", "raft-operator-leader-election"].includes(metadata.name);
  return isOperators && kind.endsWith("Role") ? found : [];
});

interface Operator extends AsyncDisposable {
  readonly server: FakeApiServer;
  readonly transport: AuthorizedTransport;
  /** Of its probes. */
  readonly address: string;
}

async function startOperator(
  granted: readonly Rule[],
  prepare: (server: FakeApiServer) => void = () => undefined,
): Promise<Operator> {
  const server = new FakeApiServer();
  await server.start();
  prepare(server);
  const port = await freePort();
  const clock = new SystemClock();
  const direct = new ClientNodeTransport({ config: server.kubeConfig(), clock });
  const transport = new AuthorizedTransport({ server, transport: direct });
  transport.rules.set("*", granted);
  const stop = new AbortController();
  const running = new OperatorProcess(
    {
      namespaces: [],
      defaultNodeImage: "localhost/node:1",
      defaultNodeArchitectures: ["amd64"],
      podNamespace: "raft-operator",
      lease: { namespace: "raft-operator", name: "raft-operator" },
      listenHttp: { host: "127.0.0.1", port },
      metricsAuthentication: false,
      canarySeconds: 120,
      rolloutsMax: 20,
      workers: 2,
      adminDial: "podName",
      resyncMs: 300_000,
      reconcileTimeoutMs: 60_000,
      drainMs: 5_000,
    },
    { transport, clock, logger: SILENT_LOGGER, crashPoint: () => undefined },
  ).run(stop.signal);
  return {
    server,
    transport,
    address: `127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await running;
      await direct.close();
      await server.stop();
    },
  };
}

function clusterWithPolicy(name: string): FakeInput {
  const cluster = raftCluster(name);
  return { ...cluster, spec: { ...(cluster["spec"] as object), networkPolicy: {} } };
}

describe("the operator's rights", () => {
  it("are enough where every owner reference is checked, also to adopt what an orphaned cluster left", async () => {
    await using operator = await startOperator(rules);
    const { server, transport } = operator;
    const belongTo = (uid: string): Promise<void> =>
      eventually(() => {
        // A refusal is tried again for ever.
        const owners = ADOPTED.map(
          ([plural, name]) => server.get(plural, name)?.metadata.ownerReferences?.[0]?.["uid"],
        );
        expect(transport.refused.length > 0 || owners.every((owner) => owner === uid)).toBe(true);
      });
    const first = server.create("raftclusters", clusterWithPolicy("demo"));
    await belongTo(first.metadata.uid);

    // As the garbage collector does after `kubectl delete --cascade=orphan`.
    server.change("raftclusters", "demo", { metadata: { finalizers: [] } });
    server.remove("raftclusters", "demo");
    for (const [plural, name] of ADOPTED) {
      server.change(plural, name, { metadata: { ownerReferences: [] } });
    }
    const second = server.create("raftclusters", clusterWithPolicy("demo"));
    await belongTo(second.metadata.uid);

    expect(transport.refused).toEqual([]);
  });

  it("are enough to make a backup that is due, and to delete what is outdated", async () => {
    await using operator = await startOperator(rules);
    const { server, transport } = operator;
    const backup = { schedule: "0 3 * * *", destination: { s3: { bucket: "b" } }, keep: 7 };
    const labels = { "raft.crabmq.io/scheduled-for": "demo" };
    const spec = { clusterName: "demo", destination: backup.destination, timeoutSeconds: 3600 };
    for (const name of ["1", "2", "3", "4"]) {
      const status = { phase: "Failed", completedAt: `2026-01-0${name}T03:00:00Z` };
      server.create("raftbackups", { metadata: { name, labels }, spec, status });
    }
    const cluster = raftCluster("demo");
    const status = {
      clusterID: "id-1",
      image: "node:1",
      backup: { schedule: "0 3 * * * UTC", nextTime: "2026-01-05T03:00:00Z" },
    };
    server.create("raftclusters", {
      ...cluster,
      spec: { ...(cluster["spec"] as object), backup },
      status,
    });

    await eventually(() => {
      expect(server.get("raftbackups", "demo-202601050300")).not.toBeNull();
      expect(server.get("raftbackups", "1")).toBeNull();
    });
    server.change("raftbackups", "demo-202601050300", { spec });
    await eventually(() => {
      expect(server.get("jobs", "demo-202601050300-backup")).not.toBeNull();
      expect(server.get("raftbackups", "demo-202601050300")?.["status"]).toMatchObject({
        phase: "Running",
      });
    });

    // A mesh's proxy keeps two pods of the Job running: one that has failed, and one that is done.
    const job = server.get("jobs", "demo-202601050300-backup");
    const end = (name: string, terminated: object): void => {
      const proxy = { name: "istio-proxy", state: { running: {} } };
      server.create("pods", {
        metadata: {
          name,
          labels: { "raft.crabmq.io/backup": "demo-202601050300" },
          ownerReferences: [{ uid: job?.metadata.uid }],
        },
        status: { containerStatuses: [proxy, { name: "node", state: { terminated } }] },
      });
      // The Job's controller counts it.
      server.change("jobs", job?.metadata.name ?? "", { status: { uncounted: name } }, "status");
    };
    end("failed", { exitCode: 69, message: "no leader" });
    await eventually(() => {
      expect(server.get("pods", "failed")).toMatchObject({ spec: { activeDeadlineSeconds: 1 } });
    });
    end("done", { exitCode: 0, message: "{}" });
    await eventually(() => {
      expect(server.get("jobs", "demo-202601050300-backup")).toBeNull();
    });

    expect(transport.refused).toEqual([]);
  });

  it("are enough to run and to delete a mirror", async () => {
    await using operator = await startOperator(rules);
    const { server, transport } = operator;
    server.create("raftclusters", {
      ...raftCluster("demo"),
      status: { clusterID: "id-1", image: "node:1" },
    });
    // A mirror that already has the finalizer does not wait until its cluster is ready.
    server.create("raftmirrors", {
      ...raftMirror("move"),
      metadata: { name: "move", finalizers: ["raft.crabmq.io/cleanup"] },
    });
    await eventually(() => expect(server.get("raftmirrors", "move")).toHaveProperty("status"));
    expect(server.get("deployments", "move-mirror")).not.toBeNull();

    server.remove("raftmirrors", "move");
    await eventually(() => expect(server.get("raftmirrors", "move")).toBeNull());
    expect(transport.refused).toEqual([]);
  });

  it.each(["raftusers", "raftmirrors"])(
    "may be those of a release without %s, and so may the CRDs",
    async (plural) => {
      const older = rules.filter(({ resources }) => !resources.join().includes(plural));
      for (const granted of [older, rules]) {
        await using operator = await startOperator(granted, (server) =>
          server.serve(plural, false),
        );
        operator.server.create("raftclusters", raftCluster("demo"));

        await eventually(async () => {
          expect(operator.server.get("statefulsets", "demo")).not.toBeNull();
          expect((await fetchPage(`http://${operator.address}/readyz`)).status).toBe(200);
        });
      }
    },
  );

  it("may be those of a release without network policies, for clusters that want none", async () => {
    const older = rules.filter(({ resources }) => !resources.includes("networkpolicies"));
    await using operator = await startOperator(older);
    const { server, transport } = operator;

    server.create("raftclusters", raftCluster("demo"));
    server.create("raftclusters", clusterWithPolicy("guarded"));

    await eventually(() => {
      expect(server.get("statefulsets", "demo")).not.toBeNull();
      expect(JSON.stringify(server.get("raftclusters", "guarded")?.["status"])).toContain(
        "networkpolicies.networking.k8s.io default/guarded",
      );
    });
    expect(new Set(transport.refused)).toEqual(
      new Set(["list networkpolicies /", "get networkpolicies default/guarded"]),
    );
  });
});
