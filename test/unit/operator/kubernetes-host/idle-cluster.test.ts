import { expect, it, onTestFinished, vi } from "vitest";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import { WATCHED_KINDS } from "../../../../src/operator/kubernetes-host/watched-kinds.ts";
import { integerAt } from "../../../../src/utils/json.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeStatefulSets } from "../../../support/fake-stateful-sets.ts";
import { SettledNodes } from "../../../support/settled-nodes.ts";
import { sized } from "../../../support/test-size.ts";
import { KEY, LABELS, SIGNAL, startWorld, type World } from "./kubernetes-world.ts";
import type { KubeObject } from "../../../../src/operator/kube-runtime/kube-object.ts";

interface Idle {
  readonly nodes: SettledNodes;
  /** The operator's own state of affairs: whether every change is told. */
  isWatched: boolean;
  /** Reconciles whenever it is due, for so many seconds, and returns the requests. */
  run(seconds: number): Promise<readonly string[]>;
}

const MEMBERS = 3;
const HOUR_S = 3600;

/** A cluster of three that is well, and an operator whose time is the test's. */
async function startIdle(world: World): Promise<Idle> {
  const { server } = world;
  server.change("raftclusters", KEY.name, { spec: { replicas: MEMBERS } });
  const nodes = new SettledNodes({ size: MEMBERS });
  let nowMs = Date.parse("2026-01-01T00:00:00Z");
  let dueMs = nowMs;
  const reconciler = new ClusterReconciler(
    { defaultImage: "localhost/node:1", name: "raft-system/raft-operator" },
    {
      host: world.host,
      isWatched: () => idle.isWatched,
      admin: nodes,
      logger: SILENT_LOGGER,
      now: () => nowMs,
      newClusterId: () => "never-used",
    },
  );
  // As the watches tell it: the operator's own status is no news.
  const versions = new Map<string, string>();
  server.objects.onEvent(({ plural, type, object }) => {
    const watched = WATCHED_KINDS.find(({ kind }) => kind.plural === plural);
    const key = watched?.toKey(object as unknown as KubeObject) ?? null;
    const version =
      watched?.versionOf?.(object as unknown as KubeObject) ?? object.metadata.resourceVersion;
    const name = `${plural}/${object.metadata.name}`;
    if (key !== null && (type === "DELETED" || versions.get(name) !== version)) {
      reconciler.noticeChange(key, { isHidden: watched?.hidden === true });
      dueMs = nowMs;
    }
    versions.set(name, version);
  });
  const idle: Idle = {
    nodes,
    isWatched: true,
    run: async (seconds) => {
      const first = server.requests.length;
      const endMs = nowMs + seconds * 1000;
      while (dueMs < endMs) {
        nowMs = Math.max(nowMs, dueMs);
        dueMs = Number.POSITIVE_INFINITY;
        const { requeueAfterMs } = await reconciler.reconcile(KEY, SIGNAL);
        dueMs = Math.min(dueMs, nowMs + (requeueAfterMs ?? Number.POSITIVE_INFINITY));
      }
      nowMs = endMs;
      return server.requests.slice(first).map(({ method, path }) => `${method} ${path}`);
    },
  };
  await idle.run(300);
  expect(readiness(world)).toBe("True");
  return idle;
}

function readiness({ server }: World): string | undefined {
  const status = server.get("raftclusters", KEY.name)?.["status"] as
    | { readonly conditions?: readonly { readonly type: string; readonly status: string }[] }
    | undefined;
  return status?.conditions?.find(({ type }) => type === "Ready")?.status;
}

it("costs the API server less than 0.05 requests a second, signs of life included", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);

  const requests = await idle.run(HOUR_S);

  expect(requests.length / HOUR_S).toBeLessThan(0.05);
  const signs = requests.filter((request) => request.startsWith("PUT "));
  expect(signs.length).toBeGreaterThanOrEqual(HOUR_S / 90);
});

it("reads the owner's TLS Secret every minute, although no watch reports its changes", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  world.server.change("raftclusters", KEY.name, {
    spec: { tls: { client: { authoritySecretName: "cas" } } },
  });
  await idle.run(120);

  const requests = await idle.run(300);

  expect(requests.filter((request) => request.endsWith("/secrets/cas"))).toHaveLength(5);
});

it("notices a request in an annotation at once", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  // A periodic reconcile is due now, and it would find the request without any watch.
  await idle.run(1);
  expect(await idle.run(1)).toEqual([]);

  const annotations = { "raft.crabmq.io/recover-from": "demo-0/store" };
  world.server.change("raftclusters", KEY.name, { metadata: { annotations } });
  await idle.run(1);

  // The cluster has a leader, so the operator refuses the recovery and removes the request.
  expect(world.server.get("raftclusters", KEY.name)?.metadata.annotations).not.toMatchObject(
    annotations,
  );
});

it("is looked at closely as soon as something changes, or while nobody would tell", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  const { server } = world;

  // Only `ensure` knows that it has to be there.
  server.remove("services", "demo-client");
  await idle.run(1);
  expect(server.get("services", "demo-client")?.metadata.labels).toMatchObject(LABELS);

  // Kubernetes would delete the pods below it.
  server.change("statefulsets", KEY.name, { spec: { ordinals: { start: 1 } } });
  await idle.run(1);
  expect(server.get("statefulsets", KEY.name)?.["spec"]).not.toHaveProperty("ordinals");

  // No event tells this one, and it has to last before it is reported.
  idle.nodes.silent.add("demo-2");
  await idle.run(31 + 6);
  expect(readiness(world)).toBe("False");
  idle.nodes.silent.clear();
  await idle.run(31);
  expect(readiness(world)).toBe("True");

  await idle.run(300);
  idle.isWatched = false;
  server.requests.length = 0;
  const requests = await idle.run(60);
  expect(requests).toContain("GET /apis/apps/v1/namespaces/default/statefulsets/demo");
});

it("parts two members on one machine once another one is open, which nobody tells", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  const { server } = world;
  const status = { conditions: [{ type: "Ready", status: "True" }] };
  const labels = { "kubernetes.io/arch": "amd64", "kubernetes.io/os": "linux" };
  const open = (name: string): void =>
    void server.create("nodes", { metadata: { name, labels }, status });
  ["one", "two"].forEach(open);
  for (const [ordinal, nodeName] of ["one", "two", "one"].entries()) {
    const claimName = `data-demo-${ordinal}`;
    server.create("persistentvolumes", { metadata: { name: `pv-${ordinal}` }, spec: {} });
    server.change("persistentvolumeclaims", claimName, { spec: { volumeName: `pv-${ordinal}` } });
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName } }];
    server.change("pods", `demo-${ordinal}`, { spec: { nodeName, volumes } });
  }
  const before = await idle.run(300);
  const isDeleted = (request: string): boolean => /^DELETE .*[/]pods[/]/.test(request);
  expect(before.filter(isDeleted)).toEqual([]);
  vi.advanceTimersByTime(60_000);
  const quiet = await idle.run(300);
  expect(quiet.filter((request) => request.startsWith("GET "))).toEqual(["GET /api/v1/nodes"]);

  const { generation: observedGeneration } = server.get("poddisruptionbudgets", "demo")!.metadata;
  const counted = { status: { observedGeneration, disruptionsAllowed: 1 } };
  server.change("poddisruptionbudgets", "demo", counted, "status");
  open("three");
  vi.advanceTimersByTime(60_000);
  await idle.run(60);

  expect(world.evictions.asked).toEqual(["demo-2"]);
});

it.each([
  ["services", "demo-client", { spec: { selector: { "raft.crabmq.io/cluster": "other" } } }],
  ["serviceaccounts", "demo-node", { metadata: { ownerReferences: [] } }],
  ["poddisruptionbudgets", "demo", { spec: { minAvailable: 0 } }],
] as const)("has its %s back at once, however often", async (plural, name, change) => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  const { server } = world;
  const content = (): unknown => {
    const found = server.get(plural, name);
    return { spec: found?.["spec"], owners: found?.metadata["ownerReferences"] };
  };
  const before = content();
  expect(before).toMatchObject({ owners: [{ name: "demo" }] });

  for (let time = 1; time <= 3; time += 1) {
    server.remove(plural, name);
    await idle.run(10);
    expect(content()).toEqual(before);
    server.change(plural, name, change);
    expect(content()).not.toEqual(before);
    await idle.run(10);
    expect(content()).toEqual(before);
  }
});

it("fights no one who changes its budget again and again", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  const { server } = world;
  const minAvailable = (): number | null =>
    integerAt(server.get("poddisruptionbudgets", "demo"), "spec", "minAvailable");
  let undone = 0;
  const stop = server.objects.onEvent(({ plural }) => {
    if (plural === "poddisruptionbudgets" && minAvailable() !== 0) {
      undone += 1;
      server.change("poddisruptionbudgets", "demo", { spec: { minAvailable: 0 } });
    }
  });

  server.change("poddisruptionbudgets", "demo", { spec: { minAvailable: 0 } });
  const seconds = sized({ short: HOUR_S / 6, full: HOUR_S });
  await idle.run(seconds);
  stop();

  expect(undone).toBeGreaterThan(seconds / 120);
  expect(undone).toBeLessThan(seconds / 60 + 25);
  await idle.run(61);
  expect(minAvailable()).toBe(2);
});

it("is not looked at for what the budget's controller writes", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);

  world.server.change("poddisruptionbudgets", "demo", { status: { currentHealthy: 2 } }, "status");

  const requests = await idle.run(1);
  expect(requests.filter((request) => !request.startsWith("PUT "))).toEqual([]);
});

it("is not written over by an operator that remembers an older version", async () => {
  await using world = await startWorld();
  using _controllers = new FakeStatefulSets({ server: world.server });
  const idle = await startIdle(world);
  const { server } = world;

  server.change("raftclusters", KEY.name, { metadata: { labels: { team: "a" } } });
  await idle.run(91);

  expect(server.get("raftclusters", KEY.name)?.metadata.labels).toEqual({ team: "a" });
  expect(readiness(world)).toBe("True");
});
