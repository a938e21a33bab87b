import { randomBytes } from "node:crypto";
import { expect, it } from "vitest";
import { LEASE_NUMBER_KEY, REVISION_KEY } from "../../../src/state-machine/kv/rows/layout.ts";
import { encodeLeaseNumber } from "../../../src/state-machine/kv/rows/lease-rows.ts";
import { encodeRevision } from "../../../src/state-machine/kv/rows/stored-state.ts";
import { DEFAULT_ROCKSDB_STORAGE_OPTIONS } from "../../../src/storage/rocksdb-options.ts";
import { RocksDbStorage } from "../../../src/storage/rocksdb-storage.ts";
import {
  decodeFrame,
  decodeReceived,
  encodeFrame,
  encodeReceived,
} from "../../../src/transport/stream-codec.ts";
import { NOTHING } from "../../compliance/storage.ts";
import { eventually } from "../../support/eventually.ts";
import { startCluster } from "../../support/test-members.ts";

/** The numbers just below this limit are also too large for a signed 32-bit integer. */
const LIMIT: number = 2 ** 32;

const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** Gives the empty store of a stopped member this index, term, revision and number of leases. */
async function age(path: string, count: number): Promise<void> {
  const storage = await RocksDbStorage.open({ ...DEFAULT_ROCKSDB_STORAGE_OPTIONS, path });
  const staged = await storage.stage();
  await staged.write([
    { op: "put", key: REVISION_KEY, value: encodeRevision(count) },
    { op: "put", key: LEASE_NUMBER_KEY, value: encodeLeaseNumber(count) },
  ]);
  const metadata = { index: count, term: count, confState: storage.initialState().confState };
  await storage.writeBatch({
    ...NOTHING,
    hardState: { term: count, vote: null, commit: count },
    snapshot: { metadata, memberBook: storage.memberBook(), generation: staged.generation },
  });
  await storage.close();
}

it("serves a cluster whose index, term, revision and lease number pass 2^32", async () => {
  const cluster = await startCluster();
  const send = (nodeId: number, path: string, request: object): Promise<Response> =>
    fetch(`http://${cluster.node(nodeId).addresses.client}/v3/${path}`, {
      method: "POST",
      body: JSON.stringify(request),
    });
  // Requests fail while there is no leader, or the members have not agreed on their format.
  const call = (nodeId: number, path: string, request: object): Promise<unknown> =>
    eventually(async () => {
      const response = await send(nodeId, path, request);
      const body: unknown = await response.json();
      expect({ isOk: response.ok, body }).toMatchObject({ isOk: true });
      return body;
    });
  await cluster.kill(1);
  await age(cluster.dataFolder(1), LIMIT - 2);
  await cluster.start(1);
  await cluster.leader();

  const value = randomBytes(5000).toString("base64");
  const ids = [1, 2, 3];
  for (const id of ids) {
    await call(1, "lease/grant", { ID: id, TTL: 3600 });
    await call(1, "kv/put", { key: base64(`key/${id}`), value, lease: id });
  }
  await cluster.add(2);
  const all = { key: base64("key/"), range_end: base64("key0") };
  const kvs = ids.map((id) => ({
    value,
    lease: String(id),
    mod_revision: String(LIMIT - 2 + id),
  }));
  expect(await call(2, "kv/range", all)).toMatchObject({ kvs });
  expect(await call(2, "kv/range", { ...all, revision: LIMIT })).toMatchObject({
    kvs: kvs.slice(0, 2),
  });

  const compare = [{ key: base64("key/3"), target: "MOD", result: "GREATER", mod_revision: LIMIT }];
  expect(await call(2, "kv/txn", { compare })).toMatchObject({ succeeded: true });
  await call(2, "lease/revoke", { ID: 2 });
  await call(2, "kv/compaction", { revision: LIMIT + 1, physical: true });
  expect(await call(2, "kv/range", all)).toMatchObject({ kvs: [kvs[0], kvs[2]] });
  expect(await (await send(2, "kv/range", { ...all, revision: LIMIT })).text()).toContain(
    "compacted",
  );

  const watch = await send(2, "watch", { create_request: { ...all, start_revision: LIMIT + 2 } });
  let events = "";
  for await (const piece of watch.body ?? []) {
    events += Buffer.from(piece).toString();
    if (events.includes("DELETE") && events.endsWith("\n")) {
      break;
    }
  }
  expect(events).toContain(`"mod_revision":"${LIMIT + 2}"`);
  const status = await cluster.node(2).status();
  expect(status.commitIndex).toBeGreaterThan(LIMIT);
  expect(status.term).toBeGreaterThan(LIMIT - 2);
});

it.each([2 ** 31, LIMIT, Number.MAX_SAFE_INTEGER])(
  "numbers the frames of a peer stream up to %i",
  (number) => {
    expect(decodeFrame(encodeFrame({ number, messages: [] })).number).toBe(number);
    expect(decodeReceived(encodeReceived(number)).received).toBe(number);
  },
);
