/**
 * @import { Table } from "raftcluster/define"
 * @typedef {{ id: number, job: unknown, dueAt?: number, worker?: string, result?: unknown }} Job
 */
import { defineStateMachine, defineTable } from "raftcluster/define";

/** A job that takes longer is given to another worker, too. */
const JOB_MS_MAX = 10_000;

/** @type {Table<Job>} */
const table = defineTable("jobs");
// A finished job has no dueAt, so the index has only the open ones, and the next one comes first.
const jobs = table.indexed({ open: { on: ["dueAt", "id"] } });

// oxlint-disable-next-line import/no-default-export -- raft-node runs the default export
export default defineStateMachine({
  tables: [jobs],
  commands: {
    add(/** @type {unknown} */ job, { rows, index: id, now }) {
      jobs.put(rows, id, { id, job, dueAt: now });
      return id;
    },
    take(/** @type {string} */ worker, { rows, now }) {
      const next = jobs.open.first(rows, { end: now + 1 })?.value;
      if (next) jobs.put(rows, next.id, { ...next, worker, dueAt: now + JOB_MS_MAX });
      return next && { id: next.id, job: next.job };
    },
    /** Returns false if the job is not the worker's any more. */
    finish(/** @type {{ worker: string, id: number, result: unknown }} */ input, { rows }) {
      const open = jobs.get(rows, input.id);
      if (open?.worker === undefined || open.worker !== input.worker) return false;
      jobs.put(rows, open.id, { id: open.id, job: open.job, result: input.result });
      return true;
    },
  },
  queries: {
    job: (/** @type {number} */ id, { rows }) => jobs.get(rows, id),
    open: (/** @type {string | undefined} */ after, { rows }) => jobs.open.page(rows, { after }),
  },
});
