import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { transform } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { connect } from "../../../src/client/index.ts";
import { eventually } from "../../support/eventually.ts";
import { readBlocks } from "../../support/manual.ts";
import { USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startCluster } from "../../support/test-members.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

it("the manual's outbox delivers each message, although a receiver, a worker and the leader fail", async () => {
  const folder = await createTestFolder("outbox-");
  await mkdir(join(folder, "node_modules"));
  await symlink(ROOT, join(folder, "node_modules/raftcluster"));
  for (const { file, text } of readBlocks("docs/extending/outbox.md")) {
    const { code } = await transform(text, { loader: "ts" });
    await writeFile(join(folder, String(file).replace(".ts", ".mjs")), code);
  }
  const args = [`--state-machine=${join(folder, "shop.mjs")}`];
  const cluster = await startCluster({ size: 3, elections: USUAL_ELECTIONS, args });
  const endpoints = [1, 2, 3].map((nodeId) => cluster.node(nodeId).addresses.client);
  const client = connect(endpoints, { timeoutMs: Infinity });
  onTestFinished(() => client.close());
  const expected = new Map<string, string>();
  for (let item = 0; item < 15; item += 1) {
    const id = await client
      .session()
      .propose(JSON.stringify({ command: "order", input: `${item}` }));
    expected.set(String(id), `ordered: ${item}`);
  }

  // The first worker gets no response before it dies, and the second one an error at first.
  let status: number | null = null;
  let requests = 0;
  const received = new Map<string, string>();
  const receiver = createServer((request, response) => {
    void request.toArray().then((pieces) => {
      requests += 1;
      if (status === 200) {
        received.set(String(request.headers["idempotency-key"]), pieces.join(""));
      }
      if (status !== null) {
        response.writeHead(status).end();
        status = 200;
      }
      return undefined;
    });
  });
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => receiver.close().closeAllConnections());
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const startWorker = () => {
    const program = [join(folder, "deliver.mjs"), endpoints.join(), url];
    const worker = spawn(process.execPath, program, { stdio: "ignore" });
    onTestFinished(() => void worker.kill("SIGKILL"));
    return worker;
  };

  const unlucky = startWorker();
  await eventually(() => expect(requests).toBeGreaterThan(0));
  unlucky.kill("SIGKILL");
  const exited = once(unlucky, "exit");
  const leader = await cluster.leader();
  await Promise.all([exited, cluster.kill(leader)]);
  status = 500;
  startWorker();

  await eventually(async () =>
    expect(String(await client.query('{"query":"nextDue"}'))).toBe("null"),
  );
  expect(received).toEqual(expected);
});
