import { readFileSync } from "node:fs";
import { join } from "node:path";
import { errorCode } from "./thrown.ts";

/** The file in a member's data folder that says which command the member is stuck at. */
const NOTE_FILE = "failed-command";
/** The advice that ends every sentence about a command that stops a member. */
export const FAILED_COMMAND_ADVICE = "see raftctl failed-command";

/** The log indexes of the commands that a state machine was given in one call. */
export interface CommandRange {
  readonly first: number;
  readonly last: number;
}

export function commandsText({ first, last }: CommandRange): string {
  return first === last
    ? `the command at index ${first}`
    : `the commands at indexes ${first} to ${last}`;
}

/** Returns the commands that a sentence names with `commandsText`, or null if it names none. */
export function commandsIn(sentence: string): CommandRange | null {
  const found = /\bthe commands? at index(?:es)? (\d+)(?: to (\d+))?/.exec(sentence);
  return found === null ? null : { first: Number(found[1]), last: Number(found[2] ?? found[1]) };
}

export function commandNotePath(dataFolder: string): string {
  return join(dataFolder, NOTE_FILE);
}

/** Returns the sentence about the command that has stopped a member, or null if there is none. */
export function readCommandNote(dataFolder: string): string | null {
  try {
    return readFileSync(commandNotePath(dataFolder), "utf8").trim() || null;
  } catch (error) {
    // The note only explains another failure, such as a volume that cannot be read.
    if (errorCode(error) === undefined) {
      throw error;
    }
    return null;
  }
}
