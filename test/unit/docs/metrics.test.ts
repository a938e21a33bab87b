import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

it("the reference has every metric that the sources name", () => {
  const names = readdirSync("src", { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith("metrics.ts"))
    .flatMap((file) => readFileSync(join("src", file), "utf8").match(/(?<=")raft_\w+(?=")/g) ?? []);
  const page = readFileSync("docs/reference/metrics.md", "utf8");

  expect(names.length).toBeGreaterThan(80);
  expect(names.filter((name) => !page.includes(`\`${name}`))).toEqual([]);
});
