/** The entry point `raftcluster/testing`. */
// oxlint-disable-next-line import/no-unassigned-import -- it must run before any library
import "../state-machine/rows/at-import.ts";

export type { TestLimits } from "./member-limits.ts";
export { NondeterminismError } from "./twin-machines.ts";
export {
  createTestCluster,
  type LogLine,
  type TestCluster,
  type TestClusterOptions,
} from "./test-cluster.ts";
