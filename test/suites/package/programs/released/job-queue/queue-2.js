/** @import { Rows } from "raftcluster" */
/** @import { Job } from "./queue.js" */
import { apply as applyFirst } from "./queue.js";

export { query } from "./queue.js";

/** The newest version of the rules that this module knows. */
export const version = 2;

/**
 * From version 2 on, `{ forget: ID }` deletes the record of a finished job.
 *
 * @param {Parameters<typeof applyFirst>[0] & { forget?: string }} command
 * @param {Rows<Job>} rows
 * @param {Parameters<typeof applyFirst>[2]} context
 */
export function apply(command, rows, context) {
  if (context.version < 2 || command.forget === undefined) {
    return applyFirst(command, rows, context);
  }
  rows.delete(`done/${command.forget}`);
  return true;
}
