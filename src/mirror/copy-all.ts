import { WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { differences } from "./differences.ts";
import { checkSize, entriesOf } from "./entries.ts";
import { LeaseCopies } from "./lease-copies.ts";
import type { Spool } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";
import { sourcePages, sourceRevision, storedBytesOf } from "./source-reads.ts";
import { alignUsers } from "./user-copies.ts";
import { landmarkOf } from "./forks.ts";

/**
 * Makes the target equal to the source at one revision, by sending what differs in the order of the
 * revisions. This is the first copy, its continuation after a crash, and the repair after a lost
 * watch. The target is not changed before everything is known to fit.
 */
export async function copyAll(run: Run): Promise<void> {
  const { log, facts, clock, observer } = run;
  log.update({ phase: "Copying", detail: "reading the source" });
  const caughtUpAtMs = clock.now();
  const revision = await sourceRevision(run);
  using spool = run.newSpool();
  const total = await spoolDifferences(run, { revision, spool });
  log.update({ detail: `sorting ${total} changes` });
  const sorted = await spool.sorted();
  await alignUsers(run);
  const leases = new LeaseCopies(run);
  let done = 0;
  for (const { changes, part } of entriesOf(sorted, facts.requestBytesMax)) {
    done += part === "head" ? 0 : changes.length;
    await log.write(
      { changes, part, leases: await leases.neededBy(changes) },
      {
        position: null,
        isComplete: false,
        detail: `wrote ${done} of ${total} changes`,
        ...landmarkOf({ changes, part }),
      },
    );
    observer.copied(storedBytesOf(changes, facts));
  }
  // A new object does not read the leases of all copied keys a second time.
  await new LeaseCopies(run).align({ rereads: false });
  await log.write(facts.space === WHOLE_KEYSPACE ? { through: revision, compacts: true } : {}, {
    position: revision,
    isComplete: true,
    caughtUpAtMs,
  });
  observer.event(`copied ${total} changes, up to revision ${revision}`);
}

async function spoolDifferences(
  run: Run,
  { revision, spool }: { readonly revision: number; readonly spool: Spool },
): Promise<number> {
  const facts = await run.target.describe();
  const lists = {
    source: sourcePages(run, { revision, verb: "read" }),
    target: run.target.pages(0),
  };
  let [count, bytes] = [0, 0];
  for await (const changes of differences(lists, { revision, isExact: false })) {
    count += changes.length;
    bytes += storedBytesOf(changes, facts);
    if (facts.spareBytes !== null && bytes > facts.spareBytes) {
      throw new MirrorProblem(
        "TargetTooSmall",
        `the first ${count} keys to copy take ${bytesText(bytes)}, but the target's volumes have room for ${bytesText(facts.spareBytes)}`,
      );
    }
    for (const change of changes) {
      checkSize(change, facts.requestBytesMax);
    }
    await spool.add(changes);
  }
  return count;
}
