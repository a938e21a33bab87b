/** The entry point `raftcluster/testing`. */
export { NondeterminismError } from "./twin-machines.ts";
export { createTestCluster, type TestCluster, type TestClusterOptions } from "./test-cluster.ts";
