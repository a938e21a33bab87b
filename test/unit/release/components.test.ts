import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { bundledPackages, missingComponents, packageIn } from "../../suites/release/components.ts";

it("gives scanners a package.json for every package that is bundled", () => {
  const declared = readdirSync("dist/bundled", { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith("package.json"))
    .map((file) => packageIn(join("dist/bundled", dirname(file))));
  const bundled = bundledPackages(".");

  expect(bundled).toContain(packageIn("node_modules/undici"));
  expect(bundled.filter((one) => !declared.includes(one))).toEqual([]);
});

it("declares the version of RocksDB that the binding contains", () => {
  const rocksDb = expect.stringContaining("facebook/rocksdb");
  const declaration = readFileSync("scripts/rocksdb.cdx.json", "utf8");

  expect(missingComponents("", ".")).toContainEqual(rocksDb);
  expect(missingComponents(declaration, ".")).not.toContainEqual(rocksDb);
});

it("requires the optional binding after each installation in the image", () => {
  const steps = readFileSync("Dockerfile", "utf8").replaceAll("\\\n", "");
  const checked = expect.stringMatching(/--include=optional .* && ls node_modules\/rocksdb\//);

  expect(steps.match(/^RUN npm ci .*/gm)).toEqual([checked, checked]);
});
