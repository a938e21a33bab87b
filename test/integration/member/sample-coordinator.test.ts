import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { repositoryPath } from "../../unit/manifests/repository.ts";

async function node(...given: readonly string[]): Promise<string> {
  const options = { cwd: repositoryPath("."), encoding: "utf8" } as const;
  return (await promisify(execFile)(process.execPath, given, options)).stdout;
}

it.each([
  "samples/coordinator/coordinator.test.ts",
  "test/suites/package/programs/released/coordinator/tests.ts",
])("the coordinator passes its own unit tests in %s, with the built package", async (file) => {
  const output = await node("--import=tsx", "--test-reporter=tap", file);

  expect(output).toMatch(/^# pass 5\n# fail 0$/m);
});

it.each([
  ["raftcluster/client", false],
  ["raftcluster/define", false],
  ["raftcluster", true],
])("does %s load native code? %s", async (entry, isNative) => {
  const program = `await import("${entry}");
    console.log(process.report.getReport().sharedObjects.some((file) => file.endsWith(".node")));`;

  expect(await node("--input-type=module", `--eval=${program}`)).toBe(`${isNative}\n`);
});
