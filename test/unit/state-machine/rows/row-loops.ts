/** Commands that read and write rows in a loop, in the ways that an application might. */
import {
  type Context,
  defineStateMachine,
  defineTable,
  defineTimer,
} from "../../../../src/define/index.ts";

type Job = { id: number; queue: number };
type Rows = Context["rows"];

/** One round of a loop. The rows 0 to `count - 1` exist at first, and there are `count` rounds. */
type Round = (
  context: Context,
  place: { readonly at: number; readonly count: number; readonly reverse: boolean },
) => unknown;

const QUEUES = 5;
const jobs = defineTable<Job>("jobs").indexed({
  byId: { on: ["id"], unique: true },
  byQueue: { on: ["queue", "id"] },
});
const wake = defineTimer("wake", () => undefined);

const keyOf = (id: number): string => `${queueOf(id)}-${String(1e7 + 10 * id)}`;
const queueOf = (id: number): number => Math.abs(Math.floor(id)) % QUEUES;
const put = (rows: Rows, id: number): void => jobs.put(rows, keyOf(id), { id, queue: queueOf(id) });

/** Each of these returns the key of the first row that it finds. */
export const READS: Readonly<Record<string, (...round: Parameters<Round>) => string | undefined>> =
  {
    first: ({ rows }, { reverse }) => jobs.byId.first(rows, { reverse })?.key,
    "first with where": ({ rows }, { at, reverse }) =>
      jobs.byQueue.first(rows, { where: { queue: at % QUEUES }, reverse })?.key,
    "first with moving bounds": ({ rows }, { at, count, reverse }) =>
      jobs.byId.first(rows, reverse ? { end: count - at / 2, reverse } : { start: at / 2 })?.key,
    "an index's page": ({ rows }, { reverse }) =>
      jobs.byQueue.page(rows, { limit: 2, reverse }).items[0]?.key,
    "an index's second page": ({ rows }, { reverse }) => {
      const after = jobs.byId.page(rows, { limit: 1, reverse }).next;
      return jobs.byId.page(rows, { limit: 1, reverse, after }).items[0]?.key;
    },
    "an index's entries": ({ rows }, { reverse }) =>
      jobs.byQueue.entries(rows, { reverse }).next().value?.[0],
    "a table's entries": ({ rows }, { reverse }) =>
      jobs.entries(rows, { reverse }).next().value?.[0],
    "a table's entries with long bounds": ({ rows }, { reverse }) =>
      jobs.entries(rows, { start: "!".repeat(300), end: "z".repeat(300), reverse }).next()
        .value?.[0],
    "a table's page with a prefix": ({ rows }, { at, reverse }) =>
      jobs.page(rows, { prefix: `${at % QUEUES}-`, limit: 1, reverse }).items[0]?.key,
    get: ({ rows }, { at }) => jobs.get(rows, keyOf(at)) && keyOf(at),
  };

type Write = (job: Job & { readonly key: string }, ...round: Parameters<Round>) => void;

/** Deletes a row, and puts another one that the next round may find. */
const replacing =
  (idOf: (id: number, place: Parameters<Round>[1]) => number): Write =>
  ({ key, id }, { rows }, place) => {
    jobs.delete(rows, key);
    if (Number.isInteger(id) && place.at % 3 === 0) {
      put(rows, idOf(id, place) + 0.5);
    }
  };

export const WRITES: Readonly<Record<string, Write>> = {
  delete: ({ key }, { rows }) => jobs.delete(rows, key),
  "a put before the deletions": replacing((_id, { at, count, reverse }) =>
    reverse ? count + at : -at - 1,
  ),
  "a put among the deletions": replacing((_id, { at, count, reverse }) =>
    reverse ? count - Math.floor(at / 4) : Math.floor(at / 4),
  ),
  "a put behind all rows": replacing((_id, { at, count, reverse }) =>
    reverse ? -at - 1 : count + at,
  ),
  "a move within the indexes": ({ key, queue }, { rows }, { at, count, reverse }) =>
    jobs.put(rows, key, { queue, id: reverse ? -at - 1 : count + at }),
  "a deleted row that comes and goes": ({ key }, { rows }, { count, reverse }) => {
    jobs.delete(rows, key);
    const id = reverse ? count - 0.5 : 0.5;
    put(rows, id);
    jobs.delete(rows, keyOf(id));
  },
  "delete and timers": ({ key }, { rows, timers, now }, { at }) => {
    jobs.delete(rows, key);
    timers.set(wake, at, { at: (timers.dueAt(wake, at - 1) ?? now) + 1 });
    timers.cancel(wake, at - 1);
  },
};

export interface Loop {
  readonly read: string;
  readonly write: string;
  readonly count: number;
  readonly reverse: boolean;
}

export const LOOPS = defineStateMachine({
  tables: [jobs],
  timers: [wake],
  queries: {},
  commands: {
    fill([start, end]: [number, number], { rows }: Context) {
      for (let id = start; id < end; id += 1) {
        put(rows, id);
      }
    },
    remove([start, end]: [number, number], { rows }: Context) {
      for (let id = start; id < end; id += 1) {
        jobs.delete(rows, keyOf(id));
      }
    },
    /** Returns how many rounds have found a row. */
    loop({ read, write, count, reverse }: Loop, context: Context) {
      let found = 0;
      for (let at = 0; at < count; at += 1) {
        const place = { at, count, reverse };
        const key = READS[read]?.(context, place);
        const job = key === undefined ? undefined : jobs.get(context.rows, key);
        if (key !== undefined && job !== undefined) {
          WRITES[write]?.({ ...job, key }, context, place);
          found += 1;
        }
      }
      return found;
    },
    take(isRefused: boolean, { rows }: Context) {
      const job = jobs.byId.first(rows);
      if (job !== undefined) {
        jobs.delete(rows, job.key);
      }
      if (isRefused) {
        throw new Error(`the next job is ${jobs.byId.first(rows)?.value.id}`);
      }
      return job?.value.id;
    },
  },
});
