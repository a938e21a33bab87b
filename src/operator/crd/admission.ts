/**
 * Whenever a cluster starts from earlier data, the operator puts the present access in force before
 * it admits clients. The record of that *admission* lies beside the admin token, and not in the
 * status: members read it when they start, and it outlives the resource as the volumes do.
 */
import { integerAt, listAt, parseJson, textAt, valueAt } from "../../utils/json.ts";

/**
 * - `Resetting`: The data is from the past, so all managed users are locked first.
 * - `Waiting`: The RaftUsers, the suspensions and the modes are being put in force.
 * - `Admitted`: Clients are admitted, but a member may not have heard of that yet.
 * - `Done`: No member has to wait any more, not even one that starts now.
 */
const PHASES = ["Resetting", "Waiting", "Admitted", "Done"] as const;

/** The arguments of `ContinueAfterLoss`. They are recorded, so that a repetition does nothing. */
export interface Loss {
  readonly highestKnown: number;
  readonly noticedAtSeconds: number;
}

export interface Admission {
  readonly id: string;
  readonly phase: (typeof PHASES)[number];
  /** The uid of the RaftCluster that has begun this admission. */
  readonly resourceUid: string;
  /** The uids of the claims with a `dataSource` whose data is known to be the cluster's own. */
  readonly claims: readonly string[];
  /** It is set if a majority of the volumes came from storage snapshots. */
  readonly isFromSnapshots?: true;
  readonly loss?: Loss;
}

export function keepsClientsOut(admission: Admission | undefined): boolean {
  return admission?.phase === "Resetting" || admission?.phase === "Waiting";
}

/** Returns a text that changes whenever an admission may have locked users that have a RaftUser. */
export function admissionVersion(admission: Admission | undefined): string {
  return `${admission?.id ?? ""} ${keepsClientsOut(admission) ? admission?.phase : ""}`;
}

/** Members read only the field `awaited`. */
export function formatAdmission(admission: Admission): string {
  const awaited = admission.phase === "Done" ? {} : { awaited: admission.id };
  return `${JSON.stringify({ ...admission, ...awaited })}\n`;
}

/** A damaged record counts as missing. */
export function parseAdmission(text: string): Admission | undefined {
  const found = parseJson(text);
  const [id, resourceUid] = [textAt(found, "id"), textAt(found, "resourceUid")];
  const phase = PHASES.find((one) => one === textAt(found, "phase"));
  if (id === null || resourceUid === null || phase === undefined) {
    return undefined;
  }
  const highestKnown = integerAt(found, "loss", "highestKnown");
  const noticedAtSeconds = integerAt(found, "loss", "noticedAtSeconds");
  return {
    id,
    phase,
    resourceUid,
    claims: listAt(found, "claims").filter((uid) => typeof uid === "string"),
    ...(valueAt(found, "isFromSnapshots") === true && { isFromSnapshots: true }),
    ...(highestKnown !== null &&
      noticedAtSeconds !== null && { loss: { highestKnown, noticedAtSeconds } }),
  };
}
