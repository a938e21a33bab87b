import { expect, it } from "vitest";
import type { VolumeDescription } from "../../../../src/api/admin/describe-volume.ts";
import { type FoundingFacts, planFounding } from "../../../../src/process/member/founding-plan.ts";

const ALL = ["a:1", "b:1", "c:1"];
const [EMPTY, SILENT] = [{}, null];

/** Plans for the first address. A peer is described by how it differs from an empty volume. */
function plan(
  own: Partial<FoundingFacts>,
  ...peers: readonly (Partial<VolumeDescription> | null)[]
) {
  const { address = "a:1" } = own;
  const others = ALL.filter((peer) => peer !== address);
  const empty = { cluster: null, isRestored: false, founders: ALL, wantedClusterId: null };
  const answers = new Map(
    others.flatMap((peer, at) => {
      const answer = peers[at] ?? null;
      return answer === null ? [] : [[peer, { ...empty, storeId: peer, ...answer }] as const];
    }),
  );
  const self = { address, peers: others, founders: ALL, clusterId: null, storeId: address };
  const heard = { isRestored: false, wasDialled: false, hasListened: true };
  return planFounding({ ...self, ...heard, ...own }, answers);
}

function inCluster(clusterId: string, ...addresses: readonly string[]): Partial<VolumeDescription> {
  const members = addresses.map((address, at) => ({ nodeId: at + 1, address, storeId: address }));
  const book = { members, highestNodeId: members.length, configurationIndex: 7 };
  return { cluster: { clusterId, nodeId: 1, book } };
}

it("gives all founders the same cluster id, and other volumes another one", () => {
  const first = plan({}, EMPTY, EMPTY);

  expect(first).toMatchObject({ kind: "found", clusterId: expect.stringMatching(/^\w{32}$/) });
  expect(plan({ address: "c:1" }, EMPTY, EMPTY)).toEqual({ ...first, nodeId: 3 });
  expect(plan({ storeId: "new" }, EMPTY, EMPTY)).not.toMatchObject({
    clusterId: Reflect.get(first, "clusterId"),
  });
});

it.each([
  ["its own option", plan({ clusterId: "shop" }, EMPTY, EMPTY), "shop"],
  ["a peer's option", plan({}, EMPTY, { wantedClusterId: "shop" }), "shop"],
  ["a founder of 0.7.0", plan({}, EMPTY, { founders: [] }), "raftcluster"],
  ["the cluster that it joins", plan({}, inCluster("shop", "b:1"), SILENT), "shop"],
])("takes the cluster id from %s", (_source, found, clusterId) => {
  expect(found).toMatchObject({ clusterId });
});

it("founds a restored cluster alone", () => {
  expect(plan({ isRestored: true }, EMPTY, EMPTY)).toMatchObject({
    kind: "found",
    members: [{ address: "a:1" }],
  });
});

it.each([
  ["a peer is silent", plan({}, EMPTY, SILENT)],
  ["a restored member's peer is silent", plan({ isRestored: true }, EMPTY, SILENT)],
  ["a peer is restored", plan({}, EMPTY, { isRestored: true })],
  ["a peer would found without it", plan({}, EMPTY, { founders: ["c:1"] })],
  ["it still listens for an earlier cluster", plan({ hasListened: false }, EMPTY, EMPTY)],
  ["its only known member is joining too", plan({}, inCluster("shop"), SILENT)],
])("waits while %s", (_situation, found) => {
  expect(found.kind).toBe("wait");
});

it.each([
  [/both a:1 and c:1 have a restored/, plan({ isRestored: true }, SILENT, { isRestored: true })],
  [/but b:1 belongs to cluster old/, plan({ isRestored: true }, inCluster("old", "b:1"), EMPTY)],
  [/an existing one has called it/, plan({ wasDialled: true }, EMPTY, EMPTY)],
  [/two clusters, old and new/, plan({}, inCluster("old", "b:1"), inCluster("new", "c:1"))],
  [/configured for cluster mine/, plan({ clusterId: "mine" }, inCluster("old", "b:1"), EMPTY)],
  [/clusterId, x and y/, plan({ clusterId: "x" }, EMPTY, { wantedClusterId: "y" })],
  [/restart b:1 with peers/, plan({}, { ...inCluster("old", "b:1"), founders: ["b:1"] }, SILENT)],
])("refuses with %s", (reason, found) => {
  expect(found).toEqual({ kind: "refuse", reason: expect.stringMatching(reason) });
});
