/** The entry point `raftcluster/testing`. */
// oxlint-disable-next-line import/no-unassigned-import -- it must run before any library
import "../state-machine/rows/at-import.ts";

export { NondeterminismError } from "./twin-machines.ts";
export { createTestCluster, type TestCluster, type TestClusterOptions } from "./test-cluster.ts";
