import { describe, expect, it } from "vitest";
import type { MemberStatus } from "../../../../src/operator/crd/api-types.ts";
import { copiedCluster } from "../../../../src/operator/crd/cluster-record.ts";
import { whyCopyWaits } from "../../../../src/operator/kubernetes-host/copied-cluster.ts";
import { listAt } from "../../../../src/utils/json.ts";
import { createCopy } from "../../../support/copied-resource.ts";
import { makePod, SIGNAL, startWorld, workload, type World } from "./kubernetes-world.ts";

const MEMBER: MemberStatus = {
  nodeID: "1",
  podName: "demo-0",
  ordinal: 0,
  address: "a",
  role: "Voter",
  storeID: "s",
  ready: true,
};
const RESTORE = { bootstrap: { restore: { backupName: "first" } } };

async function startCopy(): Promise<World> {
  const world = await startWorld();
  await world.host.ensure((await world.observe()).cluster, workload(1, "node:1"), SIGNAL);
  makePod(world, 0);
  world.server.change("raftclusters", "demo", { spec: RESTORE });
  const status = { clusterID: "first", image: "node:1", members: [MEMBER], tls: {} };
  await world.host.writeStatus((await world.observe()).cluster, status, SIGNAL);
  createCopy(world.server, { plural: "raftclusters", name: "demo" });
  return world;
}

describe("a copy of a RaftCluster", () => {
  it("waits five minutes for the Secrets and claims of its original", async () => {
    await using world = await startCopy();
    const { cluster } = await world.observe();
    const after = (seconds: number): Promise<string | null> => {
      const nowMs = Date.parse(cluster.metadata.creationTimestamp ?? "") + seconds * 1000;
      return whyCopyWaits(world.api.client, { cluster, claims: [], nowMs }, SIGNAL);
    };

    expect(await after(299)).toMatch(
      /^waiting for the Secret demo-authority, the claim data-demo-0: /,
    );
    expect(await after(300)).toBeNull();
  });

  it("knows its cluster and image, unless it is given another backup to begin with", async () => {
    await using world = await startCopy();
    expect(copiedCluster((await world.observe()).cluster)).toMatchObject({
      clusterID: "first",
      image: "node:1",
    });

    world.server.change("raftclusters", "demo", {
      spec: { bootstrap: { restore: { backupName: "last" } } },
    });

    expect(copiedCluster((await world.observe()).cluster)).toBeNull();
  });
});

it("takes over the fields of a restored StatefulSet, and does not report them as changed by hand", async () => {
  await using world = await startWorld();
  const { cluster } = await world.observe();
  await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
  const restart = { "f:annotations": { "f:kubectl.kubernetes.io/restartedAt": {} } };
  const template = { "f:metadata": restart, "f:spec": { "f:dnsPolicy": {} } };
  const fieldsV1 = {
    "f:metadata": { "f:labels": {} },
    "f:spec": { "f:selector": {}, "f:template": template },
  };
  const managedFields = [{ manager: "velero", operation: "Update", fieldsV1 }];
  world.server.change("statefulsets", "demo", { metadata: { managedFields } });
  expect((await world.observe()).workload).toMatchObject({
    changedByHand: null,
    needsRepair: true,
  });
  const patches: unknown[] = [];
  const { client } = world.api;
  const mergePatch = client.mergePatch.bind(client);
  client.mergePatch = (ref, patch, signal) => {
    patches.push(...listAt(patch, "metadata", "managedFields"));
    return mergePatch(ref, patch, signal);
  };

  await world.host.ensure(cluster, { ...workload(1, "node:1"), observedSize: 1 }, SIGNAL);

  const own = {
    "f:selector": {},
    "f:template": { ...template, "f:metadata": { "f:annotations": {} } },
  };
  expect(patches).toEqual([
    { manager: "raft-operator", operation: "Apply", fieldsV1: { "f:spec": own } },
  ]);
  expect((await world.observe()).workload).toMatchObject({
    changedByHand: null,
    needsRepair: false,
  });
});
