import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AUTH } from "../../../src/gen/methods.ts";
import type { ClusterEvent } from "../../../src/operator/crd/api-types.ts";
import { HostError } from "../../../src/operator/crd/host-error.ts";
import { AdminError } from "../../../src/operator/admin/admin-client.ts";
import { LocalStore } from "../../../src/operator/local-host/local-store.ts";
import { LocalUsers } from "../../../src/operator/local-host/local-users.ts";
import {
  credentialsFolder,
  passwordFile,
  readUserFiles,
} from "../../../src/operator/local-host/user-files.ts";
import type { RaftUserSpec } from "../../../src/operator/users/raft-user.ts";
import type { UserHost } from "../../../src/operator/users/user-host.ts";
import type { UserReconciler } from "../../../src/operator/users/user-reconciler.ts";
import { type Json, mergePatch } from "../../support/fake-api-objects.ts";
import type { SecretTexts } from "../../support/secret-client.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { SIGNAL } from "../../unit/operator/kubernetes-host/kubernetes-world.ts";
import { encode, keyOf, type SharedNode, startSharedNode, UserWorld } from "./user-world.ts";

const CLUSTER = keyOf("default/demo");
const DEFAULTS = {
  clusterName: "demo",
  clusterNamespace: "default",
  access: "Tenant",
  authentication: { type: "Password", generation: 1 },
  retentionPolicy: { whenDeleted: "Retain" },
};
const CHOSEN = { authentication: { passwordSecretName: "chosen" } };

/** One host of users in front of the shared node, and what the owner of a user can do with it. */
abstract class Place {
  readonly world: UserWorld;
  readonly host: UserHost;
  reconciler: UserReconciler;

  constructor(world: UserWorld, host: UserHost) {
    world.nowMs = Date.now();
    this.world = world;
    this.host = host;
    this.reconciler = world.createReconciler(host);
  }

  abstract declare(path: string, spec?: Json): Promise<void>;
  abstract delete(path: string): Promise<void>;
  abstract choosePassword(password: string): Promise<void>;
  abstract credentials(path: string): Promise<SecretTexts>;
  abstract makeUnreadable(path: string): Promise<void>;

  /** Returns the condition Ready, or undefined if the user is gone. */
  async reconcile(path: string) {
    await this.reconciler.reconcile(keyOf(path), SIGNAL);
    return (await this.host.readUser(keyOf(path), SIGNAL))?.status?.conditions?.[0];
  }

  async create(path: string, spec: Json = {}) {
    await this.declare(path, spec);
    return await this.reconcile(path);
  }
}

class OnKubernetes extends Place {
  static async start(auth: object = {}): Promise<OnKubernetes> {
    const world = await UserWorld.start(node, auth);
    world.createSecret("default/chosen", {});
    return new OnKubernetes(world, world.host);
  }

  async declare(path: string, change: Json = {}): Promise<void> {
    if (this.world.get("raftusers", path) === null) {
      const spec = mergePatch(DEFAULTS, change);
      this.world.server.create("raftusers", { metadata: keyOf(path), spec });
    } else {
      this.world.patch("raftusers", path, { spec: change });
    }
  }

  async delete(path: string): Promise<void> {
    this.world.remove("raftusers", path);
  }

  async choosePassword(password: string): Promise<void> {
    this.world.patch("secrets", "default/chosen", { data: encode({ password }) });
  }

  async credentials(path: string): Promise<SecretTexts> {
    return this.world.secret(path);
  }

  async makeUnreadable(path: string): Promise<void> {
    const applies = (request: { path: string }) =>
      request.path.endsWith(`/secrets/${keyOf(path).name}`);
    this.world.server.fail(applies, { kind: "status", status: 403 });
  }
}

class OnThisComputer extends Place {
  folder = "";
  store!: LocalStore;
  printed!: ClusterEvent[];

  static async start(auth: object = {}): Promise<OnThisComputer> {
    const world = await UserWorld.start(node, auth);
    const folder = await createTestFolder("raft-local-users-");
    const store = new LocalStore({ folder });
    // The fake API server describes the shared node, which the local host has not started itself.
    const { seen } = (await world.host.lookAtCluster(CLUSTER, SIGNAL))!;
    const ports = { 0: { client: 1234, peer: 0, http: 0, admin: 0 } };
    await store.change((state) => ({ ...state, resource: seen.cluster, ports }), SIGNAL);
    const peek = async () => {
      const { resource: cluster } = await store.read();
      return cluster && { ...seen, cluster };
    };
    const printed: ClusterEvent[] = [];
    const host = new LocalUsers({ folder, host: { peek }, event: (one) => printed.push(one) });
    return Object.assign(new OnThisComputer(world, host), { folder, store, printed });
  }

  async declare(path: string, change: Json = {}): Promise<void> {
    await this.store.change(({ users = [], ...state }) => {
      const before = users.find(({ metadata }) => metadata.uid === path);
      const generation = (before?.metadata.generation ?? 0) + 1;
      const spec = mergePatch(before?.spec ?? DEFAULTS, change) as RaftUserSpec;
      const user = { ...before, metadata: { ...keyOf(path), uid: path, generation }, spec };
      return { ...state, users: [...users.filter((one) => one !== before), user] };
    }, SIGNAL);
  }

  async delete(path: string): Promise<void> {
    const deletionTimestamp = new Date().toISOString();
    await this.store.change(({ users: before = [], ...state }) => {
      const users = before.map((one) =>
        one.metadata.uid === path
          ? { ...one, metadata: { ...one.metadata, deletionTimestamp } }
          : one,
      );
      return { ...state, users };
    }, SIGNAL);
  }

  async choosePassword(password: string): Promise<void> {
    const file = passwordFile(this.folder, "chosen");
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, password);
  }

  async credentials(path: string): Promise<SecretTexts> {
    return (await readUserFiles(this.folder, { metadata: keyOf(path) })) ?? {};
  }

  async makeUnreadable(path: string): Promise<void> {
    await rm(this.folderOf(path));
    await writeFile(this.folderOf(path), "a file instead of the folder");
  }

  folderOf(path: string): string {
    return credentialsFolder(this.folder, { metadata: keyOf(path) });
  }
}

let node: SharedNode;
beforeAll(async () => {
  node = await startSharedNode();
});
afterAll(() => node[Symbol.asyncDispose]());

describe.each([
  ["kubernetes", (): Promise<Place> => OnKubernetes.start()],
  ["local", (): Promise<Place> => OnThisComputer.start()],
])("a RaftUser of the host %s", (hostName, start) => {
  const pathOf = (name: string): string => `default/${hostName}-${name}`;

  it("reports that a client has taken its name", async () => {
    const place = await start();
    await place.create(pathOf("root"), { access: "Root" });
    const root = place.world.client(await place.credentials(pathOf("root")));
    await root.call(AUTH.UserAdd, { name: pathOf("taken"), options: { noPassword: true } });

    expect(await place.create(pathOf("taken"))).toMatchObject({
      reason: "NameTaken",
      message: expect.stringContaining("give the RaftUser another name") as string,
    });
  });

  it("is sent to its cluster again after ten minutes, and not before", async () => {
    const place = await start();
    await place.create(pathOf("resent"));
    let isSent = false;
    place.world.aroundPut = () => void (isSent = true);

    place.world.nowMs += 599_000;
    await place.reconcile(pathOf("resent"));
    expect(isSent).toBe(false);
    place.world.nowMs += 1000;
    await place.reconcile(pathOf("resent"));
    expect(isSent).toBe(true);
  });

  it("leaves the changing details of an unreachable leader out of its status", async () => {
    const place = await start();
    place.world.aroundPut = () => {
      throw new AdminError("no response after 10002 ms", { code: "UNREACHABLE", address: "" });
    };

    expect(await place.create(pathOf("silent"))).toMatchObject({
      reason: "ClusterUnavailable",
      message: "the cluster's leader does not answer",
    });
  });

  it("stays ready while the leader cannot be asked about it, and a new user waits", async () => {
    const place = await start();
    await place.create(pathOf("patient"));
    await place.declare(pathOf("new"));

    for (const [name, reason] of [
      ["patient", "Ready"],
      ["new", "ClusterUnavailable"],
    ] as const) {
      // Cache a new state of the cluster, so that the first call to fail is the one for the user.
      place.world.nowMs += 10_000;
      place.world.isReachable = true;
      await place.reconcile(pathOf("patient"));
      place.world.isReachable = false;
      const reads = place.world.userReads;
      expect(await place.reconcile(pathOf(name))).toMatchObject({ reason });
      // After one failure, the leader is not asked about further users.
      await place.reconcile(pathOf(name));
      expect(place.world.userReads).toBe(reads + 1);
    }
  });

  it("reports credentials that cannot be read", async () => {
    const place = await start();
    await place.create(pathOf("unreadable"));
    await place.makeUnreadable(pathOf("unreadable"));

    expect(await place.reconcile(pathOf("unreadable"))).toMatchObject({ reason: "Refused" });
  });

  it("logs that it may be left in a cluster that no longer supports users", async () => {
    const place = await start();
    await place.create(pathOf("left"));
    await place.delete(pathOf("left"));
    place.world.supportsUsers = false;
    place.world.nowMs += 10_000;

    expect(await place.reconcile(pathOf("left"))).toBeUndefined();
    expect(place.world.warnings).toEqual(["a deleted RaftUser may still be in its cluster"]);
  });

  it.each([
    ["a new password", true],
    ["a revocation", false],
  ])("completes %s after a kill before or after any write", async (_, keepsEarlier) => {
    const place = await start();
    const { world, host } = place;
    const path = pathOf(`killed-${keepsEarlier}`);
    const works = async (texts: SecretTexts) => (await world.client(texts).put("a")) === "OK";
    await place.choosePassword("first");
    await place.create(path, keepsEarlier ? CHOSEN : {});
    const killed = new Error("killed");
    let pointsLeft = 0;
    world.aroundPut = () => {
      pointsLeft -= 1;
      if (pointsLeft === 0) {
        throw killed;
      }
    };
    const mortal =
      <Args extends unknown[]>(write: (...args: Args) => Promise<void>) =>
      async (...args: Args): Promise<void> => {
        await world.aroundPut();
        await write(...args);
        await world.aroundPut();
      };
    host.writeSecret = mortal(host.writeSecret.bind(host));
    host.writeStatus = mortal(host.writeStatus.bind(host));

    let kills = 0;
    for (let isKilled = true; isKilled; kills += Number(isKilled)) {
      const earlier = await place.credentials(path);
      await (keepsEarlier
        ? place.choosePassword(`password ${kills}`)
        : place.declare(path, { authentication: { generation: kills + 2 } }));
      pointsLeft = kills + 1;
      await place.reconcile(path).catch((error: unknown) => expect(error).toBe(killed));
      isKilled = pointsLeft === 0;
      pointsLeft = 0;
      const between = await place.credentials(path);
      // A password is only handed out once the cluster accepts it.
      if (keepsEarlier || between["password"] !== earlier["password"]) {
        expect(await works(between)).toBe(true);
      }

      place.reconciler = world.createReconciler(host);
      expect(await place.reconcile(path)).toMatchObject({ reason: "Ready" });
      const later = await place.credentials(path);
      expect(later["password"]).not.toBe(earlier["password"]);
      expect([earlier["password"], later["password"]]).toContain(between["password"]);
      expect([await works(earlier), await works(later)]).toEqual([keepsEarlier, true]);
    }
    expect(kills).toBeGreaterThanOrEqual(keepsEarlier ? 4 : 8);
  });
});

describe("the hosts of users differ:", () => {
  it("each says where the credentials are, and how to change the user", async () => {
    const [kubernetes, local] = [await OnKubernetes.start(), await OnThisComputer.start()];
    const refusalOf = async (place: Place, name: string): Promise<unknown> =>
      await place.world
        .client(await place.credentials(name))
        .call(AUTH.UserDelete, { name })
        .catch(String);

    expect((await kubernetes.create("default/k", { access: "Root" }))?.message).toBe(
      "the credentials are in the Secret k",
    );
    expect((await local.create("default/l", { access: "Root" }))?.message).toBe(
      `the credentials are in ${join(local.folder, "users/default/l/credentials")}`,
    );
    expect(await refusalOf(kubernetes, "default/k")).toContain(
      "kubectl edit raftuser k --namespace default",
    );
    expect(await refusalOf(local, "default/l")).toContain("raftctl local up --detach -f FILE");
  });

  it("a local user gets the first member's address, which changes no other entry", async () => {
    const place = await OnThisComputer.start();
    const password = "https://demo-client.default.svc:2379";
    await place.choosePassword(password);

    await place.create("default/address", { ...CHOSEN, secret: { copies: { url: "endpoint" } } });

    const endpoint = "https://127.0.0.1:1234";
    expect(await place.credentials("default/address")).toMatchObject({
      endpoint,
      url: endpoint,
      password,
    });
  });

  it("a local cluster admits every namespace, whatever it has retained", async () => {
    const place = await OnThisComputer.start({ maxRetained: 1 });

    for (const path of ["guest/one", "guest/two"]) {
      expect(await place.create(path)).toMatchObject({ reason: "Ready" });
      await place.delete(path);
      expect(await place.reconcile(path)).toBeUndefined();
    }
  });

  it("a local cluster prints only warnings, with the name of the user", async () => {
    const place = await OnThisComputer.start();

    await place.create("default/quiet");
    await place.create("default/loud", CHOSEN);

    expect(place.printed).toMatchObject([
      { reason: "NoPassword", message: expect.stringMatching(/^RaftUser default\/loud: /) },
    ]);
  });

  it("a new local user does not inherit the password in an earlier user's folder", async () => {
    const place = await OnThisComputer.start();
    await place.create("default/heir");
    const earlier = await place.credentials("default/heir");
    await place.store.change((state) => ({ ...state, users: [] }), SIGNAL);

    await place.create("default/heir");

    expect((await place.credentials("default/heir"))["password"]).not.toBe(earlier["password"]);
    expect(await place.world.client(earlier).put("a")).not.toBe("OK");
  });

  it("a deleted local user is kept while its cluster is deleted, as the volumes are", async () => {
    const place = await OnThisComputer.start();
    await place.create("default/outlives");
    await place.delete("default/outlives");
    await place.store.change((state) => ({ ...state, resource: null }), SIGNAL);

    await place.reconcile("default/outlives");

    expect((await place.store.read()).users).toHaveLength(1);
    await expect(place.host.lookAtCluster(CLUSTER, SIGNAL)).rejects.toThrow(HostError);
  });
});
