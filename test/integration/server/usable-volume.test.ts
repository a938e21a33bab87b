import { randomBytes } from "node:crypto";
import { expect, it } from "vitest";
import { CODE, startProbed } from "../bad-input/bad-input-node.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { newFolder } from "../../support/test-members.ts";

const VOLUME_MIB = 1024;
/** One after the other would wait a thousand times for the CPU on a busy machine. */
const WRITERS = 8;

it("most of a volume of a gibibyte holds values when writes are refused", async () => {
  const node = await startProbed(await newFolder(), {
    args: [`--disk-limit-mb=${VOLUME_MIB}`],
  });

  let taken = 0;
  const writeUntilRefused = async (writer: number): Promise<void> => {
    for (let number = 0; ; number += 1) {
      // Values that no compression makes smaller.
      const { code } = await node.put(`large-${writer}-${number}`, randomBytes(MIB));
      if (code !== CODE.ok) {
        expect(code).toBe(CODE.resourceExhausted);
        return;
      }
      taken += 1;
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, writer) => writeUntilRefused(writer)));

  expect(taken).toBeGreaterThanOrEqual(0.7 * VOLUME_MIB);
  // Merged files may have freed some space since, but not for long.
  await writeUntilRefused(WRITERS);
});
