import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { listen } from "../../../src/utils/listen.ts";
import { repositoryPath } from "./repository.ts";
import { findTool } from "../../../scripts/tools.mjs";

interface Installed {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
}

const HELM: string | null = findTool("helm");
const CHART = repositoryPath("charts/raft-operator");
const FIRST = { release: "raft-operator", namespace: "raft-system" };
const CLUSTER_SCOPED = /^(Cluster|CustomResource|Namespace$|ValidatingAdmission)/;

const folder = mkdtempSync(join(tmpdir(), "raft-existing-"));
const kubeconfig = join(folder, "kubeconfig");
/** What the first release left or still has, by its path in the API. */
const existing = new Map<string, unknown>();
let firstRelease: readonly Installed[] = [];

const plural = (kind: string): string => `${kind.toLowerCase()}s`;
const groupPath = (apiVersion: string): string =>
  apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;

/** Only what Helm asks before it installs: which kinds there are, and whether an object exists. */
function answer(path: string): unknown {
  const groups = [...new Set(firstRelease.map(({ apiVersion }) => apiVersion))];
  const group = groups.find((apiVersion) => groupPath(apiVersion) === path);
  if (group !== undefined) {
    const kinds = new Set(
      firstRelease.filter(({ apiVersion }) => apiVersion === group).map(({ kind }) => kind),
    );
    if (group === "v1") {
      kinds.add("Namespace");
    }
    return {
      kind: "APIResourceList",
      groupVersion: group,
      resources: [...kinds].map((kind) => ({
        name: plural(kind),
        kind,
        namespaced: !CLUSTER_SCOPED.test(kind),
        verbs: ["get"],
      })),
    };
  }
  switch (path) {
    case "/version":
      return { major: "1", minor: "34", gitVersion: "v1.34.0" };
    case "/api":
      return { kind: "APIVersions", versions: ["v1"] };
    case "/apis":
      return {
        kind: "APIGroupList",
        groups: groups
          .filter((groupVersion) => groupVersion.includes("/"))
          .map((groupVersion) => {
            const [name, version] = groupVersion.split("/");
            return { name, versions: [{ groupVersion, version }] };
          }),
      };
    default:
      return path.endsWith("/secrets") ? { kind: "SecretList", items: [] } : existing.get(path);
  }
}

const server = createServer((request, response) => {
  const body = answer(new URL(request.url ?? "/", "http://localhost").pathname);
  response.writeHead(body === undefined ? 404 : 200, { "content-type": "application/json" });
  response.end(
    JSON.stringify(body ?? { kind: "Status", status: "Failure", reason: "NotFound", code: 404 }),
  );
});

function putFirstRelease(stays: (object: Installed) => boolean): void {
  existing.clear();
  for (const object of firstRelease.filter(stays)) {
    const { name, namespace } = object.metadata;
    const parent = namespace === undefined ? "" : `/namespaces/${namespace}`;
    existing.set(`${groupPath(object.apiVersion)}${parent}/${plural(object.kind)}/${name}`, {
      ...object,
      metadata: {
        name,
        namespace,
        labels: { "app.kubernetes.io/managed-by": "Helm" },
        annotations: {
          "meta.helm.sh/release-name": FIRST.release,
          "meta.helm.sh/release-namespace": FIRST.namespace,
        },
      },
    });
  }
}

/** All of `helm install` up to the first change. */
async function install(release: string, options: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(
    HELM ?? "helm",
    [
      "install",
      release,
      CHART,
      `--namespace=${release}`,
      `--kubeconfig=${kubeconfig}`,
      "--dry-run=server",
      "--disable-openapi-validation",
      ...options,
    ],
    { maxBuffer: 64 * 1024 * 1024 },
  );
  return stdout;
}

describe.skipIf(HELM === null)("a definition that exists (needs helm)", () => {
  beforeAll(async () => {
    const { stdout } = await promisify(execFile)(
      HELM ?? "helm",
      ["template", FIRST.release, CHART, `--namespace=${FIRST.namespace}`, "--kube-version=1.34.0"],
      { maxBuffer: 64 * 1024 * 1024 },
    );
    firstRelease = parseAllDocuments(stdout).flatMap((document) => document.toJS() ?? []);
    const address = { host: "127.0.0.1", port: 0 };
    const { port } = await listen(server, { purpose: "the test", address });
    const config = {
      apiVersion: "v1",
      kind: "Config",
      "current-context": "test",
      clusters: [{ name: "test", cluster: { server: `http://127.0.0.1:${port}` } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      users: [{ name: "test", user: {} }],
    };
    writeFileSync(kubeconfig, JSON.stringify(config));
  });

  afterAll(() => {
    server.close();
    server.closeAllConnections();
    rmSync(folder, { recursive: true, force: true });
  });

  it("is taken over by --take-ownership after an uninstall", async () => {
    putFirstRelease(({ metadata }) => metadata.annotations?.["helm.sh/resource-policy"] === "keep");

    await expect(install("other", [])).rejects.toThrow("invalid ownership metadata");
    const options = ["--take-ownership", "--set", "watchNamespaces=null"];
    expect(await install("other", options)).toContain("name: raftclusters.raft.crabmq.io");
  });

  it("stays with the other team's release by crds.install=false", async () => {
    putFirstRelease(() => true);

    const values = "crds.install=false,watchNamespaces={team-b}";
    const sameNames = `${values},fullnameOverride=${FIRST.release}`;

    const rendered = await install("team-b", ["--set", values]);

    await expect(install("team-b", ["--set", sameNames])).rejects.toThrow(
      `ClusterRole "${FIRST.release}-`,
    );

    expect(rendered).toContain("--watch-namespaces=team-b");
    expect(rendered).not.toMatch(/kind: (CustomResourceDefinition|ValidatingAdmissionPolicy)/);
  });

  it.each([
    ["one of several is there", ["there"]],
    ["the only one is not, while the release is", []],
  ])("makes no Role in a namespace that cannot hold it: %s", async (_, there) => {
    putFirstRelease(() => true);
    const putNamespace = (name: string, metadata: Readonly<Record<string, string>>): void => {
      const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name, ...metadata } };
      existing.set(`/api/v1/namespaces/${name}`, namespace);
    };
    there.forEach((name) => putNamespace(name, {}));
    putNamespace("ending", { deletionTimestamp: "2026-01-01T00:00:00Z" });
    const watched = [...there, "ending", "gone"].join();

    const rendered = await install(FIRST.namespace, [
      "--take-ownership",
      "--set",
      `fullnameOverride=${FIRST.release},watchNamespaces={${watched}}`,
    ]);

    const roles = [...rendered.matchAll(/kind: Role\nmetadata:\n.*\n {2}namespace: "(.*)"/g)];
    expect(roles.map(([, namespace]) => namespace)).toEqual([...there, FIRST.namespace]);
    expect(rendered).toContain("the operator has no rights in ending, gone:");
  });
});
