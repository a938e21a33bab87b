import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Registry } from "prom-client";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { NodeMetrics } from "../../../src/core/node-metrics.ts";
import { initialClusterState } from "../../../src/node.ts";
import { AssignedNode } from "../../../src/process/assigned-node.ts";
import { kindOf } from "../../../src/process/machines/choose-kind.ts";
import { planForLimit } from "../../../src/process/memory/memory-plan.ts";
import { parseNodeOptions } from "../../../src/process/options.ts";
import { ConfigurationError } from "../../../src/process/process-outcome.ts";
import { UNBOUNDED_HISTORY } from "../../../src/state-machine/kv/history-window.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { encodeOpenSession } from "../../../src/state-machine/sessions/session-envelope.ts";
import { MachineCallMetrics } from "../../../src/process/hosting/call-metrics.ts";
import { SessionMetrics } from "../../../src/state-machine/sessions/session-metrics.ts";
import { SessionStateMachine } from "../../../src/state-machine/sessions/session-state-machine.ts";
import { MemoryStorage } from "../../../src/storage/memory/memory-storage.ts";
import { TransportMetrics } from "../../../src/transport/transport-metrics.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

let folder = "";

beforeAll(async () => {
  folder = await createTempFolder("hosted-");
});

afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

/** A module whose machine stands at `appliedIndex` and says `properties` of itself. */
async function createModule(name: string, properties: string): Promise<string> {
  const path = join(folder, `${name}.mjs`);
  const methods = [
    "apply",
    "applied",
    "query",
    "createSnapshot",
    "applySnapshot",
    "installed",
    "close",
  ]
    .map((method) => `${method}() {}`)
    .join(", ");
  await writeFile(path, `export const createStateMachine = () => ({ ${methods}, ${properties} });`);
  return path;
}

async function createNode({ machine = "kv", limitMib = 512, registry = new Registry() } = {}) {
  const parsed = parseNodeOptions({
    args: [`--data-dir=${folder}`, `--state-machine=${machine}`, "--admin-token-file=/token"],
    environment: {},
  });
  if (parsed.kind !== "run") {
    throw new Error(`the options were not accepted: ${parsed.kind}`);
  }
  const storage = new MemoryStorage({ storeId: "s1" });
  const identity = { clusterId: "c1", nodeId: 1 };
  await storage.assign({
    ...identity,
    initial: initialClusterState({ nodeId: 1, address: "h:1", storeId: "s1" }),
  });

  const assigned = await AssignedNode.create(
    { ...parsed.options, identity },
    {
      kind: kindOf(parsed.options.stateMachine),
      storage,
      memory: planForLimit(limitMib * MIB),
      clock: new ManualClock(),
      logger: SILENT_LOGGER,
      metrics: new NodeMetrics({ registry: new Registry() }),
      sessionMetrics: new SessionMetrics({ registry }),
      callMetrics: new MachineCallMetrics({ registry }),
      transportMetrics: new TransportMetrics({ registry: new Registry() }),
      peersChanged: () => undefined,
      introduction: () => ({ name: "", clientAddress: "" }),
      holdPolicy: () => ({ maxLagSeconds: 0, removedArchiverHost: "" }),
      historyBounds: () => UNBOUNDED_HISTORY,
      isAbandoned: () => false,
      abandoned: () => undefined,
      clientRules: () => ({ authMode: "", requiresTls: false }),
      admitted: async () => undefined,
      authorization: () => "Bearer test",
      security: () => ({ kind: "plaintext" }),
      crashPoint: () => undefined,
      repairs: null,
      failed: () => undefined,
    },
  );
  onTestFinished(() => assigned.close());
  return assigned;
}

it.each([192, 256, 512, 640, 1024])(
  "makes a node of every memory limit that the plan allows, %d MiB too",
  async (limitMib) => {
    const { node } = await createNode({ limitMib });

    expect(node.status()).toMatchObject({ nodeId: 1, clusterId: "c1" });
  },
);

describe("the state machine that a node applies to", () => {
  it("is the chosen one inside client sessions", async () => {
    const { served: kv } = await createNode();
    const machine = await createModule("plain", "appliedIndex: () => 1");
    const { served: other } = await createNode({ machine });

    expect(kv.stateMachine).toBeInstanceOf(SessionStateMachine);
    expect(kv.kv).toBeInstanceOf(KvStateMachine);
    expect(other.stateMachine).toBeInstanceOf(SessionStateMachine);
    expect(other.kv).toBeNull();
  });

  it("counts the sessions of the one that runs", async () => {
    const registry = new Registry();
    const { stateMachine } = (await createNode({ registry })).served;
    await stateMachine.apply([{ index: 5, term: 1, data: encodeOpenSession() }], {
      write: () => undefined,
    });
    stateMachine.applied(5);

    expect(await registry.metrics()).toMatch(/^raft_client_sessions 1$/m);
  });

  it("is the chosen one itself where that has a store of its own", async () => {
    const machine = await createModule("own", "appliedIndex: () => 0, keepsOwnStore: true");

    const { stateMachine } = (await createNode({ machine })).served;

    expect(stateMachine.appliedIndex()).toBe(0);
    expect(stateMachine).not.toBeInstanceOf(SessionStateMachine);
  });

  it("is refused where it has a store of its own and does not say so", async () => {
    const refused = createNode({ machine: await createModule("silent", "appliedIndex: () => 7") });

    await expect(refused).rejects.toThrow(ConfigurationError);
    await expect(refused).rejects.toThrow(
      /is at index 7 and the store that it was given at 1: .* keepsOwnStore: true/,
    );
  });
});
