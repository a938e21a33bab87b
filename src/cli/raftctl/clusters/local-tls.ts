import type { ChannelSecurity } from "../../../grpc/unary-client.ts";
import {
  certificateFolder,
  readNodeCredentials,
} from "../../../operator/local-host/local-certificates.ts";
import { hasCustomMachine } from "../../../operator/crd/custom-machine.ts";
import type { LocalState } from "../../../operator/local-host/local-store.ts";
import { secureContextOf } from "../../../tls/secure-socket.ts";

/** The TLS settings for connecting to the members of a local cluster. */
export interface LocalTls {
  /** The settings for the client ports. Null means plaintext. */
  readonly client: ChannelSecurity | null;
  /** The settings for the admin ports. Null means plaintext. */
  readonly admin: ChannelSecurity | null;
  /** The folder with ca.crt, tls.crt and tls.key. */
  readonly folder: string;
  /** Whether clients must have a certificate. */
  readonly needsCertificate: boolean;
}

/** Returns true for a custom state machine that refuses anonymous clients. */
export function needsCredentials(resource: LocalState["resource"]): boolean {
  return resource?.status?.auth?.mode === "Require" && hasCustomMachine(resource);
}

/**
 * Reads the TLS settings for connecting to a cluster on this machine. They are based on the TLS
 * policy in the RaftCluster's status, which the nodes last received, because a change of the spec
 * may not have reached the nodes yet. Returns null while connections use plaintext, and until every
 * node has a certificate.
 */
export async function readLocalTls(
  folder: string,
  { resource, pods }: Pick<LocalState, "resource" | "pods">,
): Promise<LocalTls | null> {
  const policy = resource?.status?.tls?.policy;
  const haveAll = pods.every(({ template }) => template.hasCertificates === true);
  const credentials = policy === undefined || !haveAll ? null : await readNodeCredentials(folder);
  if (policy === undefined || credentials === null) {
    return null;
  }
  const security = { secureContext: secureContextOf(credentials) };
  return {
    client: policy.client === "Off" ? null : security,
    admin: policy.peers === "Off" ? null : security,
    folder: certificateFolder(folder),
    needsCertificate: policy.clientCertificates === "Require" || needsCredentials(resource),
  };
}
