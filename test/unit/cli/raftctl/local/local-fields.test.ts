import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { EXIT_CODE } from "../../../../../src/cli/exit-codes.ts";
import {
  LOCAL_USES,
  localUsesOf,
  notesAbout,
} from "../../../../../src/cli/raftctl/local/local-fields.ts";
import { RESOURCE_SCHEMA, type Schema } from "../../../../../src/gen/raftcluster.js";
import { runRaftctl } from "../in-fake-kubernetes.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";

/** The paths of all fields that have no named fields of their own. */
function leavesOf(schema: Schema, path: string): readonly string[] {
  return schema.type === "object" && schema.properties !== undefined
    ? Object.entries(schema.properties).flatMap(([name, inner]) =>
        leavesOf(inner, path === "" ? name : `${path}.${name}`),
      )
    : [path];
}

const FIELDS = leavesOf(RESOURCE_SCHEMA, "").filter((path) => path.startsWith("spec."));

it("has decided for every field of the CRD what local up does with it", () => {
  // Every option becomes an argument of the nodes. Other fields that apply must be named singly.
  const groups = [...LOCAL_USES]
    .filter(([path, { kind }]) => kind !== "applies" || path === "spec.options")
    .map(([path]) => `${path}.`);

  const undecided = FIELDS.filter(
    (path) => !LOCAL_USES.has(path) && !groups.some((group) => path.startsWith(group)),
  );

  expect(FIELDS).toContain("spec.bootstrap.restore.skipHashCheck");
  expect(undecided, "add these to LOCAL_USES").toEqual([]);
});

it("has no decision about a field that the CRD lacks", () => {
  const unknown = [...LOCAL_USES.keys()].filter(
    (known) => !FIELDS.some((path) => `${path}.`.startsWith(`${known}.`)),
  );

  expect(unknown, "only a key of a map may be missing").toEqual(["spec.resources.limits.memory"]);
});

it("names the written fields that have no effect, and no others", () => {
  const spec = {
    replicas: 1,
    env: [{ name: "A" }],
    podTemplate: null,
    storage: { size: "1Gi", storageClassName: "fast" },
    resources: { limits: { cpu: 1, memory: "1Gi" } },
    options: { "request-timeout-ms": 500 },
    networkPolicy: {},
  };

  expect(notesAbout(localUsesOf(spec))).toEqual([
    expect.stringContaining("spec.env, spec.storage.storageClassName, spec.resources.limits.cpu: "),
    expect.stringContaining("ignores spec.networkPolicy: "),
  ]);
});

it("refuses to start an empty cluster for a manifest that asks for a restore", async () => {
  const folder = await createTestFolder("raftctl-fields-");
  const [file, root] = [join(folder, "a.yaml"), join(folder, "root")];
  await mkdir(root);
  await writeFile(
    file,
    `apiVersion: raft.crabmq.io/v1alpha1
kind: RaftCluster
metadata: { name: a }
spec:
  bootstrap: { restore: { backupName: nightly } }
`,
  );

  const [code, text] = await runRaftctl("local", "up", "--detach", "-f", file, "--dir", root);

  expect(code).toBe(EXIT_CODE.configuration);
  expect(text).toMatch(/a\.yaml:5: spec\.bootstrap\.restore .* raftctl snapshot restore FILE a/);
  expect(await readdir(root)).toEqual([]);
});
