import { readdir } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { IntegrityNotes } from "../../../../src/process/integrity/integrity-notes.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

it("remembers a verdict from the moment it is recorded, even while older notes are being written", async () => {
  const dataDir = await createTestFolder("raft-notes-");
  const open = (): IntegrityNotes => new IntegrityNotes({ dataDir }, { logger: SILENT_LOGGER });
  const permanent = { sentence: "000042.sst is damaged", foundAt: 1000 };
  const notes = open();
  notes.update({ repairedValues: 3 });
  await setImmediate();

  notes.recordVerdict({ permanent });

  const settled = notes.settled().then(() => true);
  // A process that was killed at any of these moments would start with what `open` finds.
  do {
    expect(open().current).toMatchObject({ permanent, repairedValues: 3 });
  } while (!(await Promise.race([settled, setImmediate(false)])));
  expect(open().current).toEqual(notes.current);
  expect(await readdir(dataDir)).toEqual(["integrity.json"]);
});
