import { expect, it } from "vitest";
import { fetchPage } from "../../support/fetch-page.ts";
import { CODE, type NodeProbe, startProbed } from "../bad-input/bad-input-node.ts";
import { newFolder } from "../../support/test-members.ts";

const CLIENTS = 64;
const PUTS_EACH = 60;
const VALUE_BYTES = 4096;

/** How often all objects were collected, not only the young ones. */
async function fullCollections(node: NodeProbe): Promise<number> {
  const response = await fetchPage(`http://${node.process.addresses.http}/metrics`);
  const text = await response.text();
  const found = /^nodejs_gc_duration_seconds_count\{kind="major"\} (\d+)$/m.exec(text);
  return Number(found?.[1] ?? 0);
}

it("collects the memory of written values with the young objects", async () => {
  const node = await startProbed(await newFolder(), {
    args: ["--memory-limit-mb=1024"],
  });
  const value = new Uint8Array(VALUE_BYTES);
  const putMany = async (client: number): Promise<void> => {
    for (let number = 0; number < PUTS_EACH; number += 1) {
      expect(await node.put(`key-${client}`, value)).toMatchObject({ code: CODE.ok });
    }
  };
  const putByAll = async (): Promise<void> => {
    await Promise.all(Array.from({ length: CLIENTS }, (_, client) => putMany(client)));
  };
  await putByAll();
  const before = await fullCollections(node);

  await putByAll();

  expect((await fullCollections(node)) - before).toBeLessThanOrEqual(2);
});
