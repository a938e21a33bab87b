import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { publicDeclarations } from "../support/public-declarations.ts";

// Many types are inferred, so a change inside a module can change what programs compile against.
// If a difference is intended and breaks no program, accept it with
// `npx vitest run public-declarations --update`.
it("has the public declarations of its snapshot", async () => {
  execFileSync(process.execPath, ["scripts/build.mjs"]);

  await expect(publicDeclarations("dist")).toMatchFileSnapshot("public-declarations.txt");
});
