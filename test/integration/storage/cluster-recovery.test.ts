import { cp, readdir, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  planClusterRecovery,
  whyNotRecoverable,
} from "../../../src/core/members/cluster-recovery.ts";
import {
  encodeFormatContext,
  encodeMemberContext,
} from "../../../src/core/members/member-context.ts";
import { encodeConfChange } from "../../../src/raft/index.ts";
import type { ConfChangeRequest, Entry } from "../../../src/raft/index.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import { append, apply, bytes, entriesOf, entry, readState } from "../../compliance/storage.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const MEMBERS = [1, 2, 3, 4, 5].map((nodeId) => ({
  nodeId,
  address: `10.0.0.${nodeId}:2380`,
  storeId: `store-${nodeId}`,
}));
const CONF_STATE = {
  voters: [1, 2, 3, 4, 5],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};

function change(index: number, term: number, request: ConfChangeRequest): Entry {
  const type = request.version === "v1" ? "confChange" : "confChangeV2";
  return { type, term, index, data: encodeConfChange(request), context: bytes("proposer") };
}

/** Removes the survivor, node 2, adds node 7, and begins the use of format version 3. */
const CHANGES = [
  change(7, 4, {
    version: "v1",
    change: { type: "removeNode", nodeId: 2 },
    context: new Uint8Array(0),
  }),
  change(9, 4, {
    version: "v2",
    transition: "auto",
    changes: [{ type: "addNode", nodeId: 7 }],
    context: encodeMemberContext([{ nodeId: 7, address: "10.0.0.7:2380", storeId: "store-7" }]),
  }),
  change(10, 4, {
    version: "v2",
    transition: "auto",
    changes: [],
    context: encodeFormatContext(3),
  }),
];

describe("the volume of a survivor", () => {
  let folder: string;
  let path: string;

  beforeEach(async () => {
    folder = await createTempFolder("raft-recovery-");
    path = join(folder, "live");
  });

  afterEach(() => rm(folder, { recursive: true, force: true }));

  function open(at = path, deadlyPoint: string | null = null): Promise<RocksDbStorage> {
    return RocksDbStorage.open(
      { path: at, persistIn: "thread", memoryBudgetBytes: 16 * MIB, windowBytesMax: MIB },
      {
        crashPoint: (name) => {
          if (name === deadlyPoint) {
            throw new Error(`killed at ${name}`);
          }
        },
      },
    );
  }

  /** Node 2 of five: entry 4 is applied, 6 committed, and 12 the last one. */
  async function survivor(): Promise<RocksDbStorage> {
    const storage = await open();
    await storage.assign({
      clusterId: "old",
      nodeId: 2,
      initial: {
        metadata: { index: 1, term: 1, confState: CONF_STATE },
        memberBook: { members: MEMBERS, highestNodeId: 5, configurationIndex: 1 },
      },
    });
    const [removal, addition, format] = CHANGES as [Entry, Entry, Entry];
    await append(storage, entriesOf(2, 6, 3), { term: 3, vote: 1, commit: 6 });
    // One run with two of the changes in it, and one with the third.
    await append(storage, [removal, entry(8, 4), addition], { term: 4, vote: 5, commit: 6 });
    await append(storage, [format, entry(11, 4), entry(12, 4)]);
    await apply(storage, 4, [["key", "value"]]);
    return storage;
  }

  /** Everything that tells the two clusters apart. */
  function described(storage: RocksDbStorage): object {
    const { hardState, confState } = storage.initialState();
    const log = storage.entries(5, 13, Number.MAX_SAFE_INTEGER);
    return {
      identity: storage.identity(),
      hardState,
      confState,
      book: storage.memberBook(),
      log: log.kind === "entries" ? log.entries.map(({ type, data }) => [type, data.length]) : [],
      rows: readState(storage),
    };
  }

  it("becomes the only member of a new cluster, with all that it has", async () => {
    const storage = await survivor();
    const { storeId } = storage.identity();

    await storage.recover(planClusterRecovery(storage, "new"));
    const before = described(storage);
    await storage.close();
    const reopened = await open();

    expect(described(reopened)).toEqual(before);
    expect(before).toEqual({
      identity: { kind: "assigned", storeId, clusterId: "new", nodeId: 2 },
      hardState: { term: 5, vote: null, commit: 12 },
      confState: { ...CONF_STATE, voters: [2] },
      // No id is used twice, also none of a change that has lost its effect.
      book: { members: [MEMBERS[1]], highestNodeId: 7, configurationIndex: 12, formatVersion: 3 },
      log: [5, 6, 7, 8, 9, 10, 11, 12].map((index) =>
        [7, 9, 10].includes(index) ? ["normal", 0] : ["normal", `data ${index}`.length],
      ),
      rows: ["key=value"],
    });
    expect([reopened.appliedIndex(), reopened.term(9)]).toEqual([4, { kind: "term", term: 4 }]);
    await reopened.close();
  });

  it.each(["before-recover", "after-recover"])("killed at %s: is of one cluster", async (point) => {
    const storage = await survivor();
    const old = described(storage);
    await storage.close();
    const doomed = await open(path, point);
    const plan = planClusterRecovery(doomed, "new", {
      commands: [bytes("raise")],
      formatVersion: 15,
    });
    await expect(doomed.recover(plan)).rejects.toThrow(point);
    await doomed.close();

    const found = await open();

    if (point === "before-recover") {
      expect(described(found)).toEqual(old);
    } else {
      expect(found.identity()).toMatchObject({ clusterId: "new" });
      expect(found.initialState()).toEqual({
        hardState: { term: plan.term, vote: null, commit: 13 },
        confState: plan.confState,
      });
      expect([found.term(13), found.memberBook().formatVersion]).toEqual([
        { kind: "term", term: plan.term },
        15,
      ]);
    }
    await found.close();
  });

  it("is of one cluster wherever a power failure cuts the write", async () => {
    const storage = await survivor();
    const old = described(storage);
    const [log = ""] = (await readdir(path)).filter((name) => name.endsWith(".log"));
    const { size: start } = await stat(join(path, log));
    await storage.recover(planClusterRecovery(storage, "new"));
    const recovered = described(storage);
    const { size: end } = await stat(join(path, log));
    const cuts = Array.from(
      { length: 12 },
      (_, at) => start + Math.floor(((end - start) * at) / 12),
    );
    const copies = [...cuts, end - 1, end].map((size) => ({ size, copy: join(folder, `${size}`) }));
    for (const { copy } of copies) {
      await cp(path, copy, { recursive: true });
    }
    await storage.close();

    expect(end).toBeGreaterThan(start + 100);
    for (const { size, copy } of copies) {
      await truncate(join(copy, log), size);
      const found = await open(copy);
      expect(described(found), `cut at ${size} of ${end}`).toEqual(size === end ? recovered : old);
      await found.close();
    }
  });

  it("is refused if it lacks the state, or left the cluster before", async () => {
    const empty = await open();
    expect(whyNotRecoverable(empty)).toContain("belongs to no cluster");
    await empty.assign({ clusterId: "old", nodeId: 9, initial: null });
    expect(whyNotRecoverable(empty)).toContain("had not received");
    await empty.close();
    await rm(path, { recursive: true });

    const storage = await survivor();
    expect(whyNotRecoverable(storage)).toBeNull();
    await storage.apply({
      appliedIndex: 5,
      appliedTerm: 3,
      stateWrites: [],
      confState: { ...CONF_STATE, voters: [1, 3, 4, 5] },
      memberBook: { members: MEMBERS, highestNodeId: 5, configurationIndex: 5 },
    });
    expect(whyNotRecoverable(storage)).toContain("node 2 was removed");
    await storage.giveUpState();
    expect(whyNotRecoverable(storage)).toContain("deleted its outdated state");
    await storage.close();
  });
});
