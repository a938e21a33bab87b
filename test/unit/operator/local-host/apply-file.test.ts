import { describe, expect, it } from "vitest";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { LAST_APPLIED, mergeFile } from "../../../../src/operator/local-host/apply-file.ts";
import { LocalStore } from "../../../../src/operator/local-host/local-store.ts";
import type { JsonObject } from "../../../../src/operator/crd/schema.ts";
import { KEY, SIGNAL, makeFolder, makeManifest } from "./support.ts";

function file(spec: JsonObject, metadata: JsonObject = {}): JsonObject {
  return {
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: { name: KEY.name, ...metadata },
    spec,
  };
}

interface Applied {
  readonly store: LocalStore;
  readonly apply: (document: JsonObject) => Promise<RaftCluster>;
  /** What `local scale` does. */
  readonly scale: (replicas: number) => Promise<void>;
}

async function makeApplied(): Promise<Applied> {
  const store = new LocalStore({ folder: await makeFolder() });
  return {
    store,
    apply: (document) => store.apply((before) => mergeFile(before, document), 0, SIGNAL),
    scale: async (replicas) => {
      await store.change(({ resource, ...state }) => {
        if (resource === null) {
          throw new Error("nothing to scale");
        }
        return { ...state, resource: { ...resource, spec: { ...resource.spec, replicas } } };
      }, SIGNAL);
    },
  };
}

describe("a file that is applied again", () => {
  it("sets a field that was taken out of it back to its default", async () => {
    const { apply } = await makeApplied();
    const raft = { tickMs: 50, electionTicks: 20 };
    expect((await apply(file({ logLevel: "debug", raft }))).spec).toMatchObject({
      logLevel: "debug",
      raft,
    });

    const { spec } = await apply(file({ raft: { electionTicks: 20 } }));

    expect(spec.logLevel).toBe("info");
    expect(spec.raft).toEqual({ tickMs: 100, electionTicks: 20, heartbeatTicks: 1 });
  });

  it("leaves a size alone that it does not speak of, and sets one that it does", async () => {
    const { apply, scale } = await makeApplied();
    await apply(file({ logLevel: "warn" }));
    await scale(5);

    expect((await apply(file({ logLevel: "error" }))).spec.replicas).toBe(5);
    expect((await apply(file({ replicas: 3 }))).spec.replicas).toBe(3);
    await scale(5);
    expect((await apply(file({ replicas: 3 }))).spec.replicas).toBe(3);
    await scale(5);
    expect((await apply(file({}))).spec.replicas).toBe(3);
  });

  it("takes labels away that it had, and no others", async () => {
    const { apply, store } = await makeApplied();
    await apply(file({}, { labels: { mine: "1", old: "1" } }));
    await store.change(({ resource, ...state }) => {
      const labels = { ...resource?.metadata.labels, theirs: "1" };
      return resource === null
        ? { ...state, resource }
        : {
            ...state,
            resource: { ...resource, metadata: { ...resource.metadata, labels } },
          };
    }, SIGNAL);

    const { metadata } = await apply(file({}, { labels: { mine: "2" } }));

    expect(metadata.labels).toEqual({ mine: "2", theirs: "1" });
  });

  it("replaces all of a resource whose file nobody remembers: it was written by a version that did", async () => {
    const { apply, store } = await makeApplied();
    await store.apply(makeManifest({ logLevel: "debug", replicas: 5 }), 0, SIGNAL);

    const { spec, metadata } = await apply(file({}));

    expect(spec).toMatchObject({ logLevel: "info", replicas: 3 });
    expect(JSON.parse(metadata.annotations?.[LAST_APPLIED] ?? "")).toEqual(file({}));
  });
});

describe("volumes of members that leave", () => {
  it("are kept unless the file itself says otherwise", async () => {
    const { apply } = await makeApplied();
    const whenScaled = async (policy: JsonObject): Promise<string> =>
      (await apply(file({ storage: { retentionPolicy: policy } }))).spec.storage.retentionPolicy
        .whenScaled;

    expect(await whenScaled({})).toBe("Retain");
    expect(await whenScaled({ whenScaled: "Delete" })).toBe("Delete");
    expect(await whenScaled({ whenDeleted: "Delete" })).toBe("Retain");
  });
});
