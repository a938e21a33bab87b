import type { RaftCluster } from "../crd/api-types.ts";
import type { ClusterKey } from "../crd/names.ts";
import { ruleFor } from "../crd/tenant-rules.ts";
import { capLimits, type SpecLimits, toUserLimits } from "../crd/user-limits.ts";
import type { ManagedUser, StoredUser } from "../admin/user-admin.ts";
import { closureVersion } from "../crd/closed-cluster.ts";
import {
  type CredentialsRecord,
  keyPrefixOf,
  type RaftUser,
  type RaftUserSpec,
  userNameOf,
} from "./raft-user.ts";

/** A single zero byte, which means "unbounded" as the first key or the end of an etcd key range. */
const UNBOUNDED = Uint8Array.of(0);

/**
 * Returns the quotas and rate limits that apply to a user: its own, or else the cluster's defaults.
 * For a tenant (a user confined to its own key prefix) from another namespace, they are capped by
 * `spec.auth.maxLimits`, and for any tenant by its entry in `spec.auth.tenants`.
 */
export function limitsInForce(user: RaftUser, cluster: RaftCluster): SpecLimits {
  const { auth } = cluster.spec;
  const { access, limits } = user.spec;
  const asked = { ...auth?.defaultLimits, ...limits };
  if (access === "Tenant") {
    return capLimits(asked, ruleFor(user.metadata, cluster).maxLimits);
  }
  const { storage: _ofTenants, ...others } = asked;
  return access === "Root" ? {} : others;
}

/** Converts a RaftUser to the user definition that is sent to its cluster. */
export function managedUserOf(
  user: RaftUser,
  facts: {
    readonly cluster: RaftCluster;
    readonly record: CredentialsRecord;
    readonly password: string | null;
    readonly command: string;
  },
): ManagedUser {
  const { spec } = user;
  return {
    name: userNameOf(user),
    access: spec.access,
    keyPrefix: keyPrefixOf(user) ?? "",
    ranges: rangesOf(user),
    limits: toUserLimits(limitsInForce(user, facts.cluster)),
    password: facts.password,
    validFromMs: Date.parse(facts.record.validFrom),
    command: facts.command,
  };
}

export function rangesOf({ spec }: RaftUser): ManagedUser["ranges"] {
  return (spec.ranges ?? []).map(rangeOf);
}

function rangeOf({
  prefix,
  key = "",
  end = "",
  permission,
}: NonNullable<RaftUserSpec["ranges"]>[number]): ManagedUser["ranges"][number] {
  const rights = { read: permission !== "Write", write: permission !== "Read" };
  if (prefix === undefined) {
    return { key: Buffer.from(key), rangeEnd: Buffer.from(end), ...rights };
  }
  if (prefix === "") {
    return { key: UNBOUNDED, rangeEnd: UNBOUNDED, ...rights };
  }
  // A prefix's range ends at the prefix with its last byte incremented. That cannot overflow,
  // because UTF-8 never contains 0xff.
  const rangeEnd = Buffer.from(prefix).map((byte, at, all) =>
    at === all.length - 1 ? byte + 1 : byte,
  );
  return { key: Buffer.from(prefix), rangeEnd, ...rights };
}

/** Returns the command that changes a user on Kubernetes, which `declaringResource` parses. */
export function editCommand({ namespace, name }: ClusterKey): string {
  return `kubectl edit raftuser ${name} --namespace ${namespace}`;
}

/**
 * Returns the namespace and name of the RaftUser from which a user in the cluster was created, or
 * null if it was not created from a RaftUser.
 */
export function declaringResource({ command }: Pick<ManagedUser, "command">): ClusterKey | null {
  const [, name, namespace] = /^kubectl edit raftuser (\S+) --namespace (\S+)$/.exec(command) ?? [];
  return name === undefined || namespace === undefined ? null : { namespace, name };
}

/**
 * Returns a text that changes whenever the cluster's users may have been replaced, so that they
 * have to be sent again. That happens in a restore or a recovery, and while a mirror copies them.
 */
export function usersEpoch(cluster: RaftCluster, stored: StoredUser | null): string {
  return `${cluster.status?.clusterID} ${stored?.usersCopy?.id ?? closureVersion(cluster)}`;
}
