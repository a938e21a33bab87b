/**
 * A custom state machine stores no users. Its RaftUser is only a name in a certificate, and the
 * application decides what that name may do. Its certificates are revoked at each member.
 */
import { isDeepStrictEqual } from "node:util";
import type { RevokedName } from "../../tls/revoked-names.ts";
import type { StoredUser } from "../admin/user-admin.ts";
import { NAMES_MAX } from "../cluster-certificates/issued-names.ts";
import { BACKDATED_MS, LEAF_LIFE_MS } from "../cluster-certificates/lifetimes.ts";
import { onlyForKeys } from "../crd/custom-machine.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods } from "../members/identity.ts";
import { reportedRevocations } from "../facts/member-certificates.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";
import { ownSecret } from "./credentials.ts";
import type { ReachedFacts, UserVerdict } from "./judge-user.ts";
import {
  type CredentialsRecord,
  type RaftUser,
  type RaftUserSpec,
  userNameOf,
} from "./raft-user.ts";
import type { UserFacts } from "./user-facts.ts";
import { recordIn } from "./user-secret.ts";
import type { UserStep } from "./user-step.ts";

export function isNameOnly({ cluster }: Pick<UserFacts, "cluster">): boolean {
  return cluster.kind === "found" && runsCustomMachine(cluster.observation);
}

export const NAME_ONLY_ADVICE =
  'use a certificate, access: Ranges and ranges: [{prefix: ""}], without limits';

/** Whether a RaftUser promises no password and no restriction, which nothing would enforce. */
export function asksOnlyForName({ authentication, ranges = [], limits }: RaftUserSpec): boolean {
  return (
    authentication.type === "Certificate" &&
    limits === undefined &&
    ranges.some(({ prefix, permission }) => prefix === "" && permission === "ReadWrite")
  );
}

export function whyMoreThanName({ user, cluster }: UserFacts): UserVerdict | null {
  if (cluster.kind !== "found" || !isNameOnly({ cluster }) || asksOnlyForName(user.spec)) {
    return null;
  }
  const why = onlyForKeys(cluster.observation.cluster, "this kind of RaftUser");
  return { reason: "NotSupported", message: `${why}: ${NAME_ONLY_ADVICE}` };
}

/** Describes the user by the only thing that the members know of it, which is its revocation. */
export function storedName(user: RaftUser, observation: ClusterObservation): StoredUser {
  const entry = reportedRevocations(observation).find(({ name }) => name === userNameOf(user));
  return { exists: false, validFromMs: (entry?.beforeSeconds ?? 0) * 1000, storedBytes: null };
}

/**
 * Returns the step that revokes the user's certificates from before `record`, or null if it can
 * have none that are still valid. Members that do not respond get the revocation from the others,
 * through the cluster's reconcile.
 */
export function planRevocation(
  facts: ReachedFacts,
  record: CredentialsRecord,
  nowMs: number,
): Extract<UserStep, { kind: "revokeName" | "report" }> | null {
  const { user, cluster, leader } = facts;
  const secret = ownSecret(facts);
  const mayHaveEarlier =
    secret === null
      ? user.status?.secretName !== undefined
      : !isDeepStrictEqual(recordIn(secret), record);
  const beforeSeconds = Date.parse(record.validFrom) / 1000;
  const untilSeconds = beforeSeconds + (BACKDATED_MS + LEAF_LIFE_MS) / 1000;
  const isRefused = leader.stored.validFromMs >= beforeSeconds * 1000;
  if (!mayHaveEarlier || isRefused || untilSeconds * 1000 < nowMs) {
    return null;
  }
  const { observation } = cluster;
  const members = assignedPods(observation);
  const old = members.find(({ node }) => node.tls?.revokedNames === undefined);
  const isFull =
    leader.stored.validFromMs === 0 && reportedRevocations(observation).length >= NAMES_MAX;
  if (old !== undefined || isFull) {
    const why =
      old === undefined
        ? `at most ${NAMES_MAX} names can be revoked at a time`
        : `the image of ${old.pod.name} is too old`;
    const message = `the earlier certificates cannot be revoked, because ${why}: rotate users-ca instead`;
    return { kind: "report", verdict: { reason: "NotSupported", message } };
  }
  const revoked: RevokedName = { name: userNameOf(user), beforeSeconds, untilSeconds };
  const targets = observation.pods
    .filter(({ report }) => report.kind === "answered")
    .map(({ pod, security = null }) => ({ ...leader.target, address: pod.adminAddress, security }));
  return { kind: "revokeName", targets, revoked };
}
