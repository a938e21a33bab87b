import { writeCertificates } from "../../tls/pem.ts";
import { isUsersCa } from "../../tls/revoked-names.ts";
import type { Credential, RaftCluster } from "../crd/api-types.ts";
import {
  type CertificateStore,
  ISSUED_NAMES_KEY,
  type StoredCertificates,
} from "./certificate-store.ts";
import { certificatesIn, withoutThose } from "./inspect.ts";
import { whyNotIssuedNames } from "./issued-names.ts";
import { orProblem, type Problem } from "./problem.ts";
import { keepUsersCa, needsUsersCa } from "./user-certificates.ts";

export const OTHER_USERS_KEY = "users-ca.crt";
const TEXT_LENGTH_MAX = 256 * 1024;

export interface ClientTrust {
  readonly files: Pick<StoredCertificates, "clientAuthorities" | "otherSite">;
  /** True if the Secret of the users' CA was missing, although the members trust such a CA. */
  readonly isUsersCaLost: boolean;
  /** Why the files are not what the spec asks for, or null if they are. */
  readonly problem: string | null;
  /** True if the Secret of `authoritySecretName` cannot be used. */
  readonly lacksGiven: boolean;
}

interface TrustFacts {
  readonly store: CertificateStore;
  readonly stored: StoredCertificates | null;
  readonly awaited: readonly Credential[];
  readonly nowMs: number;
}

interface GivenCas {
  readonly given?: string;
}

interface OtherSiteCas {
  readonly members?: string;
  readonly users?: string;
}

type Found<T> = T & { readonly kind: "found" };
type Combined = Found<Pick<ClientTrust, "files" | "isUsersCaLost">>;

/**
 * Returns the CAs that members trust for client certificates: those named in the spec, and the CA
 * with which the operator issues client certificates to users.
 *
 * While one of their Secrets cannot be used, the stored CAs stay as they are, because they do not
 * tell which Secret each has come from. If none are stored, the usable Secrets are enough: two new
 * sites could otherwise wait for each other's CAs forever.
 */
export async function readClientTrust(
  cluster: RaftCluster,
  facts: TrustFacts,
  signal: AbortSignal,
): Promise<ClientTrust> {
  const { store, stored } = facts;
  const given = await orProblem(readGiven(cluster, store, signal), signal);
  const other = await orProblem(readOtherSite(cluster, store, signal), signal);
  const unusable = [given, other].find((one) => one.kind === "problem");
  const lacksGiven = given.kind === "problem";
  const usable = { ...(!lacksGiven && given), ...(other.kind === "found" && other) };
  const combine = (): Promise<Combined> => withUsersCa(cluster, { ...facts, ...usable }, signal);
  // Files that were emptied must not be written anew without a CA that clients rely on.
  if (stored === null || (!stored.clientAuthorities && facts.awaited.includes("users-ca"))) {
    return { ...(await combine()), problem: unusable?.problem ?? null, lacksGiven };
  }
  const found = unusable ?? (await orProblem(combine(), signal));
  if (found.kind === "found") {
    return { ...found, problem: null, lacksGiven };
  }
  const { clientAuthorities, otherSite } = stored;
  const files = { clientAuthorities, ...(otherSite !== undefined && { otherSite }) };
  return { files, isUsersCaLost: false, problem: found.problem, lacksGiven };
}

async function withUsersCa(
  cluster: RaftCluster,
  facts: TrustFacts & GivenCas & OtherSiteCas,
  signal: AbortSignal,
): Promise<Combined> {
  const named = [facts.given, facts.users].filter((text) => text !== undefined);
  const before = facts.stored?.clientAuthorities ?? null;
  const inUse = withoutThose(certificatesIn(before ?? ""), certificatesIn(named.join("\n")));
  const own =
    !needsUsersCa(cluster) && before === null
      ? null
      : await keepUsersCa(cluster, { ...facts, inUse }, signal);
  const texts = [...named, ...(own === null ? [] : [own.trusted])];
  const clientAuthorities = texts.length === 0 ? null : texts.join("\n");
  const otherSite = facts.members === undefined ? {} : { otherSite: facts.members };
  const isUsersCaLost = own?.isReplacement === true;
  return { kind: "found", files: { clientAuthorities, ...otherSite }, isUsersCaLost };
}

async function readGiven(
  cluster: RaftCluster,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<Found<GivenCas> | Problem> {
  const name = cluster.spec.tls?.client?.authoritySecretName;
  if (name === undefined) {
    return { kind: "found" };
  }
  const text = (await store.readUserSecret(cluster, name, signal))?.["ca.crt"] ?? "";
  return certificatesIn(text, TEXT_LENGTH_MAX).length > 0
    ? { kind: "found", given: text }
    : {
        kind: "problem",
        problem: `the Secret ${name} of spec.tls.client.authoritySecretName must have the certificates of CAs in PEM as ca.crt`,
      };
}

async function readOtherSite(
  cluster: RaftCluster,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<Found<OtherSiteCas> | Problem> {
  const name = cluster.spec.tls?.client?.otherSiteSecretName;
  if (name === undefined) {
    return { kind: "found" };
  }
  const data = await store.readUserSecret(cluster, name, signal);
  const members = certificatesIn(data?.["ca.crt"] ?? "", TEXT_LENGTH_MAX);
  const users = certificatesIn(data?.[OTHER_USERS_KEY] ?? "", TEXT_LENGTH_MAX);
  const what = `the Secret ${name} of spec.tls.client.otherSiteSecretName`;
  if (members.length === 0 || users.length === 0) {
    const problem = `${what} must have the other site's members' CA as ca.crt, and its users' CA as ${OTHER_USERS_KEY}, both in PEM`;
    return { kind: "problem", problem };
  }
  if (members.some(isUsersCa)) {
    const problem = `${what} has a users' CA in ca.crt, which is for the members' CA: put it into ${OTHER_USERS_KEY}`;
    return { kind: "problem", problem };
  }
  if (withoutThose(users, members).length < users.length) {
    const problem = `${what} has the same CA in ca.crt and ${OTHER_USERS_KEY}, which would let the other site's members log in as a user`;
    return { kind: "problem", problem };
  }
  const damage = whyNotIssuedNames(data?.[ISSUED_NAMES_KEY] ?? "");
  if (damage !== null) {
    return { kind: "problem", problem: `${what} ${damage}` };
  }
  return { kind: "found", members: writeCertificates(members), users: writeCertificates(users) };
}
