import { spawn } from "node:child_process";
import { request as httpsRequest } from "node:https";
import { connect as connectPlaintext, type Socket } from "node:net";
import { join } from "node:path";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { parseHostPort } from "../../../src/utils/host-port.ts";
import { eventually } from "../../support/eventually.ts";
import { fetchPage, pageText } from "../../support/fetch-page.ts";
import {
  createNodeFolder,
  putKey,
  type RaftNodeProcess,
  RaftNodeProcess as Process,
} from "../../support/raft-node-process.ts";
import { commandOf } from "../../support/programs.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";

const { ClientMode, ClientCertificates, PeerMode } = raft.v1.TlsPolicy;
const OPEN = {
  client: ClientMode.CLIENT_ALLOW,
  clientCertificates: ClientCertificates.CERTIFICATES_NONE,
  peers: PeerMode.PEERS_OFF,
} as const;

type Policy = raft.v1.TlsPolicy.$Properties;

async function tell(node: RaftNodeProcess, tlsPolicy: Policy): Promise<void> {
  const request = raft.v1.StatusRequest.encode({ tlsPolicy }).finish();
  const ask = async (): Promise<Policy | null | undefined> =>
    (await node.admin("Status", request, (bytes) => raft.v1.StatusResponse.decode(bytes)))?.tls
      ?.policy;
  await ask();
  await eventually(async () => expect({ ...(await ask()) }).toEqual({ ...tlsPolicy }));
}

/** Resolves when the server has closed the connection. */
function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.on("error", () => undefined);
    socket.once("close", () => resolve());
    socket.resume();
  });
}

function reasons(node: RaftNodeProcess, port: string): readonly string[] {
  return node.logLines
    .filter((line) => line.includes('"connection refused"'))
    .map((line) => JSON.parse(line) as { readonly port: string; readonly reason: string })
    .filter((line) => line.port === port)
    .map(({ reason }) => reason);
}

function endpoint(address: string): { readonly host: string; readonly port: number } {
  const found = parseHostPort(address);
  if (found === null) {
    throw new Error(`not an address: ${address}`);
  }
  return found;
}

let folder: string;
let authority: TestCa;
let others: TestCa;
let node: RaftNodeProcess;

const start = async (): Promise<RaftNodeProcess> => {
  const started = await Process.spawn({
    folder,
    peerAddress: "127.0.0.1:2380",
    args: [`--tls-dir=${join(folder, "tls")}`],
  });
  expect(await started.listening()).toBe(true);
  return started;
};

beforeAll(async () => {
  folder = await createNodeFolder();
  authority = await TestCa.create("cluster");
  others = await TestCa.create("others");
  const pair = await authority.issue();
  await writeCertificates(join(folder, "tls"), { pair, trusted: [authority] });
  node = await start();
  await node.lead();
});

afterAll(async () => {
  await node.close();
});

describe("the client port", () => {
  it("serves gRPC by TLS and in plaintext, and JSON by HTTPS", async () => {
    const plaintext = await node.connectClient();
    node.tls = tlsOptions(authority, null);
    const secured = await node.connectClient();

    expect(await putKey(plaintext, { key: "a", value: "1" })).not.toBeNull();
    expect(await putKey(secured, { key: "a", value: "2" })).not.toBeNull();
    expect(await post("/v3/kv/range", { key: Buffer.from("a").toString("base64") })).toMatchObject({
      kvs: [{ value: Buffer.from("2").toString("base64") }],
    });
    node.tls = undefined;
    plaintext.close();
    secured.close();
  });

  it("closes connections that say nothing, in their handshake or after it (GHSA-6vch-q96h-7gc3)", async () => {
    const halfHello = send("client", "\x16\x03\x01");
    const silent = await handshake("client", tlsOptions(authority, null));

    await Promise.all([closed(halfHello), closed(silent)]);
  });

  it("offers h2 and http/1.1 by ALPN, as Go's clients want", async () => {
    for (const protocol of ["h2", "http/1.1"]) {
      const socket = await handshake("client", {
        ...tlsOptions(authority, null),
        ALPNProtocols: [protocol],
      });
      expect(socket.alpnProtocol).toBe(protocol);
      socket.destroy();
    }
  });

  it("closes open plaintext connections, and refuses new ones, once TLS is required", async () => {
    const before = await node.connectClient();
    await putKey(before, { key: "b", value: "1" });

    await tell(node, { ...OPEN, client: ClientMode.CLIENT_REQUIRE });

    expect(await putKey(before, { key: "b", value: "2" }).catch(() => null)).toBeNull();
    await closed(send("client", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
    expect(reasons(node, "client")).toContain(
      "this port requires TLS, and the connection is plaintext",
    );
    await tell(node, OPEN);
  });

  it("refuses TLS once it is switched off", async () => {
    await tell(node, { ...OPEN, client: ClientMode.CLIENT_OFF });

    await closed(connect({ ...address("client"), ...tlsOptions(authority, null) }));
    expect(reasons(node, "client")).toContain("TLS is switched off for clients");
    await tell(node, OPEN);
  });

  /** Requires client certificates of `clients`, and returns the node's own new pair. */
  async function requireCertificatesOf(clients: TestCa): ReturnType<TestCa["issue"]> {
    const pair = await authority.issue();
    const trusted = [authority];
    await writeCertificates(join(folder, "tls"), { pair, trusted, clientAuthorities: [clients] });
    await reloaded(pair.certificate);
    await tell(node, {
      ...OPEN,
      client: ClientMode.CLIENT_REQUIRE,
      clientCertificates: ClientCertificates.CERTIFICATES_REQUIRE,
    });
    return pair;
  }

  it("requires client certificates of the authority for clients, and accepts members", async () => {
    const clients = await TestCa.create("clients");
    const pair = await requireCertificatesOf(clients);
    const options = (own: Awaited<ReturnType<TestCa["issue"]>> | null): ConnectionOptions =>
      tlsOptions(authority, own);

    node.tls = options(await clients.issue({ dns: ["app.example.com"], ips: [] }));
    expect(await putOnce()).toBe(true);
    node.tls = options(pair);
    expect(await putOnce()).toBe(true);
    for (const [own, reason] of [
      [null, "this port requires a client certificate, and the connection has none"],
      [await clients.issueExpired(), "the certificate has expired"],
      [await others.issue(), "the certificate is signed by a CA that this port does not"],
      [
        await authority.issue({ dns: ["app.example.com"], ips: [] }),
        "the certificate is for a name that no member of this cluster has",
      ],
    ] as const) {
      node.tls = options(own);
      expect(await putOnce()).toBe(false);
      expect(reasons(node, "client").join()).toContain(reason);
    }
    node.tls = undefined;
    await tell(node, OPEN);
  });

  it("accepts clients of a CA whose root is missing, also without a server name", async () => {
    const clients = await TestCa.createIntermediate("clients");
    await requireCertificatesOf(clients);

    const own = await clients.issue({ dns: ["app.example.com"], ips: [] });
    node.tls = tlsOptions(authority, own);
    expect(await putOnce()).toBe(true);
    node.tls = tlsOptions(authority, await others.issue({ dns: ["app.example.com"], ips: [] }));
    expect(await putOnce()).toBe(false);
    node.tls = undefined;
    await tell(node, OPEN);
  });

  it("counts connections by protocol, and names the clients that still use plaintext", async () => {
    const count = async (protocol: string): Promise<number> => {
      const metrics = await pageText(`http://${node.addresses.http}/metrics`);
      const line = new RegExp(
        `^grpc_server_connections\\{port="client",protocol="${protocol}"\\} (\\d+)$`,
        "m",
      );
      return Number(line.exec(metrics)?.[1]);
    };
    const [plaintext, tls] = [await count("plaintext"), await count("tls")];
    const one = await node.connectClient();
    node.tls = tlsOptions(authority, null);
    const other = await node.connectClient();
    await putKey(one, { key: "f", value: "1" });
    await putKey(other, { key: "f", value: "1" });

    expect([await count("plaintext"), await count("tls")]).toEqual([plaintext + 1, tls + 1]);
    expect(node.logLines.filter((line) => line.includes('"client uses plaintext"'))).toEqual([
      expect.stringContaining('"host":"127.0.0.1"'),
    ]);
    node.tls = undefined;
    one.close();
    other.close();
    await eventually(async () => expect(await count("plaintext")).toBe(plaintext));
  });

  const putOnce = async (): Promise<boolean> => {
    const connection = await node.connectClient();
    const answer = await putKey(connection, { key: "c", value: "1" }).catch(() => null);
    connection.close();
    return answer !== null;
  };
});

describe.each(["peer", "admin"] as const)("the %s port", (port) => {
  it("accepts only members once TLS is required, and says why it refuses others", async () => {
    const member = await authority.issue();
    node.tls = tlsOptions(authority, member);
    await tell(node, { ...OPEN, peers: PeerMode.PEERS_REQUIRE });

    for (const [own, reason] of [
      [null, "this port requires a member's certificate, and the connection has none"],
      [await authority.issueExpired(), "the certificate has expired"],
      [await others.issue(), "the certificate is signed by a CA that this port does not"],
      [
        await authority.issue({ dns: ["app.example.com"], ips: ["127.0.0.2"] }),
        "the certificate is for a name that no member of this cluster has",
      ],
    ] as const) {
      await closed(connect({ ...address(port), ...tlsOptions(authority, own) }));
      expect(reasons(node, port).join()).toContain(reason);
    }
    await closed(send(port, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
    expect(reasons(node, port)).toContain(
      "this port requires TLS, and the connection is plaintext",
    );
    const accepted = await handshake(port, tlsOptions(authority, member));
    accepted.destroy();
    await tell(node, OPEN);
    node.tls = undefined;
  });
});

it("accepts members of a CA whose root is missing", async () => {
  const middle = await TestCa.createIntermediate("middle");
  const before = await authority.issue();
  const pair = await middle.issue();
  await writeCertificates(join(folder, "tls"), { pair, trusted: [middle] });
  node.tls = tlsOptions(middle, pair);
  await reloaded(pair.certificate);
  await tell(node, { ...OPEN, peers: PeerMode.PEERS_REQUIRE });

  for (const port of ["peer", "admin"] as const) {
    (await handshake(port, node.tls)).destroy();
    await closed(connect({ ...address(port), ...tlsOptions(middle, before) }));
  }
  await tell(node, OPEN);
  await writeCertificates(join(folder, "tls"), { pair: before, trusted: [authority] });
  node.tls = undefined;
  await reloaded(before.certificate);
});

it("lets raftctl in by certificate files, and by those of the pod that it runs in", async () => {
  const pair = await authority.issue({ dns: ["localhost"] });
  const tlsDir = join(folder, "tls");
  await writeCertificates(tlsDir, { pair, trusted: [authority] });
  await reloaded(pair.certificate);
  node.tls = tlsOptions(authority, pair);
  await tell(node, { ...OPEN, client: ClientMode.CLIENT_REQUIRE, peers: PeerMode.PEERS_REQUIRE });
  const { client, admin } = node.addresses;
  const files = [
    `--cacert=${tlsDir}/ca.crt`,
    `--cert=${tlsDir}/tls.crt`,
    `--key=${tlsDir}/tls.key`,
  ];
  const asAdmin = [`--admin-endpoint=${admin}`, `--admin-token-file=${join(folder, "token")}`];
  const inPod = { RAFT_TLS_DIR: tlsDir };

  expect(await raftctl(["kv", "put", "e", "1", `--endpoint=${client}`, ...files])).toBe(0);
  expect(await raftctl(["kv", "get", "e", `--endpoint=https://${client}`], inPod)).toBe(0);
  expect(await raftctl(["member", "list", ...asAdmin, ...files])).toBe(0);
  expect(await raftctl(["member", "list", ...asAdmin], inPod)).toBe(0);
  expect(await raftctl(["kv", "get", "e", `--endpoint=${client}`, "--timeout=2"])).not.toBe(0);
  expect(await raftctl(["member", "list", ...asAdmin, "--timeout=2"])).not.toBe(0);
  await tell(node, OPEN);
  node.tls = undefined;
});

/** Its exit code. */
async function raftctl(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<number | null> {
  const [program, ...before] = commandOf("raftctl");
  const child = spawn(program, [...before, ...args], {
    stdio: "ignore",
    env: { ...process.env, ...environment },
  });
  return await new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", resolve);
  });
}

it("demands after a restart what it demanded before, and serves probes in plaintext", async () => {
  const member = await authority.issue();
  node.tls = tlsOptions(authority, member);
  await tell(node, { ...OPEN, client: ClientMode.CLIENT_REQUIRE, peers: PeerMode.PEERS_REQUIRE });
  await node.stop();

  node = await start();

  await closed(send("admin", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
  expect((await fetchPage(`http://${node.addresses.http}/livez`)).status).toBe(200);
  node.tls = tlsOptions(authority, member);
  await eventually(async () => expect((await node.status()).ready).toBe(true));
  await tell(node, OPEN);
  node.tls = undefined;
});

it("shows a renewed certificate to new connections, and keeps those that are open", async () => {
  node.tls = tlsOptions(authority, null);
  const before = await node.connectClient();
  const pair = await authority.issue();

  await writeCertificates(join(folder, "tls"), { pair, trusted: [authority, others] });

  const { tls } = await reloaded(pair.certificate);
  expect(tls?.trusted).toHaveLength(2);
  expect(await putKey(before, { key: "d", value: "1" })).not.toBeNull();
  before.close();
  node.tls = undefined;
});

it("keeps its certificate while the files do not belong together, and says so", async () => {
  const good = (await node.status()).tls?.certificate;
  const [one, other] = [await authority.issue(), await authority.issue()];

  await writeCertificates(join(folder, "tls"), {
    pair: { certificate: one.certificate, key: other.key },
    trusted: [authority],
  });

  await eventually(async () =>
    expect((await node.status()).tls).toMatchObject({
      certificate: good,
      problem: "tls.key is not the key of the certificate in tls.crt",
    }),
  );
});

function address(port: "client" | "peer" | "admin"): ReturnType<typeof endpoint> {
  return endpoint(node.addresses[port]);
}

function send(port: "client" | "peer" | "admin", text: string): Socket {
  const socket = connectPlaintext(address(port));
  socket.write(text);
  return socket;
}

function handshake(
  port: "client" | "peer" | "admin",
  options: ConnectionOptions,
): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...address(port), ...options });
    socket.once("error", reject);
    socket.once("secureConnect", () => resolve(socket));
  });
}

/** Waits until the node shows this certificate. */
async function reloaded(certificate: string): Promise<raft.v1.StatusResponse> {
  const { createHash, X509Certificate } = await import("node:crypto");
  const raw = new X509Certificate(certificate).raw;
  const fingerprint = createHash("sha256").update(raw).digest("hex");
  return await eventually(async () => {
    const status = await node.status();
    expect(status.tls?.certificate).toBe(fingerprint);
    return status;
  });
}

function post(path: string, body: object): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const request = httpsRequest(
      { ...address("client"), path, method: "POST", ca: authority.certificate },
      (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("end", () => resolve(JSON.parse(Buffer.concat(chunks).toString())));
      },
    );
    request.on("error", reject);
    request.end(JSON.stringify(body));
  });
}
