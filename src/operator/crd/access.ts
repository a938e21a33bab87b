/**
 * Who may connect to a cluster. A mode that the spec leaves unset stays as the volumes have it, so
 * these defaults apply only once, when a cluster is founded. They are not defaults of the CRD,
 * because the API server would give those to existing clusters too.
 */
import type { ClientMode } from "../../tls/policy.ts";
import type { AuthMode, RaftCluster, RaftClusterSpec } from "./api-types.ts";

interface Founding {
  readonly cluster: Pick<RaftCluster, "spec">;
  readonly securesByDefault: boolean;
}

/** Returns the authentication mode and the clients' TLS mode with which a new cluster begins. */
export function foundingModes({ cluster: { spec }, securesByDefault }: Founding): {
  readonly auth: AuthMode;
  readonly client: ClientMode;
} {
  const auth = spec.auth?.mode ?? (securesByDefault ? "Require" : "Off");
  const requiresTls = securesByDefault && auth === "Require";
  return { auth, client: spec.tls?.client?.mode ?? (requiresTls ? "Require" : "Allow") };
}

/** Whether a new cluster gets a user for applications, because its spec declares no access. */
export function getsAppUser({ cluster, securesByDefault }: Founding): boolean {
  return securesByDefault && cluster.spec.auth === undefined;
}

/** Whether the cluster refuses TLS from its clients. */
export function refusesClientTls({
  spec,
  status,
}: Pick<RaftCluster, "status"> & { readonly spec: Pick<RaftClusterSpec, "tls"> }): boolean {
  return (spec.tls?.client?.mode ?? status?.tls?.policy?.client) === "Off";
}

/** Whether clients log in to the cluster, or its spec prepares for that. */
export function hasUsers({ spec, status }: Pick<RaftCluster, "spec" | "status">): boolean {
  return spec.auth !== undefined || (status?.auth?.mode ?? "Off") !== "Off";
}

export function isInitialized({ status }: Pick<RaftCluster, "status">): boolean {
  const conditions = status?.conditions ?? [];
  return conditions.some((one) => one.type === "Initialized" && one.status === "True");
}
