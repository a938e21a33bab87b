import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { Metadata, Server, ServerCredentials, status as grpcStatus } from "@grpc/grpc-js";
import type { sendUnaryData } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { plainDocument } from "../../../../../src/cli/raftctl/local/local-prepare.ts";
import { run } from "../../../../../src/cli/raftctl/main.ts";
import { mergeFile } from "../../../../../src/operator/local-host/apply-file.ts";
import { LocalStore } from "../../../../../src/operator/local-host/local-store.ts";
import type { Screen } from "../../../../../src/cli/raftctl/shell/terminal.ts";
import { ADMIN } from "../../../../../src/gen/methods.ts";
import { raft } from "../../../../../src/gen/proto.js";
import { FORMAT_VERSIONS } from "../../../../../src/model/format-versions.ts";
import { SystemClock } from "../../../../../src/utils/clock.ts";
import { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import type { OwnNode } from "../../../../../src/cli/raftctl/shell/own-node.ts";
import { FakeScreen } from "../fake-screen.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";
import { definitionOf } from "../../../../support/service-definition.ts";

type Answer = (done: sendUnaryData<unknown>) => void;

const SERVICE = definitionOf(ADMIN.Status);

async function serve(answer: Answer): Promise<string> {
  const server = new Server();
  server.addService(SERVICE, {
    Status: (_call: unknown, done: sendUnaryData<unknown>) => answer(done),
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}

function node(nodeId: number, term = 3): raft.v1.IStatusResponse {
  return {
    state: raft.v1.NodeState.RUNNING,
    formatVersionMax: FORMAT_VERSIONS.max,
    storeId: "s",
    clusterId: "c",
    nodeId,
    role: nodeId === 1 ? raft.v1.Role.LEADER : raft.v1.Role.FOLLOWER,
    leaderId: 1,
    term,
    commitIndex: 20,
    appliedIndex: 20,
    members: [1, 2].map((id) => ({
      nodeId: id,
      address: `p${id}`,
      storeId: "s",
      voter: true,
      matchIndex: 20,
    })),
    highestNodeId: 2,
    ready: true,
  };
}

function unavailable(details: string, metadata = new Metadata()): Answer {
  return (done) => done({ code: grpcStatus.UNAVAILABLE, details, metadata });
}

interface Ran {
  readonly code: number;
  readonly out: readonly string[];
  readonly notes: string;
}

interface Given {
  readonly signal?: AbortSignal;
  readonly screen?: Screen;
  readonly invocation?: string;
  readonly ownNode?: OwnNode;
  readonly onLine?: (line: string) => void;
}

function statusOf(args: readonly string[], given: Given = {}): Promise<Ran> {
  return runOf(["status", ...args], given);
}

async function runOf(args: readonly string[], given: Given = {}): Promise<Ran> {
  const out: string[] = [];
  let notes = "";
  const code = await run(
    {
      program: "raftctl",
      invocation: given.invocation ?? "raftctl",
      args,
      environment: {},
      signal: given.signal ?? new AbortController().signal,
      nodeCommand: ["/no/such/node"],
      ownNode: given.ownNode ?? null,
    },
    {
      clock: new SystemClock(),
      terminal: {
        out: (line) => {
          out.push(line);
          given.onLine?.(line);
        },
        outBytes: () => undefined,
        note: (line) => {
          notes += `${line}\n`;
        },
        readInput: () => Promise.resolve(new Uint8Array()),
        inputIsTerminal: false,
        screen: given.screen ?? null,
      },
    },
  );
  return { code, out, notes };
}

async function folder(): Promise<string> {
  const path = await createTestFolder("raftctl-status-");
  return path;
}

async function endpoints(...addresses: readonly string[]): Promise<readonly string[]> {
  const token = join(await folder(), "token");
  await writeFile(token, "t");
  return ["--admin-endpoint", addresses.join(","), "--admin-token-file", token];
}

describe("status", () => {
  it("is a table of what the nodes say", async () => {
    const one = await serve((done) => done(null, node(1)));
    const two = await serve((done) => done(null, node(2)));

    const ran = await statusOf(await endpoints(one, two));

    expect(ran.code).toBe(0);
    expect(ran.out[0]).toBe(`cluster: 2 of 2 voters ready, ${one} leads in term 3`);
    expect(ran.out[2]).toMatch(/^ {3}1 {2}127\S+ +Leader +3 +20 +20 +0 {2}ready$/);
    expect(ran.out[3]).toMatch(/^ {3}2 {2}127\S+ +Voter +3 +20 +20 +0 {2}ready$/);
  });

  it("ends with 0 while a ready member refuses writes, and says so", async () => {
    const spaceShortage = "2 MiB are free: delete keys and compact, or enlarge the volume";
    const one = await serve((done) => done(null, { ...node(1), spaceShortage }));
    const two = await serve((done) => done(null, node(2)));

    const ran = await statusOf(["--json", ...(await endpoints(one, two))]);

    expect(ran.code).toBe(0);
    expect(ran.notes).toBe(`${one}: ${spaceShortage}\n`);
    expect(JSON.parse(ran.out[0] ?? "")).toMatchObject({
      members: [
        { ready: true, spaceShortage },
        { ready: true, spaceShortage: null },
      ],
    });
  });

  it("ends with 1 while a member is not ready", async () => {
    const one = await serve((done) => done(null, node(1)));
    const two = await serve((done) =>
      done(null, { ...node(2), ready: false, notReadyReason: "it is starting" }),
    );

    const ran = await statusOf(await endpoints(one, two));

    expect(ran.code).toBe(1);
    expect(ran.out[3]).toContain("it is starting");
  });

  it("is cut to the terminal, and in colour there", async () => {
    const screen = new FakeScreen();
    screen.colour = true;
    const one = await serve((done) => done(null, node(1)));

    await statusOf(await endpoints(one), { screen });

    const plain = screen.written.map((line) => stripVTControlCharacters(line).trimEnd());
    expect(screen.written[2]).toContain("\u001B[1;32m");
    expect(Math.max(...plain.map((line) => line.length))).toBeLessThan(80);
  });

  it("tells a node that answers UNAVAILABLE from one that takes no connection", async () => {
    const says = new Metadata();
    says.set("raft-not-done", "true");
    const stopping = await serve(unavailable("this node is stopping", says));
    const broken = await serve(unavailable("read ECONNRESET"));

    const ran = await statusOf(await endpoints(stopping, broken, "127.0.0.1:1"));

    expect(ran.code).toBe(69);
    expect(ran.notes).toBe(
      [
        `${stopping}: ${stopping} answers: this node is stopping`,
        `${broken}: the connection to ${broken} broke`,
        "127.0.0.1:1: cannot connect to 127.0.0.1:1: connection refused\n",
      ].join("; "),
    );
  });

  it("in a member's pod is that of all members, found through this one", async () => {
    // The first answer says where the members are; then each of them is asked.
    const nodeIds = [1, 1, 2];
    const members = ["localhost", "127.0.0.1"].map((host, at) => ({
      nodeId: at + 1,
      address: `${host}:1`,
      storeId: "s",
      voter: true,
      matchIndex: 20,
    }));
    const address = await serve((done) => done(null, { ...node(nodeIds.shift() ?? 0), members }));
    const tokenFile = join(await folder(), "token");
    await writeFile(tokenFile, "t");
    const ownNode = { cluster: "demo", clientAddress: "", adminAddress: address, tokenFile };

    const ran = await statusOf([], { ownNode });

    expect([ran.code, ran.notes]).toEqual([0, ""]);
    expect(ran.out.slice(2).map((line) => line.split(/ +/)[2])).toEqual(["localhost", "127"]);
    expect(ran.out[0]).toMatch(/^demo: 2 of 2/);
    expect((await statusOf(["other"], { ownNode })).notes).toMatch(/no local cluster "other"/);
  });

  it.each([
    [["demo", "--cluster", "other"], /NAME cannot be combined with --cluster/],
    [["--watch", "--interval", "0"], /--interval must be from 1 to 3600 seconds/],
  ])("with %j is refused", async (args, sentence) => {
    const given = await endpoints("127.0.0.1:1");
    const ran = await statusOf(args.includes("--watch") ? [...args, ...given] : args);

    expect([ran.code, ran.notes]).toEqual([64, expect.stringMatching(sentence)]);
  });
});

describe("status --watch", () => {
  /** Stops the watch when `lines` were written. */
  function stopAfter(lines: number): {
    readonly signal: AbortSignal;
    readonly onLine: () => void;
  } {
    const stop = new AbortController();
    let seen = 0;
    const onLine = (): void => {
      seen += 1;
      if (seen >= lines) {
        stop.abort(new Error("Ctrl-C"));
      }
    };
    return { signal: stop.signal, onLine };
  }

  it("with --json is an object a look, and ends with 0 by Ctrl-C", async () => {
    const one = await serve((done) => done(null, node(1)));

    const ran = await statusOf(["--watch", "--json", ...(await endpoints(one))], stopAfter(2));

    expect(ran.code).toBe(0);
    expect(ran.out.map((line): unknown => JSON.parse(line))).toMatchObject([
      { cluster: "cluster", leader: one, members: [{ nodeID: "1", commitIndex: 20 }, {}] },
      { cluster: "cluster", leader: one },
    ]);
  });

  it("into a file is the table once, and then a line a change", async () => {
    let looks = 0;
    const one = await serve((done) => {
      looks += 1;
      done(null, node(1, looks > 1 ? 4 : 3));
    });

    // Headline, heading and two rows first.
    const ran = await statusOf(["--watch", ...(await endpoints(one))], stopAfter(6));

    expect(ran.out[4]).toMatch(new RegExp(`^[\\d:]{8} ${one} leads in term 4$`));
    expect(ran.out[5]).toMatch(/^[\d:]{8} cluster: 1 of 2 voters ready, .* in term 4$/);
  });

  it("on a terminal is drawn in place, and gives the cursor back", async () => {
    const stop = new AbortController();
    const screen = new FakeScreen();
    const one = await serve((done) => {
      done(null, node(1));
      if (screen.written.length > 0) {
        stop.abort(new Error("Ctrl-C"));
      }
    });

    const ran = await statusOf(["--watch", ...(await endpoints(one))], {
      signal: stop.signal,
      screen,
    });

    expect(ran).toMatchObject({ code: 0, out: [] });
    expect(screen.written[0]).toContain("NODE  POD");
    expect(screen.cursorHidden).toBe(false);
  });
});

it("a local cluster is watched on when there is a second one", async () => {
  const root = await folder();
  const add = async (name: string): Promise<void> => {
    const made = plainDocument({ namespace: "default", name });
    const store = new LocalStore({ folder: join(root, "default", name) });
    await store.apply((before) => mergeFile(before, made), 0, new AbortController().signal);
  };
  await add("one");
  const stop = new AbortController();
  const clusters: unknown[] = [];
  const adding: Promise<void>[] = [];

  await statusOf(["--watch", "--json", "--dir", root], {
    signal: stop.signal,
    onLine: (line) => {
      clusters.push(Reflect.get(Object(JSON.parse(line)), "cluster"));
      if (adding.length === 0) {
        adding.push(add("two"));
      }
      if (clusters.length === 3) {
        stop.abort(new Error("Ctrl-C"));
      }
    },
  });

  await Promise.all(adding);
  expect(clusters).toEqual(["one", "one", "one"]);
});

describe("status of a cluster in Kubernetes", () => {
  async function cluster(): Promise<FakeApiServer> {
    const server = new FakeApiServer();
    await server.start();
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      await server.stop();
    });
    const file = join(await folder(), "kubeconfig");
    await writeFile(file, server.kubeConfig().exportConfig());
    vi.stubEnv("KUBECONFIG", file);
    server.create("raftclusters", raftCluster("demo"));
    server.change(
      "raftclusters",
      "demo",
      {
        status: {
          leader: { nodeID: "1", podName: "demo-0", term: "5" },
          members: [{ nodeID: "1", podName: "demo-0", address: "a", role: "Voter", ready: true }],
          conditions: [{ type: "Ready", status: "True", reason: "r", message: "m" }],
        },
      },
      "status",
    );
    return server;
  }

  it.each([
    ["raftctl", ["demo", "--kubernetes"]],
    ["kubectl raft", ["demo"]],
    ["kubectl raft", []],
  ])("as %s %j is what the operator wrote, if no pod can be asked", async (invocation, args) => {
    await cluster();

    const ran = await statusOf(args, { invocation });

    expect(ran.notes).toBe("");
    expect(ran.out).toEqual([
      "demo: 1 of 1 voter ready, demo-0 leads in term 5",
      "NODE  POD     ROLE     TERM   COMMIT  APPLIED    LAG  NOW",
      "   1  demo-0  Leader      5        -        -      -  ready",
    ]);
    expect(ran.code).toBe(0);
  });

  it.each([[[]], [["--watch"]]])("with %j is completed by what the members say", async (more) => {
    const server = await cluster();
    const space = "rocksdb_disk_bytes 10\nraft_storage_free_bytes 30\n";
    server.proxy = () => ({ status: 200, body: `raft_applied_index 7\n${space}` });
    const stop = new AbortController();

    const { out } = await statusOf([...more, "--kubernetes", "--json"], {
      signal: stop.signal,
      onLine: () => stop.abort(new Error("Ctrl-C")),
    });

    const volume = { usedBytes: 10, limitBytes: 40 };
    expect(JSON.parse(out[0] ?? "")).toMatchObject({ members: [{ appliedIndex: 7, volume }] });
  });

  it("exits with 69 if a member does not answer, as for a local cluster", async () => {
    const server = await cluster();
    const members = [0, 1].map((at) => ({
      nodeID: `${at + 1}`,
      podName: `demo-${at}`,
      address: "a",
      role: "Voter",
      ready: true,
    }));
    server.change("raftclusters", "demo", { status: { members } }, "status");
    server.proxy = (pod) =>
      pod.includes("demo-1")
        ? { status: 503, body: "no route" }
        : { status: 200, body: "raft_has_leader 1\n" };

    const ran = await statusOf(["--kubernetes"]);

    expect([ran.code, ran.notes]).toEqual([69, "no answer from demo-1\n"]);
  });

  it("is watched on when there is a second one", async () => {
    const server = await cluster();
    const stop = new AbortController();
    const clusters: unknown[] = [];

    await statusOf(["--watch", "--kubernetes", "--json"], {
      signal: stop.signal,
      onLine: (line) => {
        clusters.push(Reflect.get(Object(JSON.parse(line)), "cluster"));
        if (clusters.length === 1) {
          server.create("raftclusters", raftCluster("second"));
        } else {
          stop.abort(new Error("Ctrl-C"));
        }
      },
    });

    expect(clusters).toEqual(["demo", "demo"]);
  });

  describe("by the options of kubectl", () => {
    /** A kubeconfig whose current context is of no use. */
    async function kubeconfig(): Promise<string> {
      const server = await cluster();
      const [{ server: url } = { server: "" }] = server.kubeConfig().getClusters();
      vi.stubEnv("KUBECONFIG", "/no/such/file");
      const file = join(await folder(), "other");
      const config = {
        "current-context": "gone",
        clusters: [{ name: "c", cluster: { server: url, "insecure-skip-tls-verify": true } }],
        users: [{ name: "u", user: { token: "t0ken" } }],
        contexts: [{ name: "X", context: { cluster: "c", user: "u", namespace: "default" } }],
      };
      await writeFile(file, JSON.stringify(config));
      return file;
    }

    it.each([
      ["after the command", (file: string) => ["status", "--kubeconfig", file, "--context", "X"]],
      [
        "before it",
        (file: string) => [`--kubeconfig=${file}`, "--context=X", "-n=default", "status"],
      ],
      [
        "with user and impersonation",
        (file: string) => [
          "status",
          "demo",
          "--kubeconfig",
          file,
          "--context",
          "X",
          "--user",
          "u",
          "--as",
          "me",
        ],
      ],
    ])("%s", async (_where, args) => {
      const ran = await runOf(args(await kubeconfig()));

      expect([ran.code, ran.notes]).toEqual([0, ""]);
      expect(ran.out[0]).toBe("demo: 1 of 1 voter ready, demo-0 leads in term 5");
    });

    it.each([
      [["--context", "Y"], 78, 'the kubeconfig has no context "Y": choose from X'],
      [["--context", "X", "--user", "v"], 78, 'the kubeconfig has no user "v": choose from u'],
      [["--as", "me"], 78, 'the kubeconfig has no context "gone": choose from X'],
      [["--context", "X", "--dir", "/tmp"], 64, "--kubeconfig is for a cluster in Kubernetes"],
    ])("%j is refused with a sentence", async (options, code, sentence) => {
      const ran = await runOf(["status", "--kubeconfig", await kubeconfig(), ...options]);

      expect([ran.code, ran.notes]).toEqual([code, expect.stringContaining(sentence)]);
    });
  });

  it("that is not there is told", async () => {
    await cluster();

    const ran = await statusOf(["other", "--kubernetes"]);

    expect([ran.code, ran.notes]).toEqual([
      1,
      "raftctl: no RaftCluster other in namespace default; use -n for another namespace\n",
    ]);
  });
});
