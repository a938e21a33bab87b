import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { openArchivedState } from "../../../src/cli/raftctl/snapshot/archived-state.ts";
import { KV } from "../../../src/gen/methods.ts";
import type { etcdserverpb } from "../../../src/gen/proto.js";
import { isCallError } from "../../../src/grpc/unary-client.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import { leaseOf } from "../../../src/state-machine/kv/commands/record.ts";
import type { Int64 } from "../../../src/utils/bytes.ts";
import { differentialSeeds, namedSeeds } from "../../support/differential-seeds.ts";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import {
  encodeKvRequest,
  type KvRequest,
  type LeaseRequest,
  RandomKvRequests,
} from "../../support/random-kv-requests.ts";
import { RunningArchive } from "../../support/running-archive.ts";
import { stagedDriver } from "../../support/staged-driver.ts";
import { ALL, hex } from "../../support/kv-driver.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { sized } from "../../support/test-size.ts";
import { TestClient } from "./grpc-client.ts";

const REQUESTS = sized({ short: 150, full: 600 });
const SEEDS = namedSeeds(process.env["KV_DIFFERENTIAL_SEEDS"]) ?? differentialSeeds([1]);
const BYTES = {
  encode: (bytes: Uint8Array) => ({ finish: () => bytes }),
  decode: (bytes: Uint8Array) => bytes,
};
const RAW = { request: BYTES, response: BYTES };
/** A busy machine can pause the archiver. That affects only users and leases without keys. */
const ARCHIVER_WAS_SLOW = /^revision \d+ was written while the archiver was away, so the users /;
const etcd = findEtcd();

function range(client: TestClient, revision: number): Promise<etcdserverpb.RangeResponse> {
  return client.unary(KV.Range, { ...ALL, revision });
}

function show(record: etcdserverpb.RangeResponse["kvs"][number]): string {
  const { key, value, createRevision, modRevision, version, lease } = record;
  const facts = [createRevision, modRevision, version, lease].join("/");
  return `${hex(key!)}=${hex(value ?? Buffer.of())}@${facts}`;
}

it.skipIf(etcd === null).each(SEEDS)(
  "an archive restores the ranges of a real etcd at every revision, with seed %i (needs etcd)",
  async (seed) => {
    const [theirs, ours] = await Promise.all([
      EtcdProcess.start(etcd!.path),
      RaftCluster.bootstrap(),
    ]);
    const endpoint = ours.node(1).addresses.client;
    const clients = [new TestClient(theirs.endpoint), new TestClient(endpoint)] as const;
    onTestFinished(async () => {
      clients.forEach((client) => client.close());
      await Promise.all([theirs.stop(), ours.close()]);
    });
    const raftctl = await RaftctlProcess.create("");
    const root = join(raftctl.root, "backups/");
    const archive = await RunningArchive.start(raftctl, [root, `--endpoint=${endpoint}`]);
    await archive.until({ reason: "Archiving" });

    /** Sends a request to both stores. Returns false if they refuse it, as they do many. */
    const send = async (request: KvRequest | LeaseRequest): Promise<boolean> => {
      const path = `/etcdserverpb.${request.method.startsWith("Lease") ? "Lease" : "KV"}/${request.method}`;
      let isAccepted = true;
      for (const client of clients) {
        await client.unary({ path, ...RAW }, encodeKvRequest(request)).catch((error: unknown) => {
          expect(isCallError(error)).toBe(true);
          isAccepted = false;
        });
      }
      return isAccepted;
    };
    // The same lease ids are granted again and again. A restore rightly warns if the archiver had
    // no time to read a grant, so it gets that time after each grant and before each revocation.
    const archiveLease = async (lease: Int64): Promise<void> => {
      const key = Buffer.from(`lease ${lease}`);
      if (await send({ method: "Put", request: { key, lease } })) {
        await archive.until({ revision: (await range(clients[0], 0)).header?.revision });
      }
    };

    const random = new RandomKvRequests(seed);
    for (let number = 0; number < REQUESTS; number += 1) {
      const request = random.nextWithLeases();
      if (request.method === "LeaseRevoke") {
        await archiveLease(request.request.ID ?? 0);
      }
      // The etcd must keep its history, for the comparison.
      if (
        request.method !== "Compact" &&
        (await send(request)) &&
        request.method === "LeaseGrant"
      ) {
        await archiveLease(request.request.ID ?? 0);
      }
      if (number === REQUESTS / 2) {
        expect((await raftctl.run("snapshot", "save", root, `--endpoint=${endpoint}`)).code).toBe(
          0,
        );
      }
    }
    const last = (await range(clients[0], 0)).header?.revision ?? 0;
    expect(last).toBeGreaterThan(REQUESTS / 5);
    await archive.until({ revision: last });

    const folder = { destination: new FolderDestination(root), key: "" };
    for (let revision = 1; revision <= last; revision += 1) {
      const { snapshot } = await openArchivedState(folder, {
        target: { kind: "revision", revision },
        signal: new AbortController().signal,
        note: (sentence) => expect(sentence).toMatch(ARCHIVER_WAS_SLOW),
      });
      const found = (await stagedDriver(snapshot)).machine.range({ ...KV_RANGE_DEFAULTS, ...ALL });
      const records = found.kind === "rejected" ? [] : found.kvs;
      expect(
        records.map((record) => show({ ...record, lease: leaseOf(record) })),
        `revision ${revision}`,
      ).toEqual((await range(clients[0], revision)).kvs.map(show));
    }
  },
);
