import { execFileSync, spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { identify } from "../../../src/operator/local-host/process-identity.ts";
import { eventually } from "../../support/eventually.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { sized } from "../../support/test-size.ts";

const PACKAGE = fileURLToPath(new URL("../../../", import.meta.url));
const ARGUMENTS = [
  join(PACKAGE, "node_modules/vitest/vitest.mjs"),
  "run",
  "--config=test/integration/interrupted-run/vitest.config.ts",
];

function commandsWith(folder: string): readonly string[] {
  const commands = execFileSync("ps", ["-axww", "-o", "command="], { encoding: "utf8" });
  return commands.split("\n").filter((command) => command.includes(folder));
}

it.each(sized<NodeJS.Signals[]>({ short: ["SIGKILL"], full: ["SIGKILL", "SIGTERM", "SIGINT"] }))(
  "a test run that %s ends leaves no node and no folder behind",
  async (signal) => {
    const report = join(await createTempFolder("interrupted-run-"), "report.json");
    const run = spawn(process.execPath, ARGUMENTS, {
      cwd: PACKAGE,
      env: { ...process.env, INTERRUPTED_RUN_REPORT: report },
      stdio: "ignore",
    });
    onTestFinished(() => {
      run.kill("SIGKILL");
    });
    const { folder, pids } = await eventually(
      () =>
        JSON.parse(readFileSync(report, "utf8")) as {
          readonly folder: string;
          readonly pids: readonly number[];
        },
    );
    expect(pids.map((pid) => identify(pid)?.pid)).toEqual(pids);
    expect(commandsWith(folder).length).toBeGreaterThanOrEqual(pids.length);

    run.kill(signal);

    await eventually(() => expect(existsSync(folder)).toBe(false));
    // A killed process is still there for a moment, longer on a busy machine.
    await eventually(() => {
      expect(pids.map((pid) => identify(pid))).toEqual(pids.map(() => null));
      expect(commandsWith(folder)).toEqual([]);
    });
  },
);
