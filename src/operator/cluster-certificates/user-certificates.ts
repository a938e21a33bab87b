import { findChainProblem } from "../../tls/chain.ts";
import { credentialsOf } from "../../tls/certificate-folder.ts";
import { type Certificate, readCertificates, writeCertificates } from "../../tls/pem.ts";
import { isUsersCa, type RevokedName, USERS_CA_NAME } from "../../tls/revoked-names.ts";
import type { Credential, RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { userSecretName, usersSecretName } from "../crd/names.ts";
import { rotationForUsers } from "../crd/rotation.ts";
import type { CertificateStore } from "./certificate-store.ts";
import type { CertificateFiles } from "./inspect.ts";
import { createCa, issueLeaf, type KeyPair } from "./issue.ts";
import { keepIssuedNames, revokedElsewhere } from "./issued-names.ts";
import { BACKDATED_MS } from "./lifetimes.ts";
import type { MemberReport } from "./plan-certificates.ts";
import { isCaRenewalDue, isRenewalDue } from "./validity.ts";
import { hasUsers, isInitialized } from "../crd/access.ts";
import { missingSecret } from "./problem.ts";

interface Dependencies {
  readonly store: CertificateStore;
  readonly nowMs: number;
}

/**
 * A cluster that may turn out to be new gets its users' CA before its first pod, because a kubelet
 * takes a minute or two to deliver it later.
 */
export function needsUsersCa(cluster: RaftCluster): boolean {
  return hasUsers(cluster) || !isInitialized(cluster);
}

/**
 * Returns the CA that signs the certificates of users, or null if there is none. It is created and
 * renewed while the cluster needs it. It is only trusted for client certificates, never for
 * members or servers. `trusted` also contains the earlier CAs, whose certificates stay valid.
 * If the Secret is lost, those are found among the CAs that are `inUse` at the members.
 *
 * @throws HostError if the Secret is lost and `awaited`.
 */
export async function keepUsersCa(
  cluster: RaftCluster,
  facts: Dependencies & {
    readonly inUse?: readonly Certificate[];
    readonly awaited?: readonly Credential[];
  },
  signal: AbortSignal,
): Promise<(CertificateFiles & { readonly isReplacement?: boolean }) | null> {
  const { store, nowMs, inUse = [], awaited = [] } = facts;
  const secretName = usersSecretName(cluster.metadata.name);
  const found = await readPair(cluster, secretName, store, signal);
  if (found === null && awaited.includes("users-ca")) {
    throw missingSecret(secretName);
  }
  const [root] = found === null ? [] : readCertificates(found.certificate);
  const isDue = root === undefined || isCaRenewalDue(root, nowMs);
  if (!needsUsersCa(cluster) || !isDue) {
    return found;
  }
  const ca = await createUsersCa(cluster, nowMs);
  const own = inUse.filter(isUsersCa);
  const earlier = (found === null ? own : readCertificates(found.trusted)).filter(
    (one) => one.notAfterMs > nowMs,
  );
  const trusted = writeCertificates([...readCertificates(ca.certificate), ...earlier]);
  const files = { ...ca, trusted };
  await store.writeOwn(cluster, { name: secretName, files }, signal);
  return found === null && earlier.length > 0 ? { ...files, isReplacement: true } : files;
}

export function createUsersCa({ metadata }: RaftCluster, nowMs: number): Promise<KeyPair> {
  // The common name of the CA for users must differ from that of the members' CA at its beginning,
  // because long names are cut off at the end.
  return createCa({ commonName: `${USERS_CA_NAME}${metadata.namespace}/${metadata.name}`, nowMs });
}

/**
 * Leaves out the earlier CAs of users while a rotation is about to drop them, so that their
 * certificates are replaced although the members still accept them.
 */
export function withoutRotatedCas(cluster: RaftCluster, ca: CertificateFiles): CertificateFiles {
  const isRotated =
    rotationForUsers(cluster) !== null &&
    cluster.status?.rotation?.credentials.includes("users-ca");
  return isRotated === true ? { ...ca, trusted: ca.certificate } : ca;
}

/**
 * The state of the certificates of the users in `spec.auth.certificates`, as sentences for the
 * status.
 */
export interface UserCertificateState {
  /** Why a user's certificate cannot be written, or null if all can. */
  readonly problem: string | null;
  /**
   * A sentence that says why user certificates that are due cannot be issued yet, or null if none
   * is waiting.
   */
  readonly waitingFor: string | null;
  /** The certificates that every member must refuse. It is absent if no client CA is trusted. */
  readonly revoked?: readonly RevokedName[];
}

/** Issues and renews a certificate for each user that the spec lists, and revokes the others. */
export async function keepUserCertificates(
  cluster: RaftCluster,
  members: {
    /**
     * The CAs with which clients verify the members. Null if the members have no certificate yet.
     */
    readonly trusted: string | null;
    readonly reports: readonly MemberReport[];
    /** The revocations that the members report. */
    readonly revoked: readonly RevokedName[];
  },
  { store, nowMs }: Dependencies,
  signal: AbortSignal,
): Promise<UserCertificateState> {
  const { trusted, reports, revoked: inForce } = members;
  const ca = await readPair(cluster, usersSecretName(cluster.metadata.name), store, signal);
  const [root] = ca === null ? [] : readCertificates(ca.certificate);
  if (ca === null || root === undefined || trusted === null) {
    const isWaiting = (cluster.spec.auth?.certificates ?? []).length > 0;
    const why = "the certificates of users are issued once the members have their own";
    const revoked = await revokedElsewhere(cluster, { store, nowMs, inForce }, signal);
    return { problem: null, waitingFor: isWaiting ? why : null, revoked };
  }
  const names = await keepIssuedNames(cluster, { store, nowMs, inForce }, signal);
  const { issued: users, revoked } = names;
  const ignorant = reports.find(
    ({ leaf, clientAuthorities }) => leaf !== null && !clientAuthorities.includes(root.fingerprint),
  );
  let waitingFor: string | null = null;
  const keep = async (user: string): Promise<void> => {
    const name = userSecretName(cluster.metadata.name, user);
    const found = await readPair(cluster, name, store, signal);
    // A name that has returned needs a certificate that begins after its revocation.
    const fromMs = (revoked.find((entry) => entry.name === user)?.beforeSeconds ?? 0) * 1000;
    const isValid =
      found !== null &&
      isValidFor(found, withoutRotatedCas(cluster, ca), nowMs) &&
      readCertificates(found.certificate).every(({ notBeforeMs }) => notBeforeMs >= fromMs);
    if (isValid && found.trusted === trusted) {
      return;
    }
    if (!isValid && ignorant !== undefined) {
      waitingFor = `${ignorant.name} has not yet loaded the CA that signs user certificates`;
      return;
    }
    const leaf = { commonName: user, names: null, nowMs: Math.max(nowMs, fromMs + BACKDATED_MS) };
    const pair = isValid ? found : await issueLeaf(ca, leaf);
    const { certificate, key } = pair;
    await store.writeOwn(cluster, { name, files: { certificate, key, trusted } }, signal);
  };
  const problems = await Promise.all(
    users.map(async (user) => {
      try {
        await keep(user);
        return null;
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof HostError) {
          return error.message;
        }
        throw error;
      }
    }),
  );
  const problem = names.problem ?? problems.find((one) => one !== null) ?? null;
  return { problem, waitingFor, revoked };
}

/**
 * Reads a certificate and its key from a Secret of the operator. Returns null if the Secret is
 * missing or damaged, so that the caller replaces it.
 */
export async function readPair(
  cluster: RaftCluster,
  name: string,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<CertificateFiles | null> {
  const files = await store.readOwn(cluster, name, signal);
  return files === null ? null : credentialsOf({ ...files, clientAuthorities: null });
}

/** Whether the certificate is signed by `ca` and is not yet due for renewal. */
export function isValidFor(
  { certificate }: CertificateFiles,
  ca: CertificateFiles,
  nowMs: number,
): boolean {
  const chain = readCertificates(certificate);
  const [leaf] = chain;
  return (
    leaf !== undefined &&
    !isRenewalDue(leaf, nowMs) &&
    findChainProblem(chain, readCertificates(ca.trusted), nowMs) === null
  );
}
