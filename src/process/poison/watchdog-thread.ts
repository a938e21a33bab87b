/**
 * The thread that notices a command or a query that never ends. It shares nothing but a few numbers
 * with the main thread, which may be stuck in an endless loop.
 */
import { writeSync } from "node:fs";
import type { Session as InspectorSession } from "node:inspector";
import { setTimeout as sleep } from "node:timers/promises";
import { workerData } from "node:worker_threads";
import { commandsText, FAILED_COMMAND_ADVICE } from "../../utils/failed-command.ts";
import { errorText } from "../../utils/thrown.ts";
import { LastNote } from "./last-note.ts";
import {
  CHECK_HEAP,
  type CheckState,
  END_HUNG,
  type WatchdogData,
  WatchdogMemory,
} from "./watchdog-memory.ts";

const WARN_AFTER_SECONDS = 3;
/** How long the main thread gets to log where it is stuck, before the process is killed. */
const KILL_AFTER_SECONDS = 20;
/** A query can fill the heap of a small member in a tenth of a second. */
const HEAP_LOOK_MS = 20;

const { memory: buffer, dataDir, timeoutSeconds }: WatchdogData = workerData;
// A query leaves no time to load this. A Node.js without an inspector fails only at its use.
const inspector = import("node:inspector");
inspector.catch((error: unknown) => log(`there is no inspector: ${errorText(error)}`));
const memory = new WatchdogMemory(buffer);
const note = new LastNote(dataDir, (error) => log(`no note was left: ${errorText(error)}`));
let observed: number | null = null;
// Seconds are counted and not measured, so that a process that was suspended does not look hung.
let seconds = 0;
let query = { id: 0, seconds: 0 };
let isAsking = false;

setInterval(() => {
  watchCommands();
  watchQueries();
}, 1000);

void watchHeap();

/** Has the heap checked while a query is slow. Without queries, this does not wake the thread. */
async function watchHeap(): Promise<never> {
  for (;;) {
    await memory.whenQueried();
    const id = memory.runningQuery()?.id;
    await sleep(HEAP_LOOK_MS);
    const running = memory.runningQuery();
    const leftMs = running !== null && running.id === id ? running.interruptedInMs : Infinity;
    if (leftMs < Infinity) {
      guardHeap().catch((error: unknown) => {
        log(`the heap of a slow query cannot be checked: ${errorText(error)}`);
      });
    }
  }
}

/** `HeapGuard` explains why a query is terminated a second time. */
async function guardHeap(): Promise<void> {
  const { Session } = await inspector;
  const terminateFrom = (state: CheckState): void => {
    if (memory.moveCheck(state, "ending")) {
      send(new Session(), "Runtime.terminateExecution", {});
    }
  };
  terminateFrom("held");
  if (isAsking || !memory.moveCheck("idle", "asked")) {
    return;
  }
  isAsking = true;
  const session = new Session();
  session.connectToMainThread();
  // After it has swallowed an interruption, the inspector fails every call until the query ends.
  session.post("Runtime.evaluate", callOf(CHECK_HEAP, null), (error) => {
    if (error !== null) {
      terminateFrom("asked");
    }
    memory.moveCheck("asked", "idle");
    isAsking = false;
    session.disconnect();
  });
}

/** No note is left, because the member does not meet the query again after its restart. */
function watchQueries(): void {
  const running = memory.runningQuery();
  query = { id: running?.id ?? 0, seconds: running?.id === query.id ? query.seconds + 1 : 0 };
  if (running !== null && query.seconds === timeoutSeconds) {
    const sentence = `the state machine hangs: ${running.name} took longer than the ${timeoutSeconds} s of --command-timeout-seconds, and cannot be interrupted`;
    log(sentence);
    end(sentence);
  }
}

function watchCommands(): void {
  const running = memory.runningCall();
  seconds = running !== null && running === observed ? seconds + 1 : 0;
  observed = running;
  const applying = `applying ${commandsText(memory.commands())}`;
  if (seconds === timeoutSeconds) {
    const sentence = `the state machine hangs: ${applying} took longer than the ${timeoutSeconds} s of --command-timeout-seconds; ${FAILED_COMMAND_ADVICE}`;
    leaveNote(sentence);
    end(sentence);
  } else if (seconds === WARN_AFTER_SECONDS && seconds < timeoutSeconds) {
    leaveNote(
      `${applying} takes more than ${seconds} s; if the process has died, it probably ran out of memory`,
    );
  }
}

function end(sentence: string): void {
  endProcess(sentence).catch((error: unknown) => {
    log(`the main thread cannot be interrupted: ${errorText(error)}`);
    process.kill(process.pid, "SIGKILL");
  });
}

function leaveNote(sentence: string): void {
  note.write(sentence);
  memory.markNoted();
  log(sentence);
}

/**
 * Makes the main thread end the process. Only the inspector can interrupt a loop there, and a
 * signal would not do, because the first process of a container cannot even kill itself.
 */
async function endProcess(sentence: string): Promise<void> {
  const { Session } = await inspector;
  send(new Session(), "Runtime.evaluate", callOf(END_HUNG, sentence));
  await sleep(KILL_AFTER_SECONDS * 1000);
  throw new Error("it is blocked outside JavaScript");
}

/** Does not wait for the answer, because a process cannot exit while a session is connected. */
function send(session: InspectorSession, method: string, parameters: object): void {
  session.connectToMainThread();
  session.post(method, parameters);
  session.disconnect();
}

function callOf(name: string, argument: string | null): { readonly expression: string } {
  return {
    expression: `globalThis[Symbol.for(${JSON.stringify(name)})](${JSON.stringify(argument)})`,
  };
}

/** Writes to the file descriptor, because a thread's `process.stderr` needs the main thread. */
function log(msg: string): void {
  const record = { level: "warn", time: new Date().toISOString(), name: "raft-node", msg };
  try {
    writeSync(2, `${JSON.stringify(record)}\n`);
  } catch (error) {
    // A log that is full or closed must not keep the watchdog from ending the process.
    process.emitWarning(`the watchdog cannot log: ${errorText(error)}`);
  }
}
