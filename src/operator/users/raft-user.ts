import { createHash } from "node:crypto";
import type { RaftUserSpec, RaftUserStatus } from "../../gen/raftuser.d.ts";
import { isRecord, textAt, valueAt } from "../../utils/json.ts";
import { HostError } from "../crd/host-error.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";

export type { RaftUserSpec, RaftUserStatus };
/** Which credentials of a user are valid. */
export type CredentialsRecord = NonNullable<RaftUserStatus["credentials"]>;

export interface RaftUser extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly namespace: string };
  readonly spec: RaftUserSpec;
  readonly status?: RaftUserStatus;
}

/** The longest common name that X.509 allows. */
const USER_NAME_LENGTH_MAX = 64;
/** Enough that nobody finds a second name with the same hash. */
const HASH_DIGITS = 24;

/**
 * The API server has validated the resource and filled in defaults.
 *
 * @throws HostError INVALID if it did so with a CRD that this operator does not know.
 */
export function toRaftUser(object: KubeObject): RaftUser {
  if (!isRaftUser(object)) {
    throw new HostError(
      `RaftUser ${object.metadata.namespace ?? ""}/${object.metadata.name} is incomplete: apply the CRD that came with this operator`,
      { code: "INVALID", what: "spec" },
    );
  }
  return object;
}

function isRaftUser(object: KubeObject): object is RaftUser {
  const status = valueAt(object, "status");
  return (
    object.metadata.namespace !== undefined &&
    textAt(object, "spec", "clusterName") !== null &&
    textAt(object, "spec", "access") !== null &&
    textAt(object, "spec", "authentication", "type") !== null &&
    textAt(object, "spec", "retentionPolicy", "whenDeleted") !== null &&
    (status === undefined || isRecord(status))
  );
}

export function clusterKeyOf({ metadata, spec }: RaftUser): ClusterKey {
  return { namespace: spec.clusterNamespace ?? metadata.namespace, name: spec.clusterName };
}

/** Whether it is in another namespace than its cluster. */
export function isGuest(user: RaftUser): boolean {
  return clusterKeyOf(user).namespace !== user.metadata.namespace;
}

/** `NAMESPACE/NAME`. If that is too long, its end is a hash, after a sign that no name has. */
export function userNameOf({ metadata }: { readonly metadata: ClusterKey }): string {
  const name = keyText(metadata);
  if (name.length <= USER_NAME_LENGTH_MAX) {
    return name;
  }
  const hash = createHash("sha256").update(name).digest("hex").slice(0, HASH_DIGITS);
  return `${name.slice(0, USER_NAME_LENGTH_MAX - HASH_DIGITS - 1)}_${hash}`;
}

/** Null unless it is a tenant. */
export function keyPrefixOf({ metadata, spec }: RaftUser): string | null {
  return spec.access === "Tenant" ? `tenants/${keyText(metadata)}/` : null;
}

export function secretNameOf({ metadata, spec }: RaftUser): string {
  return spec.secret?.name ?? metadata.name;
}
