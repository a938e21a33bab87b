import { rm } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EtcdProcess, findEtcd, findEtcdctl } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import { startTlsCluster } from "../../support/tls-cluster.ts";
import { compareCall, Person } from "./etcdctl-person.ts";
import { ETCDCTL_CALLS } from "./etcdctl-table.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const etcd = findEtcd();
const etcdctl = findEtcdctl();

/**
 * A node judges a certificate when a client connects, before any command. So with certificates, the
 * commands that use keys and streams are enough, and those that open connections of their own.
 */
const WITH_CERTIFICATE = /^(put|get|txn|watch|del|compaction|lease|make-mirror|endpoint|snapshot) /;

describe.skipIf(etcd === null || etcdctl === null).each([
  ["without client certificates", "None", ETCDCTL_CALLS],
  [
    "with client certificates",
    "Require",
    ETCDCTL_CALLS.filter(({ call }) => WITH_CERTIFICATE.test(call)),
  ],
] as const)("etcd's own client by TLS, %s (needs etcd)", (_, clientCertificates, calls) => {
  let cluster: RaftCluster;
  /** In plaintext: TLS must not change any answer. */
  let beside: EtcdProcess;
  let folder: string;
  let person: Person;
  let besidePerson: Person;

  beforeAll(async () => {
    folder = await createTempFolder("etcdctl-tls-");
    const { environment, ...started } = await startTlsCluster({
      folder,
      clientCertificates,
    });
    cluster = started.cluster;
    beside = await EtcdProcess.start(etcd?.path ?? "");
    const endpoints = [...cluster.nodes.values()].map(
      ({ addresses }) => `https://${addresses.client}`,
    );
    person = new Person(endpoints, { folder }, environment);
    besidePerson = new Person([beside.endpoint], { folder });
  });

  afterAll(async () => {
    person.leave();
    besidePerson.leave();
    await Promise.all([cluster.close(), beside.stop()]);
    await rm(folder, { recursive: true });
  });

  it.each(calls.map((row) => [row.call, row] as const))("%s", async (_, row) => {
    await compareCall(row, { cluster, person, besidePerson });
  });

  it("finds the other members by the addresses that one of them lists", async () => {
    // A follower knows the other one's address only once that has connected.
    await eventually(async () => {
      const { end, text } = await person.type({ call: "endpoint health --cluster" });
      expect({ end, text, healthy: text.match(/^https:\S+ is healthy/gm)?.length }).toMatchObject({
        end: 0,
        healthy: 3,
      });
    });
  });
});
