/** The entry point `raftcluster/testing`. */
import "../state-machine/rows/at-import.ts";

export { NondeterminismError } from "./twin-machines.ts";
export { createTestCluster, type TestCluster, type TestClusterOptions } from "./test-cluster.ts";
