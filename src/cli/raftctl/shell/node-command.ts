import { START_FLAGS } from "../../../process/memory/heap-restart.ts";
import { programCommand } from "../../program-command.ts";

/**
 * Returns the command line that starts a local node: the `raft-node` of this installation, with the
 * Node.js flags that its shebang line has.
 */
export function nodeCommand(): readonly [string, ...string[]] {
  const [runtime, ...program] = programCommand("raft-node");
  return [runtime, ...START_FLAGS, ...program];
}

/** The command that starts this program again. */
export function raftctlCommand(): readonly [string, ...string[]] {
  return programCommand("raftctl");
}

/**
 * Returns the environment for a local node, without the `RAFT_` variables. A node gets all options
 * as arguments, and options or fault injection settings in raftctl's own environment are not meant
 * for it.
 */
export function nodeEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      value === undefined || name.startsWith("RAFT_") ? [] : [[name, value]],
    ),
  );
}
