import { describe, expect, it } from "vitest";
import { RECOVER_FROM } from "../../../../src/operator/crd/api-types.ts";
import type { HostObservation } from "../../../../src/operator/facts/host.ts";
import type { FakeWorld } from "./fake-world.ts";
import { expectReady, look, reasons, settle, startCluster } from "./scaling-world.ts";

const START_MS = 1_000_000;
const BOTH = ["demo-0", "demo-2"];

/** Changes what the host shows from now on. */
function amend(
  world: FakeWorld,
  change: (seen: HostObservation) => Partial<HostObservation>,
): void {
  const observe = world.observe.bind(world);
  world.observe = async () => {
    const seen = await observe();
    return seen && { ...seen, ...change(seen) };
  };
}

/** Three members, of which only demo-1 responds. The others' pods are still ready. */
async function cutOffMajority(): Promise<FakeWorld> {
  const world = await startCluster(3);
  world.cutOff.add(0).add(2);
  await look(world);
  return world;
}

async function silentMajority(): Promise<FakeWorld> {
  const world = await cutOffMajority();
  world.unready.add(0).add(2);
  return world;
}

function requestOf(world: FakeWorld): string | undefined {
  return world.current().metadata.annotations?.[RECOVER_FROM];
}

function expectRefused(world: FakeWorld, why: string): void {
  const refusal = world.events.findLast(({ reason }) => reason === "RecoveryRefused");
  expect(refusal?.message).toContain(why);
  expect([requestOf(world), world.current().status?.recovery]).toEqual([undefined, undefined]);
  expect([...world.abandoned]).toEqual([]);
  expect(world.writes).not.toContain("recover");
}

describe("a recovery beside members that do not respond", () => {
  it("is refused with the complete command until all of them are named", async () => {
    const world = await silentMajority();
    world.askForRecovery(1, { down: ["demo-0"], keepsRevision: true });
    await look(world);
    expectRefused(
      world,
      "kubectl raft recover demo --namespace default --from demo-1 --keep-revision --down demo-0,demo-2",
    );

    world.askForRecovery(1, { down: BOTH });
    await settle(world);

    expectReady(world, [3, 4, 5]);
  });

  it("takes neither a missing pod nor one that does not start for a lost store", async () => {
    const world = await startCluster(3);
    world.unmade.add(0);
    world.pods.delete(0);
    world.starting.add(2);
    world.askForRecovery(1, { down: [] });

    await look(world);

    expectRefused(world, "demo-0, demo-2 cannot be reached");
  });

  it.each([
    { state: "do not run", isAbandoned: true },
    { state: "still run", isAbandoned: false },
  ])(
    "takes a missing or unused claim for lost only without a process (the pods $state)",
    async ({ isAbandoned }) => {
      const world = await startCluster(3);
      for (const ordinal of [0, 2]) {
        world[isAbandoned ? "starting" : "cutOff"].add(ordinal);
      }
      const claim = { storageClassName: null, isUnused: true };
      amend(world, ({ volumes }) => ({
        volumes: volumes
          .filter(({ ordinal }) => ordinal !== 0)
          .map((one) => (one.ordinal === 2 ? { ...one, claim } : one)),
      }));
      world.askForRecovery(1, { down: [] });

      await look(world);

      expect(reasons(world)).toContain(isAbandoned ? "Recovered" : "RecoveryRefused");
    },
  );

  it("waits for named pods that are ready, until their Kubernetes node is not", async () => {
    const world = await cutOffMajority();
    world.places.set(0, "far").set(2, "far");
    world.askForRecovery(1, { down: BOTH });
    await look(world);
    expect([requestOf(world), world.current().status?.recovery]).toEqual([
      expect.any(String),
      undefined,
    ]);

    amend(world, () => ({ silentMachines: new Set(["far"]) }));
    await look(world);

    expect(reasons(world)).toContain("Recovered");
  });
});

describe("a request that waits", () => {
  it("ends once the cluster has a leader, although its survivor is still silent", async () => {
    const world = await silentMajority();
    world.cutOff.add(1);
    world.askForRecovery(1, { down: BOTH });
    await look(world);
    expect(requestOf(world)).toBeDefined();

    world.cutOff.delete(0);
    world.cutOff.delete(2);
    await look(world);

    expectRefused(world, "the cluster has a leader");
  });

  it.each([
    ["the readiness probe still passes", []],
    ["demo-1 does not respond", [1]],
  ])("ends after ten minutes of the outage if %s", async (why, more) => {
    const world = await cutOffMajority();
    more.forEach((ordinal) => world.cutOff.add(ordinal));
    world.askForRecovery(1, { down: BOTH });
    await look(world, { nowMs: () => START_MS + 599_000 });
    expect(requestOf(world)).toBeDefined();

    await look(world, { nowMs: () => START_MS + 600_000 });

    expectRefused(world, why);
  });
});

describe("a request for another cluster", () => {
  it("is refused, although its survivor and store are right", async () => {
    const world = await silentMajority();
    world.askForRecovery(1, { clusterId: "earlier" });

    await look(world);

    expectRefused(world, "the request is for cluster earlier");
  });

  it.each(["", "/keep-revision"])("is assumed for POD/STOREID%s, which has no id", async (end) => {
    const world = await silentMajority();
    world.annotateRecovery(`demo-1/${world.volumes.get(1)?.storeId}${end}`);

    await look(world);

    expectRefused(world, "use kubectl raft recover from the operator's release");
  });
});

describe("a recovery that has begun", () => {
  /** Stops a recovery before its survivor is called. The result lets the calls through again. */
  async function begin(world: FakeWorld): Promise<() => void> {
    const recover = world.recover.bind(world);
    world.recover = () => Promise.reject(world.noAnswer());
    world.askForRecovery(1);
    await look(world);
    expect(world.current().status?.recovery).toBeDefined();
    return () => (world.recover = recover);
  }

  /** Leaves the record and the request as operator 0.7.0 writes them. */
  function asOfRelease(world: FakeWorld): void {
    const { recovery, ...status } = world.current().status ?? {};
    if (recovery !== undefined) {
      const { down: _down, ...older } = recovery;
      world.setStatus({ ...status, recovery: older });
      world.annotateRecovery(`demo-1/${recovery.storeID}/keep-revision`);
    }
  }

  it("is cancelled if a named pod is ready again before the survivor is called", async () => {
    const world = await silentMajority();
    const goOn = await begin(world);
    world.unready.clear();
    goOn();

    await look(world);

    expect(reasons(world)).toContain("RecoveryGivenUp");
    expect([world.writes.includes("recover"), world.abandoned.size]).toEqual([false, 0]);
  });

  it("finishes without its request", async () => {
    const world = await silentMajority();
    const goOn = await begin(world);
    await world.forgetRecoveryRequest(world.current());
    goOn();

    await settle(world);

    expectReady(world, [3, 4, 5]);
  });

  it("finishes once the survivor has been called, also if 0.7.0 has begun it", async () => {
    const world = await silentMajority();
    world.leaderAnswer = () => {
      world.leaderAnswer = () => undefined;
      asOfRelease(world);
      world.unready.clear();
    };
    world.askForRecovery(1);

    await settle(world);

    expect(reasons(world)).toContain("Recovered");
    expect(reasons(world)).not.toContain("RecoveryGivenUp");
  });

  it("keeps the revision if a request to 0.7.0 has asked for that", async () => {
    const world = await startCluster(3);
    [0, 2].forEach((ordinal) => world.loseVolume(ordinal));
    const goOn = await begin(world);
    asOfRelease(world);
    goOn();
    const recover = world.recover.bind(world);
    const raises: unknown[] = [];
    world.recover = (target, call) => {
      raises.push(call.raise);
      return recover(target, call);
    };

    await settle(world);

    expect(raises).toEqual([undefined]);
    expectReady(world, [0, 1, 2]);
  });
});

describe("the status beside a majority that does not respond", () => {
  it("is Unknown while the pods are being deleted, and Stalled if that lasts", async () => {
    const world = await startCluster(3);
    world.podsMadeMs = START_MS;
    world.finishTermination = () => undefined;
    for (const [ordinal, pod] of world.pods) {
      pod.terminating = ordinal !== 1;
    }
    await look(world);
    expect([world.condition("Available"), world.condition("Stalled")]).toEqual([
      "Unknown/AdminUnreachable",
      "False/NotStalled",
    ]);

    const later = { nowMs: () => START_MS + 600_000 };
    await look(world, later);
    expect(world.condition("Stalled")).toBe("True/AdminUnreachable");
    expect(world.message("Stalled")).toContain("may still serve clients");

    for (const ordinal of [0, 2]) {
      world.unmade.add(ordinal);
      world.pods.delete(ordinal);
    }
    await look(world, later);
    expect([world.condition("Available"), world.condition("Stalled")]).toEqual([
      "False/QuorumLost",
      "True/QuorumLost",
    ]);
  });

  it("is Unknown if only the leader responds", async () => {
    const world = await startCluster(3);
    const { leader, members = [] } = world.current().status ?? {};
    for (const { ordinal } of members.filter(({ podName }) => podName !== leader?.podName)) {
      world.silent.add(ordinal);
    }

    await look(world);

    expect(world.condition("Available")).toBe("Unknown/AdminUnreachable");
  });
});
