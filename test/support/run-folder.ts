import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { FREE_CLIENT_PORTS } from "./local-environment.ts";

const RUN = "RAFT_TEST_RUN";
const KEEPER = fileURLToPath(new URL("run-keeper.mjs", import.meta.url));

/**
 * All temporary files of a test run are in one folder. A separate process, in its own session, ends
 * everything that still uses the folder when the run is over. It notices that by the closed pipe,
 * whatever ended the run. So even a killed run leaves no processes behind. Every
 * process of the run also inherits the variable that keeps local clusters off port 2379.
 */
export function setup(): () => Promise<void> {
  // Each project of a run calls this, and one folder is enough.
  if (process.env[RUN] === String(process.pid)) {
    return () => Promise.resolve();
  }
  process.env[RUN] = String(process.pid);
  const folder = mkdtempSync(join(tmpdir(), "raft-test-"));
  const keeper = spawn(process.execPath, [KEEPER, folder], {
    detached: true,
    stdio: ["pipe", "ignore", "inherit"],
  });
  const ended = once(keeper, "exit");
  Object.assign(process.env, { TMPDIR: folder }, FREE_CLIENT_PORTS);
  return async () => {
    keeper.stdin.end();
    await ended;
  };
}
