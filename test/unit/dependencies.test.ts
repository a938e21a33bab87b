import { readdirSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { describe, expect, it } from "vitest";

/** The modules that the build joins with all that they import (scripts/build.mjs). */
const BUNDLED = [
  "operator/kube-runtime/client-node.ts",
  "operator/cluster-certificates/x509.ts",
  "backup/buckets/proxy-client.ts",
  "backup/encryption/age-library.ts",
  "backup/s3/s3-client.ts",
  "backup/azure/azure-client.ts",
  "backup/gcs/gcs-client.ts",
];

const about = JSON.parse(readFileSync("package.json", "utf8"));
const dependencies: object = { ...about.dependencies, ...about.optionalDependencies };
const files = readdirSync("src", { recursive: true, encoding: "utf8" }).filter((file) =>
  /(?<!\.d)\.[jt]s$/.test(file),
);

/** `@grpc/grpc-js` of `@grpc/grpc-js/build/x.js`. */
function packagesOf(source: string): readonly string[] {
  const specifiers = [
    ...source.matchAll(/^(?:import|export|\})\b[^;"`]*?\bfrom\s+"([^."][^"]*)"/gm),
    ...source.matchAll(/\bimport\(\s*"([^."][^"]*)"/g),
  ].map(([, specifier]) => specifier ?? "");
  return specifiers
    .filter((specifier) => !isBuiltin(specifier))
    .map((specifier) => /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? specifier);
}

describe("the package's dependencies", () => {
  it("hold all that the sources import, so that it is there for those who install the package", () => {
    const imported = new Map(
      files
        // The page is one bundle, too.
        .filter((file) => !BUNDLED.includes(file) && !file.startsWith("page/"))
        .flatMap((file) =>
          packagesOf(readFileSync(join("src", file), "utf8")).map((name) => [name, file] as const),
        ),
    );

    expect(imported.size).toBeGreaterThan(5);
    expect([...imported].filter(([name]) => !(name in dependencies))).toEqual([]);
  });

  it("are all used", () => {
    const sources = files.map((file) => readFileSync(join("src", file), "utf8")).join("\n");

    // Some are loaded by name, not imported.
    expect(Object.keys(dependencies).filter((name) => !sources.includes(`"${name}`))).toEqual([]);
  });
});
