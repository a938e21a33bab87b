import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { createProjects, FULL_ONLY, SLOW } from "../../support/test-selection.ts";
import { GATE, QUICK, SHARDS, type Step, TEST_FOLDERS } from "../../ci/table.ts";
import { chooseScenarios, SCENARIO_GROUPS } from "../../suites/e2e/scenario-groups.ts";

const { scripts } = JSON.parse(readFileSync("package.json", "utf8")) as {
  readonly scripts: Readonly<Record<string, string>>;
};
const commands = Object.values(SHARDS).flatMap((steps) => steps.map(({ command }) => command));

/** Returns what the first group of the pattern matches in the commands of all shards. */
function inShards(pattern: RegExp): readonly string[] {
  return commands.flatMap((command) => pattern.exec(command)?.[1] ?? []);
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" }).map(
    (file) => `${folder}/${file}`,
  );
}

describe("the full run", () => {
  it("runs every suite", () => {
    const run = inShards(/npm run --silent ([\w:-]+)/);
    // `differential:etcd` runs the script `etcd`.
    const lines = run.flatMap((name) => {
      const line = scripts[name] ?? "";
      const called = [...line.matchAll(/npm run --silent (\S+)/g)];
      return [line, ...called.map(([, inner = ""]) => scripts[inner] ?? "")];
    });
    const suites = filesIn("test/suites").filter((file) => file.endsWith("/main.ts"));

    expect(run.filter((name) => scripts[name] === undefined)).toEqual([]);
    expect(suites.filter((file) => !lines.some((line) => line.includes(file)))).toEqual([]);
    expect(
      readdirSync("test/suites").filter((name) => !suites.includes(`test/suites/${name}/main.ts`)),
    ).toEqual([]);
  });

  it("runs every test file in exactly one shard", () => {
    const folders = Object.values(TEST_FOLDERS).flat();
    const shardsOf = (file: string): number =>
      folders.filter((folder) => file.startsWith(`test/${folder}`)).length;
    const files = filesIn("test").filter((file) => /\.test\.[cm]?[jt]sx?$/.test(file));

    expect(files.length).toBeGreaterThan(500);
    expect(files.filter((file) => shardsOf(file) !== 1 || !file.endsWith(".ts"))).toEqual([]);
  });

  it("runs every Kubernetes scenario in exactly one shard", async () => {
    const exported: unknown[] = [];
    for (const file of filesIn("test/suites/e2e/scenarios")) {
      exported.push(...Object.values((await import(resolve(file))) as object).flat());
    }
    const names = exported.flatMap((one) =>
      typeof one === "object" && one !== null && "run" in one && "name" in one
        ? [String(one.name)]
        : [],
    );
    const groups = inShards(/ e2e -- --group (\S+)$/);

    expect(groups.toSorted()).toEqual(Object.keys(SCENARIO_GROUPS).toSorted());
    expect(
      chooseScenarios({ groups, only: [] })
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual(names.toSorted());
    // One more scenario exists only with this option.
    expect(inShards(/ e2e -- (--on-raft)/)).toHaveLength(1);
  });

  it("runs every part of the mutants", () => {
    const parts = inShards(/ mutants -- --part (\S+)$/);

    expect(parts.length).toBeGreaterThan(0);
    expect(parts).toEqual(parts.map((_, at) => `${at + 1}/${parts.length}`));
  });

  it("is required for a release, and runs every night", () => {
    const workflow = (name: string): unknown =>
      parse(readFileSync(`.github/workflows/${name}.yml`, "utf8"));

    expect(workflow("release")).toMatchObject({
      jobs: { full: { uses: "./.github/workflows/full.yml" }, release: { needs: "full" } },
    });
    expect(workflow("full")).toHaveProperty("on.schedule");
  });
});

describe("the release workflow", () => {
  const text = readFileSync(".github/workflows/release.yml", "utf8");

  it("runs no action of a third party", () => {
    expect(text.match(/uses: (?!actions\/|\.\/).*/g)).toBeNull();
  });

  it("lets only a job sign that runs no code of the repository or its packages", () => {
    const { permissions, jobs } = parse(text);
    const signing = Object.values<{ readonly permissions: object }>(jobs).filter(
      (job) => "id-token" in job.permissions,
    );

    expect(permissions).toEqual({});
    expect(signing).toHaveLength(1);
    expect(JSON.stringify(signing)).not.toMatch(/checkout|npm/);
  });
});

describe("the gate", () => {
  const files = filesIn("test").filter((file) => file.endsWith(".test.ts"));

  /** Follows the commands through package.json to the files that Vitest is given. */
  function filesRunBy(steps: readonly Step[]): readonly string[] {
    return steps
      .flatMap(({ command }) => /npm (?:run --silent )?(test\S*)$/.exec(command)?.[1] ?? [])
      .flatMap((script) => /RAFT_TESTS=(\w+) vitest run$/.exec(scripts[script] ?? "")?.[1] ?? [])
      .flatMap(createProjects)
      .flatMap(({ test }) => test?.include?.filter((file) => !test.exclude?.includes(file)) ?? []);
  }

  it("runs every test file once, except those that are listed for the full run", () => {
    const run = filesRunBy(GATE.flatMap(({ lanes }) => lanes.flat()));
    const isWanted = (file: string): boolean => !FULL_ONLY.includes(file);

    expect(run.filter(isWanted).toSorted()).toEqual(files.filter(isWanted).toSorted());
  });

  it.each([
    ["for pull requests", QUICK.flatMap(({ lanes }) => lanes.flat())],
    ["on Node.js 20", SHARDS["node-20"] ?? []],
  ])("has all its fast tests run %s too", (_, steps) => {
    const run = filesRunBy(steps);
    const fast = files.filter((file) => !file.includes("/integration/") && !SLOW.includes(file));

    expect(fast.filter((file) => !run.includes(file))).toEqual([]);
    expect(run).toContain("test/integration/local/three-members.test.ts");
  });

  it("gives a seed to each suite that would otherwise take one from the clock", () => {
    const random = GATE.flatMap(({ lanes }) => lanes.flat())
      .map(({ command }) => command)
      .filter((command) => /--silent (chaos|roll|soak|sim) /.test(command));

    expect(random.length).toBeGreaterThan(0);
    expect(random.filter((command) => !/ --seeds? \d/.test(command))).toEqual([]);
  });
});

describe("a choice of scenarios", () => {
  it("is refused if a group or a text selects nothing", () => {
    expect(() => chooseScenarios({ groups: ["smok"], only: [] })).toThrow(
      '--group is "smok": it must be one of upgrades, smoke',
    );
    expect(() => chooseScenarios({ groups: [], only: ["no such name"] })).toThrow(
      "no scenario has that in its name",
    );
  });
});
