import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, it } from "vitest";
import {
  checkedOwnChunks,
  writeOwnChunks,
} from "../../../../src/process/identity/restored-machine.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

it("returns the chunks of a machine with its own store only if all are intact", async () => {
  const folder = await createTempFolder("own-chunks-");
  const chunks = ["first", "", "last"].map((text) => Buffer.from(text));
  const chunksHash = await writeOwnChunks(folder, Readable.from(chunks));
  const restored = {
    machine: { kind: "ownStore", rulesVersion: 1 },
    index: 9,
    chunksHash,
  } as const;
  const { signal } = new AbortController();
  const read = async (): Promise<unknown> =>
    await Readable.from(await checkedOwnChunks(folder, restored, signal)).toArray();

  expect(await read()).toEqual(chunks);
  const path = join(folder, "restored-chunks");
  const whole = await readFile(path);
  for (const damaged of [whole.subarray(0, -1), whole.subarray(0, 9), whole.with(5, 0)]) {
    await writeFile(path, damaged);
    await expect(read()).rejects.toThrow("is damaged");
  }
});
