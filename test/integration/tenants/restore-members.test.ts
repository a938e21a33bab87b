import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { startCluster } from "../../support/test-members.ts";
import { clusterLogin, UserClient, UserManager } from "../../support/user-client.ts";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";

interface Setting {
  /** A client of the tenant `ann`, connected to the last member. */
  readonly ann: UserClient;
  /** Runs a tenant command for `ann`, with the endpoints of all members. */
  readonly run: (verb: "save" | "restore") => Promise<Finished>;
}

/** Creates a tenant with a limit of 1 MB, saves it with a value of 300 kB, and changes its keys. */
async function saveAndChange(cluster: RaftCluster): Promise<Setting> {
  const nodes = [...cluster.nodes.values()];
  const last = nodes.at(-1)!;
  const users = new UserManager(last);
  const root = new UserClient(last.addresses.client, { headers: clusterLogin(last) });
  await eventually(() => users.setMode(raft.v1.AuthMode.AUTH_MODE_REQUIRE));
  const user = { name: "ann", limits: { storageBytes: 1_000_000 } };
  await eventually(() => users.put(user, { password: "secret" }));
  const token = await eventually(() => root.authenticate("ann", "secret"));
  const ann = new UserClient(last.addresses.client, { headers: { token } });
  onTestFinished(() => [users, root, ann].forEach((client) => client.close()));
  const raftctl = await RaftctlProcess.create("");
  const environment = { RAFT_ADMIN_TOKEN_FILE: join(raftctl.root, "token"), TMPDIR: raftctl.root };
  await writeFile(environment.RAFT_ADMIN_TOKEN_FILE, last.token);
  const endpoints = `--endpoint=${nodes.map(({ addresses }) => addresses.client).join()}`;
  const run: Setting["run"] = (verb) => {
    const args = ["tenant", verb, "ann", join(raftctl.root, "saved"), endpoints, "--timeout=600"];
    return raftctl.start(verb === "save" ? args : [...args, "--yes"], environment).finished;
  };
  await ann.put("a", "1".repeat(300_000), await ann.grant(5));
  await ann.grant(6);
  expect(await run("save")).toMatchObject({ code: 0 });
  await ann.put("a", "2".repeat(300_000));
  await ann.put("surplus", "");
  return { ann, run };
}

it("restores a tenant in three members, and finds its clients at any of them", async () => {
  const cluster = await startCluster({ size: 3 });
  const { ann, run } = await saveAndChange(cluster);
  const watch = ann.watch();
  watch.create({ key: "other" });
  expect(await watch.receive()).toMatchObject({ created: true });

  expect(await run("restore")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("ann still has clients (open watches: 1)"),
  });

  expect((await ann.list()).map((line) => line.slice(0, 3))).toEqual(["a=1"]);
  expect((await ann.leases()).toSorted()).toEqual(["5", "6"]);
  // This fits only if the member that did not get the writes has released the history too.
  await ann.put("b", "3".repeat(600_000));
});
