import { type Int64, toInt64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../utils/key-value.ts";
import type { Change, LeaseReading } from "./change-file.ts";
import type { SourceConnection, WallClock } from "./change-source.ts";

const LEASES_IN_A_REQUEST = 10_000;
const LIST_INTERVAL_MIN_MS = 1000;
/** With very many leases, this pause keeps listing them to 5% of one member's time. */
const PAUSE_PER_LIST_TIME = 20;
const ID_BYTES = 8;

/**
 * Reads the leases over one connection. Watches name the leases of keys, but report neither their
 * times to live and owners, nor leases without keys, nor the end of a lease.
 */
export class LeaseReader {
  readonly #connection: SourceConnection;
  readonly #clock: WallClock;
  /** The leases that were reported and have not ended. Null before the first listing. */
  #known: Set<Int64> | null = null;
  readonly #named = new Set<Int64>();
  #listDueMs = -Infinity;

  constructor(dependencies: { readonly connection: SourceConnection; readonly clock: WallClock }) {
    this.#connection = dependencies.connection;
    this.#clock = dependencies.clock;
  }

  /** These leases are read even if they are known, since an id can be granted again. */
  noteChanges(changes: readonly Change[]): void {
    for (const { record } of changes) {
      if (record !== null && record.lease !== 0) {
        this.#named.add(record.lease);
      }
    }
  }

  /** Returns null if there is nothing to record. @throws SourceError */
  async read({
    mustList,
  }: {
    readonly mustList: boolean;
  }): Promise<Pick<LeaseReading, "isComplete" | "rows" | "ended"> | null> {
    const isComplete = this.#known === null;
    const known = this.#known ?? new Set();
    const listed =
      mustList || this.#clock.steadyMs() >= this.#listDueMs ? await this.#list() : null;
    const ids = [
      ...new Set([...this.#named, ...[...(listed ?? [])].filter((id) => !known.has(id))]),
    ];
    const rows: KeyValue[] = [];
    for (let at = 0; at < ids.length; at += LEASES_IN_A_REQUEST) {
      const some = ids.slice(at, at + LEASES_IN_A_REQUEST);
      rows.push(...(await this.#connection.observe(some)).leases);
    }
    const found = new Set(rows.map(idOf));
    const hasEnded = (id: Int64): boolean =>
      !found.has(id) && (this.#named.has(id) || listed?.has(id) === false);
    const ended = [...(listed === null ? this.#named : known)].filter(
      (id) => known.has(id) && hasEnded(id),
    );
    ended.forEach((id) => known.delete(id));
    found.forEach((id) => known.add(id));
    this.#known = known;
    this.#named.clear();
    return isComplete || ids.length + ended.length > 0 ? { isComplete, rows, ended } : null;
  }

  async #list(): Promise<ReadonlySet<Int64>> {
    const begunMs = this.#clock.steadyMs();
    const ids = new Set(await this.#connection.leaseIds());
    const pauseMs = PAUSE_PER_LIST_TIME * (this.#clock.steadyMs() - begunMs);
    this.#listDueMs = begunMs + Math.max(LIST_INTERVAL_MIN_MS, pauseMs);
    return ids;
  }
}

/** The key of a lease's row ends with its id. */
function idOf({ key }: KeyValue): Int64 {
  return toInt64(Buffer.from(key.subarray(-ID_BYTES)).readBigInt64BE());
}
