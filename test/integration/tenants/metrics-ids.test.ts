import { expect, it, onTestFinished } from "vitest";
import { AdminClient } from "../../../src/operator/admin/admin-client.ts";
import { UserAdminClient } from "../../../src/operator/admin/user-admin.ts";
import { raft } from "../../../src/gen/proto.js";
import { DAY_MS } from "../../../src/tls/expiry.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { SharedNode } from "./shared-node.ts";

const OPTIONS = { deadlineMs: WAIT_MAX_MS, signal: new AbortController().signal };
const KEY = "1".repeat(32);

const targetOf = ({ addresses, token }: RaftNodeProcess) => ({ address: addresses.admin, token });
const pageOf = (node: RaftNodeProcess) => pageText(`http://${node.addresses.http}/metrics`);
const tell = (node: RaftNodeProcess, metricsKey: string) =>
  new AdminClient().status(targetOf(node), { ...OPTIONS, userLabels: { metricsKey } });

it("labels users, tenants and certificates with ids, also after a restart", async () => {
  const shared = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => shared.close());
  const { node } = shared;
  await shared.users.put({ name: "hidden-live" });
  await shared.users.put({ name: "hidden-gone" });
  await shared.users.put({
    name: "hidden-root",
    access: raft.v1.UserAccess.USER_ACCESS_ROOT,
    keyPrefix: "",
  });
  await shared.storedBytes("hidden-gone");
  const expiring = await shared.clientCa.issueUntil("hidden-live", Date.now() + DAY_MS);
  await shared.connectWith(expiring).put("k", "v");
  const idsOf = async (member: RaftNodeProcess): Promise<readonly string[]> =>
    (await new UserAdminClient().listMetricsIds(targetOf(member), OPTIONS)).map(
      ({ metricsId }) => metricsId,
    );
  expect(await idsOf(node)).toEqual([]);

  await tell(node, "2".repeat(32));
  const withOtherKey = await idsOf(node);
  expect(await tell(node, KEY)).toMatchObject({ metricsKey: KEY });
  const [gone, live, root] = await idsOf(node);
  // The ids of tenants follow from the data, so a restore into a new cluster keeps them.
  expect(withOtherKey.slice(0, 2)).toEqual([gone, live]);
  expect(withOtherKey[2]).not.toBe(root);
  await shared.users.delete("hidden-gone");

  const page = await pageOf(node);
  expect(page).not.toContain("hidden");
  expect(page).toContain(`raft_user_keys{user="${live}"} 1`);
  expect(page).toContain(`raft_user_watches{user="${root}"}`);
  expect(page).toContain(`raft_tenant_retained_bytes{prefix="${gone}"}`);
  expect(page).toContain(`raft_tls_expiring_client_timestamp_seconds{user="${live}"`);
  await expect(tell(node, "short")).rejects.toThrow("user_labels.metrics_key must be empty or 32");

  await node.stop();
  const restarted = await RaftNodeProcess.start({
    folder: node.folder,
    args: [`--tls-dir=${node.folder}/tls`],
  });
  onTestFinished(() => restarted.close());
  await eventually(async () => expect(await pageOf(restarted)).toContain(`user="${root}"`));
  await tell(restarted, "");
  expect(await pageOf(restarted)).toContain('raft_user_watches{user="hidden-root"}');
});
