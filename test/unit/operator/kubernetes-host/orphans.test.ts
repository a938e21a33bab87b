import { describe, expect, it } from "vitest";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { authoritySecretName, tlsSecretName } from "../../../../src/operator/crd/names.ts";
import { listAt } from "../../../../src/utils/json.ts";
import { raftCluster } from "../kube-runtime/api-harness.ts";
import { errorOf, makePod, SIGNAL, startWorld, workload, type World } from "./kubernetes-world.ts";

const OWNED = [
  ["statefulsets", "demo"],
  ["services", "demo-peers"],
  ["services", "demo-client"],
  ["poddisruptionbudgets", "demo"],
  ["serviceaccounts", "demo-node"],
  ["secrets", "demo-admin-token"],
] as const;

/** A cluster with one pod, as the first `ensure` and the StatefulSet's controller leave it. */
async function startCluster(): Promise<World> {
  const world = await startWorld();
  const { cluster } = await world.observe();
  await world.host.ensure(cluster, workload(1, "node:1"), SIGNAL);
  makePod(world, 0);
  world.server.change("raftclusters", "demo", {
    metadata: { finalizers: ["raft.crabmq.io/cleanup"] },
  });
  return world;
}

/** As `kubectl delete --cascade=orphan` does, up to where the garbage collector begins. */
function askToOrphan({ server }: World): void {
  server.change("raftclusters", "demo", {
    metadata: { finalizers: ["raft.crabmq.io/cleanup", "orphan"] },
  });
  server.remove("raftclusters", "demo");
}

/** What the garbage collector does about it. */
function orphan({ server }: World): void {
  for (const [plural, name] of OWNED) {
    if (server.get(plural, name) !== null) {
      server.change(plural, name, { metadata: { ownerReferences: null } });
    }
  }
  server.change("raftclusters", "demo", { metadata: { finalizers: ["raft.crabmq.io/cleanup"] } });
}

function ownersOf({ server }: World): readonly unknown[] {
  return OWNED.flatMap(
    ([plural, name]) => server.get(plural, name)?.metadata.ownerReferences ?? [],
  );
}

describe("a deletion that orphans", () => {
  it("is seen before, during and after the garbage collector's work, and no other is", async () => {
    await using world = await startCluster();
    expect((await world.observe()).orphaned).toBe(false);

    askToOrphan(world);
    expect((await world.observe()).orphaned).toBe(true);
    orphan(world);
    expect((await world.observe()).orphaned).toBe(true);
    world.server.remove("statefulsets", "demo");
    expect((await world.observe()).orphaned).toBe(true);

    await using other = await startCluster();
    other.server.remove("raftclusters", "demo");
    expect((await other.observe()).orphaned).toBe(false);
    await other.host.deleteWorkload((await other.observe()).cluster, SIGNAL);
    expect((await other.observe()).orphaned).toBe(false);
  });

  it("stops an operator that has not seen it", async () => {
    await using world = await startCluster();
    world.server.remove("raftclusters", "demo");
    const { cluster } = await world.observe();
    orphan(world);

    const error = await errorOf(world.host.deleteWorkload(cluster, SIGNAL));

    expect(error.code).toBe("CONFLICT");
    expect(world.server.get("statefulsets", "demo")).not.toBeNull();
    expect(world.server.get("pods", "demo-0")).not.toBeNull();
  });

  it("gets no owner back from an operator that has not seen it", async () => {
    await using world = await startCluster();
    const { cluster } = await world.observe();
    askToOrphan(world);
    orphan(world);

    const error = await errorOf(
      world.host.ensure(cluster, { ...workload(1, "node:1"), observedSize: 1 }, SIGNAL),
    );

    expect(error.code).toBe("CONFLICT");
    expect(ownersOf(world)).toEqual([]);
  });

  it.each(OWNED.slice(0, -1))(
    "gets no owner back where it comes between the read and the write of %s %s",
    async (plural, name) => {
      await using world = await startCluster();
      const { cluster } = await world.observe();
      const apply = world.api.client.apply.bind(world.api.client);
      world.api.client.apply = (kind, manifest, signal) => {
        if (kind.plural === plural && manifest.metadata.name === name) {
          world.api.client.apply = apply;
          askToOrphan(world);
          orphan(world);
        }
        return apply(kind, manifest, signal);
      };

      const request = { ...workload(1, "node:1"), observedSize: 1 };
      const error = await errorOf(world.host.ensure(cluster, request, SIGNAL));

      expect(error.code).toBe("CONFLICT");
      expect(ownersOf(world)).toEqual([]);
    },
  );

  it("leaves what a resource made again adopts, with the same template", async () => {
    await using world = await startCluster();
    askToOrphan(world);
    orphan(world);
    await world.host.removeFinalizer((await world.observe()).cluster, SIGNAL);
    expect(world.server.get("raftclusters", "demo")).toBeNull();
    world.server.create("raftclusters", raftCluster("demo"));

    const { cluster, workload: found } = await world.observe();
    expect(found).toMatchObject({ size: 1, image: "node:1", upToDate: true });
    await world.host.ensure(cluster, { ...workload(1, "node:1"), observedSize: 1 }, SIGNAL);

    const statefulSet = world.server.get("statefulsets", "demo");
    expect(statefulSet?.metadata.ownerReferences).toMatchObject([{ uid: cluster.metadata.uid }]);
    expect((await world.observe()).pods[0]?.upToDate).toBe(true);
  });
});

describe("an object that still belongs to a deleted resource of this name", () => {
  it.each(OWNED)("is waited for: %s %s", async (plural, name) => {
    await using world = await startWorld();
    const { cluster } = await world.observe();
    world.server.create(plural, {
      metadata: {
        name,
        labels: { "raft.crabmq.io/cluster": "demo" },
        ownerReferences: [{ kind: "RaftCluster", uid: "uid-of-before" }],
      },
      spec: { replicas: 1 },
    });

    const request = {
      ...workload(1, "node:1"),
      observedSize: plural === "statefulsets" ? 1 : null,
    };
    const error = await errorOf(world.host.ensure(cluster, request, SIGNAL));

    expect(error).toBeInstanceOf(HostError);
    expect(error.detail).toEqual({ code: "UNAVAILABLE", retryAfterMs: 2000 });
    expect(error.message).toContain("garbage collector");
  });
});

describe("the Secrets that a resource made again finds", () => {
  const FILES = { certificate: "c", key: "k", trusted: "t", clientAuthorities: null };
  const NAMES = ["demo-admin-token", tlsSecretName("demo"), authoritySecretName("demo"), "demo-u"];

  async function startWithOrphans(): Promise<World> {
    const world = await startCluster();
    const { cluster } = await world.observe();
    const { certificates } = world.host;
    await certificates.write(cluster, FILES, SIGNAL);
    await certificates.writeCa(cluster, FILES, SIGNAL);
    await certificates.writeOwn(cluster, { name: "demo-u", files: FILES }, SIGNAL);
    askToOrphan(world);
    orphan(world);
    for (const name of NAMES) {
      world.server.change("secrets", name, { metadata: { ownerReferences: null } });
    }
    await useSecrets(world);
    expect(ownersOfSecrets(world), "the deleted resource adopts nothing").toEqual([]);
    await world.host.removeFinalizer((await world.observe()).cluster, SIGNAL);
    world.server.create("raftclusters", raftCluster("demo"));
    const storage = { retentionPolicy: { whenDeleted: "Delete" } };
    world.server.change("raftclusters", "demo", { spec: { storage } });
    return world;
  }

  async function useSecrets(world: World): Promise<void> {
    const { cluster } = await world.observe();
    const { certificates } = world.host;
    await certificates.read(cluster, SIGNAL);
    await certificates.readCa(cluster, SIGNAL);
    await certificates.readOwn(cluster, "demo-u", SIGNAL);
    if (cluster.metadata.deletionTimestamp === undefined) {
      await world.host.ensure(cluster, { ...workload(1, "node:1"), observedSize: 1 }, SIGNAL);
    }
  }

  function ownersOfSecrets({ server }: World): readonly unknown[] {
    return NAMES.flatMap((name) => server.get("secrets", name)?.metadata.ownerReferences ?? []);
  }

  it("get their owner again, and keep their data", async () => {
    await using world = await startWithOrphans();
    const data = () => NAMES.map((name) => world.server.get("secrets", name)?.["data"]);
    const before = data();

    await useSecrets(world);

    const { uid } = (await world.observe()).cluster.metadata;
    expect(ownersOfSecrets(world)).toMatchObject(NAMES.map(() => ({ uid })));
    expect(data()).toEqual(before);
  });

  it("are used and renewed without an owner where adding one is forbidden", async () => {
    await using world = await startWithOrphans();
    const { client } = world.api;
    let refusals = 0;
    const admit = (plural: string, written: unknown): void => {
      if (plural === "secrets" && listAt(written, "metadata", "ownerReferences").length > 0) {
        refusals += 1;
        const message = "cannot set an ownerRef on a resource you can't delete";
        throw new HostError(message, { code: "FORBIDDEN", what: plural });
      }
    };
    const [apply, mergePatch] = [client.apply.bind(client), client.mergePatch.bind(client)];
    client.apply = (kind, manifest, signal) => {
      admit(kind.plural, manifest);
      return apply(kind, manifest, signal);
    };
    client.mergePatch = (ref, patch, signal) => {
      admit(ref.kind.plural, patch);
      return mergePatch(ref, patch, signal);
    };

    await useSecrets(world);
    const { cluster } = await world.observe();
    await world.host.certificates.write(cluster, { ...FILES, key: "renewed" }, SIGNAL);
    await useSecrets(world);

    expect((await world.host.certificates.read(cluster, SIGNAL))?.key).toContain("renewed");
    expect([ownersOfSecrets(world), refusals]).toEqual([[], NAMES.length]);
  });
});
