import { beforeEach, describe, expect, it } from "vitest";
import type { Bcrypt } from "../../../../src/api/auth/passwords.ts";
import { Passwords } from "../../../../src/api/auth/passwords.ts";
import { Tokens } from "../../../../src/api/auth/tokens.ts";
import { Callers } from "../../../../src/api/auth/callers.ts";
import { createAuthService } from "../../../../src/api/services/auth-service.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import { type Caller, CLUSTER } from "../../../../src/model/caller.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeFairness, callUnary, fakeContext, fakeNode } from "../../../support/service-fakes.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

const pb = etcdserverpb;
const tokens = new Tokens({ secret: () => "secret", clusterId: () => "c1" });

/** Counts the work, and needs no time for it. */
class FakeBcrypt implements Bcrypt {
  compared = 0;
  /** At one moment. */
  busyMax = 0;
  #busy = 0;

  async hash(password: string): Promise<string> {
    return await Promise.resolve(`hash of ${password}`);
  }

  async compare(password: string, hash: string): Promise<boolean> {
    // As with bcrypt, only a real hash causes work, as much as its cost says.
    this.compared += /^(hash of |\$2b\$10\$[./\w]{53}$)/.test(hash) ? 1 : 0;
    this.#busy += 1;
    this.busyMax = Math.max(this.busyMax, this.#busy);
    await yieldToIo();
    this.#busy -= 1;
    return hash === `hash of ${password}`;
  }
}

let driver: KvDriver;
let bcrypt: FakeBcrypt;
let service: RpcService;
let proposed: Uint8Array[];

async function call(
  name: string,
  request: Uint8Array,
  caller: Caller = CLUSTER,
): Promise<Uint8Array> {
  return await callUnary(service, name, request, fakeContext({ caller }));
}

async function addUser(name: string, password: string): Promise<void> {
  await call("UserAdd", pb.AuthUserAddRequest.encode({ name, password }).finish());
}

async function enable(): Promise<void> {
  await addUser("root", "secret word");
  const grant = { user: "root", role: "root" };
  await call("UserGrantRole", pb.AuthUserGrantRoleRequest.encode(grant).finish());
  await call("AuthEnable", new Uint8Array());
}

async function authenticate(name: string, password: string): Promise<string> {
  const request = pb.AuthenticateRequest.encode({ name, password }).finish();
  return pb.AuthenticateResponse.decode(await call("Authenticate", request)).token;
}

beforeEach(() => {
  driver = new KvDriver();
  bcrypt = new FakeBcrypt();
  proposed = [];
  const node = fakeNode({
    propose: async (data) => {
      proposed.push(data);
      const { results } = await driver.applyBytes([data]);
      return { index: driver.index, term: 1, result: results[0]! };
    },
  });
  service = createAuthService({
    access: fakeAccess({ node, kv: driver.machine, leases: {} }),
    tokens,
    callers: new Callers({ tokens, clusterToken: { accepts: () => false } }),
    meters: { partyOf: () => null },
    passwords: new Passwords(
      fakeFairness(new ManualClock()),
      async () => await Promise.resolve(bcrypt),
    ),
  });
});

describe("the auth service", () => {
  it("says that there are no users, as an etcd that never had one", async () => {
    const answer = await call("AuthStatus", new Uint8Array());

    expect(pb.AuthStatusResponse.decode(answer)).toMatchObject({
      header: { memberId: 7, revision: 1, raftTerm: 4 },
      enabled: false,
      authRevision: 1,
    });
  });

  it("lets clients with a password go on without it, in etcd's words", async () => {
    await expect(authenticate("root", "x")).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      message: "etcdserver: authentication is not enabled",
    });
  });

  it("gives tokens for the right password only", async () => {
    await enable();

    expect(tokens.read(await authenticate("root", "secret word"))).toMatchObject({ name: "root" });
    await expect(authenticate("root", "other")).rejects.toMatchObject({
      code: RPC_CODE.INVALID_ARGUMENT,
      message: "etcdserver: authentication failed, invalid user ID or password",
    });
  });

  it("never proposes a password", async () => {
    await enable();
    const change = { name: "root", password: "another secret" };
    await call("UserChangePassword", pb.AuthUserChangePasswordRequest.encode(change).finish());
    await authenticate("root", "another secret");

    const log = Buffer.concat(proposed).toString();
    expect(log).toContain("hash of secret word");
    expect(log.replaceAll("hash of secret word", "")).not.toContain("secret word");
    expect(log.replaceAll("hash of another secret", "")).not.toContain("another secret");
  });

  it("does as much work for an unknown user, or one without a password, as for a known one", async () => {
    await enable();
    const request = { name: "ann", options: { noPassword: true } };
    await call("UserAdd", pb.AuthUserAddRequest.encode(request).finish());
    const works: number[] = [];
    for (const name of ["root", "nobody", "ann"]) {
      bcrypt.compared = 0;
      await expect(authenticate(name, "wrong")).rejects.toMatchObject({
        message: "etcdserver: authentication failed, invalid user ID or password",
      });
      works.push(bcrypt.compared);
    }

    expect(works).toEqual([1, 1, 1]);
  });

  it("works once for a thousand clients of a user that log in at once", async () => {
    await enable();

    const logins = Array.from({ length: 1000 }, () => authenticate("root", "secret word"));

    await expect(Promise.all(logins)).resolves.toHaveLength(1000);
    expect(bcrypt.compared).toBe(1);
  });

  it("works for one of a thousand users at a time, so that threads and permits are left for others", async () => {
    const names = Array.from({ length: 1000 }, (_, at) => `user-${at}`);
    for (const name of names) {
      await addUser(name, `of ${name}`);
    }
    await enable();
    const logins = Promise.all(names.map((name) => authenticate(name, `of ${name}`)));
    let heartbeats = 0;
    for (; bcrypt.compared < 1000; heartbeats += 1) {
      await yieldToIo();
    }
    await logins;

    expect(bcrypt.busyMax).toBe(1);
    expect(heartbeats).toBeGreaterThan(900);
  });

  it("begins the use of no new entries for what is refused, or changes nothing", async () => {
    await call("AuthDisable", new Uint8Array());
    await expect(
      call("UserDelete", pb.AuthUserDeleteRequest.encode({ name: "x" }).finish()),
    ).rejects.toMatchObject({ message: "etcdserver: user name not found" });
    await expect(call("AuthEnable", new Uint8Array())).rejects.toMatchObject({
      code: RPC_CODE.FAILED_PRECONDITION,
      message: "etcdserver: root user does not exist",
    });

    expect(proposed).toEqual([]);
  });

  it("tells users about themselves and their own roles only", async () => {
    await enable();
    await addUser("ann", "p");
    for (const name of ["r", "s"]) {
      await call("RoleAdd", pb.AuthRoleAddRequest.encode({ name }).finish());
    }
    const grant = { user: "ann", role: "r" };
    await call("UserGrantRole", pb.AuthUserGrantRoleRequest.encode(grant).finish());
    const ann: Caller = { kind: "user", name: "ann", revision: 100 };
    const user = (name: string): Promise<Uint8Array> =>
      call("UserGet", pb.AuthUserGetRequest.encode({ name }).finish(), ann);
    const role = (name: string): Promise<Uint8Array> =>
      call("RoleGet", pb.AuthRoleGetRequest.encode({ role: name }).finish(), ann);

    expect(pb.AuthUserGetResponse.decode(await user("ann")).roles).toEqual(["r"]);
    await expect(role("r")).resolves.toBeInstanceOf(Uint8Array);
    const denied = { code: RPC_CODE.PERMISSION_DENIED, message: "etcdserver: permission denied" };
    await expect(user("root")).rejects.toMatchObject(denied);
    await expect(role("s")).rejects.toMatchObject(denied);
  });
});
