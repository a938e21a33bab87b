import { expect, it } from "vitest";
import { hashState } from "../../../../src/core/state-hash.ts";
import { bytes, NEVER_MS, rejection, settle, startLeader } from "../../../support/node-harness.ts";

const FOREVER = { deadlineMs: NEVER_MS };
const { signal } = new AbortController();

it("a node opens its state at an index in the middle of a batch", async () => {
  const [batched, single] = [await startLeader(), await startLeader()];
  const index = batched.storage.appliedIndex() + 2;
  const opening = batched.node.openStateAt(index, { signal });
  await settle();

  await Promise.all(["a", "b", "c"].map((text) => batched.node.propose(bytes(text), FOREVER)));
  await single.node.propose(bytes("a"), FOREVER);
  await single.node.propose(bytes("b"), FOREVER);

  const state = await opening;
  const hash = state.kind === "opened" ? await hashState(state.chunks, { signal }) : null;
  expect({ index, hash }).toEqual(await single.node.hashState({ signal }));
  expect(await batched.node.openStateAt(index, { signal })).toEqual({
    kind: "passed",
    appliedIndex: index + 1,
  });
  await Promise.all([batched.node.close(), single.node.close()]);
});

it("a node writes no results of a state machine that may have ignored a failed read", async () => {
  let failure: Error | null = null;
  const { node, storage, running } = await startLeader({ whyUntrusted: () => failure });
  const { index } = await node.propose(bytes("a"), FOREVER);

  failure = new Error("a row cannot be read");

  expect(await rejection(node.propose(bytes("b"), FOREVER))).toMatchObject({
    code: "OUTCOME_UNKNOWN",
  });
  expect(await rejection(running)).toBe(failure);
  expect(storage.appliedIndex()).toBe(index);
});
