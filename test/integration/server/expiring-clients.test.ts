import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { KeyPair } from "../../../src/operator/cluster-certificates/issue.ts";
import { DAY_MS } from "../../../src/tls/expiry.ts";
import { pageText } from "../../support/fetch-page.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";

const WARNING_MS = 14 * DAY_MS;

it("makes a client reconnect, and reports it only if it still has its old certificate", async () => {
  const folder = await createNodeFolder();
  const [members, clients] = [await TestCa.create("members"), await TestCa.create("clients")];
  const tls = join(folder, "tls");
  const files = { pair: await members.issue(), trusted: [members], clientAuthorities: [clients] };
  await writeCertificates(tls, files);
  const args = [`--tls-dir=${tls}`];
  const node = await RaftNodeProcess.start({ folder, peerAddress: "127.0.0.1:2380", args });
  onTestFinished(() => node.close());
  await node.lead();
  const open = async (pair: KeyPair): Promise<ClientHttp2Session> => {
    const session = connect(`https://${node.addresses.client}`, tlsOptions(members, pair));
    onTestFinished(() => session.destroy());
    await once(session, "remoteSettings");
    return session;
  };
  const series = async (name: string): Promise<readonly string[]> =>
    (await pageText(`http://${node.addresses.http}/metrics`))
      .split("\n")
      .filter((line) => line.startsWith(name))
      .map((line) => line.slice(name.length));
  /** The margin grows until even a busy machine connects before the time of the warning. */
  const openEarly = async (marginMs: number) => {
    const user = `team/${marginMs}`;
    const dueMs = Math.ceil((Date.now() + marginMs) / 1000) * 1000;
    const pair = await clients.issueUntil(user, dueMs + WARNING_MS);
    const session = await open(pair);
    const isEarly = Date.now() < dueMs;
    return { user, pair, session, isEarly, seconds: (dueMs + WARNING_MS) / 1000 };
  };
  expect(await series("raft_tls_client_certificate_expiry_timestamp_seconds")).toEqual([]);
  let first = await openEarly(1000);
  for (let marginMs = 2000; !first.isEarly; marginMs *= 2) {
    first.session.destroy();
    first = await openEarly(marginMs);
  }
  const { user, pair, session, seconds } = first;
  const reported = `raft_tls_expiring_client_timestamp_seconds{user="${user}"`;

  const [, , reason] = await once(session, "goaway");
  expect(String(reason)).toMatch(/certificate expires soon/);
  await open(await clients.issueTo(user));
  expect(await series(reported)).toEqual([]);

  await open(pair);
  expect(await series(reported)).toEqual([`,address="127.0.0.1"} ${seconds}`]);
  expect(await series("raft_tls_client_certificate_expiry_timestamp_seconds")).toEqual([
    ` ${seconds}`,
  ]);
});
