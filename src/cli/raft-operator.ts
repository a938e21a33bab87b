#!/usr/bin/env node
import { OPERATOR_CRASH_POINTS } from "../operator/reconcile/crash-points.ts";
import { readVersion } from "../process/version.ts";
import { assertNever } from "../utils/assert.ts";
import { EXIT_CODE, type ExitCode } from "./exit-codes.ts";
import { operatorOptionsHelp, parseOperatorOptions } from "./raft-operator-options.ts";

async function main(): Promise<ExitCode> {
  const command = parseOperatorOptions({ args: process.argv.slice(2), environment: process.env });
  switch (command.kind) {
    case "help":
      console.log(operatorOptionsHelp());
      return EXIT_CODE.ok;
    case "version":
      console.log(readVersion());
      return EXIT_CODE.ok;
    case "listCrashPoints":
      console.log(OPERATOR_CRASH_POINTS.join("\n"));
      return EXIT_CODE.ok;
    case "invalid":
      for (const problem of command.problems) {
        console.error(`raft-operator: ${problem}`);
      }
      return EXIT_CODE.usage;
    case "run": {
      const { runOperator } = await import("./run-operator.ts");
      return await runOperator(command.options);
    }
    default:
      return assertNever(command);
  }
}

// Exit explicitly, because open watch connections would keep the process alive.
process.exit(await main());
