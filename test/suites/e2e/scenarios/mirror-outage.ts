import { KV } from "../../../../src/gen/methods.ts";
import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import { KubeApiServer } from "../../../support/kube-apiserver.ts";
import type { SecretClient, SecretTexts } from "../../../support/secret-client.ts";
import { untilArchive } from "../archives.ts";
import { backUp, checkComplete, unableToReachS3 } from "../backups.ts";
import {
  apiServerProgram,
  CONFIG_MAPS,
  createConfigMaps,
  namesAt,
  whyNoApiServer,
} from "../control-plane.ts";
import { waitFor } from "../kubernetes.ts";
import { withoutMachines } from "../machines.ts";
import { WAIT_MAX_MS } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { follow, type Sites, withSites } from "../two-sites.ts";
import { proxyTo, putWith, secretOf } from "../user-secrets.ts";

/** At kube-apiserver's usual interval of five minutes, this outage would last 50 minutes. */
const COMPACTIONS = 10;
const COMPACTION_KEY = Buffer.from("compact_rev_key");

export const MIRROR_OUTAGE: Scenario = {
  name: "mirrors: a control plane that compacts outlasts its mirror's outage and a switchover",
  unable: (context) => whyNoApiServer(context) ?? unableToReachS3(context),
  run: (context) => withSites(context, play),
};

async function play(sites: Sites, destination: Destination): Promise<void> {
  const { east, west } = sites;
  const { context } = east;
  const { step } = context;
  const primary = { context, cluster: east.ref("demo") };
  const backup = {
    schedule: "0 3 1 1 *",
    continuous: { days: 1 },
    whileStandby: true,
    destination,
  };
  const spec = { replicas: 1, backup };
  const withBothCas = (user: string): Promise<SecretTexts> =>
    waitFor(`both CAs in the Secret of ${user}`, WAIT_MAX_MS, async () => {
      const secret = await secretOf(context, user, east.namespace);
      return readCertificates(secret["ca.crt"] ?? "").length === 2 ? secret : null;
    });
  const files = await step("two sites that trust each other, and one Secret", async () => {
    await Promise.all([east.createCluster("demo", spec), west.createCluster("demo", spec)]);
    await east.apply("RaftUser", "app", { clusterName: "demo", access: "Root" });
    await follow(sites, "generic east");
    await follow(sites, "trust east west");
    await untilArchive(primary, "Archiving", ({ reason }) => reason === "Archiving");
    return await withBothCas("app");
  });
  const eastApp = await withBothCas("demo-app");
  await using cleanup = new AsyncDisposableStack();
  const [toEast, toWest] = [
    await proxyTo(context, east.ref("demo"), 0),
    await proxyTo(context, west.ref("demo"), 0),
  ];
  cleanup.defer(async () => {
    await Promise.all([toEast.close(), toWest.close()]);
  });
  await using server = await step("an API server with both addresses", () =>
    KubeApiServer.start(apiServerProgram(), { address: toEast.address, files }, [
      `--etcd-servers=https://${toWest.address}`,
      "--etcd-compaction-interval=3s",
    ]),
  );
  await using writes = createConfigMaps(server);

  await step(`the mirror and the archiver are down for ${COMPACTIONS} compactions`, async () => {
    await stopReaders(sites, async () => untilCompacted(await east.connect("demo", "app")));
  });
  await step("both continue where they stopped", async () => {
    const returnedMs = Date.now();
    const { name } = await west.podOf("from-east");
    const log = await waitFor("the mirror to follow", WAIT_MAX_MS, async () => {
      const text = await west.run(`kubectl logs ${name}`);
      return text.includes("Following") ? text : null;
    });
    check(!log.includes("Copying"), `the mirror has compared all keys:\n${log}`);
    const { gaps = [] } = await untilArchive(
      primary,
      "a time after the outage",
      ({ recoverableUntil = "" }) => Date.parse(recoverableUntil) > returnedMs,
    );
    check(gaps.length === 0, `the continuous backup has gaps: ${JSON.stringify(gaps)}`);
  });
  await step("the standby makes a backup", async () =>
    checkComplete(await backUp(context, west.ref("demo"), { name: "standby", destination })),
  );
  await step("a switchover needs no restart, and loses no write", async () => {
    await follow(sites, "--context west --dry-run");
    await writes.continued();
    await writes.verify(() => namesAt(server, CONFIG_MAPS));
  });
  await step("the Secrets demo-app of both sites work at the promoted standby", async () => {
    const put = async (secret: SecretTexts): Promise<true> => {
      const result = await putWith(context, west.ref("demo"), { secret, key: "app" });
      check(result === "OK", `the put got ${result}`);
      return true;
    };
    await put(eastApp);
    // The mirror had removed the standby's own user, which its operator now creates again.
    await waitFor("the standby's own demo-app", WAIT_MAX_MS, async () =>
      put(await secretOf(context, "demo-app", west.namespace)),
    );
  });
}

/** Deletes the pods of the mirror and the archiver, whose successors stay pending meanwhile. */
async function stopReaders({ east, west }: Sites, meanwhile: () => Promise<void>): Promise<void> {
  await withoutMachines(east.context, async () => {
    await west.run(`kubectl delete pod ${(await west.podOf("from-east")).name}`);
    await east.run("kubectl delete $(kubectl get pods --output=name | grep demo-archive)");
    await meanwhile();
  });
}

/** kube-apiserver writes a key for each compaction. An ordinary client must see them at once. */
async function untilCompacted(root: SecretClient): Promise<void> {
  const read = (revision = 0) => root.call(KV.Range, { key: COMPACTION_KEY, revision });
  const { header, kvs } = await read();
  const wanted = (kvs[0]?.version ?? 0) + COMPACTIONS;
  await waitFor(
    "the compactions",
    WAIT_MAX_MS,
    async () => ((await read()).kvs[0]?.version ?? 0) >= wanted || null,
  );
  const old = await read(header?.revision ?? 0).then(() => "readable", String);
  check(old.includes("compacted"), `the revision at which the outage began is ${old}`);
}
