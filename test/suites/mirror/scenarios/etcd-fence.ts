/** Checks the behaviour of etcd's CORRUPT alarm, on which the mirror's fence relies. */
import assert from "node:assert/strict";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { poll } from "../../../support/poll.ts";
import type { UserClient } from "../../../support/user-client.ts";
import { EtcdStore } from "../etcd-store.ts";
import {
  type LeaseId,
  putLeased,
  putOf,
  recordsOf,
  revisionOf,
  revoke,
  timeToLive,
  watchFrom,
} from "../records.ts";
import { outcomeOf, report, retried, type Scene } from "../scene.ts";
import { RaftStore } from "../raft-store.ts";
import { RunningMirror } from "../running-mirror.ts";

const { ACTIVATE, DEACTIVATE } = pb.AlarmRequest.AlarmAction;
const { CORRUPT, NOSPACE } = pb.AlarmType;
const PROBES = {
  "/health": 503,
  "/health?exclude=NOSPACE&serializable=true": 503,
  "/livez": 200,
  "/readyz": 503,
};
const SHORT_TTL = 5;
/** etcd keeps 5000 entries behind a snapshot for members that lag. */
const ENTRIES_TO_CUT_LOG = 5400;

export async function etcdFence(scene: Scene, version?: string): Promise<void> {
  const etcd = await EtcdStore.start(scene, { size: 3, version, args: ["--snapshot-count=200"] });
  const { client, members } = etcd;
  const late = members[2]!;
  const lease = await retried("a lease is granted", () => putLeased(client, "lasting", 3600));
  await etcd.kill([late]);
  const { short, revision } = await poll("the fence is raised before a lease expires", async () => {
    await alarm(client, { action: DEACTIVATE, alarm: CORRUPT, memberID: 1 });
    const short = await retried("a lease is granted", () => putLeased(client, "short", SHORT_TTL));
    const revision = await alarm(client, { action: ACTIVATE, alarm: CORRUPT, memberID: 1 });
    return (await recordsOf(client)).has("short") && { short, revision };
  });
  const checkFenced = async (when: string): Promise<void> => {
    for (const member of members) {
      await checkMember(etcd.clientOf(member), { revision, lease });
    }
    report(`the fence holds ${when}`);
  };

  // Refused writes also enter the log, so the alarm reaches the late member only in a snapshot.
  for (let sent = 0; sent < ENTRIES_TO_CUT_LOG; sent += 100) {
    await Promise.all(Array.from({ length: 100 }, () => checkRefused(() => client.put("a", ""))));
  }
  await etcd.start([late]);
  assert.match(late.log, /applied snapshot/);
  await checkFenced("after a member has caught up by a snapshot");

  await poll("a lease is overdue", async () => {
    const { TTL, grantedTTL } = await timeToLive(client, short);
    assert.equal(grantedTTL, SHORT_TTL);
    return TTL < -1;
  });
  await checkFenced("against the expiry of a lease");
  for (const [path, status] of Object.entries(PROBES)) {
    const response = await fetch(`${etcd.urls[0]}${path}`);
    assert.equal(response.status, status, `${path}: ${await response.text()}`);
  }

  await etcd.kill();
  await etcd.start();
  await checkFenced("after all members were killed");

  await alarm(client, { action: ACTIVATE, alarm: CORRUPT, memberID: 2 });
  await alarm(client, { action: DEACTIVATE, alarm: CORRUPT, memberID: 1 });
  await checkFenced("after one of two alarms was disarmed");

  await alarm(client, { action: ACTIVATE, alarm: NOSPACE, memberID: 3 });
  if (version?.startsWith("3.5.") === true) {
    // etcd 3.5 obeys only the alarm that has changed last, although it lists both.
    await retried("a deletion passes", () => client.delete("lasting"));
    await alarm(client, { action: DEACTIVATE, alarm: NOSPACE, memberID: 3 });
    await retried("a put passes", () => client.put("new", ""));
    assert.match(await etcd.etcdctl("alarm", "list"), /CORRUPT/);
    report("a NOSPACE alarm ends the fence, as is known of this release");
  } else {
    await checkFenced("beside a NOSPACE alarm");
    await alarm(client, { action: DEACTIVATE, alarm: NOSPACE, memberID: 3 });
    await checkFenced("after the NOSPACE alarm was disarmed");
  }

  await etcd.liftFence();
  await poll("the overdue lease expires", async () => !(await recordsOf(client)).has("short"));
}

/** A NOSPACE alarm ends the fence of etcd 3.5, so a promoted mirror must raise it anew. */
export async function fenceAfterNoSpace(scene: Scene, version: string): Promise<void> {
  const { client, addresses } = await EtcdStore.start(scene, { size: 1, version });
  const target = await RaftStore.start(scene, { name: "new", size: 1 });
  const mirror = new RunningMirror(scene, { from: addresses, target });
  await mirror.catchUp();
  await mirror.promote();
  await mirror.kill();
  await alarm(client, { action: ACTIVATE, alarm: NOSPACE, memberID: 3 });
  await alarm(client, { action: DEACTIVATE, alarm: NOSPACE, memberID: 3 });
  await client.put("stray", "");
  mirror.start();
  await mirror.until({ reason: "SourceWritten" });
  await checkRefused(() => client.put("new", ""));
}

/** Returns the revision in the response. */
async function alarm(client: UserClient, request: pb.AlarmRequest.$Properties): Promise<number> {
  const { header } = await retried("an alarm is changed", () =>
    client.call("etcdserverpb.Maintenance/Alarm", [pb.AlarmRequest, pb.AlarmResponse], request),
  );
  return Number(header?.revision);
}

async function checkMember(
  client: UserClient,
  { revision, lease }: { readonly revision: number; readonly lease: LeaseId },
): Promise<void> {
  await checkRefused(() => client.put("new", ""));
  await checkRefused(() => client.delete("lasting"));
  await checkRefused(() => client.txn({ success: [putOf("new", "")] }));
  await checkRefused(() => client.grant());
  await checkRefused(() => revoke(client, lease));
  await checkRefused(() => client.compact(revision));
  assert.equal(await revisionOf(client), revision);
  assert.deepEqual(await retried("keys are read", () => client.list()), [
    "lasting=leased",
    "short=leased",
  ]);
  assert.equal((await watchFrom(client, revision)).events.length, 1);
  assert.ok((await client.leases()).includes(String(lease)));
  assert.equal((await timeToLive(client, lease)).grantedTTL, 3600);
}

async function checkRefused(write: () => Promise<unknown>): Promise<void> {
  const { message } = await poll("a write reaches a leader", async () => {
    const outcome = await outcomeOf(write());
    assert.ok(outcome instanceof RpcError, `a fenced member has accepted ${String(write)}`);
    const isTimeout = outcome.code === RPC_CODE.UNAVAILABLE || /deadline/.test(outcome.message);
    return !isTimeout && outcome;
  });
  assert.equal(message, "etcdserver: corrupt cluster");
}
