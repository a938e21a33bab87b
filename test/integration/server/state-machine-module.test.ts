import { status as GRPC_STATUS } from "@grpc/grpc-js";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { CLIENT } from "../../../src/gen/methods.ts";
import type { raft } from "../../../src/gen/proto.js";
import { newFolder, startNode } from "../../support/test-members.ts";
import { TestClient, bootstrap, bytes, leading, text } from "./grpc-client.ts";

const MODULE = fileURLToPath(new URL("counter-machine.mjs", import.meta.url));
const ARGS = [`--state-machine=${MODULE}`, "--state-machine-option=step=5"];

async function start(folder: string, args: readonly string[] = ARGS) {
  const node = await startNode({ folder, args });
  const admin = new TestClient(node.addresses.admin);
  const client = new TestClient(node.addresses.client);
  onTestFinished(() => {
    admin.close();
    client.close();
  });
  const propose = async (command: string) =>
    await client.unary(CLIENT.Propose, { data: bytes(command) });
  const query = async (request: raft.v1.QueryRequest.$Shape = {}) =>
    await client.unary(CLIENT.Query, request);
  return { node, admin, client, propose, query };
}

describe("a state machine from a module", () => {
  it("is replicated like the default one, and survives SIGKILL", async () => {
    const folder = await newFolder();
    const first = await start(folder);
    await bootstrap(first.admin);

    const answer = await first.propose("add");
    await first.propose("add");
    await first.node.stop("SIGKILL");
    const second = await start(folder);
    await leading(second.admin);

    expect(text(answer.result)).toBe("5");
    expect(text((await second.query()).result)).toBe("10");
    expect(text((await second.query({ serializable: true })).result)).toBe("10");
    expect(text((await second.propose("add")).result)).toBe("15");
  });

  it("keeps running if a callback uses the rows after its command", async () => {
    const folder = await newFolder();
    const module = join(folder, "late.mjs");
    writeFileSync(
      module,
      `export const apply = (_command, rows) => void setTimeout(() => rows.put("late", 1));
       export const query = (_request, rows) => rows.get("late");`,
    );
    const { node, admin, propose, query } = await start(folder, [`--state-machine=${module}`]);
    await bootstrap(admin);

    await propose("1");

    const logged = await node.line("a callback of the state machine has failed");
    expect(JSON.stringify(logged)).toContain("use context.timers");
    await propose("2");
    expect(text((await query()).result)).toBe("null");
  });

  it("rejects in its own words and leaves the etcd API away", async () => {
    const folder = await newFolder();
    const { admin, client, propose } = await start(folder);
    await bootstrap(admin);

    await expect(propose("subtract")).rejects.toMatchObject({
      code: GRPC_STATUS.INVALID_ARGUMENT,
      details: "only add is known",
    });
    await expect(client.put("a", "1")).rejects.toMatchObject({ code: GRPC_STATUS.UNIMPLEMENTED });
  });
});
