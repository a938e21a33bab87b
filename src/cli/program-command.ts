import { fileURLToPath } from "node:url";

/**
 * Returns the command line that starts one of this package's programs, either compiled or from
 * source with tsx. The relative path is valid both from this source file and from the folder that
 * the build puts this module in.
 */
export function programCommand(name: "raft-node" | "raftctl"): readonly [string, ...string[]] {
  const isSource = import.meta.url.endsWith(".ts");
  const file = `../cli/${name}.${isSource ? "ts" : "js"}`;
  const program = fileURLToPath(new URL(file, import.meta.url));
  return isSource
    ? [process.execPath, "--import", import.meta.resolve("tsx"), program]
    : [process.execPath, program];
}
