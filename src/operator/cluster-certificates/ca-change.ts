import { type Certificate, readCertificates } from "../../tls/pem.ts";
import type { Credential, RaftCluster } from "../crd/api-types.ts";
import { activeRotation } from "../crd/rotation.ts";
import type { StoredCertificates } from "./certificate-store.ts";
import { whyNotUsable } from "./inspect.ts";
import { LAST_RESORT, ROTATION_CONTINUES } from "./lifetimes.ts";
import { isPast, thresholdMs } from "../../tls/expiry.ts";

/** A CA was lost or replaced without a rotation. Its certificates work until one has revoked it. */
export interface CaChange {
  readonly credentials: readonly Credential[];
  readonly cause: string;
  /** When the members must change their certificate, because its CA cannot renew it. */
  readonly continuesAtMs: number | null;
}

/**
 * Returns the members' certificate if a change of its CA must wait for the clients, or else null.
 * If no rotation has ended the wait, it still ends before the certificate expires.
 */
export function heldChain(
  cluster: RaftCluster,
  facts: {
    readonly stored: StoredCertificates | null;
    readonly nowMs: number;
  },
): readonly [Certificate, ...Certificate[]] | null {
  const { stored, nowMs } = facts;
  const { secretName, client } = cluster.spec.tls ?? {};
  const rotation = activeRotation(cluster);
  const isRevoking = rotation?.phase === "Revoking" && rotation.credentials.includes("members-ca");
  const mayWait = secretName === undefined && client?.mode !== "Off" && !isRevoking;
  if (!mayWait || stored === null || whyNotUsable(stored, { names: [], nowMs }) !== null) {
    return null;
  }
  const [leaf, ...rest] = readCertificates(stored.certificate);
  return leaf === undefined || isPast(leaf, LAST_RESORT, nowMs) ? null : [leaf, ...rest];
}

export function heldUntilMs(leaf: Certificate): number {
  return leaf.notAfterMs - thresholdMs(leaf, ROTATION_CONTINUES);
}
