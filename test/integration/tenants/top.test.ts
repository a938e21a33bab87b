import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { UsageView } from "../../../src/cli/raftctl/top/usage-view.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { eventually } from "../../support/eventually.ts";
import { freePort } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import { findKubeApiServer, KubeApiServer } from "../../support/kube-apiserver.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { UserClient } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

const API_SERVER = findKubeApiServer() ?? "";

async function setup() {
  const shared = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => shared.close());
  const raftctl = await RaftctlProcess.create("");
  const tokenFile = join(raftctl.root, "token");
  await writeFile(tokenFile, shared.node.token);
  const common = ["top", `--admin-token-file=${tokenFile}`, "--interval=1", "--timeout=600"];
  const top = (args: readonly string[], endpoints = shared.node.addresses.admin) =>
    raftctl.run(...common, `--admin-endpoint=${endpoints}`, ...args);
  const view = async (...args: string[]): Promise<UsageView> => {
    const { code, stdout } = await top(["--json", ...args]);
    expect(code).toBe(0);
    return JSON.parse(stdout) as UsageView;
  };
  return { shared, top, view };
}

/** Repeats `call` until `check` has passed. */
async function under(call: () => Promise<unknown>, check: () => Promise<void>): Promise<void> {
  const load = new AbortController();
  const repeat = async (): Promise<void> => {
    while (!load.signal.aborted) {
      await call();
    }
  };
  await Promise.all([repeat(), eventually(check).finally(() => load.abort())]);
}

it("shows what each tenant and prefix stores, with escaped keys, and only to the owner", async () => {
  const { shared, top, view } = await setup();
  const ann = await shared.add({ name: "ann", limits: { storageBytes: 2 ** 20 } });
  const gone = await shared.add({ name: "gone" });
  await gone.put("\u001B[2J\n\u00FF/key", "1");
  await shared.storedBytes("gone");
  await shared.users.delete("gone");
  for (const name of ["a", "a", "b", "c"]) {
    await ann.put(`/registry/pods/default/${name}`, "x".repeat(50_000));
  }
  await ann.delete("/registry/pods/default/c");
  const watch = ann.watch();
  watch.create({ key: "/registry/pods/", rangeEnd: "/registry/pods0" });
  await watch.receive();
  const figures = { storedBytes: await shared.storedBytes("ann"), keys: 2, watches: 1 };

  expect(await view()).toMatchObject({
    users: [
      { name: "ann", ...figures, storageLimitBytes: 2 ** 20, connections: 2 },
      { kind: "retained", name: "tenants/gone/", keys: 1 },
      { kind: "others" },
    ],
    prefixes: [
      { tenant: "ann", prefix: "/registry/pods/", ...figures },
      { prefix: String.raw`\x1b[2J\x0a\xff/` },
    ],
  });
  const { stdout } = await top(["--tenant=ann"]);
  expect(stdout).toMatch(/^ann +196 KiB +1.0 MiB +19% +2 /m);
  expect(stdout).not.toContain("gone");
  expect(await top(["--tenant=bob"])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('"bob"'),
  });
  expect(await top(["--sort=size"])).toMatchObject({ code: 64 });
  expect(
    await top([], `127.0.0.1:${await freePort()},${shared.node.addresses.admin}`),
  ).toMatchObject({
    code: 69,
    stdout: expect.stringContaining("/registry/pods/"),
  });

  await shared.users.put({ name: "bob" }, { password: "password" });
  const bob = await shared.logIn("bob", "password");
  const atAdmin = new UserClient(shared.node.addresses.admin, {
    headers: { authorization: `Bearer ${bob.login.headers?.["token"]}` },
  });
  onTestFinished(() => atAdmin.close());
  const ask = (client: UserClient) =>
    client.exchange("raft.v1.Usage/CountPrefixes", Buffer.alloc(0));
  await expect(ask(bob)).rejects.toMatchObject({ code: RPC_CODE.UNIMPLEMENTED });
  await expect(ask(atAdmin)).rejects.toMatchObject({ code: RPC_CODE.UNAUTHENTICATED });
  await watch.leave();
});

it("shows the calls that a tenant's limits delay and refuse", async () => {
  const { shared, view } = await setup();
  const ann = await shared.add({ name: "ann", limits: { storageBytes: 1024, callsPerSecond: 10 } });
  await shared.storedBytes("ann");

  await under(
    () => Promise.allSettled([ann.put("jobs/1", "x".repeat(2000)), ann.list("jobs/", "jobs0")]),
    async () => {
      const { users, prefixes } = await view();
      for (const row of [users[0], prefixes[0]]) {
        expect(row?.callsPerSecond).toBeGreaterThan(0);
        expect(row?.delayedPerSecond).toBeGreaterThan(0);
        expect(row?.refusedPerSecond).toBeGreaterThan(0);
      }
    },
  );
});

fullOnly?.it.skipIf(!existsSync(API_SERVER))(
  "names a kube-apiserver's flood of events first (needs kube-apiserver)",
  async () => {
    const { shared, view } = await setup();
    await (await shared.add({ name: "calm" })).put("/registry/pods/default/a", "x".repeat(300_000));
    await shared.users.put({ name: "noisy" });
    const { certificate, key } = await shared.clientCa.issueTo("noisy");
    const files = { "ca.crt": shared.memberCa.certificate, "tls.crt": certificate, "tls.key": key };
    await using server = await KubeApiServer.start(API_SERVER, {
      address: shared.node.addresses.client,
      files,
    });
    const event = {
      metadata: { generateName: "web." },
      involvedObject: { kind: "Pod", namespace: "default", name: "web" },
      message: "Back-off restarting failed container. ".repeat(20),
    };

    await under(
      () => server.call("POST", "/api/v1/namespaces/default/events", event),
      async () => {
        const { users, prefixes } = await view();
        expect(users[0]?.name).toBe("noisy");
        expect(prefixes[0]).toMatchObject({ tenant: "noisy", prefix: "/registry/events/" });
        expect(prefixes[0]?.callsPerSecond).toBeGreaterThan(0);
      },
    );
  },
);
