import { expect, it } from "vitest";
import { openOwnSnapshot } from "../../../src/snapshot-files/own-snapshot.ts";
import { largeSnapshot } from "../../support/large-snapshot.ts";

const NOWHERE = { write: async () => {} };

it("refuses a snapshot that another one replaces between the check and the restore", async () => {
  let rows = 1;
  const snapshot = await openOwnSnapshot({ name: "latest", read: () => largeSnapshot(rows) });
  await expect(snapshot.stageTo(NOWHERE)).resolves.toEqual([]);

  rows = 2;
  await expect(snapshot.stageTo(NOWHERE)).rejects.toThrow("latest was changed while it was read");
});
