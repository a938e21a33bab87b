import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Comparison, Scrub } from "../../api/integrity/integrity-port.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import { syncFile, syncFolder } from "../../utils/durable-file.ts";
import { integerAt, isRecord, listAt, textAt, valueAt } from "../../utils/json.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorCode, errorText } from "../../utils/thrown.ts";

/**
 * The file in the data folder that holds the results of integrity checks. RocksDB ignores files
 * with unknown names, and so does every release of this program.
 */
const FILE_NAME = "integrity.json";
const FILE_MODE = 0o660;

/**
 * A copy of a member's ids and of whether it is the only voter. It is stored in a file beside the
 * database, so that the node knows them even if the database is too damaged to open.
 */
export interface NotedMember {
  readonly storeId: string;
  readonly clusterId: string;
  readonly nodeId: NodeId;
  readonly isOnlyVoter: boolean;
}

/** What a member remembers about the integrity of its data. Times are in seconds since 1970. */
export interface Notes {
  readonly member: NotedMember | null;
  /**
   * The starting point for scheduling integrity checks that have never run on this member. The
   * first scrub (a full check of the stored data) and the first comparison of the members' states
   * are due one check interval after this time.
   */
  readonly scheduledFrom: number | null;
  readonly permanent: { readonly sentence: string; readonly foundAt: number } | null;
  /**
   * The numbers of the value files (which hold large values outside RocksDB) that have unrepaired
   * damage.
   */
  readonly damagedFiles: readonly number[];
  readonly repairedValues: number;
  readonly lastScrub: Scrub | null;
  readonly lastComparison: Comparison | null;
  /**
   * The log index at which this member's state differed from that of a majority of the voters, or
   * null if it never did.
   */
  readonly outvotedAt: LogIndex | null;
}

export const NO_NOTES: Notes = notesFrom(null);

/**
 * Stores the results of integrity checks in a file beside the database, and not in it, because the
 * database may be what is damaged.
 */
export class IntegrityNotes {
  readonly #path: string;
  readonly #logger: Logger;
  #notes: Notes;
  #storedText: string;
  #writing: Promise<void> = Promise.resolve();
  #verdictCount = 0;

  constructor({ dataDir }: { readonly dataDir: string }, { logger }: { readonly logger: Logger }) {
    this.#path = join(dataDir, FILE_NAME);
    this.#logger = logger;
    this.#notes = this.#read();
    this.#storedText = JSON.stringify(this.#notes);
  }

  get current(): Notes {
    return this.#notes;
  }

  /**
   * Changes the recorded results of integrity checks at once in memory, and writes them to disk in
   * the background. If the write fails, for example on a full volume, the next call tries again,
   * even if it changes nothing.
   */
  update(change: Partial<Notes>): void {
    this.#notes = { ...this.#notes, ...change };
    this.#writing = this.#writing.then(() => this.#store());
  }

  /**
   * Stores a finding of an integrity check that takes this member out of service: permanent damage,
   * or a state that differs from the majority's. Unlike other check results, it is written to disk
   * before this returns, so a member that is killed right after it has reported the finding still
   * remembers it. This blocks the thread, which is acceptable because it happens at most once for
   * each finding.
   */
  recordVerdict(verdict: Pick<Notes, "permanent"> | Pick<Notes, "outvotedAt">): void {
    this.#verdictCount += 1;
    this.update(verdict);
    const temporary = `${this.#path}.verdict.tmp`;
    try {
      writeFileSync(temporary, `${JSON.stringify(this.#notes)}\n`, {
        mode: FILE_MODE,
        flush: true,
      });
      renameSync(temporary, this.#path);
    } catch (error) {
      this.#warnNotStored(error);
    }
  }

  /** Resolves once all pending writes of the integrity check results have succeeded or failed. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  async #store(): Promise<void> {
    const text = JSON.stringify(this.#notes);
    if (text === this.#storedText) {
      return;
    }
    const verdictCount = this.#verdictCount;
    const temporary = `${this.#path}.tmp`;
    try {
      await writeFile(temporary, `${text}\n`, { mode: FILE_MODE });
      await syncFile(temporary);
      // While this background write was in progress, `recordVerdict` may have stored newer check
      // results, such as permanent damage. The older contents are then not renamed into place. The
      // rename is synchronous, so that nothing can be stored between this test and the rename.
      if (verdictCount === this.#verdictCount) {
        renameSync(temporary, this.#path);
        await syncFolder(dirname(this.#path));
        this.#storedText = text;
      }
    } catch (error) {
      this.#warnNotStored(error);
    }
  }

  #warnNotStored(error: unknown): void {
    this.#logger.warn("the results of the checks cannot be stored", {
      path: this.#path,
      error: errorText(error),
    });
  }

  /**
   * Reads the stored results of integrity checks. Unreadable results are dropped, since the next
   * checks find the same damage.
   */
  #read(): Notes {
    try {
      return notesFrom(JSON.parse(readFileSync(this.#path, "utf8")));
    } catch (error) {
      if (errorCode(error) !== "ENOENT" && errorCode(error) !== "ENOTDIR") {
        this.#logger.warn("the results of earlier checks cannot be read", {
          path: this.#path,
          error: errorText(error),
        });
      }
      return NO_NOTES;
    }
  }
}

function notesFrom(found: unknown): Notes {
  const part = <Part>(name: keyof Notes, read: (value: unknown) => Part): Part | null => {
    const value = valueAt(found, name);
    return isRecord(value) ? read(value) : null;
  };
  return {
    member: part("member", (member) => ({
      storeId: textAt(member, "storeId") ?? "",
      clusterId: textAt(member, "clusterId") ?? "",
      nodeId: integerAt(member, "nodeId") ?? 0,
      isOnlyVoter: valueAt(member, "isOnlyVoter") !== false,
    })),
    scheduledFrom: integerAt(found, "scheduledFrom"),
    permanent: part("permanent", (permanent) => ({
      sentence: textAt(permanent, "sentence") ?? "",
      foundAt: integerAt(permanent, "foundAt") ?? 0,
    })),
    damagedFiles: listAt(found, "damagedFiles").flatMap((file) => integerAt(file) ?? []),
    repairedValues: integerAt(found, "repairedValues") ?? 0,
    lastScrub: part("lastScrub", scrubFrom),
    lastComparison: part("lastComparison", comparisonFrom),
    outvotedAt: integerAt(found, "outvotedAt"),
  };
}

function scrubFrom(scrub: unknown): Scrub {
  return {
    ids: idsOf(scrub),
    startedAtSeconds: integerAt(scrub, "startedAtSeconds") ?? 0,
    finishedAtSeconds: integerAt(scrub, "finishedAtSeconds") ?? 0,
    bytesRead: integerAt(scrub, "bytesRead") ?? 0,
    bytesExpected: integerAt(scrub, "bytesExpected") ?? 0,
    damagedValues: integerAt(scrub, "damagedValues") ?? 0,
    passed: valueAt(scrub, "passed") === true,
  };
}

function comparisonFrom(comparison: unknown): Comparison {
  const outcome = textAt(comparison, "outcome");
  return {
    ids: idsOf(comparison),
    finishedAtSeconds: integerAt(comparison, "finishedAtSeconds") ?? 0,
    outcome: outcome === "equal" || outcome === "different" ? outcome : "incomplete",
    index: integerAt(comparison, "index") ?? 0,
    members: listAt(comparison, "members").map((member) => ({
      nodeId: integerAt(member, "nodeId") ?? 0,
      hash: textAt(member, "hash") ?? "",
      problem: textAt(member, "problem") ?? "",
    })),
  };
}

function idsOf(check: unknown): readonly string[] {
  return listAt(check, "ids").flatMap((id) => textAt(id) ?? []);
}
