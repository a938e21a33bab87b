import { expect, it } from "vitest";
import { wantedImage } from "../../../../src/operator/plan/image.ts";
import { observe, startCluster } from "./scaling-world.ts";

it("keeps the image of a cluster whose lost status the CRD has replaced with its default", async () => {
  const running = await startCluster(1);
  const seen = await observe(running, running);
  const { image: _unset, ...spec } = seen.cluster.spec;
  const imageWith = (observedGeneration: number): string => {
    const cluster = { ...seen.cluster, spec, status: { observedGeneration } };
    return wantedImage({ ...seen, cluster, pods: [] }, "newer");
  };

  expect([imageWith(-1), imageWith(1)]).toEqual([seen.workload?.image, "newer"]);
});
