import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readPages } from "../support/manual.ts";
import { ENTRY_POINTS } from "../support/public-declarations.ts";
import { proseOf } from "./docs/markdown.ts";

/** Returns the pages of the manual, except for those that its index lists for contributors. */
function pagesForUsers(): readonly string[] {
  const [, section] = readFileSync("docs/README.md", "utf8").split("\n## For contributors\n");
  if (section === undefined) {
    throw new Error('docs/README.md has no section "For contributors"');
  }
  const links = [...section.matchAll(/\]\(([^)#]+)/g)].map(([, link]) => `docs/${link}`);
  return readPages().filter((page) => !links.includes(page));
}

/**
 * Returns the names that a page's text shows as code: `name`, `name(…)`, `name.member` or
 * `new Name(…)`. A word in a command, such as `--since`, or in an example does not describe an
 * export.
 */
function namesOn(page: string): readonly string[] {
  return [...proseOf(page).matchAll(/`([^`\n]+)`/g)].flatMap(
    ([, code = ""]) => /^(?:new )?(\w+)(?:$|[(.<])/.exec(code)?.[1] ?? [],
  );
}

/** Reads the names from the entry point's text, because loading the whole library takes seconds. */
function valuesExportedBy(entry: string): readonly string[] {
  const statements = readFileSync(`src/${entry}.ts`, "utf8").match(/^export [^;]*/gm) ?? [];
  return statements.flatMap((statement) => {
    const [, typesOnly, list] = /^export (type )?\{([^}]*)\}/.exec(statement) ?? [];
    if (list === undefined) {
      throw new Error(`src/${entry}.ts must list its exports in braces, but has: ${statement}`);
    }
    const names = list.split(",").filter((name) => !/^\s*type /.test(name));
    return typesOnly ? [] : names.flatMap((name) => /(\w+)\s*$/.exec(name)?.[1] ?? []);
  });
}

const described = new Set(pagesForUsers().flatMap(namesOn));

it.each(ENTRY_POINTS)("src/%s.ts exports only values that the manual describes", (entry) => {
  const values = valuesExportedBy(entry);

  expect(values).not.toEqual([]);
  expect(values.filter((name) => !described.has(name))).toEqual([]);
});
