/** Checks the messages of `raft.v1.Holds` and `raft.v1.MemberHolds`. The checks throw RpcError. */
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger } from "../../grpc/rpc.ts";
import {
  type HistoryHold,
  HOLD_REVISIONS_MAX,
  type SharedHold,
} from "../../model/history-holds.ts";

export function checkHoldName(text: string, field: "name" | "host"): string {
  const min = field === "name" ? 1 : 0;
  if (text.length < min || !/^[\w.-]{0,300}$/.test(text)) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must have ${min} to 300 letters, digits, dots or dashes, found ${JSON.stringify(text.slice(0, 100))}`,
    );
  }
  return text;
}

export function toHold(message: raft.v1.HoldRequest.$Properties, revisionsMin = 1): HistoryHold {
  const revisions = message.revisions ?? [];
  if (revisions.length < revisionsMin || revisions.length > HOLD_REVISIONS_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `revisions must have ${revisionsMin} to ${HOLD_REVISIONS_MAX} items, found ${revisions.length}`,
    );
  }
  return {
    name: checkHoldName(message.name ?? "", "name"),
    host: checkHoldName(message.host ?? "", "host"),
    revisions: revisions.map((revision) => checkInteger(revision, "revisions")),
  };
}

export function toSharedHold(message: raft.v1.SharedHold.$Properties): SharedHold {
  return {
    ...toHold(message, 0),
    version: checkInteger(message.version ?? 0, "version"),
    ageMs: checkInteger(message.ageMs ?? 0, "age_ms"),
  };
}

export function toHoldMessage(hold: SharedHold): raft.v1.SharedHold.$Shape {
  return { ...hold, revisions: [...hold.revisions] };
}
