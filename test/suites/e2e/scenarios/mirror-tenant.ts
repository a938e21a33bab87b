import { writeToBoth } from "../acknowledged-writes.ts";
import { blockWith, MirrorBench } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";

const PAGE = "docs/operating/migration.md";
const ROLLBACK_PAGE = "docs/operating/promotion.md";

export const MIRROR_TENANT: Scenario = {
  name: "mirrors: a tenant moves to another cluster",
  unable: ({ testCluster }) =>
    testCluster === null ? "it needs a machine that reaches the pods" : null,
  run: (context) => MirrorBench.within(context, "moving", moveTenant),
};

async function moveTenant(bench: MirrorBench): Promise<void> {
  const follow = (what: string, text: string, page = PAGE): Promise<string> =>
    bench.context.step(what, () =>
      bench.run(blockWith(page, text).replaceAll(/team-a|databases/g, bench.namespace)),
    );
  await Promise.all(["shared", "second"].map((name) => bench.createCluster(name, { replicas: 1 })));
  await bench.apply("RaftUser", "vc1", { clusterName: "shared" });
  await bench.apply("RaftUser", "neighbour", { clusterName: "shared" });
  const from = await bench.connect("shared", "vc1");
  const neighbour = await bench.connect("shared", "neighbour");
  check((await from.put("first")) === "OK", "the tenant cannot write");

  await follow("the new tenant", "raftuser/vc1-moved");
  const to = await bench.connect("second", "vc1-moved");
  await follow("the mirror", "raftmirror/vc1");
  await using writes = writeToBoth(from, to);
  await writes.continued();
  await follow("the promotion", "promote vc1");
  await writes.continued();
  await writes.verify(() => to.keys());
  check((await to.keys()).includes("first"), "the initial copy lacks a key");
  check((await neighbour.put("a")) === "OK", "the fence has stopped another tenant");

  await follow("the way back", "delete raftmirror vc1", ROLLBACK_PAGE);
  check((await from.put("back")) === "OK", "the old tenant is still closed");
}
