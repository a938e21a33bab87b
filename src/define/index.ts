/**
 * The entry point `raftcluster/define`, with all that a definition needs. It loads no native code.
 */
// oxlint-disable-next-line import/no-unassigned-import -- it must run before any library
import "../state-machine/rows/at-import.ts";

export { defineStateMachine, since, validated } from "../state-machine/definition/define.ts";
export type { Item, Page, PageOptions } from "../state-machine/definition/page.ts";
export type { Index, IndexBounds } from "../state-machine/definition/table-index.ts";
export { defineTable, type IndexedTable, type Table } from "../state-machine/definition/table.ts";
export { defineTimer } from "../state-machine/definition/timer.ts";
export type {
  Context,
  ReadContext,
  StandardSchema,
  StateMachineDefinition,
  Timer,
  Timers,
} from "../state-machine/definition/types.ts";
export { ApplicationError } from "../state-machine/definition/wire.ts";
export type { Log, ReadableRows, RowBounds, Rows } from "../state-machine/rows/types.ts";
