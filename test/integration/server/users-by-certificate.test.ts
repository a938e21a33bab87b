import { request as httpsRequest } from "node:https";
import { join } from "node:path";
import { type ChannelCredentials, credentials } from "@grpc/grpc-js";
import { expect, it, onTestFinished } from "vitest";
import { AUTH, KV } from "../../../src/gen/methods.ts";
import { authpb, raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { parseHostPort } from "../../../src/utils/host-port.ts";
import { eventually } from "../../support/eventually.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { newFolder, startNode } from "../../support/test-members.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { UserManager } from "../../support/user-client.ts";
import { WatchClient } from "../../support/watch-client.ts";
import { bytes, TestClient } from "./grpc-client.ts";

const DENIED = { code: RPC_CODE.PERMISSION_DENIED, details: "etcdserver: permission denied" };

/** One member that accepts certificates of a CA for clients, and that CA. */
async function start(): Promise<{
  readonly node: RaftNodeProcess;
  readonly cluster: TestCa;
  readonly clients: TestCa;
}> {
  const folder = await newFolder();
  const cluster = await TestCa.create("cluster");
  const clients = await TestCa.create("clients");
  await writeCertificates(join(folder, "tls"), {
    pair: await cluster.issue({ dns: ["localhost"] }),
    trusted: [cluster],
    clientAuthorities: [clients],
  });
  const node = await startNode({
    folder,
    args: [`--tls-dir=${join(folder, "tls")}`],
  });
  await node.bootstrap();
  const policy = { client: "Require", clientCertificates: "Optional", peers: "Off" } as const;
  await eventually(async () => expect(await tellPolicy(node, policy)).toBe(true));
  await eventually(async () => expect((await node.status()).ready).toBe(true));
  return { node, cluster, clients };
}

it("Kamaji's tenants are users by their certificates, until they are deleted", async () => {
  const { node, cluster, clients } = await start();
  const address = node.addresses.client;
  const securityOf = ({ certificate, key }: KeyPair): ChannelCredentials =>
    credentials.createSsl(
      Buffer.from(cluster.certificate),
      Buffer.from(key),
      Buffer.from(certificate),
    );
  const connect = (pair: KeyPair): TestClient => {
    const client = new TestClient(address, securityOf(pair));
    onTestFinished(() => client.close());
    return client;
  };
  const root = connect(await clients.issue({ commonName: "root", ips: [] }));

  await root.unary(AUTH.UserAdd, {
    name: "root",
    options: { noPassword: true },
  });
  await root.unary(AUTH.UserGrantRole, { user: "root", role: "root" });
  await root.unary(AUTH.AuthEnable, {});

  const status = await root.unary(AUTH.AuthStatus, {});
  expect(status.enabled).toBe(true);
  const getUser = root.unary(AUTH.UserGet, { name: "t1" });
  await expect(getUser).rejects.toMatchObject({ details: "etcdserver: user name not found" });
  await root.unary(AUTH.UserAdd, {
    name: "t1",
    options: { noPassword: true },
  });
  const getRole = root.unary(AUTH.RoleGet, { role: "t1" });
  await expect(getRole).rejects.toMatchObject({ details: "etcdserver: role name not found" });
  await root.unary(AUTH.RoleAdd, { name: "t1" });
  await root.unary(AUTH.RoleGrantPermission, {
    name: "t1",
    perm: {
      permType: authpb.Permission.Type.READWRITE,
      key: bytes("/t1/"),
      rangeEnd: bytes("/t10"),
    },
  });
  await root.unary(AUTH.UserGrantRole, { user: "t1", role: "t1" });

  const pair = await clients.issue({ commonName: "t1", ips: [] });
  const tenant = connect(pair);
  await tenant.put("/t1/a", "1");
  expect(await tenant.get("/t1/a")).toBe("1");
  await expect(tenant.put("/t2/a", "1")).rejects.toMatchObject(DENIED);
  const watch = WatchClient.connect(address, { security: securityOf(pair) });
  watch.create({ key: "/t1/", rangeEnd: "/t10" });
  expect(await watch.receive()).toMatchObject({ created: true, canceled: false });
  const server = { address, ca: cluster.certificate };
  expect(await askByHttp1(server, pair, "/t1/a")).toContain('"count":"1"');
  expect(await askByHttp1(server, pair, "/t2/a")).toContain("permission denied");
  expect(await askByHttp1(server, null, "/t1/a")).toContain("user name is empty");
  expect(await askByHttp1(server, await clients.issueTo("root"))).toContain("# HELP");
  expect(await askByHttp1(server, pair)).toContain("permission denied");
  expect(await askByHttp1(server, null)).toContain("user name is empty");

  await root.unary(AUTH.RoleDelete, { role: "t1" });
  const tenantKeys = { key: bytes("/t1/"), rangeEnd: bytes("/t10") };
  await root.unary(KV.DeleteRange, tenantKeys);
  await root.unary(AUTH.UserDelete, { name: "t1" });

  expect(await watch.receive()).toMatchObject({ canceled: true });
  // On the open connection, and on a new one (GHSA-3wh4-j44w-pg92).
  await expect(tenant.get("/t1/a")).rejects.toMatchObject(DENIED);
  await expect(connect(pair).put("/t1/a", "2")).rejects.toMatchObject(DENIED);
  await watch.leave();

  const users = new UserManager(node);
  onTestFinished(() => users.close());
  await users.put({ name: "scraper" });
  await users.setMode(raft.v1.AuthMode.AUTH_MODE_ALLOW);
  expect(await askByHttp1(server, await clients.issueTo("scraper"))).toContain("# HELP");
});

/** Reads a key through the JSON API, or `/metrics` if no key is given. */
async function askByHttp1(
  { address, ca }: { readonly address: string; readonly ca: string },
  pair: KeyPair | null,
  key?: string,
): Promise<string> {
  const target =
    key === undefined ? { path: "/metrics" } : { path: "/v3/kv/range", method: "POST" };
  const options = { ...parseHostPort(address), ...target, ca };
  return await new Promise((resolve, reject) => {
    const identity = pair === null ? {} : { cert: pair.certificate, key: pair.key };
    const request = httpsRequest({ ...options, ...identity }, (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => resolve(Buffer.concat(chunks).toString()));
    });
    request.on("error", reject);
    request.end(
      key === undefined ? "" : JSON.stringify({ key: Buffer.from(key).toString("base64") }),
    );
  });
}
