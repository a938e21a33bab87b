import { joinCertificates } from "../../tls/pem.ts";
import { ACCEPTED_TOKENS_MAX } from "../../utils/accepted-tokens.ts";
import type { CertificateStore } from "../cluster-certificates/certificate-store.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import type { KeyPair } from "../cluster-certificates/issue.ts";
import { readPair } from "../cluster-certificates/user-certificates.ts";
import type { Credential, RaftCluster, RotationPhase } from "../crd/api-types.ts";
import { usersSecretName } from "../crd/names.ts";
import type { NewCredentials } from "./new-credentials.ts";
import type { RotationHost, StoredTokens } from "./rotation-host.ts";

/**
 * Writes the tokens and CAs that a phase needs. It can be repeated, and it never undoes a later
 * phase, so a rotation whose status was lost can safely begin again.
 */
export async function applyPhase(
  cluster: RaftCluster,
  { phase, next }: { readonly phase: RotationPhase; readonly next: NewCredentials },
  { store, host }: { readonly store: CertificateStore; readonly host: RotationHost },
  signal: AbortSignal,
): Promise<void> {
  const { token, membersCa, usersCa } = next;
  if (token !== null) {
    await host.changeTokens(cluster, (stored) => tokensIn(phase, stored, token), signal);
  }
  if (usersCa !== null) {
    const name = usersSecretName(cluster.metadata.name);
    const stored = await readPair(cluster, name, store, signal);
    const files = usersCaIn(phase, stored, usersCa);
    const isSame = files?.certificate === stored?.certificate && files?.trusted === stored?.trusted;
    if (files !== null && !isSame) {
      await store.writeOwn(cluster, { name, files }, signal);
    }
  }
  // The members keep their certificate until the clients have been restarted with the new CA.
  // `keepCertificates` then replaces it, and drops the old CA once all members have followed.
  if (membersCa !== null && phase === "Revoking" && cluster.spec.tls?.issuerRef === undefined) {
    const stored = await store.readCa(cluster, signal);
    if (stored?.certificate !== membersCa.certificate) {
      await store.writeCa(cluster, membersCa, signal);
    }
  }
}

/**
 * Puts the new credentials in the place of the missing ones at once, because the members cannot be
 * reached to prepare them. The phases then go on as usual, and find this work done.
 */
export async function replaceMissing(
  cluster: RaftCluster,
  { missing, next }: { readonly missing: readonly Credential[]; readonly next: NewCredentials },
  dependencies: { readonly store: CertificateStore; readonly host: RotationHost },
  signal: AbortSignal,
): Promise<void> {
  const cas = {
    ...next,
    token: null,
    membersCa: missing.includes("members-ca") ? next.membersCa : null,
    usersCa: missing.includes("users-ca") ? next.usersCa : null,
  };
  await applyPhase(cluster, { phase: "Revoking", next: cas }, dependencies, signal);
  if (missing.includes("admin-token") && next.token !== null) {
    await dependencies.host.replaceToken?.(cluster, next.token, signal);
  }
}

function tokensIn(phase: RotationPhase, stored: StoredTokens, token: string): StoredTokens {
  if (phase === "Revoking") {
    return { current: token, accepted: [] };
  }
  const needed = [stored.current, token];
  const earlier = stored.accepted.filter((one) => !needed.includes(one));
  return {
    current: phase === "Trusting" ? stored.current : token,
    accepted: [...new Set([...earlier, ...needed])].slice(-ACCEPTED_TOKENS_MAX),
  };
}

function usersCaIn(
  phase: RotationPhase,
  stored: CertificateFiles | null,
  ca: KeyPair,
): CertificateFiles | null {
  if (phase === "Revoking") {
    return { ...ca, trusted: ca.certificate };
  }
  // `keepCertificates` replaces a lost Secret first, because it knows the CAs that are in use.
  if (stored === null) {
    return null;
  }
  const { certificate, key } = phase === "Trusting" ? stored : ca;
  return { certificate, key, trusted: joinCertificates(ca.certificate, stored.trusted) };
}
