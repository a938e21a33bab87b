import { describe, expect, it, vi } from "vitest";
import { v3electionpb } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { eventually } from "../../../support/eventually.ts";
import { remove } from "../../../support/kv-driver.ts";
import { callUnary, fakeContext } from "../../../support/service-fakes.ts";
import { rangeOfPrefix } from "../../../support/keyspace-commands.ts";
import { bytes, LockDriver, text } from "../lock/lock-driver.ts";

const pb = v3electionpb;
type LeaderKey = v3electionpb.LeaderKey.$Properties;

const NAME = bytes("election");

async function leaderOf(driver: LockDriver): Promise<string> {
  const request = pb.LeaderRequest.encode({ name: NAME }).finish();
  const { kv } = pb.LeaderResponse.decode(await callUnary(driver.elections, "Leader", request));
  return `${text(kv?.key)}=${text(kv?.value)}`;
}

async function proclaim(driver: LockDriver, value: string, leader?: LeaderKey): Promise<void> {
  const request = { value: bytes(value), ...(leader === undefined ? {} : { leader }) };
  await callUnary(driver.elections, "Proclaim", pb.ProclaimRequest.encode(request).finish());
}

async function resign(driver: LockDriver, leader: LeaderKey): Promise<void> {
  await callUnary(driver.elections, "Resign", pb.ResignRequest.encode({ leader }).finish());
}

async function elected(campaign: ReturnType<LockDriver["campaign"]>): Promise<LeaderKey> {
  const { leader } = await campaign.answer;
  return leader!;
}

async function* observe(driver: LockDriver, signal?: AbortSignal): AsyncGenerator<string> {
  const method = driver.elections.methods.find(({ name }) => name === "Observe");
  if (method?.kind !== "stream") {
    throw new Error("Observe is a stream");
  }
  async function* requests(): AsyncIterable<Uint8Array> {
    yield pb.LeaderRequest.encode({ name: NAME }).finish();
  }
  const context = fakeContext(signal === undefined ? {} : { signal });
  for await (const answer of method.call(requests(), context)) {
    const { kv } = pb.LeaderResponse.decode(answer);
    yield `${text(kv?.key)}=${text(kv?.value)}`;
  }
}

describe("an election", () => {
  it("has one leader at a time, who may change its value and resign", async () => {
    const driver = await LockDriver.create();
    const first = await elected(driver.campaign(1, "a"));
    const next = driver.campaign(2, "b");
    await eventually(() => expect(driver.keys).toHaveLength(2));
    expect(await leaderOf(driver)).toBe("election/1=a");
    await proclaim(driver, "c", first);
    expect(await leaderOf(driver)).toBe("election/1=c");
    expect(next.state.answer).toBeNull();
    await resign(driver, first);

    const second = await elected(next);
    expect(second).toMatchObject({ name: NAME, key: bytes("election/2"), rev: 3, lease: 2 });
    expect(await leaderOf(driver)).toBe("election/2=b");
  });

  it("takes a second campaign with the same lease for a new value", async () => {
    const driver = await LockDriver.create();
    const first = await elected(driver.campaign(1, "a"));

    expect(await elected(driver.campaign(1, "b"))).toEqual(first);
    expect(await leaderOf(driver)).toBe("election/1=b");
  });

  it("refuses what etcd refuses, in its words", async () => {
    const driver = await LockDriver.create();
    const refusal = (message: string): object => ({ code: RPC_CODE.UNKNOWN, message });
    await expect(leaderOf(driver)).rejects.toMatchObject(refusal("election: no leader"));
    const leader = await elected(driver.campaign(1, "a"));
    await resign(driver, { ...leader, rev: 1 });
    expect(await leaderOf(driver)).toBe("election/1=a");
    await resign(driver, leader);

    await expect(proclaim(driver, "b", leader)).rejects.toMatchObject(
      refusal("election: not leader"),
    );
    await expect(proclaim(driver, "b", { ...leader, rev: 0 })).rejects.toMatchObject(
      refusal("election: not leader"),
    );
    expect(driver.keys).toEqual([]);
    await expect(proclaim(driver, "b")).rejects.toMatchObject(
      refusal('"leader" field must be provided'),
    );
  });

  it("elects nobody whose lease has ended meanwhile", async () => {
    const driver = await LockDriver.create();
    await driver.campaign(1).answer;
    const waiting = driver.campaign(2);
    await eventually(() => expect(driver.keys).toHaveLength(2));
    await driver.kv.done({ type: "leaseRevoke", id: 2 });

    await expect(waiting.answer).rejects.toThrow("election: session is expired");
  });

  it("reads a long queue once for all observers and all changes of the leader", async () => {
    const driver = await LockDriver.create();
    const keys = await driver.enqueue("election", 40);
    const scans = vi.spyOn(driver.kv.machine, "openRange");
    const sorts = vi.spyOn(driver.kv.machine, "rangeInTurns");
    const observers = [observe(driver), observe(driver), observe(driver)];
    for (const key of keys) {
      const seen = await Promise.all(observers.map(async (one) => (await one.next()).value));
      expect([...seen, await leaderOf(driver)]).toEqual(Array(4).fill(`${key}=`));
      await driver.kv.done(remove(key));
    }
    await expect(leaderOf(driver)).rejects.toThrow("election: no leader");
    await Promise.all(observers.map(async (one) => await one.return(undefined)));

    expect(scans).toHaveBeenCalledOnce();
    expect(sorts).not.toHaveBeenCalled();
    expect(driver.hub.memory.budget.used).toBe(0);
  });

  it("has no leader while a large deletion of its candidates is being carried out", async () => {
    const driver = await LockDriver.create();
    const { length } = await driver.enqueue("election", 40);
    const counted = { revision: driver.kv.machine.revision(), keys: length };
    await driver.kv.done({ type: "deleteLargeRange", ...rangeOfPrefix("election/"), counted });

    await expect(leaderOf(driver)).rejects.toThrow("election: no leader");
  });

  it("sends an observer to another member if there is no memory for the queue", async () => {
    const driver = await LockDriver.create({ watchesBytesMax: 100 });
    await driver.enqueue("election", 40);

    await expect(observe(driver).next()).rejects.toMatchObject({ code: RPC_CODE.UNAVAILABLE });
  });

  it("shows each leader to those who observe it", async () => {
    const driver = await LockDriver.create();
    const gone = new AbortController();
    const seen: string[] = [];
    const observed = (async () => {
      for await (const answer of observe(driver, gone.signal)) {
        seen.push(answer);
      }
    })();
    const ended = expect(observed).rejects.toThrow("the client is gone");
    const sees = async (last: string): Promise<void> =>
      await eventually(() => expect(seen.at(-1)).toBe(last));

    const first = await elected(driver.campaign(1, "a"));
    await sees("election/1=a");
    const next = driver.campaign(2, "b");
    await proclaim(driver, "c", first);
    await sees("election/1=c");
    await resign(driver, first);
    await next.answer;
    await sees("election/2=b");
    gone.abort(new Error("the client is gone"));
    await ended;

    expect(seen).toEqual(["election/1=a", "election/1=c", "election/2=b"]);
  });

  it("shows every value of its leader, also to those who read slowly", async () => {
    const driver = await LockDriver.create();
    const first = await elected(driver.campaign(1, "0"));
    const next = driver.campaign(2, "b");
    const answers = observe(driver);
    const seen = [(await answers.next()).value];
    for (const value of ["1", "2", "3"]) {
      await proclaim(driver, value, first);
    }
    await resign(driver, first);
    await next.answer;
    while (seen.length < 5) {
      seen.push((await answers.next()).value);
    }
    await answers.return(undefined);

    expect(seen).toEqual(
      ["0", "1", "2", "3"].map((value) => `election/1=${value}`).concat("election/2=b"),
    );
  });

  it("goes on for those who observe it after a compaction was faster", async () => {
    const driver = await LockDriver.create();
    const first = await elected(driver.campaign(1, "0"));
    const answers = observe(driver);
    expect((await answers.next()).value).toBe("election/1=0");
    await proclaim(driver, "1", first);
    await proclaim(driver, "2", first);
    const revision = driver.kv.machine.revision();
    await driver.kv.done({ type: "compact", revision });
    await driver.kv.sweep();

    expect((await answers.next()).value).toBe("election/1=2");
    await answers.return(undefined);
  });
});
