import { defineStateMachine } from "../../../../src/state-machine/definition/define.ts";
import { defineTable, type Table } from "../../../../src/state-machine/definition/table.ts";
import { defineTimer } from "../../../../src/state-machine/definition/timer.ts";
import type {
  Context,
  ReadContext,
  StateMachineDefinition,
  Timer,
} from "../../../../src/state-machine/definition/types.ts";
import { ApplicationError } from "../../../../src/state-machine/definition/wire.ts";
import { assertNever } from "../../../../src/utils/assert.ts";
import type { GroupState } from "../kv-model.ts";
import {
  createGroupRules,
  type Effect,
  effectKey,
  type GroupCommand,
  type GroupResult,
} from "../rows/group-rules.ts";

/** The names of the alarms, and of the slots that live queries read. */
export const NAMES: readonly string[] = ["a", "b", "c", "d"];
export const JOURNAL_PREFIX = "journal/";

export interface Alarm {
  readonly name: string;
  readonly afterMs: number;
  /** How often the alarm sets itself again. */
  readonly repeats: number;
  /** If true, the alarm writes rows and then throws, so it must leave no trace. */
  readonly throws: boolean;
}

export type Action =
  | { readonly kind: "set"; readonly alarm: Alarm }
  | { readonly kind: "cancel" | "fill" | "empty"; readonly name: string };

export interface ActionInput {
  /** No other command of the run has this id. */
  readonly id: number;
  readonly action: Action;
  /** If true, the command is refused at every second index, so a repetition could succeed. */
  readonly mayRefuse: boolean;
}

/** What a command or an alarm has done. It is also the result of a command. */
export interface JournalEntry {
  readonly index: number;
  readonly now: number;
  /** This is null for a command without a stamp of its own, which changes nothing else. */
  readonly event:
    | Action
    | { readonly kind: "ring"; readonly alarm: Alarm; readonly setAt: number }
    | null;
  /** These values make the members' rows differ unless they follow from the log entry. */
  readonly drawn: readonly number[];
}

/** A live query reads one slot, or the first slots in one direction. */
export type Look =
  | { readonly kind: "one"; readonly name: string }
  | { readonly kind: "first"; readonly count: number; readonly reverse: boolean };

/** Slots with their values. A value is the index of the entry that has filled the slot. */
export type Slots = readonly (readonly [string, number])[];

export type AlarmMachine = StateMachineDefinition<
  {
    readonly act: (input: ActionInput, context: Context) => JournalEntry;
    readonly note: (input: void, context: Context) => JournalEntry;
    readonly group: (input: GroupCommand, context: Context) => GroupResult | null;
  },
  {
    readonly slots: (input: Look, context: ReadContext) => Slots;
    readonly group: (input: number, context: ReadContext) => GroupState;
  }
>;

const slots: Table<number> = defineTable("slots");

const ring: Timer<{ readonly alarm: Alarm; readonly setAt: number }> = defineTimer(
  "ring",
  ({ alarm, setAt }, context) => {
    slots.put(context.rows, alarm.name, context.index);
    writeJournal({ kind: "ring", alarm, setAt }, context);
    if (alarm.repeats > 0) {
      setAlarm({ ...alarm, repeats: alarm.repeats - 1 }, context);
    }
    if (alarm.throws) {
      throw new Error("this alarm fails");
    }
  },
);

export function journalKey(index: number): string {
  return `${JOURNAL_PREFIX}${String(index).padStart(10, "0")}`;
}

/**
 * Returns a state machine with alarms, which records in a journal whatever takes effect. It also
 * has the groups of keys, whose rules change in version 2.
 */
export function createAlarmMachine(options: {
  readonly version: number;
  readonly keysPerGroup: number;
}): AlarmMachine {
  const groups = createGroupRules(options);
  return defineStateMachine({
    version: options.version,
    oldestVersion: 1,
    timers: [ring],
    commands: {
      act,
      note: (_input: void, context: Context) => writeJournal(null, context),
      group: (input: GroupCommand, context: Context) => groups.apply(input, context.rows, context),
    },
    queries: {
      slots: readSlots,
      group: (input: number, { rows }: ReadContext) => groups.query(input, rows),
    },
  });
}

function act({ id, action, mayRefuse }: ActionInput, context: Context): JournalEntry {
  const { rows, timers, index, version } = context;
  const before = rows.get(effectKey(id)) as Effect | undefined;
  rows.put(effectKey(id), { times: (before?.times ?? 0) + 1, version } satisfies Effect);
  switch (action.kind) {
    case "set":
      setAlarm(action.alarm, context);
      break;
    case "cancel":
      timers.cancel(ring, action.name);
      break;
    case "fill":
      slots.put(rows, action.name, index);
      break;
    case "empty":
      slots.delete(rows, action.name);
      break;
    default:
      assertNever(action);
  }
  const entry = writeJournal(action, context);
  if (mayRefuse && index % 2 === 0) {
    throw new ApplicationError("EVEN_INDEX", `refused at index ${index}`);
  }
  return entry;
}

function setAlarm(alarm: Alarm, { timers, now, index }: Context): void {
  timers.set(ring, alarm.name, { at: now + alarm.afterMs, input: { alarm, setAt: index } });
}

function writeJournal(event: JournalEntry["event"], context: Context): JournalEntry {
  const { index, now } = context;
  const entry = { index, now, event, drawn: [context.random(), Math.random(), Date.now()] };
  context.rows.put(journalKey(index), entry);
  return entry;
}

function readSlots(look: Look, { rows }: ReadContext): Slots {
  if (look.kind === "one") {
    const value = slots.get(rows, look.name);
    return value === undefined ? [] : [[look.name, value]];
  }
  const found: (readonly [string, number])[] = [];
  for (const slot of slots.entries(rows, { reverse: look.reverse })) {
    if (found.push(slot) === look.count) {
      break;
    }
  }
  return found;
}
