import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { CliError } from "../../../../../src/cli/raftctl/shell/cli-error.ts";
import { readManifest } from "../../../../../src/cli/raftctl/local/manifest-file.ts";
import type { ManifestFile } from "../../../../../src/cli/raftctl/local/manifest-file.ts";
import { MANIFEST_TEXTS } from "../../../../suites/e2e/manifest-files.ts";
import { HostError } from "../../../../../src/operator/crd/host-error.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";

const HEAD = "apiVersion: raft.crabmq.io/v1alpha1\nkind: RaftCluster\n";
const CLUSTER = `${HEAD}metadata: {name: demo}\n`;

interface Outcome {
  readonly manifest: ManifestFile | null;
  readonly problem: string;
  readonly exitCode: number;
  readonly notes: readonly string[];
}

async function read(text: string, cluster?: string): Promise<Outcome> {
  const notes: string[] = [];
  const terminal = {
    note: (line: string) => notes.push(line),
    readInput: () => Promise.resolve(Buffer.from(text)),
    inputIsTerminal: false,
  };
  try {
    const signal = new AbortController().signal;
    const manifest = await readManifest("-", { terminal, signal, cluster });
    return { manifest, problem: "", exitCode: 0, notes };
  } catch (error) {
    if (error instanceof CliError) {
      const problem = error.message.replaceAll("standard input:", "");
      return { manifest: null, problem, exitCode: error.exitCode, notes };
    }
    throw error;
  }
}

async function problemOfFile(path: string): Promise<string> {
  const terminal = { note: () => undefined, readInput: () => never(), inputIsTerminal: false };
  const signal = new AbortController().signal;
  return readManifest(path, { terminal, signal }).then(
    () => "none",
    (error: unknown) => (error instanceof CliError ? error.message : never()),
  );
}

function never(): never {
  throw new Error("not expected");
}

/** The end-to-end tests ask `kubectl` too. */
describe("a file as people write it", () => {
  it.each(MANIFEST_TEXTS.map(({ what, verdict, text }) => [what, verdict, text] as const))(
    "%s is %s",
    async (_what, verdict, text) => {
      const { manifest, problem } = await read(text);

      expect(problem).toMatch(verdict === "accepted" ? /^$/ : /^\d+: .{20,}$/);
      expect(manifest === null).toBe(verdict === "refused");
    },
  );
});

describe("a field that is wrong is told with its line", () => {
  it.each([
    ["spec:\n  raft:\n    tickMs: 0", /^6: spec\.raft\.tickMs must be /],
    ["spec:\n  replicas 3", /^5: spec must be .* "replicas 3": did you mean replicas: 3\?$/],
    ["spec: nothing", /^4: spec must be an object, found "nothing"$/],
    ["spec:\n  replicas: 3\n  wrong: 1", /^6: spec\.wrong is an unknown field/],
    ["spec:\n  podTemplate:\n    metadata:\n      labels: {a.b/c: 'x y'}", /^7: \S+a\.b\/c must /],
    [
      "spec:\n  podTemplate:\n    spec:\n      tolerations:\n      - key: a\n      - key: 1",
      /^9: \S+\[1\]\.key must /,
    ],
    ["spec:\n  podTemplate:\n    spec:\n      tolerations:\n      - 1\n", /^8: \S+\[0\] must /],
  ])("%j", async (spec, problem) => {
    expect(await read(CLUSTER + spec)).toMatchObject({
      problem: expect.stringMatching(problem) as string,
      exitCode: 78,
    });
  });

  it("one that is missing at the mapping around it, in the document that is meant", async () => {
    const { problem } = await read(
      `kind: Namespace\n---\n${HEAD}metadata:\n  labels: {}\nspec: {}`,
    );

    expect(problem).toMatch(/^5: metadata\.name must /);
  });
});

describe("a value whose kind is another than it looks is told with its quotes", () => {
  it.each([
    [
      "metadata: {name: demo, labels: {a: yes}}\nspec: {}",
      /found true: write it in quotes, "yes"$/,
    ],
    [
      "metadata: {name: demo}\nspec: {storage: {storageClassName: 123}}",
      /found 123: write it in quotes, "123"$/,
    ],
    ["metadata: {name: demo}\nspec: {replicas: '3'}", /found "3": leave the quotes out, 3$/],
    ["metadata: {name: demo}\nspec: {logLevel: no}", /must be one of debug, .*, found false$/],
    ["metadata: {name: demo}\nspec:\n\u00A0 replicas: 3", /^5: .* unknown .*no-break space/],
    ["metadata: {name: demo}\nspec: {replicas: 30}", /found 30$/],
  ])("%j", async (rest, problem) => {
    expect((await read(HEAD + rest)).problem).toMatch(problem);
  });
});

describe("of several resources", () => {
  const two = `${CLUSTER}spec: {}\n---\n${CLUSTER.replace("demo", "other")}spec: {replicas: 5}\n`;

  it("the RaftCluster is taken, and the others are named", async () => {
    const text = `apiVersion: v1\nkind: Namespace\nmetadata: {name: store}\n---\n${CLUSTER}spec: {}\n---\n`;

    const { manifest, notes } = await read(text);

    expect(manifest?.metadata.name).toBe("demo");
    expect(notes).toEqual([
      "standard input: only the RaftCluster and its RaftUsers are run here, not Namespace store (line 1)",
    ]);
  });

  it("a RaftMirror is not run, and a note names the command that does its work", async () => {
    const mirror =
      "apiVersion: raft.crabmq.io/v1alpha1\nkind: RaftMirror\nmetadata: {name: move}\n";

    const { notes } = await read(`${mirror}---\n${CLUSTER}spec: {}\n`);

    expect(notes).toEqual([
      expect.stringMatching(/RaftMirror move runs only on Kubernetes.*raftctl mirror --from/),
    ]);
    expect((await read(mirror)).problem).toContain("holds no RaftCluster, only RaftMirror move");
  });

  it("one RaftCluster must be chosen", async () => {
    expect(await read(two)).toMatchObject({
      exitCode: 64,
      problem:
        " holds 2 clusters, RaftCluster demo (line 1), RaftCluster other (line 6): choose one with --cluster NAME",
    });
    expect((await read(two, "other")).manifest?.spec.replicas).toBe(5);
    expect((await read(two, "third")).problem).toMatch(/holds no RaftCluster "third", only /);
  });

  it("those of a list count, as kubectl prints them", async () => {
    const item = `${CLUSTER}spec:\n  replicas: 5\n`.replaceAll(/^/gm, "  ").replace("  ", "- ");

    expect((await read(`kind: List\nitems:\n${item}`)).manifest?.spec.replicas).toBe(5);
    expect((await read(`kind: List\nitems:\n${item.replace("5", "'5'")}`)).problem).toMatch(
      /^7: spec\.replicas .* leave the quotes out, 5$/,
    );
    expect((await read("kind: List\nitems: []")).problem).toMatch(/is empty, a RaftCluster/);
  });

  it("one without a kind is refused, as by kubectl", async () => {
    expect((await read(`${CLUSTER}spec: {}\n---\na: 1\n`)).problem).toMatch(/^6: .* has no kind/);
  });
});

it("an exported manifest is taken without what the API server wrote", async () => {
  const { manifest, problem } = await read(
    `${HEAD}metadata:
  annotations: {kubectl.kubernetes.io/last-applied-configuration: "{}"}
  creationTimestamp: "2026-01-02T03:04:05Z"
  finalizers: [raft.crabmq.io/members]
  generation: 2
  managedFields: [{manager: kubectl}]
  name: demo
  namespace: store
  resourceVersion: "815"
  uid: 1b2e
spec: {replicas: 5}
status: {phase: Ready}
`,
  );

  expect(problem).toBe("");
  expect(manifest?.metadata).toMatchObject({ name: "demo", namespace: "store" });
});

it("what an existing cluster refuses is told with file, line and cluster", async () => {
  const { manifest } = await read(`${CLUSTER}spec:\n  storage:\n    size: 1Gi`);
  const detail = { code: "INVALID", what: "spec.storage.size" } as const;
  const refused = new HostError("spec.storage.size cannot shrink", detail);
  const other = new Error("another");

  expect(() => manifest?.rethrow(refused)).toThrow(
    "standard input:6: spec.storage.size cannot shrink; the cluster demo exists: keep what it has",
  );
  expect(() => manifest?.rethrow(other)).toThrow(other);
});

it("what only clusters on Kubernetes have is refused with its line", async () => {
  const { problem } = await read(`${CLUSTER}spec:\n  tls:\n    issuerRef:\n      name: corporate`);

  expect(problem).toBe(
    "6: spec.tls.issuerRef needs cert-manager, which only runs on Kubernetes: leave it out, and the cluster creates its own certificates",
  );
});

it("a path that is no file is told with what to give", async () => {
  const folder = await createTestFolder("manifest-");
  await mkdir(join(folder, "empty"));
  await writeFile(join(folder, "cluster.yaml"), "");

  expect(await problemOfFile(folder)).toBe(
    `${folder} is a folder: name one of its files, such as -f ${join(folder, "cluster.yaml")}`,
  );
  expect(await problemOfFile(join(folder, "empty"))).toMatch(/is a folder without manifests/);
  expect(await problemOfFile(join(folder, "none"))).toBe(`no file ${join(folder, "none")}`);
  expect(await problemOfFile("https://localhost/cluster.yaml")).toBe(
    "https://localhost/cluster.yaml is an address, and -f takes a file: fetch it first, or pipe it into -f -",
  );
  expect(await problemOfFile(join(folder, "cluster.yaml"))).toMatch(/is empty, a RaftCluster/);
  expect(await problemOfFile("/dev/zero")).toMatch(/\/dev\/zero holds more than 64 MiB/);
});
