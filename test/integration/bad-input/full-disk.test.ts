import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { access, mkdir, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { dataFolder, newFolder } from "../../support/test-members.ts";
import { AcknowledgedPuts, CODE, type NodeProbe, startProbed } from "./bad-input-node.ts";
import type { ProbeAnswer } from "./grpc-probe.ts";
import { MIB } from "../../../src/utils/byte-units.ts";

const canMount = process.platform === "linux" && process.getuid?.() === 0;

function run(command: string, ...args: readonly string[]): string {
  const { status, stderr } = spawnSync(command, args, { encoding: "utf8" });
  return status === 0 ? "" : stderr;
}

const VOLUME_MIB = 192;
const VALUE_BYTES = 512 * 1024;

describe.skipIf(!canMount)("a node on a full disk (needs root on Linux)", () => {
  let folder: string;
  const ballast = (): string => join(dataFolder(folder), "ballast");

  beforeEach(async () => {
    folder = await newFolder();
    await mkdir(dataFolder(folder));
    expect(
      run("mount", "-t", "tmpfs", "-o", `size=${VOLUME_MIB}m`, "tmpfs", dataFolder(folder)),
    ).toBe("");
    onTestFinished(() => {
      // Lazily: the node of a failed test may still have it open.
      run("umount", "--lazy", dataFolder(folder));
    });
  });

  /**
   * Others take all that is left, in one step: else they could also take what the node gives up
   * meanwhile of the space that it holds.
   */
  async function fill(): Promise<void> {
    for (;;) {
      const { bavail, bsize } = await statfs(dataFolder(folder));
      const failure = run("fallocate", `--length=${bavail * bsize}`, ballast());
      if (failure === "") {
        return;
      }
      // The node has written in between.
      expect(failure).toContain("No space left");
    }
  }

  /** The space for the next start is held once the node has looked around. */
  async function reserved(node: NodeProbe): Promise<void> {
    await eventually(async () => {
      await node.status();
      await access(join(dataFolder(folder), "reserve"));
    });
  }

  /** Values that no compression makes smaller, until one is refused. */
  async function putUntilRefused(
    node: NodeProbe,
  ): Promise<{ readonly count: number; readonly refusal: ProbeAnswer }> {
    for (let count = 0; ; count += 1) {
      const answer = await node.put(`large-${count}`, randomBytes(VALUE_BYTES));
      if (answer.code !== CODE.ok) {
        return { count, refusal: answer };
      }
    }
  }

  it("refuses writes as etcd does before it is full, mostly of values; reads, deletions and restarts go on", async () => {
    const node = await startProbed(folder);
    expect((await node.put("greeting", "hello")).code).toBe(CODE.ok);

    const { count, refusal } = await putUntilRefused(node);

    expect(refusal).toMatchObject({
      code: CODE.resourceExhausted,
      sentence: "etcdserver: mvcc: database space exceeded",
    });
    expect(count * VALUE_BYTES).toBeGreaterThan(0.5 * VOLUME_MIB * MIB);
    expect(await node.get("greeting")).toBe("hello");
    expect((await node.delete("large-0")).code).toBe(CODE.ok);
    expect(await node.end("SIGKILL")).toBe(null);
    const again = await startProbed(folder);
    expect(await again.get("greeting")).toBe("hello");
    expect(await again.get("large-0")).toBe(null);
    expect((await again.range({ key: Buffer.from(`large-${count - 1}`) })).code).toBe(CODE.ok);
  });

  it("starts and reads where others have taken the last byte, and takes writes again when they give it back", async () => {
    const puts = new AcknowledgedPuts();
    const first = await startProbed(folder);
    expect(await puts.write(first, { prefix: "a-", count: 20, valueBytes: 1000 })).toEqual([]);
    await reserved(first);
    await first.end("SIGKILL");
    await fill();

    const full = await startProbed(folder);

    expect(await puts.lostOn(full)).toEqual([]);
    expect((await full.put("more", "1")).code).toBe(CODE.resourceExhausted);
    await rm(ballast());
    await eventually(async () => {
      expect((await full.put("after", "1")).code).toBe(CODE.ok);
    });
  });

  it("loses nothing acknowledged where others fill it at once, whether it sees that in time or ends with a failed write", async () => {
    const node = await startProbed(folder);
    const puts = new AcknowledgedPuts();
    const failed: ProbeAnswer[] = [];
    expect(await puts.write(node, { prefix: "a-", count: 20, valueBytes: 20_000 })).toEqual([]);
    await reserved(node);
    await fill();
    for (let round = 0; failed.length === 0; round += 1) {
      failed.push(
        ...(await puts.write(node, { prefix: `${round}-`, count: 20, valueBytes: 20_000 })),
      );
    }

    for (const { code } of failed) {
      expect([CODE.resourceExhausted, CODE.unknown, CODE.unavailable, null]).toContain(code);
    }
    await node.end("SIGKILL");
    const again = await startProbed(folder);
    expect(await puts.lostOn(again)).toEqual([]);
  });
});
