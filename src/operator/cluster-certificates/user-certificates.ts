import { findChainProblem } from "../../tls/chain.ts";
import { credentialsOf } from "../../tls/certificate-folder.ts";
import { readCertificates, writeCertificates } from "../../tls/pem.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { userSecretName, usersSecretName } from "../crd/names.ts";
import type { CertificateStore } from "./certificate-store.ts";
import type { CertificateFiles } from "./inspect.ts";
import { createCa, issueLeaf } from "./issue.ts";
import type { MemberReport } from "./plan-certificates.ts";
import { isCaRenewalDue, isRenewalDue } from "./validity.ts";

interface Dependencies {
  readonly store: CertificateStore;
  readonly nowMs: number;
}

/**
 * The cluster's CA for users, which is created when the spec first mentions users. It signs for
 * clients only: no server trusts it for members, and no client for servers. `trusted` also has
 * earlier ones, whose certificates stay valid. Null if there is none.
 */
export async function keepUsersCa(
  cluster: RaftCluster,
  { store, nowMs }: Dependencies,
  signal: AbortSignal,
): Promise<CertificateFiles | null> {
  const { namespace, name } = cluster.metadata;
  const secretName = usersSecretName(name);
  const found = await readPair(cluster, secretName, store, signal);
  const [root] = found === null ? [] : readCertificates(found.certificate);
  const isDue = root === undefined || isCaRenewalDue(root, nowMs);
  if (cluster.spec.auth === undefined || !isDue) {
    return found;
  }
  // The beginning differs from the members' CA, because long names are cut off at their end.
  const ca = await createCa({ commonName: `users of ${namespace}/${name}`, nowMs });
  const earlier = readCertificates(found?.trusted ?? "").filter((one) => one.notAfterMs > nowMs);
  const trusted = writeCertificates([...readCertificates(ca.certificate), ...earlier]);
  const files = { ...ca, trusted };
  await store.writeOwn(cluster, { name: secretName, files }, signal);
  return files;
}

/** Of the certificates of users, each a sentence. */
export interface UserCertificateState {
  /** Why one cannot be written; null if all can. */
  readonly problem: string | null;
  /** What the next ones wait for; null if none is due. */
  readonly waitingFor: string | null;
}

/** Gives each user that the spec lists a certificate, and renews it. */
export async function keepUserCertificates(
  cluster: RaftCluster,
  members: {
    /** The CAs of members, for clients. Null if the members have no certificate yet. */
    readonly trusted: string | null;
    readonly reports: readonly MemberReport[];
  },
  { store, nowMs }: Dependencies,
  signal: AbortSignal,
): Promise<UserCertificateState> {
  const users = cluster.spec.auth?.certificates ?? [];
  if (users.length === 0) {
    return { problem: null, waitingFor: null };
  }
  const { trusted, reports } = members;
  const ca = await readPair(cluster, usersSecretName(cluster.metadata.name), store, signal);
  const [root] = ca === null ? [] : readCertificates(ca.certificate);
  if (ca === null || root === undefined || trusted === null) {
    return {
      problem: null,
      waitingFor: "the certificates of users are issued once the members have their own",
    };
  }
  const ignorant = reports.find(
    ({ leaf, clientAuthorities }) => leaf !== null && !clientAuthorities.includes(root.fingerprint),
  );
  let waitingFor: string | null = null;
  const keep = async (user: string): Promise<void> => {
    const name = userSecretName(cluster.metadata.name, user);
    const found = await readPair(cluster, name, store, signal);
    const isValid = found !== null && isValidFor(found, ca, nowMs);
    if (isValid && found.trusted === trusted) {
      return;
    }
    if (!isValid && ignorant !== undefined) {
      waitingFor = `${ignorant.name} has not yet loaded the CA that signs user certificates`;
      return;
    }
    const pair = isValid ? found : await issueLeaf(ca, { commonName: user, names: null, nowMs });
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
  return { problem: problems.find((problem) => problem !== null) ?? null, waitingFor };
}

/** Null if there is none, or if somebody has damaged it: then it is replaced. */
async function readPair(
  cluster: RaftCluster,
  name: string,
  store: CertificateStore,
  signal: AbortSignal,
): Promise<CertificateFiles | null> {
  const files = await store.readOwn(cluster, name, signal);
  return files === null ? null : credentialsOf({ ...files, clientAuthorities: null });
}

/** Whether the CA has signed it, and its renewal is not due. */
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
