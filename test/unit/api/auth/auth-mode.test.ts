import { beforeEach, describe, expect, it } from "vitest";
import { AnonymousCalls } from "../../../../src/api/auth/auth-status.ts";
import { setAuthModeMethod } from "../../../../src/api/auth/auth-mode.ts";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { authenticate } from "../../../../src/api/pipeline/authenticate.ts";
import { toRaftStatus } from "../../../../src/api/status.ts";
import { raft } from "../../../../src/gen/proto.js";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import type { AuthChange } from "../../../../src/state-machine/kv/commands/auth-change.ts";
import { formatVersionOfCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import {
  FORMAT_VERSION_TENANTS,
  FORMAT_VERSION_USERS,
} from "../../../../src/model/format-versions.ts";
import { toEtcdStatus } from "../../../../src/api/status.ts";
import { RefusalError } from "../../../../src/core/errors.ts";
import type { RpcMethod } from "../../../../src/grpc/rpc.ts";
import { type Caller, UNPROVEN } from "../../../../src/model/caller.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import { callUnary, type FakeNode, fakeContext, fakeNode } from "../../../support/service-fakes.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

const { AUTH_MODE_UNSPECIFIED, AUTH_MODE_OFF, AUTH_MODE_ALLOW, AUTH_MODE_REQUIRE } =
  raft.v1.AuthMode;
const COMMAND = "kubectl patch raft demo";

let driver: KvDriver;
let node: FakeNode;
let service: RpcService;

async function setMode(mode: raft.v1.AuthMode, command = COMMAND): Promise<string> {
  const request = raft.v1.SetAuthModeRequest.encode({ mode, command }).finish();
  await callUnary(service, "SetAuthMode", request);
  const { settings } = driver.machine.auth.state;
  return `${settings.mode}, ${settings.command ?? "changed by clients"}`;
}

async function change(...changes: readonly AuthChange[]): Promise<void> {
  await driver.apply(...changes.map((one) => ({ type: "auth", change: one }) as const));
}

beforeEach(() => {
  driver = new KvDriver();
  node = fakeNode({
    propose: async (data) => {
      const { results } = await driver.applyBytes([data]);
      return { index: driver.index, term: 1, result: results[0]! };
    },
  });
  const access = fakeAccess({ node, kv: driver.machine, leases: {} });
  const methods = [setAuthModeMethod({ access })];
  service = { name: "raft.v1.Admin", toStatus: toRaftStatus, methods };
});

describe("SetAuthMode", () => {
  it("writes nothing for clusters that leave the mode to their clients", async () => {
    expect(await setMode(AUTH_MODE_UNSPECIFIED, "")).toBe("Off, changed by clients");
    expect(node.proposed).toHaveLength(0);
  });

  it("changes the mode once, however often it is called, and gives it back to clients", async () => {
    for (const _ of [1, 2]) {
      expect(await setMode(AUTH_MODE_ALLOW)).toBe(`Allow, ${COMMAND}`);
    }
    expect(node.proposed).toHaveLength(1);
    expect(await setMode(AUTH_MODE_OFF)).toBe(`Off, ${COMMAND}`);
    await setMode(AUTH_MODE_ALLOW);
    expect(await setMode(AUTH_MODE_UNSPECIFIED, "")).toBe("Allow, changed by clients");
  });

  it("requires users without a root, by an entry that needs the format of tenants", async () => {
    expect(await setMode(AUTH_MODE_REQUIRE)).toBe(`Require, ${COMMAND}`);
    expect(await setMode(AUTH_MODE_REQUIRE)).toBe(`Require, ${COMMAND}`);
    expect(node.proposed.map(({ data }) => formatVersionOfCommand(data))).toEqual([
      FORMAT_VERSION_TENANTS,
    ]);
  });

  it("needs only the format of users for that if there is a root", async () => {
    await change(
      { type: "userAdd", name: "root", hash: null },
      { type: "userGrantRole", name: "root", role: "root" },
    );
    expect(await setMode(AUTH_MODE_REQUIRE)).toBe(`Require, ${COMMAND}`);
    expect(node.proposed.map(({ data }) => formatVersionOfCommand(data))).toEqual([
      FORMAT_VERSION_USERS,
    ]);
  });

  it("refuses an unknown mode, and a managed one without the command that changes it", async () => {
    const unknown = callUnary(service, "SetAuthMode", Uint8Array.of(8, 7));
    await expect(unknown).rejects.toThrow(/mode must be .*, found 7/);
    await expect(setMode(AUTH_MODE_ALLOW, "")).rejects.toThrow("command is missing");
    await expect(setMode(AUTH_MODE_ALLOW, "a\nb")).rejects.toThrow("command must be one line");
  });
});

describe("the last anonymous call", () => {
  it("is one that needs a user, by nobody, while some clients are users", async () => {
    const anonymousCalls = new AnonymousCalls();
    const access = { ...fakeAccess({ node, kv: driver.machine, leases: {} }), anonymousCalls };
    const call = async (kind: "anonymous" | "cluster", name: string): Promise<string | null> => {
      const callers = { identify: (): Caller => ({ kind }) };
      const call = async (): Promise<Uint8Array> => await Promise.resolve(new Uint8Array());
      const methods = [{ kind: "unary", name, call }] as const;
      const guarded = applySteps({ name: "etcdserverpb.Auth", methods }, [
        authenticate({ ...access, callers, clock: new ManualClock() }),
      ]);
      await callUnary(guarded, name, new Uint8Array(), { ...fakeContext({}), peer: "10.0.0.7:4" });
      const { last } = anonymousCalls;
      return last === null ? null : `${last.method} ${last.address}`;
    };

    expect(await call("anonymous", "UserList")).toBeNull();
    await change({ type: "setMode", mode: "Allow", command: COMMAND });
    expect(await call("anonymous", "Authenticate")).toBeNull();
    expect(await call("cluster", "UserList")).toBeNull();
    expect(await call("anonymous", "UserList")).toBe("etcdserverpb.Auth/UserList 10.0.0.7:4");
  });
});

it("lets a client resume its watch elsewhere if the member cannot check a login", async () => {
  await change({ type: "setMode", mode: "Allow", command: COMMAND });
  const read = () => Promise.reject(new RefusalError("no leader for 4 s", "noLeader"));
  const access = fakeAccess({ node: { ...node, read }, kv: driver.machine });
  const methods = [
    { kind: "stream", name: "Watch", call: (requests) => requests },
  ] satisfies RpcMethod[];
  const guarded = applySteps({ name: "etcdserverpb.Watch", toStatus: toEtcdStatus, methods }, [
    authenticate({
      ...access,
      anonymousCalls: new AnonymousCalls(),
      clock: new ManualClock(),
      callers: { identify: () => UNPROVEN },
    }),
  ]);

  await expect(callUnary(guarded, "Watch", new Uint8Array())).rejects.toThrow(
    "etcdserver: this member cannot serve",
  );
});
