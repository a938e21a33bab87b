import { observe, SIGNAL } from "../reconcile/scaling-world.ts";
import { look } from "../../../../src/operator/facts/look.ts";
import { describe, expect, it } from "vitest";
import { AdminError } from "../../../../src/operator/admin/admin-client.ts";
import type { AdminApi } from "../../../../src/operator/admin/admin-client.ts";
import type { Host } from "../../../../src/operator/facts/host.ts";
import { FakeWorld, KEY } from "../reconcile/fake-world.ts";

const refuse = (): Promise<never> => Promise.reject(new Error("asked"));
const UNASKED: AdminApi = {
  status: refuse,
  bootstrap: refuse,
  join: refuse,
  recover: refuse,
  giveUpRecovery: refuse,
  readAccess: refuse,
  carryAccess: refuse,
  startScrub: refuse,
  restart: refuse,
  setAuthMode: refuse,
  setDefaultLimits: refuse,
  addLearnerNode: refuse,
  addNode: refuse,
  removeNode: refuse,
  transferLeadership: refuse,
};

async function makeWorld(size: number): Promise<FakeWorld> {
  const world = new FakeWorld();
  await world.ensure(world.current(), {
    size,
    image: "i",
    minAvailable: 1,
    observedSize: null,
    observedVersion: null,
  });
  return world;
}

describe("an observation", () => {
  it("is null where there is no resource", async () => {
    const world = new FakeWorld();
    world.cluster = null;

    expect(await look(world, KEY, SIGNAL)).toBeNull();
  });

  it("asks every running pod, a bounded number at a time", async () => {
    const size = 12;
    const world = await makeWorld(size);
    let now = 0;
    let most = 0;
    const asked: string[] = [];
    const admin: AdminApi = {
      ...UNASKED,
      status: async (target, options) => {
        asked.push(target.address);
        now += 1;
        most = Math.max(most, now);
        expect([options.deadlineMs, target.token]).toEqual([50, "token"]);
        await Promise.resolve();
        now -= 1;
        return world.status(target);
      },
    };

    const observation = await observe(world, admin);

    expect(asked).toEqual(Array.from({ length: size }, (_, ordinal) => String(ordinal)));
    expect(most).toBe(9);
    expect(observation.pods.map(({ report }) => report.kind)).toEqual(
      Array.from({ length: size }, () => "answered"),
    );
  });

  it("tells each node the size of its volume's claim, where it is known and of use", async () => {
    const world = await makeWorld(5);
    const sizes = [2 ** 30, 2 ** 31, 1000, 2 ** 63];
    const told: (number | undefined)[] = [];
    const host: Host = Object.create(world, {
      observe: {
        value: async () => {
          const seen = await world.observe();
          const volumes = seen?.volumes.map((volume) => {
            const bytes = sizes[volume.ordinal];
            return { ...volume, ...(bytes === undefined ? {} : { bytes }) };
          });
          return { ...seen, volumes };
        },
      },
    });
    const admin: AdminApi = {
      ...UNASKED,
      status: async (target, { claimBytes }) => {
        told[Number(target.address)] = claimBytes;
        return await world.status(target);
      },
    };

    await observe(host, admin);

    expect(told).toEqual([2 ** 30, 2 ** 31, undefined, undefined, undefined]);
  });

  it("tells each node where the members are, as far as the host knows", async () => {
    const world = await makeWorld(3);
    const told: unknown[] = [];
    const host: Host = Object.create(world, {
      observe: {
        value: async () => {
          const seen = await world.observe();
          const pods = seen?.pods.map((pod) =>
            pod.ordinal === 1 ? pod : { ...pod, peerFoundAt: `10.0.0.${pod.ordinal}:2380` },
          );
          return { ...seen, pods };
        },
      },
    });
    const admin: AdminApi = {
      ...UNASKED,
      status: async (target, { peerPlaces }) => {
        told.push(peerPlaces);
        return await world.status(target);
      },
    };

    const observation = await observe(host, admin);

    const addresses = observation.pods.map(({ pod }) => pod.peerAddress);
    const places = [
      { address: addresses[0], foundAt: "10.0.0.0:2380" },
      { address: addresses[2], foundAt: "10.0.0.2:2380" },
    ];
    expect(told).toEqual([places, places, places]);
  });

  it("tells each node how its cluster is scaled, for clients that want to change members", async () => {
    const world = await makeWorld(2);
    const told: unknown[] = [];
    const scaleCommand = "kubectl scale raft demo --replicas=N";
    const host: Host = Object.create(world, {
      observe: { value: async () => ({ ...(await world.observe()), scaleCommand }) },
    });
    const admin: AdminApi = {
      ...UNASKED,
      status: async (target, options) => {
        told.push(options.scaleCommand);
        return await world.status(target);
      },
    };

    await observe(host, admin);

    expect(told).toEqual([scaleCommand, scaleCommand]);
  });

  it("asks neither a pod that does not run nor one that goes", async () => {
    const world = await makeWorld(3);
    world.terminatesAtOnce = false;
    world.starting.add(1);
    await world.deletePod(world.current(), {
      ordinal: 2,
      uid: world.pods.get(2)!.uid,
      evict: false,
    });

    const observation = await observe(world, world);

    expect(observation.pods.map(({ report }) => report)).toMatchObject([
      { kind: "answered" },
      { kind: "unreachable", reason: "ContainerCreating" },
      { kind: "unreachable", reason: "it is being stopped" },
    ]);
  });

  it("asks nobody while the resource is being deleted", async () => {
    const world = await makeWorld(1);
    world.delete();
    const admin: AdminApi = {
      ...UNASKED,
      status: () => Promise.reject(new Error("asked")),
    };

    const observation = await observe(world, admin);

    expect(observation.pods[0]?.report.kind).toBe("unreachable");
  });

  it("passes on what is not a node's failure", async () => {
    const world = await makeWorld(1);
    const admin: AdminApi = {
      ...UNASKED,
      status: () => Promise.reject(new TypeError("a bug")),
    };

    await expect(observe(world, admin)).rejects.toThrow(TypeError);
  });

  it("says the same of the same failure, whatever the details", async () => {
    const world = await makeWorld(1);
    let tries = 0;
    const admin: AdminApi = {
      ...UNASKED,
      status: ({ address }) => {
        tries += 1;
        const detail = { code: "UNREACHABLE", address } as const;
        return Promise.reject(new AdminError(`port ${tries} reset`, detail));
      },
    };
    const answer = () => observe(world, admin);

    const [first, second] = [await answer(), await answer()];

    expect(first.pods[0]?.report).toEqual(second.pods[0]?.report);
  });
});
