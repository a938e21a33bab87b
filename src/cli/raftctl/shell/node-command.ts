import { YOUNG_SPACE_FLAG } from "../../../process/memory/heap-restart.ts";
import { programCommand } from "../../program-command.ts";

/** The command that starts a node, relative to this program, with the flags of its first line. */
export function nodeCommand(): readonly [string, ...string[]] {
  const [runtime, ...program] = programCommand("raft-node");
  return [runtime, YOUNG_SPACE_FLAG, ...program];
}

/** The command that starts this program again. */
export function raftctlCommand(): readonly [string, ...string[]] {
  return programCommand("raftctl");
}

/**
 * A node gets all options as arguments. Options or crash points in this program's environment are
 * not meant for it, so they are removed.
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
