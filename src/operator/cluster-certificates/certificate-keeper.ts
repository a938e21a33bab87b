import { assertNever } from "../../utils/assert.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import { certificateNames, type CertificateNames, namesIn } from "./names.ts";
import {
  type CertificateFiles,
  whyNotValidPair,
  isFor,
  certificatesIn,
  withoutThose,
} from "./inspect.ts";
import { createCa, extendCa, intactCa, issueLeaf, type KeyPair } from "./issue.ts";
import { findChainProblem } from "../../tls/chain.ts";
import { joinCertificates, readCertificates } from "../../tls/pem.ts";
import {
  type DesiredCertificates,
  type MemberReport,
  planCertificates,
} from "./plan-certificates.ts";
import { expiryWarning, isCaRenewalDue, isRenewalDue } from "./validity.ts";
import { type CaChange, heldChain, heldUntilMs } from "./ca-change.ts";
import { type ClientTrust, readClientTrust } from "./client-authorities.ts";
import { missingSecret, orProblem, type Problem } from "./problem.ts";
import type { UserCertificateState } from "./user-certificates.ts";
import type { Credential, RaftCluster } from "../crd/api-types.ts";
import type { CertificateStore, StoredCertificates } from "./certificate-store.ts";
import { authoritySecretName, podHost } from "../crd/names.ts";
import { hasProvidedCertificates } from "../crd/provided-certificates.ts";
import { credentialsOf } from "../../tls/certificate-folder.ts";
import { establishedCas } from "../crd/credential-secrets.ts";

/** The state of a cluster's TLS certificates, as reported in the RaftCluster's status. */
export interface CertificateState {
  /** A sentence that says why the certificates do not match the spec, or null if they do. */
  readonly problem: string | null;
  /** The CA that can be changed in spite of the problem, because it is not involved. */
  readonly unaffectedCa?: Exclude<Credential, "admin-token">;
  /**
   * A sentence that says what the next certificate change waits for, or null if no change is due.
   */
  readonly waitingFor: string | null;
  /** A warning that the members' certificate expires soon, or null if it does not. */
  readonly warning: string | null;
  /**
   * The state of the client certificates that the operator issues to users. Absent while the
   * members' certificates could not be checked.
   */
  readonly users?: UserCertificateState;
  readonly caChange?: CaChange;
  /** The CAs with which cert-manager has delivered its latest certificate, in PEM. */
  readonly issuerCa?: string;
}

/**
 * Returns how often a cluster's certificates are checked if nothing else triggers a reconcile. The
 * operator may not watch Secrets, so it polls those that others write, as it does for RaftUsers.
 */
export function certificatesEveryMs(cluster: RaftCluster): number {
  return hasProvidedCertificates(cluster) ? 60_000 : 600_000;
}

/** What the running pods of a cluster say about certificates. */
export interface MemberCertificates {
  /**
   * The host name or address by which other members reach the first member, or null if there is no
   * member yet.
   */
  readonly host: string | null;
  /**
   * The name of a pod that only accepts root certificates as trusted CAs, as those of release 0.2.0
   * do, or null. Their certificates are still renewed while they wait for their upgrade.
   */
  readonly needsRoot: string | null;
  readonly reports: readonly MemberReport[];
}

interface KeptCluster {
  readonly cluster: RaftCluster;
  readonly members: MemberCertificates;
  /** The CA that a rotation introduces, in PEM. It is trusted beside the cluster's own CA. */
  readonly nextCa?: string;
  /** The credentials whose Secrets were found missing. No CA is created in their place. */
  readonly missing?: readonly Credential[];
}

interface Kept {
  readonly state: CertificateState;
  /**
   * The certificates that are now stored for the members to load, or null if none has been written
   * yet.
   */
  readonly files: StoredCertificates | null;
}

/**
 * Keeps the certificates of a cluster valid: creates, renews and replaces them, at most one step in
 * each call. The members' certificate and the CAs for clients come from different Secrets, and a
 * problem with one of the two does not stop the other.
 */
export async function keepCertificates(
  request: KeptCluster,
  dependencies: { readonly store: CertificateStore; readonly nowMs: number },
  signal: AbortSignal,
): Promise<Kept> {
  const { store, nowMs } = dependencies;
  const { cluster, members } = request;
  const stored = await store.read(cluster, signal);
  const held = heldChain(cluster, { stored, nowMs });
  // Without the members' certificate, nothing could keep a lost CA trusted beside a new one.
  const isRemembered = held !== null || (stored !== null && credentialsOf(stored) !== null);
  const awaited = [...(request.missing ?? []), ...(isRemembered ? [] : establishedCas(cluster))];
  const facts = { ...dependencies, stored, held, awaited };
  const read = await orProblem(readSource(request, facts, signal), signal);
  const trust = await readClientTrust(cluster, facts, signal);
  const wanted = unlessClientCasAreNeeded(read, trust, stored);
  const problems = problemsOf(wanted.kind === "problem" ? wanted.problem : null, trust.problem);
  const source = wanted.kind === "found" ? wanted : await presentSource(cluster, facts, signal);
  const { ca, names } = source;
  const { desired, ...found } = whileCaChanges(request, facts, {
    ...trust,
    wanted: source.desired,
    isIssued: wanted.kind === "found" && cluster.spec.tls?.issuerRef !== undefined,
  });
  const keep = (files: StoredCertificates | null, waitingFor: string | null): Kept => ({
    state: { ...stateOf(files, nowMs), ...found, ...problems, waitingFor },
    files,
  });
  const write = async (own: CertificateFiles, waitingFor: string | null): Promise<Kept> => {
    const files = {
      certificate: own.certificate,
      key: own.key,
      trusted: own.trusted,
      ...trust.files,
    };
    await store.write(cluster, files, signal);
    return keep(files, waitingFor);
  };
  const keepLeaf = async (waitingFor: string | null): Promise<Kept> => {
    const { clientAuthorities, otherSite } = trust.files;
    return stored === null ||
      (stored.clientAuthorities === clientAuthorities && stored.otherSite === otherSite)
      ? keep(stored, waitingFor)
      : await write(stored, waitingFor);
  };
  if (wanted.kind === "problem" && ca === null) {
    return await keepLeaf(null);
  }
  const step = planCertificates({ inForce: stored, desired, reports: members.reports, nowMs });
  switch (step.kind) {
    case "wait":
      return await keepLeaf(`waiting for ${step.for}`);
    case "done":
      return await keepLeaf(null);
    case "write":
      return await write(step.files, step.why);
    case "issue": {
      if (ca === null) {
        const problem = "the Secret or issuer in spec.tls has provided no certificate";
        return { state: { ...stateOf(stored, nowMs), problem }, files: stored };
      }
      const commonName = cluster.metadata.name;
      const leaf = await issueLeaf(ca, { commonName, names, nowMs });
      return await write({ ...leaf, trusted: step.trusted }, step.why);
    }
    default:
      return assertNever(step);
  }
}

function problemsOf(
  ofMembers: string | null,
  ofClients: string | null,
): Pick<CertificateState, "problem" | "unaffectedCa"> {
  const problem = ofMembers ?? ofClients;
  return problem === null || (ofMembers !== null && ofClients !== null)
    ? { problem }
    : { problem, unaffectedCa: ofMembers === null ? "members-ca" : "users-ca" };
}

/**
 * Refuses a new members' CA from the owner while the owner's CAs for clients are unknown. One of
 * those may be an intermediate CA of the new one, whose clients could then pose as members.
 */
function unlessClientCasAreNeeded(
  source: Source,
  { lacksGiven, problem }: ClientTrust,
  stored: StoredCertificates | null,
): Source {
  if (source.kind === "problem" || source.ca !== null || !lacksGiven || problem === null) {
    return source;
  }
  const added = withoutThose(
    certificatesIn(source.desired.roots),
    certificatesIn(stored?.trusted ?? ""),
  );
  return added.length === 0 ? source : { kind: "problem", problem };
}

/** Keeps the members' certificate if the wanted CAs do not vouch for it, and says so. */
function whileCaChanges(
  { nextCa = "" }: KeptCluster,
  { stored, held, nowMs }: SourceFacts,
  {
    wanted,
    isIssued,
    isUsersCaLost,
  }: {
    readonly wanted: DesiredCertificates;
    readonly isIssued: boolean;
    readonly isUsersCaLost: boolean;
  },
): Pick<CertificateState, "caChange" | "issuerCa"> & { readonly desired: DesiredCertificates } {
  const issuerCa = isIssued ? { issuerCa: wanted.roots } : {};
  const users = isUsersCaLost ? (["users-ca"] as const) : [];
  const isChanged = held && findChainProblem(held, readCertificates(wanted.roots), nowMs) !== null;
  if (!isChanged || stored === null) {
    const cause = "the Secret of the users' CA was deleted";
    const caChange = { credentials: users, cause, continuesAtMs: null };
    return { desired: wanted, ...issuerCa, ...(isUsersCaLost && { caChange }) };
  }
  const cause = isIssued
    ? "cert-manager has issued a certificate from another CA"
    : "the CA of the members' certificate was deleted or replaced";
  return {
    desired: {
      roots: joinCertificates(stored.trusted, isIssued ? wanted.roots : nextCa),
      leaf: "keep",
    },
    ...issuerCa,
    caChange: { credentials: ["members-ca", ...users], cause, continuesAtMs: heldUntilMs(held[0]) },
  };
}

interface FoundSource {
  readonly kind: "found";
  readonly desired: DesiredCertificates;
  /**
   * The CA with which the operator issues certificates. Null if they come from the user's Secret or
   * from cert-manager.
   */
  readonly ca: KeyPair | null;
  readonly names: CertificateNames;
}

type Source = FoundSource | Problem;

interface SourceFacts {
  readonly store: CertificateStore;
  readonly stored: StoredCertificates | null;
  readonly held: ReturnType<typeof heldChain>;
  /** The CAs that must not be created if their Secrets are missing. */
  readonly awaited: readonly Credential[];
  readonly nowMs: number;
}

async function readSource(
  kept: KeptCluster,
  facts: SourceFacts,
  signal: AbortSignal,
): Promise<Source> {
  const { cluster } = kept;
  const { namespace, name } = cluster.metadata;
  const { secretName, issuerRef, additionalNames = [] } = cluster.spec.tls ?? {};
  const outside = parseHostPort(cluster.spec.clientService?.advertisedAddress ?? "")?.host;
  const named = certificateNames(name, namespace, [
    ...additionalNames,
    ...(outside === undefined ? [] : [outside]),
  ]);
  if (named.kind === "invalid") {
    return { kind: "problem", problem: `spec.tls.additionalNames: ${named.problem}` };
  }
  const { names } = named;
  if (issuerRef !== undefined) {
    const issued = await facts.store.readIssued(cluster, { issuer: issuerRef, names }, signal);
    return issued.kind === "pending"
      ? { kind: "problem", problem: issued.why }
      : usableFiles(kept, issued.data, {
          what: `the certificate of the issuer ${issuerRef.name}`,
          nowMs: facts.nowMs,
          names,
        });
  }
  return secretName === undefined
    ? await readCa(kept, { ...facts, names }, signal)
    : await readSecret(kept, { ...facts, names, secretName }, signal);
}

/**
 * Uses the cluster's own CA as the source of certificates, and creates the first one. A
 * renewal keeps its key, because clients such as vCluster read `ca.crt` only when they start, and
 * would refuse the members as soon as a new key had signed their certificate.
 */
async function readCa(
  { cluster, nextCa = "" }: KeptCluster,
  facts: SourceFacts & { readonly names: CertificateNames },
  signal: AbortSignal,
): Promise<Source> {
  const { store, stored, held, awaited, nowMs, names } = facts;
  let ca = await store.readCa(cluster, signal);
  const [root] = ca === null ? [] : readCertificates(ca.certificate);
  if (ca === null || root === undefined || isCaRenewalDue(root, nowMs)) {
    const intact = ca && intactCa(ca);
    if (intact === null && awaited.includes("members-ca")) {
      throw missingSecret(authoritySecretName(cluster.metadata.name));
    }
    if (intact === null && held !== null) {
      // The rotation that this begins brings the new CA. Until then, the Secret can be put back.
      return { kind: "found", desired: { roots: "", leaf: "keep" }, ca: null, names };
    }
    ca = intact === null ? await createMembersCa(cluster, nowMs) : await extendCa(intact, nowMs);
    await store.writeCa(cluster, ca, signal);
  }
  const [leaf] = stored === null ? [] : readCertificates(stored.certificate);
  const isNamed =
    leaf !== undefined && [...names.dns, ...names.ips].every((one) => isFor(leaf, one));
  const isDue = leaf === undefined || !isNamed || isRenewalDue(leaf, nowMs);
  const roots = nextCa === "" ? ca.certificate : joinCertificates(ca.certificate, nextCa);
  return {
    kind: "found",
    desired: { roots, leaf: isDue ? "issue" : "keep" },
    ca,
    names,
  };
}

/**
 * Stands in for a source that cannot be used. The members keep their CAs and their names. If the
 * cluster's own CA has signed their certificate, it goes on renewing it.
 */
async function presentSource(
  cluster: RaftCluster,
  { store, stored, nowMs }: SourceFacts,
  signal: AbortSignal,
): Promise<FoundSource> {
  const roots = stored?.trusted ?? "";
  const [leaf] = certificatesIn(stored?.certificate ?? "");
  if (leaf !== undefined && isRenewalDue(leaf, nowMs)) {
    const found = await orProblem(store.readCa(cluster, signal), signal);
    const ca = found === null || "problem" in found ? null : intactCa(found);
    const [root] = certificatesIn(ca?.certificate ?? "");
    const canRenew = root !== undefined && root.notAfterMs > leaf.notAfterMs;
    if (canRenew && leaf.x509.verify(root.x509.publicKey)) {
      return { kind: "found", desired: { roots, leaf: "issue" }, ca, names: namesIn(leaf) };
    }
  }
  return { kind: "found", desired: { roots, leaf: "keep" }, ca: null, names: { dns: [], ips: [] } };
}

export function createMembersCa({ metadata }: RaftCluster, nowMs: number): Promise<KeyPair> {
  return createCa({ commonName: `${metadata.namespace}/${metadata.name}`, nowMs });
}

/** Uses the Secret named in `spec.tls.secretName` as the source of certificates. */
async function readSecret(
  kept: KeptCluster,
  facts: SourceFacts & {
    readonly names: CertificateNames;
    readonly secretName: string;
  },
  signal: AbortSignal,
): Promise<Source> {
  const { store, nowMs, names, secretName } = facts;
  const data = await store.readUserSecret(kept.cluster, secretName, signal);
  const what = `the Secret ${secretName} of spec.tls.secretName`;
  return data === null
    ? {
        kind: "problem",
        problem: `${what} does not exist: create it with tls.crt, tls.key and ca.crt`,
      }
    : usableFiles(kept, data, { what, nowMs, names });
}

/**
 * Validates the data of a Secret from the user or from cert-manager, and returns either its
 * certificates or the problem.
 */
function usableFiles(
  { cluster, members }: KeptCluster,
  data: Readonly<Record<string, string>>,
  {
    what,
    nowMs,
    names,
  }: {
    /**
     * Describes the Secret or cert-manager issuer that the certificates come from. Error messages
     * about them begin with this text.
     */
    readonly what: string;
    readonly nowMs: number;
    readonly names: CertificateNames;
  },
): Source {
  const problem = (sentence: string): Source => ({
    kind: "problem",
    problem: `${what} ${sentence}`,
  });
  // Issuers without a CA of their own, such as ACME, may leave ca.crt empty.
  const missing = ["tls.crt", "tls.key", "ca.crt"].filter((key) => !data[key]?.trim());
  if (missing.length > 0) {
    const why = missing.includes("ca.crt") ? ": members need the CA that signed it" : "";
    return problem(`has no ${missing.join(" and no ")}${why}`);
  }
  const files = {
    certificate: data["tls.crt"] ?? "",
    key: data["tls.key"] ?? "",
    trusted: data["ca.crt"] ?? "",
  };
  // The host name or address that a certificate from the user or from cert-manager must be valid
  // for. It is the first member's actual host if that is known, because members that run as local
  // processes are reached by IP address and not by a pod's DNS name.
  const expected = members.host ?? podHost(cluster.metadata, 0);
  const wrong =
    whyNotValidPair(files, { names: [expected], nowMs }) ??
    whyNotTrustedByOldImages(files, { members, nowMs });
  return wrong === null
    ? {
        kind: "found",
        desired: { roots: files.trusted, leaf: files },
        ca: null,
        names,
      }
    : problem(`cannot be used: ${wrong}`);
}

/**
 * Returns a problem if `ca.crt` lacks the root certificate while a member runs an older image that
 * needs it. Such members would refuse each other's connections.
 */
function whyNotTrustedByOldImages(
  files: CertificateFiles,
  { members, nowMs }: Pick<KeptCluster, "members"> & { readonly nowMs: number },
): string | null {
  const [chain, trusted] = [files.certificate, files.trusted].map(readCertificates);
  return members.needsRoot === null ||
    findChainProblem(chain ?? [], trusted ?? [], nowMs, { rootsOnly: true }) === null
    ? null
    : `ca.crt lacks the root certificate, which the image of ${members.needsRoot} needs: add it, or use a newer image`;
}

function stateOf(
  stored: Pick<StoredCertificates, "certificate"> | null,
  nowMs: number,
): CertificateState {
  const [leaf] = stored === null ? [] : readCertificates(stored.certificate);
  return {
    problem: null,
    waitingFor: null,
    warning: leaf === undefined ? null : expiryWarning(leaf, nowMs),
  };
}
