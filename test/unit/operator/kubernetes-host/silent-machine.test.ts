import { expect, it } from "vitest";
import type { ObservedPod } from "../../../../src/operator/facts/ask.ts";
import { judge } from "../../../../src/operator/verdicts/judge.ts";
import { observe, startCluster } from "../reconcile/scaling-world.ts";
import { LABELS, startWorld } from "./kubernetes-world.ts";

it.each([
  ["Unknown", "its Kubernetes node m is not ready, and may be dead or cut off"],
  ["True", "its admin port does not answer"],
])("explains a silent member whose Kubernetes node has Ready %s", async (status, reason) => {
  await using world = await startWorld();
  world.server.create("nodes", {
    metadata: { name: "m" },
    status: { conditions: [{ type: "Ready", status }] },
  });
  world.server.create("pods", {
    metadata: { name: "demo-2", labels: LABELS },
    spec: { nodeName: "m" },
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "False" }],
      containerStatuses: [{ name: "node", state: { running: {} } }],
    },
  });
  const { silentMachines = new Set<string>() } = await world.observe();
  const running = await startCluster(3);
  const seen = await observe(running, running);
  const report = { kind: "unreachable", reason: "its admin port does not answer" } as const;
  const pods = seen.pods.map(
    (one): ObservedPod =>
      one.pod.ordinal === 2 ? { pod: { ...one.pod, machine: "m", ready: false }, report } : one,
  );

  const { conditions, assessment } = judge(
    { ...seen, pods, silentMachines },
    { nowMs: Date.now(), mayMove: false },
  );

  expect(conditions.Degraded.message).toBe(`not healthy: demo-2 (${reason})`);
  expect(assessment.members[2]?.notReadyReason === reason).toBe(status === "Unknown");
});
