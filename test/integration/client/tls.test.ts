import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { connect } from "../../../src/client/connect.ts";
import { errorText } from "../../../src/utils/thrown.ts";
import { poll } from "../../support/poll.ts";
import { USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { startTlsCluster } from "../../support/tls-cluster.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const MODULE = fileURLToPath(
  new URL("../../suites/package/programs/released/counter.js", import.meta.url),
);

it("a client with the cluster's certificates is served, and others learn why they are not", async () => {
  const folder = await createTestFolder("client-tls-");
  const { cluster, environment } = await startTlsCluster({
    folder,
    elections: USUAL_ELECTIONS,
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
  // The first member list may lack an address, and only a request makes the client ask again.
  await poll("the client knows all members", async () => {
    await client.query("hits");
    return client.endpoints.length === 3;
  });
  // The client is still served after the only member that it was given has gone.
  await cluster.kill(1);
  expect((await client.query("hits")).toString()).toBe("2");

  const [other = ""] = client.endpoints.filter((address) => address !== endpoint);
  using stranger = connect([other], { timeoutMs: 2000 });
  await expect(stranger.query("hits")).rejects.toMatchObject({ outcome: "notDone" });
  // A request that times out before its first handshake has ended cannot know the reason.
  const reason = await poll("a handshake ends in time", async () => {
    using doubtful = connect([other], { tls: { cert, key }, timeoutMs: 2000 });
    const text = await doubtful.query("hits").then(() => "it was served", errorText);
    return text !== "no answer within 2000 ms" && text;
  });
  expect(reason).toMatch(/certificate/);
});
