import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { expect, it } from "vitest";

const PAGE = readFileSync("docs/architecture.md", "utf8");
const ROWS = PAGE.split("\n").filter((line) => line.startsWith("| "));

/** Returns true if the page names a module, or the README of an enclosing folder a subfolder. */
function isListed(folder: string): boolean {
  const parts = folder.split("/");
  if (parts.length === 1) {
    return ROWS.some((line) => line.split("|")[1]?.includes(`\`${folder}/\``));
  }
  return parts.some((_, depth) => {
    const readme = path.join("src", ...parts.slice(0, depth), "README.md");
    const name = parts.slice(depth).join("/");
    return existsSync(readme) && readFileSync(readme, "utf8").includes(`\`${name}/`);
  });
}

function codeSpansOf(text: string): readonly string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name);
}

it("the page on the architecture names every module, and the READMEs every subfolder", () => {
  const folders = readdirSync("src", { recursive: true, encoding: "utf8" }).map((file) =>
    path.dirname(file),
  );

  expect([...new Set(folders)].filter((folder) => folder !== "." && !isListed(folder))).toEqual([]);
});

it("the page on the architecture names only paths that exist", () => {
  const paths = [...PAGE.matchAll(/`((?:[\w-]+\/)+[\w.-]*)`/g)].map(([, name = ""]) => name);

  expect(paths.length).toBeGreaterThan(20);
  expect(paths.filter((name) => !existsSync(`src/${name}`) && !existsSync(name))).toEqual([]);
});

it("the path of a scale names only functions that its files declare", () => {
  const section = PAGE.split("\n## ").find((text) => text.startsWith("The path of a scale")) ?? "";
  const [, ...rows] = section.split("\n").filter((line) => line.startsWith("| "));
  const symbols = rows.flatMap((row) => {
    const [files = [], names = []] = row.split("|").slice(2).map(codeSpansOf);
    return files.flatMap((file) => names.map((name) => ({ file, name })));
  });
  const missing = symbols.filter(({ file, name }) => {
    const declaration = new RegExp(`(?:function |^  (?:async )?)${name}\\(`, "m");
    return !declaration.test(readFileSync(`src/${file}`, "utf8"));
  });

  expect(symbols.map(({ name }) => name)).toEqual(
    expect.arrayContaining(["proposeConfChange", "applyConfChange"]),
  );
  expect(missing).toEqual([]);
});

it("the picture of the layers fits a terminal, and needs no special font", () => {
  const [, picture = ""] = PAGE.split("```");

  expect(picture).toMatch(/Operator.*RaftNode.*MessageRouter.*RaftCore.*OutputProcessor.*Storage/s);
  expect(picture.split("\n").filter((line) => !/^[ -~]{0,80}$/.test(line))).toEqual([]);
});
