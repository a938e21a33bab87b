import { createHash } from "node:crypto";
import type { RaftUserSpec, RaftUserStatus } from "../../gen/raftuser.d.ts";
import { isRecord, textAt, valueAt } from "../../utils/json.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { tenantPrefix } from "../crd/tenant-rules.ts";
import { type KubeObject, toResource } from "../kube-runtime/kube-object.ts";

export type { RaftUserSpec, RaftUserStatus };
/**
 * Says which credentials of a RaftUser are valid. It has their generation (a counter that is
 * changed to revoke them), and the time `validFrom`. Client certificates whose validity starts
 * before that time are refused.
 */
export type CredentialsRecord = NonNullable<RaftUserStatus["credentials"]>;

export type RecordedFence = NonNullable<RaftUserStatus["fence"]>;

export interface RaftUser extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly namespace: string };
  readonly spec: RaftUserSpec;
  readonly status?: RaftUserStatus;
}

/** The longest common name that X.509 allows. */
const USER_NAME_LENGTH_MAX = 64;
/**
 * How many hex digits of a hash end a shortened user name. They are enough that nobody can find a
 * second name with the same hash.
 */
const HASH_DIGITS = 24;

export function toRaftUser(object: KubeObject): RaftUser {
  return toResource(object, "RaftUser", isRaftUser);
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

/** Whether the RaftUser is in another namespace than its cluster. */
export function isGuest(user: RaftUser): boolean {
  return clusterKeyOf(user).namespace !== user.metadata.namespace;
}

/**
 * Returns the user's name in the cluster, `NAMESPACE/NAME`. A name that is too long is cut and ends
 * with a hash, after an underscore, which no Kubernetes name contains.
 */
export function userNameOf({ metadata }: { readonly metadata: ClusterKey }): string {
  const name = keyText(metadata);
  if (name.length <= USER_NAME_LENGTH_MAX) {
    return name;
  }
  const hash = createHash("sha256").update(name).digest("hex").slice(0, HASH_DIGITS);
  return `${name.slice(0, USER_NAME_LENGTH_MAX - HASH_DIGITS - 1)}_${hash}`;
}

/**
 * Returns the key prefix to which a user with `spec.access: Tenant` is confined, or null for any
 * other user.
 */
export function keyPrefixOf({
  metadata,
  spec,
}: {
  readonly metadata: ClusterKey;
  readonly spec: RaftUserSpec;
}): string | null {
  return spec.access === "Tenant" ? tenantPrefix(metadata) : null;
}

/** Returns the RaftUser that has or had this key prefix, or null if none can have it. */
export function tenantAt(keyPrefix: string): ClusterKey | null {
  const [, namespace, name] = /^tenants\/([^/]+)\/([^/]+)\/$/.exec(keyPrefix) ?? [];
  return namespace === undefined || name === undefined ? null : { namespace, name };
}

/** Returns the prefix that the keys of all tenants of a namespace begin with. */
export function namespacePrefixOf({ namespace }: Pick<ClusterKey, "namespace">): string {
  return `tenants/${namespace}/`;
}

export function secretNameOf({ metadata, spec }: RaftUser): string {
  return spec.secret?.name ?? metadata.name;
}
