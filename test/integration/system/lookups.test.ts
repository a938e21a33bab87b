import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { describeVolume } from "../../../src/api/admin/describe-volume.ts";
import { exchangeHolds } from "../../../src/api/holds/remote-holds.ts";
import { onePiece, keysIn } from "../../../src/backup/backup-destination.ts";
import { copyOffers, offerBuffer } from "../../../src/backup/buffer-handover.ts";
import { FolderDestination } from "../../../src/backup/folder-destination.ts";
import { createCredentials } from "../../../src/tls/certificate-folder.ts";
import { SYSTEM_RESOLVER } from "../../../src/transport/system-resolver.ts";
import { type DnsRecord, startDnsServer } from "../../support/dns-server.ts";
import { eventually } from "../../support/eventually.ts";
import { poll } from "../../support/poll.ts";
import { describeInPrivateSystem } from "../../support/private-system.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startNode } from "../../support/test-members.ts";

/** Starts a takeover from an archiver with one buffered file, and waits for its first note. */
async function startTakeover(record: DnsRecord) {
  const dns = await startDnsServer();
  dns.set("archive.svc", record);
  const root = await createTestFolder("handover-");
  const bufferIn = (name: string) => ({
    disk: new FolderDestination(join(root, name)),
    folder: "bucket",
    secrets: () => ({ current: "secret", others: [] }),
  });
  const [old, own] = [bufferIn("old"), bufferIn("new")];
  await old.disk.write("1.changes", onePiece(Buffer.from("change")));
  const offered = await offerBuffer(old, { host: "127.0.0.1", port: 0 });
  onTestFinished(() => offered[Symbol.dispose]());
  const notes: string[] = [];
  const stop = new AbortController();
  const copied = copyOffers(own, {
    peers: { ...offered.address, host: "archive.svc" },
    folder: { destination: new FolderDestination(join(root, "bucket")), key: "" },
    note: (sentence) => void notes.push(sentence),
    signal: stop.signal,
  }).then(() => keysIn(own.disk, ""));
  return { dns, stop, copied, note: await poll("there is a note", () => notes[0] ?? null) };
}

describeInPrivateSystem("lookups with the system's resolver", import.meta.url, () => {
  it("leave a thread for a healthy member after many calls to silent ones", async () => {
    const dns = await startDnsServer();
    const folder = join(await createTestFolder("names-"), "tls");
    const ca = await TestCa.create("members");
    const hosts = ["healthy.svc"];
    const pair = await ca.issue({ dns: hosts });
    await writeCertificates(folder, { pair, trusted: [ca] });
    const node = await startNode({ args: [`--tls-dir=${folder}`] });
    const texts = { ...pair, trusted: ca.certificate, clientAuthorities: null };
    const call = {
      authorization: `Bearer ${node.token}`,
      security: { kind: "tls", credentials: createCredentials(texts), hosts } as const,
      signal: new AbortController().signal,
    };
    const silent = ["a.svc", "b.svc", "a.svc", "b.svc", "a.svc", "b.svc"];
    await Promise.all(
      silent.map((name) => {
        dns.set(name, "silent");
        return exchangeHolds({ clusterId: "test", toNodeId: 2, address: `${name}:7000` }, [], call);
      }),
    );
    dns.set("healthy.svc", ["::1", "127.0.0.1"]);

    await eventually(() => describeVolume(`healthy.svc:${node.port("peer")}`, call));

    for (const name of silent) {
      dns.set(name, "missing");
    }
    await eventually(() =>
      expect(describeVolume("b.svc:7000", call)).rejects.toThrow("b.svc was not resolved"),
    );
  });

  it("are predicted to hang if DNS is silent, unless the hosts file has the name", async () => {
    const dns = await startDnsServer();
    dns.set("listed.test", "silent");
    dns.set("unlisted.test", "silent");

    expect(await SYSTEM_RESOLVER.probe("listed.test")).toBe(true);
    expect(await SYSTEM_RESOLVER.probe("unlisted.test")).toBe(false);
  });

  it("make a new archiver wait for DNS, and then take over the buffer", async () => {
    const { dns, copied, note } = await startTakeover("failing");
    expect(note).toContain("waiting for DNS");

    dns.set("archive.svc", ["127.0.0.1"]);

    expect(await copied).toEqual(["1.changes"]);
  });

  it("let an archiver stop while it waits for DNS", async () => {
    const { stop, copied } = await startTakeover("failing");

    stop.abort();

    expect(await copied).toEqual([]);
  });

  it.each<{ record: DnsRecord }>([{ record: "missing" }, { record: [] }])(
    "let the first archiver start if its name is $record",
    async ({ record }) => {
      const { copied, note } = await startTakeover(record);

      expect(note).toContain("no earlier archiver");
      expect(await copied).toEqual([]);
    },
  );
});
