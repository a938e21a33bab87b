import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";

const PAGE = readFileSync("docs/developing.md", "utf8");

/** Rows of the table that says where to change what: the change, its file, and a name in it. */
function usualChanges(): readonly (readonly [string, string, string])[] {
  const [, table = ""] = /^## Where to change what$(.*?)^## /ms.exec(PAGE) ?? [];
  return [...table.matchAll(/^\| (.+?) \| `(.+?)`.*? \| `(.+?)`/gm)].map(
    ([, change = "", file = "", name = ""]) => [change, file, name],
  );
}

describe("the page for developers", () => {
  it("says where to make usual changes", () => {
    expect(usualChanges()).not.toEqual([]);
  });

  it.each(usualChanges())("leads from %s to %s, which has %s", (_change, file, name) => {
    expect(readFileSync(file, "utf8")).toContain(name);
  });

  it("names only files that exist, with their folders", () => {
    const files = [...PAGE.matchAll(/`([a-z][\w./-]*\.(?:tsx?|ya?ml|md))`/g)].map(
      ([, file = ""]) => file,
    );

    expect(files.length).toBeGreaterThan(30);
    expect(files.filter((file) => !existsSync(file))).toEqual([]);
  });
});
