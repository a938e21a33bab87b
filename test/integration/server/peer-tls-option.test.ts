import { join } from "node:path";
import { expect, it } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { PLAINTEXT_WARNING } from "../../../src/tls/policy.ts";
import { eventually } from "../../support/eventually.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startCluster } from "../../support/test-members.ts";

const NODES = [1, 2, 3];
const { PEERS_REQUIRE } = raft.v1.TlsPolicy.PeerMode;

async function prepare() {
  const tlsDir = join(await createTestFolder("peer-tls-"), "tls");
  const authority = await TestCa.create("cluster");
  const pair = await authority.issue();
  await writeCertificates(tlsDir, { pair, trusted: [authority] });
  const argsOf = new Map<number, readonly string[]>();
  const cluster = await startCluster({ size: 3, args: [`--tls-dir=${tlsDir}`], argsOf });
  /** Checks that the others serve while the member is down, and that it has their write later. */
  const restart = async (id: number, ...args: readonly string[]): Promise<void> => {
    const value = `${id} ${args.join(" ")}`;
    argsOf.set(id, args);
    const node = await cluster.restart(id, () => cluster.put((id % 3) + 1, "meanwhile", value));
    node.tls = tlsOptions(authority, pair);
    await cluster.put(id, "after", value);
    expect(await cluster.get(id, "meanwhile")).toBe(value);
  };
  const switchToTls = async (): Promise<void> => {
    for (const mode of ["Prefer", "Require"]) {
      for (const id of NODES) {
        await restart(id, `--peer-tls=${mode}`);
      }
    }
  };
  return { cluster, switchToTls };
}

it("warns of plaintext, and switches to TLS by the manual's steps without an outage", async () => {
  const { cluster, switchToTls } = await prepare();
  await eventually(() => expect(cluster.node(1).logLines.join("\n")).toContain(PLAINTEXT_WARNING));

  await switchToTls();

  for (const id of NODES) {
    expect((await cluster.node(id).status()).tls?.policy?.peers).toBe(PEERS_REQUIRE);
  }
});
