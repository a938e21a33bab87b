/**
 * Pauses the processes of one test file at random, one at a time. `pauses.ts` starts it, and tells
 * it "hold" and "go on". It is a process of its own because it also pauses the one that started it.
 * `node pauser.mjs MARK`, where MARK is in the environment of all that the test file starts.
 */
import { randomInt } from "node:crypto";
import { readFileSync, readdirSync } from "node:fs";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

const PAUSE_MS = 3000;
const EVERY_MS = { min: 10_000, max: 15_000 };
const MISSING = ["ENOENT", "ESRCH", "EACCES", "EPERM"];

const [mark = ""] = process.argv.slice(2);
const worker = process.ppid;
let holds = 0;
let pausing = Promise.resolve();
let isOver = false;

/** Returns the result of `act`, or null if the process is gone or belongs to somebody else. */
function orNull(act) {
  try {
    return act();
  } catch (error) {
    if (MISSING.includes(error.code)) {
      return null;
    }
    throw error;
  }
}

function read(pid, name) {
  return orNull(() => readFileSync(`/proc/${pid}/${name}`, "latin1")) ?? "";
}

function statusOf(pid) {
  const text = read(pid, "status");
  const field = (name) => new RegExp(`^${name}:\\s*(\\S+)`, "m").exec(text)?.[1] ?? "0";
  const pending = BigInt(`0x${field("ShdPnd")}`);
  return {
    state: field("State"),
    parent: Number(field("PPid")),
    isTraced: field("TracerPid") !== "0",
    isStopPending: ((pending >> BigInt(constants.signals.SIGSTOP - 1)) & 1n) === 1n,
  };
}

/** The mark finds detached processes, and descent finds those with an environment of their own. */
function belongsToFile(pid) {
  if (pid <= 1 || pid === process.pid) {
    return false;
  }
  return (
    pid === worker || read(pid, "environ").includes(mark) || belongsToFile(statusOf(pid).parent)
  );
}

/** A traced process does not show who has stopped it. Pausing its tracer has the same effect. */
function canBePaused(pid) {
  const { state, isTraced, isStopPending } = statusOf(pid);
  return "RSD".includes(state) && !isTraced && !isStopPending;
}

/** Returns whether the process is to be resumed, which it is not if the test has signalled it. */
async function sitOutPause(pid) {
  let hasStopped = false;
  const endMs = performance.now() + PAUSE_MS;
  while (performance.now() < endMs) {
    await sleep(100);
    const { state, isStopPending } = statusOf(pid);
    // A second SIGSTOP stays pending for as long as the process is stopped.
    if (state === "T" ? isStopPending : hasStopped) {
      return false;
    }
    hasStopped = state === "T";
    if (isOver) {
      break;
    }
  }
  return true;
}

async function pauseOne() {
  const pids = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => belongsToFile(pid) && canBePaused(pid));
  if (pids.length === 0) {
    return;
  }
  const pid = pids[randomInt(pids.length)];
  const what = pid === worker ? "the worker" : read(pid, "cmdline").replaceAll("\0", " ");
  console.error(`${new Date().toISOString()} pausing ${pid} of ${mark}: ${what.slice(0, 300)}`);
  if (orNull(() => process.kill(pid, "SIGSTOP")) && (await sitOutPause(pid))) {
    orNull(() => process.kill(pid, "SIGCONT"));
  }
}

function pauseAfter(delayMs) {
  setTimeout(() => {
    if (holds === 0) {
      pausing = pauseOne();
    }
    pauseAfter(randomInt(EVERY_MS.min, EVERY_MS.max));
  }, delayMs);
}

function end() {
  isOver = true;
  void pausing.then(() => process.exit());
}

if (mark === "") {
  throw new Error("which mark?");
}
process.on("disconnect", end).on("SIGTERM", end).on("SIGINT", end);
process.on("message", (message) => {
  holds += message === "hold" ? 1 : -1;
  if (message === "hold") {
    void pausing.then(() => process.connected && process.send("held"));
  }
});
// The first pause may come at once, so that short files get their share.
pauseAfter(randomInt(EVERY_MS.min));
