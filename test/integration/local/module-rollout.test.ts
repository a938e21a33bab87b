import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { sized } from "../../support/test-size.ts";

const DETACHED = ["--detach", "--timeout", "3600"] as const;
const DEFINE = new URL("../../../dist/define/index.js", import.meta.url).href;
const REPLICAS = sized({ short: 1, full: 3 });

/** A cluster whose module gets everything from another file, which `build` writes. */
async function start(source: string, exported = "*") {
  const raftctl = await RaftctlProcess.create(`  replicas: ${REPLICAS}\n`, {
    elections: "restarting",
  });
  const module = join(raftctl.root, "main.mjs");
  const build = (text: string) => writeFile(join(raftctl.root, "rules.mjs"), text);
  await writeFile(module, `export ${exported} from "./rules.mjs";\n`);
  await build(source);
  const first = ["-f", raftctl.manifest, "--state-machine", module];
  const started = await raftctl.run("local", "up", ...first, ...DETACHED);
  expect(started.code, started.stderr).toBe(0);
  return {
    raftctl,
    build,
    up: () => raftctl.run("local", "up", "it", ...DETACHED),
    pids: async () => (await raftctl.cluster())?.state.pods.map(({ process }) => process?.pid),
  };
}

function rules(version: number): string {
  return `export const version = ${version}, oldestVersion = 1, query = () => ${version};
    export const apply = (_command, _rows, context) => context.version;`;
}

describe("local up for a running cluster with a custom state machine", () => {
  it("rolls out a rebuilt module before it returns, and refuses a broken or older one", async () => {
    const { raftctl, build, up, pids } = await start(rules(1));

    await build(rules(2));
    const rolled = await up();
    expect([rolled.code, rolled.stderr]).toEqual([0, expect.stringContaining("has changed")]);
    expect((await raftctl.run("query")).stdout).toBe("2\n");
    expect((await raftctl.run("propose", "0")).stdout).toBe("2\n");
    const running = await pids();

    for (const [source, reason] of [
      ["export const apply = (;", "cannot load the state machine"],
      ["process.exit(0);", "it ended the process with code 0"],
      [rules(3).replace("oldestVersion = 1,", ""), 'add the definition of version 2 as "previous"'],
      [rules(1), "has version 1 of the rules, but it already uses version 2"],
    ] as const) {
      await build(source);
      const refused = await up();
      expect([refused.code, refused.stderr]).toEqual([78, expect.stringContaining(reason)]);
    }
    await build(rules(2));
    const same = await up();
    expect([same.code, same.stderr]).toEqual([0, expect.not.stringContaining("restart")]);
    expect(await pids()).toEqual(running);
  });

  fullOnly?.it("lets the old module return until spec.maxRulesVersion is removed", async () => {
    const { raftctl, build, up } = await start(rules(1));
    const manifest = await readFile(raftctl.manifest, "utf8");
    const apply = async (fields: string): Promise<void> => {
      await writeFile(raftctl.manifest, manifest.replace(/^spec:\n/m, `spec:\n${fields}`));
      await raftctl.succeed("local", "up", "-f", raftctl.manifest, ...DETACHED);
    };
    await apply("  maxRulesVersion: 1\n");

    for (const version of [2, 1, 2]) {
      await build(rules(version));
      expect(await up()).toMatchObject({ code: 0 });
      expect((await raftctl.run("query")).stdout).toBe(`${version}\n`);
      expect((await raftctl.run("propose", "0")).stdout).toBe("1\n");
    }
    expect((await raftctl.run("status")).stdout).toContain("maxRulesVersion holds the switch back");

    await apply("");
    expect((await raftctl.run("propose", "0")).stdout).toBe("2\n");
  });

  it("refuses a forgotten table, fails with an index, and names one that is removed", async () => {
    const module = (version: number, indexes: string, tables: string): string => `
      import { defineStateMachine, defineTable } from ${JSON.stringify(DEFINE)};
      const users = defineTable("users")${indexes};
      const add = (email, { rows, index }) => users.put(rows, index, { email });
      export default defineStateMachine({
        version: ${version}, oldestVersion: 1, tables: [${tables}], commands: { add }, queries: {},
      });`;
    const unique = '.indexed({ byEmail: { on: ["email"], unique: true } })';
    const { raftctl, build, up } = await start(module(1, "", ""), "{ default }");
    await raftctl.run("call", "add", '"ann"');
    await raftctl.run("call", "add", '"ann"');
    expect((await raftctl.run("propose", "add")).stderr).toContain("call add");

    for (const [source, code, text] of [
      [module(2, unique, ""), 78, /the index users\.byEmail would have no effect/],
      [module(2, unique, "users"), 1, /the index users\.byEmail cannot be built \(the rows/],
      [module(3, "", ""), 0, /removes users\.byEmail[^]*try: .*call NAME/],
    ] as const) {
      await build(source);
      const result = await up();
      expect([result.code, result.stderr]).toEqual([code, expect.stringMatching(text)]);
    }
  });

  fullOnly?.it("rolls out an index that may make the members differ only on request", async () => {
    // A definition of release 0.6.0 lacks this symbol, and cannot read an index as it is stored.
    const module = (version: number, field: string): string => `
      import { defineStateMachine, defineTable } from ${JSON.stringify(DEFINE)};
      const users = defineTable("users").indexed({ byField: { on: ["${field}"] } });
      const { [Symbol.for("raftcluster.resolvesIndexes")]: _, ...old } = defineStateMachine({
        version: ${version}, tables: [users], commands: {}, queries: {},
      });
      export default { ...old, oldestVersion: 1 };`;
    const { raftctl, build, up, pids } = await start(module(1, "email"), "{ default }");
    const running = await pids();
    await build(module(2, "name"));

    expect(await up()).toMatchObject({
      code: 78,
      stderr: expect.stringMatching(/makes the members differ.*\n.* --accept-changed-indexes\n$/),
    });

    expect(await pids()).toEqual(running);
    await raftctl.succeed("local", "up", "it", ...DETACHED, "--accept-changed-indexes");
  });

  it("leads from a command that crashes every member to a corrected module", async () => {
    const module = (poison: string): string => `export const query = (_, rows) => rows.get("last");
      export const trialRuns = false;
      export function apply(command, rows) {
        if (command.secret) { ${poison} }
        rows.put("last", command);
      }`;
    const { raftctl, build, up } = await start(module("const deep = () => deep() + 1; deep();"));
    await raftctl.run("propose", '"good"');
    expect((await raftctl.run("failed-command")).code).toBe(1);

    raftctl.allowExits("it-0", "it-1", "it-2");
    // This command never succeeds, but a short timeout could end it before it is sent.
    const proposing = raftctl.start(["propose", '{"secret":"hunter2"}', "--timeout", "600"]);

    const { index } = await eventually(async () => {
      const found = await raftctl.run("failed-command", "--json");
      expect(JSON.parse(found.stdout)).toMatchObject({ command: { secret: "hunter2" } });
      return JSON.parse(found.stdout);
    });
    proposing.child.kill("SIGKILL");
    await proposing.finished;
    await eventually(async () => {
      expect((await raftctl.run("status")).stderr).toContain(`the command at index ${index}`);
    });
    expect((await raftctl.run("local", "logs")).stdout).not.toContain("hunter2");

    await build(module('throw new Error("no secrets");'));
    const corrected = await up();
    expect(corrected.code, corrected.stderr).toBe(0);
    expect((await raftctl.run("query")).stdout).toBe('"good"\n');
    expect((await raftctl.run("failed-command")).code).toBe(1);
  });
});
