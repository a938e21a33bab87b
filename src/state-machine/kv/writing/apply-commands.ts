import { assert, assertNever } from "../../../utils/assert.ts";
import { FORMAT_VERSION_COUNTED_KEYS } from "../../../model/format-versions.ts";
import { StateMachineError } from "../../errors.ts";
import type { Command, CommandResult, ProposalRefusal } from "../../types.ts";
import { callerOf, decodeKvCommand, formatVersionOfCommand } from "../commands/command.ts";
import type { Caller } from "../../../model/caller.ts";
import type { KvBatch } from "./kv-batch.ts";
import { keyBounds, type KeyBounds } from "../rows/key-bounds.ts";
import type { KvCommand, KvTxnOperation } from "../commands/operations.ts";
import { countsMoreThanItReads, rangesOf } from "../commands/txn-contents.ts";

/**
 * Before commands are applied, the records of their keys are prefetched in one read, for as many
 * commands as it takes to reach this many keys. The number is limited because the write batch may
 * fill up before the later commands are applied, and their records would then be read twice.
 */
const KEYS_READ_TOGETHER = 1024;
/** The most commands whose records are prefetched together. */
const COMMANDS_READ_TOGETHER = 256;

type Decoded =
  | { readonly kind: "command"; readonly command: KvCommand; readonly caller: Caller }
  | ({ readonly kind: "rejected" } & ProposalRefusal);

/** Applies commands until the batch is full or its time is up, and returns their results. */
export function applyTo(
  batch: KvBatch,
  commands: readonly Command[],
  isTimeUp: (() => boolean) | undefined,
): readonly CommandResult[] {
  const results: CommandResult[] = [];
  while (results.length < commands.length) {
    const { decoded, keys } = decodeNext(commands, results.length);
    batch.prefetch(keys);
    for (const next of decoded) {
      if (next.kind === "command" && batch.mustEndBefore(next.command, next.caller)) {
        return results;
      }
      const entry = commands[results.length];
      assert(entry !== undefined, "each decoded command has its entry");
      results.push(
        next.kind === "command"
          ? batch.apply(next.command, { term: entry.term, caller: next.caller })
          : next,
      );
      if (batch.isFull || isTimeUp?.() === true) {
        return results;
      }
    }
  }
  return results;
}

/**
 * Returns the key ranges of a transaction whose keys it may count without reading them. No limit
 * applies to the number of such keys, so the caller counts them in small steps before it applies
 * the command.
 */
export function countedBounds(data: Uint8Array): readonly KeyBounds[] {
  if (formatVersionOfCommand(data) < FORMAT_VERSION_COUNTED_KEYS) {
    return [];
  }
  const decoded = decodeCommand(data);
  return decoded.kind === "command" && decoded.command.type === "txn"
    ? rangesOf(decoded.command).filter(countsMoreThanItReads).map(keyBounds)
    : [];
}

/**
 * Decodes the next group of commands from `start` on, and collects the keys to prefetch for them.
 */
function decodeNext(
  commands: readonly Command[],
  start: number,
): { readonly decoded: readonly Decoded[]; readonly keys: readonly Uint8Array[] } {
  const decoded: Decoded[] = [];
  const keys: Uint8Array[] = [];
  for (const { data } of commands.slice(start, start + COMMANDS_READ_TOGETHER)) {
    const next = decodeCommand(data);
    decoded.push(next);
    if (next.kind === "command") {
      addKeysOf(next.command, keys);
    }
    if (keys.length >= KEYS_READ_TOGETHER) {
      break;
    }
  }
  return { decoded, keys };
}

/**
 * Adds to `keys` the single keys whose latest records the command will probably need, so that they
 * can be prefetched. Key ranges are left out. A transaction usually compares, puts and gets the
 * same key.
 */
function addKeysOf(command: KvCommand | KvTxnOperation, keys: Uint8Array[]): void {
  switch (command.type) {
    case "put":
      keys.push(command.key);
      break;
    case "deleteRange":
      addSingle(command, keys);
      break;
    case "range":
      addSingle(command.request, keys);
      break;
    case "txn":
      for (const compare of command.compares) {
        addSingle(compare, keys);
      }
      for (const operation of [...command.success, ...command.failure]) {
        addKeysOf(operation, keys);
      }
      break;
    case "deleteLargeRange":
    case "compact":
    case "sweep":
    case "leaseGrant":
    case "leaseRevoke":
    case "leaseExpire":
    case "leaseCheckpoint":
    case "auth":
    case "closeSpace":
    case "copyToSpace":
    case "openSpace":
      break;
    default:
      assertNever(command);
  }
}

function addSingle(
  { key, rangeEnd }: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array },
  keys: Uint8Array[],
): void {
  if (rangeEnd.length === 0) {
    keys.push(key);
  }
}

function decodeCommand(data: Uint8Array): Decoded {
  try {
    return { kind: "command", command: decodeKvCommand(data), caller: callerOf(data) };
  } catch (error) {
    return { kind: "rejected", ...toRefusal(error) };
  }
}

/** Converts a decoding error into a refusal. Any other error is rethrown, and stops the node. */
export function toRefusal(error: unknown): ProposalRefusal {
  if (error instanceof StateMachineError && error.code === "UNDECODABLE") {
    return { code: "INVALID_ARGUMENT", message: error.message };
  }
  throw error;
}
