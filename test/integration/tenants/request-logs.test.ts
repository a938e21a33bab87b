import { expect, it, onTestFinished } from "vitest";
import { toCopyRequest } from "../../../src/api/keyspaces/keyspace-messages.ts";
import { etcdserverpb as pb, raft, v3lockpb } from "../../../src/gen/proto.js";
import { NO_CONTENTS } from "../../../src/model/keyspaces.ts";
import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { eventually } from "../../support/eventually.ts";
import { copied } from "../../support/keyspace-commands.ts";
import { put } from "../../support/kv-driver.ts";
import { latin1, UserManager } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

const SECRET = "very-secret-text";

async function setup(...nodeArgs: string[]) {
  const shared = await SharedNode.start({ hasUsers: true, nodeArgs });
  onTestFinished(() => shared.close());
  const linesWith = (text: string): unknown[] =>
    shared.node.logLines
      .filter((line) => line.includes(text))
      .map((line): unknown => JSON.parse(line));
  return { shared, linesWith };
}

function putOf(key: string): pb.RequestOp.$Properties {
  return { requestPut: { key: latin1(key), value: latin1(SECRET) } };
}

it("logs slow calls with their user, keys, rows and cause", async () => {
  const { shared, linesWith } = await setup("--slow-request-ms=1");
  const ann = await shared.add({ name: "ann" });
  const bob = await shared.add({ name: "bob", limits: { callsPerSecond: 2 } });
  await ann.txn({ success: Array.from({ length: 9000 }, (_, at) => putOf(`k/${at}`)) });
  const { SortOrder, SortTarget } = pb.RangeRequest;
  const newest = { sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.MOD, limit: 1 };

  await ann.range({ key: latin1("k/"), rangeEnd: latin1("k0"), ...newest, serializable: true });

  await eventually(async () => {
    await bob.put("key", SECRET);
    expect(linesWith('"cause":"queue"')).toContainEqual(
      expect.objectContaining({ user: "bob", key: "tenants/bob/key" }),
    );
  });
  expect(linesWith("KV/Range")).toMatchObject([
    {
      msg: "slow request",
      user: "ann",
      client: expect.stringMatching(/127\.0\.0\.1:\d+$/),
      key: "tenants/ann/k/",
      rangeEnd: "tenants/ann/k0",
      rowsRead: 9000,
      cause: "reading",
    },
  ]);
  expect(linesWith("KV/Txn")).toMatchObject([{ diskMs: expect.toSatisfy((ms: number) => ms > 0) }]);
  expect(linesWith(SECRET)).toEqual([]);
});

it("records failed logins, changes to users and administrative calls, without secrets", async () => {
  const { shared, linesWith } = await setup();
  await shared.users.put({ name: "ann" }, { password: SECRET });
  const ann = await shared.logIn("ann", SECRET);
  const userAdd = [
    "etcdserverpb.Auth/UserAdd",
    pb.AuthUserAddRequest.encode({ name: "bob", password: SECRET }).finish(),
  ] as const;
  const stranger = new UserManager({ addresses: shared.node.addresses, token: SECRET });
  onTestFinished(() => stranger.close());

  await expect(shared.connect().authenticate("ann", `${SECRET}?`)).rejects.toThrow("failed");
  await expect(shared.connect().authenticate(SECRET, "ann")).rejects.toThrow("failed");
  await expect(shared.connect({ headers: { token: SECRET } }).list()).rejects.toThrow("token");
  await expect(stranger.list()).rejects.toThrow("token");
  await expect(ann.exchange(...userAdd)).rejects.toThrow("denied");
  await shared.root.exchange(...userAdd);
  await ann.put("key", SECRET);
  await ann.compact(2);
  await shared.root.compact(2);
  await shared.connect({ headers: { ...shared.root.login.headers, "raft-tenant": "ann" } }).list();
  await fetch(`http://${shared.node.addresses.client}/metrics`, { headers: { token: SECRET } });
  await shared.root.exchange("etcdserverpb.Maintenance/Snapshot", Buffer.alloc(0));

  await eventually(() => expect(linesWith("Maintenance/Snapshot")).toHaveLength(2));
  expect(linesWith('"msg":"audit"')).toMatchObject([
    { event: "admin", method: "raft.v1.Admin/Bootstrap", caller: "cluster" },
    { event: "userChange", method: "raft.v1.Admin/SetAuthMode" },
    { event: "userChange", request: { user: { name: "ann", keyPrefix: "tenants/ann/" } } },
    { event: "loginFailed", user: "ann", outcome: "INVALID_ARGUMENT" },
    { event: "loginFailed", method: "etcdserverpb.Auth/Authenticate" },
    { event: "loginFailed", method: "etcdserverpb.KV/Range", caller: "unproven" },
    { event: "loginFailed", method: "raft.v1.ManagedUsers/ListUsers", caller: "unproven" },
    { event: "userChange", user: "ann", outcome: "PERMISSION_DENIED" },
    { event: "userChange", caller: "cluster", outcome: "OK", request: { name: "bob" } },
    { event: "admin", method: "etcdserverpb.KV/Compact", request: { revision: 2 } },
    { event: "admin", method: "etcdserverpb.KV/Range", caller: "cluster", tenant: "tenants/ann/" },
    { event: "loginFailed", method: "/metrics" },
    { event: "admin", method: "etcdserverpb.Maintenance/Snapshot", outcome: "STARTED" },
    { event: "admin", method: "etcdserverpb.Maintenance/Snapshot", outcome: "OK" },
  ]);
  for (const secret of [SECRET, shared.node.token, ann.login.headers?.["token"] ?? ""]) {
    expect(linesWith(secret)).toEqual([]);
  }
});

it("records every way to write below the chosen prefixes, and nothing else", async () => {
  const { shared, linesWith } = await setup("--audit-write-prefixes=tenants/ann/s/, raw/");
  const ann = await shared.add({ name: "ann" });
  const [lease, otherLease] = [await ann.grant(), await ann.grant()];
  const revoke = (ID: number) =>
    ann.exchange("etcdserverpb.Lease/LeaseRevoke", pb.LeaseRevokeRequest.encode({ ID }).finish());

  await ann.put("s/\n1", SECRET);
  await ann.put("t", SECRET, otherLease);
  await ann.txn({ success: [putOf("s/2"), putOf("a")], failure: [putOf("s/3")] });
  await ann.delete("a", "s/");
  await ann.delete("s/missing");
  await ann.exchange(
    "v3lockpb.Lock/Lock",
    v3lockpb.LockRequest.encode({ name: latin1("s/lock"), lease }).finish(),
  );
  await revoke(otherLease);
  await revoke(lease);
  await ann.delete("\0", "\0");
  await shared
    .connect({ headers: { ...shared.root.login.headers, "raft-tenant": "ann" } })
    .put("s/4", SECRET);
  const compaction = raft.v1.ProposeRequest.encode({
    data: encodeKvCommand({ type: "compact", revision: 2 }),
  });
  await shared.root.exchange("raft.v1.Client/Propose", compaction.finish());
  const data = encodeKvCommand(put("raw/1", SECRET));
  await shared.root.exchange(
    "raft.v1.Client/Propose",
    raft.v1.ProposeRequest.encode({ data }).finish(),
  );

  await eventually(() => expect(linesWith('"raw/1"')).not.toEqual([]));
  expect(linesWith('"compact":2')).toMatchObject([{ event: "admin" }]);
  expect(linesWith('"event":"write"')).toMatchObject([
    { user: "ann", revision: 2, changes: [{ op: "put", key: String.raw`tenants/ann/s/\x0a1` }] },
    { method: "etcdserverpb.KV/Txn", changes: [{ key: "tenants/ann/s/2" }] },
    { method: "v3lockpb.Lock/Lock", user: "ann" },
    {
      changes: [
        { op: "revoke", lease: lease.toString(16).padStart(16, "0"), prefix: "tenants/ann/s/" },
      ],
    },
    { changes: [{ op: "delete", rangeEnd: "tenants/ann0", deleted: 2 }] },
    { caller: "cluster", changes: [{ key: "tenants/ann/s/4" }] },
    { caller: "cluster", changes: [{ key: "raw/1" }] },
  ]);
  expect(linesWith(SECRET)).toEqual([]);
});

it("records the copies below the chosen prefixes, even if they arrive in two halves", async () => {
  const { shared, linesWith } = await setup("--audit-write-prefixes=tenants/ann/secret/");
  await shared.add({ name: "ann" });
  const space = "tenants/ann/";
  const close = raft.v1.CloseSpaceRequest.encode({ space, state: "target" });
  await shared.root.exchange("raft.v1.Spaces/Close", close.finish());
  const entries = [
    ["whole", [copied(5, "other", SECRET), copied(5, "secret/1", SECRET)]],
    ["head", [copied(6, "secr", SECRET)]],
    ["tail", [copied(6, "et/2", SECRET)]],
    ["whole", [copied(7, "secret/1", null)]],
  ] as const;

  for (const [step, [part, changes]] of entries.entries()) {
    const entry = { ...NO_CONTENTS, space, attempt: 1, step, part, changes, note: "" };
    const request = toCopyRequest({ type: "copyToSpace", ...entry });
    await shared.root.exchange(
      "raft.v1.Spaces/Copy",
      raft.v1.CopyToSpaceRequest.encode(request).finish(),
    );
  }

  await eventually(() => expect(linesWith('"op":"delete"')).not.toEqual([]));
  expect(linesWith('"event":"write"')).toMatchObject([
    { method: "raft.v1.Spaces/Copy", changes: [{ op: "put", key: `${space}secret/1` }] },
    { revision: 6, changes: [{ op: "put", key: `${space}secret/2` }] },
    { caller: "cluster", changes: [{ op: "delete", key: `${space}secret/1` }] },
  ]);
  expect(linesWith(SECRET)).toEqual([]);
});

it("writes the count of repeated failures when the member stops", async () => {
  const { shared, linesWith } = await setup();
  const client = shared.connect({ headers: { token: SECRET } });
  await Promise.allSettled(Array.from({ length: 20 }, () => client.list()));

  await shared.node.stop("SIGTERM");

  await eventually(() => expect(linesWith('"repeats":')).not.toEqual([]));
});
