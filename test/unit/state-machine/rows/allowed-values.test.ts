import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const MODULE = new URL("../../../../src/state-machine/rows/allowed-values.ts", import.meta.url);

it("leaves an array of numbers unboxed, after V8 has optimized the search for objects", () => {
  const script = `
    const { findForbidden } = await import("${MODULE.href}");
    const options = { bytesMax: 4 * 1024 * 1024, isPassive: false };
    const objects = Array.from({ length: 1000 }, () => ({}));
    for (let round = 0; round < 1000; round += 1) findForbidden(objects, options);
    const numbers = new Array(100_000).fill(0.5);
    findForbidden(numbers, options);
    console.log(new Function("array", "return %HasDoubleElements(array)")(numbers));`;
  const flags = ["--import=tsx", "--allow-natives-syntax", "--input-type=module"];

  const printed = execFileSync(process.execPath, [...flags, "--eval", script], {
    encoding: "utf8",
  });

  expect(printed.trim()).toBe("true");
});
