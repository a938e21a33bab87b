/**
 * Does with an archive of the given number of days what the archiver, retention and restores do,
 * and prints the results. It is a program of its own, so that a test can limit its heap.
 */
import { deleteOutdated } from "../../../src/backup/archive/deletion.ts";
import { historiesOf } from "../../../src/backup/archive/histories.ts";
import { KnownIndex } from "../../../src/backup/archive/known-index.ts";
import { lostFiles } from "../../../src/backup/archive/lost-files.ts";
import { outdatedFiles } from "../../../src/backup/archive/outdated.ts";
import { planRestore } from "../../../src/backup/archive/restore-plan.ts";
import { pruneFolder, snapshotName } from "../../../src/backup/retention.ts";
import { DAY_MS, LongBucket } from "./long-bucket.ts";

const days = Number(process.argv[2]);
const destination = new LongBucket(days, { revisionsPerFile: 10 });
const { endMs } = destination;
const folder = { destination, key: "" };

const known = new KnownIndex(folder);
await known.list({ now: () => endMs, steadyMs: () => 0 }, []);
const { index, timeline } = known;

const history = historiesOf(index)[0]!;
const plan = await planRestore(folder, {
  history,
  base: { ...history.snapshots.at(-2)!, clusterId: "c1" },
  target: { kind: "newest" },
  signal: new AbortController().signal,
});
let replayed = 0;
for await (const { first } of plan.files.in(folder)) {
  replayed += Number(first <= plan.revision);
}

destination.objects.set(snapshotName(0, 1), Buffer.of());
const key = history.snapshots.at(-1)!.name;
const { oldest } = await pruneFolder(destination, { key, keep: 1, keepDays: 1, nowMs: endMs });

let deleted = 0;
for await (const names of deleteOutdated(folder, outdatedFiles(index, endMs - DAY_MS))) {
  deleted += names.filter((name) => name.endsWith(".changes")).length;
}

process.stdout.write(
  JSON.stringify({
    periods: timeline.periods.length,
    losses: lostFiles(index).length,
    replayed,
    isPruned: oldest === history.snapshots[0]?.name,
    left: destination.fileCount - deleted,
  }),
);
