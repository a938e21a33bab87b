import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { FakeApiServer } from "../../support/fake-api-server.ts";
import { forwardPorts } from "../../support/fake-port-forward.ts";
import { pageText } from "../../support/fetch-page.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";
import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import { SharedNode } from "./shared-node.ts";

it("shows the data of a deleted tenant, and deletes only such data", async () => {
  const shared = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => shared.close());
  const server = new FakeApiServer();
  await server.start();
  onTestFinished(() => server.stop());
  server.upgrade = forwardPorts(new Map([["demo-0:2382", shared.node.addresses.admin]]));
  server.create("raftclusters", raftCluster("demo"));
  const member = { nodeID: "1", podName: "demo-0", ordinal: 0, address: "a", role: "Voter" };
  const status = { members: [{ ...member, ready: true, storeID: "store" }] };
  server.change("raftclusters", "demo", { status }, "status");
  const data = { token: Buffer.from(shared.node.token).toString("base64") };
  server.create("secrets", { metadata: { name: "demo-admin-token" }, data });
  const raftctl = await RaftctlProcess.create("");
  const kubeconfig = join(raftctl.root, "kubeconfig");
  await writeFile(kubeconfig, server.kubeConfig().exportConfig());
  const tenant = (...words: string[]): Promise<Finished> =>
    raftctl.run("tenant", ...words, `--kubeconfig=${kubeconfig}`, "--timeout=600");
  const metric = async (): Promise<readonly string[]> => {
    const page = await pageText(`http://${shared.node.addresses.http}/metrics`);
    return page.match(/^raft_tenant_retained_bytes.*$/gm) ?? [];
  };
  await shared.users.setDefaultLimits({ watches: 7 });
  for (const name of ["gone", "live"]) {
    await (await shared.add({ name, limits: { storageBytes: 2048 } })).put("k", "1");
    await shared.storedBytes(name);
  }
  await shared.users.delete("gone");

  expect(await metric()).toEqual(['raft_tenant_retained_bytes{prefix="tenants/gone/"} 79']);
  expect((await tenant("list")).stdout).toMatch(
    /tenants\/gone\/ +retained +- +79 B.*\ntenants\/live\/ +live +live +79 B +2.0 KiB +7 +-/,
  );
  expect(await tenant("delete", "live", "--yes")).toMatchObject({ code: 1 });
  expect(await tenant("delete", "gone")).toMatchObject({ code: 64 });
  expect(await shared.root.list()).toHaveLength(2);
  expect(await tenant("delete", "gone", "--yes")).toMatchObject({ code: 0 });

  expect(await shared.root.list()).toEqual(["tenants/live/k=1"]);
  expect(await metric()).toEqual([]);
  expect(JSON.parse((await tenant("list", "--json")).stdout)).toMatchObject({
    tenants: [{ user: "live", state: "live", storedBytes: 79, limits: { watches: 7 } }],
  });
});
