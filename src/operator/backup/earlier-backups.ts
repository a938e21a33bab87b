/**
 * A new cluster starts only if its backup destination has nothing newer under its name than what it
 * starts from. Its clients would otherwise take an empty or stale store for their data.
 */
import { parseSnapshotName } from "../../backup/snapshot-names.ts";
import {
  type BootstrapStatus,
  type FoundBackups,
  IGNORE_BACKUPS_UNTIL,
  type RaftCluster,
} from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { selectorText } from "../crd/names.ts";
import { parseTime, rfc3339, TIME_FORMS } from "../crd/rfc3339.ts";
import { show } from "../crd/schema.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_MIRRORS } from "../kube-runtime/kube-kinds.ts";
import { withoutPrefix } from "./destination-bucket.ts";
import {
  type Listed,
  listBackups,
  type ListingDependencies,
  NO_RESULT,
  notListed,
  parentText,
  recordedListing,
  stopListing,
} from "./list-backups.ts";
import { folderOf, placeOf } from "./raft-backup.ts";
import type { RestoreSource } from "./restore-job.ts";

/**
 * A folder counts as finished once two listings this far apart agree. The archiver of a running
 * cluster writes a file every minute, even if no client writes.
 */
const QUIET_MS = 90_000;
const LIST_AGAIN_MS = { afterLoss: 5000, afterFailure: 30_000, whileWaiting: 300_000 };
const WATCH_EVERY_MS = 2000;
/** A time in the far future would stay in Git, and turn the check off for every later accident. */
const IGNORED_AHEAD_MAX_MS = 3_600_000;
const NAMED_FOLDERS_MAX = 3;

export interface Start {
  readonly cluster: RaftCluster;
  /** What `spec.bootstrap.restore` names. It is null without that field, or if that is gone. */
  readonly source: RestoreSource | null;
  /** True if pods already run on volumes that belong to no cluster, which no Job can fill. */
  readonly hasVolumes: boolean;
}

type Verdict =
  | { readonly kind: "start"; readonly folder: FoundBackups | null }
  | { readonly kind: "wait"; readonly error: HostError; readonly listAgainMs: number };

/**
 * Returns the backup that a new cluster has to restore instead of what its spec says, or null if it
 * may start as specified.
 *
 * @throws HostError while the cluster has to wait.
 */
export async function checkEarlierBackups(
  start: Start,
  dependencies: ListingDependencies,
  signal: AbortSignal,
): Promise<RestoreSource | null> {
  const { cluster } = start;
  const { client, nowMs } = dependencies;
  const { metadata, spec } = cluster;
  if (spec.backup === undefined) {
    return null;
  }
  const { destination, encryption } = spec.backup;
  const listed = { cluster, destination };
  const ignoredUntilMs = ignoredUntil(cluster, nowMs);
  const listing = recordedListing(listed);
  // An earlier cluster of this name has made all its backups before this resource was created.
  const verdict: Verdict | null =
    ignoredUntilMs >= Date.parse(metadata.creationTimestamp ?? "")
      ? { kind: "start", folder: null }
      : listing && (await judge({ ...start, ...listed, listing, ignoredUntilMs }, client, signal));
  if (verdict === null) {
    throw await listBackups(listed, dependencies, signal);
  }
  if (verdict.kind === "wait") {
    if (nowMs >= verdict.listAgainMs) {
      await listBackups(listed, dependencies, signal);
    }
    throw verdict.error;
  }
  await stopListing(cluster, client, signal);
  return (
    verdict.folder && {
      destination,
      path: folderOf(destination, { ...metadata, clusterID: verdict.folder.clusterID }),
      encryption,
    }
  );
}

/**
 * Returns the time up to which the cluster's annotation ignores backups, or -Infinity without it.
 *
 * @throws HostError INVALID if the annotation is no time, or is too far in the future.
 */
function ignoredUntil({ metadata }: RaftCluster, nowMs: number): number {
  const text = metadata.annotations?.[IGNORE_BACKUPS_UNTIL];
  if (text === undefined) {
    return -Infinity;
  }
  const untilMs = parseTime(text);
  if (untilMs === null || untilMs > nowMs + IGNORED_AHEAD_MAX_MS) {
    const what = `the annotation ${IGNORE_BACKUPS_UNTIL}`;
    throw new HostError(
      `${what} must be ${TIME_FORMS}, and at most an hour in the future, found ${show(text)}`,
      { code: "INVALID", what },
    );
  }
  return untilMs;
}

interface Facts extends Start, Listed {
  readonly listing: BootstrapStatus;
  readonly ignoredUntilMs: number;
}

async function judge(facts: Facts, client: KubeClient, signal: AbortSignal): Promise<Verdict> {
  const { cluster, listing, ignoredUntilMs, hasVolumes } = facts;
  const { ifBackupsExist, ignoreBackupsOf = [] } = cluster.spec.bootstrap ?? {};
  const listedMs = Date.parse(listing.listedAt);
  if (listing.found === undefined) {
    // A lost result says nothing against the destination, which therefore needs no long rest.
    const pause = listing.problem === NO_RESULT ? "afterLoss" : "afterFailure";
    const listAgainMs = listedMs + LIST_AGAIN_MS[pause];
    return { kind: "wait", error: notListed(facts, listing), listAgainMs };
  }
  const folders = listing.found.filter(
    ({ clusterID, time }) =>
      !ignoreBackupsOf.includes(clusterID) && Date.parse(time) > ignoredUntilMs,
  );
  const newer = folders.filter((folder) => isNewer(folder, facts));
  const [newest] = folders;
  if (newest === undefined || newer.length === 0) {
    return { kind: "start", folder: null };
  }
  const best = folders.reduce((one, other) => (other.revision > one.revision ? other : one));
  const mirror = await mirrorOf(cluster, client, signal);
  const quietAtMs = Date.parse(newest.unchangedSince) + QUIET_MS;
  const obstacle = [
    mirror !== null &&
      `The RaftMirror ${mirror} targets this cluster, so nothing is restored until you delete it, because a standby must start empty.`,
    newest.grows === true &&
      `The folder ${newest.clusterID} still grows, so nothing is restored until the cluster that writes to it has stopped. A second site needs another prefix in spec.backup.destination.`,
    best !== newest &&
      `The newest folder has a lower revision than ${best.clusterID}, so it may be from an empty start. To restore it anyway, ignore the other folders instead.`,
    newest === folderOfSource(facts) &&
      "The field spec.bootstrap.restore asks for an earlier state of the newest folder.",
  ].find((sentence) => sentence !== false);
  if (ifBackupsExist !== "Restore" || obstacle !== undefined || hasVolumes) {
    const message = waitingText(facts, { newer, best, obstacle });
    const detail = { code: "INVALID", what: "spec.bootstrap" } as const;
    return {
      kind: "wait",
      error: new HostError(message, detail, { progress: "BackupsExist" }),
      listAgainMs: newest.grows === true ? quietAtMs : listedMs + LIST_AGAIN_MS.whileWaiting,
    };
  }
  if (listedMs >= quietAtMs) {
    return { kind: "start", folder: newest };
  }
  const error = new HostError(
    `the backups of cluster ${newest.clusterID} will be restored, unless a running cluster adds to them before ${rfc3339(quietAtMs)}`,
    { code: "UNAVAILABLE", retryAfterMs: WATCH_EVERY_MS },
    { progress: "CheckingBackups" },
  );
  return { kind: "wait", error, listAgainMs: quietAtMs };
}

/** Returns the listed folder from which `spec.bootstrap.restore` reads, if it reads from one. */
function folderOfSource({ cluster, destination, source, listing }: Facts): FoundBackups | null {
  const isHere =
    source !== null &&
    placeOf(withoutPrefix(source.destination)) === placeOf(withoutPrefix(destination));
  const holdsSource = ({ clusterID }: FoundBackups): boolean =>
    isHere && source.path.startsWith(folderOf(destination, { ...cluster.metadata, clusterID }));
  return listing.found?.find(holdsSource) ?? null;
}

/** Every backup counts as newer than a source whose age is unknown, such as an etcd snapshot. */
function isNewer(folder: FoundBackups, facts: Facts): boolean {
  const { path = "", toTime = "", toRevision, timeline } = facts.source ?? {};
  const own = folderOfSource(facts);
  const file = parseSnapshotName(path.slice(path.lastIndexOf("/") + 1));
  const isWholeFolder = own !== null && path.endsWith(`/${own.clusterID}/`);
  const startMs =
    parseTime(toTime) ?? file?.timeMs ?? (isWholeFolder ? Date.parse(own.time) : -Infinity);
  const isLater = Date.parse(folder.time) > startMs;
  if (folder !== own) {
    return isLater;
  }
  // Revisions compare only within one cluster. A later backup with the same one adds no writes.
  const revision = toRevision ?? file?.revision;
  return (
    timeline !== undefined ||
    folder.revision > (revision ?? Infinity) ||
    (isLater && folder.revision !== revision)
  );
}

async function mirrorOf(
  { metadata: { namespace, name } }: RaftCluster,
  client: KubeClient,
  signal: AbortSignal,
): Promise<string | null> {
  try {
    const { items } = await client.list(RAFT_MIRRORS, { namespace }, signal);
    return items.find(({ spec }) => spec?.clusterName === name)?.metadata.name ?? null;
  } catch (error) {
    // The operator also runs without the CRD of mirrors.
    if (error instanceof HostError && error.code === "NOT_FOUND") {
      return null;
    }
    throw error;
  }
}

/** Says why the cluster waits, with the commands for both choices. */
function waitingText(
  facts: Facts,
  {
    newer,
    best,
    obstacle,
  }: {
    readonly newer: readonly FoundBackups[];
    /** The newest of the folders with the highest revision. */
    readonly best: FoundBackups;
    readonly obstacle: string | undefined;
  },
): string {
  const { cluster, listing, hasVolumes } = facts;
  const { name, namespace } = cluster.metadata;
  const { restore, ignoreBackupsOf = [] } = cluster.spec.bootstrap ?? {};
  const { found = [] } = listing;
  const ignoring = (folders: readonly FoundBackups[]): object => {
    const ids = new Set([...ignoreBackupsOf, ...folders.map(({ clusterID }) => clusterID)]);
    return folders.length === 0 ? {} : { ignoreBackupsOf: [...ids] };
  };
  const patch = (bootstrap: object): string =>
    `kubectl patch raft ${name} --namespace ${namespace} --type=merge --patch '${JSON.stringify({ spec: { bootstrap } })}'`;
  const restoring = { ifBackupsExist: "Restore", ...ignoring(found.slice(0, found.indexOf(best))) };
  const named = newer
    .slice(0, NAMED_FOLDERS_MAX)
    .map(({ clusterID, time, revision }) => `${clusterID} (until ${time}, revision ${revision})`);
  const more = newer.length > named.length ? ", and others in status.bootstrap.found" : "";
  return [
    `the cluster is not created, because ${parentText(facts)} has backups${restore === undefined ? "" : " that may be newer than spec.bootstrap.restore"}: ${named.join(", ")}${more}.`,
    ...(obstacle === undefined ? [] : [obstacle]),
    hasVolumes
      ? `To restore ${best.clusterID}, delete this resource and its volume claims (${selectorText(name)}), which belong to no cluster, and create it again with this spec.bootstrap: ${JSON.stringify(restoring)}`
      : `To restore ${best.clusterID}, run: ${patch({ ...restoring, ...(restore && { restore: null }) })}`,
    `To start ${restore === undefined ? "empty" : "from spec.bootstrap.restore"} instead, run: ${patch(ignoring(newer))}`,
  ].join("\n");
}
