// One of several processes with a plain RaftNode: node node.js FOLDER ADDRESS PEER...
import { createInterface } from "node:readline";
import * as raft from "raftcluster";
import { Total } from "./total.js";

const [path = "", address = "", ...peers] = process.argv.slice(2);
const storage = await raft.RocksDbStorage.open({ ...raft.DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
const stateMachine = new Total({ view: () => storage.stateView() });

// At the first start, this waits until the peers run, and begins a cluster with them.
const { clusterId, nodeId, transport } = await raft.listenForPeers({ address, peers, storage });
const node = new raft.RaftNode(
  { ...raft.DEFAULT_RAFT_NODE_OPTIONS, clusterId, nodeId },
  { ...raft.defaultNodeDependencies(), storage, stateMachine, transport },
);
const running = node.run();
console.log(`node ${nodeId} runs: type a number to add it, or an empty line to read the total`);

for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(`total = ${Buffer.from(await (line === "" ? read() : add(line))).toString()}`);
  } catch (error) {
    console.log(String(error));
  }
}
await node.handOverLeadership({ deadlineMs: performance.now() + 1000 });
await Promise.all([node.close(), running]);
await storage.close();

/** @param {string} amount */
async function add(amount) {
  const { result } = await node.propose(Buffer.from(amount));
  if (result.kind === "rejected") {
    throw new Error(result.message);
  }
  return result.result;
}

async function read() {
  await node.read();
  return await node.query(Buffer.alloc(0), { signal: new AbortController().signal });
}
