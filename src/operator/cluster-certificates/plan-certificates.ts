import { assert } from "../../utils/assert.ts";
import { findChainProblem } from "../../tls/chain.ts";
import { whyNotUsable, readField, type CertificateFiles } from "./inspect.ts";
import type { KeyPair } from "./issue.ts";
import { LAST_RESORT } from "./lifetimes.ts";
import { readCertificates, writeCertificates, type Certificate } from "../../tls/pem.ts";
import { isPast, renewalTimeMs } from "./validity.ts";

export interface DesiredCertificates {
  /** The CAs that members should trust in the end, in PEM. */
  readonly roots: string;
  /**
   * A leaf from elsewhere, or, if the operator has the key of `roots`: `issue` for a new leaf, and
   * `keep` if the one in force is good for as long as `roots` sign it.
   */
  readonly leaf: KeyPair | "issue" | "keep";
}

/** The certificates that a running pod has loaded, by their fingerprints. */
export interface MemberReport {
  readonly name: string;
  /** Null if the member cannot be reached. */
  readonly leaf: string | null;
  readonly trusted: readonly string[];
  /** The CAs of clients. */
  readonly clientAuthorities: readonly string[];
}

export interface CertificateState {
  /** What the members' Secret holds; null if it does not exist. */
  readonly inForce: CertificateFiles | null;
  readonly desired: DesiredCertificates;
  /** Of every pod that runs, whether it is a member already or not. */
  readonly reports: readonly MemberReport[];
  readonly nowMs: number;
}

export type CertificateStep =
  | { readonly kind: "write"; readonly files: CertificateFiles; readonly why: string }
  /** Issue a leaf from the desired root, and write it together with `trusted`. */
  | { readonly kind: "issue"; readonly trusted: string; readonly why: string }
  /** `for` continues the sentence "waiting for ...". */
  | { readonly kind: "wait"; readonly for: string }
  | { readonly kind: "done"; readonly renewAtMs: number };

/** Files in force that work. */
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
  const added = without(roots, trusted);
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
  const dropped = without(trusted, roots);
  return dropped.length === 0
    ? { kind: "done", renewAtMs: renewalTimeMs(leaf) }
    : {
        kind: "write",
        files: { ...files, trusted: writeCertificates(roots) },
        why: `no certificate in use needs ${subjectsOf(dropped)}`,
      };
}

/** Why the leaf in force is to be replaced; null if it stays. */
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

/** Files that do not work are never written, even if the caller has not checked them. */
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

/** The members that have not loaded the files in force, as text; null if all have. */
function findAwaited(current: Current, { reports, nowMs }: CertificateState): string | null {
  const trusted = new Set(current.trusted.map(({ fingerprint }) => fingerprint));
  const behind = reports.filter(
    ({ leaf, trusted: loaded }) =>
      leaf !== null && (leaf !== current.leaf.fingerprint || !isSame(new Set(loaded), trusted)),
  );
  // One lost member must not let the certificate of all others expire.
  const unreached = isPast(current.leaf, LAST_RESORT, nowMs)
    ? []
    : reports.filter(({ leaf }) => leaf === null);
  const awaited = [
    ...behind.map(({ name }) => `${name} to load the latest certificates`),
    ...unreached.map(({ name }) => `${name}, which cannot be reached`),
  ];
  return awaited.length === 0 ? null : awaited.join("; ");
}

function isSame(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size === other.size && [...one].every((value) => other.has(value));
}

function without(
  certificates: readonly Certificate[],
  others: readonly Certificate[],
): readonly Certificate[] {
  const known = new Set(others.map(({ fingerprint }) => fingerprint));
  return certificates.filter(({ fingerprint }) => !known.has(fingerprint));
}

function fingerprintsOf(certificates: readonly Certificate[]): string {
  return certificates.map(({ fingerprint }) => fingerprint).join(" ");
}

/** A bundle may have hundreds. */
function subjectsOf([first, ...rest]: readonly Certificate[]): string {
  const others = rest.length === 0 ? "" : ` and ${rest.length} more`;
  return `${first?.subject}${others}`;
}
