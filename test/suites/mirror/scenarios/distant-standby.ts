import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import type { TcpProxy } from "../../../support/tcp-proxy.ts";
import { latin1, type Login, UserClient } from "../../../support/user-client.ts";
import { createCertificates } from "../certificates.ts";
import { startLink } from "../links.ts";
import { RaftStore } from "../raft-store.ts";
import { revisionOf } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { report, retried, type Scene } from "../scene.ts";
import { checkHandover, pauseText, writeTo } from "../writers.ts";

const ROUND_TRIP_MS = 80;
const VALUE_BYTES = 10_000;
const VALUES_PER_TXN = 100;
const TXNS = 150;
const HISTORY_REVISIONS = 1000;
const LAG_SAMPLES = 50;

interface Route {
  readonly mirror: RunningMirror;
  readonly links: readonly TcpProxy[];
}

/**
 * Runs a standby of three members with TLS and tenants in another region, through two outages that
 * outlast the history, a switchover and a failback. It reports the rate, the lag and the pauses.
 */
export async function distantStandby(scene: Scene): Promise<void> {
  const certificates = await createCertificates(scene);
  const args = [`--compaction-max-revisions=${HISTORY_REVISIONS}`];
  const east = await RaftStore.start(scene, { name: "east", size: 3, certificates, args });
  const west = await RaftStore.start(scene, { name: "west", size: 3, certificates, args });
  await east.addTenants("large", "busy");
  await west.addTenants();
  const { login } = await certificates.issueTo("busy");
  await fillTenant(scene, east, (await certificates.issueTo("large")).login);

  const { mirror, links } = await connect(scene, "there", east, west);
  await mirror.until({ phase: "Copying" });
  const startedMs = performance.now();
  await mirror.until({ reason: "Following" });
  const megabytes = (TXNS * VALUES_PER_TXN * VALUE_BYTES) / 1e6;
  const rate = (1000 * megabytes) / (performance.now() - startedMs);
  report(`the first copy of ${megabytes} MB ran at ${rate.toFixed(1)} MB/s`);
  const writer = writeTo(scene, { addresses: east.addresses, login }, "east");
  await mirror.catchUp();
  report(await lagText(mirror));

  const recopies = (): number => scene.output.filter((line) => /source again/.test(line)).length;
  await outage({ mirror, links }, "automatic compaction", () => outlastHistory(east));
  assert.equal(recopies(), 0, "automatic compaction has not waited for the mirror");
  const compact = async (physical: boolean): Promise<void> => {
    await outlastHistory(east);
    const codecs = [pb.CompactionRequest, pb.CompactionResponse] as const;
    const revision = await revisionOf(east.client);
    await east.client.call("etcdserverpb.KV/Compact", codecs, { revision, physical });
  };
  await outage({ mirror, links }, "a client's compaction", () => compact(false));
  assert.equal(recopies(), 0, "a client's compaction has not waited for the mirror");
  await outage({ mirror, links }, "a physical compaction", () => compact(true));
  assert.equal(recopies(), 1);
  await writer.stop();

  await handOver(scene, { name: "switchover", mirror, from: east, to: west, login });
  const back = await connect(scene, "back", west, east);
  await handOver(scene, { name: "failback", mirror: back.mirror, from: west, to: east, login });
  assert.equal(recopies(), 1);
}

async function fillTenant(scene: Scene, store: RaftStore, login: Login): Promise<void> {
  const client = new UserClient(store.client.address, login);
  scene.defer(() => client.close());
  for (let txn = 0; txn < TXNS; txn += 1) {
    const success = Array.from({ length: VALUES_PER_TXN }, (_, at) => ({
      requestPut: { key: latin1(`/registry/${txn}/${at}`), value: randomBytes(VALUE_BYTES) },
    }));
    await retried("keys are written", () => client.txn({ success }));
  }
}

async function connect(scene: Scene, name: string, from: RaftStore, to: RaftStore): Promise<Route> {
  const links = await Promise.all(from.addresses.map((address) => startLink(scene, () => address)));
  for (const link of links) {
    link.setDistance({ roundTripMs: ROUND_TRIP_MS });
  }
  const spec = { name, target: to, args: [`--from-secret=${from.secret}`] };
  const endpoints = links.map(({ address }) => `https://${address}`);
  return { mirror: new RunningMirror(scene, { ...spec, from: endpoints }), links };
}

/** Samples the age of the newest moment whose writes the standby certainly has. */
async function lagText(mirror: RunningMirror): Promise<string> {
  const lags: number[] = [];
  while (lags.length < LAG_SAMPLES) {
    const { caughtUpAt } = await mirror.until({ reason: "Following" });
    await sleep(200);
    lags.push(Date.now() - 200 - Date.parse(caughtUpAt ?? ""));
  }
  lags.sort((left, right) => left - right);
  return `lag under writes: median ${lags[LAG_SAMPLES / 2]} ms, at most ${lags.at(-1)} ms`;
}

async function outage(
  { mirror, links }: Route,
  name: string,
  meanwhile: () => Promise<void>,
): Promise<void> {
  for (const link of links) {
    link.cut();
  }
  await mirror.until({ reason: "SourceUnreachable" });
  await meanwhile();
  const healedMs = performance.now();
  for (const link of links) {
    link.heal();
    link.setDistance({ roundTripMs: ROUND_TRIP_MS });
  }
  await mirror.catchUp();
  const seconds = ((performance.now() - healedMs) / 1000).toFixed(1);
  report(`after an outage with ${name}, the standby caught up in ${seconds} s`);
}

async function outlastHistory({ client }: RaftStore): Promise<void> {
  for (let round = 0; round < (4 * HISTORY_REVISIONS) / 50; round += 1) {
    const puts = Array.from({ length: 50 }, (_, at) =>
      retried("a key is written", () => client.put(`counter/${at}`, `${round}`)),
    );
    await Promise.all(puts);
  }
}

async function handOver(
  scene: Scene,
  parts: { name: string; mirror: RunningMirror; from: RaftStore; to: RaftStore; login: Login },
): Promise<void> {
  const { name, mirror, from, to, login } = parts;
  await mirror.catchUp();
  const before = writeTo(scene, { addresses: from.addresses, login }, `before-${name}`);
  const after = writeTo(scene, { addresses: to.addresses, login }, `after-${name}`);
  await before.untilMore();
  const { fencedMs } = await mirror.promote();
  const tenant = new UserClient(to.client.address, login);
  scene.defer(() => tenant.close());
  const writes = await checkHandover(tenant, { atSource: [before], atTarget: after });
  report(`${name}: ${pauseText(writes)}; fenced for ${Math.round(fencedMs)} ms`);
}
