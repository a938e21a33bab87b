/**
 * A standby's `passwordSecretName` may still hold a password that the primary has revoked, and no
 * cluster remembers those. So it replaces a copied password only if it is known to be newer: the
 * Secret has once held the copied password, or it has changed since the promotion.
 */
import { createHmac } from "node:crypto";
import type { StoredUser, UsersCopy } from "../admin/user-admin.ts";
import { closureVersion, wasMirrorTarget } from "../crd/closed-cluster.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { passwordIn } from "./credentials.ts";
import type { ReachedFacts, UserVerdict } from "./judge-user.ts";
import type { RaftUser, RaftUserStatus } from "./raft-user.ts";
import { isStandby } from "./user-facts.ts";

export type CopiedPassword = NonNullable<RaftUserStatus["copiedPassword"]>;

const DIGITS = 16;

/** Whether the user has a chosen password, while the cluster's may have come from a mirror. */
export function mayHaveCopiedPassword(
  user: RaftUser,
  observation: ClusterObservation,
  stored: StoredUser,
): boolean {
  if (user.spec.authentication.passwordSecretName === undefined) {
    return false;
  }
  if (isStandby(observation, stored) || isKnownAsUnsettled(user)) {
    return true;
  }
  const { id, isInherited } = usersCopyOf(observation, stored);
  const known = user.status?.copiedPassword;
  // A record that an earlier release has written names no copy, and holds for the present one.
  const settledFor = known === undefined ? "" : (known.copyID ?? id);
  // A restore locks the users of its backup, because their Secrets are newer.
  const isRestored = isInherited && (!stored.exists || stored.isLocked === true);
  return id !== "" && id !== settledFor && !isRestored;
}

export function isKnownAsUnsettled({ status }: RaftUser): boolean {
  return (status?.copiedPassword?.state ?? "Settled") !== "Settled";
}

/** If the members are too old to report it, the cluster's condition `Closed` has to do. */
function usersCopyOf({ cluster }: ClusterObservation, { usersCopy }: StoredUser): UsersCopy {
  const seen = wasMirrorTarget(cluster) ? closureVersion(cluster) : null;
  return usersCopy ?? { id: seen ?? "", isInherited: false };
}

/** Says that the Secret is newer than whatever mirrors have finished copying by now. */
function settled({ cluster: { observation }, leader: { stored } }: ReachedFacts): CopiedPassword {
  const copyID = isStandby(observation, stored) ? "" : usersCopyOf(observation, stored).id;
  return { state: "Settled", copyID };
}

/** Returns true while the user in the cluster is the one that a mirror has brought. */
export function isCopied(record: CopiedPassword | null): boolean {
  return record?.state === "Following" || record?.state === "Held";
}

/** Returns the next value of `status.copiedPassword`, or null if the user needs none. */
export function copiedPasswordOf(facts: ReachedFacts): CopiedPassword | null {
  const { user, cluster, leader } = facts;
  const known = user.status?.copiedPassword;
  const follows = isStandby(cluster.observation, leader.stored);
  if (!mayHaveCopiedPassword(user, cluster.observation, leader.stored)) {
    // A user with other credentials needs the record too, in case it gets a chosen password later.
    const record = settled(facts);
    return known === undefined && record.copyID === "" ? null : record;
  }
  const before = known?.state === "Following" || known?.state === "Held" ? known : null;
  if (before === null && !leader.stored.exists && leader.wasDeleted !== true) {
    return follows ? { state: "Absent" } : settled(facts);
  }
  // Without `login`, passwords cannot be compared, so the first one seen counts as the same.
  const isSame = leader.stored.login?.hasPassword ?? (before === null && leader.stored.exists);
  const knownID = isSame ? passwordIdIn(facts) : before?.knownID;
  const next = { ...generationOf(facts, before), ...(knownID !== undefined && { knownID }) };
  return follows ? { ...next, state: "Following" } : afterPromotion(facts, next, before?.heldID);
}

function afterPromotion(
  facts: ReachedFacts,
  copied: Omit<CopiedPassword, "state">,
  heldID: string | undefined,
): CopiedPassword {
  const password = passwordIn(facts.chosenPassword);
  if (password === "") {
    return { ...copied, state: "Held", ...(heldID !== undefined && { heldID }) };
  }
  // The key keeps readers of the status from guessing the password. The id begins with a mark of
  // that key, so that a new admin token does not look like a new password.
  const digest = (text: string): string =>
    createHmac("sha256", facts.cluster.observation.adminToken ?? "")
      .update(`held password ${facts.user.metadata.uid} ${text}`)
      .digest("hex")
      .slice(0, DIGITS);
  const id = `${digest("")}${digest(password)}`;
  const hasChanged = heldID?.startsWith(digest("")) === true && heldID !== id;
  return hasChanged || copied.knownID === passwordIdIn(facts)
    ? settled(facts)
    : { ...copied, state: "Held", heldID: id };
}

/** A new generation counts as done by the primary once a revocation has been copied. */
function generationOf(
  { user, leader }: ReachedFacts,
  before: CopiedPassword | null,
): Pick<CopiedPassword, "generation" | "validFrom"> {
  const present = {
    generation: user.spec.authentication.generation,
    validFrom: rfc3339(leader.stored.validFromMs),
  };
  const { generation, validFrom } = { ...present, ...before };
  const isDone =
    before?.state === "Following" &&
    generation !== present.generation &&
    validFrom < present.validFrom;
  return isDone ? present : { generation, validFrom };
}

function passwordIdIn({ leader: { stored } }: ReachedFacts): string {
  return `${stored.validFromMs / 1000} ${stored.login?.passwordId ?? ""}`;
}

/** Returns why the chosen password is not put in force, now or at the promotion. */
export function whyPasswordIsHeld(facts: ReachedFacts): UserVerdict | null {
  const { state = "Settled", knownID } = copiedPasswordOf(facts) ?? {};
  if (state === "Settled" || state === "Absent" || knownID === passwordIdIn(facts)) {
    return null;
  }
  const { exists, login } = facts.leader.stored;
  const other =
    exists && login !== undefined ? ", or the primary's present password at any time" : "";
  return {
    reason: "PasswordOutdated",
    message: `the password in the Secret ${facts.user.spec.authentication.passwordSecretName} is not put in force, because the primary may have revoked it: give that Secret a new password after the promotion${other}`,
  };
}
