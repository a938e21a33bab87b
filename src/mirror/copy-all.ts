import { type CopiedChange, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { bytesText } from "../utils/bytes-text.ts";
import { Backlog } from "./backlog.ts";
import { ChangeCopier } from "./change-copier.ts";
import type { ChangeFeed } from "./change-feed.ts";
import { type Difference, differences } from "./differences.ts";
import { checkSize, entriesOf } from "./entries.ts";
import { checkJump, checkRecords, copiedRevision, landmarkOf } from "./forks.ts";
import { LeaseCopies } from "./lease-copies.ts";
import type { Spool } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";
import type { Run } from "./run.ts";
import { checkSameTenant, SourceReader, sourceRevision, storedBytesOf } from "./source-reads.ts";
import { alignUsers } from "./user-copies.ts";

/** After this many rounds with the backlog, the rest is left to the source's history. */
const ROUNDS_MAX = 20;

/**
 * Makes the target equal to the source, by sending what differs in the order of the revisions. This
 * is the first copy, its continuation after a crash, and the repair after a lost watch. The target
 * is not changed before everything is known to fit, and to continue the history that it has.
 *
 * Afterwards, `follow` gets the open watch, which unlike a new one is not ended by a compaction.
 */
export async function copyAll(
  run: Run,
  follow: (feed: ChangeFeed) => Promise<void>,
): Promise<void> {
  const { log, clock } = run;
  log.update({ phase: "Copying", detail: "reading the source" });
  const atMs = clock.now();
  const revision = await sourceRevision(run);
  await checkJump(run, revision);
  using backlog = new Backlog(run, { revision, atMs });
  await backlog.feed.open();
  using later = new LaterChanges(run, backlog);
  {
    using spool = run.newSpool();
    const total = await spoolDifferences(run, { backlog, spool });
    await checkSameTenant(run);
    await writeDifferences(run, { spool, total, later });
  }
  await later.copy();
  if (backlog.position === log.note.position) {
    await follow(backlog.feed);
  }
}

/** Reads all keys, and returns the number of changes that lead to the backlog's position. */
async function spoolDifferences(
  run: Run,
  { backlog, spool }: { readonly backlog: Backlog; readonly spool: Spool },
): Promise<number> {
  const facts = await run.target.describe();
  let [count, bytes] = [0, 0];
  const keep = async (changes: readonly CopiedChange[]): Promise<void> => {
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
  };
  const first = backlog.position;
  const reader = new SourceReader(run, "read");
  async function* source(): AsyncGenerator<readonly CopiedChange[], void, void> {
    for (let revision = first; !reader.isDone; revision = backlog.position) {
      for await (const page of reader.pagesUntilCompacted(revision)) {
        yield page;
        await backlog.collectIfDue(keep);
      }
      if (!reader.isDone) {
        await backlog.collect(keep);
      }
    }
  }
  const lists = { source: source(), target: run.target.pages(0) };
  for await (const found of differences(lists, { isExact: false })) {
    await checkRecords(run, found);
    await keep(found.flatMap((difference) => repairOf(difference, first)));
  }
  return count;
}

/** A record from after the revision `first` needs no change, because the backlog has it. */
function repairOf({ key, original }: Difference, first: number): readonly CopiedChange[] {
  if (original === null) {
    return [{ revision: first, key, record: null }];
  }
  return original.revision > first ? [] : [original];
}

async function writeDifferences(
  run: Run,
  { spool, total, later }: { spool: Spool; total: number; later: LaterChanges },
): Promise<void> {
  const { log, facts, observer } = run;
  const { position, caughtUpAtMs } = later.start();
  log.update({ detail: `sorting ${total} changes` });
  const sorted = await spool.sorted();
  if (total > 0) {
    const formerPosition = copiedRevision(log.note);
    await log.write({}, { position: null, formerPosition, isComplete: false });
  }
  // A failover may bring the earlier keys back, so the gates of the tenants must fit those too.
  const from = log.note.lastComplete?.position ?? position;
  await alignUsers(run, { from, through: position });
  const leases = new LeaseCopies(run);
  let done = 0;
  for (const { changes, part } of entriesOf(sorted, facts.requestBytesMax)) {
    done += part === "head" ? 0 : changes.length;
    await log.write(
      { changes, part, leases: await leases.neededBy(changes) },
      { detail: `wrote ${done} of ${total} changes`, ...landmarkOf({ changes, part }) },
    );
    observer.copied(storedBytesOf(changes, facts));
    await later.collectIfDue();
  }
  await log.write(facts.space === WHOLE_KEYSPACE ? { through: position, compacts: true } : {}, {
    position,
    isComplete: true,
    caughtUpAtMs,
  });
  // A new object does not read the leases of all copied keys a second time.
  await new LeaseCopies(run).align({ rereads: false });
  await alignUsers(run);
  observer.event(`copied ${total} changes, up to revision ${position}`);
}

/** Keeps the changes that arrive while the target is being written, and copies them afterwards. */
class LaterChanges implements Disposable {
  readonly #run: Run;
  readonly #backlog: Backlog;
  #spool: Spool;
  #from = 0;

  constructor(run: Run, backlog: Backlog) {
    this.#run = run;
    this.#backlog = backlog;
    this.#spool = run.newSpool();
  }

  /** Returns the state of the source after which the changes are kept here. */
  start(): { readonly position: number; readonly caughtUpAtMs: number } {
    const { position, caughtUpAtMs } = this.#backlog;
    this.#from = position;
    return { position, caughtUpAtMs };
  }

  async collectIfDue(): Promise<void> {
    await this.#backlog.collectIfDue((changes) => this.#spool.add(changes));
  }

  /** Copies the kept changes, until a round is so short that it has collected no more. */
  async copy(): Promise<void> {
    const { log, newSpool } = this.#run;
    const copier = new ChangeCopier(this.#run);
    for (let round = 0; round < ROUNDS_MAX && this.#backlog.position > this.#from; round += 1) {
      using spool = this.#spool;
      this.#spool = newSpool();
      const from = this.#from;
      const { position: through, caughtUpAtMs } = this.start();
      log.update({ detail: `copying the revisions from ${from + 1} to ${through}` });
      const changes = await spool.sorted();
      await copier.copy({ changes, from, through }, () => this.collectIfDue());
      await log.write({}, { caughtUpAtMs });
    }
  }

  [Symbol.dispose](): void {
    this.#spool[Symbol.dispose]();
  }
}
