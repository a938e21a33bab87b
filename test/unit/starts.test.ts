import { readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { describe, expect, it } from "vitest";

/** Statements that load a module at once: no types, and no `import()`. */
const STATIC_IMPORT = /^(?:import|export)\s+(?!type\b)(?:[^;"`]*?\bfrom\s+)?"([^"]+)"/gm;
const TYPES_ONLY = /^(?:import|export)\s*\{(?:\s*type\s[^,}]+,?)+\s*\}/;

/** The packages that a module and all that it imports load at once. */
function packagesLoadedBy(entry: string): readonly string[] {
  const reached = new Set([entry]);
  const packages = new Set<string>();
  for (const file of reached) {
    for (const [statement, specifier = ""] of readFileSync(file, "utf8").matchAll(STATIC_IMPORT)) {
      if (TYPES_ONLY.test(statement)) {
        continue;
      }
      if (specifier.startsWith(".")) {
        reached.add(path.join(path.dirname(file), specifier));
      } else if (!specifier.startsWith("node:")) {
        packages.add(specifier);
      }
    }
  }
  return [...packages].sort();
}

describe("a start", () => {
  it("finds the packages that a module loads", () => {
    expect(packagesLoadedBy("src/cli/raftctl/kv/kv.ts")).toContain("@grpc/grpc-js");
  });

  it.each(["raft-node", "raft-operator", "raftctl"])(
    "of %s loads no package before it knows its options",
    (program) => {
      expect(packagesLoadedBy(`src/cli/${program}.ts`)).toEqual([]);
    },
  );

  it("of a node loads only the packages that it serves with", () => {
    expect(packagesLoadedBy("src/process/run-node.ts")).toEqual([
      "@exodus/bytes/encoding-lite.js",
      "pino",
    ]);
    expect(packagesLoadedBy("src/process/node-process.ts")).toEqual([
      "@exodus/bytes/encoding-lite.js",
      "prom-client",
      "protobufjs/minimal.js",
    ]);
  });
});
