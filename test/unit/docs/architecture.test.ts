import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { expect, it } from "vitest";

const PAGE = readFileSync("docs/architecture.md", "utf8");
const ROWS = PAGE.split("\n").filter((line) => line.startsWith("| "));

/** Returns true if the row of the folder's module names the folder. */
function isListed(folder: string): boolean {
  const [module, ...below] = folder.split("/");
  const row = ROWS.find((line) => line.split("|")[1]?.includes(`\`${module}/\``));
  return row !== undefined && below.every((name) => row.includes(`\`${name}\``));
}

it("the page on the architecture names every folder of the source", () => {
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
