import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as library from "../../../src/index.ts";

it("names every value that the package exports in the manual for applications", () => {
  const manual = readdirSync("docs/extending")
    .map((file) => readFileSync(join("docs/extending", file), "utf8"))
    .join("\n");

  const missing = Object.keys(library).filter((name) => !new RegExp(`\\b${name}\\b`).test(manual));

  expect(missing).toEqual([]);
});
