import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import * as raft from "raftcluster";

const folder = await mkdtemp(join(tmpdir(), "three-nodes-"));
const network = new raft.MemoryNetwork({ queueMessagesMax: 1024 }, { schedule: setImmediate });
const soon = () => ({ deadlineMs: performance.now() + 10_000 });
const text = new TextDecoder();
const key = Buffer.from("hits");
// A node's own timers keep no process alive; in a server its sockets do.
const alive = setTimeout(() => process.exit(1), 60_000);

const volumes = await Promise.all(
  [1, 2, 3].map(async (nodeId) => {
    const path = join(folder, `node-${nodeId}`);
    const storage = await raft.RocksDbStorage.open({
      ...raft.DEFAULT_ROCKSDB_STORAGE_OPTIONS,
      path,
    });
    const peer = { nodeId, address: `node-${nodeId}`, storeId: storage.identity().storeId };
    return { storage, peer };
  }),
);
const initial = raft.initialClusterState(...volumes.map(({ peer }) => peer));

const members = await Promise.all(
  volumes.map(async ({ storage, peer }) => {
    const identity = { clusterId: "demo", nodeId: peer.nodeId };
    await storage.assign({ ...identity, initial });
    const readHits = () => {
      const view = storage.stateView();
      const hits = view.get(key) ?? Buffer.from("0");
      view.close();
      return hits;
    };
    const node = new raft.RaftNode(
      { ...raft.DEFAULT_RAFT_NODE_OPTIONS, ...identity },
      {
        ...raft.defaultNodeDependencies(),
        storage,
        transport: network.createTransport(peer),
        // What is replicated: here one number, to which each command adds.
        stateMachine: {
          checkProposal: (data) =>
            /^\d{1,9}$/.test(text.decode(data))
              ? null
              : { code: "INVALID_ARGUMENT", message: "a command is a number" },
          async apply(commands, batch) {
            let hits = Number(text.decode(readHits()));
            return commands.map(({ data }) => {
              hits += Number(text.decode(data));
              const value = Buffer.from(String(hits));
              batch.write({ op: "put", key, value });
              return { kind: "applied", result: value };
            });
          },
          applied() {},
          appliedIndex: () => storage.appliedIndex(),
          query: async () => readHits(),
          createSnapshot: () => Readable.from([readHits()]),
          async applySnapshot(chunks, stage) {
            const [value] = await Readable.from(chunks).toArray();
            if (value === undefined) {
              throw new Error("the snapshot is cut short");
            }
            await stage.write([{ op: "put", key, value }]);
          },
          installed() {},
          async close() {},
        },
      },
    );
    return { node, storage, readHits, running: node.run() };
  }),
);

for (const { node } of members) {
  // Any member takes it; the first one waits for a leader. Answered after commit and apply.
  const { index, result } = await node.propose(Buffer.from("1"), soon());
  console.log(`entry ${index}: ${result.kind}`);
}
for (const { node, readHits } of members) {
  await node.read(soon()); // From here on this member shows all that was committed before.
  const { nodeId, role } = node.status();
  console.log(`node ${nodeId}, ${role}: hits = ${text.decode(readHits())}`);
}
for (const { node, storage, running } of members) {
  await node.close();
  await running;
  await storage.close();
}
clearTimeout(alive);
await rm(folder, { recursive: true });
