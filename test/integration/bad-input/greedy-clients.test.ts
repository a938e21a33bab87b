import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { etcdserverpb, v3electionpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { commandOf } from "../../support/programs.ts";
import { newFolder } from "../../support/test-members.ts";
import { CODE, type NodeProbe, startProbed } from "./bad-input-node.ts";
import { type ProbeAnswer, answerOf, framed } from "./grpc-probe.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { note } from "../../support/note.ts";

const MEMORY_LIMIT_MIB = 256;
const LIMITED = {
  args: [`--memory-limit-mb=${MEMORY_LIMIT_MIB}`],
  // What the node advises where Node.js cannot restart itself with a smaller heap.
  environment: { NODE_OPTIONS: "--max-old-space-size=77 --max-semi-space-size=16" },
};
const CONNECTIONS = 20;

/**
 * The most memory that the process ever had, without its program files, which the system can drop;
 * 0 where the system does not say it.
 */
async function peakMib(node: NodeProbe): Promise<number> {
  const text = await readFile(`/proc/${node.process.pid}/status`, "utf8").catch(() => "");
  const mib = (name: string): number =>
    Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(text)?.[1] ?? 0) / 1024;
  return mib("VmHWM") - mib("RssFile");
}

async function expectServing(node: NodeProbe): Promise<void> {
  const peak = await peakMib(node);
  note(`at most ${Math.round(peak)} of ${MEMORY_LIMIT_MIB} MiB`);
  expect(peak).toBeLessThan(MEMORY_LIMIT_MIB);
  expect((await node.put("after", "1")).code).toBe(CODE.ok);
  expect((await node.status()).ready).toBe(true);
}

describe("a client that wants all memory of a small node", () => {
  it("gets none for halves of requests, of whatever kind", async () => {
    const node = await startProbed(await newFolder(), LIMITED);
    const methods = [
      "/etcdserverpb.KV/Put",
      "/etcdserverpb.Watch/Watch",
      "/etcdserverpb.Lease/LeaseKeepAlive",
      "/raft.v1.Client/ProposeStream",
      "/v3lockpb.Lock/Lock",
    ];
    const half = framed(new Uint8Array(1.5 * MIB)).subarray(0, MIB);

    const answers = Array.from({ length: CONNECTIONS }, () => {
      const probe = node.connect("client");
      return methods.map((method) => {
        const stream = probe.request(method);
        const answer = answerOf(stream);
        stream.write(half);
        return answer;
      });
    }).flat();
    const refused = await Promise.race(answers);

    expect(refused).toMatchObject({ code: CODE.resourceExhausted });
    await expectServing(node);
  });

  it("gets a share for what its messages decompress to, for as long as they wait", async () => {
    const node = await startProbed(await newFolder(), LIMITED);
    const campaign = (lease: number, value: Uint8Array): Uint8Array =>
      v3electionpb.CampaignRequest.encode({ name: Buffer.from("e"), lease, value }).finish();
    for (const ID of [7, 8]) {
      const grant = etcdserverpb.LeaseGrantRequest.encode({ ID, TTL: 3600 }).finish();
      await node.client.call("/etcdserverpb.Lease/LeaseGrant", grant);
    }
    const method = "/v3electionpb.Election/Campaign";
    expect((await node.client.call(method, campaign(7, Buffer.from("v")))).code).toBe(CODE.ok);
    const request = framed(gzipSync(campaign(8, new Uint8Array(1.4 * MIB))), { flag: 1 });
    const refused: ProbeAnswer[] = [];

    for (let count = 0; count < 60; count += 1) {
      const probe = count % 20 === 0 ? node.connect("client") : node.client;
      void probe
        .send(method, request, { "grpc-encoding": "gzip" })
        .then((answer) => refused.push(answer));
    }

    // A tenth of the memory limit has room for 18 of them.
    await eventually(() => expect(refused.length).toBeGreaterThanOrEqual(60 - 18));
    const answers = refused.map(({ code, sentence }) => `${code} ${sentence}`);
    expect([...new Set(answers)]).toEqual([
      expect.stringMatching(/^8 the requests of all clients take more than \d+ bytes/),
    ]);
    await expectServing(node);
  });

  it("gets none for a long list in JSON", async () => {
    const node = await startProbed(await newFolder(), LIMITED);
    const body = `{"success": [${"{},".repeat(900_000)}{}]}`;

    const answers = await Promise.all(
      Array.from({ length: 10 }, async () => {
        const url = `http://${node.process.addresses.client}/v3/kv/txn`;
        const answer = await fetch(url, { method: "POST", body });
        return `${answer.status} ${await answer.text()}`;
      }),
    );

    for (const answer of answers) {
      expect(answer).toMatch(
        /^(?:400 .*a request may have 60000 fields|429 .*the requests of all clients)/,
      );
    }
    await expectServing(node);
  });
});

describe("clients that read their snapshot slowly", () => {
  it("do not keep a backup out that has the token", async () => {
    const folder = await newFolder();
    const node = await startProbed(folder);
    for (let count = 0; count < 10; count += 1) {
      await node.put(`large-${count}`, new Uint8Array(MIB));
    }
    const snapshot = "/etcdserverpb.Maintenance/Snapshot";
    const slow = [1, 2].map(() => {
      const stream = node.connect("client").request(snapshot);
      stream.on("error", () => undefined);
      stream.end(framed(new Uint8Array(0)));
      return stream;
    });
    await Promise.all(
      slow.map((stream) => new Promise((resolve) => void stream.once("response", resolve))),
    );
    await eventually(async () => {
      const { code } = await node.client.call(snapshot, new Uint8Array(0));
      expect(code).toBe(CODE.resourceExhausted);
    });

    const file = join(folder, "backup");
    const [program, ...args] = commandOf("raftctl");
    const endpoint = `--endpoint=${node.process.addresses.client}`;
    const save = [...args, "snapshot", "save", file, endpoint, "--json"];
    const environment = { ...process.env, RAFT_ADMIN_TOKEN_FILE: join(folder, "token") };
    const run = promisify(execFile);

    await expect(run(program, save)).rejects.toThrow("too many requests");
    const { stdout } = await run(program, save, { env: environment });
    expect(JSON.parse(stdout)).toMatchObject({ path: file });
  });
});
