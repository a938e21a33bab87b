import { readdirSync, readFileSync, statSync } from "node:fs";
import { posix as path } from "node:path";
import { describe, expect, it } from "vitest";
import {
  FULL_ONLY,
  QUICK,
  REPLACING_MODULES,
  selectTests,
  SLOW,
} from "../support/test-selection.ts";

/**
 * For each module, what it may import from other modules. This table is the architecture
 * (docs/architecture.md).
 */
const allowed: Readonly<Record<string, readonly string[]>> = {
  utils: [],
  gen: [],
  model: ["utils/json.ts"],
  fairness: ["utils"],
  raft: ["utils/assert.ts"],
  storage: ["raft", "model", "utils"],
  "state-machine": ["raft", "model", "utils"],
  tls: ["fairness", "gen", "utils"],
  grpc: ["fairness", "tls", "model", "utils"],
  transport: ["raft", "grpc", "gen", "tls", "model", "utils"],
  core: ["raft", "storage", "state-machine", "transport", "model", "utils"],
  messaging: ["core", "raft", "storage", "transport", "model", "utils"],
  "node.ts": ["messaging", "core", "raft", "storage", "transport", "model", "utils"],
  client: ["api/status.ts", "state-machine/definition", "grpc", "gen", "tls", "utils"],
  define: ["state-machine/definition", "state-machine/rows"],
  testing: ["client", "state-machine", "model", "utils"],
  "index.ts": [
    "process/member",
    "process/process-outcome.ts",
    "client",
    "node.ts",
    "core",
    "raft",
    "storage",
    "state-machine",
    "transport",
    "model",
    "utils",
  ],
  api: [
    "fairness",
    "node.ts",
    "core",
    "raft",
    "storage",
    "state-machine",
    "transport",
    "grpc",
    "tls",
    "gen",
    "model",
    "utils",
  ],
  process: [
    "fairness",
    "client",
    "api",
    "node.ts",
    "core",
    "raft",
    "storage",
    "state-machine",
    "transport",
    "grpc",
    "tls",
    "model",
    "utils",
  ],
  "snapshot-files": [
    "process/identity/restored-machine.ts",
    "process/identity/unfinished-restore.ts",
    "process/process-outcome.ts",
    "process/version.ts",
    "api",
    "core",
    "storage",
    "state-machine",
    "model",
    "utils",
  ],
  "etcd-client": [
    "api/status.ts",
    "api/keyspaces/keyspace-messages.ts",
    "state-machine/kv/auth/auth-texts.ts",
    "grpc",
    "gen",
    "tls",
    "model",
    "utils",
  ],
  backup: ["tls", "model", "utils"],
  mirror: ["snapshot-files/sorted-rows.ts", "state-machine", "model", "utils"],
  "key-restore": [
    "api/auth/named-tenant.ts",
    "api/keyspaces/keyspace-messages.ts",
    "api/tenants/restore-facts.ts",
    "mirror/entries.ts",
    "mirror/plans.ts",
    "state-machine/kv/auth/closed-keyspaces.ts",
    "etcd-client",
    "snapshot-files",
    "grpc",
    "gen",
    "model",
    "utils",
  ],
  operator: [
    "backup/bucket-providers.ts",
    "backup/encryption/key-lines.ts",
    "backup/snapshot-names.ts",
    "fairness",
    "grpc",
    "gen",
    "tls",
    "model/closure.ts",
    "model/closure-texts.ts",
    "model/format-versions.ts",
    "model/metrics-key.ts",
    "model/tenant-owner.ts",
    "model/user-ranges.ts",
    "utils",
  ],
  cli: [
    "snapshot-files",
    "process",
    "client",
    "api",
    "operator",
    "backup",
    "mirror",
    "key-restore",
    "etcd-client",
    "grpc",
    "gen",
    "tls",
    "model",
    "utils",
    "state-machine/kv/auth/auth-texts.ts",
  ],
  page: [
    "cli/raftctl/live/live-state.ts",
    "cli/raftctl/live/key-views.ts",
    "cli/raftctl/top/usage-tables.ts",
    "utils/assert.ts",
    "utils/bytes-text.ts",
  ],
};

/**
 * What the folder `adapters` of a module may import in addition. It connects the module to a real
 * cluster, and the rest of the module knows nothing of gRPC, so that it can be simulated.
 */
const allowedInAdapters: Readonly<Record<string, readonly string[]>> = {
  backup: ["etcd-client", "snapshot-files", "process/process-outcome.ts", "grpc", "gen"],
  mirror: [
    "etcd-client",
    "api/auth/named-tenant.ts",
    "api/keyspaces/keyspace-messages.ts",
    "grpc",
    "gen",
  ],
};

/**
 * The same for the folders of the operator. Its programs, the files beside the folders, may import
 * everything, and no folder imports them.
 */
const allowedInOperator: Readonly<Record<string, readonly string[]>> = {
  crd: [],
  "kube-runtime": ["crd"],
  "cluster-certificates": ["crd"],
  admin: ["crd"],
  facts: ["cluster-certificates", "admin", "crd"],
  rotation: ["facts", "cluster-certificates", "admin", "crd"],
  members: ["facts", "admin", "crd"],
  verdicts: ["members", "facts", "admin", "crd"],
  plan: ["verdicts", "members", "facts", "admin", "crd"],
  reconcile: [
    "rotation",
    "plan",
    "verdicts",
    "members",
    "cluster-certificates",
    "facts",
    "admin",
    "crd",
  ],
  users: ["kube-runtime", "members", "facts", "cluster-certificates", "admin", "crd"],
  "kubernetes-host": [
    "users",
    "rotation",
    "kube-runtime",
    "cluster-certificates",
    "facts",
    "admin",
    "crd",
  ],
  "local-host": ["users", "rotation", "cluster-certificates", "facts", "crd"],
  "raftctl-pods": ["kubernetes-host", "kube-runtime", "crd"],
  mirrors: ["raftctl-pods", "kubernetes-host", "kube-runtime", "crd"],
  backup: ["raftctl-pods", "kubernetes-host", "kube-runtime", "facts", "crd"],
};

const LINES_MAX = 700;
const COMMENT_LINE = /^\s*(\/\/|\/\*\*?( |$)|\*( |\/|$))/;
const COLUMNS_MAX = 100;
/** Unlike `poll`, these count the time of a stall, and go on after a member has exited. */
const WAIT_OF_VITEST = /\bexpect\s*\.poll\b|\bvi\s*\.wait(?:For|Until)\b/;
/** Time, randomness, I/O, other iterations of the event loop, and what only Node.js has. */
const builtinInRaft =
  /\b(Date|Intl|setTimeout|setInterval|setImmediate|queueMicrotask|Promise|process|performance|console|crypto|fetch|globalThis|Buffer|WeakRef|FinalizationRegistry|Atomics|require)\b|Math\.random|import\.meta|\.then\(|\basync\b|\bawait\b/;

const files = readdirSync("src", { recursive: true, encoding: "utf8" })
  .filter((file) => /\.tsx?$/.test(file) && !file.startsWith("gen/"))
  .sort();

/** Those with folders of their own. */
const folders = [...new Set(files.map((file) => path.dirname(path.dirname(file))))].filter(
  (folder) => folder !== ".",
);

/** Statements only, so that a sentence in a template string that says "from" is none. */
function importsOf(source: string): readonly string[] {
  const patterns = [
    /^\s*(?:import|export)\b[^;"`]*?\bfrom\s+"([^"]+)"/gm,
    /^\s*import\s+"([^"]+)"/gm,
    /\bimport\(\s*"([^"]+)"/g,
  ];
  return patterns.flatMap((pattern) =>
    [...source.matchAll(pattern)].map(([, specifier]) => specifier ?? ""),
  );
}

const sources = new Map(files.map((file) => [file, readFileSync(path.join("src", file), "utf8")]));

function sourceOf(file: string): string {
  return sources.get(file) ?? readFileSync(path.join("src", file), "utf8");
}

/** The files that a source file imports, below `src`. */
function targetsOf(file: string): readonly string[] {
  return importsOf(sourceOf(file))
    .filter((specifier) => specifier.startsWith("."))
    .map((specifier) => path.normalize(path.join(path.dirname(file), specifier)));
}

/** For each part of a folder, a file or a folder of its own, the other parts that it imports. */
function importsWithin(folder: string): ReadonlyMap<string, ReadonlySet<string>> {
  const partOf = (file: string): string | null =>
    file.startsWith(`${folder}/`) ? (file.slice(folder.length + 1).split("/")[0] ?? null) : null;
  const imports = new Map<string, Set<string>>();
  for (const file of files) {
    const part = partOf(file);
    if (part !== null) {
      const others = imports.get(part) ?? new Set();
      imports.set(part, others);
      for (const other of targetsOf(file).map(partOf)) {
        if (other !== null && other !== part) {
          others.add(other);
        }
      }
    }
  }
  return imports;
}

/** Returns one cycle of imports, with its first part repeated at the end; null if there is none. */
function findCycle(imports: ReadonlyMap<string, Iterable<string>>): string | null {
  const visited = new Set<string>();
  const search = (parts: Iterable<string>, trail: readonly string[]): string | null => {
    for (const part of parts) {
      if (trail.includes(part)) {
        return [...trail.slice(trail.indexOf(part)), part].join(" -> ");
      }
      if (!visited.has(part)) {
        visited.add(part);
        const cycle = search(imports.get(part) ?? [], [...trail, part]);
        if (cycle !== null) {
          return cycle;
        }
      }
    }
    return null;
  };
  return search(imports.keys(), []);
}

/** Comments may name what code may not use. */
function withoutComments(source: string): string {
  return source.replaceAll(/\/\*[\s\S]*?\*\//g, "").replaceAll(/(^|\s)\/\/[^\n]*/g, "$1");
}

/** Returns `file: text` for each of the source files whose code matches the pattern. */
function findInCode(pattern: RegExp, among: readonly string[] = files): readonly string[] {
  return among.flatMap((file) => {
    const found = pattern.exec(withoutComments(sourceOf(file)));
    return found === null ? [] : [`${file}: ${found[0].trim()}`];
  });
}

describe("the sources", () => {
  it("has found the sources", () => {
    expect(files.length).toBeGreaterThan(50);
  });

  it("has no module that the table does not know", () => {
    const modules = readdirSync("src").filter((name) =>
      statSync(path.join("src", name)).isDirectory(),
    );

    expect(modules.filter((name) => name !== "proto" && !(name in allowed))).toEqual([]);
  });

  it("imports only what each module may import", () => {
    const forbidden = files.flatMap((file) => {
      const [home = "", folder] = file.split("/");
      const further = folder === "adapters" ? allowedInAdapters[home] : [];
      const rules = [home, ...(allowed[home] ?? []), ...(further ?? [])];
      return targetsOf(file)
        .filter((target) => !rules.some((rule) => target === rule || target.startsWith(`${rule}/`)))
        .map((target) => `${file} -> ${target}`);
    });

    expect(forbidden).toEqual([]);
  });

  it("uses gRPC only in the adapters of a module that has adapters", () => {
    const forbidden = Object.keys(allowedInAdapters).flatMap((home) => {
      const adapters = `${home}/adapters/`;
      return files
        .filter((file) => file.startsWith(`${home}/`) && !file.startsWith(adapters))
        .flatMap((file) =>
          [...targetsOf(file), ...importsOf(sourceOf(file))]
            .filter((target) => target.startsWith(adapters) || target.startsWith("@grpc/"))
            .map((target) => `${file} -> ${target}`),
        );
    });

    expect(forbidden).toEqual([]);
  });

  it("imports only what each folder of the operator may import", () => {
    const forbidden = files
      .filter((file) => file.startsWith("operator/") && file.split("/").length > 2)
      .flatMap((file) => {
        const [, home = ""] = file.split("/");
        const rules = allowedInOperator[home];
        if (rules === undefined) {
          return [`${file} is in a folder that the table does not know`];
        }
        return targetsOf(file)
          .filter((target) => target.startsWith("operator/"))
          .filter((target) => ![home, ...rules].includes(target.split("/")[1] ?? ""))
          .map((target) => `${file} -> ${target}`);
      });

    expect(forbidden).toEqual([]);
  });

  it("has no cycle of imports between files, not even of types", () => {
    expect(findCycle(new Map(files.map((file) => [file, targetsOf(file)])))).toBeNull();
  });

  // Two folders can import each other through different files, which form no cycle themselves.
  it("has no cycle of imports between the parts of a folder", () => {
    const cycles = folders.flatMap((folder) => {
      const cycle = findCycle(importsWithin(folder));
      return cycle === null ? [] : [`${folder}: ${cycle}`];
    });

    expect(cycles).toEqual([]);
  });

  it("names the parts of a cycle of imports, and no others", () => {
    const imports = new Map([
      ["machine.ts", ["bytes.ts", "rows"]],
      ["rows", ["bytes.ts", "commands"]],
      ["commands", ["reading"]],
      ["reading", ["rows"]],
    ]);

    expect(findCycle(imports)).toBe("rows -> commands -> reading -> rows");
  });

  it("keeps raft/ pure and synchronous", () => {
    const pure = files.filter((file) => file.startsWith("raft/"));
    const packages = pure.flatMap((file) =>
      importsOf(sourceOf(file))
        .filter((specifier) => !specifier.startsWith("."))
        .map((specifier) => `${file} -> ${specifier}`),
    );

    expect(pure).not.toEqual([]);
    expect([...packages, ...findInCode(builtinInRaft, pure)]).toEqual([]);
  });

  it("keeps what raft/ imports as pure as raft/", () => {
    const source = readFileSync("src/utils/assert.ts", "utf8");

    expect(importsOf(source)).toEqual([]);
    expect(builtinInRaft.exec(withoutComments(source))?.[0]).toBeUndefined();
  });

  it("has only file names in kebab-case", () => {
    const kebabCase = /^[a-z0-9]+(-[a-z0-9]+)*\.tsx?$/;

    expect(files.filter((file) => !kebabCase.test(path.basename(file)))).toEqual([]);
  });

  it(`has no file with more than ${LINES_MAX} lines besides comments`, () => {
    const long = files.flatMap((file) => {
      const { length } = sourceOf(file)
        .split("\n")
        .filter((line) => !COMMENT_LINE.test(line));
      return length > LINES_MAX ? [`${file}: ${length} lines`] : [];
    });

    expect(long).toEqual([]);
  });

  it("lists the tests that replace modules, which need modules of their own", () => {
    const replacing = readdirSync("test", { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".test.ts"))
      .map((file) => path.join("test", file))
      .filter((file) => /^vi\.mock\(/m.test(readFileSync(file, "utf8")));

    expect(replacing.toSorted()).toEqual(REPLACING_MODULES);
  });

  it("gives suites a folder for local clusters only together with free ports", () => {
    const setting = readdirSync("test", { recursive: true, encoding: "utf8" })
      .filter((file) => /^(?:bench|suites|support)\/.*\.ts$/.test(file))
      .filter((file) => readFileSync(path.join("test", file), "utf8").includes("RAFTCTL_DIR"));

    expect(setting).toEqual(["support/local-environment.ts"]);
  });

  it("has no test that waits with Vitest's functions instead of poll or eventually", () => {
    const waiting = readdirSync("test", { recursive: true, encoding: "utf8" })
      .filter((file) => /\.tsx?$/.test(file))
      .map((file) => path.join("test", file))
      .filter((file) => WAIT_OF_VITEST.test(withoutComments(readFileSync(file, "utf8"))));

    expect(waiting).toEqual([]);
  });

  it("keeps tests of every module in npm test", () => {
    const tests = selectTests(undefined);
    const tested = selectTests("quick").map((file) => file.split("/")[2]);
    // The first is generated, and the second only exports parts of other modules.
    const modules = Object.keys(allowed).filter((name) => name !== "gen" && name !== "index.ts");

    expect(modules.filter((name) => !tested.includes(path.basename(name, ".ts")))).toEqual([]);
    const listed = [...QUICK, ...SLOW, ...FULL_ONLY];
    expect(listed.filter((start) => !tests.some((file) => file.startsWith(start)))).toEqual([]);
  });

  it("has no line of a comment beyond 100 columns", () => {
    const long = ["src", "test", "docs", "samples"].flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: "utf8" })
        .filter((file) => /\.tsx?$/.test(file) && !path.join(folder, file).startsWith("src/gen/"))
        .flatMap((file) =>
          readFileSync(path.join(folder, file), "utf8")
            .split("\n")
            .flatMap((line, at) =>
              line.length > COLUMNS_MAX && /^\s*(?:\/\/|\/?\*)(?! oxlint-disable)/.test(line)
                ? [`${folder}/${file}:${at + 1}`]
                : [],
            ),
        ),
    );

    expect(long).toEqual([]);
  });

  it("defines metrics only in files that are named after them", () => {
    const defining = files.filter((file) =>
      /\bnew (?:Tallied)?(?:Counter|Gauge|Histogram|Summary|MetricSet)\b/.test(
        withoutComments(sourceOf(file)),
      ),
    );

    expect(defining).toContain("core/node-metrics.ts");
    expect(defining.filter((file) => !file.endsWith("-metrics.ts"))).toEqual([
      "utils/metric-set.ts",
    ]);
  });

  it("has no vague names, such as handleX, XManager, XHelper or XImpl", () => {
    // `fieldManager` is a word of the Kubernetes API.
    const vague = /\b(?:handle[A-Z]\w*|(?!fieldManager\b)\w+(?:Manager|Helper|Impl))\b/;

    expect(findInCode(vague)).toEqual([]);
  });

  it("names everything that it exports again", () => {
    expect(findInCode(/^\s*export \* from/m)).toEqual([]);
  });

  // On Node.js 20, a garbage collection can cancel the timer of such a signal.
  it("uses CallDeadline instead of AbortSignal.timeout", () => {
    expect(findInCode(/\bAbortSignal\s*\.timeout\b/)).toEqual([]);
  });

  it("has no enum", () => {
    expect(findInCode(/^\s*(?:export )?(?:const )?enum /m)).toEqual([]);
  });

  it("has no empty catch block", () => {
    expect(findInCode(/catch(?: \(\w+\))? \{\s*\}/)).toEqual([]);
  });
});
