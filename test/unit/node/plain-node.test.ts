import { expect, it } from "vitest";
import {
  DEFAULT_RAFT_NODE_OPTIONS,
  defaultNodeDependencies,
  defineStateMachine,
  MemoryNetwork,
  MemoryStorage,
  RaftNode,
  type StateMachine,
} from "../../../src/index.ts";
import { rowStateMachine } from "../../../src/state-machine/rows/row-state-machine.ts";

it("a plain node refuses a state machine that keeps rows, and names startMember", async () => {
  const storage = new MemoryStorage();
  const identity = { clusterId: "plain", nodeId: 1 };
  await storage.assign({ ...identity, initial: null });
  const network = new MemoryNetwork({ queueMessagesMax: 1 }, { schedule: setImmediate });
  const transport = network.createTransport({ nodeId: 1, address: "a", storeId: "a" });
  const store = { view: () => storage.stateView() };

  for (const stateMachine of [
    rowStateMachine({ apply: () => Date.now(), query: () => null })({}, { store }),
    defineStateMachine({ commands: {}, queries: {} }) as unknown as StateMachine,
  ]) {
    const dependencies = { ...defaultNodeDependencies(), storage, stateMachine, transport };
    expect(() => new RaftNode({ ...DEFAULT_RAFT_NODE_OPTIONS, ...identity }, dependencies)).toThrow(
      "pass the state machine to startMember",
    );
  }
});
