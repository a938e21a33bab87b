import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SPACES } from "../../../src/gen/methods.ts";
import { HostError } from "../../../src/operator/crd/host-error.ts";
import { type SharedNode, startSharedNode, UserWorld } from "./user-world.ts";

let node: SharedNode;
beforeAll(async () => {
  node = await startSharedNode();
});
afterAll(() => node[Symbol.asyncDispose]());

const REVOKED = { authentication: { generation: 2 } };

async function startWith(path: string, spec: object = {}): Promise<UserWorld> {
  const world = await UserWorld.start(node, { namespaceSelector: {} });
  world.createSecret(`${path.split("/")[0]}/given`, { password: "first" });
  const authentication = { type: "Password", passwordSecretName: "given" };
  expect(await world.create(path, { authentication, ...spec })).toBe("Ready");
  return world;
}

function decide(world: UserWorld, auth: object): void {
  world.server.change("raftclusters", "demo", { spec: { auth } });
}

const messageOf = (world: UserWorld, path: string): string | undefined =>
  world.status(path).conditions?.[0]?.message;
const watchesOf = async (world: UserWorld, path: string): Promise<number | undefined> =>
  (await world.stored(path)).declared?.limits.watches;

describe("the owner's rules", () => {
  it("cap and suspend a tenant without a RaftUser, and keep its password", async () => {
    const world = await startWith("team/lost");
    const secret = world.secret("team/lost");
    world.patch("raftusers", "team/lost", { metadata: { finalizers: [] } });
    world.remove("raftusers", "team/lost");
    const tenants = ["lost", "typo"].map((name) => ({ namespace: "team", name, suspend: true }));
    decide(world, { maxLimits: { watches: 5 }, tenants });

    expect(await world.applyRules()).toEqual({ failures: [], unknown: ["team/typo"] });

    expect(await watchesOf(world, "team/lost")).toBe(5);
    expect((await world.stored("team/typo")).exists).toBe(false);
    expect(await world.client(secret).put("a")).toContain("suspended");
    decide(world, { tenants: [] });
    await world.applyRules();
    expect(await world.client(secret).put("a")).toBe("OK");
  });

  it("agree with the RaftUser, which gets its limits back when a cap ends", async () => {
    const world = await startWith("team/calm", { limits: { watches: 9 } });
    decide(world, { maxLimits: { watches: 5 } });
    await world.applyRules();
    decide(world, { maxLimits: null });
    await world.reconcile("team/calm");
    expect(await watchesOf(world, "team/calm")).toBe(9);

    decide(world, { maxLimits: { watches: 5 } });
    await world.applyRules();
    const { lastIndex } = await node.process.status();
    await world.reconcile("team/calm");
    await world.applyRules();
    expect((await node.process.status()).lastIndex).toBe(lastIndex);
  });

  it("are reported if the members refuse them, and hold up no revocation", async () => {
    const world = await startWith("team/older", { authentication: { type: "Password" } });
    const old = world.secret("team/older");
    world.isOlder = true;
    const entry = { namespace: "team", name: "older", suspend: true, maxLimits: { watches: 5 } };
    decide(world, { tenants: [entry, { ...entry, name: "new" }] });
    const refusal = expect.stringContaining("Unknown") as string;
    expect((await world.applyRules())?.failures).toMatchObject([
      { kind: "suspend", refusal },
      { kind: "cap", refusal },
    ]);

    expect(await world.change("team/older", REVOKED)).toBe("Refused");

    expect(await world.client(old).put("a")).not.toBe("OK");
    expect(await watchesOf(world, "team/older")).toBe(5);
    expect(await world.create("team/new")).toBe("Refused");
    expect(world.get("secrets", "team/new")).toBeNull();
  });
});

describe("a RaftUser that cannot be put in force", () => {
  it("is capped and revoked without its password Secret", async () => {
    const world = await startWith("team/bare");
    world.remove("secrets", "team/given");
    decide(world, { maxLimits: { storage: "64Ki" } });
    expect(await world.reconcile("team/bare")).toBe("NoPassword");
    expect(world.status("team/bare").limits).toEqual({ storage: "64Ki" });
    expect(await world.client("team/bare").put("a")).toBe("OK");

    expect(await world.change("team/bare", REVOKED)).toBe("NoPassword");
    expect(await world.client("team/bare").put("a")).not.toBe("OK");

    world.createSecret("team/given", { password: "second" });
    expect(await world.reconcile("team/bare")).toBe("Ready");
    expect(await world.client("team/bare").put("a")).toBe("OK");
  });

  it("loses ranges, and gains none", async () => {
    const ranges = (...all: string[]) => all.map((prefix) => ({ prefix, permission: "ReadWrite" }));
    const world = await startWith("default/narrow", { access: "Ranges", ranges: ranges("a") });
    world.remove("secrets", "default/given");

    await world.change("default/narrow", { ranges: ranges("ab", "c") });

    for (const key of ["a", "ab", "c"]) {
      expect((await world.client("default/narrow").put(key)) === "OK").toBe(key === "ab");
    }
  });

  it("is revoked while the cluster refuses its spec", async () => {
    const world = await startWith("default/invalid", { access: "Root" });
    expect(await world.change("default/invalid", { access: "Tenant", ...REVOKED })).toBe("Refused");
    expect(await world.client("default/invalid").put("a")).not.toBe("OK");
  });

  it("is revoked and deleted while its Secrets cannot be read", async () => {
    const world = await startWith("team/blind");
    world.host.observe = () =>
      Promise.reject(new HostError("forbidden", { code: "FORBIDDEN", what: "secrets" }));

    expect(await world.change("team/blind", REVOKED)).toBe("Refused");
    expect(await world.client("team/blind").put("a")).not.toBe("OK");
    expect(await world.delete("team/blind")).toBe("gone");
  });
});

it("names each reason for which a tenant is closed, and keeps a mirror's target ready", async () => {
  const world = await startWith("team/target");
  await world.create("default/owner", { access: "Root" });
  const close = { space: "tenants/team/target/", state: "target" };
  await world.client("default/owner").call(SPACES.Close, close);
  expect(await world.reconcile("team/target")).toBe("Ready");

  decide(world, { tenants: [{ namespace: "team", name: "target", suspend: true }] });

  expect(await world.reconcile("team/target")).toBe("Suspended");
  expect(messageOf(world, "team/target")).toMatch(/kubectl raft promote.*remove suspend/);
});
