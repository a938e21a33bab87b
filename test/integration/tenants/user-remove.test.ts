import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { FakeApiServer } from "../../support/fake-api-server.ts";
import { forwardPorts } from "../../support/fake-port-forward.ts";
import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";
import { SharedNode } from "./shared-node.ts";

it("user remove refuses a user that has a RaftUser for this cluster", async () => {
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
  for (const name of ["declared", "elsewhere", "gone"]) {
    const command = `kubectl edit raftuser ${name} --namespace default`;
    await shared.users.put({ name: `default/${name}`, command });
  }
  const spec = {
    access: "Tenant",
    authentication: { type: "Certificate" },
    retentionPolicy: { whenDeleted: "Retain" },
  };
  for (const [name, clusterName] of Object.entries({ declared: "demo", elsewhere: "original" })) {
    server.create("raftusers", { metadata: { name }, spec: { ...spec, clusterName } });
  }
  const raftctl = await RaftctlProcess.create("");
  const kubeconfig = join(raftctl.root, "kubeconfig");
  await writeFile(kubeconfig, server.kubeConfig().exportConfig());
  const remove = (name: string): Promise<Finished> =>
    raftctl.run("user", "remove", name, "--yes", `--kubeconfig=${kubeconfig}`, "--timeout=600");

  expect(await remove("default/declared")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("kubectl delete raftuser declared --namespace default"),
  });
  expect(await remove("default/elsewhere")).toMatchObject({ code: 0 });
  expect(await remove("default/gone")).toMatchObject({ code: 0 });

  const { users, tenants } = await shared.users.list("");
  expect(users.map(({ name }) => name)).toEqual(["default/declared"]);
  expect(tenants).toHaveLength(3);
});
