import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { describe, expect, it } from "vitest";
import { filesLinkedFrom, isBroken, linksOf, proseOf } from "./markdown.ts";

const pages = [
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "SECURITY.md",
  ...["docs", "samples", "src", "test"].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".md"))
      .map((file) => path.join(folder, file)),
  ),
].sort();
/** The pages for users, without the guides to the source code and the tests. */
const manual = pages.filter((page) => !/^(?:src|test)\//.test(page));

/** Each file that is named in the text and does not exist. */
function missingFiles(page: string): readonly string[] {
  // A link says itself where its file is.
  const text = proseOf(page).replaceAll(/\[`[^`]+`\]\(/g, "(");
  const named = [...text.matchAll(/`([^`\s*{<]+)`/g)].map(([, name = ""]) => name);
  return named.filter((name) =>
    /^(?:src|test|docs|samples|manifests)\//.test(name)
      ? !existsSync(name)
      : // The guide to a module names the files next to it.
        page.startsWith("src/") &&
        /^[a-z0-9/-]+(?:\/|\.ts)$/.test(name) &&
        !existsSync(path.join(path.dirname(page), name)),
  );
}

/** These pages are enough to go to production, and are read in this order. */
const CORE_PATH = [
  "installing",
  "production",
  "security",
  "backups",
  "restore",
  "replacing-members",
  "control-plane",
].map((name) => `docs/operating/${name}.md`);

/** Matches 7 to 40 hexadecimal digits, among which are both a letter and a number. */
const COMMIT_HASH = /\b(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{7,40}\b/g;

describe("the manual", () => {
  it("links every page from the README or the index", () => {
    const linked = new Set(["README.md", "docs/README.md"].flatMap(filesLinkedFrom));

    expect(manual.filter((page) => !linked.has(page))).toEqual([]);
  });

  it("lists the core path in the README, and links each of its pages to the next", () => {
    const items = proseOf("README.md").matchAll(/^\d\. \*\*\[[^\]]+\]\(([^)]+)\)/gm);

    expect([...items].map(([, page]) => page)).toEqual(CORE_PATH);
    for (const [at, page] of CORE_PATH.slice(0, -1).entries()) {
      expect(filesLinkedFrom(page)).toContain(CORE_PATH[at + 1]);
    }
  });

  it("names no commit hash", () => {
    const hashes = manual.flatMap((page) =>
      (readFileSync(page, "utf8").match(COMMIT_HASH) ?? []).map((hash) => `${page}: ${hash}`),
    );

    expect(hashes).toEqual([]);
  });

  it("is found", () => {
    expect(pages.length).toBeGreaterThan(30);
  });

  it("links and names only what exists", () => {
    const missing = pages.flatMap((page) =>
      [...linksOf(page).filter(isBroken), ...missingFiles(page)].map((name) => `${page}: ${name}`),
    );

    expect(missing).toEqual([]);
  });
});
