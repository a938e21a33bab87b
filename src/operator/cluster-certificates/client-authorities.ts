import { type Certificate, writeCertificates } from "../../tls/pem.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { CertificateStore, StoredCertificates } from "./certificate-store.ts";
import { readField } from "./inspect.ts";
import { isUsersCa, keepUsersCa } from "./user-certificates.ts";

export const OTHER_USERS_KEY = "users-ca.crt";
const TEXT_LENGTH_MAX = 256 * 1024;

type Problem = { readonly kind: "problem"; readonly problem: string };

interface ClientTrust {
  readonly kind: "found";
  readonly files: Pick<StoredCertificates, "clientAuthorities" | "otherSite">;
  /** True if the Secret of the users' CA was missing, although the members trust such a CA. */
  readonly isUsersCaLost: boolean;
}

/**
 * Returns the CAs that members trust for client certificates: those named in the spec, and the CA
 * with which the operator issues client certificates to users.
 */
export async function readClientTrust(
  cluster: RaftCluster,
  facts: {
    readonly store: CertificateStore;
    readonly stored: StoredCertificates | null;
    readonly nowMs: number;
  },
  signal: AbortSignal,
): Promise<ClientTrust | Problem> {
  const given = await readGiven(cluster, facts.store, signal);
  const other = await readOtherSite(cluster, facts.store, signal);
  if (given.kind === "problem") {
    return given;
  }
  if (other.kind === "problem") {
    return other;
  }
  const named = [given.text, other.users].filter((text) => text !== undefined);
  const before = facts.stored?.clientAuthorities ?? null;
  const inUse = withoutThose(certificatesIn(before ?? ""), certificatesIn(named.join("\n")));
  const own =
    cluster.spec.auth === undefined && before === null
      ? null
      : await keepUsersCa(cluster, { ...facts, inUse }, signal);
  const texts = [...named, ...(own === null ? [] : [own.trusted])];
  const clientAuthorities = texts.length === 0 ? null : texts.join("\n");
  const otherSite = other.members === undefined ? {} : { otherSite: other.members };
  const isUsersCaLost = own?.isReplacement === true;
  return { kind: "found", files: { clientAuthorities, ...otherSite }, isUsersCaLost };
}

async function readGiven(
  cluster: RaftCluster,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<{ readonly kind: "found"; readonly text?: string } | Problem> {
  const name = cluster.spec.tls?.client?.authoritySecretName;
  if (name === undefined) {
    return { kind: "found" };
  }
  const text = (await store.readUserSecret(cluster, name, signal))?.["ca.crt"] ?? "";
  return certificatesIn(text, TEXT_LENGTH_MAX).length > 0
    ? { kind: "found", text }
    : {
        kind: "problem",
        problem: `the Secret ${name} of spec.tls.client.authoritySecretName must have the certificates of CAs in PEM as ca.crt`,
      };
}

async function readOtherSite(
  cluster: RaftCluster,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<
  { readonly kind: "found"; readonly members?: string; readonly users?: string } | Problem
> {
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
  return { kind: "found", members: writeCertificates(members), users: writeCertificates(users) };
}

/** Returns none if the text is too long, or has a PEM block that is not a valid certificate. */
function certificatesIn(text: string, lengthMax = Infinity): readonly Certificate[] {
  const found = text.length < lengthMax ? readField("ca.crt", text) : "too long";
  return typeof found === "string" ? [] : found;
}

function withoutThose(all: readonly Certificate[], those: readonly Certificate[]): Certificate[] {
  return all.filter((one) => !those.some(({ fingerprint }) => fingerprint === one.fingerprint));
}
