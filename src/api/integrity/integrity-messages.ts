import { Buffer } from "node:buffer";
import { raft } from "../../gen/proto.js";
import { checkInteger } from "../../grpc/rpc.ts";
import { EMPTY_BYTES } from "../../raft/types.ts";
import { checkBound } from "../limits/bounded-field.ts";
import {
  CHECK_BYTES_PER_SECOND_MIN,
  CHECK_INTERVAL_SECONDS_MAX,
  CHECK_INTERVAL_SECONDS_MIN,
  type CheckSchedule,
  type Comparison,
  type Damage,
  type IntegrityStatus,
  type Scrub,
  type ValueCopy,
  type WantedValue,
} from "./integrity-port.ts";

const { v1 } = raft;

const KEY_BYTES_MAX = 1024;

const DAMAGE_KINDS = {
  repairing: v1.Damage.Kind.REPAIRING,
  noGoodCopy: v1.Damage.Kind.NO_GOOD_COPY,
  permanent: v1.Damage.Kind.PERMANENT,
} as const;

const OUTCOMES = {
  equal: v1.Comparison.Outcome.EQUAL,
  different: v1.Comparison.Outcome.DIFFERENT,
  incomplete: v1.Comparison.Outcome.INCOMPLETE,
} as const;

const COPY_KINDS = {
  later: v1.ValueCopy.Kind.LATER,
  found: v1.ValueCopy.Kind.FOUND,
  absent: v1.ValueCopy.Kind.ABSENT,
  damaged: v1.ValueCopy.Kind.DAMAGED,
} as const;

export function toIntegrityMessage(status: IntegrityStatus): raft.v1.IntegrityStatus.$Shape {
  const { damage, runningScrub, lastScrub, runningComparison, lastComparison } = status;
  return {
    damage: damage && toDamageMessage(damage),
    repairedValues: status.repairedValues,
    runningScrub: runningScrub && toScrubMessage(runningScrub),
    lastScrub: lastScrub && toScrubMessage(lastScrub),
    runningComparison: runningComparison && {
      ...runningComparison,
      ids: [...runningComparison.ids],
    },
    lastComparison: lastComparison && toComparisonMessage(lastComparison),
  };
}

function toDamageMessage(damage: Damage): raft.v1.Damage.$Shape {
  const keys = damage.keys.map(({ key, modRevision }) => ({
    key: key.subarray(0, KEY_BYTES_MAX),
    modRevision,
  }));
  return { ...damage, kind: DAMAGE_KINDS[damage.kind], keys };
}

function toScrubMessage(scrub: Scrub): raft.v1.Scrub.$Shape {
  return { ...scrub, ids: [...scrub.ids] };
}

export function toComparisonMessage(comparison: Comparison): raft.v1.Comparison.$Shape {
  return {
    ...comparison,
    ids: [...comparison.ids],
    outcome: OUTCOMES[comparison.outcome],
    members: comparison.members.map((one) => ({ ...one, hash: Buffer.from(one.hash, "hex") })),
  };
}

export function fromComparisonMessage(message: raft.v1.Comparison.$Properties): Comparison {
  const { outcome } = message;
  return {
    ids: message.ids ?? [],
    finishedAtSeconds: checkInteger(message.finishedAtSeconds ?? 0, "finished_at_seconds"),
    outcome:
      outcome === OUTCOMES.equal
        ? "equal"
        : outcome === OUTCOMES.different
          ? "different"
          : "incomplete",
    index: checkInteger(message.index ?? 0, "index"),
    members: (message.members ?? []).map(({ nodeId, hash, problem }) => ({
      nodeId: checkInteger(nodeId ?? 0, "node_id"),
      hash: Buffer.from(hash ?? EMPTY_BYTES).toString("hex"),
      problem: problem ?? "",
    })),
  };
}

export function toWantedMessage(wanted: WantedValue): raft.v1.WantedValue.$Shape {
  return wanted.kind === "entry"
    ? { logIndex: wanted.index }
    : { key: wanted.key, modRevision: wanted.modRevision };
}

export function fromWantedMessage(message: raft.v1.WantedValue.$Properties): WantedValue {
  const index = checkInteger(message.logIndex ?? 0, "log_index");
  const modRevision = checkInteger(message.modRevision ?? 0, "mod_revision");
  return index > 0
    ? { kind: "entry", index }
    : { kind: "version", key: message.key ?? EMPTY_BYTES, modRevision };
}

export function toCopyMessage(copy: ValueCopy): raft.v1.ValueCopy.$Shape {
  return { kind: COPY_KINDS[copy.kind], data: copy.kind === "found" ? copy.data : EMPTY_BYTES };
}

export function fromCopyMessage({ kind, data }: raft.v1.ValueCopy.$Properties): ValueCopy {
  if (kind === COPY_KINDS.found) {
    return { kind: "found", data: data ?? EMPTY_BYTES };
  }
  if (kind === COPY_KINDS.absent) {
    return { kind: "absent" };
  }
  return { kind: kind === COPY_KINDS.damaged ? "damaged" : "later" };
}

/**
 * Validates the schedule of integrity checks in a request. Returns null if the request has none.
 *
 * @throws RpcError INVALID_ARGUMENT if the schedule is not valid.
 */
export function checkSchedule(
  message: raft.v1.CheckSchedule.$Properties | null | undefined,
): CheckSchedule | null {
  if (message === null || message === undefined) {
    return null;
  }
  return {
    intervalSeconds: checkBound("check_schedule.interval_seconds", message.intervalSeconds, {
      min: CHECK_INTERVAL_SECONDS_MIN,
      max: CHECK_INTERVAL_SECONDS_MAX,
    }),
    bytesPerSecond: checkBound("check_schedule.bytes_per_second", message.bytesPerSecond, {
      min: CHECK_BYTES_PER_SECOND_MIN,
      max: Number.MAX_SAFE_INTEGER,
    }),
  };
}
