import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SPACES } from "../../../src/gen/methods.ts";
import { DAY_MS, encode, type SharedNode, startSharedNode, UserWorld } from "./user-world.ts";

const CHOSEN = { authentication: { type: "Password", passwordSecretName: "given" } };
const REVOKED = { authentication: { generation: 2 } };

let node: SharedNode;
let attempt = 0;
let count = 0;
beforeAll(async () => {
  node = await startSharedNode();
});
afterAll(() => node[Symbol.asyncDispose]());

/** Both sites use one node. What the primary changes while it is open counts as copied. */
async function startSites({ isShared = true, isOlder = false } = {}) {
  const [primary, standby] = [await UserWorld.start(node), await UserWorld.start(node)];
  await primary.create("default/owner", { access: "Root" });
  standby.nowMs += DAY_MS;
  standby.isOlder = isOlder;
  if (isShared) {
    const tls = { client: { otherSiteSecretName: "primary" } };
    standby.server.change("raftclusters", "demo", { spec: { tls } });
  }
  for (const site of [primary, standby]) {
    site.createSecret("default/given", { password: "first" });
  }
  const path = `default/user-${count++}`;
  const root = primary.client("default/owner");
  const whileClosed = async (look: () => Promise<string>): Promise<void> => {
    await root.call(SPACES.Close, { state: "target", copiesUsers: true, attempt: attempt++ });
    const reason = await look();
    await root.call(SPACES.Open, { attempt: attempt++ });
    expect(reason).toBe("ClusterClosed");
  };
  const works = async (password: string): Promise<boolean> => {
    const trusted = primary.secret("default/owner")["ca.crt"] ?? "";
    return (
      (await primary.client({ "ca.crt": trusted, username: path, password }).put("a")) === "OK"
    );
  };
  return { primary, standby, path, whileClosed, works };
}

function choose(site: UserWorld, password: string): void {
  site.patch("secrets", "default/given", { data: encode({ password }) });
}

describe.each([{ isShared: true }, { isShared: false }, { isOlder: true }])(
  "a promotion with %j",
  (options) => {
    async function following(): ReturnType<typeof startSites> {
      const sites = await startSites(options);
      await sites.primary.create(sites.path, CHOSEN);
      await sites.whileClosed(() => sites.standby.create(sites.path, CHOSEN));
      return sites;
    }

    it.each([true, false])("brings no revoked password back (seen before: %s)", async (isSeen) => {
      const { primary, standby, path, whileClosed, works } = await following();
      choose(primary, "second");
      await primary.change(path, REVOKED);
      standby.patch("raftusers", path, { spec: REVOKED });
      if (isSeen) {
        await whileClosed(() => standby.reconcile(path));
      }

      expect(await standby.reconcile(path)).toBe("PasswordOutdated");
      expect([await works("first"), await works("second")]).toEqual([false, true]);

      await standby.change(path, { authentication: { generation: 3 } });
      expect([await works("first"), await works("second")]).toEqual([false, false]);
      choose(standby, "third");
      expect(await standby.reconcile(path)).toBe("Ready");
      expect(await works("third")).toBe(true);
    });

    it("does not bring back the password of a deleted user", async () => {
      const { primary, standby, path, works } = await following();
      await primary.delete(path);
      expect(await standby.reconcile(path)).toBe("PasswordOutdated");
      expect(await works("first")).toBe(false);
    });

    it("carries out a revocation that only the standby has", async () => {
      const { standby, path, whileClosed, works } = await following();
      choose(standby, "second");
      await whileClosed(() => standby.change(path, REVOKED));
      expect(await standby.reconcile(path)).toBe("Ready");
      expect([await works("first"), await works("second")]).toEqual([false, true]);
    });
  },
);

describe("a standby", () => {
  const ranges = (prefix: string, permission = "ReadWrite") => ({
    access: "Ranges",
    ranges: [{ prefix, permission }],
  });

  it("holds a password that was revoked before it got the RaftUser", async () => {
    const { primary, standby, path, whileClosed } = await startSites();
    choose(primary, "second");
    await primary.create(path, CHOSEN);
    await whileClosed(() => standby.create(path, CHOSEN));
    expect(await standby.reconcile(path)).toBe("PasswordOutdated");
    choose(standby, "second");
    expect(await standby.reconcile(path)).toBe("Ready");
  });

  it.each([
    ["is root", { access: "Root" }, {}],
    ["is root with the same password", { access: "Root", ...CHOSEN }, CHOSEN],
    ["has more keys", ranges("a"), ranges("ab")],
    ["may also write", ranges("a"), ranges("a", "Read")],
    ["does not exist yet", null, {}],
  ])("issues nothing if the primary's user %s", async (_name, there, here) => {
    const { primary, standby, path, whileClosed } = await startSites();
    if (there !== null) {
      await primary.create(path, there);
    }
    await whileClosed(() => standby.create(path, here));
    expect(standby.get("secrets", path)).toBeNull();
  });

  it("empties a Secret while the primary's user has outgrown it", async () => {
    const { primary, standby, path, whileClosed } = await startSites();
    await primary.create(path, ranges("abc"));
    await whileClosed(() => standby.create(path, ranges("ab")));
    expect(await standby.client(path).put("abc")).toBe("OK");

    await primary.change(path, ranges("a"));
    await whileClosed(() => standby.reconcile(path));
    expect(standby.secret(path)).toMatchObject({ "tls.crt": "", "tls.key": "" });

    await whileClosed(() => standby.change(path, ranges("a")));
    expect(await standby.client(path).put("a")).toBe("OK");
  });
});
