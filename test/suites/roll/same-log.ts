import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  toDeleteRangeCommand,
  toPutCommand,
  toTxnCommand,
} from "../../../src/api/kv/kv-requests.ts";
import { RpcError } from "../../../src/grpc/rpc-error.ts";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import {
  MemoryStateBatch,
  MemoryStateStore,
} from "../../../src/state-machine/memory-state-store.ts";
import { assertNever } from "../../../src/utils/assert.ts";
import { type KvModules, LogApplier } from "../../support/log-applier.ts";
import { RandomKvRequests } from "../../support/random-kv-requests.ts";

const COMMANDS = 3000;

/** The released version's own modules, which have the shape of ours. */
interface ReleasedModules extends KvModules {
  readonly encodeKvCommand: (command: KvCommand) => Uint8Array;
}

/**
 * Gives one log, as the released version writes it, to the key-value machines of both versions:
 * each result and each row must be the same. What the server would refuse is in it too: such an
 * entry may have been committed, and a rule that was made stricter would show here.
 *
 * @throws Error with the first command that the two differ in.
 */
export async function applySameLog(options: {
  readonly releasedFolder: string;
  readonly seed: number;
}): Promise<number> {
  const released = await loadReleased(options.releasedFolder);
  const before = new LogApplier(released);
  const now = new LogApplier({ KvStateMachine, MemoryStateStore, MemoryStateBatch });
  const requests = new RandomKvRequests(options.seed);
  let count = 0;
  while (count < COMMANDS) {
    const command = toCommand(requests.next());
    if (command !== null) {
      const data = released.encodeKvCommand(command);
      const [expected, found] = [await before.apply(data), await now.apply(data)];
      if (expected !== found) {
        throw new Error(
          `this version applies ${JSON.stringify(command)} in another way: ${found}, the released one: ${expected}`,
        );
      }
      count += 1;
    }
  }
  return count;
}

async function loadReleased(folder: string): Promise<ReleasedModules> {
  const load = async (file: string): Promise<object> =>
    (await import(pathToFileURL(join(folder, "src/state-machine", file)).href)) as object;
  // The file has been in a folder of its own since release 0.3.0.
  const hasFolder = existsSync(join(folder, "src/state-machine/kv/commands"));
  return {
    ...(await load("kv/kv-state-machine.ts")),
    ...(await load("memory-state-store.ts")),
    ...(await load(hasFolder ? "kv/commands/command.ts" : "kv/command.ts")),
  } as ReleasedModules;
}

/** Null for what is no command, and for what no command can say. */
function toCommand({ method, request }: ReturnType<RandomKvRequests["next"]>): KvCommand | null {
  try {
    switch (method) {
      case "Put":
        return toPutCommand(new etcdserverpb.PutRequest(request));
      case "DeleteRange":
        return toDeleteRangeCommand(new etcdserverpb.DeleteRangeRequest(request));
      case "Txn":
        return toTxnCommand(new etcdserverpb.TxnRequest(request));
      case "Range":
      case "Compact":
        return null;
      default:
        return assertNever(method);
    }
  } catch (error) {
    if (error instanceof RpcError) {
      return null;
    }
    throw error;
  }
}
