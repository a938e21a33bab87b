import { expect, it } from "vitest";
import { SIGNAL, startWorld } from "./kubernetes-world.ts";

it("names the complete backup with the highest revision, but none of an earlier cluster", async () => {
  await using world = await startWorld();
  world.server.change("raftclusters", "demo", { status: { clusterID: "ours" } }, "status");
  const { cluster } = await world.observe();
  expect(await world.host.latestBackup(cluster, SIGNAL)).toBeNull();
  for (const [name, phase, clusterId, revision] of [
    ["latest", "Complete", "ours", 20],
    ["older", "Complete", "ours", 10],
    ["failed", "Failed", "ours", 30],
    ["foreign", "Complete", "earlier", 40],
  ] as const) {
    const location = `s3://bucket/default/demo/${clusterId}/${name}.db`;
    world.server.create("raftbackups", { metadata: { name }, spec: { clusterName: "demo" } });
    world.server.change("raftbackups", name, { status: { phase, location, revision } }, "status");
  }

  expect(await world.host.latestBackup(cluster, SIGNAL)).toEqual({ name: "latest", revision: 20 });
});
