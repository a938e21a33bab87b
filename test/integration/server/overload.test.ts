import { describe, expect, it, onTestFinished } from "vitest";
import { KV } from "../../../src/gen/methods.ts";
import { capacityOf } from "../../../src/process/memory/client-plan.ts";
import { planForLimit } from "../../../src/process/memory/memory-plan.ts";
import { MIB } from "../../../src/utils/byte-units.ts";
import { readOpenFilesMax } from "../../../src/utils/connection-limit.ts";
import { ClientCrowd, type FirstResponse, serveTls } from "../../support/client-crowd.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { fullOnly } from "../../support/full-only.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { note } from "../../support/note.ts";
import { newFolder, startCluster, startNode } from "../../support/test-members.ts";
import { makeControlGroup } from "./control-group.ts";

async function startMember(
  limitMib: number,
  { isTls = false, wrapper = [] as readonly string[] } = {},
) {
  const folder = await newFolder();
  const tls = isTls ? await serveTls(folder) : null;
  const args = [`--memory-limit-mb=${limitMib}`, ...(tls?.args ?? [])];
  const node = await startNode({ folder, wrapper, args });
  await node.lead();
  const crowd = new ClientCrowd(node.addresses.client, tls?.options);
  onTestFinished(() => crowd[Symbol.dispose]());
  const countedBytes = async (): Promise<number> => {
    const metrics = await pageText(`http://${node.addresses.http}/metrics`);
    return Number(/^raft_server_client_memory_bytes (\S+)/m.exec(metrics)?.[1]);
  };
  return { node, crowd, countedBytes };
}

const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));
const outcomesOf = async (calls: readonly Promise<FirstResponse>[]): Promise<string[]> => {
  const responses = await Promise.all(calls);
  return [
    ...new Set(responses.map((one) => (one.kind === "failed" ? one.status : "served"))),
  ].sort();
};

describe("a member with more clients than it has memory for", () => {
  it("refuses new streams, and goes on with calls, renewals, probes and the operator", async () => {
    const { node, crowd, countedBytes } = await startMember(192);
    const clients = times(5, () => crowd.add());
    const [first = crowd.add()] = clients;

    const opened = await Promise.all(
      clients.map(async (client) => {
        let count = 0;
        while (await client.watch()) {
          count += 1;
        }
        return count;
      }),
    );

    expect(opened.reduce((sum, count) => sum + count)).toBeGreaterThan(2000);
    expect(await outcomesOf([first.post("/v3/watch", {})])).toEqual(["503"]);
    expect([await first.put(), await first.keepLease()]).toEqual([true, true]);
    const puts = times(2000, (at) =>
      (clients[at % 5] ?? first).call(KV.Put, { key: Buffer.of(1) }),
    );
    expect(await outcomesOf(puts)).toEqual(["8", "served"]);
    // A refused newcomer gives its connection back, or these would soon keep a backup out.
    const late = crowd.add();
    expect(await late.watch()).toBe(false);
    await eventually(() => expect(late.isOpen).toBe(false));
    expect(clients.every(({ isOpen }) => isOpen)).toBe(true);
    expect([(await node.status()).ready, crowd.endedStreams]).toEqual([true, 0]);
    crowd[Symbol.dispose]();
    // Only the lease is left.
    await eventually(async () => expect(await countedBytes()).toBe(512));
  });

  it("fails large puts, but closes no connection", async () => {
    const { crowd, countedBytes } = await startMember(256);
    const clients = times(20, () => crowd.add());
    expect(await Promise.all(clients.map((client) => client.watch()))).not.toContain(false);
    const put = { key: Buffer.from("large"), value: Buffer.alloc(1e6) };
    const json = { key: btoa("large"), value: put.value.toString("base64") };

    const puts = clients.flatMap((client) => times(4, () => client.call(KV.Put, put)));
    expect(await outcomesOf(puts)).toEqual(["8", "served"]);
    const posts = clients.flatMap((client) => times(3, () => client.post("/v3/kv/put", json)));
    expect(await outcomesOf(posts)).toEqual(["429", "served"]);

    expect([clients.every(({ isOpen }) => isOpen), crowd.endedStreams]).toEqual([true, 0]);
    crowd[Symbol.dispose]();
    await eventually(async () => expect(await countedBytes()).toBe(0));
  });

  fullOnly?.it.for([
    { limitMib: 256, isTls: false },
    { limitMib: 256, isTls: true },
    { limitMib: 512, isTls: false },
    { limitMib: 512, isTls: true },
    { limitMib: 1024, isTls: false },
    { limitMib: 1024, isTls: true },
  ])(
    "serves what the manual says of ten times as many, within $limitMib MiB, TLS: $isTls",
    async ({ limitMib, isTls }, { skip }) => {
      const capacity = capacityOf(planForLimit(limitMib * MIB).clients);
      const promised = isTls ? capacity.tlsClients : capacity.clients;
      if ((readOpenFilesMax() ?? 0) < 2.2 * promised) {
        skip("this needs a higher limit of open files");
      }
      const { wrapper } = makeControlGroup(limitMib * MIB, skip);
      const { node, crowd } = await startMember(limitMib, { isTls, wrapper });
      let served = 0;

      await inParallel(numbersBelow(10 * promised), 50, async () => {
        const client = crowd.add();
        if ((await client.watch()) && (await client.keepLease()) && (await client.put())) {
          served += 1;
        }
      });
      const clients = crowd.clients.filter(({ isOpen }) => isOpen);
      const puts = await Promise.all(clients.map((client) => client.put()));

      note(`${served} clients were served, and ${puts.filter(Boolean).length} puts at once`);
      expect(served).toBeGreaterThanOrEqual(promised);
      expect([(await node.status()).ready, crowd.endedStreams]).toEqual([true, 0]);
    },
  );

  fullOnly?.it.for([
    { limitMib: 256, count: 1500 },
    { limitMib: 512, count: 4000 },
  ])(
    "leads $count clients through bursts of large puts, within $limitMib MiB",
    async ({ limitMib, count }, { skip }) => {
      if ((readOpenFilesMax() ?? 0) < 2.2 * count) {
        skip("this needs a higher limit of open files");
      }
      const groups = times(3, () => makeControlGroup(limitMib * MIB, skip));
      const cluster = await startCluster({
        size: 3,
        isDirect: true,
        args: [`--memory-limit-mb=${limitMib}`, "--request-timeout-ms=600000"],
        wrapperOf: (nodeId) => groups[nodeId - 1]?.wrapper ?? [],
      });
      using crowd = new ClientCrowd(cluster.node(1).addresses.client);
      await inParallel(numbersBelow(count), 100, async () => {
        const client = crowd.add();
        expect([await client.watch(), await client.keepLease()]).toEqual([true, true]);
      });
      const put = { key: Buffer.from("large"), value: Buffer.alloc(1e6, 1) };

      for (let burst = 0; burst < 4; burst += 1) {
        const puts = crowd.clients.slice(0, 200).map((client) => client.call(KV.Put, put));
        expect(await outcomesOf(puts)).toEqual(["8", "served"]);
      }

      await cluster.allApplied();
      expect([crowd.clients.every(({ isOpen }) => isOpen), crowd.endedStreams]).toEqual([true, 0]);
    },
  );
});
