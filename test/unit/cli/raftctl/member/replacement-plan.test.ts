import { expect, it } from "vitest";
import { planReplacement } from "../../../../../src/cli/raftctl/member/replacement-plan.ts";
import { ReplacementWorld } from "../../../operator/reconcile/replacement-world.ts";
import { observe } from "../../../operator/reconcile/scaling-world.ts";

it.each<[string, (world: ReplacementWorld) => unknown, string, string]>([
  ["all members work", () => null, "possible", "delete demo-1 and its volume data-demo-1"],
  ["the member is down", (world) => world.cutOff.add(1), "possible", "demo-0 (node 1), demo-2"],
  ["another member is down", (world) => world.cutOff.add(2), "refused", "not healthy: demo-2"],
  ["there is no quorum", (world) => world.cutOff.add(1).add(2), "refused", "no leader"],
  ["the member has diverged", (world) => world.diverged.add(1), "refused", "--accept-data-loss"],
])("plans the replacement of demo-1 if %s", async (_what, cause, kind, text) => {
  const world = await ReplacementWorld.start({});
  cause(world);
  const answers = (await observe(world, world)).pods.map(({ pod, report }) => ({
    endpoint: { name: pod.name, address: "", peerAddress: pod.peerAddress, token: "" },
    status: report.kind === "answered" ? report.status : null,
    problem: "",
  }));

  const plan = planReplacement(
    { resource: world.current(), answers, isLocal: false, commandLine: (words) => words },
    { nodeID: "2", acceptsDataLoss: false },
  );

  expect(plan.kind).toBe(kind);
  expect(JSON.stringify(plan)).toContain(text);
});
