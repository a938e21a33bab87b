import { createHash } from "node:crypto";
import {
  appendFile,
  open,
  readFile,
  rename,
  rm,
  stat,
  truncate,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { mvccpb } from "../../../../src/gen/proto.js";
import {
  BRANCH_PAGE,
  ELEMENT_BYTES,
  PAGE_HEADER_BYTES,
} from "../../../../src/snapshot-files/etcd/bbolt-format.ts";
import { BboltWriter, emptyBucket } from "../../../../src/snapshot-files/etcd/bbolt-writer.ts";
import { eventKey } from "../../../../src/snapshot-files/etcd/etcd-keys.ts";
import { openSnapshot } from "../../../../src/snapshot-files/open-snapshot.ts";
import { MemoryStateStage } from "../../../../src/state-machine/memory-state-store.ts";
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_LEASES,
} from "../../../../src/model/format-versions.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const KEY = Buffer.from("k");
const PAGE_BYTES = 4096;

async function appendDigest(path: string): Promise<void> {
  await appendFile(
    path,
    createHash("sha256")
      .update(await readFile(path))
      .digest(),
  );
}

describe("the snapshot of an etcd", () => {
  let folder: string;

  beforeEach(async () => {
    folder = await createTempFolder("etcd-snapshot-");
  });

  afterEach(async () => {
    await rm(folder, { recursive: true, force: true });
  });

  /** A key that is put with a lease, and deleted. No lease is left. */
  async function save(lease: number | bigint): Promise<string> {
    const path = join(folder, "snapshot");
    const file = await open(path, "w");
    const writer = new BboltWriter(file);
    const put = { key: KEY, createRevision: 2, modRevision: 2, version: 1, lease };
    const events = [
      { position: { revision: 2, sub: 0, isDeleted: false }, event: put },
      { position: { revision: 3, sub: 0, isDeleted: true }, event: { key: KEY } },
    ].map(({ position, event }) => ({
      key: eventKey(position),
      value: Buffer.from(mvccpb.KeyValue.encode(event).finish()),
    }));
    const keys = await writer.writeBucket(events);
    await writer.finish([
      ["key", keys],
      ["lease", emptyBucket()],
      ["meta", emptyBucket()],
    ]);
    await file.close();
    await appendDigest(path);
    return path;
  }

  it.each([
    ["a lease that has ended", 2n ** 62n + 1n, FORMAT_VERSION_LEASES],
    ["no lease", 0, FORMAT_VERSION_FIRST],
  ])("needs members that can read its history, with %s", async (_, lease, formatVersion) => {
    expect(await openSnapshot(await save(lease))).toMatchObject({ revision: 3, formatVersion });
  });

  /** The file of thousands of keys, after its one branch page was changed. */
  async function saveWithBranch(change: (branch: Buffer, page: number) => void): Promise<string> {
    const path = join(folder, "branched");
    const file = await open(path, "w");
    const writer = new BboltWriter(file);
    const events = Array.from({ length: 2000 }, (_, at) => ({
      key: eventKey({ revision: at + 2, sub: 0, isDeleted: false }),
      value: Buffer.from(
        mvccpb.KeyValue.encode({
          key: KEY,
          createRevision: 2,
          modRevision: at + 2,
          version: at + 1,
        }).finish(),
      ),
    }));
    const keys = await writer.writeBucket(events);
    await writer.finish([
      ["key", keys],
      ["meta", emptyBucket()],
    ]);
    await file.close();
    const bytes = await readFile(path);
    const page = bytes.length / PAGE_BYTES - 1;
    const pages = Array.from({ length: page + 1 }, (_, at) => at);
    const branch = pages.find((at) => bytes.readUInt16LE(at * PAGE_BYTES + 8) === BRANCH_PAGE);
    change(bytes.subarray((branch ?? 0) * PAGE_BYTES), branch ?? 0);
    await writeFile(path, bytes);
    await appendDigest(path);
    return path;
  }

  it("is refused if another one replaces it between the check and the restore", async () => {
    const path = await save(0);
    const snapshot = await openSnapshot(path);
    await rename(await saveWithBranch(() => undefined), path);

    await expect(snapshot.stageTo(new MemoryStateStage())).rejects.toThrow("was changed while");
  });

  /** Where a branch says which page its child is. */
  const childAt = (number: number): number => PAGE_HEADER_BYTES + number * ELEMENT_BYTES + 8;

  it.each<[string, (branch: Buffer, page: number) => void, string]>([
    [
      "to the page that it is itself",
      (branch, page) => {
        for (let child = 0; child < branch.readUInt16LE(10); child += 1) {
          branch.writeBigUInt64LE(BigInt(page), childAt(child));
        }
      },
      "in a circle",
    ],
    [
      "twice to the same page",
      (branch) => branch.copy(branch, childAt(0), childAt(1), childAt(1) + 8),
      "not sorted",
    ],
    [
      "to a page after the end",
      (branch) => branch.writeBigUInt64LE(2n ** 60n, childAt(0)),
      "is missing",
    ],
  ])("is refused where a page refers %s", async (_what, change, sentence) => {
    const path = await saveWithBranch(change);
    const read = async (): Promise<unknown> =>
      await (await openSnapshot(path)).stageTo(new MemoryStateStage());

    await expect(read()).rejects.toThrow(sentence);
  });

  it("with a branch is read whole", async () => {
    const path = await saveWithBranch(() => undefined);

    expect(await (await openSnapshot(path)).stageTo(new MemoryStateStage())).toEqual([]);
  });

  it("needs no digest if it is a copy of the database, which the refusal says", async () => {
    const path = await save(0);
    const { size } = await stat(path);
    await truncate(path, size - 32);

    await expect(openSnapshot(path)).rejects.toThrow("member/snap/db with --skip-hash-check");
    const snapshot = await openSnapshot(path, { digest: "ignored" });
    expect(snapshot).toMatchObject({ revision: 3, bytes: size - 32 });
    expect(await snapshot.stageTo(new MemoryStateStage())).toEqual([]);
  });

  it("is refused in words where only its first bytes are left", async () => {
    const path = await save(0);
    await truncate(path, 32);

    await expect(openSnapshot(path)).rejects.toThrow("is cut off");
  });
});
