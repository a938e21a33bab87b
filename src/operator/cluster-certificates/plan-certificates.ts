import { assert } from "../../utils/assert.ts";
import { findChainProblem } from "../../tls/chain.ts";
import { whyNotUsable, readField, withoutThose, type CertificateFiles } from "./inspect.ts";
import type { KeyPair } from "./issue.ts";
import { LAST_RESORT } from "./lifetimes.ts";
import { readCertificates, writeCertificates, type Certificate } from "../../tls/pem.ts";
import { isPast } from "../../tls/expiry.ts";
import { renewalTimeMs } from "./validity.ts";

export interface DesiredCertificates {
  /** The CAs that members should trust once the certificate rotation is complete, in PEM. */
  readonly roots: string;
  /**
   * The certificate that members should use. It is a key pair if it comes from the user or from
   * cert-manager. If the operator runs the CA itself, it is `issue` to get a new certificate, or
   * `keep` to keep the current one as long as a CA in `roots` has signed it.
   */
  readonly leaf: KeyPair | "issue" | "keep";
}

/** The certificates that a running pod has loaded, by their fingerprints. */
export interface MemberReport {
  readonly name: string;
  /** The fingerprint of the member's own certificate, or null if the member cannot be reached. */
  readonly leaf: string | null;
  readonly trusted: readonly string[];
  /** The fingerprints of the CAs that the member trusts for client certificates. */
  readonly clientAuthorities: readonly string[];
  /** True while a stream to another member still uses earlier credentials. */
  readonly isRenewing?: boolean;
}

export interface CertificateState {
  /**
   * The certificate files that are now in the Secret that the members mount, or null if that Secret
   * does not exist.
   */
  readonly inForce: CertificateFiles | null;
  readonly desired: DesiredCertificates;
  /**
   * The certificates that each running pod has loaded, whether or not the pod is a Raft member yet.
   */
  readonly reports: readonly MemberReport[];
  readonly nowMs: number;
}

export type CertificateStep =
  | { readonly kind: "write"; readonly files: CertificateFiles; readonly why: string }
  /**
   * The next step of the rotation is to issue a new certificate for the members from the desired
   * CA, and to write it to their Secret together with the CAs in `trusted`.
   */
  | { readonly kind: "issue"; readonly trusted: string; readonly why: string }
  /**
   * The certificate rotation cannot continue yet. `for` says why, as the end of the sentence
   * "waiting for ...".
   */
  | { readonly kind: "wait"; readonly for: string }
  | { readonly kind: "done"; readonly renewAtMs: number };

/** The certificate files that the members' Secret holds now, parsed and known to be valid. */
interface Current {
  readonly files: CertificateFiles;
  readonly leaf: Certificate;
  readonly chain: readonly Certificate[];
  readonly trusted: readonly Certificate[];
}

/**
 * The next step from the certificates in force to the desired ones, without a moment in which two
 * members refuse each other:
 *
 * 1. Members trust the new CAs too.
 * 2. They use the new leaf.
 * 3. They trust only the new CAs.
 *
 * Members load new files one after another, so each step waits until all of them have loaded those
 * of the step before. Then at most two versions are in use, and each accepts the other's leaf. If
 * nothing that works is in force, there is nothing to protect and everything is written at once.
 */
export function planCertificates(state: CertificateState): CertificateStep {
  const { desired, nowMs } = state;
  const roots = readField("ca.crt", desired.roots);
  const problem = typeof roots === "string" ? roots : whyNotUsableLeaf(desired, nowMs);
  if (typeof roots === "string" || problem !== null) {
    return { kind: "wait", for: `a valid certificate: ${problem}` };
  }
  const current = readCurrent(state);
  if (current === null) {
    const why = "the members have no valid certificate";
    return changeLeaf(desired.leaf, writeCertificates(roots), why);
  }
  const step = nextStep(current, { leaf: desired.leaf, roots }, nowMs);
  if (step.kind === "done") {
    return step;
  }
  const awaited = findAwaited(current, state);
  return awaited === null ? step : { kind: "wait", for: awaited };
}

function nextStep(
  { files, leaf, chain, trusted }: Current,
  desired: { readonly leaf: DesiredCertificates["leaf"]; readonly roots: readonly Certificate[] },
  nowMs: number,
): CertificateStep {
  const { roots } = desired;
  const added = withoutThose(roots, trusted);
  if (added.length > 0) {
    return {
      kind: "write",
      files: { ...files, trusted: writeCertificates([...trusted, ...added]) },
      why: `members must trust ${subjectsOf(added)} before a certificate that it signed is used`,
    };
  }
  const why = findLeafChange(desired.leaf, chain, { roots, nowMs });
  if (why !== null) {
    return changeLeaf(desired.leaf, files.trusted, why);
  }
  const dropped = withoutThose(trusted, roots);
  return dropped.length === 0
    ? { kind: "done", renewAtMs: renewalTimeMs(leaf) }
    : {
        kind: "write",
        files: { ...files, trusted: writeCertificates(roots) },
        why: `no certificate in use needs ${subjectsOf(dropped)}`,
      };
}

/** Returns why the members' current certificate has to be replaced, or null if it stays. */
function findLeafChange(
  leaf: DesiredCertificates["leaf"],
  chain: readonly Certificate[],
  { roots, nowMs }: { readonly roots: readonly Certificate[]; readonly nowMs: number },
): string | null {
  switch (leaf) {
    case "issue":
      return "a new certificate is due";
    case "keep":
      return findChainProblem(chain, roots, nowMs) === null
        ? null
        : "the members' certificate is not signed by the current CA";
    default:
      return fingerprintsOf(readCertificates(leaf.certificate)) === fingerprintsOf(chain)
        ? null
        : "the Secret or issuer in spec.tls has a new certificate";
  }
}

function changeLeaf(
  leaf: DesiredCertificates["leaf"],
  trusted: string,
  why: string,
): CertificateStep {
  switch (leaf) {
    case "issue":
    case "keep":
      return { kind: "issue", trusted, why };
    default:
      return {
        kind: "write",
        files: { certificate: leaf.certificate, key: leaf.key, trusted },
        why,
      };
  }
}

/**
 * Returns why the desired certificate is unusable, or null. This ensures that broken files are
 * never written, even if the caller has not checked them.
 */
function whyNotUsableLeaf({ leaf, roots }: DesiredCertificates, nowMs: number): string | null {
  return leaf === "issue" || leaf === "keep"
    ? null
    : whyNotUsable(
        { certificate: leaf.certificate, key: leaf.key, trusted: roots },
        { names: [], nowMs },
      );
}

function readCurrent({ inForce, nowMs }: CertificateState): Current | null {
  if (inForce === null || whyNotUsable(inForce, { names: [], nowMs }) !== null) {
    return null;
  }
  const chain = readCertificates(inForce.certificate);
  const [leaf] = chain;
  assert(leaf !== undefined, "a certificate without a problem cannot be read");
  return { files: inForce, leaf, chain, trusted: readCertificates(inForce.trusted) };
}

/**
 * Describes the members that have not yet loaded the current certificate files. Returns null if all
 * have.
 */
function findAwaited(current: Current, { reports, nowMs }: CertificateState): string | null {
  const trusted = new Set(current.trusted.map(({ fingerprint }) => fingerprint));
  const behind = reports.filter(
    ({ leaf, trusted: loaded }) =>
      leaf !== null && (leaf !== current.leaf.fingerprint || !isSame(new Set(loaded), trusted)),
  );
  // Each step of a certificate rotation normally waits for unreachable members too, but not when
  // the current certificate is about to expire. One lost member must not let the certificate of all
  // the others expire.
  const isLate = isPast(current.leaf, LAST_RESORT, nowMs);
  const unreached = isLate ? [] : reports.filter(({ leaf }) => leaf === null);
  const awaited = [
    ...behind.map(({ name }) => `${name} to load the latest certificates`),
    ...reports.flatMap(({ name, isRenewing }) =>
      isRenewing === true && !isLate ? `${name} to renew its streams to the other members` : [],
    ),
    ...unreached.map(({ name }) => `${name}, which cannot be reached`),
  ];
  return awaited.length === 0 ? null : awaited.join("; ");
}

function isSame(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size === other.size && [...one].every((value) => other.has(value));
}

function fingerprintsOf(certificates: readonly Certificate[]): string {
  return certificates.map(({ fingerprint }) => fingerprint).join(" ");
}

/**
 * Names the first certificate's subject and only counts the others, because a bundle may have
 * hundreds.
 */
function subjectsOf([first, ...rest]: readonly Certificate[]): string {
  const others = rest.length === 0 ? "" : ` and ${rest.length} more`;
  return `${first?.subject}${others}`;
}
