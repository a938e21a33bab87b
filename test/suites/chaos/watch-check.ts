import { assertNever } from "../../../src/utils/assert.ts";
import type { AcknowledgedWrite, Change } from "./write-log.ts";

export interface WatchedEvent extends Change {
  readonly revision: number;
}

/** What happened to one watch, in the order in which its client saw it. */
export type WatchRecord =
  /** Asked for at this member, from this revision on: at first, or after a break. */
  | { readonly kind: "opened"; readonly place: number; readonly startRevision: number }
  /** One response. */
  | { readonly kind: "events"; readonly events: readonly WatchedEvent[] }
  /** All events up to this revision have been told. */
  | { readonly kind: "progress"; readonly revision: number }
  /** Ended, since events below this revision are compacted. */
  | { readonly kind: "compacted"; readonly revision: number };

/** One watch of a client, over all the streams that it had. */
export interface WatchHistory {
  readonly name: string;
  readonly from: string;
  /** The first key that is not watched any more. */
  readonly to: string;
  readonly startRevision: number;
  readonly records: readonly WatchRecord[];
}

/** As etcd names what its watches promise; "true": the events are what clients have written. */
export type WatchGuarantee =
  "true" | "ordered" | "unique" | "atomic" | "reliable" | "resumable" | "bookmarkable";

export interface WatchViolation {
  readonly guarantee: WatchGuarantee;
  /** What contradicts what, with the revisions. */
  readonly message: string;
}

/**
 * Whether watches kept all that etcd promises of them. What has happened at a revision is known
 * from the clients that wrote, and from every watch that was told of it: whoever watched the key
 * then must have been told the same. Null: all is well.
 */
export function checkWatches(
  histories: readonly WatchHistory[],
  writes: readonly AcknowledgedWrite[],
): WatchViolation | null {
  const known = new KnownChanges();
  for (const write of writes) {
    const violation = known.addWrite(write);
    if (violation !== null) {
      return violation;
    }
  }
  for (const history of histories) {
    for (const record of history.records) {
      const violation = record.kind === "events" ? known.addEvents(history, record.events) : null;
      if (violation !== null) {
        return violation;
      }
    }
  }
  const revisions = known.revisions();
  for (const history of histories) {
    const violation = new Follower(history, { known, revisions }).follow();
    if (violation !== null) {
      return violation;
    }
  }
  return null;
}

interface KnownChange {
  readonly value: string | null;
  readonly source: string;
}

const BY_WRITER = "its client was told";

class KnownChanges {
  readonly #byRevision = new Map<number, Map<string, KnownChange>>();
  /** Where all changes are known. */
  readonly #acknowledged = new Set<number>();
  readonly #revisionOfPut = new Map<string, number>();

  at(revision: number): ReadonlyMap<string, KnownChange> {
    return this.#byRevision.get(revision) ?? new Map();
  }

  revisions(): readonly number[] {
    return [...this.#byRevision.keys()].sort((left, right) => left - right);
  }

  addWrite({ revision, changes }: AcknowledgedWrite): WatchViolation | null {
    if (this.#acknowledged.has(revision)) {
      const others = [...this.at(revision)].map(([key, { value }]) => show({ key, value }));
      return {
        guarantee: "true",
        message: `two writes were acknowledged at revision ${revision}: ${others.join(", ")} and ${changes.map(show).join(", ")}`,
      };
    }
    for (const change of changes) {
      const violation = this.#add({ ...change, revision }, BY_WRITER);
      if (violation !== null) {
        return violation;
      }
    }
    this.#acknowledged.add(revision);
    return null;
  }

  addEvents(history: WatchHistory, events: readonly WatchedEvent[]): WatchViolation | null {
    const source = `${nameOf(history)} was told`;
    for (const event of events) {
      const other = this.at(event.revision).get(event.key);
      const isForeign = other === undefined && this.#acknowledged.has(event.revision);
      if (isForeign || (other !== undefined && other.value !== event.value)) {
        const [key, change] =
          other === undefined ? [...this.at(event.revision)][0]! : [event.key, other];
        return {
          guarantee: "true",
          message: `${source} ${show(event)} at revision ${event.revision}, but it was ${show({ key, value: change.value })} there, as ${change.source}`,
        };
      }
      const violation = other === undefined ? this.#add(event, source) : null;
      if (violation !== null) {
        return violation;
      }
    }
    return null;
  }

  #add({ revision, key, value }: WatchedEvent, source: string): WatchViolation | null {
    const changes = this.#byRevision.get(revision) ?? new Map<string, KnownChange>();
    this.#byRevision.set(revision, changes.set(key, { value, source }));
    if (value === null) {
      return null;
    }
    const put = show({ key, value });
    const earlier = this.#revisionOfPut.get(put);
    this.#revisionOfPut.set(put, revision);
    return earlier === undefined
      ? null
      : {
          guarantee: "unique",
          message: `${put} was written once, and is at revision ${earlier}, as ${this.at(earlier).get(key)?.source}, and at revision ${revision}, as ${source}`,
        };
  }
}

/** Reads one history from its beginning. */
class Follower {
  readonly #history: WatchHistory;
  readonly #known: KnownChanges;
  readonly #revisions: readonly number[];
  /** Of `#revisions`: the first that is not passed yet. */
  #at = 0;
  /** The lowest revision that the watch has still to be told of. */
  #next: number;
  /** Of the last response with events, and of the last progress notification. */
  #toldRevision = 0;
  #progressRevision = 0;
  #place = 0;
  /** Nothing was told since the watch was opened again. */
  #isResumed = false;

  constructor(
    history: WatchHistory,
    facts: { readonly known: KnownChanges; readonly revisions: readonly number[] },
  ) {
    this.#history = history;
    this.#known = facts.known;
    this.#revisions = facts.revisions;
    this.#next = history.startRevision;
  }

  follow(): WatchViolation | null {
    for (const [number, record] of this.#history.records.entries()) {
      const violation = this.#read(record, number);
      if (violation !== null) {
        return violation;
      }
    }
    return null;
  }

  #read(record: WatchRecord, number: number): WatchViolation | null {
    switch (record.kind) {
      case "opened":
        this.#place = record.place;
        this.#isResumed = number > 0;
        return null;
      case "events":
        return this.#readEvents(record.events, number);
      case "progress": {
        const violation = this.#passTo(record.revision, { number, told: new Set() });
        this.#progressRevision = Math.max(this.#progressRevision, record.revision);
        return violation;
      }
      case "compacted":
        if (record.revision <= this.#next) {
          return this.#violation(
            "resumable",
            `was ended as compacted at revision ${record.revision}, but had only to be told of revision ${this.#next} and later`,
          );
        }
        this.#next = record.revision;
        return null;
      default:
        return assertNever(record);
    }
  }

  #readEvents(events: readonly WatchedEvent[], number: number): WatchViolation | null {
    const told = new Set<string>();
    let last = 0;
    for (const event of events) {
      const { revision, key } = event;
      if (!this.#watches(key)) {
        return this.#violation("true", `was told of another key: ${show(event)}`);
      }
      if (told.has(nameEvent(revision, key))) {
        return this.#violation(
          "unique",
          `was told twice of ${show(event)} at revision ${revision}`,
        );
      }
      if (revision < this.#next) {
        return this.#tellLate(event, number);
      }
      if (revision < last) {
        return this.#violation(
          "ordered",
          `was told revision ${last}, and then ${show(event)} at revision ${revision}`,
        );
      }
      told.add(nameEvent(revision, key));
      last = revision;
    }
    const violation = this.#passTo(last, { number, told });
    this.#toldRevision = last;
    return violation;
  }

  /** An event that the watch had already passed. */
  #tellLate(event: WatchedEvent, number: number): WatchViolation {
    const { revision } = event;
    const what = `${show(event)} at revision ${revision}`;
    if (this.#isTold(event, { from: 0, to: number })) {
      return this.#violation("unique", `was told twice of ${what}`);
    }
    if (revision <= this.#progressRevision) {
      return this.#violation(
        "bookmarkable",
        `was told progress up to revision ${this.#progressRevision}, and then ${what}`,
      );
    }
    return revision <= this.#toldRevision
      ? this.#violation("ordered", `was told revision ${this.#toldRevision}, and then ${what}`)
      : this.#violation(
          "resumable",
          `was to go on from revision ${this.#next}, and was told ${what}`,
        );
  }

  /** Everything that is known up to this revision must be told by now. */
  #passTo(
    revision: number,
    response: { readonly number: number; readonly told: ReadonlySet<string> },
  ): WatchViolation | null {
    for (; (this.#revisions[this.#at] ?? Infinity) <= revision; this.#at += 1) {
      const passed = this.#revisions[this.#at]!;
      if (passed < this.#next) {
        continue;
      }
      for (const [key, change] of this.#known.at(passed)) {
        if (this.#watches(key) && !response.told.has(nameEvent(passed, key))) {
          const event = { revision: passed, key, value: change.value };
          return this.#miss(event, { ...response, source: change.source, to: revision });
        }
      }
    }
    this.#next = Math.max(this.#next, revision + 1);
    this.#isResumed = false;
    return null;
  }

  #miss(
    event: WatchedEvent,
    facts: {
      readonly number: number;
      readonly told: ReadonlySet<string>;
      readonly source: string;
      readonly to: number;
    },
  ): WatchViolation {
    const { number, told, source, to } = facts;
    const { revision } = event;
    const what = `${show(event)} at revision ${revision}`;
    const part = [...this.#known.at(revision).keys()].find((key) =>
      told.has(nameEvent(revision, key)),
    );
    if (part !== undefined) {
      return this.#violation(
        "atomic",
        `was told of ${part} at revision ${revision} without ${show(event)} of the same revision, as ${source}`,
      );
    }
    const isToldLater = this.#isTold(event, { from: number + 1, to: Infinity });
    if (this.#history.records[number]?.kind === "progress" && isToldLater) {
      return this.#violation(
        "bookmarkable",
        `was told progress up to revision ${to}, and only then ${what}`,
      );
    }
    if (isToldLater) {
      return this.#violation("ordered", `was told revision ${to}, and only then ${what}`);
    }
    const since = `after revision ${this.#next - 1}`;
    return this.#isResumed
      ? this.#violation(
          "resumable",
          `was opened again ${since} and told of all up to revision ${to}, but never of ${what}, as ${source}`,
        )
      : this.#violation(
          "reliable",
          `was told of all ${since} up to revision ${to}, but never of ${what}, as ${source}`,
        );
  }

  #isTold(
    { revision, key }: WatchedEvent,
    { from, to }: { readonly from: number; readonly to: number },
  ): boolean {
    return this.#history.records
      .slice(from, to)
      .some(
        (record) =>
          record.kind === "events" &&
          record.events.some((event) => event.revision === revision && event.key === key),
      );
  }

  #watches(key: string): boolean {
    return key >= this.#history.from && key < this.#history.to;
  }

  #violation(guarantee: WatchGuarantee, what: string): WatchViolation {
    return { guarantee, message: `${nameOf(this.#history)}, at place ${this.#place}, ${what}` };
  }
}

function nameOf({ name, from, to }: WatchHistory): string {
  return `${name} of [${from}, ${to})`;
}

function nameEvent(revision: number, key: string): string {
  return `${revision} ${key}`;
}

function show({ key, value }: Change): string {
  return value === null ? `delete ${key}` : `${key}=${value}`;
}
