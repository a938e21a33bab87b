import { readFile } from "node:fs/promises";
import type { ConnectionOptions } from "node:tls";
import { authpb, etcdserverpb, raft } from "../../../src/gen/proto.js";
import { H2Connection } from "../../support/h2-client.ts";
import type { TlsCluster } from "../../support/tls-cluster.ts";

const pb = etcdserverpb;

/** A user for the programs, in the variables of `etcdctl`. It may use the keys of its prefix. */
export const LOGIN = { ETCDCTL_USER: "app", ETCDCTL_PASSWORD: "password of app" };
const PREFIX = { key: Buffer.from("app/"), rangeEnd: Buffer.from("app0") };
const { ETCDCTL_USER: NAME, ETCDCTL_PASSWORD: PASSWORD } = LOGIN;

/** Creates the user. Clients that do not log in may still do everything. */
export async function createUser(where: TlsCluster): Promise<void> {
  const { cluster } = where;
  const perm = { permType: authpb.Permission.Type.READWRITE, ...PREFIX };
  for (const [method, request] of [
    ["RoleAdd", pb.AuthRoleAddRequest.encode({ name: NAME })],
    ["RoleGrantPermission", pb.AuthRoleGrantPermissionRequest.encode({ name: NAME, perm })],
    ["UserAdd", pb.AuthUserAddRequest.encode({ name: NAME, password: PASSWORD })],
    ["UserGrantRole", pb.AuthUserGrantRoleRequest.encode({ user: NAME, role: NAME })],
  ] as const) {
    await call(where, method, request.finish());
  }
  const mode = raft.v1.AuthMode.AUTH_MODE_ALLOW;
  const request = raft.v1.SetAuthModeRequest.encode({ mode, command: "none" }).finish();
  await cluster.change("SetAuthMode", () => request);
}

/** Sets the same password again, which ends all tokens of the user. */
export async function endTokens(where: TlsCluster): Promise<void> {
  const request = pb.AuthUserChangePasswordRequest.encode({ name: NAME, password: PASSWORD });
  await call(where, "UserChangePassword", request.finish());
}

/** Repeats the call until it succeeds. */
async function call(
  { cluster, environment }: TlsCluster,
  method: string,
  request: Uint8Array,
): Promise<void> {
  const tls = await readTls(environment);
  await cluster.until(`${method} is answered`, async () => {
    const { client } = cluster.node(await cluster.leader()).addresses;
    const { hostname: host, port } = new URL(`http://${client}`);
    const connection = await H2Connection.open({ host, port: Number(port) }, { tls });
    try {
      return (await connection.unary(`/etcdserverpb.Auth/${method}`, request)).message !== null;
    } finally {
      connection.close();
    }
  });
}

async function readTls(
  environment: TlsCluster["environment"],
): Promise<ConnectionOptions | undefined> {
  const { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert, ETCDCTL_KEY: key } = environment;
  if (ca === undefined) {
    return undefined;
  }
  const pair =
    cert === undefined || key === undefined
      ? {}
      : { cert: await readFile(cert), key: await readFile(key) };
  return { ca: await readFile(ca), servername: "localhost", ...pair };
}
