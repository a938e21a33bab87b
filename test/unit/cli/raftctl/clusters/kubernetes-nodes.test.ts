import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { status as GRPC_STATUS, Server, ServerCredentials } from "@grpc/grpc-js";
import type { sendUnaryData, ServerUnaryCall } from "@grpc/grpc-js";
import { expect, it, onTestFinished, vi } from "vitest";
import { run } from "../../../../../src/cli/raftctl/main.ts";
import { ADMIN } from "../../../../../src/gen/methods.ts";
import { raft } from "../../../../../src/gen/proto.js";
import { FORMAT_VERSIONS } from "../../../../../src/model/format-versions.ts";
import { RECOVER_FROM } from "../../../../../src/operator/crd/api-types.ts";
import { textAt } from "../../../../../src/utils/json.ts";
import { SystemClock } from "../../../../../src/utils/clock.ts";
import { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { forbidPorts, forwardPorts } from "../../../../support/fake-port-forward.ts";
import { TestCa } from "../../../../support/test-certificates.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { serve } from "../../../../support/fake-kv-server.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";
import { definitionOf } from "../../../../support/service-definition.ts";

const TOKEN = "token-of-demo-012345";

interface Ran {
  readonly code: number;
  readonly out: readonly string[];
  readonly notes: readonly string[];
}

async function kubectlRaft(...args: readonly string[]): Promise<Ran> {
  const out: string[] = [];
  const notes: string[] = [];
  const code = await run(
    {
      program: "kubectl raft",
      invocation: "kubectl raft",
      args,
      environment: {},
      signal: new AbortController().signal,
      nodeCommand: ["/no/such/node"],
    },
    {
      clock: new SystemClock(),
      terminal: {
        out: (line) => out.push(line),
        outBytes: (bytes) => out.push(Buffer.from(bytes).toString()),
        note: (line) => notes.push(line),
        readInput: () => Promise.resolve(new Uint8Array()),
        inputIsTerminal: false,
        screen: null,
      },
    },
  );
  return { code, out, notes };
}

/** An API server with the cluster demo of three members, in plaintext. */
async function startServer(places: Readonly<Record<string, string>>): Promise<FakeApiServer> {
  const server = new FakeApiServer();
  await server.start();
  server.upgrade = forwardPorts(new Map(Object.entries(places)));
  const folder = await createTempFolder("raftctl-kubernetes-");
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await server.stop();
    await rm(folder, { recursive: true });
  });
  const file = join(folder, "kubeconfig");
  await writeFile(file, server.kubeConfig().exportConfig());
  vi.stubEnv("KUBECONFIG", file);
  server.create("raftclusters", raftCluster("demo"));
  server.create("secrets", {
    metadata: { name: "demo-admin-token" },
    data: { token: Buffer.from(TOKEN).toString("base64") },
  });
  setStatus(server, { clusterID: "old" });
  return server;
}

function setStatus(server: FakeApiServer, status: object): void {
  const members = [0, 1, 2].map((ordinal) => ({
    nodeID: String(ordinal + 1),
    podName: `demo-${ordinal}`,
    ordinal,
    address: "a",
    role: "Voter",
    ready: ordinal === 1,
    storeID: `store-${ordinal}`,
  }));
  server.change("raftclusters", "demo", { status: { members, ...status } }, "status");
}

/** The admin port of a node that has no leader. */
async function survivor(
  ordinal: number,
  end: { index: number; term: number },
  rest: raft.v1.StatusResponse.$Properties = {},
): Promise<string> {
  const server = new Server();
  const status = {
    state: raft.v1.NodeState.RUNNING,
    storeId: `store-${ordinal}`,
    clusterId: "old",
    nodeId: ordinal + 1,
    role: raft.v1.Role.FOLLOWER,
    members: [1, 2, 3, 4, 5].map((nodeId) => ({ nodeId, voter: true })),
    lastIndex: end.index,
    lastTerm: end.term,
    revision: end.index - 2,
    formatVersionMax: FORMAT_VERSIONS.max,
    ...rest,
  };
  server.addService(definitionOf(ADMIN.Status), {
    Status: (call: ServerUnaryCall<unknown, unknown>, done: sendUnaryData<unknown>) => {
      const [authorization] = call.metadata.get("authorization");
      done(
        authorization === `Bearer ${TOKEN}` ? null : { code: GRPC_STATUS.UNAUTHENTICATED },
        status,
      );
    },
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}

it("kubectl raft kv get reads from a ready pod, through the API server", async () => {
  const value = Buffer.alloc(200_000, "v");
  const member = await serve({
    Range: (_call, done) => done(null, { kvs: [{ key: Buffer.from("key"), value }] }),
  });
  await startServer({ "demo-1:2379": member });

  const ran = await kubectlRaft("kv", "get", "key");

  expect(ran).toEqual({ code: 0, out: [`${value.toString()}\n`], notes: [] });
});

it("uses the cluster's own certificates where clients must have one", async () => {
  const authority = await TestCa.create("demo");
  const pair = await authority.issue({ ips: [], dns: ["*.demo-peers.default.svc"] });
  const [ca, cert, key] = [authority.certificate, pair.certificate, pair.key].map((text) =>
    Buffer.from(text),
  ) as [Buffer, Buffer, Buffer];
  const member = await serve(
    { Range: (_call, done) => done(null, { kvs: [{ key: Buffer.from("k"), value: cert }] }) },
    ServerCredentials.createSsl(ca, [{ cert_chain: cert, private_key: key }], true),
  );
  const server = await startServer({ "demo-1:2379": member });
  const policy = { client: "Require", clientCertificates: "Require", peers: "Require" };
  setStatus(server, { clusterID: "old", tls: { policy } });
  const missing = await kubectlRaft("kv", "get", "k");
  expect(missing.notes).toEqual(["kubectl raft: no Secret demo-tls in namespace default"]);
  server.create("secrets", {
    metadata: { name: "demo-tls" },
    data: Object.fromEntries(
      Object.entries({ "ca.crt": ca, "tls.crt": cert, "tls.key": key }).map(([name, bytes]) => [
        name,
        bytes.toString("base64"),
      ]),
    ),
  });

  const ran = await kubectlRaft("kv", "get", "k");

  expect(ran).toEqual({ code: 0, out: [`${pair.certificate}\n`], notes: [] });
});

it("names the right that the user lacks", async () => {
  const server = await startServer({});
  server.upgrade = forbidPorts;

  const ran = await kubectlRaft("kv", "get", "key", "--cluster", "demo", "--timeout", "1");

  expect(ran.code).toBe(69);
  expect(ran.notes[0]).toBe(
    "you may not connect to demo-1: ask for the right to get and create pods/portforward in namespace default",
  );
});

it("options for another place exclude those of Kubernetes", async () => {
  const ran = await kubectlRaft("kv", "get", "key", "--context", "x", "--endpoint", "127.0.0.1:1");

  expect([ran.code, ran.notes]).toEqual([
    64,
    [
      "kubectl raft: --context is for a cluster in Kubernetes, and --endpoint for another one: give one of them",
    ],
  ]);
});

/** Plays an operator that recovers if `isRight` accepts the request, and else refuses it. */
function operate(server: FakeApiServer, isRight: (request: string) => boolean): readonly string[] {
  const requests: string[] = [];
  server.objects.onEvent(({ object }) => {
    const request = textAt(object, "metadata", "annotations", RECOVER_FROM);
    if (request === null || requests.includes(request)) {
      return;
    }
    requests.push(request);
    queueMicrotask(() => {
      if (isRight(request)) {
        const conditions = [{ type: "Available", status: "True", reason: "r", message: "m" }];
        setStatus(server, { clusterID: "new", conditions });
      }
      server.change("raftclusters", "demo", {
        metadata: { annotations: { [RECOVER_FROM]: null } },
      });
    });
  });
  return requests;
}

it("kubectl raft recover refuses to lose a newer survivor's entries, unless it is told to", async () => {
  const server = await startServer({
    "demo-0:2382": await survivor(0, { index: 20, term: 3 }),
    "demo-1:2382": await survivor(1, { index: 17, term: 4 }),
  });
  const requests = operate(server, () => true);
  const older = ["recover", "--from", "demo-0", "--down", "demo-2"];

  expect((await kubectlRaft("recover", "demo")).notes.at(-1)).toMatch(
    /^demo-2 cannot be reached.* with kubectl raft recover demo --from demo-1 --down demo-2$/,
  );
  expect(await kubectlRaft(...older, "--yes")).toMatchObject({
    code: 1,
    notes: [
      "kubectl raft: nothing was changed: demo-1 has newer entries than demo-0",
      "kubectl raft: keep the newer data with kubectl raft recover demo --from demo-1 --down demo-2 --yes",
      "kubectl raft: or accept its loss with kubectl raft recover demo --from demo-0 --down demo-2 --accept-data-loss --yes",
    ],
  });
  expect((await kubectlRaft(...older, "--accept-data-loss")).notes.at(-1)).toContain("--yes");
  expect(requests).toEqual([]);
  const ran = await kubectlRaft(...older, "--accept-data-loss", "--yes");

  expect(ran.out.slice(0, 3)).toEqual([
    "POD      REVISION   LAST INDEX   LAST TERM   BEHIND",
    "demo-1   15         17           4           0",
    "demo-0   18         20           3           older term",
  ]);
  expect(ran.out[3]).toContain("demo-2 does not respond");
  expect([ran.code, ran.out.at(-1)]).toEqual([0, "demo is available again, as cluster new"]);
  expect(requests).toEqual(["old/demo-0/store-0/down=demo-2"]);
});

it("kubectl raft recover names no pod as down for --yes, and prints the complete command", async () => {
  const server = await startServer({ "demo-0:2382": await survivor(0, { index: 20, term: 3 }) });
  const requests = operate(server, () => false);

  const ran = await kubectlRaft("recover", "--from=demo-0", "--yes", "--namespace=default");

  expect([ran.code, requests]).toEqual([69, ["old/demo-0/store-0"]]);
  expect(ran.notes.at(-1)).toMatch(
    / run kubectl raft recover demo --from demo-0 --down demo-1,demo-2 --yes --namespace default$/,
  );
  expect(await kubectlRaft("recover", "--from=demo-0", "--down=demo-1,other-2")).toMatchObject({
    code: 64,
    notes: [expect.stringContaining('found "other-2"')],
  });
});

it("kubectl raft recover says that a restore has to be cancelled first", async () => {
  const server = await startServer({ "demo-0:2382": await survivor(0, { index: 20, term: 3 }) });
  const requests = operate(server, () => true);
  setStatus(server, { clusterID: "old", restore: { id: "r", phase: "Prepared" } });

  const ran = await kubectlRaft("recover", "--from=demo-0", "--yes");

  expect([ran.code, requests]).toEqual([1, []]);
  expect(ran.notes.at(-1)).toMatch(/with kubectl raft restore demo --cancel$/);
});

it("kubectl raft recover withdraws a request that the operator has not begun in time", async () => {
  const server = await startServer({ "demo-0:2382": await survivor(0, { index: 20, term: 3 }) });

  const ran = await kubectlRaft("recover", "--from=demo-0", "--yes", "--timeout=1");

  expect([ran.code, ran.notes.at(-1)]).toEqual([69, expect.stringContaining("has not begun")]);
  expect(JSON.stringify(server.get("raftclusters", "demo"))).not.toContain(RECOVER_FROM);
});

it("kubectl raft recover warns if the new cluster has not raised the revision", async () => {
  const server = await startServer({
    "demo-0:2382": await survivor(0, { index: 20, term: 3 }),
  });
  operate(server, () => true);

  const { out, notes } = await kubectlRaft("recover", "--from=demo-0", "--yes", "--json");

  expect(notes.at(-1)).toContain("not raised, because a mirror was just closing");
  expect(JSON.parse(out[0] ?? "")).toMatchObject({ recovered: true, revisionRaised: false });
});

it("kubectl raft recover refuses if a backup of this cluster is newer than the survivor", async () => {
  const server = await startServer({ "demo-0:2382": await survivor(0, { index: 20, term: 3 }) });
  const warnings = async (): Promise<readonly string[]> =>
    (await kubectlRaft("recover", "demo")).notes.filter((note) => note.startsWith("WARNING"));
  const save = (name: string, clusterId: string, revision: number): void => {
    const destination = { volume: { claimName: "backups" } };
    const spec = { clusterName: "demo", destination, timeoutSeconds: 60 };
    server.create("raftbackups", { metadata: { name }, spec });
    const location = `default/demo/${clusterId}/20260101T000000Z-${revision}.snapshot`;
    const status = { phase: "Complete", revision, location };
    server.change("raftbackups", name, { status }, "status");
  };
  save("equal", "old", 18);
  save("foreign", "earlier", 900);
  expect(await warnings()).toEqual([]);

  save("newer", "old", 19);
  expect(await kubectlRaft("recover", "--from=demo-0", "--yes")).toMatchObject({
    code: 1,
    notes: [
      expect.stringContaining("backup newer reaches revision 19"),
      expect.stringMatching(/with kubectl raft restore demo --from newer$/),
      expect.stringContaining("--accept-data-loss"),
    ],
  });

  const time = "2026-01-01T00:00:00Z";
  const periods = [{ from: time, until: time, fromRevision: 1, untilRevision: 25 }];
  setStatus(server, { clusterID: "old", archive: { folder: "s3://b/default/demo/old/", periods } });
  expect(await warnings()).toEqual([
    expect.stringContaining("continuous backup reaches revision 25, but demo-0 has only applied"),
  ]);
});

it("kubectl raft recover does not offer a member whose database is damaged", async () => {
  const damage = { kind: raft.v1.Damage.Kind.PERMANENT, stopped: true };
  await startServer({
    "demo-0:2382": await survivor(0, { index: 20, term: 3 }, { integrity: { damage } }),
    "demo-1:2382": await survivor(1, { index: 17, term: 3 }),
  });

  const { out, notes } = await kubectlRaft("recover", "demo");

  expect(out).toContain("demo-0 cannot be the survivor: its database is damaged");
  expect(notes.at(-1)).toContain("--from demo-1");
});
