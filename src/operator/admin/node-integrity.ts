import { Buffer } from "node:buffer";
import { raft } from "../../gen/proto.js";

// The node has similar types in `api/integrity/integrity-port.ts`. The operator does not import
// them, because it knows nodes of any release only through their RPCs.

const v1 = raft.v1;

/** What a node knows about the integrity of its data. `integrity.proto` describes the fields. */
export interface NodeIntegrity {
  readonly damage: NodeDamage | null;
  readonly repairedValues: number;
  readonly runningScrub: NodeScrub | null;
  readonly lastScrub: NodeScrub | null;
  readonly runningComparison: RunningComparison | null;
  readonly lastComparison: NodeComparison | null;
}

export interface NodeDamage {
  readonly kind: "Repairing" | "NoGoodCopy" | "Permanent";
  readonly description: string;
  readonly values: number;
  readonly keys: readonly { readonly key: Uint8Array; readonly modRevision: number }[];
  readonly foundAtSeconds: number;
  /**
   * True if the member has stopped voting and replicating because of the damage to its stored data.
   */
  readonly stopped: boolean;
}

export interface NodeScrub {
  readonly ids: readonly string[];
  readonly startedAtSeconds: number;
  /**
   * When the scrub (a full check of the stored data) ended, in Unix seconds, or 0 while it runs.
   */
  readonly finishedAtSeconds: number;
  readonly bytesRead: number;
  readonly bytesExpected: number;
  readonly damagedValues: number;
  readonly passed: boolean;
}

export interface RunningComparison {
  readonly ids: readonly string[];
  readonly round: number;
  readonly bytesHashed: number;
}

export interface NodeComparison {
  readonly ids: readonly string[];
  readonly finishedAtSeconds: number;
  readonly outcome: "Equal" | "Different" | "Incomplete";
  readonly index: number;
  readonly members: readonly {
    readonly nodeId: number;
    /** The hash of the member's state in hexadecimal, or null if the member reported none. */
    readonly hash: string | null;
    readonly problem: string;
  }[];
}

export function decodeIntegrity(status: raft.v1.IntegrityStatus.$Properties): NodeIntegrity {
  const { damage, runningScrub, lastScrub, runningComparison: running, lastComparison } = status;
  return {
    damage: damage ? decodeDamage(damage) : null,
    repairedValues: status.repairedValues ?? 0,
    runningScrub: runningScrub ? decodeScrub(runningScrub) : null,
    lastScrub: lastScrub ? decodeScrub(lastScrub) : null,
    runningComparison: running
      ? { ids: running.ids ?? [], round: running.round ?? 1, bytesHashed: running.bytesHashed ?? 0 }
      : null,
    lastComparison: lastComparison ? decodeComparison(lastComparison) : null,
  };
}

function decodeDamage(damage: raft.v1.Damage.$Properties): NodeDamage {
  const { PERMANENT, REPAIRING } = v1.Damage.Kind;
  return {
    // A node of a later release may report a kind of data damage that this operator does not know.
    // That counts as NoGoodCopy (no member has an intact copy of the data), because the operator
    // never replaces a member for this kind.
    kind:
      damage.kind === PERMANENT
        ? "Permanent"
        : damage.kind === REPAIRING
          ? "Repairing"
          : "NoGoodCopy",
    description: damage.description ?? "",
    values: damage.values ?? 0,
    keys: (damage.keys ?? []).map(({ key, modRevision }) => ({
      key: key ?? new Uint8Array(0),
      modRevision: modRevision ?? 0,
    })),
    foundAtSeconds: damage.foundAtSeconds ?? 0,
    stopped: damage.stopped ?? false,
  };
}

function decodeScrub(scrub: raft.v1.Scrub.$Properties): NodeScrub {
  return {
    ids: scrub.ids ?? [],
    startedAtSeconds: scrub.startedAtSeconds ?? 0,
    finishedAtSeconds: scrub.finishedAtSeconds ?? 0,
    bytesRead: scrub.bytesRead ?? 0,
    bytesExpected: scrub.bytesExpected ?? 0,
    damagedValues: scrub.damagedValues ?? 0,
    passed: scrub.passed ?? false,
  };
}

function decodeComparison(comparison: raft.v1.Comparison.$Properties): NodeComparison {
  const { EQUAL, DIFFERENT } = v1.Comparison.Outcome;
  const { outcome } = comparison;
  return {
    ids: comparison.ids ?? [],
    finishedAtSeconds: comparison.finishedAtSeconds ?? 0,
    outcome: outcome === EQUAL ? "Equal" : outcome === DIFFERENT ? "Different" : "Incomplete",
    index: comparison.index ?? 0,
    members: (comparison.members ?? []).map(({ nodeId, hash, problem }) => ({
      nodeId: nodeId ?? 0,
      hash: hash?.length ? Buffer.from(hash).toString("hex") : null,
      problem: problem ?? "",
    })),
  };
}
