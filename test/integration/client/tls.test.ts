import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { connect } from "../../../src/client/connect.ts";
import { startTlsCluster } from "../../support/tls-cluster.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const MODULE = fileURLToPath(
  new URL("../../suites/package/programs/released/counter.js", import.meta.url),
);

it("a client with the cluster's certificates is served, and others learn why they are not", async () => {
  const folder = await createTestFolder("client-tls-");
  const { cluster, environment } = await startTlsCluster({
    folder,
    clientCertificates: "Require",
    args: [`--state-machine=${MODULE}`],
  });
  onTestFinished(() => cluster.close());
  const [ca, cert, key] = await Promise.all(
    ["CACERT", "CERT", "KEY"].map((name) => readFile(environment[`ETCDCTL_${name}`] ?? "")),
  );
  const endpoint = cluster.node(1).addresses.client;

  using client = connect([endpoint], { tls: { ca, cert, key }, timeoutMs: Infinity });
  expect((await client.session().propose("add hits 2")).toString()).toBe("2");
  // Also after the only member that it was given.
  await expect.poll(() => client.endpoints).toHaveLength(3);
  await cluster.kill(1);
  expect((await client.query("hits")).toString()).toBe("2");

  const [other = ""] = client.endpoints.filter((address) => address !== endpoint);
  using stranger = connect([other], { timeoutMs: 2000 });
  await expect(stranger.query("hits")).rejects.toMatchObject({ outcome: "notDone" });
  using doubtful = connect([other], { tls: { cert, key }, timeoutMs: 2000 });
  await expect(doubtful.query("hits")).rejects.toThrow(/certificate/);
});
