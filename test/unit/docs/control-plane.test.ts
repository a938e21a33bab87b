import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { parseManifest } from "../../../src/operator/crd/spec.ts";
import { readBlocks } from "../../support/manual.ts";

it("the settings for a control plane are valid in the production manifest", () => {
  const [sample] = parseAllDocuments(readFileSync("manifests/samples/production.yaml", "utf8"));
  const [settings] = readBlocks("docs/operating/control-plane.md");
  const cluster = sample!.toJS();
  const spec = { ...cluster.spec, ...parse(settings!.text).spec };

  expect(spec.auth).toHaveProperty("namespaceSelector");
  expect(parseManifest({ ...cluster, spec })).toMatchObject({ kind: "manifest" });
});
