import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { rm, stat } from "node:fs/promises";
import { join } from "node:path";
import {
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
} from "@aws-sdk/client-s3";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { largeSnapshot } from "../../support/large-snapshot.ts";
import { installS3Server, S3Server } from "../../support/s3-server.ts";
import { poll } from "../../support/poll.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { serveSnapshot } from "../../support/fake-kv-server.ts";
import { canMount, type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { sized } from "../../support/test-size.ts";
import { note } from "../../support/note.ts";

const SPEC = "  replicas: 1\n  resources: { limits: { memory: 256Mi } }\n";
const BUCKET = "backups";
/** Of 1 MiB each: several parts of an upload. */
const LIVE_VALUES = sized({ short: 20, full: 100 });
const program = installS3Server();

const REPORT = 'process.on("exit",()=>console.error("KIB",process.resourceUsage().maxRSS))';
/** Lets a program print how much memory it has used. */
const MEASURED = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(REPORT)}` };

function peakMib({ stderr }: Finished): number {
  return Math.round(Number(/KIB (\d+)/.exec(stderr)?.[1]) / 1024);
}

describe.skipIf(program === null)("snapshots in S3 (needs pip)", () => {
  let server: S3Server;

  beforeAll(async () => {
    server = await S3Server.start(program ?? "");
    Object.assign(process.env, server.environment);
  });
  afterAll(async () => {
    await server?.close();
  });

  function run(
    raftctl: RaftctlProcess,
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): Promise<Finished> {
    const given = { ...server.environment, AWS_ENDPOINT_URL: server.endpoint, ...environment };
    return raftctl.start(["snapshot", ...args], given).finished;
  }

  /** Complete objects, and the parts of incomplete ones. */
  async function storedUnder(prefix: string): Promise<readonly string[]> {
    const request = { Bucket: BUCKET, Prefix: prefix };
    const { Contents = [] } = await server.client.send(new ListObjectsV2Command(request));
    const { Uploads = [] } = await server.client.send(new ListMultipartUploadsCommand(request));
    return [...Contents, ...Uploads].map(({ Key = "" }) => Key);
  }

  it("restores a cluster that was saved to S3", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    const done = async (finished: Promise<Finished>): Promise<string> => {
      const { code, stdout, stderr } = await finished;
      expect(code, stderr).toBe(0);
      return stdout;
    };
    await done(raftctl.run("local", "up", "-f", raftctl.manifest, "--detach"));
    await done(raftctl.run("kv", "put", "a", "1"));

    const saved = JSON.parse(await done(run(raftctl, ["save", "s3://backups/it/", "--json"])));
    expect(saved).toMatchObject({
      path: expect.stringMatching(/^s3:\/\/backups\/it\/\d{8}T\d{6}Z-2\.snapshot$/) as string,
      revision: 2,
    });
    const status = JSON.parse(await done(run(raftctl, ["status", saved.path, "--json"])));
    expect(status).toEqual(saved);

    await done(run(raftctl, ["restore", saved.path, "back"]));
    await done(raftctl.run("local", "up", "back", "--detach", "--timeout=600"));
    expect(await done(raftctl.run("kv", "get", "a", "--cluster", "back"))).toBe("1\n");
  });

  it("refuses a damaged or truncated object, and restores nothing of it", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    const endpoint = await serveSnapshot(() => largeSnapshot(2));
    const key = "damage/whole";
    const path = `s3://${BUCKET}/${key}`;
    expect(await run(raftctl, ["save", path, "--endpoint", endpoint])).toMatchObject({ code: 0 });
    const { Body } = await server.client.send(new GetObjectCommand({ Bucket: BUCKET, Key: key }));
    const content = Buffer.from((await Body?.transformToByteArray()) ?? []);
    const flipped = Buffer.from(content);
    flipped[1_500_000] = 255 - (flipped[1_500_000] ?? 0);

    for (const [name, bytes, sentence] of [
      ["flipped", flipped, "is damaged or cut off"],
      ["short", content.subarray(0, 1_000_000), "is cut off"],
      ["empty", Buffer.alloc(0), "is empty, so it is not a snapshot"],
    ] as const) {
      await server.client.send(
        new PutObjectCommand({ Bucket: BUCKET, Key: `damage/${name}`, Body: bytes }),
      );
      const volume = join(raftctl.root, "volume");
      const damaged = `s3://${BUCKET}/damage/${name}`;
      const refused = await run(raftctl, ["restore", damaged, "--data-dir", volume]);

      expect(refused).toMatchObject({
        code: 78,
        stderr: expect.stringContaining(`${damaged} ${sentence}`) as string,
      });
      await expect(stat(volume)).rejects.toThrow("ENOENT");
      expect((await run(raftctl, ["status", damaged])).code).toBe(78);
    }
  });

  fullOnly?.it("names the setting that is wrong, and never replaces an object", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    const endpoint = await serveSnapshot(() => largeSnapshot(1));
    const save = (path: string, environment: Readonly<Record<string, string>> = {}) =>
      run(raftctl, ["save", path, "--endpoint", endpoint], environment);
    const path = "s3://backups/wrong/a";
    expect(await save(path)).toMatchObject({ code: 0, stderr: "" });

    const cases: readonly (readonly [Promise<Finished>, number, string])[] = [
      [save(path), 78, `${path} already exists`],
      [
        save("s3://nowhere/a"),
        78,
        `bucket nowhere does not exist at the S3 server ${server.endpoint}`,
      ],
      [save("s3://"), 64, "s3:// must have the form s3://BUCKET/KEY"],
      [save("s3://backups/wrong/b", { AWS_SECRET_ACCESS_KEY: "x" }), 78, "AWS_SECRET_ACCESS_KEY"],
      [save("s3://backups/wrong/b", { AWS_ACCESS_KEY_ID: "x" }), 78, "AWS_ACCESS_KEY_ID"],
      [
        save("s3://backups/wrong/b", { AWS_ENDPOINT_URL: "localhost" }),
        64,
        "--s3-endpoint must be",
      ],
      [run(raftctl, ["status", "s3://backups/none"]), 78, "no object s3://backups/none"],
    ];
    for (const [finished, code, sentence] of cases) {
      expect(await finished).toMatchObject({
        code,
        stderr: expect.stringContaining(sentence) as string,
      });
    }
    expect(await storedUnder("wrong/")).toEqual(["wrong/a"]);
  });

  it("leaves nothing of a transfer that is interrupted", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    const port = Number(new URL(server.endpoint).port);
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
    onTestFinished(() => proxy.close());
    const through = { AWS_ENDPOINT_URL: `http://${proxy.address}` };
    const endpoint = await serveSnapshot(() => largeSnapshot(64));
    const [path, kept] = ["s3://backups/cut/a", "s3://backups/kept/a"];
    expect((await run(raftctl, ["save", kept, "--endpoint", endpoint])).code).toBe(0);

    let isCut = false;
    const broken = await serveSnapshot(async function* () {
      let sent = 0;
      for await (const piece of largeSnapshot(64)) {
        sent += piece.length;
        if (sent > 40 * 1024 * 1024) {
          proxy.cut();
          isCut = true;
        }
        yield piece;
      }
    });
    // Each command retries for a minute, so they run side by side.
    const volume = join(raftctl.root, "volume");
    const [saving, restoring] = await Promise.all([
      run(raftctl, ["save", path, "--endpoint", broken], through),
      poll("the cut", () => isCut).then(() =>
        run(raftctl, ["restore", kept, "--data-dir", volume], through),
      ),
    ]);
    expect(saving).toMatchObject({
      code: 69,
      stderr: expect.stringContaining("does not answer") as string,
    });
    expect((await run(raftctl, ["status", path])).code).toBe(78);
    expect(restoring.code).toBe(69);
    await expect(stat(volume)).rejects.toThrow("ENOENT");
  });

  fullOnly?.it.skipIf(!canMount)(
    "says that a server may be full (needs root on Linux)",
    async () => {
      const disk = await createTempFolder("s3-full-");
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=24m", "tmpfs", disk]);
      onTestFinished(async () => {
        execFileSync("umount", ["--lazy", disk]);
        await rm(disk, { recursive: true, force: true });
      });
      const small = await S3Server.start(program ?? "", { parent: disk });
      onTestFinished(() => small.close());
      const raftctl = await RaftctlProcess.create(SPEC);
      const endpoint = await serveSnapshot(() => largeSnapshot(64));
      const through = { AWS_ENDPOINT_URL: small.endpoint };
      const path = "s3://backups/full/a";

      expect(await run(raftctl, ["save", path, "--endpoint", endpoint], through)).toMatchObject({
        code: 69,
        stderr: expect.stringContaining("its storage may be full") as string,
      });
      expect((await run(raftctl, ["status", path], through)).code).toBe(78);
    },
  );

  it("saves a cluster while it is written to, and restores it", async () => {
    const raftctl = await RaftctlProcess.create("  replicas: 1\n");
    await raftctl.run("local", "up", "-f", raftctl.manifest, "--detach", "--timeout=3600");
    const { endpoint } = await raftctl.ready();
    const put = async (key: string, value: Buffer): Promise<void> => {
      const pair = { key: Buffer.from(key).toString("base64"), value: value.toString("base64") };
      const url = `http://${endpoint}/v3/kv/put`;
      // A busy machine may lose an answer; the same write again does no harm.
      await eventually(async () => {
        const answer = await fetch(url, { method: "POST", body: JSON.stringify(pair) });
        expect(answer.status, await answer.text()).toBe(200);
      });
    };
    for (let number = 0; number < LIVE_VALUES; number += 1) {
      await put(`large/${number}`, randomBytes(1024 * 1024));
    }
    const end = new AbortController();
    const saving = run(raftctl, ["save", "s3://backups/live/a", "--endpoint", endpoint]);
    void saving.finally(() => end.abort());
    let written = 0;
    for (; !end.signal.aborted; written += 1) {
      await put("meanwhile", Buffer.from(String(written)));
    }
    const saved = await saving;
    expect(saved.code, saved.stderr).toBe(0);
    expect(written).toBeGreaterThan(0);
    await raftctl.run("local", "stop");

    const restored = await run(raftctl, ["restore", "s3://backups/live/a", "back"]);
    expect(restored.code, restored.stderr).toBe(0);
    const up = await raftctl.run("local", "up", "back", "--detach", "--timeout=3600");
    expect(up.code, up.stderr).toBe(0);
    const keys = await raftctl.run(
      "kv",
      "get",
      "large/",
      "--prefix",
      "--limit=2000",
      "--keys-only",
      "--json",
    );
    expect(JSON.parse(keys.stdout)).toHaveLength(LIVE_VALUES);
  });

  fullOnly?.it("needs less than 512 MiB of memory for 1 GiB", async () => {
    const raftctl = await RaftctlProcess.create(SPEC);
    const endpoint = await serveSnapshot(() => largeSnapshot(1024));
    const path = "s3://backups/large/a";
    const volume = join(raftctl.root, "volume");
    for (const args of [
      ["save", path, "--endpoint", endpoint],
      ["restore", path, "--data-dir", volume],
    ]) {
      const finished = await run(raftctl, args, MEASURED);

      expect(finished.code, finished.stderr).toBe(0);
      expect(peakMib(finished)).toBeLessThan(512);
      note(`snapshot ${args[0]} of 1 GiB: ${peakMib(finished)} MiB`);
    }
  });
});
