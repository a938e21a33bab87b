import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseAst } from "vitest/node";
import { textAt, valueAt } from "../../src/utils/json.ts";

type Place = "function" | "loop" | "try in a loop";

/**
 * Finds a `using` declaration inside a `try` statement inside a loop. esbuild compiles `using` for
 * Node.js 20 with an error variable that lasts as long as the function, so once such a loop has
 * caught an error, every later iteration throws it again. Move the declaration into a function.
 */
function isMiscompiled(node: unknown, place: Place = "function"): boolean {
  if (typeof node !== "object" || node === null) {
    return false;
  }
  const type = textAt(node, "type") ?? "";
  if (place === "try in a loop" && textAt(node, "kind")?.endsWith("using") === true) {
    return true;
  }
  let inner = place;
  if (type.includes("Function")) {
    inner = "function";
  } else if (place === "function" && /^(For|While|DoWhile)/.test(type)) {
    inner = "loop";
  } else if (place === "loop" && type === "TryStatement" && valueAt(node, "handler")) {
    inner = "try in a loop";
  }
  return Object.values(node).some((child) => isMiscompiled(child, inner));
}

it.each([
  ["for (;;) try { using a = open(); } catch {}", true],
  ["while (a) try { for (;;) { await using b = open(); } } catch {}", true],
  ["for (;;) try { run(() => { using a = open(); }); } catch {}", false],
  ["try { for (;;) { using a = open(); } } catch {}", false],
])("judges %s", (code, expected) => {
  expect(isMiscompiled(parseAst(code))).toBe(expected);
});

it.each(["src", "test", "scripts"])("%s has no retry loop that esbuild miscompiles", (folder) => {
  const affected = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .filter((file) => {
      const code = readFileSync(`${folder}/${file}`, "utf8");
      return code.includes("using ") && isMiscompiled(parseAst(code, { lang: "ts" }));
    });

  expect(affected).toEqual([]);
});
