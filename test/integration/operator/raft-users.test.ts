import { X509Certificate } from "node:crypto";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createCopy } from "../../support/copied-resource.ts";
import { AUTH, KV, LEASE } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { pageText } from "../../support/fetch-page.ts";
import { issueLeaf } from "../../../src/operator/cluster-certificates/issue.ts";
import { eventually } from "../../support/eventually.ts";
import { closeAsStandby, openStandby } from "../../support/whole-gate.ts";
import { DAY_MS, encode, type SharedNode, startSharedNode, UserWorld } from "./user-world.ts";

const PASSWORD = { authentication: { type: "Password" } };
const BOTH_KINDS = [
  ["certificate", {}],
  ["password", PASSWORD],
] as const;

let node: SharedNode;
beforeAll(async () => {
  node = await startSharedNode();
});
afterAll(() => node[Symbol.asyncDispose]());

describe("a managed user without a RaftUser", () => {
  it("is named by a condition, and can still log in", async () => {
    await using own = await startSharedNode();
    const world = await UserWorld.start(own);
    await world.create("default/kept");
    await world.create("default/lost");
    expect(await world.usersDeclared(["kept", "lost"])).toBeNull();
    expect(await world.usersDeclared(null)).toBeNull();
    // An idle cluster is not asked again, but one that has applied an entry is.
    expect(await world.usersDeclared(["kept", "lost"])).toBeNull();
    expect(world.userListings).toBe(1);
    await world.create("default/later");
    expect(await world.usersDeclared(["kept", "lost"])).toMatchObject({ status: "False" });
    await world.delete("default/later");

    const named = {
      status: "False",
      reason: "UsersWithoutRaftUser",
      message: expect.stringContaining("no RaftUser: default/lost. Apply") as string,
    };
    expect(await world.usersDeclared(["kept"])).toEqual(named);
    expect(await world.client("default/lost").put("a")).toBe("OK");
    // After a restore beside the original, the RaftUser belongs to another cluster.
    world.patch("raftusers", "default/lost", { spec: { clusterName: "original" } });
    expect(await world.usersDeclared(["kept", "lost"])).toEqual(named);
  });
});

describe("a RaftUser", () => {
  it("shows the label that it has in the members' metrics", async () => {
    await using own = await startSharedNode();
    const world = await UserWorld.start(own);
    await world.create("default/app");
    expect(world.status("default/app").metricsID).toBe("default/app");

    const userLabels = { metricsKey: "1".repeat(32) };
    const request = raft.v1.StatusRequest.encode({ userLabels }).finish();
    await own.process.admin("Status", request, () => true);
    await world.reconcile("default/app");

    const { metricsID } = world.status("default/app");
    expect(metricsID).toMatch(/^[\da-f]{12}$/);
    const page = await pageText(`http://${own.process.addresses.http}/metrics`);
    expect(page).toContain(`raft_user_watches{user="${metricsID}"}`);
  });

  it("waits without a warning while a mirror copies the users of its cluster", async () => {
    await using own = await startSharedNode();
    const world = await UserWorld.start(own);
    await world.create("default/owner", { access: "Root" });
    await closeAsStandby(world.client("default/owner"));

    expect(await world.create("default/early")).toBe("ClusterClosed");
    expect(await world.usersDeclared([])).toBeNull();
    await openStandby(world.client("default/owner"));
    expect(await world.reconcile("default/early")).toBe("Ready");
    expect(world.events.filter(({ type }) => type === "Warning")).toEqual([]);
  });

  it("has its Secret at a standby, and the promotion does not change it", async () => {
    await using own = await startSharedNode();
    const primary = await UserWorld.start(own, { namespaceSelector: {} });
    await primary.create("default/owner", { access: "Root" });
    for (const path of ["default/app", "team/guest"]) {
      expect(await primary.create(path)).toBe("Ready");
    }
    await primary.create("default/login", PASSWORD);
    await closeAsStandby(primary.client("default/owner"));

    // A second API server stands for the standby's site, and the node's users for the copied ones.
    const standby = await UserWorld.start(own, { namespaceSelector: {} });
    standby.nowMs += 5000;
    const specs = {
      "default/app": {},
      "team/guest": {},
      "default/login": PASSWORD,
      "default/new": {},
    };
    for (const [path, spec] of Object.entries(specs)) {
      expect(await standby.create(path, spec)).toBe("ClusterClosed");
    }
    const secrets = Object.keys(specs).map((path) => standby.secret(path));
    expect(await standby.create("team/stranger")).toBe("ClusterClosed");
    expect(standby.get("secrets", "team/stranger")).toBeNull();

    await openStandby(primary.client("default/owner"));
    for (const path of ["default/app", "team/guest"]) {
      expect(await standby.client(path).put("before the operator acts")).toBe("OK");
    }
    for (const path of Object.keys(specs)) {
      expect(await standby.reconcile(path)).toBe("Ready");
      expect(await standby.client(path).put("a")).toBe("OK");
    }
    expect(Object.keys(specs).map((path) => standby.secret(path))).toEqual(secrets);
  });

  it("is a tenant with a Secret in the layout that its platform expects", async () => {
    const world = await UserWorld.start(node);
    const secret = { name: "vc1-etcd", copies: { "etcd-client.crt": "tls.crt" } };

    expect(await world.create("default/vc1", { secret })).toBe("Ready");
    expect(await world.create("default/vc2")).toBe("Ready");

    const texts = world.secret("default/vc1-etcd");
    expect(texts).toEqual({
      endpoint: "https://demo-client.default.svc:2379",
      "ca.crt": node.secrets["demo-tls"]?.["ca.crt"],
      "tls.crt": expect.stringContaining("BEGIN CERTIFICATE") as string,
      "tls.key": expect.stringContaining("PRIVATE KEY") as string,
      "etcd-client.crt": texts["tls.crt"],
    });
    expect(world.status("default/vc1")).toMatchObject({
      userName: "default/vc1",
      keyPrefix: "tenants/default/vc1/",
      secretName: "vc1-etcd",
    });
    expect(await world.client(texts).put("/registry/a")).toBe("OK");
    expect(await world.client(texts).keys()).toEqual(["/registry/a"]);
    expect(await world.client("default/vc2").keys()).toEqual([]);
  });

  it.each(BOTH_KINDS)("with a %s writes nothing while nothing changes", async (kind, spec) => {
    const world = await UserWorld.start(node);
    await world.create(`default/idle-${kind}`, spec);
    // The node counts the bytes of a new tenant in the background.
    await eventually(async () => {
      await world.reconcile(`default/idle-${kind}`);
      expect(world.status(`default/idle-${kind}`).storedBytes).toBe(0);
    });
    const written = async () => [
      world.server.objects.version,
      (await node.process.status()).lastIndex,
    ];
    const before = await written();

    world.restartOperator();
    await world.reconcile(`default/idle-${kind}`);

    expect(await written()).toEqual(before);
  });

  it("gets a new certificate after 60 days, while the old one goes on", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/renewed");
    const first = world.secret("default/renewed");

    world.nowMs += 59 * DAY_MS;
    await world.reconcile("default/renewed");
    expect(world.secret("default/renewed")).toEqual(first);
    world.nowMs += 2 * DAY_MS;
    await world.reconcile("default/renewed");

    const expiresMs = Date.parse(world.status("default/renewed").certificateExpiresAt ?? "");
    expect(Math.round((expiresMs - world.nowMs) / DAY_MS)).toBe(90);
    expect(await world.client("default/renewed").put("a")).toBe("OK");
    expect(await world.client(first).put("a")).toBe("OK");
  });

  it("still accepts its certificate when a Secret is pruned, and loses it to revocation", async () => {
    const world = await UserWorld.start(node);
    const path = "default/pruned";
    await world.create(path);
    const first = world.secret(path);

    world.remove("secrets", path);
    world.restartOperator();
    expect(await world.reconcile(path)).toBe("Ready");
    const earlier = [world.client(first), world.client(path)];
    for (const client of earlier) {
      expect(await client.put("a")).toBe("OK");
    }

    expect(await world.change(path, { authentication: { generation: 2 } })).toBe("Ready");
    for (const client of [...earlier, world.client(first)]) {
      expect(await client.put("a")).not.toBe("OK");
    }
    expect(await world.client(path).keys()).toEqual(["a"]);
    expect(world.events.map(({ reason }) => reason)).toEqual(
      expect.arrayContaining(["SecretRestored", "CredentialsRevoked"]),
    );
  });

  it.each(["deleted", "emptied"])(
    "loses its generated password and its logins as soon as its Secret is %s",
    async (how) => {
      const world = await UserWorld.start(node);
      // The node's clock would end a day of grace.
      world.nowMs = Date.now();
      const path = `default/${how}-password`;
      await world.create(path, PASSWORD);
      const first = world.secret(path);
      const loggedIn = world.client(first);
      expect(await loggedIn.put("a")).toBe("OK");

      if (how === "deleted") {
        world.remove("secrets", path);
      } else {
        world.patch("secrets", path, { data: encode({ password: "" }) });
      }
      expect(await world.reconcile(path)).toBe("Ready");
      expect(await world.reconcile(path)).toBe("Ready");

      expect(await loggedIn.put("a")).not.toBe("OK");
      expect(await world.client(first).put("a")).not.toBe("OK");
      expect(await world.client(path).keys()).toEqual(["a"]);
      expect(world.events.filter(({ reason }) => reason === "PasswordLost")).toHaveLength(1);
    },
  );

  it.each(BOTH_KINDS)("keeps its %s if its Secret goes with the cluster's", async (kind, spec) => {
    const world = await UserWorld.start(node);
    const path = `default/${kind}-with-token`;
    await world.create(path, spec);
    const client = world.client(path);

    world.remove("secrets", "default/demo-admin-token");
    world.remove("secrets", path);

    expect(await world.reconcile(path)).toBe("ClusterUnavailable");
    expect(world.server.get("secrets", `${kind}-with-token`)).toBeNull();
    expect(world.events.map(({ reason }) => reason)).not.toContain("PasswordLost");
    expect(await client.put("a")).toBe("OK");
  });

  it("keeps its generated password if it is restored with its status before its Secret", async () => {
    const world = await UserWorld.start(node);
    const path = "default/early-copy";
    await world.create(path, PASSWORD);
    const [first, status] = [world.secret(path), world.status(path)];
    world.remove("secrets", path);
    const { metadata } = createCopy(world.server, { plural: "raftusers", name: "early-copy" });
    world.server.change("raftusers", "early-copy", { status }, "status");
    world.nowMs = Date.parse(metadata.creationTimestamp);

    expect(await world.reconcile(path)).toBe("Waiting");
    expect(await world.reconcile(path)).toBe("Waiting");
    expect(await world.client(first).put("a")).toBe("OK");
  });

  it("revokes nothing when a standby loses the Secret with a generated password", async () => {
    await using own = await startSharedNode();
    const world = await UserWorld.start(own);
    await world.create("default/owner", { access: "Root" });
    await world.create("default/login", PASSWORD);
    const { credentials } = world.status("default/login");
    await closeAsStandby(world.client("default/owner"));
    world.restartOperator();

    world.remove("secrets", "default/login");
    expect(await world.reconcile("default/login")).toBe("ClusterClosed");

    expect(world.status("default/login").credentials).toEqual(credentials);
    expect(world.secret("default/login")["password"]).toMatch(/^\w{48}$/);
  });

  it("repairs a Secret with a damaged key, or with another user's certificate", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/damaged");
    await world.create("default/other");
    await world.client("default/damaged").put("own");

    for (const texts of [{ "tls.key": "x" }, world.secret("default/other")]) {
      world.patch("secrets", "default/damaged", { data: encode(texts) });
      await world.reconcile("default/damaged");

      expect(await world.client("default/damaged").keys()).toEqual(["own"]);
    }
  });

  it.each(BOTH_KINDS)(
    "keeps its %s when its namespace is restored without status and owners",
    async (kind, spec) => {
      const world = await UserWorld.start(node);
      const path = `default/restored-${kind}`;
      await world.create(path, spec);
      const first = world.secret(path);
      world.patch("raftusers", path, { metadata: { finalizers: [] } });
      world.remove("raftusers", path);
      world.patch("secrets", path, { metadata: { ownerReferences: [] } });

      expect(await world.create(path, spec)).toBe("Ready");

      expect(world.secret(path)).toEqual(first);
      expect(await world.client(first).put("a")).toBe("OK");
      expect(world.get("secrets", path)?.metadata).toMatchObject({
        ownerReferences: [{ uid: world.get("raftusers", path)?.metadata.uid }],
      });
    },
  );

  it("waits as a copy for its Secret, instead of revoking the credentials in it", async () => {
    const world = await UserWorld.start(node);
    const path = "default/copied";
    await world.create(path);
    const [first, secret] = [world.secret(path), world.get("secrets", path)];
    world.remove("secrets", path);
    const { metadata } = createCopy(world.server, { plural: "raftusers", name: "copied" });
    const { nowMs } = world;
    world.nowMs = Date.parse(metadata.creationTimestamp);

    expect(await world.reconcile(path)).toBe("Waiting");
    world.nowMs = nowMs;
    const annotations = secret?.metadata.annotations ?? {};
    world.server.create("secrets", {
      metadata: { name: "copied", annotations },
      data: secret?.["data"],
    });

    expect(await world.reconcile(path)).toBe("Ready");
    expect(await world.client(first).put("a")).toBe("OK");
  });

  it("replaces a user of another kind only while a restore in place opens the cluster", async () => {
    const world = await UserWorld.start(node);
    const path = "default/demoted";
    await world.create(path, { access: "Root" });
    expect(await world.change(path, { access: "Tenant" })).toBe("Refused");

    const restore = { id: "a", phase: "Opening", clusterID: "test" };
    world.server.change("raftclusters", "demo", { status: { restore } }, "status");

    expect(await world.reconcile(path)).toBe("Ready");
  });

  it("stays ready and is renewed if its Secret may not get its owner back", async () => {
    const world = await UserWorld.start(node);
    const path = "default/ownerless";
    await world.create(path);
    const first = world.secret(path);
    world.patch("secrets", path, { metadata: { ownerReferences: [] } });
    world.forbidOwners();

    expect(await world.reconcile(path)).toBe("Ready");
    expect(world.secret(path)).toEqual(first);
    world.nowMs += 61 * DAY_MS;
    expect(await world.reconcile(path)).toBe("Ready");

    expect(world.secret(path)["tls.crt"]).not.toBe(first["tls.crt"]);
    expect(await world.client(path).put("a")).toBe("OK");
  });

  it("takes a password from a Secret, and accepts the one before for a while", async () => {
    const world = await UserWorld.start(node);
    world.nowMs = Date.now();
    const authentication = { type: "Password", passwordSecretName: "given" };
    expect(await world.create("default/chosen", { authentication })).toBe("NoPassword");
    world.createSecret("default/given", { password: "x".repeat(73) });
    expect(await world.reconcile("default/chosen")).toBe("NoPassword");

    const secrets = [];
    for (const password of ["first\n", "second"]) {
      world.patch("secrets", "default/given", { data: encode({ password }) });
      expect(await world.reconcile("default/chosen")).toBe("Ready");
      secrets.push(world.secret("default/chosen"));
    }

    expect(secrets).toMatchObject([{ password: "first" }, { password: "second" }]);
    for (const secret of secrets) {
      expect(await world.client(secret).put("a")).toBe("OK");
    }
  });

  it("warns once about a byte order mark in a password, which stays part of it", async () => {
    const world = await UserWorld.start(node);
    const password = "\uFEFFsecret";
    world.createSecret("default/marked", { password });
    const authentication = { type: "Password", passwordSecretName: "marked" };

    expect(await world.create("default/notepad", { authentication })).toBe("Ready");
    expect(await world.reconcile("default/notepad")).toBe("Ready");

    expect(world.events.filter(({ type }) => type === "Warning")).toMatchObject([
      { reason: "InvisibleCharacters", message: expect.stringContaining("a byte order mark") },
    ]);
    expect(world.secret("default/notepad")).toMatchObject({ password });
    expect(await world.client("default/notepad").put("a")).toBe("OK");
  });

  it("may use its ranges as they permit", async () => {
    const world = await UserWorld.start(node);
    const ranges = [
      { prefix: "ä/", permission: "ReadWrite" },
      { key: "b", end: "d", permission: "Write" },
      { key: "e", permission: "Write" },
      { key: "f", permission: "Read" },
    ];
    await world.create("default/ranges", { access: "Ranges", ranges });
    const client = world.client("default/ranges");
    const keys = ["ä/1", "ä0", "c", "d", "e", "e1", "f"];

    const answers = await Promise.all(keys.map((key) => client.put(key)));

    expect(keys.filter((_, at) => answers[at] === "OK")).toEqual(["ä/1", "c", "e"]);
    await expect(client.keys()).rejects.toThrow("permission denied");
    // The node is shared, so it has tenants, which the empty prefix leaves out.
    const all = ["", "tenants/"].map((prefix) => ({ prefix, permission: "Read" }));
    await world.change("default/ranges", { ranges: all });
    expect(await client.keys()).toContain("e");
    expect(await client.put("e")).toContain("permission denied");
  });

  it("gives Kamaji what it needs to create users and to sign for them", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/kamaji", { access: "Root", secret: { authorityKey: true } });
    const { "ca.crt": certificate = "", "ca.key": key = "" } = world.secret("default/kamaji");
    const name = "default/signed";

    await world
      .client("default/kamaji")
      .call(AUTH.UserAdd, { name, options: { noPassword: true } });
    const pair = await issueLeaf(
      { certificate, key },
      { commonName: name, names: null, nowMs: Date.now() },
    );

    const signed = { "ca.crt": certificate, "tls.crt": pair.certificate, "tls.key": pair.key };
    expect(await world.client(signed).put("a")).toContain("permission denied");
    // Such a user is neither taken over nor deleted.
    expect(await world.create(name)).toBe("NameTaken");
    expect(world.get("secrets", name)).toBeNull();
    expect(await world.delete(name)).toBe("gone");
    await expect(
      world.client("default/kamaji").call(AUTH.UserAdd, { name, options: { noPassword: true } }),
    ).rejects.toThrow("already exists");
  });

  it("has ca.key as SEC1, also in a Secret that was written with PKCS#8", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/sec1", { access: "Root", secret: { authorityKey: true } });
    const first = world.secret("default/sec1");
    expect(first["ca.key"]).toMatch(/^-----BEGIN EC PRIVATE KEY-----/);
    const pkcs8 = node.secrets["demo-users"]?.["tls.key"] ?? "";
    world.patch("secrets", "default/sec1", { data: encode({ "ca.key": pkcs8 }) });

    expect(await world.reconcile("default/sec1")).toBe("Ready");

    expect(world.secret("default/sec1")).toEqual(first);
  });

  it("has a name of its own, however long it is", async () => {
    const world = await UserWorld.start(node);
    const paths = ["a", "b"].map((end) => `default/${"long".repeat(40)}${end}`);

    for (const path of paths) {
      expect(await world.create(path)).toBe("Ready");
      expect(await world.client(path).keys()).toEqual([]);
      expect(await world.client(path).put("a")).toBe("OK");
      const { subject } = new X509Certificate(world.secret(path)["tls.crt"] ?? "");
      expect(subject).toBe(`CN=${world.status(path).userName}`);
    }
  });

  it("leaves somebody else's Secret alone", async () => {
    const world = await UserWorld.start(node);

    const reason = await world.create("default/thief", { secret: { name: "demo-admin-token" } });

    expect(reason).toBe("SecretTaken");
    expect(world.status("default/thief").conditions?.[0]?.message).toMatch(
      /RaftUser: choose another name in spec.secret.name$/,
    );
    expect(world.secret("default/demo-admin-token")).toEqual(node.secrets["demo-admin-token"]);
    expect(world.events.at(-1)).toMatchObject({ type: "Warning", reason: "SecretTaken" });
    expect(await world.change("default/thief", { secret: { name: "free" } })).toBe("Ready");
  });

  it("gets no Secret as a tenant while clients need not be users", async () => {
    const world = await UserWorld.start(node);
    await world.setMode("Allow");
    expect(await world.create("default/early")).toBe("UsersNotRequired");
    expect(world.get("secrets", "default/early")).toBeNull();

    await world.setMode("Require");
    expect(await world.reconcile("default/early")).toBe("Ready");

    await world.setMode("Allow");
    expect(await world.reconcile("default/early")).toBe("UsersNotRequired");
  });

  it("stays ready through an outage of its cluster, and waits for it to be deleted", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/patient");
    const client = world.client("default/patient");

    world.isReachable = false;
    expect(await world.reconcile("default/patient")).toBe("Ready");
    expect(await world.delete("default/patient")).toBe("ClusterUnavailable");

    world.isReachable = true;
    expect(await world.reconcile("default/patient")).toBe("gone");
    expect(await client.put("a")).not.toBe("OK");
  });

  it("can be deleted after its cluster", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/orphan");

    world.server.remove("raftclusters", "demo");

    expect(await world.reconcile("default/orphan")).toBe("ClusterNotFound");
    expect(await world.delete("default/orphan")).toBe("gone");
  });

  it.each([
    ["Retain", ["a"]],
    ["Delete", []],
  ])(
    "with %s leaves these keys, but no credentials, to the next one: %j",
    async (whenDeleted, keys) => {
      const world = await UserWorld.start(node);
      const path = `default/${whenDeleted.toLowerCase()}`;
      await world.create(path, { retentionPolicy: { whenDeleted } });
      const first = world.secret(path);
      await world.client(first).put("a");

      expect(await world.delete(path)).toBe("gone");
      expect(await world.create(path)).toBe("Waiting");
      // The garbage collector.
      world.remove("secrets", path);
      expect(await world.reconcile(path)).toBe("Ready");

      expect(await world.client(path).keys()).toEqual(keys);
      expect(await world.client(first).put("b")).not.toBe("OK");
    },
  );

  it.each([true, false])(
    "goes with a namespace that takes the operator's rights; cluster reachable: %s",
    async (isReachable) => {
      const world = await UserWorld.start(node);
      const path = `default/ending-${isReachable}`;
      await world.create(path);
      world.isReachable = isReachable;

      await world.releaseAll("default");

      expect(world.get("raftusers", path)?.metadata.finalizers ?? []).toEqual([]);
      expect((await world.client(path).put("a")) === "OK").toBe(!isReachable);
    },
  );
});

describe("the lifetime of a RaftUser's certificate", () => {
  const lasting = (certificateDays: number) => ({ authentication: { certificateDays } });
  const daysLeft = (world: UserWorld, path: string): number => {
    const { validTo } = new X509Certificate(world.secret(path)["tls.crt"] ?? "");
    return Math.round((Date.parse(validTo) - world.nowMs) / DAY_MS);
  };

  it("follows the spec within the cluster's maximum, and a change revokes nothing", async () => {
    const world = await UserWorld.start(node);
    const path = "default/lasting";
    const allow = async (maxCertificateDays: number): Promise<number> => {
      world.server.change("raftclusters", "demo", { spec: { auth: { maxCertificateDays } } });
      await world.reconcile(path);
      return daysLeft(world, path);
    };
    expect(await world.create(path, lasting(700))).toBe("Ready");
    const first = world.secret(path);
    expect(daysLeft(world, path)).toBe(90);
    expect(world.status(path).conditions?.[0]?.message).toContain("from 700 to 90");

    expect(await allow(730)).toBe(700);
    expect(world.status(path).conditions?.[0]?.message).not.toContain("lowers");
    expect(await world.client(path).put("a")).toBe("OK");
    expect(await allow(30)).toBe(30);
    expect(await world.client(first).put("a")).toBe("OK");
  });

  it.each([
    [730, 60],
    [9, 6],
  ])("of %i days starts again after %i days", async (days, renewalDays) => {
    const world = await UserWorld.start(node, { maxCertificateDays: 730 });
    const path = `default/days-${days}`;
    await world.create(path, lasting(days));

    world.nowMs += (renewalDays - 1) * DAY_MS;
    await world.reconcile(path);
    expect(daysLeft(world, path)).toBe(days - renewalDays + 1);
    world.nowMs += DAY_MS;
    await world.reconcile(path);
    expect(daysLeft(world, path)).toBe(days);
  });

  it("ends with a CA whose renewal is overdue, without endless new certificates", async () => {
    const world = await UserWorld.start(node, { maxCertificateDays: 730 });
    world.nowMs += 9 * 365 * DAY_MS;

    expect(await world.create("default/late", lasting(730))).toBe("Ready");
    expect(daysLeft(world, "default/late")).toBe(365);
  });

  it("decides how long the RaftUser stays ready during an outage of its cluster", async () => {
    const world = await UserWorld.start(node);
    await world.create("default/brief", lasting(6));
    world.isReachable = false;

    expect(await world.reconcile("default/brief")).toBe("Ready");
    world.nowMs += 5 * DAY_MS;
    expect(await world.reconcile("default/brief")).toBe("ClusterUnavailable");
  });
});

describe("a RaftUser of another namespace", () => {
  const namespaceSelector = { matchLabels: { tenant: "yes" } };

  it("needs a selector that selects its namespace, but only to be created", async () => {
    const world = await UserWorld.start(node);
    world.server.create("namespaces", { metadata: { name: "team", labels: { tenant: "no" } } });
    const label = (tenant: string): unknown =>
      world.server.change("namespaces", "team", { metadata: { labels: { tenant } } });
    expect(await world.create("team/guest")).toBe("NotAllowed");
    world.server.change("raftclusters", "demo", { spec: { auth: { namespaceSelector } } });
    expect(await world.reconcile("team/guest")).toBe("NotAllowed");
    expect(world.get("secrets", "team/guest")).toBeNull();
    expect(world.userReads).toBe(0);

    label("yes");
    expect(await world.reconcile("team/guest")).toBe("Ready");
    label("no");

    expect(await world.reconcile("team/guest")).toBe("Ready");
    expect(await world.create("team/second")).toBe("NotAllowed");
  });

  it.each(["Root", "Ranges"])("cannot have the access %s", async (access) => {
    const world = await UserWorld.start(node, { namespaceSelector: {} });

    expect(await world.create("team/greedy", { access })).toBe("NotAllowed");
    expect(world.get("secrets", "team/greedy")).toBeNull();
  });

  it("is not created while its namespace has too many retained tenants", async () => {
    const world = await UserWorld.start(node, { namespaceSelector: {}, maxRetained: 2 });
    await world.create("pile/stays");
    for (const path of ["pile/one", "pile/two", "default/own-one", "default/own-two"]) {
      expect(await world.create(path)).toBe("Ready");
      await world.client(path).put("a");
      await world.delete(path);
      world.remove("secrets", path);
    }

    expect(await world.create("pile/new")).toBe("TooManyRetained");
    expect(world.status("pile/new").conditions?.[0]?.message).toMatch(/one.*two.*tenant delete/);
    expect(world.get("secrets", "pile/new")).toBeNull();
    expect(await world.change("pile/stays", { authentication: { generation: 2 } })).toBe("Ready");
    expect(await world.create("pile-2/new")).toBe("Ready");
    expect(await world.create("default/own-new")).toBe("Ready");

    expect(await world.create("pile/one")).toBe("Ready");
    expect(await world.client("pile/one").keys()).toEqual(["a"]);
    expect(await world.reconcile("pile/new")).toBe("Ready");
  });

  it("allows ten retained tenants for each namespace by default", async () => {
    const world = await UserWorld.start(node, { namespaceSelector: {} });
    for (let number = 0; number < 10; number += 1) {
      expect(await world.create(`heap/t${number}`)).toBe("Ready");
      await world.delete(`heap/t${number}`);
    }

    expect(await world.create("heap/t10")).toBe("TooManyRetained");
    expect(await world.delete("heap/t10")).toBe("gone");
  });

  it("gets the default limits, and no more than the highest", async () => {
    const world = await UserWorld.start(node, {
      namespaceSelector: {},
      defaultLimits: { watches: 10 },
      maxLimits: { storage: "64Ki", watches: 20, callsPerSecond: 1000 },
    });
    const limits = { storage: "1Ti" };
    await world.create("team/limited", { limits });
    await world.create("default/trusted", { limits });
    const value = "x".repeat(40_000);

    const client = world.client("team/limited");
    await eventually(async () => expect(await client.put("a", value)).toContain("space exceeded"));
    await world.reconcile("team/limited");

    expect(world.status("default/trusted").limits).toEqual({ storage: "1Ti", watches: 10 });
    const status = world.status("team/limited");
    expect(status.limits).toEqual({ storage: "64Ki", watches: 10, callsPerSecond: 1000 });
    expect(status.storedBytes).toBeGreaterThan(40_000);
    expect(status.conditions?.[0]?.message).toContain("maxLimits of the cluster lowers storage");
  });
});

describe("the owner's entry for one tenant", () => {
  const decide = (world: UserWorld, ...tenants: readonly object[]): void =>
    void world.server.change("raftclusters", "demo", { spec: { auth: { tenants } } });

  it("caps its limits, whatever it asks for, and can raise them above the cap of all", async () => {
    const world = await UserWorld.start(node, {
      namespaceSelector: {},
      maxLimits: { watches: 20 },
    });
    const maxLimits = { storage: "64Ki", watches: 50 };
    decide(world, { namespace: "team", name: "capped", maxLimits });
    const limits = { storage: "1Ti", watches: 100 };
    await world.create("team/capped", { limits });
    await world.create("other/capped", { limits });

    expect(world.status("team/capped").limits).toEqual(maxLimits);
    expect(world.status("other/capped").limits).toEqual({ storage: "1Ti", watches: 20 });
    const [client, value] = [world.client("team/capped"), "x".repeat(40_000)];
    await eventually(async () => expect(await client.put("a", value)).toContain("space exceeded"));
  });

  it("suspends it whatever its team does, and keeps its keys and leases", async () => {
    const world = await UserWorld.start(node, { namespaceSelector: {} });
    const path = "team/suspended";
    await world.create(path);
    await world.create("team/neighbour");
    const [client, neighbour] = [world.client(path), world.client("team/neighbour")];
    const leaseKey = async (owner: typeof client, TTL: number): Promise<void> => {
      const { ID: lease } = await owner.call(LEASE.LeaseGrant, { TTL });
      await owner.call(KV.Put, { key: Buffer.from("leased"), lease });
    };
    await leaseKey(client, 3600);
    decide(world, { namespace: "team", name: "suspended", suspend: true });
    const broken = { authentication: { type: "Password", passwordSecretName: "missing" } };
    await world.change(path, broken);

    expect(await client.put("a")).toContain("owner has suspended this tenant");
    await expect(client.keys()).rejects.toThrow("suspended");
    expect(await neighbour.put("a")).toBe("OK");
    await world.delete(path);
    world.remove("secrets", path);
    expect(await world.create(path)).toBe("Suspended");
    expect(await world.client(path).put("a")).toContain("suspended");

    decide(world);
    expect(await world.reconcile(path)).toBe("Ready");
    expect(await world.client(path).keys()).toEqual(["leased"]);
  });
});

describe("a generated password", () => {
  it("is random, while one that an earlier release has derived is kept and marked", async () => {
    const world = await UserWorld.start(node);
    const path = "default/derived";
    await world.create(path, PASSWORD);
    const first = world.secret(path)["password"];
    world.remove("secrets", path);
    await world.reconcile(path);
    expect(world.secret(path)["password"]).not.toBe(first);
    expect(world.status(path).hasDerivedPassword).toBeUndefined();

    const password = "0123456789abcdef".repeat(4);
    world.patch("secrets", path, { data: encode({ password }) });
    await world.reconcile(path);
    expect(world.secret(path)["password"]).toBe(password);
    expect(world.status(path).hasDerivedPassword).toBe(true);
    expect(await world.client(path).put("a")).toBe("OK");

    await world.change(path, { authentication: { generation: 2 } });
    expect(world.status(path).hasDerivedPassword).toBe(false);
  });
});

describe("a standby that accepts its primary's users", () => {
  it("accepts a certificate from before its own RaftUser, but no revoked one", async () => {
    await using own = await startSharedNode();
    const primary = await UserWorld.start(own);
    await primary.create("default/owner", { access: "Root" });
    await primary.create("default/app");
    const revoked = primary.secret("default/app");
    const second = { authentication: { generation: 2 } };
    await primary.change("default/app", second);
    await closeAsStandby(primary.client("default/owner"));
    const standby = await UserWorld.start(own);
    const tls = { client: { otherSiteSecretName: "primary" } };
    standby.server.change("raftclusters", "demo", { spec: { tls } });
    standby.nowMs += DAY_MS;
    expect(await standby.create("default/app", second)).toBe("ClusterClosed");

    await openStandby(primary.client("default/owner"));
    expect(await standby.reconcile("default/app")).toBe("Ready");

    expect(await primary.client("default/app").put("a")).toBe("OK");
    expect(await primary.client(revoked).put("a")).not.toBe("OK");
    await standby.change("default/app", { authentication: { generation: 3 } });
    expect(await primary.client("default/app").put("a")).not.toBe("OK");
  });

  it("does not revive the certificates of a user that the primary has deleted", async () => {
    await using own = await startSharedNode();
    const primary = await UserWorld.start(own);
    await primary.create("default/owner", { access: "Root" });
    await primary.create("default/app");
    const old = primary.secret("default/app");
    await closeAsStandby(primary.client("default/owner"));
    const standby = await UserWorld.start(own);
    const tls = { client: { otherSiteSecretName: "primary" } };
    standby.server.change("raftclusters", "demo", { spec: { tls } });
    standby.nowMs += DAY_MS;
    await standby.create("default/app");

    // The standby's operator does not look between the deletion and the promotion.
    await openStandby(primary.client("default/owner"));
    await primary.delete("default/app");
    expect(await standby.reconcile("default/app")).toBe("Ready");

    expect(await standby.client("default/app").put("a")).toBe("OK");
    expect(await standby.client(old).put("a")).not.toBe("OK");
  });
});
