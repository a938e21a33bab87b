import { type Condition, type ConditionType, isSuspended } from "../crd/api-types.ts";
import { strandingSentence } from "../facts/placement.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { copied } from "../crd/reasons.ts";
import { closedVerdict } from "./closed.ts";
import { authenticatedVerdict } from "./auth-mode.ts";
import { availableVerdict, initializedVerdict } from "./available.ts";
import { backupsVerdict } from "./backups-healthy.ts";
import { credentialsRotatedVerdict } from "./credentials-rotated.ts";
import { dataIntactVerdict } from "./data-intact.ts";
import { deletionProtectedVerdict } from "./deletion-protected.ts";
import { encryptedVerdict } from "./encrypted-verdict.ts";
import { degradedVerdict, scaleBlockedVerdict, stalledVerdict } from "./problems.ts";
import { progressingVerdict, readyVerdict } from "./ready.ts";
import { certificatesLoadedVerdict } from "./certificates-loaded.ts";
import { isGrowthRefusal, roomToGrowVerdict } from "./room-to-grow.ts";
import { specSupportedVerdict } from "./spec-supported.ts";
import { storageLimitedVerdict } from "./storage-limited.ts";
import { zonesBalancedVerdict } from "./zones-balanced.ts";
import { suspendedVerdicts } from "./suspended.ts";
import type { FilteredType, Transients, Verdict } from "./transients.ts";
import { usersDeclaredVerdict } from "./users-declared.ts";
import { type ConditionFacts, conditionOf, no, unknown, yes, type VerdictOf } from "./verdict.ts";
import { otherClassVerdict, volumeChangeVerdict } from "./volume-change.ts";
import { volumeGrowth } from "./volume-growth.ts";
import { formatLimitedVerdict } from "./format-limited.ts";
import { tenantRulesVerdict } from "./tenant-rules-applied.ts";
import { rolloutVerdict } from "./rollout.ts";
import { withOutage } from "./lasting-outage.ts";
import { membersTooOldVerdict } from "./members-too-old.ts";

/**
 * What each status condition would say at this moment, before short-lived states are filtered out.
 * Progressing and Reconciling are not included, because they follow from what the status reports as
 * Ready and Stalled.
 */
export type ConditionVerdicts = {
  readonly [Type in Exclude<ConditionType, "Progressing" | "Reconciling">]:
    | VerdictOf<Type>
    | (Type extends OptionalType ? null : never);
};

/** The verdict of an optional status condition is null if the cluster does not have it. */
type OptionalType =
  | "Closed"
  | "DataIntact"
  | "Encrypted"
  | "SpecSupported"
  | "UsersDeclared"
  | "TenantRulesApplied"
  | "CertificatesLoaded"
  | "StorageLimited"
  | "RoomToGrow"
  | "ZonesBalanced"
  | "DeletionProtected"
  | "FormatLimited"
  | "MembersTooOld"
  | "CredentialsRotated"
  | "BackupsHealthy";

export function judgeConditions(allFacts: ConditionFacts): ConditionVerdicts {
  const { observation, nowMs, failure } = allFacts;
  const facts = isGrowthRefusal(observation, failure) ? { ...allFacts, failure: null } : allFacts;
  const { spec, status } = observation.cluster;
  const initialized = initializedVerdict(facts);
  const available = availableVerdict(facts);
  const scaleBlocked = scaleBlockedVerdict(facts);
  const upToDate = upToDateVerdict(facts);
  return {
    Ready: readyVerdict({ facts, initialized, available, scaleBlocked, upToDate }),
    Available: available,
    Initialized: initialized,
    Degraded: degradedVerdict(facts),
    ScaleBlocked: scaleBlocked,
    EvenSize: evenSizeVerdict(facts),
    UpToDate: upToDate,
    Paused: spec.paused
      ? yes("PausedBySpec", "spec.paused is true: only the status is updated")
      : no("NotPaused", "spec.paused is false"),
    Stalled: stalledVerdict({ facts, available, scaleBlocked }),
    Closed: closedVerdict(observation),
    DataIntact: dataIntactVerdict(facts),
    Encrypted: status?.tls === undefined ? null : encryptedVerdict(observation),
    Authenticated: authenticatedVerdict(observation),
    SpecSupported: specSupportedVerdict(observation),
    UsersDeclared: usersDeclaredVerdict(observation),
    TenantRulesApplied: tenantRulesVerdict(observation),
    CertificatesLoaded: certificatesLoadedVerdict(observation),
    StorageLimited: storageLimitedVerdict(observation),
    RoomToGrow: roomToGrowVerdict(allFacts),
    ZonesBalanced: zonesBalancedVerdict(facts),
    DeletionProtected: deletionProtectedVerdict(observation),
    FormatLimited: formatLimitedVerdict(observation),
    MembersTooOld: membersTooOldVerdict(observation),
    CredentialsRotated: credentialsRotatedVerdict(observation.cluster),
    BackupsHealthy: backupsVerdict(observation, nowMs),
  };
}

/**
 * Returns the conditions for the status, in a fixed order. A condition's `lastTransitionTime`
 * changes only when its `status` does. `transients` filters out short-lived states; without it, the
 * conditions report the state of this moment.
 */
export function reportConditions(
  facts: ConditionFacts,
  verdicts: ConditionVerdicts,
  transients?: Transients,
): readonly Condition[] {
  const { observation, nowMs } = facts;
  const { cluster } = observation;
  const { generation } = cluster.metadata;
  const lasting = (type: FilteredType, isReadyAgain = false): Verdict => {
    const [next, before] = [verdicts[type], conditionOf(cluster, type)];
    return transients?.filter(type, { before, next, generation, isReadyAgain, nowMs }) ?? next;
  };
  const ready = lasting("Ready");
  const isReadyAgain = ready.status === "True" && conditionOf(cluster, "Ready")?.status !== "True";
  const available = lasting("Available", isReadyAgain);
  const stalled = withOutage(lasting("Stalled", isReadyAgain), available);
  const reported: readonly (readonly [ConditionType, Verdict | null])[] = [
    ["Ready", ready],
    ["Available", available],
    ["Initialized", verdicts.Initialized],
    ["Progressing", progressingVerdict({ facts, verdicts, ready, stalled })],
    ["Degraded", lasting("Degraded", isReadyAgain)],
    ["ScaleBlocked", lasting("ScaleBlocked", isReadyAgain)],
    ["EvenSize", verdicts.EvenSize],
    ["UpToDate", verdicts.UpToDate],
    ["Paused", verdicts.Paused],
    ["Reconciling", reconcilingVerdict(ready, stalled)],
    ["Stalled", stalled],
    ["Closed", verdicts.Closed],
    ["DataIntact", verdicts.DataIntact],
    ["Encrypted", verdicts.Encrypted],
    ["Authenticated", verdicts.Authenticated],
    ["SpecSupported", verdicts.SpecSupported],
    ["UsersDeclared", verdicts.UsersDeclared],
    ["TenantRulesApplied", verdicts.TenantRulesApplied],
    ["CertificatesLoaded", verdicts.CertificatesLoaded],
    ["StorageLimited", verdicts.StorageLimited],
    ["RoomToGrow", verdicts.RoomToGrow],
    ["ZonesBalanced", verdicts.ZonesBalanced],
    ["DeletionProtected", verdicts.DeletionProtected],
    ["FormatLimited", verdicts.FormatLimited],
    ["MembersTooOld", verdicts.MembersTooOld],
    ["CredentialsRotated", verdicts.CredentialsRotated],
    ["BackupsHealthy", verdicts.BackupsHealthy],
  ];
  const isAway = isSuspended(cluster.spec) && cluster.metadata.deletionTimestamp === undefined;
  const away = isAway ? suspendedVerdicts(observation, nowMs) : {};
  return reported.flatMap(([type, found]) => {
    const verdict = away[type] ?? found;
    if (verdict === null) {
      return [];
    }
    const before = conditionOf(cluster, type);
    const lastTransitionTime =
      before?.status === verdict.status ? before.lastTransitionTime : rfc3339(nowMs);
    return [{ type, ...verdict, observedGeneration: generation, lastTransitionTime }];
  });
}

function reconcilingVerdict(ready: Verdict, stalled: Verdict): VerdictOf<"Reconciling"> {
  if (ready.status === "True") {
    return no("Reconciled", "the cluster runs as specified");
  }
  return stalled.status === "True"
    ? no("Reconciled", "nothing is in progress")
    : yes(copied(ready.reason), ready.message);
}

function evenSizeVerdict({ observation }: ConditionFacts): VerdictOf<"EvenSize"> {
  const { replicas } = observation.cluster.spec;
  const spare = Math.floor((replicas - 1) / 2);
  return replicas % 2 === 0
    ? yes(
        "EvenReplicas",
        `${replicas} members tolerate the loss of ${spare}, which is no more than with ${replicas - 1} members: prefer ${replicas - 1} or ${replicas + 1}`,
      )
    : no("OddReplicas", `${replicas} members tolerate the loss of ${spare}`);
}

function upToDateVerdict(facts: ConditionFacts): VerdictOf<"UpToDate"> {
  const { observation, failure } = facts;
  const { pods, workload } = observation;
  const behind = (what: "spec" | "operatorDefaults"): string =>
    pods
      .filter(({ pod }) => !pod.upToDate && pod.outdatedBy === what)
      .map(({ pod }) => pod.name)
      .join(", ");
  const bySpec = behind("spec");
  const rollout = rolloutVerdict(observation.cluster);
  if (rollout?.reason === "CanaryFailed") {
    return rollout;
  }
  if (bySpec !== "") {
    const stranding = strandingSentence(observation);
    const clauses = [`still on an older spec: ${bySpec}`, stranding, rollout?.message];
    return no("RollingUpdate", clauses.flatMap((clause) => clause ?? []).join("; "));
  }
  if (rollout?.reason === "RollingUpdate") {
    return rollout;
  }
  const volumeChange = volumeChangeVerdict(facts);
  if (volumeChange !== null) {
    return volumeChange;
  }
  if (failure?.step === "resizeVolume") {
    return no("VolumesNotGrowing", failure.message);
  }
  const growth = volumeGrowth(observation);
  if (growth !== null) {
    return no(growth.isRefused ? "VolumesNotGrowing" : "ResizingVolumes", growth.message);
  }
  if (rollout !== null) {
    return rollout;
  }
  const changedByHand = workload?.changedByHand ?? null;
  if (changedByHand !== null) {
    return no("ChangedByHand", changedByHand);
  }
  const byDefaults = behind("operatorDefaults");
  if (byDefaults !== "") {
    return no(
      "OperatorDefaultsChanged",
      `this operator creates another pod template from the same spec; it takes effect when these pods restart for another reason: ${byDefaults}`,
    );
  }
  return workload === null
    ? unknown("NoWorkload", "no pod exists yet")
    : (otherClassVerdict(facts) ?? yes("AllPodsUpdated", "every pod runs with the current spec"));
}
