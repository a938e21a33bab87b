import type { KeyValueWrite } from "../model/key-value.ts";
import type { Command, CommandResult, StateBatch, StateMachine } from "../state-machine/types.ts";
import { assert } from "../utils/assert.ts";
import { commandsText } from "../utils/failed-command.ts";
import type { ApplyWatch } from "./apply-watch.ts";
import { RaftError } from "./errors.ts";

export interface ApplyDependencies {
  readonly stateMachine: Pick<StateMachine, "apply">;
  readonly applyWatch?: ApplyWatch | undefined;
  /** Returns the failed read after which the machine's results must not be stored, or null. */
  readonly whyUntrusted?: (() => Error | null) | undefined;
}

interface BatchOptions {
  readonly stateWrites: KeyValueWrite[];
  /** True if the commands were in the log when this process started. */
  readonly wasStored: boolean;
  readonly isTimeUp?: StateBatch["isTimeUp"];
}

/**
 * Passes committed commands to the state machine, collects its writes in `stateWrites`, and returns
 * one result for each applied command. The state machine may stop early, so there can be fewer
 * results than commands.
 */
export async function applyCommands(
  commands: readonly Command[],
  { stateWrites, wasStored, isTimeUp }: BatchOptions,
  dependencies: ApplyDependencies,
): Promise<readonly CommandResult[]> {
  const [first] = commands;
  const last = commands.at(-1);
  if (first === undefined || last === undefined) {
    return [];
  }
  const { applyWatch } = dependencies;
  const range = { first: first.index, last: last.index };
  let results: readonly CommandResult[];
  applyWatch?.begin(range, wasStored);
  try {
    results = await dependencies.stateMachine.apply(commands, {
      write: (write) => {
        stateWrites.push(write);
      },
      isTimeUp,
    });
  } catch (cause) {
    const error = new RaftError(
      `the state machine failed to apply ${commandsText(range)}: this node must stop`,
      { code: "STATE_MACHINE", rejection: "failed" },
      { cause },
    );
    applyWatch?.failed(error);
    throw error;
  }
  applyWatch?.end();
  const distrust = dependencies.whyUntrusted?.() ?? null;
  if (distrust !== null) {
    throw distrust;
  }
  assert(
    results.length > 0 && results.length <= commands.length,
    "the state machine gave {} results for {} commands, allowed are 1 to {}",
    results.length,
    commands.length,
    commands.length,
  );
  return results;
}
