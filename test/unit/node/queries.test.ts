import { describe, expect, it } from "vitest";
import { READER_MS_MAX } from "../../../src/core/requests/query-gate.ts";
import { createDeferred } from "../../../src/utils/deferred.ts";
import { FOREVER } from "../../support/memory-cluster.ts";
import { GrayCluster } from "./gray-cluster.ts";

const COMMAND = Buffer.from("command");
const { signal } = new AbortController();

/** Returns a follower whose `apply` is suspended in the middle of a command until `resume`. */
async function suspended() {
  const cluster = await GrayCluster.of(3);
  const { node, stateMachine } = cluster.member(2);
  const pause = createDeferred<void>();
  const state = { isHalfDone: false };
  stateMachine.beforeApply = async () => {
    state.isHalfDone = true;
    await pause.promise;
    state.isHalfDone = false;
  };
  stateMachine.query = async () => await Promise.resolve(Buffer.from(String(state.isHalfDone)));
  await cluster.during(cluster.node(1).propose(COMMAND, FOREVER));
  await cluster.pass(() => state.isHalfDone);
  return { cluster, node, resume: pause.resolve };
}

describe("while a batch is being applied", () => {
  it("a query waits for its end", async () => {
    const { cluster, node, resume } = await suspended();

    const answer = node.query(COMMAND, { signal });
    await cluster.idle(2);
    resume();

    expect(String(await cluster.during(answer))).toBe("false");
  });

  it("a waiting query can be cancelled", async () => {
    const { node, resume } = await suspended();
    const cancelled = new AbortController();

    const answer = node.query(COMMAND, cancelled);
    cancelled.abort();

    await expect(answer).rejects.toMatchObject({ detail: { reason: "cancelled" } });
    resume();
  });

  it("a waiting query fails if the batch stops the node", async () => {
    const { cluster, node, resume } = await suspended();
    cluster.member(2).stateMachine.applied = () => {
      throw new Error("a bug");
    };

    const answer = node.query(COMMAND, { signal }).catch((error: unknown) => error);
    resume();

    expect(await cluster.during(answer)).toMatchObject({ code: "STOPPED" });
  });
});

it("never resolves a linearizable read in the middle of a command", async () => {
  const cluster = await GrayCluster.of(3);
  const seen: boolean[] = [];
  for (const { node, stateMachine } of cluster.members.values()) {
    let isHalfDone = false;
    stateMachine.beforeApply = async () => {
      isHalfDone = true;
      await new Promise((resolve) => void cluster.clock.after(1, () => resolve(null)));
      isHalfDone = false;
    };
    const readAgain = (): void => {
      node.read(FOREVER).then(
        () => seen.push(isHalfDone) < 300 && readAgain(),
        () => seen.push(true),
      );
    };
    readAgain();
  }

  while (seen.length < 300) {
    await cluster.write(1, 1);
    await cluster.tick();
  }

  expect(new Set(seen)).toEqual(new Set([false]));
});

describe("the next batch of a machine with its own store", () => {
  async function querying() {
    const cluster = await GrayCluster.of(1);
    const { node, stateMachine } = cluster.member(1);
    const reading = createDeferred<Uint8Array>();
    Object.assign(stateMachine, { keepsOwnStore: true, query: async () => await reading.promise });
    void node.query(COMMAND, { signal });
    const proposed = node.propose(COMMAND, FOREVER);
    for (let iteration = 0; iteration < 20; iteration += 1) {
      await new Promise(setImmediate);
    }
    return { cluster, stateMachine, reading, proposed };
  }

  it("waits for a running query", async () => {
    const { stateMachine, reading, proposed } = await querying();
    expect(stateMachine.commands).toEqual([]);

    reading.resolve(COMMAND);

    await expect(proposed).resolves.toMatchObject({ result: { kind: "applied" } });
  });

  it("does not wait for a query that never ends", async () => {
    const { cluster, proposed } = await querying();

    cluster.clock.advance(READER_MS_MAX);

    await expect(proposed).resolves.toMatchObject({ result: { kind: "applied" } });
  });
});
