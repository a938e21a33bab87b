/** With `--pauses`, Vitest runs this before each test file, in the worker of that file. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { basename } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { afterAll, beforeEach, expect } from "vitest";
import { needsRealTime } from "./real-time.ts";

const PAUSER = fileURLToPath(new URL("pauser.mjs", import.meta.url));

const mark = `[${process.pid} ${basename(expect.getState().testPath ?? "")}]`;
// The name has no prefix RAFT_, because raftctl keeps such variables from its members.
process.env["PAUSED_TEST_FILE"] = mark;
// In its own session and without the run's environment, it outlives an interrupted run for long
// enough to resume what it has paused.
const pauser = spawn(process.execPath, [PAUSER, mark], {
  detached: true,
  env: {},
  stdio: ["ignore", "ignore", "inherit", "ipc"],
});
const exited = once(pauser, "exit");

beforeEach(async ({ task, onTestFinished }) => {
  if (needsRealTime(task.fullName)) {
    pauser.send("hold");
    onTestFinished(() => void pauser.send("go on"));
    await once(pauser, "message");
  }
});

afterAll(async () => {
  expect(pauser.connected, "the pauser has run until the end").toBe(true);
  pauser.kill("SIGTERM");
  await exited;
});
