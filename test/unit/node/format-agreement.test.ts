import { afterEach, describe, expect, it } from "vitest";
import { encodeFormatContext } from "../../../src/core/members/member-context.ts";
import { PEER_FORMAT_MIN } from "../../../src/model/format-versions.ts";
import { encodeConfChange } from "../../../src/raft/index.ts";
import { FOREVER, MemoryCluster } from "../../support/memory-cluster.ts";
import { bytes, rejection } from "../../support/node-harness.ts";

const NEXT = PEER_FORMAT_MIN + 1;

describe("what needs a newer format version", () => {
  let cluster = new MemoryCluster();

  afterEach(async () => {
    await cluster.close();
    cluster = new MemoryCluster();
  });

  it("is refused above the owner's limit", async () => {
    cluster = new MemoryCluster({ formatLimit: () => 1 });
    const leader = await cluster.startVoters(1);

    const error = await cluster.during(rejection(leader.useFormat(NEXT, FOREVER)));

    expect(String(error)).toContain(`the cluster's owner allows at most ${PEER_FORMAT_MIN},`);
  });

  it.each([1, 2])(
    "works at node %i in spite of a silent member and a limit, if every peer must know it",
    async (nodeId) => {
      cluster = new MemoryCluster({ formatLimit: () => 1 });
      await cluster.startVoters(3);
      cluster.network.cut(1, 3);
      cluster.network.cut(2, 3);
      const { node } = cluster.member(nodeId);

      await cluster.during(node.propose(bytes("newer"), FOREVER));

      expect(node.status().formats.used).toBe(2);
    },
  );

  it("is refused at any member until all know it, learners too, and says who does not", async () => {
    cluster.formatVersions.set(3, 1);
    const leader = await cluster.startVoters(2);
    await cluster.addLearner(3);
    const { lastIndex } = leader.status();

    for (const nodeId of [1, 2]) {
      const { node } = cluster.member(nodeId);
      await expect(cluster.during(node.propose(bytes("newer"), FOREVER))).rejects.toMatchObject({
        message: `this needs format version 2, which every member must know: node 3 knows up to 1: upgrade it to the version of node ${nodeId}`,
        detail: { code: "STATE_MACHINE", rejection: "FAILED_PRECONDITION" },
      });
    }

    expect(leader.status()).toMatchObject({ lastIndex, formats: { used: 1, knownByAll: 1 } });
    await cluster.during(leader.propose(bytes("as before"), FOREVER));
  });

  it("counts a member that does not respond as one that knows only what every peer must", async () => {
    const leader = await cluster.startVoters(3);
    cluster.network.cut(1, 3);

    const error = await cluster.during(rejection(leader.useFormat(NEXT, FOREVER)));

    expect(String(error)).toContain("node 3 does not respond: start it, or remove it");
    expect(leader.status().formats.known.get(3)).toBeNull();
  });

  it("begins its use for all members, also when a follower is asked, and changes no member", async () => {
    const leader = await cluster.startVoters(3);
    const before = leader.status();
    const follower = cluster.member(3).node;

    const [first, second] = await cluster.during(
      Promise.all([
        follower.propose(bytes("newer 1"), FOREVER),
        leader.propose(bytes("newer 2"), FOREVER),
      ]),
    );
    await cluster.pass(() =>
      [1, 2, 3].every((id) => cluster.member(id).node.status().formats.used === 2),
    );

    const { confState, memberBook } = leader.status();
    expect(confState).toEqual(before.confState);
    expect(memberBook.members).toEqual(before.memberBook.members);
    expect(memberBook.formatVersion).toBe(2);
    expect(Math.min(first.index, second.index)).toBeGreaterThan(memberBook.configurationIndex);
  });

  it("begins once for any number of commands that come together", async () => {
    const leader = await cluster.startVoters(3);
    const { lastIndex } = leader.status();

    const answers = await cluster.during(
      Promise.all(
        Array.from({ length: 1000 }, (_, at) => leader.propose(bytes(`newer ${at}`), FOREVER)),
      ),
    );

    expect(answers).toHaveLength(1000);
    expect(leader.status().lastIndex).toBe(lastIndex + 1001);
  });

  it("stays in use over restarts, and for whoever joins by a snapshot", async () => {
    const leader = await cluster.startVoters(1);
    await cluster.during(leader.propose(bytes("newer"), FOREVER));
    await cluster.grow(2);
    const { disk, node, storage } = cluster.member(2);
    await node.close();
    await storage.close();
    const restarted = await cluster.start(2, disk);

    expect(restarted.node.status().formats.used).toBe(2);
  });

  it("lets no member forward another change of the configuration", async () => {
    const leader = await cluster.startVoters(2);
    const { confState, lastIndex, term } = leader.status();
    const { receiver } = cluster.member(1).transport;
    const changes = [
      { type: "removeNode", nodeId: 2, context: new Uint8Array() },
      { type: "addNode", nodeId: 9, context: encodeFormatContext(2) },
    ] as const;
    for (const { type, nodeId, context } of changes) {
      const data = encodeConfChange({ version: "v1", change: { type, nodeId }, context });
      const entry = { type: "confChange", term: 0, index: 0, data, context: bytes("id") } as const;
      receiver!.receive({ type: "propose", from: 2, to: 1, term, entries: [entry] });
    }
    receiver!.receive({
      type: "propose",
      from: 2,
      to: 1,
      term,
      entries: [
        { type: "confChange", term: 0, index: 0, data: Uint8Array.of(255), context: bytes("id") },
      ],
    });
    await cluster.during(leader.propose(bytes("a"), FOREVER));

    expect(leader.status()).toMatchObject({ confState, lastIndex: lastIndex + 1 });
  });
});
