import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { fullOnly } from "../../support/full-only.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { putKey } from "../../support/raft-node-process.ts";
import {
  followRestarts,
  leadsNewCluster,
  recover,
  restart,
  withdrawn,
} from "./recovered-cluster.ts";

const OLD = [1, 2] as const;
const SURVIVOR = 3;

let cluster: RaftCluster | null = null;

afterEach(async () => {
  for (const node of cluster?.nodes.values() ?? []) {
    node.kill("SIGCONT");
  }
  await cluster?.close();
  cluster = null;
});

async function startThree(): Promise<RaftCluster> {
  cluster = await RaftCluster.bootstrap({ size: 3, elections: USUAL_ELECTIONS, tickMs: 10 });
  await cluster.put(1, "before", "value");
  return cluster;
}

/** Begins the new cluster while the two others cannot be reached. */
async function recoverSurvivor(nodes: RaftCluster): Promise<void> {
  await nodes.until("the survivor accepts that the quorum is lost", () =>
    recover(nodes.node(SURVIVOR)),
  );
  await restart(nodes, SURVIVOR);
  await leadsNewCluster(nodes, SURVIVOR);
}

/** Writes through a member until that is told to stop; resolves with what was acknowledged. */
async function writeWhile(
  nodes: RaftCluster,
  nodeId: number,
  isWanted: () => boolean,
): Promise<readonly string[]> {
  const acknowledged: string[] = [];
  for (let at = 0; isWanted(); at += 1) {
    const key = `late ${nodeId} ${at}`;
    const connection = await nodes
      .node(nodeId)
      .connectClient()
      .catch(() => null);
    const answer =
      connection === null ? null : await putKey(connection, { key, value: "x" }).catch(() => null);
    connection?.close();
    if (answer !== null) {
      acknowledged.push(key);
    }
    await new Promise((resolve) => {
      setTimeout(resolve, 5);
    });
  }
  return acknowledged;
}

/** A member that is killed before it has stored what it heard must hear it again. */
async function noted(nodes: RaftCluster, nodeIds: readonly number[]): Promise<void> {
  await nodes.until(`nodes ${nodeIds.join(", ")} have stored that they serve nobody`, async () => {
    const notes = await Promise.all(
      nodeIds.map((nodeId) =>
        readFile(join(nodes.dataFolder(nodeId), "abandoned-clusters.json"), "utf8").catch(() => ""),
      ),
    );
    return notes.every((note) => note.includes('"test"'));
  });
}

/** Lets the old members return, and checks that they serve nobody, now or later. */
async function checkReturn(nodes: RaftCluster, comeBack: () => void): Promise<void> {
  let isOver = false;
  const writers = OLD.map((nodeId) => writeWhile(nodes, nodeId, () => !isOver));
  comeBack();
  await withdrawn(nodes, OLD);
  isOver = true;
  expect((await Promise.all(writers)).flat()).toEqual([]);

  await noted(nodes, OLD);
  // They remember it, also where nobody is there to say it again.
  await nodes.kill(SURVIVOR);
  for (const nodeId of OLD) {
    await restart(nodes, nodeId);
  }
  await withdrawn(nodes, OLD);
}

describe("members of a cluster that was replaced while they were away", () => {
  it("acknowledge nothing when the network returns", async () => {
    const nodes = await startThree();
    for (const proxy of nodes.proxies.values()) {
      proxy.blackHole();
    }
    await recoverSurvivor(nodes);

    await checkReturn(nodes, () => {
      for (const proxy of nodes.proxies.values()) {
        proxy.heal();
      }
    });
  });

  fullOnly?.it("acknowledge nothing when their machines go on after a pause", async () => {
    const nodes = await startThree();
    for (const nodeId of OLD) {
      nodes.node(nodeId).kill("SIGSTOP");
    }
    await recoverSurvivor(nodes);

    await checkReturn(nodes, () => {
      for (const nodeId of OLD) {
        nodes.node(nodeId).kill("SIGCONT");
      }
    });
  });

  it("acknowledge nothing when they start again", async () => {
    const nodes = await startThree();
    for (const nodeId of OLD) {
      await nodes.kill(nodeId);
    }
    await recoverSurvivor(nodes);
    await Promise.all(OLD.map((nodeId) => nodes.start(nodeId)));

    await checkReturn(nodes, () => undefined);
  });

  it("serve again if the operator takes it back, or the third is only dead", async () => {
    const nodes = await startThree();
    const tell = async (clusterIds: readonly string[]): Promise<void> => {
      const request = { abandonedClusters: { clusterIds: [...clusterIds] } };
      for (const nodeId of OLD) {
        const bytes = raft.v1.StatusRequest.encode(request).finish();
        expect(await nodes.node(nodeId).admin("Status", bytes, Boolean)).toBe(true);
      }
    };
    await nodes.kill(SURVIVOR);
    await tell(["test"]);
    await withdrawn(nodes, OLD);
    await noted(nodes, OLD);
    for (const nodeId of OLD) {
      await restart(nodes, nodeId);
    }
    await withdrawn(nodes, OLD);

    await tell([]);
    await followRestarts(nodes, OLD);
    await nodes.put(1, "after", "value");
    expect(await nodes.getStale(1, "before")).toBe("value");
  });
});
