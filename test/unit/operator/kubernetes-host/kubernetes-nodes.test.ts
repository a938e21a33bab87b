import { describe, expect, it } from "vitest";
import { PODS } from "../../../../src/operator/kube-runtime/kube-kinds.ts";
import { KubernetesNodes } from "../../../../src/operator/kubernetes-host/kubernetes-nodes.ts";
import { eventually } from "../../../support/eventually.ts";
import type { FakeInput } from "../../../support/fake-api-server.ts";
import { LABELS, SIGNAL, startWorld, type World } from "./kubernetes-world.ts";

const READY = { conditions: [{ type: "Ready", status: "True" }] };

function makeMachine(world: World, name: string, more: Partial<FakeInput> = {}): void {
  const labels = { "kubernetes.io/hostname": name, zone: name.slice(0, 1) };
  world.server.create("nodes", { metadata: { name, labels }, status: READY, ...more });
}

/** A pod of the cluster on a machine, with its volume. */
function place(
  world: World,
  ordinal: number,
  pod: {
    readonly machine: string;
    readonly spec?: Readonly<Record<string, unknown>>;
    readonly volume?: Readonly<Record<string, unknown>>;
  },
): void {
  const claim = `data-demo-${ordinal}`;
  world.server.create("persistentvolumes", {
    metadata: { name: `pv-${ordinal}` },
    spec: pod.volume ?? {},
  });
  world.server.create("persistentvolumeclaims", {
    metadata: { name: claim, labels: LABELS },
    spec: { volumeName: `pv-${ordinal}` },
  });
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: claim } }];
  world.server.create("pods", {
    metadata: { name: `demo-${ordinal}`, labels: LABELS },
    spec: { nodeName: pod.machine, volumes, ...pod.spec },
    status: { phase: "Running", ...READY },
  });
}

async function withRoom(world: World): Promise<string[]> {
  const { pods } = await world.observe();
  return pods.filter(({ hasBetterMachine }) => hasBetterMachine === true).map(({ name }) => name);
}

function requestsFor(world: World, plural: string): number {
  return world.server.requests.filter(({ path }) => path.endsWith(`/${plural}`)).length;
}

const onlyIn = (key: string, value: string): Record<string, unknown> => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }],
});

describe("whether a pod could run on another machine", () => {
  async function startCrowded(
    pod: Omit<Parameters<typeof place>[2], "machine"> = {},
  ): Promise<World> {
    const world = await startWorld();
    makeMachine(world, "a1");
    makeMachine(world, "b1");
    place(world, 0, { machine: "a1", ...pod });
    place(world, 1, { machine: "b1", ...pod });
    place(world, 2, { machine: "a1", ...pod });
    return world;
  }

  it("is so for those that share one, where a third machine is free", async () => {
    await using world = await startCrowded();
    makeMachine(world, "c1");

    expect(await withRoom(world)).toEqual(["demo-0", "demo-2"]);
    expect((await world.observe()).pods.map(({ machine }) => machine)).toEqual(["a1", "b1", "a1"]);
  });

  it.each([
    ["there is no third", null],
    ["it is cordoned", { spec: { unschedulable: true } }],
    ["it is not ready", { status: { conditions: [{ type: "Ready", status: "Unknown" }] } }],
    ["it has a taint", { spec: { taints: [{ key: "gpu", value: "yes", effect: "NoSchedule" }] } }],
  ])("is not so where %s", async (_why, machine) => {
    await using world = await startCrowded();
    if (machine !== null) {
      makeMachine(world, "c1", machine);
    }

    expect(await withRoom(world)).toEqual([]);
  });

  it.each([
    [
      "the volume is on its machine's disk",
      { volume: { nodeAffinity: { required: onlyIn("kubernetes.io/hostname", "a1") } } },
    ],
    [
      "the volume cannot leave its zone",
      { volume: { nodeAffinity: { required: onlyIn("zone", "a") } } },
    ],
    ["the pod may not run there", { spec: { nodeSelector: { disk: "fast" } } }],
  ])("is not so where %s", async (_why, pod) => {
    await using world = await startCrowded(pod);
    makeMachine(world, "c1");

    expect(await withRoom(world)).toEqual([]);
  });

  it("is asked again after a failed read, but does not hold up the cluster for long", async () => {
    await using world = await startCrowded();
    let nowMs = 0;
    const clocks = { nowMs: () => nowMs, unixMs: () => nowMs };
    const nodes = new KubernetesNodes({ client: world.api.client, ...clocks });
    const { items: pods } = await world.api.client.list(PODS, { namespace: "default" }, SIGNAL);
    world.server.fail(({ path }) => path.endsWith("/nodes"), { kind: "status", status: 500 });
    const read = () => nodes.zonesOf({ pods, status: undefined }, SIGNAL);

    await expect(read()).rejects.toMatchObject({ code: "UNAVAILABLE" });
    nowMs += 30_000;
    expect(await read()).toBeUndefined();
  });

  it("is read afresh before a change of volumes removes a member", async () => {
    await using world = await startWorld();
    for (const [ordinal, zone] of ["a", "b", "c"].entries()) {
      const metadata = { name: zone, labels: { "topology.kubernetes.io/zone": zone } };
      makeMachine(world, zone, { metadata });
      place(world, ordinal, { machine: zone });
    }
    let nowMs = 0;
    const clocks = { nowMs: () => nowMs, unixMs: () => nowMs };
    const nodes = new KubernetesNodes({ client: world.api.client, ...clocks });
    const { items: pods } = await world.api.client.list(PODS, { namespace: "default" }, SIGNAL);
    const member = { nodeID: "1", ordinal: 0, storeID: "store", startedAt: "" };
    const operation = { type: "RemoveMember", cause: "VolumeChange", ...member } as const;
    const read = async () => (await nodes.zonesOf({ pods, status: { operation } }, SIGNAL))?.open;
    expect(await read()).toEqual(new Set("abc"));

    world.server.change("nodes", "c", { spec: { unschedulable: true } });
    nowMs += 1000;

    expect(await read()).toEqual(new Set("ab"));
  });

  it("is so where volume and pod allow the machine", async () => {
    const taint = { key: "db", value: "raft", effect: "NoSchedule" };
    await using world = await startCrowded({
      volume: { nodeAffinity: { required: onlyIn("zone", "a") } },
      spec: {
        tolerations: [{ key: "db", operator: "Equal", value: "raft" }],
        affinity: {
          nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: onlyIn("zone", "a") },
        },
      },
    });
    makeMachine(world, "a2", { spec: { taints: [taint] } });

    expect(await withRoom(world)).toEqual(["demo-0", "demo-2"]);
  });

  it("is so although pods without a member are not ready", async () => {
    await using world = await startCrowded();
    makeMachine(world, "c1");
    place(world, 3, { machine: "c1" });
    world.server.change("pods", "demo-3", { status: { conditions: [] } }, "status");
    const members = [0, 1, 2].map((ordinal) => ({ podName: `demo-${ordinal}` }));
    world.server.change("raftclusters", "demo", { status: { members } }, "status");

    expect(await withRoom(world)).toEqual(["demo-0", "demo-2"]);
  });

  it("is so for two of five members on one machine, but only after a recovery", async () => {
    await using world = await startCrowded();
    for (const [ordinal, machine] of [
      [3, "c1"],
      [4, "d1"],
    ] as const) {
      makeMachine(world, machine);
      place(world, ordinal, { machine });
    }
    makeMachine(world, "e1");
    expect(await withRoom(world)).toEqual([]);

    const abandoned = { clusterIDs: ["old"], volumes: [] };
    world.server.change("raftclusters", "demo", { status: { abandoned } }, "status");

    expect(await withRoom(world)).toEqual(["demo-0", "demo-2"]);
  });

  it("is not asked for members that are spread", async () => {
    await using world = await startWorld();
    for (const [ordinal, machine] of ["a1", "b1", "c1"].entries()) {
      makeMachine(world, machine);
      place(world, ordinal, { machine });
    }

    await world.observe();
    await world.observe();

    // Nothing lists all machines. One is read by name for its zone, and remembered to have none.
    const asked = world.server.requests.filter(({ path }) => path.endsWith("/nodes"));
    expect(asked.map(({ query }) => query.get("fieldSelector"))).toEqual(["metadata.name=a1"]);
  });

  it.each([
    ["once a minute for all clusters, and of each volume once", null, 2],
    ["each time while a pod was placed less than a minute ago", 0, 3],
  ])("is asked %s", async (_often, placedMs, requests) => {
    await using world = await startCrowded();
    makeMachine(world, "c1");
    if (placedMs !== null) {
      const lastTransitionTime = new Date(placedMs).toISOString();
      const scheduled = { type: "PodScheduled", status: "True", lastTransitionTime };
      const conditions = [...READY.conditions, scheduled];
      world.server.change("pods", "demo-2", { status: { conditions } }, "status");
    }
    let nowMs = 0;
    const machines = new KubernetesNodes({
      client: world.api.client,
      nowMs: () => nowMs,
      unixMs: () => nowMs,
    });
    const list = async (plural: "pods" | "persistentvolumeclaims"): Promise<never[]> =>
      (
        await world.api.client.list(
          { group: "", version: "v1", plural, kind: "" },
          { namespace: "default" },
          SIGNAL,
        )
      ).items as never[];
    const facts = {
      pods: await list("pods"),
      claims: await list("persistentvolumeclaims"),
      status: undefined,
    };

    for (const atMs of [0, 1000, 59_000, 61_000]) {
      nowMs = atMs;
      expect((await machines.podsWithBetterNode(facts, SIGNAL)).podNames?.size).toBe(2);
    }

    expect(requestsFor(world, "nodes")).toBe(requests);
    expect(requestsFor(world, "persistentvolumes")).toBe(2);
  });

  it("is asked anew for a member that moves, and once more when it has a machine again", async () => {
    await using world = await startCrowded();
    makeMachine(world, "c1");
    expect(await withRoom(world)).toEqual(["demo-0", "demo-2"]);
    const podUID = world.server.get("pods", "demo-2")!.metadata.uid;
    const record = (move: unknown): unknown =>
      world.server.change("raftclusters", "demo", { status: { move } }, "status");
    const roomOf = async (): Promise<boolean | null | undefined> =>
      (await world.observe()).pods[2]?.hasBetterMachine;

    // The list of a moment ago still has it.
    world.server.change("nodes", "c1", { spec: { unschedulable: true } });
    expect(await roomOf()).toBe(true);
    record({ podName: "demo-2", podUID, machine: "a1" });
    await eventually(async () => expect(await roomOf()).toBe(false));

    const conditions = (lastTransitionTime: string): unknown[] => [
      { type: "Ready", status: "False" },
      { type: "PodScheduled", status: "True", lastTransitionTime },
    ];
    const start = (sinceMs: number): unknown =>
      world.server.change(
        "pods",
        "demo-2",
        { status: { conditions: conditions(new Date(Date.now() - sinceMs).toISOString()) } },
        "status",
      );
    start(1000);
    record({ podName: "demo-2", podUID: "an earlier one", machine: "a1" });
    expect(await roomOf()).toBe(false);
    start(3_600_000);
    expect(await roomOf()).toBeNull();
  });

  it("is not known to an operator that may not read machines, which goes on", async () => {
    await using world = await startCrowded();
    makeMachine(world, "c1");
    world.server.fail(({ path }) => path.endsWith("/nodes"), { kind: "status", status: 403 });

    expect(await withRoom(world)).toEqual([]);
  });
});
