import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { GATE } from "../../ci/table.ts";
import { PAGES } from "../../suites/e2e/manual-pages.ts";
import {
  type Block,
  BY_HAND,
  missingLines,
  readBlocks,
  readCommands,
  readPages,
  runnerOf,
} from "../../support/manual.ts";

const blocks = readPages().flatMap(readBlocks);
const commands = blocks.filter(({ language }) => language === "sh");

const nameOf = ({ page, line }: Block): string => `${page}:${line}`;

describe("the commands of the manual", () => {
  it("are in blocks that a test can find", () => {
    const others = blocks.filter(({ language }) =>
      /^(bash|console|shell|shellsession|zsh)$/.test(language),
    );

    expect(commands.length).toBeGreaterThan(25);
    expect(others.map(nameOf)).toEqual([]);
  });

  it("are ones that a shell can read", () => {
    // A small shell starts the many others much faster than this large process would.
    const script = 'for text; do bash -n <<<"$text"; echo $?; done';
    const texts = commands.map(({ text }) => text);
    const { stdout } = spawnSync("bash", ["-c", script, "bash", ...texts], { encoding: "utf8" });
    const codes = stdout.split("\n");

    const broken = commands.filter((_, at) => codes[at] !== "0");

    expect(broken.map(nameOf)).toEqual([]);
  });

  it("are left to people only for a reason", () => {
    const left = commands.filter((block) => runnerOf(block) === "nobody");
    const reasons = left.map(({ text }) =>
      Object.keys(BY_HAND).filter((part) => text.includes(part)),
    );

    expect(left.filter((_, at) => reasons[at]?.length !== 1).map(nameOf)).toEqual([]);
    expect(reasons.flat().toSorted()).toEqual(Object.keys(BY_HAND).toSorted());
  });

  it("are run by the e2e tests if they need Kubernetes", () => {
    const pages = readPages().filter((page) => readCommands(page, "kubernetes").length > 0);

    expect(Object.values(PAGES).flat().toSorted()).toEqual(pages.toSorted());
  });

  it("are run by CI if they run the tests", () => {
    const lines = commands
      .filter((block) => runnerOf(block) === "ci")
      .map(({ text }) => text.trim());

    expect(lines).toEqual(["npm ci && npm test"]);
    expect(GATE[0]?.lanes.flat().map(({ command }) => command)).toEqual(lines);
  });

  it("show output only below a block that prints it", () => {
    const shown = blocks.filter(({ language }) => language === "text");

    expect(blocks.filter(({ output }) => output !== null)).toHaveLength(shown.length);
  });
});

describe("shown output", () => {
  it("may have other numbers and other lines between", () => {
    expect(missingLines("a  1\nb 2", "a 17\nmore\nb   3\n")).toEqual([]);
  });

  it("is missed if it was not printed, or in another order", () => {
    expect(missingLines("a\nb", "b\na\n")).toEqual(["b"]);
    expect(missingLines("a\nb", "a\n")).toEqual(["b"]);
  });
});
