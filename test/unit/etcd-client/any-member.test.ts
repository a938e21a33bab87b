import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { status as CODE } from "@grpc/grpc-js";
import { describe, expect, it, onTestFinished } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { joinPieces } from "../../../src/backup/backup-destination.ts";
import { saveFromAnyMember } from "../../../src/backup/adapters/member-snapshot.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { serveSnapshotCalls } from "../../support/fake-kv-server.ts";
import { runRaftctl } from "../cli/raftctl/in-fake-kubernetes.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const REPAIRING = { code: CODE.UNAVAILABLE, details: "a damaged value is being repaired" };
const SIGNAL = new AbortController().signal;

/** Members differ in their content, so that a mixture of two snapshots would be noticed. */
function snapshotOf(revision: number): Promise<Buffer> {
  const header = { program: "test", formatVersion: 1, clusterId: "c", revision };
  return joinPieces(snapshotFile(header, Readable.from([Buffer.alloc(4000, revision)])));
}

/** "cut" ends the stream halfway without an error. */
type Failure = { readonly code: number; readonly details: string } | "cut";

/** A member that sends half of its snapshot and fails, for the first `times` calls. */
async function member(
  revision: number,
  { failure = REPAIRING, times = 0 }: { readonly failure?: Failure; readonly times?: number } = {},
): Promise<{ readonly endpoint: string; readonly calls: () => number }> {
  const blob = await snapshotOf(revision);
  let calls = 0;
  const endpoint = await serveSnapshotCalls((call) => {
    calls += 1;
    if (calls > times) {
      call.write({ blob }, () => call.end());
    } else {
      call.write({ blob: blob.subarray(0, 2000) }, () =>
        failure === "cut" ? call.end() : call.emit("error", failure),
      );
    }
  });
  return { endpoint, calls: () => calls };
}

async function folder(): Promise<string> {
  const path = await createTestFolder("raftctl-any-member-");
  return path;
}

function save(path: string, ...members: readonly { readonly endpoint: string }[]) {
  const endpoints = members.map(({ endpoint }) => endpoint).join(",");
  return runRaftctl("snapshot", "save", path, `--endpoint=${endpoints}`, "--timeout=600");
}

describe("a snapshot of a member that fails halfway", () => {
  it.each<Failure>([
    REPAIRING,
    { code: CODE.DATA_LOSS, details: "no member has a good copy" },
    { code: CODE.RESOURCE_EXHAUSTED, details: "the volume is short of space" },
    "cut",
  ])("is replaced by the whole snapshot of the next member: %j", async (failure) => {
    const [bad, good] = [await member(1, { failure, times: Infinity }), await member(2)];
    const root = await folder();

    const [fileCode, text] = await save(join(root, "file"), bad, good);
    const [folderCode] = await save(join(root, "backups/"), bad, good);

    expect([fileCode, folderCode], text).toEqual([0, 0]);
    expect(text).toContain(`Snapshot at ${bad.endpoint}: `);
    expect(text).toContain(`; starting over with ${good.endpoint}`);
    expect(await readFile(join(root, "file"))).toEqual(await snapshotOf(2));
    expect((await readdir(root, { recursive: true })).toSorted()).toEqual([
      "backups",
      expect.stringMatching(/^backups\/\w+-2\.snapshot$/),
      "file",
    ]);
  });

  it("is read again from the same member once that has repaired the value", async () => {
    const only = await member(1, { times: 1 });
    const file = join(await folder(), "file");

    expect((await save(file, only))[0]).toBe(0);
    expect(await readFile(file)).toEqual(await snapshotOf(1));
  });

  it("names each member if all fail, and keeps the earlier file", async () => {
    const one = await member(1, { times: Infinity });
    const two = await member(2, { failure: "cut", times: Infinity });
    let asked = 0;
    const leaderless = await serveSnapshotCalls(
      (call) => call.end(),
      (_call, done) => {
        asked += 1;
        done({ code: CODE.UNAVAILABLE, details: "no leader" });
      },
    );
    const root = await folder();
    await writeFile(join(root, "file"), "earlier");

    const [code, text] = await save(join(root, "file"), one, two, { endpoint: leaderless });

    expect(code).toBe(69);
    expect(
      text
        .split("\n")
        .at(-1)
        ?.split(/ \(\d\) /),
    ).toEqual([
      "raftctl: every member failed, so nothing was saved:",
      `Snapshot at ${one.endpoint}: ${REPAIRING.details}`,
      expect.stringMatching(`^Snapshot at ${two.endpoint}: .* is cut off`),
      expect.stringMatching(`^Range at ${leaderless}: no leader; .* --serializable`),
    ]);
    expect([one.calls(), two.calls(), asked]).toEqual([3, 3, 1]);
    expect(await readdir(root)).toEqual(["file"]);
    expect(await readFile(join(root, "file"), "utf8")).toBe("earlier");
  });

  it("is not awaited for the whole time limit from a member that is cut off", async () => {
    let allowedMs = Infinity;
    const cutOff = await serveSnapshotCalls(
      (call) => call.end(),
      (call, done) => {
        allowedMs = Number(call.getDeadline()) - Date.now();
        done({ code: CODE.DEADLINE_EXCEEDED, details: "no answer in time" });
      },
    );

    const [code] = await save(join(await folder(), "file"), { endpoint: cutOff }, await member(2));

    expect(code).toBe(0);
    expect(allowedMs).toBeLessThan(301_000);
  });

  it("is replaced if the connection drops", async () => {
    const blob = (await snapshotOf(1)).subarray(0, 2000);
    const port = Number((await serveSnapshotCalls((call) => call.write({ blob }))).split(":")[1]);
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
    onTestFinished(() => proxy.close());
    const endpoints = [proxy.address, (await member(2)).endpoint];
    const options = { endpoints, timeoutMs: 600_000, signal: SIGNAL };

    const saved = await saveFromAnyMember(
      { options, serializable: false, startingOver: () => undefined },
      async (pieces) => {
        const all = [];
        for await (const piece of pieces) {
          all.push(piece);
          proxy.cut();
        }
        return Buffer.concat(all);
      },
    );

    expect(saved).toEqual(await snapshotOf(2));
  });

  it("is not repeated after Ctrl-C", async () => {
    const [bad, good] = [await member(1, { times: 1 }), await member(2)];
    const stop = new AbortController();
    const endpoints = [bad.endpoint, good.endpoint];
    const options = { endpoints, timeoutMs: 600_000, signal: stop.signal };
    const startingOver = (): void => stop.abort(new Error("enough"));

    await expect(
      saveFromAnyMember({ options, serializable: false, startingOver }, joinPieces),
    ).rejects.toThrow("enough");
    expect(good.calls()).toBe(0);
  });
});

describe("a failure that another member would not cure ends the backup at once", () => {
  it("if a permission is missing", async () => {
    const failure = { code: CODE.PERMISSION_DENIED, details: "permission denied" };
    const [first, second] = [await member(1, { failure, times: 1 }), await member(2)];

    expect(await save(join(await folder(), "file"), first, second)).toEqual([
      1,
      `raftctl: Snapshot at ${first.endpoint}: permission denied`,
    ]);
    expect(second.calls()).toBe(0);
  });

  it("if the destination cannot be written", async () => {
    const [first, second] = [await member(1), await member(2)];
    const file = join(await folder(), "file");
    await writeFile(file, "");

    expect((await save(`${file}/below/`, first, second))[0]).toBe(78);
    expect(second.calls()).toBe(0);
  });
});
