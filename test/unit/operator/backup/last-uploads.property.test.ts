import * as fc from "fast-check";
import { expect, it } from "vitest";
import { judgeLastUploads } from "../../../../src/operator/backup/last-uploads.ts";
import type { ClusterEvent } from "../../../../src/operator/crd/api-types.ts";
import { suspensionStage } from "../../../../src/operator/crd/archive-suspension.ts";
import type { FakeWorld } from "../reconcile/fake-world.ts";
import { settle, startCluster } from "../reconcile/scaling-world.ts";
import { sized } from "../../../support/test-size.ts";

const FOLDER = "s3://b/demo/";
const BACKUP = {
  schedule: "@daily",
  destination: { s3: { bucket: "b" } },
  continuous: { days: 7 },
  keep: 7,
  suspend: false,
};

/** What works during ten seconds, and how much clients write. */
const ROUND = fc.record({
  writes: fc.nat(3),
  canRead: fc.nat(3).map((value) => value > 0),
  canUpload: fc.nat(3).map((value) => value > 0),
  operatorLooks: fc.nat(3).map((value) => value > 0),
});
const HEALTHY = { writes: 2, canRead: true, canUpload: true, operatorLooks: true };

/** The real reconciler of clusters and the real decision about the archive, with a model pod. */
class Suspension {
  readonly events: ClusterEvent[] = [];
  readonly revisions = { written: 10, read: 7, uploaded: 5 };
  readonly #world: FakeWorld;
  #nowMs = 5_000_000;

  constructor(world: FakeWorld) {
    this.#world = world;
    const archive = { folder: FOLDER, reason: "Archiving" };
    world.setStatus({ ...world.current().status, archive });
    world.setField({ suspend: true });
  }

  async take(round: typeof HEALTHY): Promise<void> {
    const [world, revisions, nowMs] = [this.#world, this.revisions, this.#nowMs];
    await settle(world, { nowMs: () => nowMs });
    const isConnected = round.canRead && world.pods.size > 0;
    const stage = suspensionStage(world.current());
    if (stage !== null) {
      revisions.uploaded = round.canUpload ? revisions.read : revisions.uploaded;
      revisions.written += world.pods.size > 0 ? round.writes : 0;
      revisions.read = isConnected ? revisions.written : revisions.read;
    }
    if (stage !== null && round.operatorLooks) {
      const { read, uploaded } = revisions;
      const progress = {
        revision: uploaded,
        clusterRevision: read,
        bufferedBytes: read - uploaded,
      };
      const reading = isConnected ? "Archiving" : "ClusterUnavailable";
      const reason = round.canUpload ? reading : "DestinationUnavailable";
      const seen = { folder: FOLDER, reason, progress };
      const { report, events } = judgeLastUploads(world.current(), { stage, seen, nowMs });
      world.setStatus({ ...world.current().status, archive: report });
      this.events.push(...events);
    }
    this.#nowMs += 10_000;
  }
}

it("ends every suspension in time, with all earlier writes archived or with a warning", async () => {
  const outcomes = new Set<string>();
  const rounds = fc.array(ROUND, { minLength: 12, maxLength: 12 });
  const examples = [HEALTHY, { ...HEALTHY, canUpload: false }].map(
    (round): [(typeof HEALTHY)[]] => [Array.from({ length: 12 }, () => round)],
  );
  await fc.assert(
    fc.asyncProperty(rounds, async (chosen) => {
      const world = await startCluster(1, { backup: BACKUP });
      const suspension = new Suspension(world);
      for (const round of [...chosen, HEALTHY, HEALTHY]) {
        await suspension.take(round);
      }

      expect([world.current().status?.phase, world.pods.size]).toEqual(["Suspended", 0]);
      expect(suspension.events).toHaveLength(1);
      const reason = suspension.events[0]?.reason ?? "";
      const { written, uploaded } = suspension.revisions;
      expect(reason === "ArchiveIncomplete" || uploaded === written).toBe(true);
      outcomes.add(reason);
    }),
    { numRuns: sized({ short: 10, full: 60 }), examples },
  );
  expect([...outcomes].toSorted()).toEqual(["ArchiveComplete", "ArchiveIncomplete"]);
});
