import { expect, it } from "vitest";
import { TRIAL_REQUEST } from "../../../../../src/operator/crd/api-types.ts";
import { textAt } from "../../../../../src/utils/json.ts";
import { eventually } from "../../../../support/eventually.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { runRaftctl, startServer } from "../in-fake-kubernetes.ts";

it.each([
  [true, 0, "has passed: now"],
  [false, 1, "has failed: now"],
])("reports only the result of its own trial (succeeded: %s)", async (succeeded, code, text) => {
  const server = await startServer();
  server.create("raftclusters", raftCluster("demo"));
  const run = (): ReturnType<typeof runRaftctl> =>
    runRaftctl("trial-restore", "demo", "-n", "default");
  expect(await run()).toEqual([78, expect.stringContaining("has no spec.backup")]);

  const backup = { schedule: "@daily", destination: { s3: { bucket: "b" } } };
  server.change("raftclusters", "demo", { spec: { backup } });
  const report = (id: string, lastTrialRestore: object): unknown =>
    server.change(
      "raftclusters",
      "demo",
      { status: { archive: { requestedTrial: { id }, lastTrialRestore } } },
      "status",
    );
  report("earlier", { succeeded: !succeeded, message: "earlier" });
  const running = run();
  const id = await eventually(() => {
    const found = textAt(
      server.get("raftclusters", "demo"),
      "metadata",
      "annotations",
      TRIAL_REQUEST,
    );
    expect(found).not.toBeNull();
    return found ?? "";
  });
  report(id, { succeeded, message: "now" });

  expect(await running).toEqual([code, expect.stringContaining(text)]);
});
