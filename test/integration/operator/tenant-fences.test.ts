import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SPACES } from "../../../src/gen/methods.ts";
import { closureOf, storedClosure } from "../../../src/model/closure.ts";
import { type SharedNode, startNodeWith, startSharedNode, UserWorld } from "./user-world.ts";

const PASSWORD = { authentication: { type: "Password" } };
const FENCE = { name: "move", mark: 7, fence: 3, target: { clusterId: 2 ** 52, space: "there/" } };
const CLOSED = "etcdserver: rpc not supported for learner";

let old: SharedNode;
let restored: SharedNode;
let count = 0;
beforeAll(async () => {
  old = await startSharedNode();
  restored = await startNodeWith(old.secrets, "restored");
});
afterAll(() => Promise.all([old, restored].map((node) => node[Symbol.asyncDispose]())));

/** A tenant that has moved away, as its operator has seen. */
async function startMoved({ isInBackup = true, isReleased = false } = {}) {
  const path = `default/user-${count++}`;
  const space = `tenants/${path}/`;
  if (isInBackup) {
    await (await UserWorld.start(restored)).create(path, PASSWORD);
  }
  const world = await UserWorld.start(old);
  world.isReleased = isReleased;
  await world.create(path, PASSWORD);
  const root = () => world.client({ ...world.secret(path), token: world.adminToken });
  const gate = () => root().call(SPACES.Describe, { tenant: path });
  const close = async (reason: "fenced" | "copying"): Promise<void> => {
    const fence = reason === "fenced" ? FENCE : null;
    const stored = storedClosure({ reasons: [reason], fence, identity: null, plan: "" });
    await root().call(SPACES.Close, { space, attempt: (await gate()).attempt, ...stored });
  };
  const reopen = async (): Promise<void> => {
    await root().call(SPACES.Open, { space, attempt: (await gate()).attempt });
  };
  await close("fenced");
  expect(await world.reconcile(path)).toBe("Ready");
  const restore = () => world.replaceNode(restored);
  return { world, path, gate, close, reopen, restore, put: () => world.client(path).put("a") };
}

describe("a tenant that has moved away", () => {
  it.each([true, false])(
    "is fenced before it can log in (in the backup: %s)",
    async (isInBackup) => {
      const { world, path, gate, restore, put } = await startMoved({ isInBackup });
      await restore();
      const results: string[] = [];
      world.aroundPut = async () => void results.push(await put());

      expect(await world.reconcile(path)).toBe("Ready");

      expect(results).not.toContain("OK");
      expect(results.at(-1)).toBe(CLOSED);
      expect(closureOf({ state: "fenced", plan: (await gate()).plan }).fence).toEqual(FENCE);
      expect(world.events.map(({ reason }) => reason)).toContain("FenceRestored");
    },
  );

  it("is fenced before it counts as handled, although its Secret cannot be written", async () => {
    const { world, path, gate, restore } = await startMoved();
    world.remove("secrets", path);
    world.createSecret(path, { "ca.crt": old.secrets["demo-tls"]?.["ca.crt"] ?? "" });
    await restore();

    expect(await world.reconcile(path)).toBe("SecretTaken");
    expect((await gate()).state).toBe("fenced");
  });

  it("stays open once its fence was lifted, before or after the restore", async () => {
    const before = await startMoved();
    await before.reopen();
    await before.world.reconcile(before.path);
    await before.restore();
    const after = await startMoved();
    await after.restore();
    await after.world.reconcile(after.path);
    await after.reopen();

    for (const { world, path, put } of [before, after]) {
      expect(await world.reconcile(path)).toBe("Ready");
      expect(world.status(path).fence).toBeUndefined();
      expect(await put()).toBe("OK");
    }
  });

  it("stays closed if the cluster is lost while the tenant is being moved back", async () => {
    const { world, path, close, restore, put } = await startMoved();
    await close("copying");
    await world.reconcile(path);
    await restore();
    await world.reconcile(path);

    expect(await put()).toBe(CLOSED);
  });

  it.each([
    { isCurrent: true, result: "OK" },
    { isCurrent: false, result: CLOSED },
  ])("trusts only the current fences of an old member: %j", async ({ isCurrent, result }) => {
    const { world, path, reopen, put } = await startMoved();
    await reopen();
    world.patchStatus(path, { fence: { clusterID: "earlier" } });
    const ids = { replacedClusterID: "earlier", clusterID: "test" };
    const access = { state: "Carried", isCurrent };
    world.server.change(
      "raftclusters",
      "demo",
      { status: { restore: { ...ids, phase: "Complete", access } } },
      "status",
    );
    await world.reconcile(path);

    expect(await put()).toBe(result);
  });

  it("is fenced again if its cluster keeps its id, but has older data", async () => {
    const { world, path, restore, put } = await startMoved();
    world.patchStatus(path, { fence: { clusterID: "restored" } });
    await restore();
    await world.reconcile(path);

    expect(await put()).toBe(CLOSED);
  });

  it("is locked if the restored members cannot fence it", async () => {
    const { world, path, restore, put } = await startMoved({ isReleased: true });
    await restore();

    expect(await world.reconcile(path)).toBe("Refused");
    expect(await put()).toContain("authentication failed");

    world.isReleased = false;
    expect(await world.reconcile(path)).toBe("Ready");
    expect(await put()).toBe(CLOSED);
  });
});
