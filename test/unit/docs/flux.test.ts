import { readFileSync } from "node:fs";
import { evaluate } from "@marcbachmann/cel-js";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { API_GROUP, API_VERSION, KIND } from "../../../src/operator/crd/api-types.ts";
import { valueAt } from "../../../src/utils/json.ts";
import { readBlocks } from "../../support/manual.ts";
import { repositoryPath } from "../manifests/repository.ts";
import type { FakeWorld } from "../operator/reconcile/fake-world.ts";
import { look, settle, startCluster } from "../operator/reconcile/scaling-world.ts";

interface HealthCheck {
  readonly apiVersion: string;
  readonly kind: string;
  readonly inProgress: string;
  readonly failed?: string;
  readonly current: string;
}

function manualCheck(kind: string = KIND): HealthCheck {
  const text = readBlocks("docs/operating/gitops.md")
    .map((block) => block.text)
    .find((block) => block.startsWith("healthCheckExprs:"));
  const { healthCheckExprs } = parse(text ?? "") as { healthCheckExprs: readonly HealthCheck[] };
  return healthCheckExprs.find((check) => check.kind === kind)!;
}

/** Returns the status that the API server shows until the operator writes one. */
function defaultStatus(plural: string): unknown {
  const crd = parse(readFileSync(repositoryPath(`crds/${plural}.${API_GROUP}.yaml`), "utf8"));
  return valueAt(crd.spec.versions[0].schema.openAPIV3Schema, "properties", "status", "default");
}

/** What Flux makes of the resource: the first expression in this order that is true. */
function judge(check: HealthCheck, status: unknown): string {
  const order = ["inProgress", "failed", "current"] as const;
  return (
    order.find((name) => evaluate(check[name] ?? "false", { status }) === true) ?? "inProgress"
  );
}

function healthOf(world: FakeWorld): string {
  const status = world.current().status ?? defaultStatus("raftclusters");
  return judge(manualCheck(), JSON.parse(JSON.stringify(status)));
}

it.each(["raftclusters", "raftusers", "raftmirrors", "raftbackups"])(
  "lets Flux wait for %s that the operator has not seen",
  (plural) => {
    expect(defaultStatus(plural)).toEqual({ observedGeneration: -1 });
  },
);

it.each([
  ["True", "Ready", "current"],
  ["False", "ClusterClosed", "current"],
  ["False", "ClusterNotFound", "inProgress"],
])("lets Flux take a user with Ready %s (%s) as %s", (status, reason, health) => {
  const conditions = [{ type: "Ready", status, reason }];

  expect(judge(manualCheck("RaftUser"), { conditions })).toBe(health);
});

it("lets Flux wait for a cluster that starts or stops, and not for a suspended one", async () => {
  expect(manualCheck()).toMatchObject({ apiVersion: `${API_GROUP}/${API_VERSION}`, kind: KIND });
  const world = await startCluster(3);
  expect(healthOf(world)).toBe("current");

  world.terminatesAtOnce = false;
  const finishTermination = world.finishTermination.bind(world);
  world.finishTermination = () => undefined;
  world.setField({ suspend: true });
  await look(world);
  expect(healthOf(world)).toBe("inProgress");
  finishTermination();
  await look(world);
  expect(healthOf(world)).toBe("current");

  world.finishTermination = finishTermination;
  world.starting.add(0).add(1).add(2);
  world.setField({ suspend: false });
  await look(world);
  expect(healthOf(world)).toBe("inProgress");
  world.starting.clear();
  await settle(world);
  expect(healthOf(world)).toBe("current");

  world.wipeStatus();
  expect(healthOf(world)).toBe("inProgress");
});

it("lets Flux give up where a person has to act", async () => {
  const world = await startCluster(3);
  world.diverged.add(1);

  await settle(world);

  expect(world.condition("Stalled")).toMatch(/^True/);
  expect(healthOf(world)).toBe("failed");
});
