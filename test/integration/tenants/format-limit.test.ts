import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { raft } from "../../../src/gen/proto.js";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../src/model/format-versions.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { UserManager } from "../../support/user-client.ts";

it("keeps a low limit on the format across kill -9, but holds nothing back for it", async () => {
  const first = await RaftNodeProcess.start();
  onTestFinished(() => first.close());
  const request = raft.v1.StatusRequest.encode({ formatLimit: { version: 12 } }).finish();
  expect(await first.admin("Status", request, () => true)).toBe(true);
  await first.lead();
  await eventually(() => expect(existsSync(join(first.folder, "data/format-limit"))).toBe(true));
  await first.stop();
  const node = await RaftNodeProcess.start({ folder: first.folder });
  const users = new UserManager(node);
  onTestFinished(async () => {
    users.close();
    await node.stop();
  });
  await node.ready();

  await users.put({ name: "ann" });

  expect(await node.status()).toMatchObject({
    formatVersionUsed: FORMAT_VERSION_CHECKPOINTS,
    formatVersionLimit: 12,
  });
});
