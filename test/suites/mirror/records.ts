import assert from "node:assert/strict";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { latin1, textOf, type UserClient } from "../../support/user-client.ts";
import { retried } from "./scene.ts";

const KEYS_PER_TXN = 1000;

/** etcd chooses lease ids that are too large for a number. */
export type LeaseId = pb.LeaseGrantResponse["ID"];

export function putOf(key: string, value: string, lease: LeaseId = 0): pb.RequestOp.$Properties {
  return { requestPut: { key: latin1(key), value: latin1(value), lease } };
}

export async function fill(client: UserClient, prefix: string, count: number): Promise<void> {
  for (let first = 0; first < count; first += KEYS_PER_TXN) {
    const length = Math.min(KEYS_PER_TXN, count - first);
    const success = Array.from({ length }, (_, at) => putOf(`${prefix}${first + at}`, `${at}`));
    await retried("keys are written", () => client.txn({ success }));
  }
}

/** Writes a key with a new lease, and returns the lease. */
export async function putLeased(client: UserClient, key: string, TTL: number): Promise<LeaseId> {
  const codecs = [pb.LeaseGrantRequest, pb.LeaseGrantResponse] as const;
  const { ID } = await client.call("etcdserverpb.Lease/LeaseGrant", codecs, { TTL });
  await client.txn({ success: [putOf(key, "leased", ID)] });
  return ID;
}

export async function revoke(client: UserClient, ID: LeaseId): Promise<void> {
  const codecs = [pb.LeaseRevokeRequest, pb.LeaseRevokeResponse] as const;
  await client.call("etcdserverpb.Lease/LeaseRevoke", codecs, { ID });
}

export async function timeToLive(
  client: UserClient,
  ID: LeaseId,
): Promise<pb.LeaseTimeToLiveResponse> {
  const codecs = [pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse] as const;
  const path = "etcdserverpb.Lease/LeaseTimeToLive";
  return await retried("a lease is read", () => client.call(path, codecs, { ID }));
}

export async function revisionOf(client: UserClient): Promise<number> {
  const { header } = await retried("a read succeeds", () => client.range({ key: latin1("-") }));
  return Number(header?.revision);
}

/** Returns all fields of each record as one text, by key. Revision 0 is the newest state. */
export async function recordsOf(client: UserClient, revision = 0): Promise<Map<string, string>> {
  const all = { key: latin1("\0"), rangeEnd: latin1("\0"), revision };
  const { kvs } = await retried("all keys are read", () => client.range(all));
  return new Map(
    kvs.map(({ key, value, createRevision, modRevision, version, lease }) => [
      textOf(key),
      [createRevision, modRevision, version, String(lease), textOf(value)].join(" "),
    ]),
  );
}

/** Checks that the target, at the last revision of the fenced source, has the same records. */
export async function checkEqual(source: UserClient, target: UserClient): Promise<void> {
  const revision = await revisionOf(source);
  const [wanted, found] = [await recordsOf(source), await recordsOf(target, revision)];
  for (const key of new Set([...wanted.keys(), ...found.keys()])) {
    assert.deepEqual({ key, record: found.get(key) }, { key, record: wanted.get(key) });
  }
}

/** Returns the first response with events, or the one that cancels the watch. */
export async function watchFrom(
  client: UserClient,
  startRevision: number,
): Promise<pb.WatchResponse> {
  const watch = client.watch();
  try {
    watch.create({ key: "\0", rangeEnd: "\0", startRevision });
    for (;;) {
      const response = await watch.receive();
      assert.ok(response !== null, "the watch has ended without a response");
      if (response.canceled || response.events.length > 0) {
        return response;
      }
    }
  } finally {
    await watch.leave();
  }
}
