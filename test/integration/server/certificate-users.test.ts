import { join } from "node:path";
import { credentials } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { AUTH } from "../../../src/gen/methods.ts";
import { authpb } from "../../../src/gen/proto.js";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { eventually } from "../../support/eventually.ts";
import { createNodeFolder, putKey, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { bytes, TestClient } from "./grpc-client.ts";

let members: TestCa;
let clients: TestCa;
let node: RaftNodeProcess;

/** As in a cluster whose clients need no certificate, so that only its CA is there. */
beforeAll(async () => {
  const folder = await createNodeFolder();
  [members, clients] = [await TestCa.create("members"), await TestCa.create("clients")];
  const tls = join(folder, "tls");
  const files = {
    pair: await members.issue({ dns: ["localhost"] }),
    trusted: [members],
    clientAuthorities: [clients],
  };
  await writeCertificates(tls, files);
  const args = [`--tls-dir=${tls}`];
  node = await RaftNodeProcess.start({ folder, peerAddress: "127.0.0.1:2380", args });
  await node.lead();
  await addUsers();
});

afterAll(async () => {
  await node.close();
});

/** `app` may write its own keys, and both roots everything: one has a password. */
async function addUsers(): Promise<void> {
  const client = new TestClient(node.addresses.client);
  const options = { noPassword: true };
  await client.unary(AUTH.RoleAdd, { name: "root" });
  await client.unary(AUTH.RoleAdd, { name: "app" });
  const permType = authpb.Permission.Type.READWRITE;
  const perm = { permType, key: bytes("app/"), rangeEnd: bytes("app0") };
  await client.unary(AUTH.RoleGrantPermission, { name: "app", perm });
  await client.unary(AUTH.UserAdd, { name: "root", password: "secret" });
  await client.unary(AUTH.UserAdd, { name: "machine", options });
  await client.unary(AUTH.UserAdd, { name: "app", options });
  for (const [user, role] of Object.entries({ root: "root", machine: "root", app: "app" })) {
    await client.unary(AUTH.UserGrantRole, { user, role });
  }
  await client.unary(AUTH.AuthEnable, {});
  client.grpc.close();
}

/** Whether the owner of the certificate may write the key. */
async function mayPut(pair: KeyPair | null, key: string): Promise<boolean> {
  node.tls = tlsOptions(members, pair);
  const connection = await node.connectClient();
  const answer = await putKey(connection, { key, value: "1" });
  connection.close();
  node.tls = undefined;
  return answer !== null;
}

it("names a user by the certificate of a CA for clients, though clients need none", async () => {
  const app = await clients.issueTo("app");

  expect(await mayPut(app, "app/1")).toBe(true);
  expect(await mayPut(app, "other")).toBe(false);
  expect(await mayPut(null, "app/1")).toBe(false);
  expect(await mayPut(await clients.issueTo("machine"), "other")).toBe(true);
});

it("makes nobody a member, or a root that has a password, by a CA for clients", async () => {
  expect(await mayPut(await members.issue(), "other")).toBe(true);
  expect(await mayPut(await clients.issue(), "other")).toBe(false);
  expect(await mayPut(await clients.issueTo("root"), "other")).toBe(false);
});

it("tells a root user and the log that its password keeps its certificate from working", async () => {
  const { certificate, key } = await clients.issueTo("root");
  const security = credentials.createSsl(
    Buffer.from(members.certificate),
    Buffer.from(key),
    Buffer.from(certificate),
  );
  const client = new TestClient(node.addresses.client, security);
  onTestFinished(() => client.close());

  await expect(client.put("a", "1")).rejects.toThrow(/role root and a password.*--no-password/);
  await eventually(() =>
    expect(node.logLines.join("\n")).toMatch(/user \W+root.*--no-password.*login refused/),
  );
});

it("counts a certificate of any other CA as none", async () => {
  const others = await TestCa.create("clients");

  expect(await mayPut(await others.issueTo("app"), "app/1")).toBe(false);
  expect(await mayPut(await members.issueTo("app"), "app/1")).toBe(false);
});
