import { join } from "node:path";
import { expect, it } from "vitest";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const SPEC = "  replicas: 1\n  resources: { limits: { memory: 256Mi } }\n";
const DENIED = expect.stringContaining("etcdserver: permission denied") as string;

async function post(endpoint: string, path: string, body: object): Promise<void> {
  const init = { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(`http://${endpoint}/v3/auth/${path}`, init);
  expect(response.status, `${path}: ${await response.text()}`).toBe(200);
}

it("raftctl may do everything in a cluster of its owner, and as a user what that user may", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  await raftctl.run("local", "up", "-f", raftctl.manifest, "--detach", "--timeout=600");
  const { endpoint } = await raftctl.ready();
  for (const name of ["root", "ann"]) {
    await post(endpoint, "user/add", { name, password: `${name}'s` });
  }
  const perm = { permType: "READWRITE", key: Buffer.from("a").toString("base64") };
  await post(endpoint, "role/add", { name: "r" });
  await post(endpoint, "role/grant", { name: "r", perm });
  await post(endpoint, "user/grant", { user: "ann", role: "r" });
  await post(endpoint, "user/grant", { user: "root", role: "root" });
  await post(endpoint, "enable", {});

  expect(await raftctl.run("kv", "put", "c", "1")).toMatchObject({ code: 0 });
  const asAnn = ["--login", "ann:ann's"];
  expect(await raftctl.run("kv", "put", "a", "1", ...asAnn)).toMatchObject({ code: 0 });
  expect(await raftctl.run("kv", "get", "c", ...asAnn)).toMatchObject({ code: 1, stderr: DENIED });
  const variables = { ETCDCTL_USER: "ann", ETCDCTL_PASSWORD: "ann's" };
  const get = ["kv", "get", "c", "--endpoint", endpoint];
  expect(await raftctl.start(get, variables).finished).toMatchObject({ code: 1, stderr: DENIED });
  // Like a cluster that is none of this user's, where nobody has a token.
  const elsewhere = { RAFTCTL_DIR: join(raftctl.root, "elsewhere") };
  expect(await raftctl.start(get, elsewhere).finished).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("user name is empty; log in with --login NAME:PASSWORD"),
  });
  const wrong = await raftctl.run("kv", "get", "a", "--login", "ann:other");
  expect(wrong.stderr).toContain("authentication failed, invalid user ID or password");

  const file = join(raftctl.root, "it.snapshot");
  expect(await raftctl.run("snapshot", "save", file)).toMatchObject({ code: 0 });
  await raftctl.run("local", "stop", "it");
  await raftctl.run("snapshot", "restore", file, "back");
  const up = await raftctl.run("local", "up", "back", "--detach", "--timeout=600");
  expect(up.stdout, up.stderr).toContain("3 members accept connections and writes");
  const restored = await raftctl.run("kv", "get", "c", "--cluster=back", ...asAnn);
  expect(restored).toMatchObject({ code: 1, stderr: DENIED });
});
