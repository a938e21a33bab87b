import { areRangesWithin } from "../../model/user-ranges.ts";
import { ownSecret } from "./credentials.ts";
import { closedVerdict, type ReachedFacts, withNote } from "./judge-user.ts";
import { rangesOf } from "./managed-user.ts";
import { type CredentialsRecord, isGuest, keyPrefixOf } from "./raft-user.ts";
import { isStandby, sharesCertificates } from "./user-facts.ts";
import { buildUserSecret } from "./user-secret.ts";
import { report, type UserStep } from "./user-step.ts";

/**
 * Credentials log in as whichever user has their name, so at the primary they have the rights of
 * the primary's user. Returns the step that withholds them, or null if they may be handed out.
 */
export function planWithholding(facts: ReachedFacts, record: CredentialsRecord): UserStep | null {
  const { user, cluster, leader, secret } = facts;
  if (!isStandby(cluster.observation, leader.stored) || user.spec.access === "Root") {
    return null;
  }
  const closed = closedVerdict(user, "target");
  const { type, passwordSecretName } = user.spec.authentication;
  // The primary never learns a password that the standby generates.
  const mayWorkThere = type === "Certificate" || passwordSecretName !== undefined;
  if (mayWorkThere && hasMoreAtPrimary(facts)) {
    const blank = type === "Password" ? { password: "" } : { certificate: "", key: "" };
    const emptied = buildUserSecret({ user, record, cluster }, blank);
    const note =
      "it gets no credentials, because the primary's user of this name has more rights: give both the same spec.access and spec.ranges, or raise spec.authentication.generation at the primary to revoke any that were issued here before";
    return ownSecret(facts) === null || secret?.holds(emptied) === true
      ? report(withNote(closed, note))
      : { kind: "writeSecret", secret: emptied };
  }
  const needsCopy = isGuest(user) || (type === "Certificate" && sharesCertificates(cluster));
  return needsCopy && !leader.stored.exists
    ? report(withNote(closed, "the Secret is written once the mirror has copied this user"))
    : null;
}

function hasMoreAtPrimary({ user, leader }: ReachedFacts): boolean {
  const { declared, login } = leader.stored;
  return declared === undefined
    ? login?.isUnmanaged === true
    : declared.access !== user.spec.access ||
        declared.keyPrefix !== (keyPrefixOf(user) ?? "") ||
        !areRangesWithin(declared.ranges, rangesOf(user));
}
