/** Decides when clients are admitted to a cluster that starts from earlier data. */
import { someNames } from "../../utils/some-names.ts";
import type { Admission } from "../crd/admission.ts";
import type { RulesOutcome } from "../crd/tenant-rules.ts";
import type { UserStanding } from "../facts/admission-host.ts";

/**
 * How long clients are kept out for RaftUsers that are not reconciled yet. Those users are locked
 * then, so the end of the wait lets nobody in who should stay out.
 */
export const PATIENCE_MS = 300_000;

/** What is known about a cluster that has a leader, while its clients wait. */
export interface AdmissionFacts {
  readonly admission: Admission;
  /** True for a standby or a fenced cluster, whose users and revision belong to its mirror. */
  readonly isClosed: boolean;
  /** The highest revision that the cluster is known to have had, or null without keys. */
  readonly highestRevision: number | null;
  /** Why members would serve clients that the authentication mode must refuse, or null. */
  readonly whyUnprotected: string | null;
  /** Whether members still accept connections that `spec.tls.client` refuses. */
  readonly lacksTlsMode: boolean;
  /** The result of applying the owner's rules for tenants, or null if that has failed. */
  readonly rules: RulesOutcome | null;
  /** The names of the users in the cluster that were created from RaftUsers. */
  readonly managed: readonly string[];
  /** The RaftUsers that exist, or null unless the operator sees all of them. */
  readonly users: readonly UserStanding[] | null;
  /** How long this operator has been able to work on the admission. */
  readonly waitedMs: number;
  /** Unix time in milliseconds. */
  readonly nowMs: number;
}

export type AdmissionStep =
  | { readonly kind: "wait"; readonly why: string; readonly awaited: readonly string[] }
  | {
      /** The cluster continues after `loss`, the users are locked, and then `next` is recorded. */
      readonly kind: "advance";
      readonly loss?: NonNullable<Admission["loss"]>;
      readonly lock: readonly string[];
      readonly next: Admission;
    };

/** Decides the next step of an admission that keeps clients out. It has no side effects. */
export function decideAdmission(facts: AdmissionFacts): AdmissionStep {
  const { admission, managed, users } = facts;
  const admitted = { ...admission, phase: "Admitted" } as const;
  // A closed cluster serves nobody but its mirror, which needs the client port.
  if (facts.isClosed) {
    return facts.whyUnprotected === null
      ? { kind: "advance", lock: [], next: admitted }
      : wait(facts.whyUnprotected);
  }
  if (users === null && managed.length > 0) {
    return wait(
      "the operator cannot list the RaftUsers, so it cannot tell which users have been deleted: check its permissions and the CRD of RaftUser",
    );
  }
  if (admission.phase === "Resetting") {
    return reset(facts);
  }
  if (facts.whyUnprotected !== null) {
    return wait(facts.whyUnprotected);
  }
  // Only a refusal ends this wait. It comes from a release that could never keep that tenant out.
  if (facts.rules?.failures.some(({ refusal }) => refusal === null) ?? true) {
    return wait("putting the rules of spec.auth.tenants in force");
  }
  const awaited = (users ?? []).filter(({ isHandled }) => !isHandled).map(({ name }) => name);
  if (facts.waitedMs < PATIENCE_MS && awaited.length > 0) {
    return wait(`putting the credentials of ${someNames(awaited, 10)} in force`, awaited);
  }
  if (facts.waitedMs < PATIENCE_MS && facts.lacksTlsMode) {
    return wait("putting spec.tls.client in force");
  }
  const vouched = new Set(users?.flatMap(({ name, isVouchedFor }) => (isVouchedFor ? [name] : [])));
  return { kind: "advance", lock: managed.filter((name) => !vouched.has(name)), next: admitted };
}

/**
 * Locks even the users that have a RaftUser, because the cluster would otherwise take a password of
 * the past for the previous one, and accept it for another day.
 */
function reset({ admission, highestRevision, managed, nowMs }: AdmissionFacts): AdmissionStep {
  const { loss, isFromSnapshots } = admission;
  if (isFromSnapshots === true && loss === undefined && highestRevision !== null) {
    const found = { highestKnown: highestRevision, noticedAtSeconds: Math.floor(nowMs / 1000) };
    return { kind: "advance", lock: [], next: { ...admission, loss: found } };
  }
  const next = { ...admission, phase: "Waiting" } as const;
  return { kind: "advance", ...(loss && { loss }), lock: managed, next };
}

function wait(why: string, awaited: readonly string[] = []): AdmissionStep {
  return { kind: "wait", why, awaited };
}
