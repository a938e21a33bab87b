import { cp } from "node:fs/promises";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { addLearnerRequest } from "../../support/joining.ts";
import { dataFolder, newFolder, startCluster, startNode } from "../../support/test-members.ts";

const MOVED = "--moved-volume=start";

it("refuses a copied folder, and lets a member move by the manual's steps", async () => {
  const cluster = await startCluster({ size: 3 });
  // The write makes the last change of the membership durable on every member.
  await cluster.put(1, "formed", "yes");
  await cluster.allApplied();
  const [folder, peerAddress] = [await newFolder(), await freeAddress()];
  await cluster.restart(2, () =>
    cp(cluster.dataFolder(2), dataFolder(folder), { recursive: true }),
  );
  const start = (...args: readonly string[]) =>
    startNode({ folder, peerAddress, listen: { peer: peerAddress }, args });
  const refusalOf = async (...args: readonly string[]): Promise<string> => {
    const copy = await start(...args);
    const { notReadyReason } = await copy.status();
    await copy.stop();
    expect(copy.log.map(({ msg }) => msg)).not.toContain("peer connected");
    return notReadyReason;
  };

  expect(await refusalOf()).toContain("a copy under another name");
  // The copy waits only a second for the original, which a busy machine may exceed.
  await eventually(async () => expect(await refusalOf(MOVED)).toContain("which is running there"));

  await cluster.kill(2);
  const moved = await start(MOVED);
  const member = { nodeId: 2, storeId: (await moved.status()).storeId, peerAddress };
  await cluster.change("AddLearnerNode", (index) => addLearnerRequest(member, index));
  // This write needs the moved member, which has then stored its new address.
  await cluster.kill(3);
  await cluster.put(1, "moved", "yes");
  await moved.stop("SIGTERM");
  await (await start()).ready();
});
