/**
 * The operator records each name in `spec.auth.certificates` before it issues a certificate for it,
 * so that it can revoke the certificates when the name is removed, even while no operator runs.
 */
import { isDeepStrictEqual } from "node:util";
import {
  mergeRevoked,
  REVOKED_NAMES_MAX,
  type RevokedName,
  revokedNamesIn,
  unexpired,
} from "../../tls/revoked-names.ts";
import { listAt, parseJson, valueAt } from "../../utils/json.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { userSecretName } from "../crd/names.ts";
import { type CertificateStore, ISSUED_NAMES_KEY } from "./certificate-store.ts";
import { BACKDATED_MS, LEAF_LIFE_MS } from "./lifetimes.ts";
import { orProblem } from "./problem.ts";

/** The most names in the record, so that a member has room for every revocation of two sites. */
export const NAMES_MAX: number = REVOKED_NAMES_MAX / 4;
const NO_FILES = { certificate: "", key: "", trusted: "" };

interface IssuedNames {
  readonly issued: readonly string[];
  readonly revoked: readonly RevokedName[];
}

export interface KeptNames extends IssuedNames {
  /** Why the record does not follow the spec, or null if it does. */
  readonly problem: string | null;
}

interface Facts {
  readonly store: CertificateStore;
  readonly nowMs: number;
  /** The revocations that the members have. They repair a record that is lost or outdated. */
  readonly inForce: readonly RevokedName[];
}

/**
 * Records the names in the spec, and revokes the recorded names that the spec lacks. The Secret of
 * the users' CA must exist. A revocation counts only once it is recorded.
 */
export async function keepIssuedNames(
  cluster: RaftCluster,
  facts: Facts,
  signal: AbortSignal,
): Promise<KeptNames> {
  const { store, nowMs } = facts;
  const stored = parseRecord(await store.readIssuedNames(cluster, signal));
  const others = await revokedElsewhere(cluster, facts, signal);
  const known = mergeRevoked([...unexpired(stored.revoked, nowMs), ...others]);
  const listed = cluster.spec.auth?.certificates ?? [];
  const removed = stored.issued.filter((name) => !listed.includes(name));
  const revoked = mergeRevoked([...known, ...removed.map((name) => revoke(name, known, nowMs))]);
  const isFull = new Set([...listed, ...revoked.map(({ name }) => name)]).size > NAMES_MAX;
  const isKnown = (name: string): boolean =>
    stored.issued.includes(name) || revoked.some((entry) => entry.name === name);
  const issued = listed.filter((name) => !isFull || isKnown(name)).toSorted();
  const record = { issued, revoked };
  // The operator may not delete Secrets. One that it cannot empty holds a useless certificate.
  await Promise.all(removed.map((name) => orProblem(empty(cluster, name, store, signal), signal)));
  if (!isDeepStrictEqual(record, stored)) {
    const writing = store.writeIssuedNames(cluster, JSON.stringify(record), signal);
    const failure = await orProblem(writing, signal);
    if (failure !== undefined) {
      const problem = `the names in spec.auth.certificates cannot be recorded, so none is added or revoked: ${failure.problem}`;
      return {
        issued: stored.issued.filter((name) => listed.includes(name)),
        revoked: known,
        problem,
      };
    }
  }
  const refused = listed.filter((name) => !issued.includes(name));
  const problem =
    refused.length === 0
      ? null
      : `no certificate is issued for ${refused.join(", ")}, because at most ${NAMES_MAX} names can be listed or revoked at a time: use a name again, or wait until a revocation ends after 90 days`;
  return { ...record, problem };
}

/** Returns the revocations that the members and the other site know, which need no own record. */
export async function revokedElsewhere(
  cluster: RaftCluster,
  { store, nowMs, inForce }: Facts,
  signal: AbortSignal,
): Promise<readonly RevokedName[]> {
  const copied = await readOtherSite(cluster, store, signal);
  return unexpired(mergeRevoked([...inForce, ...copied]), nowMs);
}

/** Covers a certificate that began at the name's previous revocation, however recent that is. */
function revoke(name: string, known: readonly RevokedName[], nowMs: number): RevokedName {
  const previous = known.find((entry) => entry.name === name)?.beforeSeconds ?? 0;
  const beforeSeconds = Math.max(Math.floor(nowMs / 1000), previous + 1);
  const untilSeconds = beforeSeconds + (BACKDATED_MS + LEAF_LIFE_MS) / 1000;
  return { name, beforeSeconds, untilSeconds };
}

async function empty(
  cluster: RaftCluster,
  user: string,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<void> {
  const name = userSecretName(cluster.metadata.name, user);
  if ((await store.readOwn(cluster, name, signal))?.key) {
    await store.writeOwn(cluster, { name, files: NO_FILES }, signal);
  }
}

/** A Secret that cannot be read is reported with its CAs, and its earlier revocations stay. */
async function readOtherSite(
  cluster: RaftCluster,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<readonly RevokedName[]> {
  const name = cluster.spec.tls?.client?.otherSiteSecretName;
  if (name === undefined) {
    return [];
  }
  const data = await orProblem(store.readUserSecret(cluster, name, signal), signal);
  const text = valueAt(data, ISSUED_NAMES_KEY);
  return typeof text === "string" ? parseRecord(text).revoked : [];
}

/** Returns why a copy of another site's record cannot be used, or null if it can. */
export function whyNotIssuedNames(text: string): string | null {
  return text.trim() === "" || revokedNamesIn(valueAt(parseJson(text), "revoked")) !== null
    ? null
    : `has a damaged ${ISSUED_NAMES_KEY}: copy it again from the Secret with the other site's users' CA`;
}

/** A damaged record counts as lost, and is built again from the spec and the members. */
function parseRecord(text: string): IssuedNames {
  const found = parseJson(text);
  return {
    issued: listAt(found, "issued")
      .filter((name) => typeof name === "string")
      .filter((name) => /^[-.a-z\d]{1,64}$/.test(name))
      .slice(0, NAMES_MAX),
    revoked: revokedNamesIn(valueAt(found, "revoked")) ?? [],
  };
}
