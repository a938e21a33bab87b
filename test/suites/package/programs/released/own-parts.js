/**
 * @import { Clock, Logger, PeerAddress, Storage, Transport } from "raftcluster"
 */
import * as raft from "raftcluster";

const system = new raft.SystemClock();

/** @type {Clock} */
const clock = {
  now: () => system.now(),
  every: (intervalMs, callback) => system.every(intervalMs, callback),
  after: (delayMs, callback) => system.after(delayMs, callback),
};

/** @type {Logger} */
const logger = {
  debug() {},
  info() {},
  warn() {},
  error: (message, fields) => console.error(message, fields),
  child: () => logger,
};

/** @returns {Storage} */
function createStorage() {
  const memory = new raft.MemoryStorage();
  return {
    initialState: () => memory.initialState(),
    entries: (low, high, maxBytes) => memory.entries(low, high, maxBytes),
    term: (index) => memory.term(index),
    firstIndex: () => memory.firstIndex(),
    lastIndex: () => memory.lastIndex(),
    snapshot: () => memory.snapshot(),
    identity: () => memory.identity(),
    assign: (assignment) => memory.assign(assignment),
    memberBook: () => memory.memberBook(),
    appliedIndex: () => memory.appliedIndex(),
    writeBatch: (operations) => memory.writeBatch(operations),
    apply: (operations) => memory.apply(operations),
    stage: () => memory.stage(),
    compact: (index) => memory.compact(index),
    logSizes: () => memory.logSizes(),
    stateView: () => memory.stateView(),
    readRows: (request) => memory.readRows(request),
    usage: () => memory.usage(),
    close: () => memory.close(),
  };
}

const network = new raft.MemoryNetwork({ queueMessagesMax: 1024 }, { schedule: setImmediate });

/**
 * @param {PeerAddress} peer
 * @returns {Transport}
 */
function createTransport(peer) {
  const memory = network.createTransport(peer);
  return {
    start: (receiver) => memory.start(receiver),
    send: (message) => memory.send(message),
    sendSnapshot: (snapshot) => memory.sendSnapshot(snapshot),
    setPeers: (peers) => memory.setPeers(peers),
    close: () => memory.close(),
  };
}

const volumes = [1, 2, 3].map((nodeId) => {
  const storage = createStorage();
  return { storage, peer: { nodeId, address: `n${nodeId}`, storeId: storage.identity().storeId } };
});
const initial = raft.initialClusterState(...volumes.map(({ peer }) => peer));
const members = await Promise.all(
  volumes.map(async ({ storage, peer }) => {
    const identity = { clusterId: "own-parts", nodeId: peer.nodeId };
    await storage.assign({ ...identity, initial });
    const store = { view: () => storage.stateView() };
    const inner = new raft.KvStateMachine({}, { store: raft.hideSessionRows(store) });
    const stateMachine = new raft.SessionStateMachine({}, { store, inner });
    const node = new raft.RaftNode(
      { ...raft.DEFAULT_RAFT_NODE_OPTIONS, ...identity },
      {
        storage,
        stateMachine,
        transport: createTransport(peer),
        clock,
        logger,
        random: (bound) => Math.floor(Math.random() * bound),
        metrics: raft.defaultNodeDependencies().metrics,
      },
    );
    return { node, storage, stateMachine, running: node.run() };
  }),
);

// A node's own timers keep no process alive; in a server its sockets do.
const alive = setTimeout(() => process.exit(1), 60_000);
const soon = () => ({ deadlineMs: clock.now() + 10_000 });
for (const { node } of members) {
  const { result } = await node.propose(raft.encodeOpenSession(), soon());
  if (result.kind === "applied") {
    console.log(`a session: ${raft.decodeOpenResult(result.result) > 0}`);
  }
}
for (const { node, storage, stateMachine, running } of members) {
  await node.close();
  await running;
  await stateMachine.close();
  await storage.close();
}
clearTimeout(alive);
