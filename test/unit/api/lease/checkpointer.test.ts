import { describe, expect, it } from "vitest";
import { type LeaseTime, Lessor, type LessorOptions } from "../../../../src/api/lease/lessor.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import {
  FORMAT_VERSION_CHECKPOINTS,
  FORMAT_VERSION_KEYSPACES,
} from "../../../../src/model/format-versions.ts";
import { WHOLE_KEYSPACE } from "../../../../src/model/keyspaces.ts";
import { decodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { createDeferred } from "../../../../src/utils/deferred.ts";
import { Random } from "../../../support/random.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";
import { declareTenant, NextEntries } from "../../../support/keyspace-commands.ts";
import { LeaseCluster, settled } from "./lease-cluster.ts";

const TTL = 600;
const SECRET = 64;

/** Three lessors on one log, of which one leads. */
class Members {
  readonly cluster = new LeaseCluster();
  readonly #options: LessorOptions;
  readonly #lessors: Lessor[];
  leader: number | null = 0;
  format = FORMAT_VERSION_CHECKPOINTS;
  clusterId = FAKE_STATUS.clusterId;
  /** The member whose disk stalls. */
  stalled: number | null = null;
  /** Runs before each read and before each proposal, which wait for it and fail with it. */
  beforeRead = async (): Promise<void> => undefined;
  beforeProposal = async (_data: Uint8Array): Promise<void> => undefined;

  constructor(options: Partial<LessorOptions> = {}) {
    this.#options = { electionTimeoutMs: 1000, ...options };
    this.#lessors = [0, 1, 2].map((member) => this.#create(member));
    this.cluster.clock.advance(500);
  }

  get entries(): number {
    return this.cluster.driver.index;
  }

  has(id: number): boolean {
    return this.cluster.driver.machine.leases().get(id) !== null;
  }

  elect(member: number | null = ((this.leader ?? 0) + 1) % 3): void {
    this.cluster.elect(true);
    this.leader = member;
  }

  restart(member: number): void {
    this.#lessors[member]?.[Symbol.dispose]();
    this.#lessors[member] = this.#create(member);
  }

  async ask(ids: readonly number[], isRenewal: boolean): Promise<readonly LeaseTime[]> {
    const questions = ids.map((id) => ({ id, isRenewal }));
    return await this.#lessors[this.leader ?? 0]!.answer(questions, { deadlineMs: 0 });
  }

  async renew(id: number): Promise<LeaseTime | undefined> {
    return (await this.ask([id], true))[0];
  }

  async secondsLeft(id: number): Promise<number> {
    return Number((await this.ask([id], false))[0]) / 1000;
  }

  #create(member: number): Lessor {
    const { node, ...others } = this.cluster.dependencies();
    const status = (): typeof FAKE_STATUS => ({
      ...node.status(),
      clusterId: this.clusterId,
      leader: this.leader,
      turnMs: this.stalled === member ? 5000 : 0,
      formats: { ...FAKE_STATUS.formats, used: this.format },
    });
    return new Lessor(this.#options, {
      ...others,
      node: {
        status,
        position: status,
        leadership: status,
        isLeader: () => this.leader === member,
        read: async (options) => {
          await this.beforeRead();
          return await node.read(options);
        },
        propose: async (data, options) => {
          await this.beforeProposal(data);
          return await node.propose(data, options);
        },
      },
    });
  }
}

/** Returns members with the lease 1, which has had a checkpoint for a minute. */
async function checkpointed(): Promise<Members> {
  const members = new Members();
  await members.cluster.grant(1, TTL, "a");
  await members.cluster.wait(125);
  return members;
}

describe("a long lease that nobody renews", () => {
  it("keeps its remaining time across an election, and then expires on time", async () => {
    const members = await checkpointed();
    members.elect();
    await members.cluster.wait(TTL - 125);
    expect(members.has(1)).toBe(true);

    await members.cluster.wait(4);
    expect(members.cluster.keys).toBe("");
    expect(members.cluster.driver.machine.leases().checkpoints.size).toBe(0);
  });

  it("expires about a minute late if there is an election every five seconds", async () => {
    const members = new Members();
    await members.cluster.grant(1, TTL);
    let seconds = 0;
    for (; members.has(1) && seconds < 2 * TTL; seconds += 5) {
      members.elect();
      await members.cluster.wait(5);
    }

    expect(seconds).toBeGreaterThan(TTL);
    expect(seconds).toBeLessThan(TTL + 80);
  });

  it("expires although all members restart every 25 seconds", async () => {
    const members = new Members();
    await members.cluster.grant(1, TTL);
    let seconds = 0;
    for (; members.has(1) && seconds < 2 * TTL; seconds += 25) {
      [0, 1, 2].forEach((member) => members.restart(member));
      members.elect();
      await members.cluster.wait(25);
    }

    expect(seconds).toBeGreaterThan(TTL);
    expect(seconds).toBeLessThan(TTL + 300);
  });

  it("loses no time while there is no leader", async () => {
    const members = await checkpointed();
    members.elect(null);
    await members.cluster.wait(TTL);
    members.elect(1);

    expect(await members.secondsLeft(1)).toBeCloseTo(TTL - 125 + 1, -0.5);
  });

  it("gets its full TTL after a recovery from a lost majority", async () => {
    const members = await checkpointed();
    members.clusterId = "recovered";
    members.elect();

    expect(await members.secondsLeft(1)).toBe(TTL + 1);
  });

  it("does not hand its checkpoint to a lease that is granted under the same id", async () => {
    const members = await checkpointed();
    await members.cluster.driver.apply(
      { type: "leaseRevoke", id: 1 },
      { type: "leaseGrant", id: 1, ttl: TTL },
    );
    members.elect();

    expect(await members.secondsLeft(1)).toBe(TTL + 1);
  });

  it.each([WHOLE_KEYSPACE, "t/"])(
    "gets its full TTL when the keyspace %j is opened",
    async (keyspace) => {
      const members = new Members();
      const { driver } = members.cluster;
      await driver.done(declareTenant("t/", SECRET));
      await driver.done({ type: "leaseGrant", id: 1, ttl: TTL, owner: SECRET });
      await members.cluster.grant(2, TTL);
      await members.cluster.wait(125);
      const next = new NextEntries(driver, keyspace);
      await driver.done(next.close());
      await driver.done(next.open());
      members.elect();

      expect(await members.secondsLeft(1)).toBe(TTL + 1);
      expect((await members.secondsLeft(2)) > TTL).toBe(keyspace === WHOLE_KEYSPACE);
      await members.cluster.wait(100);
      members.elect();
      expect(await members.secondsLeft(1)).toBeLessThan(TTL - 90);
    },
  );
});

describe("the renewal of a long lease", () => {
  it("is not acknowledged before its checkpoint has moved, and holds up no other", async () => {
    const members = await checkpointed();
    await members.cluster.grant(2, 10);
    const commit = createDeferred<void>();
    members.beforeProposal = async () => await commit.promise;
    const answer = members.ask([1, 2], true);
    await settled();
    members.cluster.clock.advance(200);
    expect(await answer).toEqual(["ending", 10_000]);

    commit.resolve();
    expect(await members.renew(1)).toBe(TTL * 1000);
    members.elect();
    expect(await members.secondsLeft(1)).toBe(TTL + 1);
  });

  it("is not acknowledged while the first checkpoint may still be committed", async () => {
    const members = new Members();
    await members.cluster.grant(1, TTL);
    members.cluster.hasMajority = false;
    await members.cluster.wait(100);
    expect(await members.renew(1)).toBe("ending");

    await members.cluster.deliver();
    expect(await members.renew(1)).toBe(TTL * 1000);
  });

  it("is not undone by the late checkpoint of a deposed leader", async () => {
    const members = new Members();
    await members.cluster.grant(1, TTL);
    members.cluster.hasMajority = false;
    await members.cluster.wait(62);
    members.elect();
    expect(await members.renew(1)).toBe(TTL * 1000);
    await members.cluster.deliver();
    members.elect();

    expect(await members.secondsLeft(1)).toBe(TTL + 1);
  });

  it("is respected by a new leader that has not applied it yet", async () => {
    const members = await checkpointed();
    await members.cluster.wait(TTL - 130);
    members.cluster.hasMajority = false;
    await members.renew(1);
    // The entry is in the new leader's log, and its read waits until the entry is applied.
    const applied = createDeferred<void>();
    members.beforeRead = async () => await applied.promise;
    members.elect();
    await members.cluster.wait(20);
    members.cluster.driver.term -= 1;
    await members.cluster.deliver();
    members.cluster.driver.term += 1;
    applied.resolve();
    await members.cluster.wait(20);

    expect(await members.secondsLeft(1)).toBeGreaterThan(TTL - 40);
  });

  it("allows for followers whose clocks ran on while the leader's stood still", async () => {
    const members = await checkpointed();
    await members.renew(1);
    members.stalled = members.leader;
    await members.cluster.wait(300);
    members.stalled = null;
    await members.renew(1);
    members.elect();

    expect(await members.secondsLeft(1)).toBe(TTL + 1);
  });

  it("works on a volume that has no space for the first checkpoint", async () => {
    const members = new Members();
    await members.cluster.grant(1, TTL);
    members.beforeProposal = async () => {
      throw new RaftError("the volume is full", { code: "PROPOSAL_DROPPED", reason: "noSpace" });
    };
    await members.cluster.wait(100);

    expect(await members.renew(1)).toBe(TTL * 1000);
  });

  it.each([1, 2, 3])("holds through elections, restarts and stalls (seed %i)", async (seed) => {
    const random = new Random(seed);
    const members = new Members();
    const { cluster } = members;
    const renewedMs = new Map<number, number>();
    for (let id = 1; id <= 20; id += 1) {
      await cluster.grant(id, 301);
      renewedMs.set(id, cluster.clock.now());
    }
    for (let step = 0; step < 100; step += 1) {
      const id = random.between(1, 20);
      if (typeof (await members.renew(id)) === "number") {
        renewedMs.set(id, cluster.clock.now());
      }
      members.stalled = random.below(4) === 0 ? random.below(3) : null;
      if (random.below(4) === 0) {
        members.restart(random.below(3));
        members.elect(random.below(3));
      }
      await cluster.wait(random.between(1, 20));
      for (const [other, atMs] of renewedMs) {
        const owedSeconds = 301 - (cluster.clock.now() - atMs) / 1000;
        const left = members.has(other) ? await members.secondsLeft(other) : 0;
        expect(left).toBeGreaterThanOrEqual(owedSeconds);
      }
    }

    expect(cluster.driver.machine.leases().size).toBeLessThan(20);
  });
});

describe("the log entries for checkpoints", () => {
  it.each([
    { name: "without long leases", ttl: 300, format: FORMAT_VERSION_CHECKPOINTS },
    { name: "before the cluster uses their format", ttl: TTL, format: FORMAT_VERSION_KEYSPACES },
  ])("are not written $name", async ({ ttl, format }) => {
    const members = new Members();
    members.format = format;
    await members.cluster.grant(1, ttl);
    await members.cluster.wait(130);

    expect(await members.renew(1)).toBe(ttl * 1000);
    expect(members.entries).toBe(1);
  });

  it("are about one a minute for a lease that is renewed every second", async () => {
    const members = await checkpointed();
    const before = members.entries;
    for (let second = 0; second < 360; second += 1) {
      expect(await members.renew(1)).toBe(TTL * 1000);
      await members.cluster.wait(1);
    }

    expect(members.entries - before).toBeLessThanOrEqual(8);
  });

  it("name each idle lease once, and fit a small limit on requests", async () => {
    const members = new Members({ proposalBytesMax: 1024 });
    const ids = Array.from({ length: 500 }, (_, at) => -(2n ** 62n) - BigInt(at));
    await members.cluster.driver.apply(
      ...ids.map((id) => ({ type: "leaseGrant", id, ttl: 301 }) as const),
    );
    const counts = { named: 0, largest: 0 };
    members.beforeProposal = async (data) => {
      const command = decodeKvCommand(data);
      counts.named += command.type === "leaseCheckpoint" ? command.leases.length : 0;
      counts.largest = Math.max(counts.largest, data.length);
    };
    await members.cluster.wait(305);

    expect(members.cluster.driver.machine.leases().size).toBe(0);
    expect(counts.named).toBe(ids.length);
    expect(counts.largest).toBeLessThanOrEqual(1024);
  });
});
