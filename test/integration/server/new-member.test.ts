import { expect, it, onTestFinished } from "vitest";
import { OurCluster } from "../../bench/cluster/ours.ts";
import { valueOf } from "../../suites/soak/snapshot-data.ts";
import { eventually } from "../../support/eventually.ts";
import { bytesOf } from "../../support/file-sizes.ts";
import { LargeValueClient } from "../../support/large-value-client.ts";

const VALUES = 20;
const VALUE_BYTES = 100_000;

it("a new member writes the large values of its snapshot to value files", async () => {
  const options = { name: "ours", members: 1, program: null, args: [], runtimeFlags: [] };
  const cluster = await OurCluster.start({ ...options, tlsDir: null });
  onTestFinished(() => cluster.stop());
  const client = new LargeValueClient({ address: (await cluster.leader()).endpoint });
  onTestFinished(() => client.close());
  for (let number = 0; number < VALUES; number += 1) {
    const value = valueOf(number, VALUE_BYTES);
    await eventually(async () => expect(await client.put(`key-${number}`, value)).toBe(true));
  }

  const folder = cluster.dataFolderOf(await cluster.grow());

  // A put that was repeated has left a value in the history, too.
  expect(bytesOf(folder, /\.values$/)).toBeGreaterThanOrEqual(VALUES * VALUE_BYTES);
});
