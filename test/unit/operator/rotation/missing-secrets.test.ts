import { beforeEach, describe, expect, it } from "vitest";
import { CREDENTIALS, ROTATE } from "../../../../src/operator/crd/rotation.ts";
import { retainedOf } from "../../../../src/operator/crd/retention.ts";
import { DAY_MS } from "../../../../src/tls/expiry.ts";
import { RotationWorld } from "./rotation-world.ts";

let world: RotationWorld;
beforeEach(async () => {
  world = await RotationWorld.start();
  await world.round();
});

/** Each function deletes a Secret, and returns a function that puts it back. */
const DELETIONS = {
  "demo-admin-token": () => {
    world.hasToken = false;
    return () => (world.hasToken = true);
  },
  "demo-authority": () => {
    const { authority } = world.certificates;
    world.certificates.authority = null;
    return () => (world.certificates.authority = authority);
  },
  "demo-tls": () => {
    const { files } = world.certificates;
    world.certificates.files = null;
    return () => (world.certificates.files = files);
  },
  "demo-users": () => {
    const files = world.certificates.own.get("demo-users")!;
    world.certificates.own.delete("demo-users");
    return () => world.certificates.own.set("demo-users", files);
  },
} as const;
type Name = keyof typeof DELETIONS;
const ALL: readonly Name[] = ["demo-admin-token", "demo-tls", "demo-authority", "demo-users"];

function secrets(): readonly unknown[] {
  const { files, authority, own } = world.certificates;
  return [world.hasToken && world.tokens, files, authority, new Map(own)];
}

describe.each<readonly [readonly Name[]]>([
  [ALL],
  [["demo-admin-token"]],
  [["demo-admin-token", "demo-authority", "demo-users"]],
  [["demo-tls", "demo-authority"]],
  [["demo-tls", "demo-users"]],
])("without the Secrets %j", (names) => {
  it("nothing is replaced, even while they are put back one at a time", async () => {
    const [client, before] = [world.newClient(), secrets()];
    const waysBack = names.map((name) => DELETIONS[name]());

    for (const [at, putBack] of waysBack.entries()) {
      await world.round();
      await world.round();
      world.load();
      const missing = names.slice(at).filter((name) => name !== "demo-tls");
      expect(world.cluster.status?.missingSecrets).toEqual(missing);
      expect(world.refusals(client)).toEqual([]);
      putBack();
    }
    await world.round();

    expect([world.cluster.status?.missingSecrets, world.phase]).toEqual([undefined, undefined]);
    expect(secrets()).toEqual(before);
  });

  it("a rotation of everything that skips the wait replaces them", async () => {
    const old = world.newClient();
    names.forEach((name) => DELETIONS[name]());
    await world.round();

    expect(() => world.ask(null, "all")).toThrow("run rotate all --skip-client-wait");
    world.ask("skip-client-wait", "all");

    expect(await world.settle()).toBe("Complete");
    expect(world.cluster.status?.missingSecrets).toBeUndefined();
    expect(world.refusals(world.newClient())).toEqual([]);
    expect(world.refusals(old)).toHaveLength(9);
  });
});

describe("while Secrets are missing", () => {
  it("the members' certificate is renewed from its CA, and no user's is written", async () => {
    const client = world.newClient();
    const { certificate } = world.certificates.files!;
    world.certificates.own.delete("demo-user-app");
    DELETIONS["demo-admin-token"]();
    DELETIONS["demo-users"]();
    world.nowMs += 89.5 * DAY_MS;

    await world.round();
    world.load();

    expect(world.certificates.files?.certificate).not.toBe(certificate);
    expect(world.refusals(client)).toEqual([]);
    expect([...world.certificates.own.keys()]).toEqual([]);
  });

  it("copies from before a rotation stay reported, until another rotation revokes them", async () => {
    const leaked = world.newClient();
    const [{ files, authority }, { tokens }] = [world.certificates, world];
    const users = world.certificates.own.get("demo-users")!;
    world.ask("skip-client-wait", "all");
    await world.settle();
    ALL.forEach((name) => DELETIONS[name]());
    await world.round();

    Object.assign(world.certificates, { files, authority }).own.set("demo-users", users);
    Object.assign(world, { tokens, hasToken: true, oldCopies: CREDENTIALS });
    await world.settle();
    expect(world.cluster.status?.missingSecrets).toHaveLength(3);

    world.ask("skip-client-wait", "all");
    expect(await world.settle()).toBe("Complete");
    expect(world.refusals(world.newClient())).toEqual([]);
    expect(world.refusals(leaked)).toHaveLength(9);
  });

  it("a rotation waits for them instead of failing, and gives way to one that helps", async () => {
    world.ask(null, "admin-token");
    await world.settle();
    ALL.forEach((name) => DELETIONS[name]());
    world.pending = "";

    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.message).toContain("put demo-admin-token, demo-authority, demo-users back");
    world.ask("skip-client-wait", "all");

    expect(await world.settle()).toBe("Complete");
    expect(world.refusals(world.newClient())).toEqual([]);
  });
});

it("no CA is created if the Secrets are deleted just after the operator has read them", async () => {
  const sharedFiles = world.sharedFiles.bind(world);
  world.sharedFiles = () => {
    (["demo-tls", "demo-authority", "demo-users"] as const).forEach((name) => DELETIONS[name]());
    world.sharedFiles = sharedFiles;
    return sharedFiles();
  };

  await world.round();

  const { files, authority, own } = world.certificates;
  expect([files, authority, own.has("demo-users")]).toEqual([null, null, false]);
});

it("the members' certificate is issued again if only its Secret is deleted", async () => {
  const client = world.newClient();
  DELETIONS["demo-tls"]();

  await world.round();
  world.load();

  expect([world.cluster.status?.missingSecrets, world.phase]).toEqual([undefined, undefined]);
  expect(world.certificates.files).not.toBeNull();
  expect(world.refusals(client)).toEqual([]);
});

describe("a resource that is created again", () => {
  /** The copy has the saved annotation, if any, and needs two rounds to adopt its cluster. */
  async function recreate(saved?: string): Promise<void> {
    world.retained = retainedOf(world.cluster.status);
    world.annotate(saved === undefined ? {} : { [ROTATE]: saved });
    world.nowMs += DAY_MS;
    world.cluster = { ...world.cluster, status: { tls: {} } };
    await world.round();
    await world.round();
    expect(world.phase).toBeUndefined();
    world.cluster = { ...world.cluster, status: { clusterID: "c1", tls: {} } };
  }

  it.each([true, false])("continues its rotation (saved confirmation: %s)", async (isSaved) => {
    const old = world.newClient();
    world.ask(null, "all");
    await world.settle();
    const prepared = world.newClient();
    const confirmation = world.ask("continue");
    await recreate(isSaved ? confirmation : undefined);

    await world.round();
    world.nowMs += DAY_MS;
    expect(await world.settle()).toBe("WaitingForClients");
    expect(world.refusals(old)).toEqual([]);

    world.ask("continue");
    expect(await world.settle()).toBe("Complete");
    expect([world.refusals(prepared).length, world.refusals(old).length]).toEqual([0, 9]);
  });

  it("does not repeat a finished rotation", async () => {
    const saved = world.ask("skip-client-wait", "all");
    await world.settle();
    const [client, { id }] = [world.newClient(), world.cluster.status!.rotation!];
    await recreate(saved);

    await world.settle();

    expect(world.cluster.status?.rotation).toMatchObject({ id, phase: "Complete" });
    expect([world.refusals(client), world.cluster.metadata.annotations]).toEqual([[], {}]);
  });
});
