/** `raft-node` with the binary of RocksDB's package, though another one was compiled. */
process.env["PREBUILDS_ONLY"] = "1";
await import("../../../dist/cli/raft-node.js");
