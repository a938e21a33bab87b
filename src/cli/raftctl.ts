#!/usr/bin/env node
import { SystemClock } from "../utils/clock.ts";
import { EXIT_CODE } from "./exit-codes.ts";
import { invocationOf, isKubectlCompleter } from "./raftctl/shell/invocation.ts";
import { run } from "./raftctl/main.ts";
import { nodeCommand } from "./raftctl/shell/node-command.ts";
import { findOwnNode } from "./raftctl/shell/own-node.ts";
import { processTerminal } from "./raftctl/shell/terminal.ts";

/**
 * After Ctrl-C, raftctl waits this long for the program that reads its standard output (through a
 * pipe) to take the remaining output, and then exits anyway.
 */
const LAST_OUTPUT_MS = 2000;

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.on(signal, () => {
    if (stop.signal.aborted) {
      // This is the second Ctrl-C or termination signal: the user does not want to wait for the
      // graceful shutdown that the first one began, so exit at once.
      process.exit(EXIT_CODE.interrupted);
    }
    stop.abort(new Error(`stopped by ${signal}`));
  });
}
// Ignore write errors: if the terminal is closed, messages are lost but the command still finishes.
process.stderr.on("error", () => undefined);
// Programs such as head close the pipe when they have read enough; that is not an error.
process.stdout.on("error", (error) => {
  process.exit("code" in error && error.code === "EPIPE" ? 0 : 74);
});

const [, script = "raftctl", ...args] = process.argv;
const invocation = invocationOf(script, {
  workingFolder: process.cwd(),
  searchPath: process.env["PATH"] ?? "",
});
process.exitCode = await run(
  {
    program: invocation === "kubectl raft" ? invocation : "raftctl",
    invocation,
    args: isKubectlCompleter(script) ? ["__complete", ...args] : args,
    environment: process.env,
    signal: stop.signal,
    nodeCommand: nodeCommand(),
    ownNode: findOwnNode(process.env),
  },
  { terminal: processTerminal(process.env), clock: new SystemClock() },
);
// After Ctrl-C, force the exit: output that a stalled reader never takes would keep the process
// alive.
if (stop.signal.aborted && process.stdout.writableLength > 0) {
  setTimeout(() => process.exit(), LAST_OUTPUT_MS).unref();
}
