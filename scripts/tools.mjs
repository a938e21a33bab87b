// Finds programs that the repository's scripts need but npm does not install.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("..", import.meta.url));

/** The script that runs a Kubernetes cluster on this machine. */
export const CLUSTER_SCRIPT = join(root, "test/cluster/cluster");

/** Finds a program in PATH or among those of the test cluster; null if it is in neither. */
export function findTool(name) {
  const onPath = (process.env.PATH ?? "")
    .split(":")
    .filter((folder) => folder !== "")
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path));
  if (onPath !== undefined) {
    return onPath;
  }
  const folder = spawnSync(CLUSTER_SCRIPT, ["bin"], { encoding: "utf8" }).stdout?.trim();
  return folder && existsSync(join(folder, name)) ? join(folder, name) : null;
}
