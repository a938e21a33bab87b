import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { loadStateMachine } from "../../../../src/process/hosting/state-machine-module.ts";
import { MemoryStateStore } from "../../../../src/state-machine/memory-state-store.ts";

const COUNTER = fileURLToPath(
  new URL("../../../suites/package/programs/released/counter.js", import.meta.url),
);

describe("a state machine's module", () => {
  const store = new MemoryStateStore();
  let folder = "";

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "machine-"));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  const load = (name: string, source: string) => {
    const path = join(folder, `${name}.mjs`);
    writeFileSync(path, source);
    return loadStateMachine({ path, options: { step: "5" } }, { store });
  };

  it("gives its machine, made with the options and the store", async () => {
    const machine = await loadStateMachine({ path: COUNTER, options: {} }, { store });

    expect(machine.appliedIndex()).toBe(0);
    await expect(
      load(
        "options",
        `export const createStateMachine = async (options, { store }) => {
          throw new Error(\`step \${options.step}, at \${store.view().appliedIndex}\`);
        };`,
      ),
    ).rejects.toThrow("step 5, at 0");
  });

  it.each([
    ["does-not-parse", "export const", /cannot load the state machine .*does-not-parse/],
    [
      "exports-none",
      "export const x = 1",
      /must export two functions, apply and query, or one, createStateMachine, or the result of defineStateMachine as its default; found x$/,
    ],
    [
      "gives-a-number",
      "export const createStateMachine = () => 1",
      /createSnapshot, applySnapshot; found number/,
    ],
    [
      "lacks-two",
      "export const createStateMachine = () => ({ apply() {}, applySnapshot() {} })",
      /found one without query, createSnapshot$/,
    ],
    [
      "own-store",
      `export const createStateMachine = () =>
         ({ apply() {}, applySnapshot() {}, query() {}, createSnapshot() {}, keepsOwnStore: true });`,
      /found one without applied, appliedIndex, installed$/,
    ],
    [
      "rows-with-options",
      "export const [apply, query] = [() => 1, () => 1]",
      /--state-machine-option is for modules that export createStateMachine/,
    ],
  ])("is refused with what it lacks: %s", async (name, source, sentence) => {
    await expect(load(name, source)).rejects.toThrow(sentence);
  });

  it("may be the rules for rows", async () => {
    const path = join(folder, "rows.mjs");
    writeFileSync(
      path,
      "export const [apply, query] = [(command) => command + 1, () => 1]; export const version = 2",
    );
    const machine = await loadStateMachine({ path, options: {} }, { store });
    const results = await machine.apply([{ index: 1, term: 1, data: Buffer.from("1") }], {
      write: () => undefined,
    });

    expect(results).toEqual([{ kind: "applied", result: Buffer.from("2") }]);
    expect(machine.rulesVersions?.known).toBe(2);
  });

  it("may leave its applied index to the node", async () => {
    const core = "apply() {}, applySnapshot() {}, query() {}, createSnapshot() {}";
    const machine = await load("core", `export const createStateMachine = () => ({ ${core} })`);
    const indexes = [machine.appliedIndex()];
    machine.applied(5);
    indexes.push(machine.appliedIndex());
    machine.installed(9);

    expect([...indexes, machine.appliedIndex()]).toEqual([0, 5, 9]);
    await machine.close();
  });
});
