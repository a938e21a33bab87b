import { statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { checkLocalRoom } from "../../../../src/cli/raftctl/clusters/local-room.ts";

it("refuses a copy of the data for which a local cluster's disk has no room", async () => {
  const { blocks, bsize } = await statfs(tmpdir());
  const check = (bytes: number): Promise<void> =>
    checkLocalRoom(tmpdir(), { bytes, purpose: "it" });

  await expect(check(blocks * bsize)).rejects.toThrow(/^nothing was changed: it needs \d+ MiB/);
  await expect(check(1)).resolves.toBeUndefined();
});
