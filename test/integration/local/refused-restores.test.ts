import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { SharedNode } from "../tenants/shared-node.ts";
import { asRoot, done } from "./tenant-helpers.ts";

const { v1 } = raft;

let shared: SharedNode;

beforeAll(async () => {
  shared = await SharedNode.start({ hasUsers: true });
});
afterAll(() => shared?.close());

/** Matches a refusal that gives this reason, and ends with a command that has this option. */
function refusal(reason: string, option: string): object {
  const text = `nothing was changed: .*${reason}.*\n.*run: .* restore .*${option}( [^\n]*)?\n$`;
  return { code: 78, stderr: expect.stringMatching(text) };
}

it("refuses the files of a namesake, and a revision that the login cannot reach", async () => {
  const other = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => other.close());
  await other.users.put({ name: "ann" }, { password: "first" });
  await shared.users.put({ name: "ann" }, { password: "second" });
  const namesake = await other.logIn("ann", "first");
  const ann = await shared.logIn("ann", "second");
  const revision = (await ann.put("a", "own")).header?.revision ?? 0;
  for (let count = 0; count <= revision; count += 1) {
    await namesake.put("a", "foreign");
  }
  const [there, { raftctl, run }] = [await asRoot(other), await asRoot(shared)];
  const at = (name: string): string => join(raftctl.root, name);
  await Promise.all([
    done(there.run("tenant", "save", "ann", at("saved"), "--login=ann:first")),
    done(there.run("tenant", "export", "ann", at("exported"))),
    done(there.run("snapshot", "save", at("whole"))),
  ]);
  const restore = (file: string, ...args: readonly string[]) =>
    run("tenant", "restore", "ann", at(file), "--yes", ...args);
  const login = "--login=ann:second";

  const foreign = "another tenant with the name ann";
  expect(
    await Promise.all([restore("saved"), restore("exported", login), restore("whole")]),
  ).toMatchObject([
    refusal(foreign, "--from-tenant ann"),
    refusal(foreign, "--from-tenant ann"),
    refusal(foreign, "--from-tenant tenants/ann/"),
  ]);
  expect(await restore("saved", login, "--from-tenant=ann")).toMatchObject(
    refusal("cannot raise the cluster's revision", "--keep-revision"),
  );
  expect(await ann.list()).toEqual(["a=own"]);

  await done(restore("saved", login, "--from-tenant=ann", "--keep-revision"));
  expect(await ann.list()).toEqual(["a=foreign"]);
});

it("refuses to restore an open tenant under its running clients", async () => {
  const { raftctl, run } = await asRoot(shared);
  await shared.users.put({ name: "bob" }, { password: "secret" });
  const bob = await shared.logIn("bob", "secret");
  await bob.put("a", "saved");
  const file = join(raftctl.root, "saved");
  await done(run("tenant", "save", "bob", file));
  await bob.put("a", "later");
  const watch = bob.watch();
  watch.create({ key: "a" });
  expect(await watch.receive()).toMatchObject({ created: true });
  const restore = ["tenant", "restore", "bob", file, "--yes", "--login=bob:secret"];

  const refused = await run(...restore);

  expect(refused).toMatchObject(refusal("bob still has clients", "--ignore-clients"));
  expect(refused.stderr).not.toContain("secret");
  expect(await bob.list()).toEqual(["a=later"]);
  await done(run(...restore, "--ignore-clients"));
  expect(await bob.list()).toEqual(["a=saved"]);
});

it("refuses the keys of a tenant that a mirror was still filling, and no others", async () => {
  const { raftctl, run } = await asRoot(shared);
  const cat = await shared.add({ name: "cat" });
  await cat.put("a", "saved");
  await shared.root.put("elsewhere", "saved");
  const [half, complete] = [join(raftctl.root, "half"), join(raftctl.root, "complete")];
  const [{ root }, space, response] = [shared, "tenants/cat/", v1.SpaceChangeResponse];
  await root.call("raft.v1.Spaces/Close", [v1.CloseSpaceRequest, response], {
    space,
    state: "target",
  });
  await done(run("snapshot", "save", half));
  await root.call("raft.v1.Spaces/Copy", [v1.CopyToSpaceRequest, response], {
    space,
    attempt: 1,
    part: "whole",
    note: JSON.stringify({ isComplete: true }),
  });
  await done(run("snapshot", "save", complete));
  await root.call("raft.v1.Spaces/Open", [v1.OpenSpaceRequest, response], {
    space,
    attempt: 1,
    step: 1,
  });
  await cat.put("a", "later");

  const refused = refusal("a mirror was copying into tenants/cat/", "--accept-data-loss");
  expect(
    await Promise.all([
      run("tenant", "restore", "cat", half, "--yes"),
      run("kv", "restore", "tenants/", half, "--yes"),
      run("kv", "restore", "tenants/cat/a", half, "--yes"),
      run("kv", "restore", "elsewhere", half, "--yes"),
    ]),
  ).toMatchObject([refused, refused, refused, { code: 0 }]);
  expect(await cat.list()).toEqual(["a=later"]);

  await done(run("kv", "restore", space, half, "--yes", "--accept-data-loss"));
  expect(await cat.list()).toEqual(["a=saved"]);
  await done(run("tenant", "restore", "cat", complete, "--yes"));
});
