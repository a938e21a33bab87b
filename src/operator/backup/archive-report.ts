import { integerAt, listAt, textAt } from "../../utils/json.ts";
import type { ArchivePeriod, ArchiveStatus } from "../crd/api-types.ts";
import { askStatus, timeAt } from "../raftctl-pods/ask-status.ts";

/** The CRD allows this many entries in each list of `status.archive`. */
const PERIODS_MAX = 20;

/**
 * The report that the continuous backup's pod serves at `/status`. Fields that the pod does not
 * know yet are absent.
 */
export type ArchiveReport = Omit<
  ArchiveStatus,
  "trialRestore" | "requestedTrial" | "lastTrialRestore"
> & {
  /**
   * The upload progress, which only decides whether suspending the cluster has to wait. It is not
   * written to the status.
   */
  readonly progress?: {
    /**
     * The latest revision of the key-value store that can be restored from the continuous backup.
     */
    readonly revision: number;
    /**
     * The latest revision of the key-value store that the continuous backup's pod has heard of from
     * the cluster.
     */
    readonly clusterRevision: number;
    readonly bufferedBytes: number;
  };
};

/**
 * Fetches `/status` from the continuous backup's pod at `host:port`. Returns null if it does not
 * respond with a valid report.
 */
export async function askArchive(
  address: string,
  signal: AbortSignal,
): Promise<ArchiveReport | null> {
  return reportOf(await askStatus(address, signal));
}

/**
 * Parses the status response of the continuous backup's pod, or returns null if it is not a valid
 * report. Only fields that the CRD accepts are kept, because the pod may run another release than
 * the operator.
 */
export function reportOf(answer: unknown): ArchiveReport | null {
  const [folder, reason] = [textAt(answer, "folder"), textAt(answer, "reason")];
  if (folder === null || reason === null) {
    return null;
  }
  const report = {
    folder,
    reason,
    message: textAt(answer, "message") ?? "",
    ...progressIn(answer),
  };
  const recoverableFrom = timeAt(answer, "recoverableFrom");
  const recoverableUntil = timeAt(answer, "recoverableUntil");
  if (recoverableFrom === null || recoverableUntil === null) {
    return report;
  }
  const gaps = listAt(answer, "gaps").flatMap((gap) => {
    const [from, until] = [timeAt(gap, "from"), timeAt(gap, "until")];
    return from === null ? [] : [{ from, ...(until === null ? {} : { until }) }];
  });
  const oldestKept = textAt(answer, "oldestKept");
  return {
    ...report,
    recoverableFrom,
    recoverableUntil,
    periods: periodsAt(answer, "periods"),
    byRevisionOnly: periodsAt(answer, "byRevisionOnly"),
    gaps: gaps.slice(-PERIODS_MAX),
    ...(oldestKept === null ? {} : { oldestKept }),
  };
}

function periodsAt(answer: unknown, field: string): readonly ArchivePeriod[] {
  const periods = listAt(answer, field).flatMap((period) => {
    const [from, until] = [timeAt(period, "from"), timeAt(period, "until")];
    const fromRevision = integerAt(period, "fromRevision") ?? 0;
    const untilRevision = integerAt(period, "untilRevision") ?? 0;
    const timeline = textAt(period, "timeline");
    return from === null || until === null
      ? []
      : [{ from, until, fromRevision, untilRevision, ...(timeline === null ? {} : { timeline }) }];
  });
  return periods.slice(-PERIODS_MAX);
}

function progressIn(answer: unknown): Pick<ArchiveReport, "progress"> {
  const clusterRevision = integerAt(answer, "clusterRevision");
  const revision = integerAt(answer, "revision") ?? 0;
  const bufferedBytes = integerAt(answer, "bufferedBytes") ?? 0;
  return clusterRevision === null ? {} : { progress: { revision, clusterRevision, bufferedBytes } };
}
