import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, type TestContext } from "vitest";

const V2_ROOT = "/sys/fs/cgroup";
const V1_ROOT = "/sys/fs/cgroup/memory";

export interface ControlGroup {
  /** Moves a running process into the group. The memory that it already has is not counted. */
  add(pid: number): void;
  /** Starts the command that follows it in the group. */
  readonly wrapper: readonly string[];
}

/** Makes a control group with a memory limit, as a container has, or else skips the test. */
export function makeControlGroup(limitBytes: number, skip: TestContext["skip"]): ControlGroup {
  const isV2 = existsSync(join(V2_ROOT, "cgroup.controllers"));
  const path = join(isV2 ? V2_ROOT : V1_ROOT, `raft-memory-limit-${randomUUID()}`);
  try {
    mkdirSync(path);
    onTestFinished(() => rmdirSync(path));
    writeFileSync(join(path, isV2 ? "memory.max" : "memory.limit_in_bytes"), String(limitBytes));
  } catch (error) {
    skip(`a control group needs root on Linux: ${String(error)}`);
  }
  const processes = join(path, "cgroup.procs");
  return {
    add: (pid) => writeFileSync(processes, String(pid)),
    wrapper: ["sh", "-c", 'echo $$ >"$0" && exec "$@"', processes],
  };
}
