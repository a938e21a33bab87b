import { execFileSync, spawnSync } from "node:child_process";
import { beforeAll, expect, it } from "vitest";
import { ENTRY_POINTS, publicDeclarations } from "../support/public-declarations.ts";

beforeAll(() => {
  execFileSync(process.execPath, ["scripts/build.mjs"]);
});

// Many types are inferred, so a change inside a module can change what programs compile against.
// If a difference is intended, list in CHANGELOG.md what it breaks, and accept it with
// `npx vitest run public-declarations --update`.
it("has the public declarations of its snapshot", async () => {
  await expect(publicDeclarations("dist")).toMatchFileSnapshot("public-declarations.txt");
});

it("has declarations that compile for a program that checks its libraries", () => {
  const files = ENTRY_POINTS.map((entry) => `dist/${entry}.d.ts`);
  const settings = [
    "--ignoreConfig",
    "--noEmit",
    "--strict",
    "--module",
    "nodenext",
    "--types",
    "node",
  ];
  const tsc = "node_modules/typescript/bin/tsc";

  expect(
    spawnSync(process.execPath, [tsc, ...settings, ...files], { encoding: "utf8" }),
  ).toMatchObject({ stdout: "", status: 0 });
});
