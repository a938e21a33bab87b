import { type Block, readBlocks, runnerOf } from "./manual.ts";

export const TUTORIAL = "docs/extending/tutorial.md";

/**
 * Returns a script that saves the tutorial's files and runs the chosen commands, in the order of
 * the page, and the output that the page shows for those commands.
 */
export function tutorialScript(isChosen: (block: Block) => boolean): {
  readonly script: string;
  readonly shown: string;
} {
  const blocks = readBlocks(TUTORIAL).filter(
    (block) =>
      block.file !== null ||
      (block.language === "sh" && runnerOf(block) === "package" && isChosen(block)),
  );
  const steps = blocks.map(({ file, text }) =>
    file === null ? text : `cat >${file} <<'END_OF_FILE'\n${text}END_OF_FILE\n`,
  );
  return {
    script: `set -e\n${steps.join("")}`,
    shown: blocks.map(({ output }) => output ?? "").join(""),
  };
}
