import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { NO_SPACE, SpaceCalls } from "./space-calls.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { fillWithBallast } from "../../support/ballast.ts";

const VALUE_BYTES = MIB / 2;
/** The one whose volume is much smaller than the others'. */
const SMALL = 3;
const SMALL_MIB = 1024;
const MARGIN_MIB = SMALL_MIB / 8;
const SHORT_MIB = 0.75 * MARGIN_MIB;
const DELETIONS = 100;

describe("three members of which one is short of space", () => {
  let cluster: RaftCluster;
  let calls: SpaceCalls;

  beforeEach(async () => {
    cluster = await RaftCluster.bootstrap({
      size: 3,
      elections: USUAL_ELECTIONS,
      args: ["--log-retain-entries=1", "--log-retain-bytes=1048576"],
      argsOf: new Map([[SMALL, [`--disk-limit-mb=${SMALL_MIB}`]]]),
    });
    calls = new SpaceCalls(cluster);
  });

  afterEach(async () => {
    await cluster.close();
  });

  /** Something else takes all of the small volume but this. */
  function leave(mib: number): void {
    fillWithBallast(cluster.dataFolder(SMALL), (SMALL_MIB - mib) * MIB);
  }

  /** By the members with room, until one is refused. Returns how many values were taken. */
  async function fill(): Promise<number> {
    let taken = 0;
    for (let count = 0; ; count += 1) {
      const answer = await calls.put(1 + (count % 2), `large-${count}`, VALUE_BYTES);
      if (answer === NO_SPACE) {
        return taken;
      }
      taken += answer === "ok" ? 1 : 0;
    }
  }

  it("refuse values that the others have room for, and no deletions, before that one is full", async () => {
    leave(1.25 * MARGIN_MIB);

    expect(await fill()).toBeGreaterThan(0);

    const { diskBytes } = await cluster.node(SMALL).status();
    expect(diskBytes).toBeLessThan((SMALL_MIB - MARGIN_MIB / 2) * MIB);
    const refused: number[] = [];
    for (let count = 0; count < DELETIONS; count += 1) {
      // A busy machine may lose an answer, but no deletion is refused.
      await eventually(async () => {
        const answer = await calls.remove(1 + (count % 2), `large-${count}`);
        refused.push(...(answer === NO_SPACE ? [count] : []));
        expect(answer, `deletion ${count}`).toBe("ok");
      });
    }
    expect(refused).toEqual([]);
  });

  it("refuse writes through every member, but no reads, deletions, compactions and changes of members", async () => {
    for (const key of ["kept", "gone-1", "gone-2", `gone-${SMALL}`]) {
      await cluster.put(1, key, "value");
    }
    await cluster.allApplied();
    leave(SHORT_MIB);

    await calls.expectPuts([1, 2, SMALL], NO_SPACE);

    await calls.expectAlarms([SMALL]);
    expect((await cluster.node(SMALL).status()).spaceShortage).toMatch(/^writes are refused: /);
    expect((await cluster.node(1).status()).spaceShortage).toBe("");
    for (const nodeId of [1, 2, SMALL]) {
      expect(await cluster.getStale(nodeId, "kept")).toBe("value");
      for (const call of [
        () => calls.remove(nodeId, `gone-${nodeId}`),
        () => calls.compact(nodeId),
      ]) {
        await eventually(async () => {
          // RocksDB has made files of its own meanwhile.
          leave(SHORT_MIB);
          expect(await call()).toBe("ok");
        });
      }
    }
    leave(2 * MARGIN_MIB);
    await calls.expectPuts([1, 2, SMALL], "ok");
    await calls.expectAlarms([]);

    leave(SHORT_MIB);
    await calls.expectPuts([1, 2, SMALL], NO_SPACE);
    await cluster.kill(SMALL);
    await calls.expectPuts([1, 2], "ok");
    await cluster.start(SMALL);
    // Its start has freed what RocksDB no longer needed.
    leave(SHORT_MIB);
    await calls.expectPuts([1, 2, SMALL], NO_SPACE);
    await calls.expectAlarms([SMALL]);
    await cluster.change("RemoveNode", (configurationIndex) =>
      raft.v1.RemoveNodeRequest.encode({ configurationIndex, nodeId: SMALL }).finish(),
    );
    await calls.expectPuts([1, 2], "ok");
  });
});
