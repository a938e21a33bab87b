import { randomBytes } from "node:crypto";
import { rm, truncate, writeFile } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { valueIdOf } from "../../../src/storage/values/damage-reports.ts";
import type { Tail } from "../../../src/storage/values/tail-runs.ts";
import { ValueFiles } from "../../../src/storage/values/value-files.ts";
import type { ValuePlace } from "../../../src/storage/values/value-place.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const VALUE_BYTES = 5000;
/** More than one system call can read. */
const VALUES = 1300;
const CONTENT = randomBytes(VALUES * (VALUE_BYTES + 20));

/** Every second value follows its predecessor directly, and the others after unused bytes. */
function placeOf(at: number): ValuePlace {
  const offset = at * VALUE_BYTES + Math.floor(at / 2) * 40;
  const checksum = crc32(CONTENT.subarray(offset, offset + VALUE_BYTES));
  return { file: 1, offset, length: VALUE_BYTES, checksum };
}

function createTails(): readonly Tail[] {
  return Array.from({ length: VALUES }, (_, at) => ({
    place: placeOf(at),
    target: Buffer.alloc(VALUE_BYTES),
  }));
}

describe("values that follow each other in a file", () => {
  let folder: string;
  let files: ValueFiles;

  beforeEach(async () => {
    folder = await createTempFolder("tail-runs-");
    files = new ValueFiles({ path: folder, hasRows: true });
    await writeFile(files.pathOf(1), CONTENT);
  });

  afterEach(async () => {
    files.close();
    await rm(folder, { recursive: true });
  });

  it("are read without the bytes between them", async () => {
    const tails = createTails();

    await files.tails.read(tails);

    const wrong = tails.filter(
      ({ place: { offset }, target }) =>
        !CONTENT.subarray(offset, offset + VALUE_BYTES).equals(target),
    );
    expect(wrong.map(({ place }) => place)).toEqual([]);
  });

  it.each<[string, number, (path: string) => Promise<void>]>([
    [
      "a bit has flipped",
      77,
      (path) => {
        const damaged = Buffer.from(CONTENT);
        const at = placeOf(77).offset + 1;
        damaged.writeUInt8(damaged.readUInt8(at) ^ 1, at);
        return writeFile(path, damaged);
      },
    ],
    ["the file is cut off", 77, (path) => truncate(path, placeOf(77).offset + 1)],
    ["the file is missing", 0, (path) => rm(path)],
  ])("name the first damaged value if %s", async (_, first, damage) => {
    await damage(files.pathOf(1));

    await expect(files.tails.read(createTails().slice(0, 100))).rejects.toMatchObject({
      detail: { code: "VALUE_DAMAGED", valueId: valueIdOf(placeOf(first)) },
    });
  });
});
