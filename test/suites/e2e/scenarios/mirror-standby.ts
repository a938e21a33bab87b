import type { Destination } from "../../../../src/operator/backup/raft-backup.ts";
import { AcknowledgedWrites } from "../acknowledged-writes.ts";
import { untilArchive } from "../archives.ts";
import {
  backUp,
  backupWith,
  checkComplete,
  createBackup,
  hasEnded,
  unableToReachS3,
} from "../backups.ts";
import { patchSpec } from "../clients.ts";
import type { MirrorBench } from "../mirror-bench.ts";
import { check, type Scenario } from "../scenario.ts";
import { follow, type Sites, withSites } from "../two-sites.ts";

const ROLLBACK_PAGE = "docs/operating/promotion.md";
const SWITCHOVER = "--context west --dry-run";
const SPEC = { replicas: 1 };

export const MIRROR_STANDBY: Scenario = {
  name: "mirrors: a standby with a user and backups is switched over, back, and failed over",
  unable: unableToReachS3,
  run: (context) =>
    withSites(context, async (sites, destination) => {
      await switchOver(sites, destination);
      await failOver(sites);
    }),
};

/**
 * Real sites each have a RaftUser of the same namespace and name. One Kubernetes cluster cannot, so
 * this replaces the resource without letting the operator delete its user.
 */
async function redeclareUser(
  home: MirrorBench,
  { from, to }: { readonly from: MirrorBench; readonly to: MirrorBench },
): Promise<void> {
  await patchSpec(from.context, from.ref("demo"), { paused: true });
  await home.run(
    `kubectl delete raftuser app --wait=false; kubectl patch raftuser app --type=merge --patch '{"metadata":{"finalizers":null}}'`,
  );
  await patchSpec(from.context, from.ref("demo"), { paused: false });
  await home.apply("RaftUser", "app", { clusterName: "demo", clusterNamespace: to.namespace });
  await untilWaiting(home, "raftuser/app");
}

function untilWaiting(site: MirrorBench, resource: string): Promise<string> {
  return site.run(
    `kubectl wait --for='jsonpath={.status.conditions[0].reason}=ClusterClosed' ${resource} --timeout=3m`,
  );
}

async function switchOver(sites: Sites, destination: Destination): Promise<void> {
  const { east, west } = sites;
  const { context } = east;
  const { step } = context;
  const standby = { context, cluster: west.ref("demo") };
  const backup = { schedule: "0 3 1 1 *", continuous: { days: 1 }, destination };
  await Promise.all([
    east.createCluster("demo", SPEC),
    west.createCluster("demo", { ...SPEC, backup }),
  ]);
  // A cluster that is founded with spec.auth gets no Secret demo-app, which the page reads.
  await patchSpec(context, standby.cluster, { auth: { mode: "Require", namespaceSelector: {} } });
  await east.apply("RaftUser", "app", { clusterName: "demo" });
  const first = await east.connect("demo", "app");
  let client = first;
  await using writes = new AcknowledgedWrites(async (name) => (await client.put(name)) === "OK");
  await untilArchive(standby, "Archiving", ({ reason }) => reason === "Archiving");

  await step("the standby follows, and its user and backups wait", async () => {
    await follow(sites, "generic east");
    await untilArchive(standby, "ClusterClosed", ({ reason }) => reason === "ClusterClosed");
    await createBackup(context, standby.cluster, { name: "early", destination });
    await untilWaiting(west, "raftbackup/early");
    await redeclareUser(east, { from: east, to: west });
  });
  await step("it is promoted", () => follow(sites, SWITCHOVER));
  const promotedMs = Date.now();
  client = await step("its user becomes ready", () => west.connect("demo", "app", east.namespace));
  await step("its backups run, and so does one of the fenced cluster", async () => {
    await writes.continued();
    check((await first.put("late")) !== "OK", "the fenced cluster accepts writes");
    checkComplete(await backUp(context, east.ref("demo"), { name: "fenced", destination }));
    checkComplete(await backupWith(context, west.ref("early"), hasEnded));
    await untilArchive(
      standby,
      "a time after the promotion",
      ({ recoverableUntil = "" }) => Date.parse(recoverableUntil) > promotedMs,
    );
    // The sites have different namespaces here, so the primary's demo-app has no RaftUser in west.
    const events = await west.run("kubectl events --types=Warning");
    const warnings = events.replaceAll(
      new RegExp(`^.*have no RaftUser: ${east.namespace}/demo-app\\. .*$`, "gm"),
      "",
    );
    check(!/ Raft(Cluster|Backup)\//.test(warnings), `waiting has caused warnings:\n${warnings}`);
  });
  await step("a reverse mirror brings the clients back", async () => {
    const reversed = { east: west, west: east };
    await west.delete("from-east");
    await follow(reversed, "generic east");
    await redeclareUser(east, { from: west, to: east });
    await follow(reversed, SWITCHOVER);
    client = await east.connect("demo", "app");
    await writes.continued();
    await writes.verify(() => client.keys());
    await east.delete("from-east");
  });
}

async function failOver(sites: Sites): Promise<void> {
  const { east, west } = sites;
  const { context } = east;
  await context.step("the primary is lost, and the standby is promoted without it", async () => {
    await west.run("kubectl delete secret east");
    await follow(sites, "generic east");
    await patchSpec(context, east.ref("demo"), { suspend: true });
    await west.until("from-east", "SourceUnreachable");
    await follow(sites, "--source-is-gone");
    await west.until("from-east", "Promoted");
  });
  await context.step("the primary returns, is fenced, and is reopened by hand", async () => {
    await patchSpec(context, east.ref("demo"), { suspend: false });
    await east.run("kubectl wait --for=condition=Closed raft/demo --timeout=3m");
    await follow(sites, "delete raftmirror from-east", ROLLBACK_PAGE);
    const client = await east.connect("demo", "app");
    check((await client.put("back")) === "OK", "the primary is still closed");
  });
}
