import { freePort } from "../../support/free-port.ts";
import { readBlocks, readCommands } from "../../support/manual.ts";

const PAGE = "docs/extending/library.md";

export interface LibraryExample {
  /** `three-nodes.mjs` and, the same text, `three-nodes.mts`. */
  readonly program: string;
  /** `tsconfig.json`. */
  readonly settings: string;
  /** What a shell is to run once the two files are there. */
  readonly commands: string;
}

/**
 * What the page about the library prints, with free ports in place of its own.
 *
 * @throws Error if one of the three is missing.
 */
export async function readLibraryExample(): Promise<LibraryExample> {
  const blocks = readBlocks(PAGE);
  const block = (language: string): string => {
    const found = blocks.find((candidate) => candidate.language === language);
    if (found === undefined) {
      throw new Error(`${PAGE} has no block of ${language}`);
    }
    return found.text;
  };
  const commands = readCommands(PAGE, "package").map(({ text }) => text);
  let program = block("js");
  for (const port of ["7001", "7002", "7003"]) {
    program = program.replace(port, String(await freePort()));
  }
  return { program, settings: block("json"), commands: commands.join("") };
}

/** What the program prints. */
export const EXAMPLE_OUTPUT: RegExp =
  /^added: 1\nadded: 2\nadded: 3\n(node \d, (leader|follower): hits = 3\n){3}$/;
