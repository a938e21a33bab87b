import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ServerCredentials, status } from "@grpc/grpc-js";
import { expect, it, onTestFinished, vi } from "vitest";
import { COMMANDS } from "../../../../../src/cli/raftctl/commands.ts";
import { parseCommandLine } from "../../../../../src/cli/raftctl/shell/command-line.ts";
import type { CommandContext } from "../../../../../src/cli/raftctl/shell/context.ts";
import { kubernetesSource } from "../../../../../src/cli/raftctl/live/kubernetes-source.ts";
import type { LiveSource } from "../../../../../src/cli/raftctl/live/live-state.ts";
import { writeStateOf } from "../../../../../src/cli/raftctl/status/write-state.ts";
import type { MemberStatus } from "../../../../../src/operator/crd/api-types.ts";
import { SystemClock } from "../../../../../src/utils/clock.ts";
import { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { forbidPorts, forwardPorts } from "../../../../support/fake-port-forward.ts";
import { TestCa } from "../../../../support/test-certificates.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { serve } from "../../../../support/fake-kv-server.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";
import { selectorLabels } from "../../../../../src/operator/crd/names.ts";
import { raft } from "../../../../../src/gen/proto.js";
import { publicStatus } from "../../../../../src/api/admin/public-status.ts";

const SIGNAL = new AbortController().signal;
const MEMBER = { pod: "demo-0", signal: SIGNAL };
const RANGE = {
  key: Buffer.from("k"),
  revision: 0,
  limit: 1,
  keysOnly: false,
  serializable: false,
};

/** The cluster demo, whose first member leads according to the operator. */
async function start(last: Partial<MemberStatus> = {}): Promise<{
  readonly server: FakeApiServer;
  readonly open: () => Promise<LiveSource>;
}> {
  const server = new FakeApiServer();
  await server.start();
  const folder = await createTempFolder("raftctl-live-");
  onTestFinished(async () => {
    await server.stop();
    await rm(folder, { recursive: true });
  });
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, server.kubeConfig().exportConfig());
  vi.stubEnv("KUBECONFIG", kubeconfig);
  onTestFinished(() => void vi.unstubAllEnvs());
  server.create("raftclusters", raftCluster("demo"));
  const members = [0, 1, 2].map((ordinal) => ({
    nodeID: String(ordinal + 1),
    podName: `demo-${ordinal}`,
    ordinal,
    address: "a",
    role: "Voter",
    ready: true,
    storeID: `store-${ordinal}`,
    ...(ordinal === 2 ? last : {}),
  }));
  const ready = {
    type: "Ready",
    status: "True",
    reason: "AllReady",
    message: "3 of 3 members are ready",
    observedGeneration: 1,
    lastTransitionTime: "2026-01-01T00:00:00Z",
  };
  const leader = { nodeID: "1", podName: "demo-0", term: "2" };
  server.change(
    "raftclusters",
    "demo",
    { status: { members, leader, conditions: [ready] } },
    "status",
  );
  return { server, open: () => kubernetesSource(contextOf(["ui", "demo"])) };
}

function contextOf(args: readonly string[]): CommandContext {
  const line = parseCommandLine(args, { invocation: "kubectl raft", commands: COMMANDS });
  if (line.kind !== "command") {
    throw new Error("not a command");
  }
  return {
    command: line.command,
    invocation: "kubectl raft",
    terminal: {
      out: () => undefined,
      outBytes: () => undefined,
      note: () => undefined,
      readInput: () => Promise.resolve(new Uint8Array()),
      inputIsTerminal: false,
      screen: null,
    },
    environment: {},
    clock: new SystemClock(),
    signal: SIGNAL,
    nodeCommand: ["/no/such/node"],
  };
}

function metrics(values: Readonly<Record<string, number>>): string {
  const all = { raft_term: 3, raft_has_leader: 1, raft_commit_index: 50, ...values };
  return Object.entries(all)
    .map(([name, value]) => `# TYPE ${name} gauge\n${name} ${value}\n`)
    .join("");
}

it("prefers the members' own status to what the operator has recorded", async () => {
  const { server, open } = await start({ ready: false, notReadyReason: "an old verdict" });
  const { NodeState, Role, Pace } = raft.v1;
  const paces = [Pace.PACE_KEEPING_UP, Pace.PACE_STALLED, Pace.PACE_KEEPING_UP];
  const paths = new Set<string>();
  server.proxy = (pod, { path }) => {
    paths.add(path);
    const nodeId = Number(/\d/.exec(pod)) + 1;
    const shown = publicStatus({
      state: NodeState.RUNNING,
      storeId: "s",
      clusterId: "c",
      nodeId,
      role: nodeId === 1 ? Role.LEADER : Role.FOLLOWER,
      term: 3,
      ready: true,
      closedAs: "target",
      diskBytes: 10,
      diskLimitBytes: 100,
      members: nodeId === 1 ? paces.map((pace, at) => ({ nodeId: at + 1, pace })) : [],
    });
    return { status: 200, body: JSON.stringify(shown) };
  };

  const { view } = await (await open()).read(SIGNAL);

  expect(view.members).toMatchObject([
    { role: "Leader", ready: true, volume: { usedBytes: 10, limitBytes: 100 } },
    { ready: false, problem: "it responds to the leader, but its log does not advance" },
    { ready: true, problem: "" },
  ]);
  expect(writeStateOf(view)).toMatchObject({ kind: "closed", closedAs: "target" });
  expect([...paths]).toEqual(["/status"]);
});

it("calls a volume full as long as its member does", async () => {
  const { server, open } = await start();
  const space = { raft_storage_free_bytes: 110, raft_storage_margin_bytes: 100 };
  const full = { ...space, raft_storage_free_bytes: 90 };
  const alarm = (value: number) => ({ 'raft_alarm{alarm="NOSPACE"}': value });
  const gauges = new Map([
    ["demo-0:2381", { ...space, ...alarm(1) }],
    ["demo-1:2381", { ...full, ...alarm(0) }],
    ["demo-2:2381", { ...full, ...alarm(1) }],
  ]);
  server.proxy = (pod) => ({ status: 200, body: metrics(gauges.get(pod) ?? {}) });

  const source = await open();
  const { view } = await source.read(SIGNAL);

  expect(view.members.map(({ spaceShortage }) => spaceShortage !== null)).toEqual([
    true,
    false,
    true,
  ]);
});

it("takes a member's own verdict from its pod, and the leader's from the operator", async () => {
  const { server, open } = await start({ ready: false, notReadyReason: "its log has stalled" });
  const readyz = "[+]data_corruption ok\n[-]linearizable_read failed: the disk hangs\n\n";
  server.proxy = (pod, { path }) => {
    if (path === "/metrics") {
      return { status: 200, body: metrics({ raft_is_leader: Number(pod === "demo-0:2381") }) };
    }
    return pod === "demo-1:2381" ? { status: 503, body: readyz } : { status: 200, body: "ok\n" };
  };

  const source = await open();
  const { view } = await source.read(SIGNAL);

  expect(view.members).toMatchObject([
    { ready: true, problem: "" },
    { ready: false, problem: "the disk hangs" },
    { ready: false, problem: "its log has stalled" },
  ]);
  expect(writeStateOf(view)).toEqual({
    kind: "unknown",
    why: "demo-0 leads; 1 of 3 voters ready, and a write takes 2",
  });
});

it("reads the metrics through port-forwards where a network policy shuts out the proxy", async () => {
  const { server, open } = await start();
  server.change("raftclusters", "demo", { spec: { networkPolicy: { metrics: [] } } });
  const member = createServer((_request, response) => response.end(metrics({})));
  await once(member.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void member.close());
  const address = `127.0.0.1:${(member.address() as AddressInfo).port}`;
  server.upgrade = forwardPorts(
    new Map([
      ["demo-0:2381", address],
      ["demo-1:2381", address],
    ]),
  );

  const { view } = await (await open()).read(SIGNAL);

  expect(view.members).toMatchObject([
    { ready: true, commit: 50 },
    { ready: true, commit: 50 },
    { ready: false, problem: expect.stringContaining("connection refused") as string },
  ]);
});

it("still uses the proxy for a user who may not forward ports, and tries it first from then on", async () => {
  const { server, open } = await start();
  server.change("raftclusters", "demo", { spec: { networkPolicy: { metrics: [] } } });
  const upgrade = vi.fn<typeof forbidPorts>(forbidPorts);
  server.upgrade = upgrade;
  server.proxy = () => ({ status: 200, body: metrics({}) });
  const source = await open();

  for (const _ of [1, 2, 3]) {
    expect((await source.read(SIGNAL)).view.members.map(({ commit }) => commit)).toEqual([
      50, 50, 50,
    ]);
  }
  // The first poll has asked each of the three pods for at most two pages.
  expect(upgrade.mock.calls.length).toBeLessThanOrEqual(6);
});

it.each([
  [undefined, /demo-2.* \(on the Kubernetes node m\)$/],
  [
    "its Kubernetes node m is not ready, and may be dead or cut off",
    /^its Kubernetes node m is not/,
  ],
])("names the Kubernetes node of a silent pod, given %s", async (notReadyReason, problem) => {
  const { server, open } = await start({ machine: "m", ...(notReadyReason && { notReadyReason }) });
  server.proxy = (pod) => (pod === "demo-2:2381" ? null : { status: 200, body: metrics({}) });

  const { view } = await (await open()).read(SIGNAL);

  expect(view.members[2]?.problem).toMatch(problem);
});

it.each([
  { mayListPods: true, problem: "Unschedulable: as the pod says" },
  { mayListPods: false, problem: "Unschedulable: as recorded" },
])("describes a Pending pod with $problem", async ({ mayListPods, problem }) => {
  const { server, open } = await start({
    ready: false,
    notReadyReason: "Unschedulable: as recorded",
  });
  const scheduled = { type: "PodScheduled", status: "False", message: "as the pod says" };
  server.create("pods", {
    metadata: { name: "demo-2", labels: selectorLabels("demo") },
    status: { phase: "Pending", conditions: [scheduled] },
  });
  server.proxy = (pod) => (pod === "demo-2:2381" ? null : { status: 200, body: metrics({}) });
  server.fail(({ path }) => !mayListPods && path.endsWith("/pods"), {
    kind: "status",
    status: 403,
  });

  const { view } = await (await open()).read(SIGNAL);

  expect(view.members[2]?.problem).toBe(problem);
});

it("adds what the pods say to the operator's status", async () => {
  const { server, open } = await start();
  const space = {
    rocksdb_disk_bytes: 10,
    raft_storage_free_bytes: 95,
    raft_storage_margin_bytes: 5,
  };
  server.proxy = (pod) => {
    switch (pod) {
      case "demo-1:2381":
        return { status: 200, body: metrics({ raft_is_leader: 1, raft_applied_index: 50 }) };
      case "demo-2:2381":
        return {
          status: 200,
          body: metrics({ raft_is_leader: 0, raft_applied_index: 43, ...space }),
        };
      default:
        return null;
    }
  };

  const source = await open();
  const { view, reports, notices } = await source.read(SIGNAL);

  expect(view.members).toMatchObject([
    { pod: "demo-0", role: "Voter", term: null, ready: false },
    { pod: "demo-1", role: "Leader", term: 3, lag: 0, ready: true, problem: "" },
    { pod: "demo-2", role: "Voter", term: 3, lag: 7, ready: true, problem: "" },
  ]);
  expect(view.members[0]?.problem).toContain("error trying to reach service");
  expect(view.members.map(({ volume }) => volume)).toEqual([
    null,
    null,
    { usedBytes: 10, limitBytes: 100 },
  ]);
  expect(reports.map(({ text }) => text)).toEqual(["Ready is True: 3 of 3 members are ready"]);
  expect(notices).toEqual([]);
});

it("shows what the operator has recorded to users who may not ask the pods", async () => {
  const { server, open } = await start();
  server.fail(({ path }) => path.includes("/proxy/"), { kind: "status", status: 403 });

  const { view, notices } = await (await open()).read(SIGNAL);

  expect(view.members).toMatchObject([{ role: "Leader", ready: true }, {}, {}]);
  expect(notices).toEqual([
    "only what the operator has recorded is shown: you may not connect to demo-0: ask for the right to get and create pods/proxy in namespace default",
  ]);
});

it("reports the cluster's events, each with its last time", async () => {
  const { server, open } = await start();
  const { uid } = server.get("raftclusters", "demo")?.metadata ?? {};
  server.create("events", {
    metadata: { name: "demo.1" },
    regarding: { uid },
    type: "Warning",
    note: "Degraded is True: not healthy: demo-2",
    eventTime: "2026-01-01T00:00:00.000000Z",
    series: { count: 3, lastObservedTime: "2026-01-02T00:00:00.000000Z" },
  });

  const { reports } = await (await open()).read(SIGNAL);

  expect(reports).toMatchObject([
    {
      unixMs: Date.parse("2026-01-02T00:00:00Z"),
      text: "Degraded is True: not healthy: demo-2 (3 times)",
      isWarning: true,
    },
  ]);
});

it("reads keys as JSON through the proxy", async () => {
  const { server, open } = await start();
  const policy = { client: "Require", clientCertificates: "None", peers: "Off" };
  server.change("raftclusters", "demo", { status: { tls: { policy } } }, "status");
  const asked: unknown[] = [];
  server.proxy = (pod, { path, body }) => {
    asked.push([pod, path, body]);
    const kvs = [{ key: "aw==", value: "dg==", mod_revision: "9", version: "2" }];
    return { status: 200, body: JSON.stringify({ header: { revision: "12" }, kvs }) };
  };

  const found = await (await open()).keys.range(RANGE, MEMBER);

  const request = { key: "aw==", revision: "0", limit: "1", keys_only: false, serializable: false };
  expect(asked).toEqual([["https:demo-0:2379", "/v3/kv/range", request]]);
  expect(found).toMatchObject({
    kind: "rows",
    revision: 12,
    more: false,
    rows: [{ value: Buffer.from("v"), modRevision: 9, version: 2, lease: "0" }],
  });
});

it("tells removed history from other refusals", async () => {
  const { server, open } = await start();
  let message = "etcdserver: mvcc: required revision has been compacted";
  server.proxy = () => ({ status: 400, body: JSON.stringify({ code: 11, message }) });
  const { keys } = await open();

  expect(await keys.range(RANGE, MEMBER)).toEqual({ kind: "compacted" });
  message = "etcdserver: mvcc: required revision is a future revision";
  await expect(keys.range(RANGE, MEMBER)).rejects.toThrow("does not exist yet");
});

it.each([
  // Enabled by a client, which the operator does not record.
  { mode: undefined, asked: 1 },
  { mode: "Allow", asked: 0 },
  { mode: "Require", asked: 0 },
])("reads as the cluster itself with users, in mode $mode", async ({ mode, asked }) => {
  const { server, open } = await start();
  if (mode !== undefined) {
    server.change("raftclusters", "demo", { status: { auth: { mode } } }, "status");
  }
  const message = "etcdserver: user name is empty";
  let anonymous = 0;
  server.proxy = () => {
    anonymous += 1;
    return { status: 400, body: JSON.stringify({ code: 3, message }) };
  };
  const member = await serve({
    Range: ({ metadata }, done) => {
      const isProven = metadata.get("authorization")[0] === "Bearer cluster-token";
      done(isProven ? null : { code: status.INVALID_ARGUMENT, details: message }, {
        kvs: [{ key: RANGE.key }],
      });
    },
  });
  server.upgrade = forwardPorts(new Map([["demo-0:2379", member]]));
  server.create("secrets", {
    metadata: { name: "demo-admin-token" },
    data: { token: Buffer.from("cluster-token").toString("base64") },
  });
  const { keys } = await open();

  for (const _ of [1, 2]) {
    expect(await keys.range(RANGE, MEMBER)).toMatchObject({ rows: [{ key: RANGE.key }] });
  }
  expect(anonymous).toBe(asked);
});

it("uses port-forwards and the Secret where clients must have a certificate", async () => {
  const { server, open } = await start();
  const authority = await TestCa.create("demo");
  const pair = await authority.issue({ ips: [], dns: ["*.demo-peers.default.svc"] });
  const files = {
    "ca.crt": authority.certificate,
    "tls.crt": pair.certificate,
    "tls.key": pair.key,
  };
  const member = await serve(
    { Range: (_call, done) => done(null, { kvs: [{ key: RANGE.key, value: Buffer.from("v") }] }) },
    ServerCredentials.createSsl(
      Buffer.from(files["ca.crt"]),
      [{ cert_chain: Buffer.from(files["tls.crt"]), private_key: Buffer.from(files["tls.key"]) }],
      true,
    ),
  );
  server.upgrade = forwardPorts(new Map([["demo-0:2379", member]]));
  const policy = { client: "Require", clientCertificates: "Require", peers: "Require" };
  server.change("raftclusters", "demo", { status: { tls: { policy } } }, "status");
  server.create("secrets", {
    metadata: { name: "demo-tls" },
    data: Object.fromEntries(
      Object.entries(files).map(([name, text]) => [name, Buffer.from(text).toString("base64")]),
    ),
  });

  const found = await (await open()).keys.range(RANGE, MEMBER);

  expect(found).toMatchObject({ kind: "rows", rows: [{ value: Buffer.from("v") }] });
});
