#!/usr/bin/env -S node --max-semi-space-size=16 --no-memory-reducer
import { ALL_CRASH_POINTS } from "../process/crash-points.ts";
import type { StateMachineModule } from "../process/hosting/state-machine-module.ts";
import { nodeOptionsHelp, parseNodeOptions } from "../process/options.ts";
import type { FailureReason, ProcessOutcome } from "../process/process-outcome.ts";
import { readVersion } from "../process/version.ts";
import { assertNever } from "../utils/assert.ts";
import { errorText } from "../utils/thrown.ts";
import { EXIT_CODE, type ExitCode } from "./exit-codes.ts";

const FAILURE_CODES: Readonly<Record<FailureReason, ExitCode>> = {
  software: EXIT_CODE.software,
  storage: EXIT_CODE.io,
  exhausted: EXIT_CODE.exhausted,
  configuration: EXIT_CODE.configuration,
  unavailable: EXIT_CODE.unavailable,
  unanswered: EXIT_CODE.temporary,
};

function exitCodeOf(outcome: ProcessOutcome): ExitCode {
  return outcome.kind === "failed" ? FAILURE_CODES[outcome.reason] : EXIT_CODE.ok;
}

/** Tries a module as a start would, but without a volume. `raftctl local up` reads the output. */
async function check(
  module: StateMachineModule,
  options: { readonly creates: boolean },
): Promise<ExitCode> {
  const { checkModule } = await import("../process/hosting/module-check.ts");
  try {
    const checked = await checkModule(module, options);
    const { rulesVersion, ranges, indexes, resolvesIndexes = false } = checked;
    const version = rulesVersion === null ? "" : `, and has version ${rulesVersion} of its rules`;
    console.log(`the state machine can be loaded${version}`);
    if (ranges !== undefined) {
      console.log(`its releases are ${JSON.stringify(ranges)}`);
    }
    if (indexes.length > 0) {
      console.log(`its indexes are ${JSON.stringify(indexes)}`);
    }
    if (indexes.length > 0 && !resolvesIndexes) {
      console.log("it cannot read a changed index, because it uses a package before 0.7.0");
    }
    return EXIT_CODE.ok;
  } catch (error) {
    console.error(`raft-node: ${errorText(error)}`);
    return EXIT_CODE.configuration;
  }
}

async function main(): Promise<ExitCode> {
  const parsed = parseNodeOptions({ args: process.argv.slice(2), environment: process.env });
  switch (parsed.kind) {
    case "help":
      console.log(nodeOptionsHelp());
      return EXIT_CODE.ok;
    case "version":
      console.log(readVersion());
      return EXIT_CODE.ok;
    case "listCrashPoints":
      console.log(ALL_CRASH_POINTS.join("\n"));
      return EXIT_CODE.ok;
    case "check":
      return await check(parsed.module, parsed);
    case "invalid":
      for (const problem of parsed.problems) {
        console.error(`raft-node: ${problem}`);
      }
      return EXIT_CODE.usage;
    case "run": {
      const { runNode } = await import("../process/run-node.ts");
      return exitCodeOf(await runNode(parsed.options));
    }
    default:
      return assertNever(parsed);
  }
}

// Exit explicitly, because open client sockets would keep the process alive.
process.exit(await main());
