import type { Change } from "../../model/changes.ts";
import { type Int64, toInt64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../model/key-value.ts";
import type { LeaseReading } from "./change-file.ts";
import type { SourceConnection, WallClock } from "./change-source.ts";

const LEASES_IN_A_REQUEST = 10_000;
const LIST_INTERVAL_MIN_MS = 1000;
/**
 * After listing all leases, the archiver pauses this many times as long as the listing took. With
 * very many leases, that limits listing to 5% of one member's time.
 */
const PAUSE_PER_LIST_TIME = 20;
/**
 * Each time the archiver lists the cluster's lease ids, it also reads up to this many already known
 * leases again, in rotation, because an id may have been revoked and granted again.
 */
const CHECKED_AGAIN_MAX = 2000;
const ID_BYTES = 8;

/**
 * The result of one poll of the cluster's leases. The archiver adds a time and a revision to it
 * before storing it in a change file.
 */
export type Reading = Omit<LeaseReading, "timeMs" | "revision">;

/**
 * Polls the cluster's leases over one connection. A watch tells which lease a key has, but it
 * reports neither the TTLs and owners of leases, nor leases without keys, nor the end of a lease.
 */
export class LeaseReader {
  readonly #connection: SourceConnection;
  readonly #clock: WallClock;
  /**
   * The leases that have been recorded in the archive and have not ended, with the stored value of
   * each. The least recently read lease comes first.
   */
  readonly #known = new Map<Int64, string>();
  #mustReportAll = true;
  readonly #named = new Set<Int64>();
  #listDueMs = -Infinity;

  constructor(dependencies: { readonly connection: SourceConnection; readonly clock: WallClock }) {
    this.#connection = dependencies.connection;
    this.#clock = dependencies.clock;
  }

  /**
   * Remembers the leases attached to changed keys. The next poll of the leases fetches them even if
   * they are already known, since a lease id can be granted again.
   */
  noteChanges(changes: readonly Change[]): void {
    for (const { record } of changes) {
      if (record !== null && record.lease !== 0) {
        this.#named.add(record.lease);
      }
    }
  }

  /** Makes the next poll report all leases, instead of only the differences from earlier polls. */
  reportAll(): void {
    this.#mustReportAll = true;
  }

  /**
   * Reads only the leases attached to recently changed keys, or returns null if there are none. It
   * is used for a change file that fills up before the archiver has caught up with the cluster. The
   * next call of `read` does not depend on this result.
   *
   * @throws SourceError
   */
  async readNamed(): Promise<Reading | null> {
    const ids = [...this.#named];
    this.#named.clear();
    return ids.length === 0 ? null : { ...(await this.#rowsOf(ids)), isComplete: false, ended: [] };
  }

  /**
   * Polls the cluster for the leases that were granted, changed or ended since the previous poll.
   * Returns null if there is nothing to archive. With `mustList`, it lists all lease ids even if
   * the periodic listing is not due yet.
   *
   * @throws SourceError
   */
  async read({ mustList }: { readonly mustList: boolean }): Promise<Reading | null> {
    const [known, named, isComplete] = [this.#known, this.#named, this.#mustReportAll];
    this.#mustReportAll = false;
    if (isComplete) {
      known.clear();
    }
    const isDue = isComplete || mustList || this.#clock.steadyMs() >= this.#listDueMs;
    const listed = isDue ? await this.#list() : null;
    const ids = new Set([...named, ...(listed === null ? [] : this.#toCheck(listed))]);
    const { rows, readRevision } = await this.#rowsOf([...ids]);
    const found = new Map(rows.map((row) => [idOf(row), row]));
    const hasEnded = (id: Int64): boolean =>
      known.has(id) && !found.has(id) && (ids.has(id) || listed?.has(id) === false);
    const ended = [...(listed === null ? named : known.keys())].filter(hasEnded);
    ended.forEach((id) => known.delete(id));
    const reported: KeyValue[] = [];
    for (const [id, row] of found) {
      const grant = Buffer.from(row.value).toString("latin1");
      if (named.has(id) || known.get(id) !== grant) {
        reported.push(row);
      }
      known.delete(id);
      known.set(id, grant);
    }
    const isNeeded = isComplete || named.size + reported.length + ended.length > 0;
    named.clear();
    return isNeeded ? { isComplete, rows: reported, ended, readRevision } : null;
  }

  async #list(): Promise<ReadonlySet<Int64>> {
    const begunMs = this.#clock.steadyMs();
    const ids = new Set(await this.#connection.leaseIds());
    const pauseMs = PAUSE_PER_LIST_TIME * (this.#clock.steadyMs() - begunMs);
    this.#listDueMs = begunMs + Math.max(LIST_INTERVAL_MIN_MS, pauseMs);
    return ids;
  }

  /**
   * Selects which of the cluster's current lease ids (`listed`) the archiver reads in full: all ids
   * that it has not archived yet, and a limited number of archived ones, because an id may have
   * been revoked and granted again.
   */
  #toCheck(listed: ReadonlySet<Int64>): readonly Int64[] {
    const again: Int64[] = [];
    for (const id of this.#known.keys()) {
      if (listed.has(id) && again.push(id) === CHECKED_AGAIN_MAX) {
        break;
      }
    }
    return [...again, ...[...listed].filter((id) => !this.#known.has(id))];
  }

  /** Fetches the rows of these leases in batches. `readRevision` is 0 if there are no ids. */
  async #rowsOf(ids: readonly Int64[]): Promise<Pick<Reading, "rows" | "readRevision">> {
    const rows: KeyValue[] = [];
    let readRevision = 0;
    for (let at = 0; at < ids.length; at += LEASES_IN_A_REQUEST) {
      const observed = await this.#connection.observe(ids.slice(at, at + LEASES_IN_A_REQUEST));
      rows.push(...observed.leases);
      readRevision = observed.revision;
    }
    return { rows, readRevision };
  }
}

/** Returns the id of a lease, which is stored in the last bytes of its row's key. */
function idOf({ key }: KeyValue): Int64 {
  return toInt64(Buffer.from(key.subarray(-ID_BYTES)).readBigInt64BE());
}
