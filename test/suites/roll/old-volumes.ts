import { PEER_FORMAT_MIN } from "../../../src/model/format-versions.ts";
import type { Release } from "./released-build.ts";
import type { RollingCluster } from "./rolling-cluster.ts";

const LEADER = 1;
const LAGGING = 3;

/** Clients that write from their creation until they are stopped, and know what must be stored. */
export interface Load {
  readonly acknowledgedCount: number;
  /** The format version that the cluster reaches after the downgrade window. */
  readonly baseFormat: number;
  /** Adds the kinds of entries that the steady writes lack. Rounds count from 1. */
  addVariety(round: number): Promise<void>;
  stop(): Promise<void>;
  /** @throws Error if a member lacks an acknowledged write. */
  check(): Promise<void>;
}

/**
 * A release writes under load, all its members are killed, and this version starts on their
 * volumes. One member has stayed behind for a while, so this version must apply each entry that
 * the release wrote meanwhile, and reach the state that the release computed on the other two.
 *
 * @throws Error with what was lost or differs.
 */
export async function openOldVolumes(
  parts: { readonly cluster: RollingCluster; readonly release: Release; readonly load: Load },
  report: (line: string) => void,
): Promise<void> {
  const { cluster, release, load } = parts;
  await cluster.lead(LEADER);
  await cluster.untilWritten(load);
  // A release begins to use a format only while all members run, so each kind is sent twice.
  await load.addVariety(1);
  await cluster.kill(LAGGING);
  if (release.formatVersionMax < PEER_FORMAT_MIN) {
    await jumpAlone(cluster, load);
    report("a member of this version was refused, and the other two kept serving");
  }
  await cluster.untilWritten(load);
  await load.addVariety(2);
  await cluster.untilWritten(load);
  const written = await cluster.appliedIndex(LEADER);
  await cluster.kill(...cluster.members.filter((nodeId) => nodeId !== LAGGING));

  await cluster.startAs(LAGGING, "present");
  const replayed = written - (await cluster.appliedIndex(LAGGING));
  for (const nodeId of cluster.membersOf("released").filter((other) => other !== LAGGING)) {
    await cluster.startAs(nodeId, "present");
  }
  await cluster.until("the lagging member has applied the release's entries", async () => {
    return (await cluster.appliedIndex(LAGGING)) >= written;
  });
  if (cluster.hasReceivedSnapshot(LAGGING)) {
    throw new Error("the lagging member got a snapshot, so no old entry was replayed");
  }
  await cluster.untilWritten(load);
  await cluster.useFormatAtOnce(load.baseFormat);
  await cluster.untilWritten(load);
  await load.stop();
  await load.check();
  await cluster.equalHash();
  report(
    `the members agree, and hold all ${load.acknowledgedCount} acknowledged writes, after replaying ${replayed} old entries`,
  );
}

/** Upgrades one member past the supported release, which must cut it off and harm nobody else. */
async function jumpAlone(cluster: RollingCluster, load: Load): Promise<void> {
  await cluster.startAs(LAGGING, "present");
  await cluster.until("this version refuses the release", async () =>
    cluster.hasLogged(LAGGING, `needs peers that support format version ${PEER_FORMAT_MIN}`),
  );
  await cluster.untilWritten(load);
  await cluster.kill(LAGGING);
}
