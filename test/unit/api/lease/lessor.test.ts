import { describe, expect, it } from "vitest";
import { Lessor, type LeaseTime } from "../../../../src/api/lease/lessor.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import { LOSS_MARK } from "../../../../src/model/after-loss.ts";
import type { LeaseId } from "../../../../src/state-machine/kv/commands/operations.ts";
import { createDeferred } from "../../../../src/utils/deferred.ts";
import { put } from "../../../support/kv-driver.ts";
import { LeaseCluster } from "./lease-cluster.ts";

const ELECTION_MS = 1000;

function start(): { readonly cluster: LeaseCluster; readonly lessor: Lessor } {
  const cluster = new LeaseCluster();
  const lessor = new Lessor({ electionTimeoutMs: ELECTION_MS }, cluster.dependencies());
  // It notices that it leads.
  cluster.clock.advance(500);
  return { cluster, lessor };
}

async function ask(
  lessor: Lessor,
  id: LeaseId,
  isRenewal: boolean,
): Promise<LeaseTime | undefined> {
  const [time] = await lessor.answer([{ id, isRenewal }], { deadlineMs: 0 });
  return time;
}

describe("the leader", () => {
  it("ends a lease with its keys, at one revision, when its time has run out and not before", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 5, "a", "b");
    await cluster.grant(2, 60, "c");
    const before = cluster.driver.machine.revision();

    await cluster.wait(4);
    expect(cluster.keys).toBe("a b c");
    expect(await ask(lessor, 1, false)).toBe(1000);
    await cluster.wait(1);

    expect(cluster.keys).toBe("c");
    expect(cluster.driver.machine.revision()).toBe(before + 1);
    expect(await ask(lessor, 1, false)).toBe("unknown");
  });

  it("gives a renewed lease its full time again", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(2n ** 62n, 5, "a");
    for (let times = 0; times < 5; times += 1) {
      await cluster.wait(4);
      expect(await ask(lessor, 2n ** 62n, true)).toBe(5000);
    }
    await cluster.wait(4);
    expect(cluster.keys).toBe("a");

    await cluster.wait(1);
    expect(cluster.keys).toBe("");
  });

  it("renews no lease from before a loss, whose keys live for one more time to live", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 200, "old");
    await cluster.grant(LOSS_MARK.id, LOSS_MARK.ttl);
    await cluster.grant(2, 200, "new");

    for (let times = 0; times < 3; times += 1) {
      await cluster.wait(66);
      expect([await ask(lessor, 1, true), await ask(lessor, 2, true)]).toEqual([
        "unknown",
        200_000,
      ]);
    }
    expect(cluster.keys).toBe("new old");
    await cluster.wait(2);
    expect(cluster.keys).toBe("new");

    await cluster.wait(LOSS_MARK.ttl);
    expect(cluster.driver.machine.leases().get(LOSS_MARK.id)).toBeNull();
  });

  it("ends thousands of leases by few entries", async () => {
    const { cluster } = start();
    for (let id = 1; id <= 2500; id += 1) {
      await cluster.grant(id, 5);
    }
    const { index } = cluster.driver;
    await cluster.wait(5.5);

    expect(cluster.driver.machine.leases().size).toBe(0);
    expect(cluster.driver.index - index).toBe(3);
  });

  it("knows no times while it does not lead", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 5, "a");
    cluster.elect(false);
    await expect(ask(lessor, 1, true)).rejects.toBeInstanceOf(RaftError);
    await cluster.wait(60);

    expect(cluster.keys).toBe("a");
  });

  it("does not answer if it lost its office while a majority was asked", async () => {
    const { cluster } = start();
    const dependencies = cluster.dependencies();
    const lessor = new Lessor(
      { electionTimeoutMs: ELECTION_MS },
      {
        ...dependencies,
        node: {
          ...dependencies.node,
          read: async () => {
            cluster.elect(true);
            return await Promise.resolve(1);
          },
        },
      },
    );
    await cluster.grant(1, 5, "a");

    await expect(ask(lessor, 1, true)).rejects.toMatchObject({ code: "NOT_LEADER" });
  });
});

/** Each of these was a fault of etcd. */
describe("leases are not ended early", () => {
  it("after a change of leader: the new one gives all of them their full time", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 60, "a");
    await cluster.wait(59);
    cluster.elect(false);
    await cluster.wait(600);
    cluster.elect(true);
    await cluster.wait(0.5);

    // A client may still count from an answer that the last leader gave in its last moment.
    expect(await ask(lessor, 1, false)).toBe(60_000 + ELECTION_MS);
    await cluster.wait(60);
    expect(cluster.keys).toBe("a");
    await cluster.wait(1.5);
    expect(cluster.keys).toBe("");
  });

  it("when this node is elected again without ever seeing that it was not the leader", async () => {
    const { cluster } = start();
    await cluster.grant(1, 60, "a");
    await cluster.wait(59);
    cluster.elect(true);
    await cluster.wait(60);

    expect(cluster.keys).toBe("a");
  });

  it("by what a leader of before has sent, which arrives in a later term", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 5, "a");
    cluster.hasMajority = false;
    await cluster.wait(6);
    // The other members have a new leader; the client keeps its lease alive there.
    cluster.driver.term = 2;
    const results = await cluster.deliver();

    expect(results.length).toBeGreaterThan(0);
    expect(results.every(({ kind }) => kind === "rejected")).toBe(true);
    expect(cluster.keys).toBe("a");
    lessor[Symbol.dispose]();
  });

  it("if one was granted anew under the same id while the expiry was on its way", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 5, "a");
    cluster.hasMajority = false;
    await cluster.wait(6);
    await cluster.driver.apply(
      { type: "leaseRevoke", id: 1 },
      { type: "leaseGrant", id: 1, ttl: 5 },
    );
    await cluster.driver.done(put("a", "new", { lease: 1 }));
    await cluster.deliver();
    await cluster.wait(4.5);

    expect(cluster.keys).toBe("a");
    expect(await ask(lessor, 1, false)).toBe(500);
    await cluster.wait(0.5);
    expect(cluster.keys).toBe("");
  });

  it("after the process stood still, when no client could keep its lease alive", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 5, "a");
    await cluster.wait(1);
    cluster.clock.stall(3_600_000);

    expect(await ask(lessor, 1, false)).toBe(3000);
    await cluster.wait(2.5);
    expect(cluster.keys).toBe("a");
    await cluster.wait(0.5);
    expect(cluster.keys).toBe("");
  });
});

describe("the leader's disk", () => {
  it("takes only the first second of a stall from a lease", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 10, "a");
    cluster.turnSinceMs = cluster.clock.now();
    await cluster.wait(60);
    cluster.turnSinceMs = null;
    await cluster.wait(0.5);

    expect(await ask(lessor, 1, false)).toBe(9000);
    await cluster.wait(9);
    expect(cluster.keys).toBe("");
  });

  it.each([
    { turnSeconds: 0.5, seconds: 10 },
    { turnSeconds: 2, seconds: 40 },
  ])(
    "lets an unrenewed lease expire although every write takes $turnSeconds s",
    async ({ turnSeconds, seconds }) => {
      const { cluster } = start();
      await cluster.grant(1, 10, "a");
      for (let turn = 0; turn < seconds / turnSeconds; turn += 1) {
        cluster.turnSinceMs = cluster.clock.now();
        await cluster.wait(turnSeconds);
      }

      expect(cluster.keys).toBe("");
    },
  );

  it("does not end a lease whose renewal waits for confirmation", async () => {
    const cluster = new LeaseCluster();
    const dependencies = cluster.dependencies();
    const confirmed = createDeferred<number>();
    const node = { ...dependencies.node, read: async () => await confirmed.promise };
    using lessor = new Lessor({ electionTimeoutMs: ELECTION_MS }, { ...dependencies, node });
    await cluster.wait(0.5);
    await cluster.grant(1, 5, "a");
    await cluster.wait(4);
    const renewal = ask(lessor, 1, true);
    await cluster.wait(3);
    confirmed.resolve(1);

    expect(await renewal).toBe(5000);
  });
});

describe("a lease whose last entry has an unknown outcome", () => {
  it("is not renewed, because the entry may still end it", async () => {
    const { cluster, lessor } = start();
    await cluster.grant(1, 5, "a");
    cluster.hasMajority = false;
    await cluster.wait(6);

    expect(await ask(lessor, 1, true)).toBe("ending");
    await cluster.deliver();
    expect(await ask(lessor, 1, true)).toBe("unknown");
    expect(cluster.keys).toBe("");
  });

  it("loses only the keys that are still its own", async () => {
    const { cluster } = start();
    await cluster.grant(1, 5, "moved", "freed", "kept");
    await cluster.grant(2, 600);
    cluster.hasMajority = false;
    await cluster.wait(6);
    await cluster.driver.apply(put("moved", "", { lease: 2 }), put("freed"));
    await cluster.deliver();

    expect(cluster.keys).toBe("freed moved");
  });
});
