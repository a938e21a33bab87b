import { describe, expect, it } from "vitest";
import { FOREVER } from "../../support/memory-cluster.ts";
import { GrayCluster, TIMEOUT } from "./gray-cluster.ts";

const FAST = { ...FOREVER, failsFast: true };
const ALWAYS_SERVING = [1, 2, 3].map(() => new Set(["serving"]));
const COMMAND = Buffer.from("command");

const refusing = (reason: RegExp) => ({ kind: "refusing", reason: expect.stringMatching(reason) });
const failure = (request: Promise<unknown>): Promise<unknown> =>
  request.catch((error: unknown) => error);

describe("a healthy member", () => {
  it("keeps serving while idle, and adds nothing to the log for that", async () => {
    const cluster = await GrayCluster.of(3);
    const { lastIndex } = cluster.node(1).status();

    await cluster.idle(20 * TIMEOUT);

    expect(cluster.node(1).status().lastIndex).toBe(lastIndex);
    expect([...cluster.verdicts.values()]).toEqual(ALWAYS_SERVING);
  });

  it("lets calls wait through an election", async () => {
    const cluster = await GrayCluster.of(3);
    await cluster.node(1).close();

    await cluster.during(cluster.node(2).read(FAST));

    expect(cluster.verdicts.get(2)).toEqual(new Set(["serving"]));
  });
});

describe("a follower whose messages are lost", () => {
  it("refuses calls after three election timeouts, although it still applies entries", async () => {
    const cluster = await GrayCluster.of(3);
    cluster.member(2).transport.loses = () => true;
    const { applied } = cluster.node(2).status();
    const [read, proposed] = [cluster.node(2).read(FAST), cluster.node(2).propose(COMMAND, FAST)];
    const pending = Promise.all([failure(read), failure(proposed)]);

    await cluster.write(1, 3 * TIMEOUT - 1);
    expect(cluster.serving(2).kind).toBe("serving");
    await cluster.write(1, TIMEOUT);

    expect(cluster.node(2).status().applied).toBeGreaterThan(applied + 3 * TIMEOUT);
    expect(cluster.serving(2)).toMatchObject(refusing(/the leader, node 1, has not answered/));
    expect(cluster.serving(2)).toMatchObject({ othersServe: true });
    const refused = { detail: { code: "PROPOSAL_DROPPED", reason: "cannotServe" } };
    expect(await pending).toMatchObject([refused, { code: "OUTCOME_UNKNOWN" }]);
    await expect(cluster.node(2).read(FAST)).rejects.toMatchObject(refused);
    await expect(cluster.node(2).propose(COMMAND, FAST)).rejects.toMatchObject(refused);
    expect(await cluster.member(2).registry.metrics()).toContain("raft_can_serve 0");
    expect(cluster.verdicts.get(3)).toEqual(new Set(["serving"]));
  });

  it("returns to service by itself, and answers the requests that chose to wait", async () => {
    const cluster = await GrayCluster.of(3);
    cluster.member(2).transport.loses = () => true;
    const patient = cluster.node(2).read(FOREVER);
    await cluster.idle(20 * TIMEOUT);

    cluster.member(2).transport.loses = () => false;

    const ticks = await cluster.ticksUntil(() => cluster.serving(2).kind === "serving");
    expect(ticks).toBeLessThanOrEqual(TIMEOUT);
    await cluster.during(patient);
    await cluster.during(cluster.node(2).propose(COMMAND, FAST));
  });
});

it("a follower that gets heartbeats but no entries says how far behind it is", async () => {
  const cluster = await GrayCluster.of(3);
  cluster.member(1).transport.loses = ({ type, to }) => type === "append" && to === 2;

  await cluster.write(1, 4 * TIMEOUT);

  expect(cluster.serving(2)).toMatchObject(refusing(/behind its leader .* index \d+ of \d+/));
});

it("a member without a leader refuses calls with the reason noLeader", async () => {
  const cluster = await GrayCluster.of(3);
  cluster.network.cut(2, 1);
  cluster.network.cut(2, 3);

  await expect(cluster.during(cluster.node(2).read(FAST))).rejects.toMatchObject({
    detail: { reason: "noLeader" },
  });
  expect(cluster.serving(2)).toMatchObject(refusing(/^no leader for \d+ s$/));
});

describe("without a majority, no member believes that others serve", () => {
  async function watch(cluster: GrayCluster, survivors: readonly number[], ticks: number) {
    const beliefs = new Set<boolean | undefined>();
    for (let tick = 0; tick < ticks; tick += 1) {
      await cluster.write(survivors[0] ?? 0, 1);
      for (const serving of survivors.map((id) => cluster.serving(id))) {
        if (serving.kind === "refusing") {
          beliefs.add(serving.othersServe);
        }
      }
    }
    return beliefs;
  }

  it.each([
    [3, [1]],
    [3, [2]],
    [5, [1, 2]],
    [5, [2, 3]],
  ])("if of %i members only %j are left", async (size, survivors) => {
    const cluster = await GrayCluster.of(size);
    for (const [id, { transport }] of cluster.members) {
      transport.loses = () => !survivors.includes(id);
    }

    expect(await watch(cluster, survivors, 10 * TIMEOUT)).toEqual(new Set([false]));
  });

  it.each([1, 2])("nor does member %i while it regains the majority", async (survivor) => {
    const cluster = await GrayCluster.of(3);
    for (const [id, { transport }] of cluster.members) {
      transport.loses = () => true;
      // Slow syncs leave some ticks between the new leader's first message and the first read.
      cluster.syncTicks.set(id, 2);
    }
    await cluster.idle(10 * TIMEOUT);

    for (const id of [1, 2]) {
      cluster.member(id).transport.loses = ({ to }) => to === 3;
    }

    expect(await watch(cluster, [survivor], 10 * TIMEOUT)).not.toContain(true);
    expect(cluster.serving(survivor).kind).toBe("serving");
  });

  it("if all disks stall for good", async () => {
    const cluster = await GrayCluster.of(3);
    for (const id of [1, 2, 3]) {
      cluster.syncTicks.set(id, Infinity);
    }

    expect(await watch(cluster, [1, 2, 3], 40 * TIMEOUT)).toEqual(new Set([false]));
  });
});

it("reports the result of a proposal that commits after its caller has given up", async () => {
  const cluster = await GrayCluster.of(3);
  cluster.member(1).transport.loses = ({ type, to }) => type === "append" && to === 2;
  const results: unknown[] = [];
  const onLateResult = (result: unknown): void => void results.push(result);

  const proposed = failure(cluster.node(2).propose(COMMAND, { ...FAST, onLateResult }));
  expect(await cluster.during(proposed)).toMatchObject({ code: "OUTCOME_UNKNOWN" });
  expect(results).toEqual([]);
  cluster.member(1).transport.loses = () => false;
  await cluster.pass(() => cluster.serving(2).kind === "serving");
  await cluster.during(cluster.node(2).propose(COMMAND, { ...FAST, onLateResult }));

  expect(results).toMatchObject([{ kind: "applied" }]);
});

it("a leader whose heartbeats arrive, but whose entries do not, is replaced", async () => {
  const cluster = await GrayCluster.of(3);
  cluster.member(1).transport.loses = ({ type }) => type === "append";

  await cluster.write(2, 8 * TIMEOUT);

  expect(cluster.leaders).toHaveLength(2);
  expect(await cluster.write(2, TIMEOUT)).toMatchObject({ failed: 0, done: TIMEOUT });
});

it("a leader that hears nobody is replaced before its followers give up", async () => {
  const cluster = await GrayCluster.of(3);
  for (const id of [2, 3]) {
    cluster.member(id).transport.loses = ({ to }) => to === 1;
  }

  await cluster.pass(() => !cluster.node(1).isLeader());

  expect(await cluster.ticksUntil(() => cluster.leaders.length === 2)).toBeLessThanOrEqual(1);
  await cluster.idle(5 * TIMEOUT);
  expect([2, 3].map((id) => cluster.verdicts.get(id))).toEqual(ALWAYS_SERVING.slice(1));
});

it("a leader stays while the only follower that answers is being sent its entries", async () => {
  const cluster = await GrayCluster.of(3);
  cluster.network.cut(1, 3);
  cluster.member(1).transport.loses = ({ type }) => type === "append";
  const { term } = cluster.node(1).status();

  await cluster.write(1, 10 * TIMEOUT);

  expect(cluster.node(1).status()).toMatchObject({ role: "leader", term });
});

describe("a member whose disk hangs", () => {
  it.each([
    ["follower", 2],
    ["leader", 1],
  ])("refuses calls as a %s, and serves again afterwards", async (_role, hung) => {
    const cluster = await GrayCluster.of(3);
    cluster.syncTicks.set(hung, Infinity);

    await cluster.write(3, 4 * TIMEOUT);

    expect(cluster.serving(hung)).toMatchObject(refusing(/the disk has not finished a write/));
    expect(cluster.serving(hung)).toMatchObject({ othersServe: true });
    expect(cluster.verdicts.get(3)).toEqual(new Set(["serving"]));
    cluster.syncTicks.clear();
    const ticks = await cluster.ticksUntil(() => cluster.serving(hung).kind === "serving");
    expect(ticks).toBeLessThanOrEqual(TIMEOUT);
  });

  it("refuses calls in the end if it has lost its network too", async () => {
    const cluster = await GrayCluster.of(3);
    cluster.syncTicks.set(2, Infinity);
    await cluster.write(1, 2);
    cluster.network.cut(2, 1);
    cluster.network.cut(2, 3);

    await cluster.idle(31 * TIMEOUT);

    expect(cluster.serving(2)).toMatchObject(refusing(/the disk/));
  });
});

describe("a slowdown of the whole cluster", () => {
  it.each([
    [1, 40],
    [3, 12],
  ])("fails no call if the disks of %i members stall for %i s", async (size, seconds) => {
    const cluster = await GrayCluster.of(size);
    for (const id of cluster.members.keys()) {
      cluster.syncTicks.set(id, Infinity);
    }

    const outcomes = await cluster.write(size, seconds * TIMEOUT);

    expect(outcomes).toEqual({ done: 0, failed: 0 });
    expect(cluster.serving(1)).toEqual({
      kind: "waiting",
      reason: `the disk has not finished a write for ${seconds} s`,
    });
    cluster.syncTicks.clear();
    await cluster.during(cluster.node(size).propose(COMMAND, FAST));
    expect([...cluster.verdicts.values()].some((seen) => seen.has("refusing"))).toBe(false);
  });

  it.each([4, 9, 25])("keeps all members in service if each sync takes %i ticks", async (ticks) => {
    const cluster = await GrayCluster.of(3);
    for (const id of [1, 2, 3]) {
      cluster.syncTicks.set(id, ticks);
    }

    const { done, failed } = await cluster.write(2, 30 * TIMEOUT);

    expect(failed).toBe(0);
    expect(done).toBeGreaterThan(15 * TIMEOUT);
    expect([...cluster.verdicts.values()]).toEqual(ALWAYS_SERVING);
    expect(cluster.leaders).toEqual([1]);
  });
});
