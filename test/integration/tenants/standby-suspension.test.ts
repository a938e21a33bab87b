import { expect, it, onTestFinished } from "vitest";
import { SPACES } from "../../../src/gen/methods.ts";
import { raft } from "../../../src/gen/proto.js";
import { SecretClient } from "../../support/secret-client.ts";
import { startCluster } from "../../support/test-members.ts";
import { UserManager } from "../../support/user-client.ts";

const NOTE = '{"kind":"note"}';
const SUSPENDED = "has suspended this tenant";

/** A standby with the tenants ann and bob, whose mirror has written one entry. */
async function startStandby(suspended: readonly string[]) {
  const cluster = await startCluster({ size: 1 });
  const users = new UserManager(cluster.node(1));
  onTestFinished(() => users.close());
  await users.setMode(raft.v1.AuthMode.AUTH_MODE_REQUIRE);
  for (const name of ["ann", "bob"]) {
    await users.put({ name }, { password: "secret" });
  }
  const connect = (login: Readonly<Record<string, string>>): SecretClient => {
    const client = new SecretClient(cluster.node(1).addresses.client, login);
    onTestFinished(() => client[Symbol.dispose]());
    return client;
  };
  const root = (): SecretClient => connect({ token: cluster.node(1).token });
  await root().call(SPACES.Close, { state: "target", copiesUsers: true });
  await root().call(SPACES.Copy, { attempt: 1, note: NOTE, part: "whole" });
  const tell = async (names: readonly string[]): Promise<void> => {
    const suspendedTenants = { keyPrefixes: names.map((name) => `tenants/${name}/`) };
    const request = raft.v1.StatusRequest.encode({ suspendedTenants }).finish();
    await cluster.node(1).admin("Status", request, Boolean);
  };
  await tell(suspended);
  const put = (username: string) => connect({ username, password: "secret" }).put("a");
  return { cluster, users, root, tell, put };
}

it("opens a standby with the suspensions of its own spec, also without an operator", async () => {
  const { cluster, root, put } = await startStandby(["ann", "unknown"]);
  await cluster.kill(1);
  await cluster.start(1);
  await cluster.node(1).ready();

  await root().call(SPACES.Open, { attempt: 1, step: 1 });

  expect(await put("ann")).toContain(SUSPENDED);
  expect(await put("bob")).toBe("OK");
});

it("leaves nothing behind of a suspension that ends before or after the promotion", async () => {
  const { users, root, tell, put } = await startStandby(["ann", "bob"]);
  await tell(["ann"]);
  await root().call(SPACES.Open, { attempt: 1, step: 1 });
  expect(await put("bob")).toBe("OK");

  await users.suspend("tenants/ann/", false);
  expect(await put("ann")).toBe("OK");
});

it("lets a request be repeated after its suspensions, but not after an entry of the mirror", async () => {
  const { root, put } = await startStandby(["ann"]);
  // The last copied revision is incomplete, so only the last entry of this request is refused.
  const changes = [{ kv: { key: Buffer.from("k"), modRevision: 5 } }];
  await root().call(SPACES.Copy, { attempt: 1, step: 1, note: NOTE, part: "whole", changes });
  const open = (step: number, hidesHistory: boolean) =>
    root().call(SPACES.Open, { attempt: 1, step, hidesHistory });
  await expect(open(2, false)).rejects.toThrow("the last copied revision is incomplete");
  const { step, note } = await root().call(SPACES.Describe, {});
  expect([step, JSON.parse(note)]).toEqual([3, JSON.parse(NOTE)]);

  await expect(open(1, true)).rejects.toThrow("ABORTED");
  await open(2, true);

  expect(await put("ann")).toContain(SUSPENDED);
});
