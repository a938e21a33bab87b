import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { RESTORE_PLAN } from "../../../src/model/closure.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { UserManager } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

const { v1 } = raft;
const REFUSAL =
  /needs format version 13, but the cluster's owner allows at most 12.*maxFormatVersion/;

async function tellLimit(node: RaftNodeProcess, version: number): Promise<void> {
  const request = v1.StatusRequest.encode({ formatLimit: { version } }).finish();
  expect(await node.admin("Status", request, () => true)).toBe(true);
}

it("refuses what needs a newer format than the operator allows, even after kill -9", async () => {
  const first = await RaftNodeProcess.start();
  onTestFinished(() => first.close());
  await first.lead();
  await tellLimit(first, 12);
  await eventually(() => expect(existsSync(join(first.folder, "data/format-limit"))).toBe(true));
  await first.stop();
  const node = await RaftNodeProcess.start({ folder: first.folder });
  const users = new UserManager(node);
  onTestFinished(async () => {
    users.close();
    await node.stop();
  });
  await node.ready();

  await expect(users.put({ name: "ann" })).rejects.toThrow(REFUSAL);
  expect(await node.status()).toMatchObject({ formatVersionUsed: 12, formatVersionLimit: 12 });
  await tellLimit(node, 0);
  await users.put({ name: "ann" });
});

it.each([
  ["fence", { state: "fenced" }],
  ["tenant restore", { state: "target", plan: RESTORE_PLAN }],
])("lets a %s pass the limit, but not the target of a mirror", async (_name, closing) => {
  const shared = await SharedNode.start({ hasUsers: true, nodeArgs: ["--max-format-version=13"] });
  onTestFinished(() => shared.close());
  const codecs = [v1.CloseSpaceRequest, v1.SpaceChangeResponse] as const;
  const close = (request: object) => shared.root.call("raft.v1.Spaces/Close", codecs, request);

  await expect(close({ state: "target" })).rejects.toThrow("allows at most 13");
  await close(closing);

  expect((await shared.node.status()).formatVersionUsed).toBe(15);
});

it("creates a cluster within the limit, but passes it rather than stay open", async () => {
  const shared = await SharedNode.start({ hasUsers: false, nodeArgs: ["--max-format-version=6"] });
  onTestFinished(() => shared.close());
  await shared.root.put("key", "x".repeat(10_000));
  expect((await shared.node.status()).formatVersionUsed).toBeLessThanOrEqual(6);

  await shared.users.setMode(v1.AuthMode.AUTH_MODE_REQUIRE);

  await expect(shared.connect().list()).rejects.toThrow("user name is empty");
});
