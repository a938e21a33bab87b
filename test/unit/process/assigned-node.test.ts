import { Registry } from "prom-client";
import { expect, it } from "vitest";
import { initialClusterState } from "../../../src/node.ts";
import { AssignedNode } from "../../../src/process/assigned-node.ts";
import { planMemory } from "../../../src/process/memory/memory-plan.ts";
import { parseNodeOptions } from "../../../src/process/options.ts";
import { SessionMetrics } from "../../../src/state-machine/sessions/session-metrics.ts";
import { UNBOUNDED_HISTORY } from "../../../src/state-machine/kv/history-window.ts";
import { MemoryStorage } from "../../../src/storage/memory/memory-storage.ts";
import { TransportMetrics } from "../../../src/transport/transport-metrics.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { NodeMetrics } from "../../../src/core/node-metrics.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

it.each([192, 256, 512, 640, 1024])(
  "makes a node of every memory limit that the plan allows, %d MiB too",
  async (limitMib) => {
    const parsed = parseNodeOptions({
      args: ["--data-dir=/data", "--admin-token-file=/token"],
      environment: {},
    });
    const planned = planMemory({ limitBytes: limitMib * MIB, heapLimitBytes: 96 * MIB });
    if (parsed.kind !== "run" || planned.kind !== "plan") {
      throw new Error(`no options or no plan: ${parsed.kind}, ${planned.kind}`);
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
        storage,
        memory: planned.plan,
        clock: new ManualClock(),
        logger: SILENT_LOGGER,
        metrics: new NodeMetrics({ registry: new Registry() }),
        sessionMetrics: new SessionMetrics({ registry: new Registry() }),
        transportMetrics: new TransportMetrics({ registry: new Registry() }),
        peersChanged: () => undefined,
        introduction: () => ({ name: "", clientAddress: "" }),
        holdPolicy: () => ({ maxLagSeconds: 0, removedArchiverHost: "" }),
        historyBounds: () => UNBOUNDED_HISTORY,
        isAbandoned: () => false,
        abandoned: () => undefined,
        authorization: () => "Bearer test",
        security: () => ({ kind: "plaintext" }),
        crashPoint: () => undefined,
        repairs: null,
        failed: () => undefined,
      },
    );

    expect(assigned.node.status()).toMatchObject({ nodeId: 1, clusterId: "c1" });
    await assigned.close();
  },
);
