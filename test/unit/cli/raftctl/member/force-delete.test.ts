import { expect, it } from "vitest";
import { FINALIZER } from "../../../../../src/operator/crd/api-types.ts";
import type { FakeApiServer } from "../../../../support/fake-api-server.ts";
import { raftCluster } from "../../../operator/kube-runtime/api-harness.ts";
import { runRaftctl, startServer } from "../in-fake-kubernetes.ts";

function create(server: FakeApiServer, name: string, ...others: readonly string[]): void {
  const { metadata, ...rest } = raftCluster(name);
  const finalizers = [FINALIZER, ...others];
  server.create("raftclusters", { ...rest, metadata: { ...metadata, finalizers } });
}

function forceDelete(...args: readonly string[]): Promise<readonly [number, string]> {
  return runRaftctl("force-delete", ...args);
}

it("ends every deletion of the namespace that hangs, and deletes nothing else", async () => {
  const server = await startServer();
  for (const name of ["one", "two", "kept"]) {
    create(server, name);
  }
  server.remove("raftclusters", "one");
  server.remove("raftclusters", "two");
  expect(server.get("raftclusters", "one")).not.toBeNull();
  // Somebody else writes at the same time.
  server.fail(({ method }) => method === "PATCH", { kind: "status", status: 409 }, 1);

  const [code, text] = await forceDelete();

  expect(code).toBe(0);
  expect(text).toContain("one is deleted; its volumes stay");
  expect(text).toContain("kubectl delete pvc --selector raft.crabmq.io/cluster=two");
  expect(server.get("raftclusters", "one")).toBeNull();
  expect(server.get("raftclusters", "two")).toBeNull();
  expect(server.get("raftclusters", "kept")?.metadata.finalizers).toEqual([FINALIZER]);
  expect(await forceDelete()).toEqual([0, "no RaftCluster in namespace default is being deleted"]);
});

it.each([
  ["RaftUser", "raftusers"],
  ["RaftMirror", "raftmirrors"],
])("also releases each %s that is being deleted", async (kind, plural) => {
  const server = await startServer();
  for (const name of ["gone", "kept"]) {
    server.create(plural, { metadata: { name, finalizers: [FINALIZER] } });
  }
  server.remove(plural, "gone");

  expect(await forceDelete()).toEqual([0, expect.stringContaining(`${kind} gone is released`)]);
  expect(server.get(plural, "gone")).toBeNull();
  expect(server.get(plural, "kept")?.metadata.finalizers).toEqual([FINALIZER]);
});

it("leaves the finalizers of others, and says whose it waits for", async () => {
  const server = await startServer();
  create(server, "demo", "example.com/backup");
  server.remove("raftclusters", "demo");

  const [code, text] = await forceDelete("demo");

  expect([code, text]).toEqual([0, expect.stringContaining("example.com/backup")]);
  expect(server.get("raftclusters", "demo")?.metadata.finalizers).toEqual(["example.com/backup"]);
});

it("takes --cluster, and prints what it has released as JSON", async () => {
  const server = await startServer();
  for (const name of ["demo", "other"]) {
    create(server, name, "example.com/backup");
    server.remove("raftclusters", name);
  }

  const [, text] = await forceDelete("--cluster", "demo", "-o", "json");

  expect(JSON.parse(text.split("\n").at(-1) ?? "")).toEqual({
    namespace: "default",
    clusters: [{ name: "demo", finalizers: ["example.com/backup"] }],
    users: [],
    mirrors: [],
  });
});

it("refuses a cluster that nobody has asked to be deleted, and one that is not there", async () => {
  const server = await startServer();
  create(server, "demo");

  expect(await forceDelete("demo", "-n", "default")).toEqual([
    1,
    "raftctl: demo is not being deleted: first run kubectl delete raft demo --wait=false --namespace default",
  ]);
  // Another cluster could have one of the same name.
  const url = server.kubeConfig().getCurrentCluster()?.server ?? "";
  expect((await forceDelete("demo", "--server", url))[1]).toContain(
    `kubectl delete raft demo --wait=false --namespace default --server ${url}`,
  );
  expect(server.get("raftclusters", "demo")?.metadata.finalizers).toEqual([FINALIZER]);
  expect((await forceDelete("other"))[0]).toBe(1);
});
