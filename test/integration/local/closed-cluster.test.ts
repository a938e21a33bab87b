import { expect, it } from "vitest";
import { clientEndpoints, readCluster } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { SecretClient } from "../../support/secret-client.ts";
import { closeAsStandby, openStandby } from "../../support/whole-gate.ts";

const CLUSTER = "  replicas: 1\n  auth: {mode: Allow}\n";
const USER = `---
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftUser
metadata: {name: app}
spec: {clusterName: it, access: Root, authentication: {type: Password}}
`;
const CLOSED = "closed to clients until its mirror is promoted";

it("starts a closed cluster, shows it as healthy, and creates its users when it opens", async () => {
  const raftctl = await RaftctlProcess.create(CLUSTER);
  const up = () => raftctl.run("local", "up", "--detach", "--timeout=600", "-f", raftctl.manifest);
  const read = async () => (await readCluster(raftctl.root, { namespace: "default", name: "it" }))!;
  const connect = async () => new SecretClient(clientEndpoints(await read())[0]!, {});
  expect(await up()).toMatchObject({ code: 0 });
  using before = await connect();
  await closeAsStandby(before);
  await raftctl.run("local", "stop");

  await raftctl.specify(CLUSTER + USER);
  const started = await up();
  expect(started.code, started.stderr).toBe(0);
  expect(started.stderr).toContain(`RaftCluster default/it is ${CLOSED}`);
  expect((await read()).resource.status?.phase).toBe("Closed");
  const status = await raftctl.run("status");
  expect([status.code, status.stdout]).toEqual([0, expect.stringContaining(CLOSED)]);

  using after = await connect();
  await openStandby(after);
  expect(await up()).toMatchObject({ code: 0 });
  await eventually(async () => {
    const { resource, state } = await read();
    expect(resource.status?.conditions).toContainEqual(
      expect.objectContaining({ type: "Closed", status: "False", reason: "TargetOpened" }),
    );
    expect(state.users?.[0]?.status?.conditions?.[0]?.reason).toBe("Ready");
  });
});
