import { spawn } from "node:child_process";
import { mkdir, readdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished } from "vitest";
import { COMMANDS } from "../../../../src/cli/raftctl/commands.ts";
import { prefixRange } from "../../../../src/etcd-client/kv-client.ts";
import { invocationOf } from "../../../../src/cli/raftctl/shell/invocation.ts";
import { servingSentence } from "../../../../src/cli/raftctl/local/local-ready.ts";
import { run } from "../../../../src/cli/raftctl/main.ts";
import { nodeEnvironment } from "../../../../src/cli/raftctl/shell/node-command.ts";
import { readAll, table } from "../../../../src/cli/raftctl/shell/terminal.ts";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { LocalStore } from "../../../../src/operator/local-host/local-store.ts";
import { LocalVolumes } from "../../../../src/operator/local-host/local-volumes.ts";
import { identify } from "../../../../src/operator/local-host/process-identity.ts";
import type { ProcessIdentity } from "../../../../src/operator/local-host/process-identity.ts";
import { parseManifest } from "../../../../src/operator/crd/spec.ts";
import { SystemClock } from "../../../../src/utils/clock.ts";
import { localEnvironment } from "../../../support/local-environment.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

const SIGNAL = new AbortController().signal;

interface Ran {
  readonly code: number;
  readonly out: string;
  readonly notes: string;
}

async function makeRoot(): Promise<string> {
  const root = await createTestFolder("raftctl-unit-");
  return root;
}

interface Given {
  readonly invocation?: string;
  readonly signal?: AbortSignal;
  readonly inputIsTerminal?: boolean;
  readonly readInput?: (signal: AbortSignal) => Promise<Uint8Array>;
}

async function raftctl(
  args: readonly string[],
  input = "",
  root?: string,
  given: Given = {},
): Promise<Ran> {
  let out = "";
  let notes = "";
  const code = await run(
    {
      program: "raftctl",
      invocation: given.invocation ?? "raftctl",
      args,
      environment: localEnvironment(root ?? (await makeRoot())),
      signal: given.signal ?? SIGNAL,
      nodeCommand: ["/no/such/node"],
    },
    {
      clock: new SystemClock(),
      terminal: {
        out: (line) => {
          out += `${line}\n`;
        },
        outBytes: (bytes) => {
          out += Buffer.from(bytes).toString("latin1");
        },
        note: (line) => {
          notes += `${line}\n`;
        },
        readInput: given.readInput ?? (() => Promise.resolve(Buffer.from(input))),
        inputIsTerminal: given.inputIsTerminal ?? false,
        screen: null,
      },
    },
  );
  return { code, out, notes };
}

async function addCluster(root: string, name: string): Promise<void> {
  const folder = join(root, "default", name);
  await mkdir(folder, { recursive: true });
  const result = parseManifest({
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: { name },
    spec: {},
  });
  if (result.kind === "manifest") {
    await new LocalStore({ folder }).apply(result.manifest, 0, SIGNAL);
  }
}

describe("a wrong command line", () => {
  it.each([
    [["kv"], 64, /^raftctl: kv needs one of: put, get, del, watch, compact, holds, restore; see/],
    [["local"], 64, /^raftctl: local needs one of: up, get, env, logs, scale, stop, delete; see/],
    [["kv", "set"], 64, /unknown command "kv set": did you mean kv \w+\? See raftctl kv --help/],
    [["local", "up", "demo.yaml"], 64, /did you mean -f demo.yaml\?/],
    [["frobnicate"], 64, /unknown command "frobnicate"; see raftctl --help/],
    [["kv", "put"], 64, /raftctl kv put takes KEY \[VALUE\], found 0 arguments/],
    [["kv", "get", "a", "b"], 64, /takes KEY, found 2 arguments/],
    [["kv", "get", ""], 64, /KEY must not be empty/],
    [["kv", "del", ""], 64, /KEY must not be empty/],
    [
      ["kv", "get", "a", "--limit", "many"],
      64,
      /--limit must be a whole number from 1 to 100000, found "many"/,
    ],
    [["kv", "get", "a", "--limit"], 64, /see raftctl kv get --help/],
    [["kv", "get", "a", "--colour"], 64, /unknown option --colour; see raftctl kv get --help/],
    [["kv", "get", "a", "--json=yes"], 64, /see raftctl kv get --help/],
    [["kv", "get", "a", "--timeout", "0"], 64, /--timeout must be from 1 to 3600 seconds/],
    [["status", "--timeout", "2h"], 64, /written like 30, 30s or 1m, found "2h"/],
    [["status", "--timeout", "5 s"], 64, /written like 30, 30s or 1m, found "5 s"/],
    [["--bogus"], 64, /unknown option --bogus/],
    [["kv", "watch", ""], 64, /KEY must not be empty/],
    [["kv", "watch", "a", "--rev", "0"], 64, /--rev must be a whole number from 1/],
    [
      ["get", "a", "--endpoint", "h:1", "--user", "ann:secret"],
      64,
      /give one of them\nraftctl: --user selects .*: to log in as with etcdctl, use --login USER:PASSWORD/,
    ],
    [["get", "a", "--user", "ann", "--password", "secret"], 64, /use --login USER:PASSWORD/],
    [["local", "up", "--replicas", "10"], 64, /spec.replicas must be from 1 to 9.*, found 10/],
    [["local", "up", "--replicas", "0"], 64, /spec.replicas cannot be 0/],
    [["local", "up", "--replicas", "1", "-f", "x"], 64, /set spec.replicas in the manifest/],
    [["local", "delete", "one", "--data", "--no-wait"], 64, /members must stop first/],
    [["completion", "fish"], 64, /must be one of bash, zsh, kubectl, found "fish"/],
    [["kv", "get", "a", "--endpoint", "here"], 64, /--endpoint must be HOST:PORT, found "here"/],
    [["kv", "get", "a", "--endpoint", "h:99999"], 64, /--endpoint must be HOST:PORT/],
    [["kv", "get", "a", "--namespace", "../.."], 64, /--namespace must consist of at most 63/],
    [["status", "--admin-endpoint", "h:1"], 64, /--admin-endpoint needs --admin-token-file/],
    [["status", "--admin-token-file", "f"], 64, /--admin-token-file is for --admin-endpoint/],
    [
      ["status", "--admin-endpoint", "h:1", "--admin-token-file", "/no/file"],
      78,
      /--admin-token-file: no file \/no\/file$/m,
    ],
    [["local", "up", "demo.yaml"], 64, /a manifest is given with -f: did you mean -f demo.yaml/],
    [["local", "up", "Demo"], 64, /NAME must consist of at most 63/],
    [["local", "up", "--state-machine", "/no/file"], 78, /--state-machine must be the file of/],
    [["local", "stop"], 1, /no local cluster in .*: there is nothing to stop$/m],
    [["member", "list"], 1, /start one with raftctl local up, or give .* --admin-endpoint$/m],
    [["local", "up", "-f", "/no/file"], 78, /^raftctl: no file \/no\/file$/m],
    [["local", "scale", "one"], 64, /local scale needs --replicas N/],
    [["local", "scale", "one", "--replicas", "3"], 1, /no local cluster "one" in .*$/m],
    [["local", "delete"], 64, /takes NAME, found 0 arguments/],
    [["local", "delete", "../x"], 64, /NAME must consist of at most 63/],
    [["local", "delete", "nobody"], 1, /no local cluster nobody/],
    [["local", "get", "nobody"], 1, /no local cluster nobody/],
    [["kv", "get", "a"], 1, /no local cluster in .*: start one with raftctl local up/],
    [
      ["kv", "get", "a", "--endpoint", "127.0.0.1:1", "--timeout", "1"],
      69,
      /cannot connect to 127.0.0.1:1: nothing was sent/,
    ],
    [
      ["kv", "get", "a", "--endpoint", "http://127.0.0.1:1/", "--timeout", "1"],
      69,
      /cannot connect to 127.0.0.1:1: nothing was sent/,
    ],
    [["kv", "get", "a", "--endpoint", "h:1", "--cert", "x"], 64, /--cert needs --key/],
    [["kv", "get", "a", "--endpoint", "h:1", "--cacert", "/x"], 78, /--cacert: no file \/x/],
    [
      ["kv", "get", "a", "--endpoint", "h:1", "--cacert", "package.json"],
      78,
      /^raftctl: --cacert: package.json has no PEM; it must have a certificate in PEM, which/m,
    ],
  ])("%j ends with %i and a sentence", async (args, code, message) => {
    const ran = await raftctl(args);

    expect(ran.notes).toMatch(message);
    expect(ran.notes).toMatch(/^raftctl: /);
    expect([ran.code, ran.out]).toEqual([code, ""]);
  });
});

describe("a wrong manifest", () => {
  it.each([
    ["", /standard input: is empty, a RaftCluster is expected/],
    [
      "a: b: c",
      /^raftctl: standard input:1: "a: b: c" has a second colon: write the value in quotes\n$/,
    ],
    ["a: 1\n---\nb: 2\n", /standard input:1: this document has no kind/],
    ["just text", /manifest must be an object of kind RaftCluster, found "just text"/],
  ])("%j is refused", async (text, message) => {
    const ran = await raftctl(["local", "up", "-f", "-"], text);

    expect(ran.notes).toMatch(message);
    expect(ran.code).toBe(78);
  });

  it("gets a line for each field that is wrong", async () => {
    const ran = await raftctl(
      ["local", "up", "-f", "-"],
      "kind: Pod\nspec: { replicas: 10, raft: 1 }",
    );

    expect(ran.notes.trimEnd().split("\n")).toEqual([
      expect.stringMatching(/: apiVersion must be/),
      expect.stringMatching(/: kind must be RaftCluster, found "Pod"/),
      expect.stringMatching(/: metadata must be an object/),
      expect.stringMatching(/: spec.raft must be an object, found 1/),
      expect.stringMatching(/: spec.replicas must be from 1 to 9/),
    ]);
  });
});

describe("help", () => {
  it.each([[[]], [["--help"]], [["help"]]])("%j shows every command", async (args) => {
    const ran = await raftctl(args);

    expect(ran.code).toBe(0);
    for (const name of COMMANDS.map((command) => command.name)) {
      expect(ran.out).toContain(`\n  ${name}  `);
    }
  });

  it.each(COMMANDS.map((command) => command.name))("of %s shows its options", async (name) => {
    const ran = await raftctl([...name.split(" "), "--help"]);

    expect([ran.code, ran.notes]).toEqual([0, ""]);
    expect(ran.out).toMatch(new RegExp(`^Usage: raftctl ${name} `, "m"));
  });

  it("calls the program by the name that the person typed", async () => {
    const ran = await raftctl(["put", "-h"], "", undefined, { invocation: "kubectl raft" });

    expect(ran.out).toContain("Usage: kubectl raft kv put KEY");
    expect(ran.out).toContain("\n  kubectl raft kv put greeting hello\n");
  });

  it("prints the version", async () => {
    expect((await raftctl(["--version"])).out).toMatch(/^\d+\.\d+\.\d+\n$/);
    expect((await raftctl(["version", "-o", "json"])).out).toMatch(/^\{"version":"[\d.]+"\}\n$/);
  });
});

describe("--user that was meant as etcdctl's login", () => {
  it.each([
    ["get a", "to log in as with etcdctl, use --login USER:PASSWORD instead"],
    ["status", "status needs no login, so leave it out"],
  ])("is explained for %s, without repeating the password", async (line, advice) => {
    const kubeconfig = join(await makeRoot(), "kubeconfig");
    await writeFile(
      kubeconfig,
      "{clusters: [{name: a, cluster: {server: 'https://127.0.0.1:1'}}], contexts: [{name: a, context: {cluster: a}}], current-context: a}",
    );

    const ran = await raftctl([
      ...line.split(" "),
      "--user=ann:secret",
      "--kubeconfig",
      kubeconfig,
    ]);

    expect(ran.code).toBe(78);
    expect(ran.notes).toContain('the kubeconfig has no user "ann:..."');
    expect(ran.notes).toContain(advice);
    expect(ran.notes).not.toContain("secret");
  });
});

describe("local delete --data", () => {
  it("deletes nothing without a confirmation", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");

    const ran = await raftctl(["local", "delete", "one", "--data"], "", root);

    expect([ran.code, ran.notes]).toEqual([64, expect.stringContaining("--yes to confirm")]);
    expect((await raftctl(["local", "get", "one"], "", root)).code).toBe(0);
  });

  it("deletes the data that an earlier deletion has kept, and no other cluster", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");
    await addCluster(root, "two");
    await new LocalVolumes({ folder: join(root, "default/one/volumes") }).ensure(0);
    const kept = await raftctl(["local", "delete", "--cluster", "one"], "", root);

    const ran = await raftctl(["local", "delete", "one", "--data", "-y", "-ojson"], "", root);

    expect(kept.out).toContain("raftctl local delete one --data removes them");
    expect(JSON.parse(ran.out)).toEqual({
      namespace: "default",
      name: "one",
      complete: true,
      dataKept: false,
    });
    expect(await readdir(join(root, "default"))).toEqual(["two"]);
  });

  it("empties the target of a folder that is a symbolic link", async () => {
    const [root, disk] = [await makeRoot(), await makeRoot()];
    await mkdir(join(root, "default"));
    await symlink(disk, join(root, "default/one"));
    await addCluster(root, "one");

    const ran = await raftctl(["local", "delete", "one", "--data", "-y"], "", root);

    expect([ran.code, await readdir(disk), await readdir(join(root, "default"))]).toEqual([
      0,
      [],
      [],
    ]);
  });

  it("leaves a folder alone that has never been a cluster", async () => {
    const root = await makeRoot();
    await mkdir(join(root, "default/photos/summer"), { recursive: true });

    const ran = await raftctl(["local", "delete", "photos", "--data", "-y"], "", root);

    expect([ran.code, ran.notes]).toEqual([1, expect.stringContaining("no local cluster photos")]);
    expect(await readdir(join(root, "default/photos"))).toEqual(["summer"]);
  });
});

describe("local logs", () => {
  const line = (second: number, msg: string, fields = {}): string =>
    `${JSON.stringify({ level: "info", time: `2026-03-10T10:00:0${second}.500Z`, pid: 7, msg, ...fields })}\n`;

  async function withLogs(): Promise<string> {
    const root = await makeRoot();
    await addCluster(root, "one");
    const logs = join(root, "default/one/logs");
    await mkdir(logs);
    await writeFile(
      join(logs, "one-0.log"),
      `${line(1, "a")}a stack trace\n${line(4, "d\u001b[2J")}{"unfini`,
    );
    await writeFile(join(logs, "one-1.log"), line(2, "b", { peer: 1 }));
    await writeFile(join(logs, "raftctl.log"), "2026-03-10T10:00:03Z ! Exited: c\n");
    return root;
  }

  it("sorts the complete lines of all processes by time, and escapes control characters", async () => {
    const ran = await raftctl(["local", "logs"], "", await withLogs());

    expect(ran.out.split("\n")).toEqual([
      "2026-03-10T10:00:01.500Z one-0 INFO  a",
      "2026-03-10T10:00:01.500Z one-0 INFO  a stack trace",
      "2026-03-10T10:00:02.500Z one-1 INFO  b peer=1",
      "2026-03-10T10:00:03.000Z raftctl WARN  Exited: c",
      "2026-03-10T10:00:04.500Z one-0 INFO  d\\u001b[2J",
      "",
    ]);
  });

  it.each([
    ["--tail 2", ["raftctl", "one-0"]],
    ["--tail 0", []],
    ["--member one-1", ["one-1"]],
    ["one-1", ["one-1"]],
  ])("selects lines with %s", async (options, sources) => {
    const args = ["local", "logs", "--json", ...options.split(" ")];

    const { out } = await raftctl(args, "", await withLogs());

    expect([...out.matchAll(/"source":"(.*?)"/g)].map(([, source]) => source)).toEqual(sources);
  });

  it("names the members that have a log", async () => {
    const ran = await raftctl(["local", "logs", "--member", "../x"], "", await withLogs());

    expect([ran.code, ran.notes]).toEqual([1, expect.stringContaining("choose from one-0, one-1")]);
  });
});

describe("completion", () => {
  it.each([
    ["st", "status :4"],
    ["local s", "scale stop :4"],
    ["help kv w", "watch :4"],
    ["wa", "watch :4"],
    ["-n default get a --pre", "--prefix :4"],
    ["get -- --pre", ":4"],
    ["status ", "one two :4"],
    ["status one ", ":4"],
    ['status --dir "$RAFTCTL_DIR" o', "one :4"],
    ["status -n other ", ":4"],
    ["--cluster t", "two :4"],
    ["get a --cluster=o", "one :4"],
    ["get a -o ", "json :4"],
    ["get a --cacert ", ":0"],
    ["snapshot restore --to-revision 5 ", ":0"],
    ["snapshot restore file t", "two :4"],
    ["rotate admin-token u", "users-ca :4"],
    ["bogus ", ":4"],
  ])("of %j offers %j", async (line, offered) => {
    const root = await makeRoot();
    await addCluster(root, "one");
    await addCluster(root, "two");

    const { out } = await raftctl(["__complete", ...line.split(" ")], "", root);

    expect(out.replaceAll(/\t.*/g, "").trim().split("\n")).toEqual(offered.split(" "));
  });
});

describe("a snapshot's export", () => {
  it("replaces no file", async () => {
    const root = await makeRoot();
    const [snapshot, other] = [join(root, "snapshot"), join(root, "other")];
    await writeFile(snapshot, "the only backup");

    const { code, notes } = await raftctl(["snapshot", "export", other, snapshot]);

    expect(code).toBe(78);
    expect(notes).toContain(`${snapshot} already exists`);
    expect(await readFile(snapshot, "utf8")).toBe("the only backup");
  });
});

describe("local clusters", () => {
  it("are none, which is no failure", async () => {
    expect(await raftctl(["local", "get"])).toMatchObject({ code: 0, out: "" });
    expect(await raftctl(["local", "get", "--json"])).toMatchObject({ code: 0, out: "[]\n" });
  });

  it("must be chosen where there are several", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");
    await addCluster(root, "two");

    const several = await raftctl(["kv", "get", "a"], "", root);
    expect(several).toMatchObject({ code: 64 });
    expect(several.notes).toMatch(/several local clusters \(one, two\): choose one with --cluster/);

    const missing = await raftctl(["kv", "get", "a", "--cluster", "three"], "", root);
    expect(missing.notes).toMatch(/no local cluster "three" .*: choose from one, two$/m);

    const chosen = await raftctl(["kv", "get", "a", "--cluster", "two"], "", root);
    expect(chosen).toMatchObject({ code: 69 });
    expect(chosen.notes).toMatch(/local cluster two is not running/);
  });

  it("that nobody runs are shown as stopped", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");

    const shown = await raftctl(["local", "get"], "", root);
    expect(shown.out).toMatch(/^NAME +READY .*\none +False +3 +0 +- +False +Stopped +nobody$/m);
    const json = await raftctl(["local", "get", "one", "--json"], "", root);
    expect(JSON.parse(json.out)).toMatchObject({
      metadata: { name: "one" },
      runBy: null,
      unsupervisedPids: [],
    });
  });

  it.each([
    [
      "0",
      /spec.replicas cannot be 0: raftctl local stop one stops every member and keeps the data/,
    ],
    ["10", /spec.replicas must be from 1 to 9, [^\n]*found 10/],
    ["x", /spec.replicas must be [^\n]*found "x"/],
  ])("are not scaled to %s", async (replicas, sentence) => {
    const root = await makeRoot();
    await addCluster(root, "one");

    const ran = await raftctl(["local", "scale", "one", "--replicas", replicas], "", root);

    expect([ran.code, ran.notes]).toEqual([64, expect.stringMatching(sentence)]);
  });

  it("that nobody runs are not scaled, and the way on is told", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");

    const ran = await raftctl(["local", "scale", "one", "--replicas", "5"], "", root);

    expect(ran).toMatchObject({ code: 69, out: "" });
    expect(ran.notes).toMatch(
      /one is not running: start it with raftctl local up one, then scale it/,
    );
  });

  it("with a damaged state file are told, with what to do", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");
    await writeFile(join(root, "default", "one", "state.json"), "{");

    const ran = await raftctl(["local", "get"], "", root);

    expect(ran.code).toBe(78);
    expect(ran.notes).toMatch(/state.json is not JSON: put back a copy of it/);
  });

  it("that were never run are deleted at once", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");

    expect(await raftctl(["local", "delete", "one"], "", root)).toMatchObject({ code: 0 });
    expect((await raftctl(["local", "get"], "", root)).out).toBe("");
  });
});

describe("a cluster whose program was killed", () => {
  const up = "raftctl local up one";

  async function orphanedCluster(): Promise<string> {
    const root = await makeRoot();
    await addCluster(root, "one");
    const node = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"]);
    onTestFinished(() => {
      node.kill("SIGKILL");
    });
    await changePods(root, identify(node.pid ?? 0));
    return root;
  }

  it("is shown as unsupervised, with its process and the way on", async () => {
    const shown = await raftctl(["local", "get"], "", await orphanedCluster());

    expect(shown.out).toMatch(/one .* Unsupervised +nobody \(node process \d+\) +127.0.0.1:1\n$/);
    expect(shown.notes).toMatch(
      new RegExp(`^one: its nodes run unsupervised \\(process \\d+\\): ${up} takes them over\n$`),
    );
  });

  it("is asked all the same, and refused only when it does not answer", async () => {
    const root = await orphanedCluster();
    const put = await raftctl(["kv", "put", "a", "1"], "", root);
    expect(put.code).toBe(69);
    expect(put.notes).toMatch(
      new RegExp(`cannot connect to 127.0.0.1:1: nothing was sent; .* with ${up}`),
    );
  });

  it("is told by status in words of the cluster, not of the transport", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");
    await changePods(root, null);

    const status = await raftctl(["status"], "", root);

    expect(status.code).toBe(69);
    expect(status.notes).toBe(
      `one-0: cannot connect to 127.0.0.1:2: connection refused; the cluster is stopped: start it with ${up}\n`,
    );
  });

  async function changePods(root: string, process: ProcessIdentity | null): Promise<void> {
    const template = { args: [], inputHash: "", hash: "" };
    await new LocalStore({ folder: join(root, "default", "one") }).change(
      (state) => ({
        ...state,
        ports: { 0: { client: 1, admin: 2, peer: 3, http: 4 } },
        pods: [{ ordinal: 0, uid: "u", template, volumeUid: "v", process, restarts: 0 }],
      }),
      SIGNAL,
    );
  }
});

describe("data that is kept", () => {
  it("is told by delete, a second delete and get, with both ways on", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");
    const folder = join(root, "default", "one");
    await new LocalVolumes({ folder: join(folder, "volumes") }).ensure(0);
    const kept = `kept in ${folder}: raftctl local up one adopts them, raftctl local delete one --data removes them`;

    const first = await raftctl(["local", "delete", "one"], "", root);
    const second = await raftctl(["local", "delete", "one"], "", root);
    const shown = await raftctl(["local", "get"], "", root);

    expect(first).toMatchObject({ code: 0, out: expect.stringContaining(kept) as string });
    expect(second).toMatchObject({ code: 1, notes: expect.stringContaining(kept) as string });
    expect(shown).toMatchObject({ code: 0, notes: expect.stringContaining(kept) as string });
  });
});

describe("a value from standard input", () => {
  const put = ["kv", "put", "a", "--endpoint", "127.0.0.1:1", "--timeout", "1"];

  it("must not be empty by accident", async () => {
    const ran = await raftctl(put);

    expect(ran.code).toBe(64);
    expect(ran.notes).toMatch(/nothing was stored; give '' to store an empty value/);
    expect((await raftctl([...put.slice(0, 3), "", ...put.slice(3)])).code).toBe(69);
  });

  it("is asked for on a terminal, and Ctrl-C ends the wait", async () => {
    const stop = new AbortController();
    const ran = await raftctl(put, "", undefined, {
      signal: stop.signal,
      inputIsTerminal: true,
      readInput: (signal) => {
        setImmediate(() => stop.abort(new Error("Ctrl-C")));
        return readAll(new PassThrough(), signal);
      },
    });

    expect(ran).toEqual({
      code: 130,
      out: "",
      notes:
        "reading the value from standard input: Ctrl-D stores it, Ctrl-C cancels\nraftctl: stopped: nothing was stored\n",
    });
  });

  it("is all that comes before the end", async () => {
    const stream = new PassThrough();
    stream.write("a");
    stream.end("b");

    expect(Buffer.from(await readAll(stream, SIGNAL)).toString()).toBe("ab");
  });
});

describe("a hint", () => {
  it.each([
    ["/usr/bin/raftctl", "raftctl"],
    ["/opt/raft/raftctl", "/opt/raft/raftctl"],
    ["/work/node_modules/.bin/raftctl", "npx raftctl"],
    ["/home/me/.npm/_npx/1a2b/node_modules/.bin/raftctl", "npx -p raftcluster raftctl"],
    ["/usr/bin/kubectl-raft", "kubectl raft"],
    ["/work/dist/cli/raftctl.js", "node dist/cli/raftctl.js"],
    ["/elsewhere/dist/cli/raftctl.js", "node /elsewhere/dist/cli/raftctl.js"],
    ["/work/my dist/raftctl.js", "node 'my dist/raftctl.js'"],
    ["/work/src/cli/raftctl.ts", "node --import tsx src/cli/raftctl.ts"],
  ])("of the program %s names it as %s", (script, invocation) => {
    const searchPath = "/bin:/usr/bin:/work/node_modules/.bin";
    expect(invocationOf(script, { workingFolder: "/work", searchPath })).toBe(invocation);
  });

  it("can be typed as it stands, with the folder that was given", async () => {
    const root = await makeRoot();
    await addCluster(root, "one");

    const ran = await raftctl(["kv", "get", "a", "--dir", root], "", undefined, {
      invocation: "node dist/cli/raftctl.js",
    });

    expect(ran.notes).toBe(
      `raftctl: local cluster one is not running: start it with node dist/cli/raftctl.js local up one --dir ${root}\n`,
    );
  });

  it.each([
    ["False", "True", 1, "serving with 1 of 3 members"],
    ["True", "True", 3, "ready"],
    ["False", "True", 3, null],
    ["False", "False", 1, null],
  ] as const)(
    "where Ready is %s and Available %s with %i members is %s",
    async (ready, available, voters, sentence) => {
      const root = await makeRoot();
      await addCluster(root, "one");
      const { resource } = await new LocalStore({ folder: join(root, "default", "one") }).read();
      const conditions = Object.entries({ Ready: ready, Available: available }).map(
        ([type, status]) => ({ type, status }),
      );
      const cluster = {
        ...resource,
        spec: { ...resource?.spec, replicas: 3 },
        status: { quorum: { voters }, conditions },
      } as unknown as RaftCluster;

      expect(servingSentence(cluster)).toBe(sentence);
    },
  );
});

describe("small things", () => {
  it.each([
    ["a", "a", "b"],
    ["a\xff", "a\xff", "b"],
    ["", "\0", "\0"],
    ["\xff", "\xff", "\0"],
  ])("the prefix %j is the range from %j to %j", (prefix, key, rangeEnd) => {
    const bytes = (text: string) => Buffer.from(text, "latin1");
    const range = prefixRange(bytes(prefix));

    expect([Buffer.from(range.key), Buffer.from(range.rangeEnd)]).toEqual([
      bytes(key),
      bytes(rangeEnd),
    ]);
  });

  it("a node does not see options that were meant for another program", () => {
    expect(
      nodeEnvironment({ PATH: "/bin", RAFT_CRASH_AT: "x", RAFTCTL_DIR: "d", NONE: undefined }),
    ).toEqual({
      PATH: "/bin",
      RAFTCTL_DIR: "d",
    });
  });

  it("a table has columns as wide as they need to be", () => {
    expect(
      table([
        ["A", "B"],
        ["longer", ""],
        ["x", "y"],
      ]),
    ).toEqual(["A        B", "longer", "x        y"]);
  });
});
