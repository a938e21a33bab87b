/**
 * @import { CommandContext, ReadableRows, Rows } from "raftcluster"
 * @typedef {{ job: unknown, worker?: string, until?: number, result?: unknown }} Job
 * @typedef {{ worker: string, now: number, until: number }} Take
 * @typedef {{ worker: string, id: string, result: unknown }} Finish
 */

/**
 * - `{ add: JOB }` returns the job's id.
 * - `{ take: { worker, now, until } }` gives a worker the oldest job that nobody has, or null. After
 *   `until`, another worker may take it. Members must not use a clock, so the command has the time.
 * - `{ finish: { worker, id, result } }` records the result, or returns false if the job is not the
 *   worker's any more.
 *
 * @param {{ add?: unknown, take?: Take, finish?: Finish }} command
 * @param {Rows<Job>} rows
 * @param {CommandContext} context
 */
export function apply({ add, take, finish }, rows, { index }) {
  if (add !== undefined) {
    const id = String(index).padStart(12, "0"); // The oldest job is the first row.
    rows.put(`open/${id}`, { job: add });
    return id;
  }
  if (take !== undefined) {
    const { worker, now, until } = take;
    if (!(now < until)) throw new Error("take needs a time now, and a later one until");
    for (const [key, { job, until: takenUntil = 0 }] of rows.entries({ prefix: "open/" })) {
      if (takenUntil <= now) {
        rows.put(key, { job, worker, until });
        return { id: key.slice("open/".length), job };
      }
    }
    return null;
  }
  if (finish !== undefined) {
    const { worker, id, result } = finish;
    const open = rows.get(`open/${id}`);
    if (open?.worker === undefined || open.worker !== worker) return false;
    rows.delete(`open/${id}`);
    rows.put(`done/${id}`, { job: open.job, result });
    return true;
  }
  throw new Error("a command is add, take or finish");
}

/**
 * The jobs whose keys begin with the request: `"open/"`, `"done/"`, or `"done/ID"` for one.
 *
 * @param {string | null} prefix
 * @param {ReadableRows<Job>} rows
 */
export const query = (prefix, rows) => [...rows.entries({ prefix: prefix ?? "" })];
