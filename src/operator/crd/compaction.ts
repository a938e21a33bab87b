import type { RaftCluster, RaftClusterSpec } from "./api-types.ts";
import { archiveName } from "./names.ts";
import { quantityValue } from "./schema.ts";

/** How much key history the nodes keep. A value of 0 means no limit. */
export interface HistoryBounds {
  readonly maxAgeSeconds: number;
  readonly maxRevisions: number;
}

/** Which archivers and mirrors the automatic compaction of the nodes waits for. */
export interface HoldPolicy {
  readonly maxLagSeconds: number;
  readonly removedArchiverHost: string;
}

/** This is well above the ten minutes within which the alerts report a reader that is behind. */
const READER_LAG_SECONDS_DEFAULT = 3600;

/**
 * A new cluster keeps one day of history, so that watchers which were stopped overnight can
 * continue where they left off.
 */
const NEW_MAX_AGE_SECONDS = 24 * 3600;
/**
 * By default, a new cluster keeps one old revision of key history for every this many bytes of its
 * volume's size. With values of up to 4 KiB on average, the history then leaves half of the volume
 * free, however much is written in a day.
 */
const NEW_BYTES_A_REVISION = 8 * 1024;
/** The range of `maxRevisions` that the CRD allows. Nodes refuse limits outside it. */
const REVISIONS_MIN = 1000;
const REVISIONS_MAX = 1_000_000_000_000;

/**
 * Returns the history limits for a new cluster. They are recorded in the status, because the spec
 * belongs to the user and to tools that apply manifests. They are not defaults of the CRD, because
 * then older clusters would lose history.
 */
export function compactionOfNewCluster({ storage }: RaftClusterSpec): HistoryBounds {
  const revisions = Math.floor((quantityValue(storage.size) ?? 0) / NEW_BYTES_A_REVISION);
  return {
    maxAgeSeconds: NEW_MAX_AGE_SECONDS,
    maxRevisions: Math.min(Math.max(revisions, REVISIONS_MIN), REVISIONS_MAX),
  };
}

/**
 * Returns the history limits from the spec or, if the spec has none, the limits that the cluster
 * got when it was created.
 */
export function historyBoundsOf({
  spec,
  status,
}: Pick<RaftCluster, "spec" | "status">): HistoryBounds {
  const { maxAgeSeconds = 0, maxRevisions = 0 } = spec.compaction ?? {};
  return isCompactionAsked(spec)
    ? { maxAgeSeconds, maxRevisions }
    : (status?.compaction ?? { maxAgeSeconds: 0, maxRevisions: 0 });
}

/**
 * An archiver that is stopped cannot tell whether it will come back, so the operator tells the
 * nodes when the pods of the continuous backup are gone for good.
 */
export function holdPolicyOf({
  metadata,
  spec,
}: Pick<RaftCluster, "metadata" | "spec">): HoldPolicy {
  return {
    maxLagSeconds: spec.compaction?.maxReaderLagSeconds ?? READER_LAG_SECONDS_DEFAULT,
    removedArchiverHost:
      spec.backup?.continuous === undefined ? `${archiveName(metadata.name)}-` : "",
  };
}

/**
 * Whether the spec sets a history limit. If it does not, the limits that the cluster got when it
 * was created apply.
 */
export function isCompactionAsked({ compaction }: Pick<RaftClusterSpec, "compaction">): boolean {
  return compaction?.maxAgeSeconds !== undefined || compaction?.maxRevisions !== undefined;
}

/**
 * Whether any history limit is set. Without one, all history is kept until a client compacts it.
 */
export function isBounded(bounds: HistoryBounds | undefined): bounds is HistoryBounds {
  return bounds !== undefined && (bounds.maxAgeSeconds > 0 || bounds.maxRevisions > 0);
}
