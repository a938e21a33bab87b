import { WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import type { ChangeBatch } from "./change-feed.ts";
import { entriesOf } from "./entries.ts";
import { landmarkOf } from "./forks.ts";
import { LeaseCopies } from "./lease-copies.ts";
import type { Run } from "./run.ts";
import { checkSameTenant, storedBytesOf } from "./source-reads.ts";
import { alignUsers } from "./user-copies.ts";

/** Writes the source's changes to a complete copy, which stays complete after each revision. */
export class ChangeCopier {
  readonly leases: LeaseCopies;
  /** The number of puts that have been copied. */
  puts = 0;
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
    this.leases = new LeaseCopies(run);
  }

  /** Writes a batch that continues at the target's position, and awaits `between` after entries. */
  async copy(batch: ChangeBatch, between?: () => Promise<void>): Promise<void> {
    const { log, facts, observer } = this.#run;
    let isFirst = true;
    for (const { changes, part, completes } of entriesOf(batch.changes, facts.requestBytesMax)) {
      if (isFirst) {
        await checkSameTenant(this.#run);
        // Any of the changes may belong to the restore of a tenant, which must be closed first.
        await alignUsers(this.#run, batch);
        isFirst = false;
      }
      const through = facts.space === WHOLE_KEYSPACE ? (completes ?? 0) : 0;
      await log.write(
        { changes, part, through, leases: await this.leases.neededBy(changes) },
        completes === null
          ? { isComplete: part === "head" && log.note.isComplete }
          : { isComplete: true, position: completes, ...landmarkOf({ changes, part }) },
      );
      this.puts += changes.filter(({ record }) => record !== null).length;
      observer.copied(storedBytesOf(changes, facts));
      await between?.();
    }
    log.update({ position: batch.through });
  }
}
