import { restoreSnapshot } from "../../../../src/operator/backup/restore-snapshot.ts";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { RaftClusterSpec, RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { askedSettings, asProven } from "../../../../src/operator/crd/rollout.ts";
import type { HostObservation } from "../../../../src/operator/facts/host.ts";
import { KubernetesHost } from "../../../../src/operator/kubernetes-host/kubernetes-host.ts";
import type { StatefulSetManifest } from "../../../../src/operator/kubernetes-host/manifests/stateful-set.ts";
import {
  EventRecorder,
  EVENT_RECORDER_DEFAULTS,
} from "../../../../src/operator/kube-runtime/event-recorder.ts";
import { valueAt } from "../../../../src/utils/json.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import type { FakeInput } from "../../../support/fake-api-server.ts";
import { type ApiHarness, startApi } from "../kube-runtime/api-harness.ts";

const SIGNAL = new AbortController().signal;

type Name = "smallest" | "full" | "emptied";
type Stored = Record<
  Name,
  {
    readonly spec: RaftClusterSpec;
    /** The parts of the status that the StatefulSet was built from. */
    readonly status?: RaftClusterStatus;
    readonly statefulSet: FakeInput & Pick<StatefulSetManifest, "spec">;
  }
>;

/**
 * What releases wrote for these specs, made by their own code. `emptied`: the user left empty
 * fields behind. Never make it anew: clusters like these exist.
 */
const RELEASED = {
  first: readStored("released-stateful-sets.json"),
  df0e41b: readStored("released-stateful-sets-df0e41b.json"),
  "69a77b2": readStored("released-stateful-sets-69a77b2.json"),
  // Release 0.3.0 wrote exactly the same StatefulSets for these specs.
  c120983: readStored("released-stateful-sets-69a77b2.json"),
  "0.7.0": readStored("released-stateful-sets-60bebce.json"),
};

function readStored(file: string): Stored {
  return JSON.parse(
    readFileSync(new URL(`./manifests/${file}`, import.meta.url), "utf8"),
  ) as Stored;
}

/** A cluster of a release, with a pod of each ordinal, under the operator of today. */
class ReleasedCluster implements AsyncDisposable {
  readonly api: ApiHarness;
  readonly host: KubernetesHost;

  private constructor(api: ApiHarness) {
    this.api = api;
    const { client, clock, metrics } = api;
    const events = new EventRecorder(
      { ...EVENT_RECORDER_DEFAULTS, controller: "raft.crabmq.io/raft-operator", instance: "test" },
      { client, clock, unixMs: Date.now, logger: SILENT_LOGGER, metrics },
    );
    this.host = new KubernetesHost(
      { adminDial: "podName", operatorNamespace: null },
      {
        client,
        events,
        clock,
        unixMs: Date.now,
        newToken: () => "token",
        restoreSnapshot,
        hasSeen: () => false,
      },
    );
  }

  static async start(
    name: Name,
    release: keyof typeof RELEASED = "first",
  ): Promise<ReleasedCluster> {
    const api = await startApi();
    const { spec, status, statefulSet } = RELEASED[release][name];
    api.server.create("raftclusters", {
      metadata: { name: "demo", namespace: "default" },
      spec: { ...spec },
      status: { ...status, image: spec.image ?? "node:1", observedGeneration: 1 },
    });
    api.server.create("statefulsets", structuredClone(statefulSet));
    const { metadata } = statefulSet.spec.template;
    for (const ordinal of [0, 1, 2]) {
      api.server.create("pods", { metadata: { name: `demo-${ordinal}`, ...metadata } });
    }
    return new ReleasedCluster(api);
  }

  async observe(): Promise<HostObservation> {
    const seen = await this.host.observe({ namespace: "default", name: "demo" }, SIGNAL);
    if (seen === null) {
      throw new Error("the resource does not exist");
    }
    return seen;
  }

  /** As the plan does before each roll. */
  async ensure(): Promise<void> {
    const { cluster, workload } = await this.observe();
    const { size = 3, image = "" } = workload ?? {};
    const request = { size, image, minAvailable: 2, observedSize: size, observedVersion: null };
    await this.host.ensure(cluster, request, SIGNAL);
  }

  /** Ordinals of the pods that the operator restarts. */
  async rolled(): Promise<readonly number[]> {
    const { pods } = await this.observe();
    expect(pods).toHaveLength(3);
    return pods.filter(({ outdatedBy }) => outdatedBy === "spec").map(({ ordinal }) => ordinal);
  }

  change(spec: Record<string, unknown>): void {
    this.api.server.change("raftclusters", "demo", { spec });
  }

  /** As if the pods had been made by an operator with other defaults. */
  changeDefaults(): void {
    for (const ordinal of [0, 1, 2]) {
      this.api.server.change("pods", `demo-${ordinal}`, {
        metadata: { annotations: { "raft.crabmq.io/template-hash": "other defaults" } },
      });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.api[Symbol.asyncDispose]();
  }
}

const names: readonly Name[] = ["smallest", "full", "emptied"];

describe.each(["df0e41b", "69a77b2", "c120983"] as const)("a cluster that %s made", (release) => {
  it.each(names)("keeps its pods, and the machines for new ones: %s", async (name) => {
    await using released = await ReleasedCluster.start(name, release);
    const { nodeSelector, affinity } = RELEASED[release][name].statefulSet.spec.template.spec;

    await released.ensure();

    expect(await released.rolled()).toEqual([]);
    expect(nodeSelector).toMatchObject({ "kubernetes.io/arch": "amd64" });
    const stored = released.api.server.get("statefulsets", "demo")?.["spec"];
    expect(valueAt(stored, "template", "spec", "nodeSelector")).toEqual(nodeSelector);
    expect(valueAt(stored, "template", "spec", "affinity")).toEqual(affinity);
  });
});

describe("a cluster that release 0.7.0 made", () => {
  it.each(names)("keeps its pods and its whole pod template: %s", async (name) => {
    await using released = await ReleasedCluster.start(name, "0.7.0");

    await released.ensure();

    const { pods } = await released.observe();
    expect(pods.map(({ upToDate }) => upToDate)).toEqual([true, true, true]);
    const stored = released.api.server.get("statefulsets", "demo")?.["spec"];
    expect(valueAt(stored, "template")).toEqual(RELEASED["0.7.0"][name].statefulSet.spec.template);
  });
});

describe("a cluster that the first release made", () => {
  it.each(names)("keeps its pods under this operator, whatever its defaults: %s", async (name) => {
    await using released = await ReleasedCluster.start(name);
    expect(await released.rolled()).toEqual([]);

    await released.ensure();
    released.changeDefaults();

    expect((await released.observe()).workload?.upToDate).toBe(true);
    expect(await released.rolled()).toEqual([]);
  });

  it.each(names)("gets only options that its image knows: %s", async (name) => {
    await using released = await ReleasedCluster.start(name);

    await released.ensure();

    const stored = released.api.server.get("statefulsets", "demo")?.["spec"];
    const { containers } = RELEASED.first[name].statefulSet.spec.template.spec;
    expect(stored).toMatchObject({
      template: { spec: { containers: [{ args: containers[0]?.args }] } },
    });
  });

  it.each<[string, Name, Record<string, unknown>]>([
    ["an empty podTemplate", "smallest", { podTemplate: {} }],
    ["an empty podTemplate.spec", "smallest", { podTemplate: { spec: {} } }],
    ["empty labels", "smallest", { podTemplate: { metadata: { labels: {} } } }],
    ["an empty nodeSelector", "smallest", { podTemplate: { spec: { nodeSelector: {} } } }],
    ["empty imagePullSecrets", "smallest", { imagePullSecrets: [] }],
    ["no podTemplate any more", "emptied", { podTemplate: null }],
    ["no podTemplate.spec any more", "emptied", { podTemplate: { spec: null } }],
    ["no empty field any more", "emptied", { podTemplate: null, imagePullSecrets: null }],
  ])("keeps its pods with %s", async (_what, name, change) => {
    await using released = await ReleasedCluster.start(name);
    released.change(change);
    expect(await released.rolled()).toEqual([]);

    released.changeDefaults();
    expect(await released.rolled()).toEqual([]);
  });

  it.each<[string, Record<string, unknown>]>([
    ["a field that is set", { podTemplate: { spec: { nodeSelector: { disk: "ssd" } } } }],
    [
      "constraints that are turned off",
      { podTemplate: { spec: { topologySpreadConstraints: [] } } },
    ],
    ["affinity that is turned off", { podTemplate: { spec: { affinity: {} } } }],
    ["a user that the platform chooses", { podTemplate: { spec: { securityContext: {} } } }],
    ["another image", { image: "node:2" }],
    ["a limit that the first release had no field for", { connectionsMax: 5000 }],
  ])("is rolled for %s", async (_what, change) => {
    await using released = await ReleasedCluster.start("smallest");

    released.change(change);

    expect(await released.rolled()).toEqual([0, 1, 2]);
  });
});

it("gives the StatefulSet the proven template while a rollout is taken back", async () => {
  await using released = await ReleasedCluster.start("full", "0.7.0");
  const { server } = released.api;
  const template = (): unknown =>
    valueAt(server.get("statefulsets", "demo"), "spec", "template", "spec", "containers");
  const recorded = async () => asProven(askedSettings((await released.observe()).cluster)!);
  await released.ensure();
  const [before, proven] = [template(), await recorded()];
  released.change({ env: [{ name: "A", value: "b" }], podTemplate: null, logLevel: "error" });
  await released.ensure();
  expect(await released.rolled()).toEqual([0, 1, 2]);

  const { templateHash } = await recorded();
  const rollout = { phase: "TakenBack", templateHash, proven: { ...proven } };
  server.change("raftclusters", "demo", { status: { rollout } }, "status");
  expect((await released.observe()).workload?.upToDate).toBe(false);
  await released.ensure();

  expect(template()).toEqual(before);
  expect(await released.rolled()).toEqual([]);
});
