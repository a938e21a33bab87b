import type {
  CommandContext,
  ReadableRows,
  Rows,
} from "../../../../src/state-machine/rows/types.ts";
import { assertNever } from "../../../../src/utils/assert.ts";
import type { GroupInput, GroupOutput, GroupState } from "../kv-model.ts";

export type GroupWrite = Exclude<GroupInput, { readonly kind: "read" }>;

export interface GroupCommand {
  /** No other command of the run has it. */
  readonly id: number;
  readonly write: GroupWrite;
  /** Makes the result larger; above 8 KiB, sessions do not keep it. */
  readonly fillingBytes: number;
}

export interface GroupResult {
  readonly output: GroupOutput;
  readonly filling: string;
}

/** A command's own row, which shows how often it took effect. */
export interface Effect {
  readonly times: number;
  /** Of the rules. */
  readonly version: number;
}

export interface GroupRules {
  readonly version: number;
  readonly oldestVersion: number;
  apply(command: GroupCommand | null, rows: Rows, context: CommandContext): GroupResult | null;
  query(group: number, rows: ReadableRows): GroupState;
}

export function effectKey(id: number): string {
  return `effect/${id}`;
}

/**
 * The groups of keys of a run as a row-based state machine. In version 2, a transaction whose
 * comparison fails is refused, with what it would have read as the message.
 *
 * @param version the newest one that the member's software knows.
 */
export function createGroupRules(options: {
  readonly version: number;
  readonly keysPerGroup: number;
}): GroupRules {
  const { version, keysPerGroup } = options;
  return {
    version,
    oldestVersion: 1,
    apply: (command: GroupCommand | null, rows: Rows, context): GroupResult | null => {
      if (command === null) {
        rows.put("probe", context.index);
        return null;
      }
      const { id, write, fillingBytes } = command;
      const before = rows.get(effectKey(id)) as Effect | undefined;
      const effect: Effect = { times: (before?.times ?? 0) + 1, version: context.version };
      rows.put(effectKey(id), effect);
      const output = change(rows, write, readGroup(rows, { group: write.group, keysPerGroup }));
      if (context.version > 1 && output.kind === "txn" && output.state !== null) {
        throw new Error(JSON.stringify(output.state));
      }
      return { output, filling: "-".repeat(fillingBytes) };
    },
    query: (group: number, rows: ReadableRows): GroupState =>
      readGroup(rows, { group, keysPerGroup }),
  };
}

function readGroup(
  rows: ReadableRows,
  { group, keysPerGroup }: { readonly group: number; readonly keysPerGroup: number },
): GroupState {
  const state: (string | null)[] = Array.from({ length: keysPerGroup }, () => null);
  const prefix = keyOf(group, "");
  for (const [key, value] of rows.entries({ prefix })) {
    state[Number(key.slice(prefix.length))] = String(value);
  }
  return state;
}

function change(rows: Rows, write: GroupWrite, state: GroupState): GroupOutput {
  const { group, at } = write;
  const previous = state[at] ?? null;
  switch (write.kind) {
    case "put":
      rows.put(keyOf(group, at), write.value);
      return { kind: "previous", value: previous };
    case "delete":
      rows.delete(keyOf(group, at));
      return { kind: "previous", value: previous };
    case "txn": {
      if (previous !== write.expected) {
        return { kind: "txn", state };
      }
      for (const [key, value] of write.values.entries()) {
        if (value !== null) {
          rows.put(keyOf(group, key), value);
        }
      }
      return { kind: "txn", state: null };
    }
    default:
      return assertNever(write);
  }
}

function keyOf(group: number, at: number | ""): string {
  return `g${group}/${at}`;
}
