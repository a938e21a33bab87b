import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { etcdClusterId } from "../../../src/api/response-header.ts";
import { SPACES } from "../../../src/gen/methods.ts";
import { NEVER_CLOSED } from "../../../src/model/keyspaces.ts";
import { planWithoutMirror } from "../../../src/model/users-copy.ts";
import { encode, type SharedNode, startSharedNode, UserWorld } from "./user-world.ts";

const CHOSEN = { authentication: { type: "Password", passwordSecretName: "given" } };
const REVOKED = { authentication: { generation: 2 } };

let node: SharedNode;
let count = 0;
beforeAll(async () => {
  node = await startSharedNode();
});
afterAll(() => node[Symbol.asyncDispose]());

/** The parts of a mirror's plan that say where the users of a cluster are from. */
function planInto(clusterId: string): string {
  const target = { clusterId: etcdClusterId(clusterId), space: "" };
  count += 1;
  return JSON.stringify({ mark: count, control: "gate", source: { space: "" }, target });
}

function choose(site: UserWorld, password: string): void {
  site.patch("secrets", "default/given", { data: encode({ password }) });
}

/**
 * Both sites use one node, so what the primary changes before `promote` counts as copied. The
 * standby's operator never sees the cluster closed. `earlier` is the plan that the cluster has had.
 */
async function startSites(earlier = "") {
  const [primary, standby] = [await UserWorld.start(node), await UserWorld.start(node)];
  await primary.create("default/owner", { access: "Root" });
  const root = primary.client("default/owner");
  const promote = async (plan = planInto("test")): Promise<void> => {
    const { attempt } = await root.call(SPACES.Describe, {});
    await root.call(SPACES.Close, { state: "target", copiesUsers: true, attempt, plan });
    await root.call(SPACES.Open, { attempt: attempt + 1, plan });
  };
  await promote(earlier);
  const path = `default/user-${count++}`;
  for (const site of [standby, primary]) {
    site.createSecret("default/given", { password: "first" });
    expect(await site.create(path, CHOSEN)).toBe("Ready");
  }
  const trusted = primary.secret("default/owner")["ca.crt"] ?? "";
  const working = async (): Promise<readonly string[]> => {
    const passwords = ["first", "second"];
    const results = await Promise.all(
      passwords.map((password) =>
        primary.client({ "ca.crt": trusted, username: path, password }).put("a"),
      ),
    );
    return passwords.filter((_, at) => results[at] === "OK");
  };
  const revokeAtPrimary = async (): Promise<void> => {
    choose(primary, "second");
    expect(await primary.change(path, REVOKED)).toBe("Ready");
  };
  return { primary, standby, path, promote, working, revokeAtPrimary };
}

describe("a promotion that the standby's operator has not seen", () => {
  const givenUp = (): string => planWithoutMirror("", { ...NEVER_CLOSED, plan: planInto("test") });

  it.each([
    { name: "the first promotion", earlier: "", plan: planInto("test") },
    { name: "a failback", earlier: planInto("test"), plan: planInto("test") },
    { name: "a copy that was reopened", earlier: "", plan: givenUp() },
    { name: "a promotion and a quorum recovery", earlier: "", plan: planInto("lost") },
  ])("revives no revoked password after $name", async ({ earlier, plan }) => {
    const { standby, path, promote, working, revokeAtPrimary } = await startSites(earlier);
    await revokeAtPrimary();
    await promote(plan);

    expect(await standby.reconcile(path)).toBe("PasswordOutdated");
    expect(await working()).toEqual(["second"]);
    choose(standby, "second");
    expect(await standby.reconcile(path)).toBe("Ready");
  });

  it("does not revive the password of a deleted tenant", async () => {
    const { primary, standby, path, promote, working } = await startSites();
    await primary.delete(path);
    await promote();

    expect(await standby.reconcile(path)).toBe("PasswordOutdated");
    expect(await working()).toEqual([]);
  });

  it("refuses a user that the operator had decided to send before the mirror began", async () => {
    const { standby, path, promote, working, revokeAtPrimary } = await startSites();
    standby.restartOperator();
    standby.aroundPut = async () => {
      standby.aroundPut = () => undefined;
      await revokeAtPrimary();
      await promote();
    };

    expect(await standby.reconcile(path)).toBe("ClusterUnavailable");
    expect(await standby.reconcile(path)).toBe("PasswordOutdated");
    expect(await working()).toEqual(["second"]);
  });

  it("is known from the condition Closed if the members are of 0.7.0", async () => {
    const { standby, path, promote, working, revokeAtPrimary } = await startSites(planInto("test"));
    standby.isReleased = true;
    expect(await standby.reconcile(path)).toBe("Ready");
    await revokeAtPrimary();
    await promote();
    const closed = { type: "Closed", status: "False", reason: "TargetOpened", message: "" };
    const conditions = [{ ...closed, lastTransitionTime: "2026-01-01T00:00:00Z" }];
    standby.server.change("raftclusters", "demo", { status: { conditions } }, "status");

    expect(await standby.reconcile(path)).toBe("PasswordOutdated");
    expect(await working()).toEqual(["second"]);
  });
});

describe("the password in the Secret is the newer one", () => {
  it("if an earlier release has settled it, until the next mirror", async () => {
    const { standby, path, promote, working } = await startSites(planInto("test"));
    standby.patchStatus(path, { copiedPassword: { copyID: null } });
    expect(standby.status(path).copiedPassword).toEqual({ state: "Settled" });
    choose(standby, "second");
    expect(await standby.change(path, REVOKED)).toBe("Ready");
    expect(await working()).toEqual(["second"]);

    await promote();
    choose(standby, "first");
    expect(await standby.reconcile(path)).toBe("PasswordOutdated");
  });

  it("after a restore from the backup of a promoted standby", async () => {
    const { primary, standby, path, promote, working } = await startSites();
    // Without its Secret, a revocation locks the user as a restore does.
    primary.remove("secrets", "default/given");
    await primary.change(path, REVOKED);
    await promote(planInto("another"));
    choose(standby, "second");

    expect(await standby.reconcile(path)).toBe("Ready");
    expect(await working()).toEqual(["second"]);
  });

  it("if a user of a promoted standby gets a chosen password later", async () => {
    const { standby, promote } = await startSites();
    const path = `default/user-${count++}`;
    await standby.create(path, { authentication: { type: "Password" } });
    await promote();
    await standby.reconcile(path);

    expect(await standby.change(path, CHOSEN)).toBe("Ready");
  });
});

it("never opens a suspended tenant that the standby only creates after the promotion", async () => {
  const { standby } = await startSites();
  const tenants = [{ namespace: "default", name: "late", suspend: true }];
  standby.server.change("raftclusters", "demo", { spec: { auth: { tenants } } });
  const trusted = node.secrets["demo-tls"]?.["ca.crt"] ?? "";
  const client = standby.client({ "ca.crt": trusted, username: "default/late", password: "first" });
  const results: string[] = [];
  standby.aroundPut = async () => void results.push(await client.put("a"));

  expect(await standby.create("default/late", CHOSEN)).toBe("Suspended");

  expect(results).not.toContain("OK");
  expect(results.at(-1)).toContain("has suspended this tenant");
});
