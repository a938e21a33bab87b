import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { EXIT_CODE } from "../../../../../src/cli/exit-codes.ts";
import { readUsers } from "../../../../../src/cli/raftctl/local/manifest-users.ts";
import { findResources } from "../../../../../src/cli/raftctl/local/manifest-resources.ts";
import { readDocuments } from "../../../../../src/cli/yaml/documents.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";
import { runRaftctl } from "../in-fake-kubernetes.ts";

const resource = (kind: string, name: string, spec: string): string =>
  `---\napiVersion: raft.crabmq.io/v1alpha1\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: {${spec}}\n`;
const cluster = (spec: string): string => resource("RaftCluster", "a", spec);
const user = (spec: string, name = "u"): string =>
  resource("RaftUser", name, `clusterName: a, ${spec}`);
const SECURE = cluster("auth: {mode: Require}, tls: {client: {mode: Require}}");

it.each([
  [
    'a.yaml:10: RaftUser u: spec.limits.storage must be a quantity from 1Ki to 1Pi, found "1k"',
    SECURE + user("limits: {storage: 1k}"),
  ],
  ["limits is an unknown field: a manifest has", `${SECURE}${user("")}limits: {}`],
  ["did you mean RaftUser?", SECURE + resource("Raftuser", "u", "clusterName: a")],
  ["spec.limit is an unknown field", SECURE + user("limit: {}")],
  ["metadata.name must be a name of", SECURE + user("", "../u")],
  ["metadata.namespace must hold", SECURE + user("", "u, namespace: ..")],
  ["spec.secret.copies must have keys of", SECURE + user("secret: {copies: {../a: ca.crt}}")],
  ["spec.ranges must have at least 1", SECURE + user("access: Ranges, ranges: []")],
  ["found default/u again", SECURE + user("") + user("")],
  ["of this file (default/a), found b/a", SECURE + user("", "u, namespace: b")],
  [
    "must be Tenant outside the namespace default",
    SECURE + user("access: Root, clusterNamespace: default", "u, namespace: b"),
  ],
  [
    "needs spec.auth.mode Require in the RaftCluster, found Allow",
    cluster("auth: {mode: Allow}") + user("authentication: {type: Password}"),
  ],
  ["needs spec.auth and TLS", cluster("auth: {mode: Require}") + user("")],
  [
    "default/a/secrets/p/password",
    SECURE + user("authentication: {type: Password, passwordSecretName: p}"),
  ],
  [
    "at most 100 RaftUsers, found 101",
    SECURE + Array.from({ length: 101 }, (_, at) => user("", `u${at}`)).join(""),
  ],
])("refuses a RaftUser before anything is written: %s", async (says, manifest) => {
  const folder = await createTestFolder("raftctl-users-");
  const file = join(folder, "a.yaml");
  await writeFile(file, manifest);

  const [code, text] = await runRaftctl("local", "up", "-f", file, "--dir", folder);

  expect(text).toContain(says);
  expect(code).toBe(EXIT_CODE.configuration);
  expect(await readdir(folder)).toEqual(["a.yaml"]);
});

it("takes only the users of the chosen cluster", () => {
  const other = resource("RaftCluster", "b", "") + resource("RaftUser", "v", "clusterName: b");
  const resources = findResources(readDocuments(SECURE + user("") + other));

  const users = readUsers(resources, {
    file: "a.yaml",
    cluster: { namespace: "default", name: "b" },
  });

  expect(users).toMatchObject([{ metadata: { name: "v" }, spec: { access: "Tenant" } }]);
});
