import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from "node:http2";
import { Agent, get } from "node:https";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { createSecureContext } from "node:tls";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { failureText } from "../../../src/cli/raftctl/connect/failure-texts.ts";
import { MAINTENANCE, WATCH } from "../../../src/gen/methods.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { MemberLink } from "../../../src/mirror/adapters/member-link.ts";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { DAY_MS } from "../../../src/tls/expiry.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";

const WARNING_MS = 14 * DAY_MS;
const EARLIEST = "raft_tls_client_certificate_expiry_timestamp_seconds";

let members: TestCa;
let clients: TestCa;
let node: RaftNodeProcess;

beforeAll(async () => {
  const folder = await createNodeFolder();
  [members, clients] = [await TestCa.create("members"), await TestCa.create("clients")];
  const tls = join(folder, "tls");
  const files = { pair: await members.issue(), trusted: [members], clientAuthorities: [clients] };
  await writeCertificates(tls, files);
  // The streams on a released connection end after the request timeout.
  const args = [`--tls-dir=${tls}`, "--request-timeout-ms=5000"];
  node = await RaftNodeProcess.start({ folder, peerAddress: "127.0.0.1:2380", args });
  await node.lead();
});

afterAll(() => node.close());

/** Returns the rest of each line of the member's metrics that has this beginning. */
async function series(beginning: string): Promise<readonly string[]> {
  return (await pageText(`http://${node.addresses.http}/metrics`))
    .split("\n")
    .filter((line) => line.startsWith(beginning))
    .map((line) => line.slice(beginning.length));
}

function reportsOf(user: string): Promise<readonly string[]> {
  return series(`raft_tls_expiring_client_timestamp_seconds{user="${user}"`);
}

/**
 * Connects with a certificate shortly before it has only `leftMs` left. The margin grows until even
 * a busy machine manages that.
 */
async function connectEarly<Client extends Disposable>(
  name: string,
  open: (pair: KeyPair) => Promise<Client>,
  leftMs = WARNING_MS,
) {
  for (let marginMs = 1000; ; marginMs *= 2) {
    const user = `${name}/${marginMs}`;
    const dueMs = Math.ceil((Date.now() + marginMs) / 1000) * 1000;
    const pair = await clients.issueUntil(user, dueMs + leftMs);
    const client = await open(pair);
    if (Date.now() < dueMs) {
      onTestFinished(() => client[Symbol.dispose]());
      return { user, pair, client, seconds: (dueMs + leftMs) / 1000 };
    }
    client[Symbol.dispose]();
  }
}

async function openHttp2(pair: KeyPair, settings = {}) {
  const options = { ...tlsOptions(members, pair), settings };
  const session = connect(`https://${node.addresses.client}`, options);
  const goaway = new Promise((resolve) => {
    session.once("goaway", (_code, _id, reason) => resolve(String(reason)));
  });
  await once(session, "remoteSettings");
  return { session, goaway, [Symbol.dispose]: () => session.destroy() };
}

/** Begins a gRPC call, and returns its stream and its final status code. */
function call(
  session: ClientHttp2Session,
  path: string,
): { readonly stream: ClientHttp2Stream; readonly code: Promise<number> } {
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
  const stream = session.request(headers);
  const code = new Promise<number>((resolve) => {
    const read = (fields: Readonly<Record<string, unknown>>): void => {
      if ("grpc-status" in fields) {
        resolve(Number(fields["grpc-status"]));
      }
    };
    stream.on("response", read).on("trailers", read);
    stream.on("close", () => resolve(Number.NaN));
  });
  return { stream, code };
}

it("makes a client reconnect, and reports it only if it still has its old certificate", async () => {
  expect(await series(EARLIEST)).toEqual([]);
  const { user, pair, client, seconds } = await connectEarly("app", openHttp2);

  expect(await client.goaway).toMatch(/certificate expires soon/);
  using _renewed = await openHttp2(await clients.issueTo(user));
  expect(await reportsOf(user)).toEqual([]);

  const unrenewed = await openHttp2(pair);
  expect(await reportsOf(user)).toEqual([`,address="127.0.0.1"} ${seconds}`]);
  expect(await series(EARLIEST)).toEqual([` ${seconds}`]);
  unrenewed[Symbol.dispose]();
  await eventually(async () => expect(await series(EARLIEST)).not.toEqual([` ${seconds}`]));
});

it("waits for a slow snapshot, and then ends a watch so that it can be resumed", async () => {
  const { client } = await connectEarly("slow", async (pair) => {
    // Without a window, the member can send nothing of the snapshot.
    const opened = await openHttp2(pair, { initialWindowSize: 0 });
    const watch = call(opened.session, WATCH.Watch.path);
    const snapshot = call(opened.session, MAINTENANCE.Snapshot.path);
    snapshot.stream.end(Buffer.alloc(5));
    await Promise.race([once(snapshot.stream, "response"), snapshot.code]);
    const later = await openHttp2(pair);
    onTestFinished(() => later[Symbol.dispose]());
    return { ...opened, watch, snapshot, later };
  });
  const { session, watch, snapshot, later } = client;

  // Connections are released in their order, so the first one has been passed over by now.
  await later.goaway;
  expect(session.closed).toBe(false);
  session.settings({ initialWindowSize: 65_535 });
  expect((await buffer(snapshot.stream)).length).toBeGreaterThan(0);
  expect(await snapshot.code).toBe(RPC_CODE.OK);
  expect(await watch.code).toBe(RPC_CODE.UNAVAILABLE);
});

it("tells a client of HTTP/1.1 in a response that its connection ends", async () => {
  const { client } = await connectEarly("json", async (pair) => {
    const agent = new Agent({ ...tlsOptions(members, pair), keepAlive: true });
    const ask = async (): Promise<string | undefined> => {
      const request = get(`https://${node.addresses.client}/version`, { agent });
      const [response] = (await once(request, "response")) as [IncomingMessage];
      await buffer(response);
      return request.reusedSocket ? response.headers.connection : "a new connection";
    };
    await ask();
    return { ask, [Symbol.dispose]: () => agent.destroy() };
  });

  let header = await client.ask();
  while (header === "keep-alive") {
    header = await client.ask();
  }
  expect(header).toBe("close");
  expect(node.logLines.join("\n")).not.toContain("MaxListeners");
});

it("does not report a mirror whose files were renewed after it had connected", async () => {
  const { user, client } = await connectEarly("mirror", async (pair) => {
    const files = { pair, readCount: 0 };
    const ending = new AbortController();
    const { signal } = ending;
    const options = async () => {
      files.readCount += 1;
      const secureContext = createSecureContext(tlsOptions(members, files.pair));
      const endpoints = [node.addresses.client];
      return { endpoints, security: { secureContext }, timeoutMs: WAIT_MAX_MS, signal };
    };
    const side = { tenant: "", options, describe: failureText, firstEndpoint: 0, isPatient: true };
    const link = new MemberLink({ name: "Source", ...side }, signal);
    const read = () => link.read("root", MAINTENANCE.Status, {});
    await read();
    Object.assign(files, { pair: await clients.issueTo("renewed"), readCount: 0 });
    return { files, read, [Symbol.dispose]: () => ending.abort() };
  });

  await eventually(async () => {
    await client.read();
    expect(client.files.readCount).toBeGreaterThan(0);
  });
  expect(await reportsOf(user)).toEqual([]);
});

it("closes a connection when its certificate expires", async () => {
  const { client } = await connectEarly("last-minute", openHttp2, 0);

  expect(await client.goaway).toMatch(/certificate has expired/);
});
