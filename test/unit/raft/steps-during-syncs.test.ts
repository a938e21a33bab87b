import { describe, expect, it } from "vitest";
import { EMPTY_BYTES, type Entry, encodeConfChange } from "../../../src/raft/index.ts";
import { append, appendResponse, entry, heartbeat, voteRequest } from "./support/messages.ts";
import { TestCluster } from "./support/test-cluster.ts";
import { bytes, TestNode } from "./support/test-node.ts";

const VOTERS = [1, 2, 3];

/** Node 1 follows node 2 in term 2, and has stored these entries without committing them. */
function followerWith(...entries: readonly Entry[]): TestNode {
  const node = new TestNode({ voters: VOTERS });
  node.raw.step(append({ term: 2, entries }));
  node.settle();
  return node;
}

function changeAt(index: number): Entry {
  const data = encodeConfChange({
    version: "v2",
    transition: "auto",
    changes: [],
    context: EMPTY_BYTES,
  });
  return { ...entry(2, index, data), type: "confChangeV2" };
}

/** Gives a follower one more command, and begins the sync for it. */
function beginSync(node: TestNode): void {
  const { lastIndex } = node.raw.status();
  node.raw.step(
    append({ term: 2, logTerm: 2, index: lastIndex, entries: [entry(2, lastIndex + 1)] }),
  );
  expect(node.raw.readyToAppend()).not.toBeNull();
}

function appliedDuringSync(node: TestNode, applies: boolean): readonly number[] {
  return node.raw.readyDuringSync({ applies }).committedEntries.map(({ index }) => index);
}

describe("a node that is stepped while its log is synced", () => {
  it("acknowledges new commands only after the sync", () => {
    const node = followerWith(entry(2, 1));
    node.raw.step(append({ term: 2, logTerm: 2, index: 1, entries: [entry(2, 2)] }));

    expect(node.raw.readyToAppend()).toMatchObject({
      entries: [{ index: 2 }],
      messages: [],
      persistedMessages: [{ type: "appendResponse", index: 2 }],
    });
  });

  it.each([
    ["a new term", append({ term: 3, logTerm: 2, index: 1, entries: [entry(3, 2)] })],
    ["a change of membership", append({ term: 2, logTerm: 2, index: 1, entries: [changeAt(2)] })],
    ["no entry", heartbeat({ term: 2 })],
  ])("needs an ordinary Ready for %s", (_what, message) => {
    const node = followerWith(entry(2, 1));
    node.raw.step(message);

    expect(node.raw.readyToAppend()).toBeNull();
    expect(node.raw.hasReady()).toBe(true);
  });

  it("needs an ordinary Ready to replace an entry", () => {
    const node = followerWith(entry(1, 1));
    node.raw.step(append({ term: 2, entries: [entry(2, 1)] }));

    expect(node.raw.readyToAppend()).toBeNull();
    expect(node.raw.ready().entries).toEqual([entry(2, 1)]);
  });

  it("takes only messages that can change neither its term nor its vote", () => {
    const { raw } = followerWith(entry(2, 1));

    expect(raw.mayStepDuringSync(heartbeat({ term: 2 }))).toBe(true);
    expect(raw.mayStepDuringSync(heartbeat({ term: 3 }))).toBe(false);
    expect(raw.mayStepDuringSync(voteRequest({ term: 2 }))).toBe(false);
  });

  it("applies only stored entries, and only when its host asks for them", () => {
    const node = followerWith(entry(2, 1));
    beginSync(node);
    node.raw.step(heartbeat({ term: 2, commit: 2 }));

    expect(appliedDuringSync(node, false)).toEqual([]);
    expect(appliedDuringSync(node, true)).toEqual([1]);
  });

  it("applies nothing from a change of membership on", () => {
    const node = followerWith(entry(2, 1), changeAt(2), entry(2, 3));
    beginSync(node);
    node.raw.step(heartbeat({ term: 2, commit: 3 }));

    expect(appliedDuringSync(node, true)).toEqual([1]);
    expect(appliedDuringSync(node, true)).toEqual([]);
  });

  it("commits nothing as the leader before its own sync ends, even with a majority", () => {
    const { raw, storage } = new TestCluster({ voters: VOTERS }).elect(1);
    const { term, lastIndex } = raw.status();
    raw.propose(EMPTY_BYTES, bytes("a"));
    const ready = raw.readyToAppend();
    if (ready === null) {
      throw new Error("a command must not need an ordinary Ready");
    }
    for (const from of [2, 3]) {
      raw.step(appendResponse({ from, term, index: lastIndex + 1 }));
    }
    expect(raw.status().commit).toBe(lastIndex);

    storage.append(ready.entries);
    raw.advanceAppend(ready);

    expect(raw.status().commit).toBe(lastIndex + 1);
  });
});
