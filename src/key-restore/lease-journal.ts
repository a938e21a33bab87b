import { type Int64, toInt64 } from "../utils/bytes.ts";
import { KeyRestoreError } from "./restore-error.ts";

/** The time to live of each lease in seconds. In a list of changes, 0 stands for no lease. */
export type LeaseTimes = ReadonlyMap<Int64, number>;

const PROVISIONAL_TTL_MIN = 60;
const NOTE = /^(\d+)(?: lost|((?: -?\d+=\d+)*))$/;

/**
 * Remembers which leases a tenant had before its restore, because leases have no history. It is
 * stored in the note of each copy entry, where there is no room for a list of all leases.
 *
 * While keys are copied, the tenant's leases stay as they are, and new leases get a provisional
 * time to live by which they can be recognized. Only the last step changes and removes leases, and
 * it lists their earlier times if they fit into the note.
 */
export class LeaseJournal {
  /** A time to live that none of the tenant's leases had when it was closed. */
  readonly provisionalTtl: number;
  /** The earlier times of the changed leases, or null if there were too many. */
  readonly #earlier: LeaseTimes | null;

  private constructor(provisionalTtl: number, earlier: LeaseTimes | null) {
    this.provisionalTtl = provisionalTtl;
    this.#earlier = earlier;
  }

  /**
   * Continues the journal in `note`, or begins one if the note is empty. @throws KeyRestoreError
   */
  static of(note: string, present: LeaseTimes): LeaseJournal {
    if (note === "") {
      const used = new Set(present.values());
      let ttl = PROVISIONAL_TTL_MIN;
      while (used.has(ttl)) {
        ttl += 1;
      }
      return new LeaseJournal(ttl, new Map());
    }
    const [, provisional, list] = NOTE.exec(note) ?? [];
    if (provisional === undefined) {
      throw new KeyRestoreError(
        "this restore was begun by another release: continue with the program that began it",
        "refused",
      );
    }
    const earlier = Array.from(
      (list ?? "").matchAll(/(\S+)=(\d+)/g),
      ([, id = "", ttl]) => [toInt64(BigInt(id)), Number(ttl)] as const,
    );
    return new LeaseJournal(Number(provisional), list === undefined ? null : new Map(earlier));
  }

  get note(): string {
    const parts = this.#earlier && Array.from(this.#earlier, ([id, ttl]) => `${id}=${ttl}`);
    return [this.provisionalTtl, ...(parts ?? ["lost"])].join(" ");
  }

  hasChanged(id: Int64): boolean {
    return this.#earlier?.has(id) === true;
  }

  /** Returns the leases from before the restore, or null if they are no longer known. */
  original(present: LeaseTimes): LeaseTimes | null {
    if (this.#earlier === null) {
      return null;
    }
    const all = new Map([...present, ...this.#earlier]);
    return new Map([...all].filter(([, ttl]) => ttl !== 0 && ttl !== this.provisionalTtl));
  }

  /** Returns the journal that must be stored with these changes of the present leases. */
  with(changes: LeaseTimes, present: LeaseTimes, noteLengthMax: number): LeaseJournal {
    const before = Array.from(changes.keys(), (id) => [id, present.get(id) ?? 0] as const);
    const earlier = this.#earlier && new Map([...before, ...this.#earlier]);
    const next = new LeaseJournal(this.provisionalTtl, earlier);
    return next.note.length <= noteLengthMax ? next : new LeaseJournal(this.provisionalTtl, null);
  }
}
