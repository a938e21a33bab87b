import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { CLIENT } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { openChannel } from "../../../src/grpc/unary-client.ts";
import { connect, type Member, type StampedRowRules, startMember } from "../../../src/index.ts";
import { AdminClient } from "../../../src/operator/admin/admin-client.ts";
import { eventually } from "../../support/eventually.ts";
import { freePort } from "../../support/free-port.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const TOKEN = "a-token-of-enough-letters";
const CALL = { deadlineMs: 60_000, signal: new AbortController().signal };
const WHO: StampedRowRules = {
  apply: (_command, _rows, { caller }) => caller,
  query: (_request, _rows, { caller }) => caller,
};

async function prepare() {
  const folder = await createTestFolder("member-auth-");
  const address = `127.0.0.1:${await freePort()}`;
  const [members, users] = [await TestCa.create("members"), await TestCa.create("users")];
  await writeFile(join(folder, "token"), TOKEN);
  await writeCertificates(join(folder, "tls"), {
    trusted: [members],
    pair: await members.issue(),
    clientAuthorities: [users],
  });
  const start = async (more: Readonly<Record<string, string>> = {}): Promise<Member> => {
    const nodeOptions = {
      "admin-token-file": join(folder, "token"),
      "tls-dir": join(folder, "tls"),
      "tick-ms": "20",
      ...more,
    };
    const member = await startMember({
      folder: join(folder, "data"),
      address,
      peers: [],
      stateMachine: WHO,
      nodeOptions,
    });
    onTestFinished(() => member.close());
    await eventually(() => member.propose(1));
    return member;
  };
  const tlsOf = async (name: string, signer = users) => {
    const { certificate: cert, key } = await signer.issueTo(name);
    return { tls: { ca: members.certificate, cert, key } };
  };
  return { folder, address, start, tlsOf };
}

/** Returns the caller's name as a command and a query see it. */
async function namesOf(
  member: { readonly addresses: { readonly client: string } },
  options: Parameters<typeof connect>[1] = {},
) {
  using client = connect([member.addresses.client], { timeoutMs: 60_000, ...options });
  return [String(await client.session().propose("1")), String(await client.query("1"))];
}

function setMode({ addresses }: Member, mode: "Off" | "Allow" | "Require"): Promise<void> {
  const call = { mode, command: "set it", forMember: true } as const;
  return new AdminClient().setAuthMode({ address: addresses.admin, token: TOKEN }, call, CALL);
}

const REFUSED = { code: "UNAUTHENTICATED", outcome: "notDone" };

describe("the clients of a custom state machine", () => {
  it("need a trusted certificate or the token, and are known by name", async () => {
    const { start, tlsOf } = await prepare();
    const member = await start({ "auth-mode": "Require" });
    expect(await namesOf(member, await tlsOf("broker"))).toEqual(['"broker"', '"broker"']);
    expect(await namesOf(member, { token: TOKEN })).toEqual(['"root"', '"root"']);
    const foreign = await tlsOf("broker", await TestCa.create("others"));
    for (const options of [{}, { token: `${TOKEN}-old` }, foreign]) {
      await expect(namesOf(member, options)).rejects.toMatchObject(REFUSED);
    }
    const page = async (path: string, headers = {}): Promise<number> =>
      (await fetch(`http://${member.addresses.client}${path}`, { headers })).status;
    expect(await page("/metrics")).toBe(401);
    expect(await page("/metrics", { authorization: `Bearer ${TOKEN}` })).toBe(200);
    expect(await page("/livez")).toBe(200);
    await expect(setMode(member, "Off")).rejects.toThrow("--auth-mode=Require");
  });

  it("follow the mode on the volume, also on an open stream and after a restart", async () => {
    const { folder, start, tlsOf } = await prepare();
    const member = await start();
    expect(await namesOf(member, await tlsOf("broker"))).toEqual(["null", "null"]);
    const target = { address: member.addresses.admin, token: TOKEN };
    const hosts = async () =>
      (await new AdminClient().status(target, CALL)).memberAuth?.anonymousHosts;
    expect(await hosts()).toEqual([]);
    await namesOf(member);
    expect(await hosts()).toEqual(["127.0.0.1"]);

    await setMode(member, "Allow");
    expect(await namesOf(member, await tlsOf("broker"))).toEqual(['"broker"', '"broker"']);
    const channel = openChannel(member.addresses.client, { isShared: false, security: null });
    onTestFinished(() => channel.close());
    const stream = channel.makeBidiStreamRequest(
      CLIENT.ProposeStream.path,
      (sequence: number) =>
        Buffer.from(raft.v1.ProposeRequest.encode({ sequence, data: Buffer.from("1") }).finish()),
      (bytes) => Buffer.from(raft.v1.ProposeResponse.decode(bytes).result).toString(),
    );
    const answers = stream[Symbol.asyncIterator]();
    stream.write(1);
    expect((await answers.next()).value).toBe("null");

    await setMode(member, "Require");
    const { lastIndex } = member.node.status();
    stream.write(2);
    await expect(answers.next()).rejects.toMatchObject({ code: RPC_CODE.UNAVAILABLE });
    expect(member.node.status().lastIndex).toBe(lastIndex);

    await member.close();
    const restarted = await start();
    await expect(namesOf(restarted)).rejects.toMatchObject(REFUSED);
    await restarted.close();
    await writeFile(join(folder, "data/auth-mode"), "Requ");
    await expect(start()).rejects.toThrow('must hold Off, Allow or Require, found "Requ"');
  });

  it("keep needing credentials without the option, until it names another mode", async () => {
    const { start } = await prepare();
    await (await start({ "auth-mode": "Require" })).close();

    const closed = await start();
    await expect(namesOf(closed)).rejects.toMatchObject(REFUSED);
    await closed.close();
    await (await start({ "auth-mode": "Off" })).close();

    expect(await namesOf(await start())).toEqual(["null", "null"]);
  });

  it("need credentials and TLS in a new cluster that other machines can reach", async () => {
    const { start, tlsOf } = await prepare();
    const member = await start({ "listen-client": "0.0.0.0:0" });
    const addresses = { client: member.addresses.client.replace("0.0.0.0", "127.0.0.1") };
    const { tls } = await tlsOf("broker");

    expect(await namesOf({ addresses }, { tls })).toEqual(['"broker"', '"broker"']);
    await expect(namesOf({ addresses }, { tls: { ca: tls.ca } })).rejects.toMatchObject(REFUSED);
    const target = { address: member.addresses.admin, token: TOKEN };
    expect((await new AdminClient().status(target, CALL)).tls?.policy.client).toBe("Require");
    expect(await member.query(1)).toBeNull();
  });

  it("are not closed behind the public token, by default or by the folder", async () => {
    const { folder, address, start } = await prepare();
    const options = { folder: join(folder, "data"), address, peers: [], stateMachine: WHO };
    const exposed = startMember({ ...options, nodeOptions: { "listen-client": "0.0.0.0:0" } });
    await expect(exposed).rejects.toThrow("the default admin token is public");

    await (await start({ "auth-mode": "Require" })).close();

    await expect(startMember(options)).rejects.toThrow("the default admin token is public");
  });

  it("cannot be required with the public token of members on one machine", async () => {
    const options = { folder: "unused", address: "127.0.0.1:1", peers: [], stateMachine: WHO };
    await expect(
      startMember({ ...options, nodeOptions: { "auth-mode": "Require" } }),
    ).rejects.toThrow("the default admin token is public");
  });
});
