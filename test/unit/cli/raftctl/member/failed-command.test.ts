import { describe, expect, it } from "vitest";
import {
  APPLIED_MESSAGE,
  ENTRY_MESSAGE,
  sealEntry,
} from "../../../../../src/process/poison/entry-record.ts";
import type { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { runRaftctl, startServer } from "../in-fake-kubernetes.ts";

const TOKEN = "token-of-demo-012345";
const FAILURE = "exit code 70: the state machine failed to apply the command at index 812";

function entryLine(text: string, token = TOKEN): string {
  const data = Buffer.from(text);
  const record = { index: 812, term: 3, bytes: data.length, failure: FAILURE };
  return JSON.stringify({ ...record, sealed: sealEntry(data, token), msg: ENTRY_MESSAGE });
}

async function crashingCluster(logs: Readonly<Record<string, string>>): Promise<FakeApiServer> {
  const server = await startServer();
  server.create("raftclusters", raftCluster("demo"));
  server.create("secrets", {
    metadata: { name: "demo-admin-token" },
    data: { token: Buffer.from(`${TOKEN}\n`).toString("base64") },
  });
  const members = [0, 1, 2].map((ordinal) => ({
    nodeID: String(ordinal + 1),
    podName: `demo-${ordinal}`,
    ordinal,
    address: "a",
    role: "Voter",
    ready: false,
    notReadyReason: FAILURE,
    storeID: `store-${ordinal}`,
  }));
  server.change("raftclusters", "demo", { status: { members } }, "status");
  server.log = (pod, isPrevious) => logs[`${pod}${isPrevious ? " previous" : ""}`] ?? null;
  return server;
}

const print = () => runRaftctl("failed-command", "--kubernetes");

describe("a command that stops the members in Kubernetes", () => {
  it("is printed from the log of any pod's previous process", async () => {
    const line = entryLine('{"add":1}');
    const server = await crashingCluster({ "demo-2 previous": `${line}\n${line.slice(9)}\n` });
    server.fail(({ path }) => path.endsWith("demo-0/log"), { kind: "status", status: 500 });

    const [code, printed] = await print();

    expect([code, printed.split("\n").at(-1)]).toEqual([0, '{"add":1}']);
    expect(printed).toContain("index 812, term 3");
  });

  it("is printed in base64 if it is not JSON", async () => {
    await crashingCluster({ "demo-0": entryLine("add") });

    expect(await print()).toEqual([0, expect.stringMatching(/not JSON.*\nYWRk$/)]);
  });

  it("is no longer printed once the member has applied it", async () => {
    const applied = JSON.stringify({ msg: APPLIED_MESSAGE });
    await crashingCluster({ "demo-0 previous": entryLine("1"), "demo-0": applied });

    expect(await print()).toEqual([1, expect.stringContaining("no member of demo reports")]);
  });

  it("needs the admin token and the right to read logs", async () => {
    const server = await crashingCluster({ "demo-0": entryLine("1", "another-token") });
    expect(await print()).toEqual([78, expect.stringContaining("another admin token")]);

    server.fail(({ path }) => path.endsWith("/log"), { kind: "status", status: 403 });
    expect(await print()).toEqual([78, expect.stringContaining("get pods/log")]);
  });

  it("is named by status, even while one pod runs and waits for a leader", async () => {
    const server = await crashingCluster({});
    server.proxy = (pod) =>
      pod.startsWith("demo-0") ? { status: 200, body: "raft_has_leader 0\n" } : null;

    const [, printed] = await runRaftctl("status", "--kubernetes");

    expect(printed.split("\n").filter((line) => line.includes("at index 812"))).toHaveLength(3);
  });
});
