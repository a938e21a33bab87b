import type {
  NodeComparison,
  NodeDamage,
  NodeIntegrity,
} from "../../../operator/admin/node-integrity.ts";

/**
 * What a member knows about the integrity of its data, as `--json` prints it. Times are RFC 3339.
 * A member's metrics say less than its admin port, and the fields that they lack are null.
 */
export interface IntegrityView {
  /** The corruption that the member has found in its stored data, or null if none is known. */
  readonly damage: DamageView | null;
  readonly repairedValues: number;
  readonly runningScrub: { readonly bytesRead: number; readonly bytesExpected: number } | null;
  readonly lastScrub: ScrubView | null;
  readonly lastComparison: ComparisonView | null;
}

export interface DamageView {
  /**
   * The kind of data corruption. It is "Unrepaired" if this is derived from the member's metrics,
   * which do not say whether another member has an intact copy.
   */
  readonly kind: NodeDamage["kind"] | "Unrepaired";
  readonly description: string | null;
  readonly values: number;
  /**
   * The damaged keys, of which a member reports at most 100. They are in Base64 because a key may
   * be any bytes.
   */
  readonly keys: readonly { readonly keyBase64: string; readonly modRevision: number }[];
  readonly foundAt: string | null;
}

export interface ScrubView {
  readonly finishedAt: string;
  readonly bytesRead: number | null;
  readonly damagedValues: number | null;
  readonly passed: boolean | null;
}

export interface ComparisonView {
  readonly finishedAt: string;
  /**
   * The result of comparing the members' state hashes. "NoDifference" occurs only if this is
   * derived from metrics, which do not say whether every member gave a hash.
   */
  readonly outcome: NodeComparison["outcome"] | "NoDifference";
  readonly index: number | null;
  /**
   * The state hash of each member. The list is empty if the comparison's result is derived from
   * metrics.
   */
  readonly members: readonly {
    readonly nodeID: string;
    readonly hash: string | null;
    readonly problem: string;
  }[];
}

/** The end of the year 9999, after which RFC 3339 has no times. */
const SECONDS_MAX = 253_402_300_799;

export function integrityView(integrity: NodeIntegrity): IntegrityView {
  const { damage, repairedValues, runningScrub: running, lastScrub, lastComparison } = integrity;
  return {
    damage: damage && damageView(damage),
    repairedValues,
    runningScrub: running && { bytesRead: running.bytesRead, bytesExpected: running.bytesExpected },
    lastScrub: lastScrub && {
      finishedAt: timeOf(lastScrub.finishedAtSeconds),
      bytesRead: lastScrub.bytesRead,
      damagedValues: lastScrub.damagedValues,
      passed: lastScrub.passed,
    },
    lastComparison: lastComparison && comparisonView(lastComparison),
  };
}

export function comparisonView(comparison: NodeComparison): ComparisonView {
  const { finishedAtSeconds, outcome, index, members } = comparison;
  return {
    finishedAt: timeOf(finishedAtSeconds),
    outcome,
    index,
    members: members.map(({ nodeId, ...result }) => ({ nodeID: String(nodeId), ...result })),
  };
}

/**
 * Derives from a member's metrics what it knows about corruption of its data. Returns null if the
 * metrics are missing.
 */
export function integrityOfGauges(gauges: ReadonlyMap<string, number>): IntegrityView | null {
  const values = gauges.get("raft_storage_damaged_values");
  if (values === undefined) {
    return null;
  }
  const isPermanent = gauges.get("raft_storage_damage_permanent") === 1;
  const kind = isPermanent ? "Permanent" : "Unrepaired";
  const scrubbedAt = gauges.get("raft_scrub_last_finished_timestamp_seconds") ?? 0;
  const comparedAt = gauges.get("raft_state_last_comparison_timestamp_seconds") ?? 0;
  const outcome = gauges.get("raft_state_hashes_differ") === 1 ? "Different" : "NoDifference";
  return {
    damage:
      isPermanent || values > 0
        ? { kind, description: null, values, keys: [], foundAt: null }
        : null,
    repairedValues: gauges.get("raft_storage_values_repaired_total") ?? 0,
    runningScrub: null,
    lastScrub:
      scrubbedAt > 0
        ? { finishedAt: timeOf(scrubbedAt), bytesRead: null, damagedValues: null, passed: null }
        : null,
    lastComparison:
      comparedAt > 0 ? { finishedAt: timeOf(comparedAt), outcome, index: null, members: [] } : null,
  };
}

/** Describes a member's data corruption in a few words, for a table. */
export function damageSummary({ kind, values }: DamageView): string {
  const counted = countOf(values, "damaged value");
  return {
    Repairing: `repairing ${counted}`,
    NoGoodCopy: `${counted} without a good copy`,
    Permanent: "its database is damaged",
    Unrepaired: `${counted}, not repaired yet`,
  }[kind];
}

export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

function damageView({ kind, description, values, keys, foundAtSeconds }: NodeDamage): DamageView {
  return {
    kind,
    description,
    values,
    keys: keys.map(({ key, modRevision }) => ({
      keyBase64: Buffer.from(key).toString("base64"),
      modRevision,
    })),
    foundAt: timeOf(foundAtSeconds),
  };
}

function timeOf(seconds: number): string {
  return `${new Date(1000 * Math.min(seconds, SECONDS_MAX)).toISOString().slice(0, 19)}Z`;
}
