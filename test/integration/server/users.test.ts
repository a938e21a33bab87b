import { type ServiceError, status } from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { AUTH, CLUSTER, KV, LOCK, MAINTENANCE } from "../../../src/gen/methods.ts";
import { authpb, etcdserverpb, raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { poll } from "../../support/poll.ts";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { WatchClient } from "../../support/watch-client.ts";
import { bytes, type TestMethod, TestClient, text } from "./grpc-client.ts";

const pb = etcdserverpb;
const { UNAVAILABLE, UNKNOWN } = status;
const DENIED = { code: RPC_CODE.PERMISSION_DENIED, details: "etcdserver: permission denied" };
const NOBODY = { code: RPC_CODE.INVALID_ARGUMENT, details: "etcdserver: user name is empty" };
const INVALID = { code: RPC_CODE.UNAUTHENTICATED, details: "etcdserver: invalid auth token" };

let cluster: RaftCluster;
let clients: readonly TestClient[];
const tokens = new Map<string, string>();

/** A call by a user who has logged in, or by nobody, to one of the members. */
async function call<Request, Response>(
  user: string | null,
  method: TestMethod<Request, Response>,
  request: Request,
  at = 0,
): Promise<Response> {
  const token = user === null ? undefined : tokens.get(user);
  const options = token === undefined ? {} : { token };
  return await poll(`${method.path} is answered`, async () => {
    try {
      return await clients[at]!.unary(method, request, options);
    } catch (error) {
      const { code, details } = error as ServiceError;
      // As clients of etcd do: a member may learn a little later that users are enabled.
      const isEarly = user !== null && details === NOBODY.details;
      // Reads and puts can be repeated whatever has become of them.
      const isUnknown = code === UNKNOWN && method.path.startsWith(`/${KV.name}/`);
      if (code !== UNAVAILABLE && !isUnknown && !isEarly) {
        throw error;
      }
      return null;
    }
  });
}

async function put(user: string | null, key: string, at = 0): Promise<unknown> {
  return await call(user, KV.Put, { key: bytes(key) }, at);
}

async function get(user: string | null, key: string, at = 0): Promise<number> {
  return (await call(user, KV.Range, { key: bytes(key) }, at)).count;
}

async function logIn(name: string, password: string, at = 0): Promise<void> {
  const { token } = await call(null, AUTH.Authenticate, { name, password }, at);
  tokens.set(name, token);
}

async function grant(role: string, key: string, rangeEnd: string, at = 0): Promise<void> {
  const permType = authpb.Permission.Type.READWRITE;
  const perm = { permType, key: bytes(key), rangeEnd: bytes(rangeEnd) };
  await call("root", AUTH.RoleGrantPermission, { name: role, perm }, at);
}

async function revoke(role: string, key: string, rangeEnd: string): Promise<void> {
  const request = { role, key: bytes(key), rangeEnd: bytes(rangeEnd) };
  await call("root", AUTH.RoleRevokePermission, request);
}

beforeAll(async () => {
  cluster = await RaftCluster.bootstrap({ size: 3, keepsClientPorts: true });
  clients = [1, 2, 3].map((id) => new TestClient(cluster.node(id).addresses.client));
  for (const name of ["root", "ann"]) {
    await call(null, AUTH.UserAdd, { name, password: `${name}'s` });
  }
  for (const [user, role] of [
    ["root", "root"],
    ["ann", "r"],
  ] as const) {
    await call(null, AUTH.RoleAdd, { name: role });
    await call(null, AUTH.UserGrantRole, { user, role });
  }
  await call(null, AUTH.AuthEnable, {});
  await logIn("root", "root's");
  await logIn("ann", "ann's", 1);
  await grant("r", "a", "b");
});

afterAll(async () => {
  for (const client of clients) {
    client.close();
  }
  await cluster.close();
});

describe("the users of a cluster", () => {
  it("log in at one member, and are known to all", async () => {
    for (const at of [0, 1, 2]) {
      await put("ann", "a", at);
      expect(await get("ann", "a", at)).toBe(1);
      await expect(put("ann", "c", at)).rejects.toMatchObject(DENIED);
      await expect(get("ann", "c", at)).rejects.toMatchObject(DENIED);
      await expect(put(null, "a", at)).rejects.toMatchObject(NOBODY);
      await expect(get(null, "a", at)).rejects.toMatchObject(NOBODY);
    }
    await expect(logIn("ann", "other")).rejects.toMatchObject({
      details: "etcdserver: authentication failed, invalid user ID or password",
    });
  });

  it("may do at every member what was just granted at another one", async () => {
    for (const [at, key] of ["k0", "k1", "k2"].entries()) {
      await grant("r", key, "", at);
      await put("ann", key, (at + 1) % 3);
    }
  });

  it("lose their watches with their permission, and get none beyond it (GHSA-xg4h-6gfc-h4m8)", async () => {
    await grant("r", "w", "x");
    const headers = { token: tokens.get("ann") ?? "" };
    const watch = WatchClient.connect(cluster.node(1).addresses.client, { headers });
    const denied = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    watch.create({ key: "w", rangeEnd: "\0" });
    expect(await watch.receive()).toMatchObject({
      watchId: -1,
      created: true,
      canceled: true,
      cancelReason: denied,
    });
    watch.create({ key: "w1" });
    watch.create({ key: "a" });
    expect(await watch.receive()).toMatchObject({ watchId: 0, created: true, canceled: false });
    expect(await watch.receive()).toMatchObject({ watchId: 1, created: true, canceled: false });

    await revoke("r", "w", "x");
    await put("root", "w1");
    await put("root", "a");

    expect(await watch.receive()).toMatchObject({
      watchId: 0,
      canceled: true,
      cancelReason: denied,
    });
    const next = await watch.receive();
    expect([next?.watchId, text(next?.events[0]?.kv?.key)]).toEqual([1, "a"]);
    await watch.leave();
  });

  it("are required, or not, as the admin port says, which names callers without a user", async () => {
    const { AuthMode, SetAuthModeRequest } = raft.v1;
    const command = "kubectl edit raft demo";
    const setMode = async (mode: raft.v1.AuthMode, at: number): Promise<void> => {
      const request = SetAuthModeRequest.encode({ mode, command }).finish();
      await cluster.until(
        `member ${at} accepts the mode`,
        async () => (await cluster.node(at).admin("SetAuthMode", request, Boolean)) !== null,
      );
    };
    await setMode(AuthMode.AUTH_MODE_ALLOW, 2);
    await put(null, "a", 1);
    expect((await cluster.node(2).status()).auth).toMatchObject({
      mode: AuthMode.AUTH_MODE_ALLOW,
      managed: true,
      lastAnonymousCall: { method: "etcdserverpb.KV/Put", address: expect.stringContaining(":") },
    });
    await expect(put("ann", "c")).rejects.toMatchObject(DENIED);
    await expect(call("root", AUTH.AuthDisable, {})).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      details: expect.stringContaining(command),
    });

    await setMode(AuthMode.AUTH_MODE_REQUIRE, 1);
    await setMode(AuthMode.AUTH_MODE_UNSPECIFIED, 3);
    // The status is the member's own view, which may be behind that of the member that was asked.
    await cluster.until(
      "member 2 has applied the change",
      async () => (await cluster.node(2).status()).auth?.managed === false,
    );
    expect((await cluster.node(2).status()).auth?.mode).toBe(AuthMode.AUTH_MODE_REQUIRE);
    await expect(put(null, "a")).rejects.toMatchObject(NOBODY);
  });

  it("may ask for members, status and alarms, but not change an alarm (etcd 21549, 21811)", async () => {
    expect((await call("ann", CLUSTER.MemberList, {})).members).toHaveLength(3);
    expect((await call("ann", MAINTENANCE.Status, {})).leader).toBeGreaterThan(0);
    expect((await call("ann", MAINTENANCE.Alarm, {})).alarms).toEqual([]);
    const action = pb.AlarmRequest.AlarmAction.DEACTIVATE;
    await expect(call("ann", MAINTENANCE.Alarm, { action })).rejects.toMatchObject(DENIED);
  });

  it("cannot avoid the rules by a path without its slash (CVE-2026-33186)", async () => {
    const token = tokens.get("root") ?? "";
    const range = clients[0]!.unary(
      { ...KV.Range, path: "etcdserverpb.KV/Range" },
      { key: bytes("a") },
      { token },
    );

    await expect(range).rejects.toMatchObject({ code: RPC_CODE.UNIMPLEMENTED });
  });

  it("wait for locks with their own permissions only", async () => {
    const lockAs = async (user: string, name: string): Promise<string> => {
      const token = tokens.get(user) ?? "";
      return text((await clients[0]!.unary(LOCK.Lock, { name: bytes(name) }, { token })).key);
    };

    expect(await lockAs("ann", "a/lock")).toMatch(/^a\/lock\//);
    await expect(lockAs("ann", "c/lock")).rejects.toMatchObject({ details: DENIED.details });
    expect(await get("root", "c/lock")).toBe(0);
  });

  it("send their token with JSON, where nobody else is let in", async () => {
    const url = `http://${cluster.node(2).addresses.client}`;
    const post = async (path: string, body: object, token?: string): Promise<object> => {
      const headers = token === undefined ? {} : { authorization: token };
      const init = { method: "POST", body: JSON.stringify(body), headers };
      return (await (await fetch(`${url}/v3/${path}`, init)).json()) as object;
    };
    const login = { name: "ann", password: "ann's" };
    const { token } = (await post("auth/authenticate", login)) as { readonly token: string };
    const key = Buffer.from("a").toString("base64");

    expect(await post("kv/range", { key }, token)).toMatchObject({ count: "1" });
    expect(await post("kv/range", { key })).toMatchObject({ message: NOBODY.details });
    expect(await post("kv/put", { key: "Yw==" }, token)).toMatchObject({ message: DENIED.details });
    expect((await fetch(`${url}/health`)).status).toBe(200);
    expect((await fetch(`${url}/metrics`)).status).toBe(400);
    const headers = { authorization: tokens.get("root") ?? "" };
    expect((await fetch(`${url}/metrics`, { headers })).status).toBe(200);
  });

  it("are the same after the leader is killed and all members have restarted", async () => {
    cluster.elections = USUAL_ELECTIONS;
    await cluster.kill(await cluster.leader());
    for (const id of [1, 2, 3]) {
      if (cluster.nodes.has(id)) {
        await cluster.kill(id);
      }
      await cluster.start(id);
    }
    await cluster.leader();
    await cluster.until(
      "ann can write again",
      async () =>
        await put("ann", "a").then(
          () => true,
          () => false,
        ),
    );

    await expect(put("ann", "c")).rejects.toMatchObject(DENIED);
    await expect(put(null, "a")).rejects.toMatchObject(NOBODY);
  });

  it("never have their tokens and passwords in logs (etcd 20941)", () => {
    const lines = [1, 2, 3].flatMap((id) => cluster.node(id).logLines);

    expect(lines.length).toBeGreaterThan(0);
    for (const secret of [...tokens.values(), "root's", "ann's"]) {
      expect(lines.filter((line) => line.includes(secret))).toEqual([]);
    }
  });

  it("must log in again after a new password, and once users are disabled need not", async () => {
    await call("root", AUTH.UserChangePassword, { name: "ann", password: "new" });
    await expect(put("ann", "a")).rejects.toMatchObject(INVALID);
    await logIn("ann", "new");
    await put("ann", "a");

    await expect(call("ann", AUTH.AuthDisable, {})).rejects.toMatchObject(DENIED);
    await call("root", AUTH.AuthDisable, {});
    await put(null, "c");
    await expect(logIn("ann", "new")).rejects.toMatchObject({
      details: "etcdserver: authentication is not enabled",
    });
  });
});
