import type { TenantOwner } from "../../model/tenant-owner.ts";
import type { ClusterEvent } from "../crd/api-types.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { Look } from "../facts/look.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import type { RaftUser, RaftUserStatus } from "./raft-user.ts";

/** A user's credentials. A local cluster keeps them in a folder, which is also called a Secret. */
export interface UserSecret {
  /** Says which generation of credentials the Secret holds. `recordIn` parses it. */
  readonly recordText: string;
  readonly texts: Readonly<Record<string, string>>;
}

export interface FoundSecret extends UserSecret {
  /** A Secret is `leftOver` if it belongs to a deleted RaftUser of the same name. */
  readonly owner: "own" | "leftOver" | "foreign";
  /** Returns true if writing `wanted` would change nothing. */
  readonly holds: (wanted: UserSecret) => boolean;
  /** The Secret as the API server sent it. A folder has no such object. */
  readonly object?: KubeObject;
}

/** What the host knows about a RaftUser. */
export interface UserObservation {
  readonly user: RaftUser;
  /** The Secret that the credentials are written to, whoever owns it, or null if it is missing. */
  readonly secret: FoundSecret | null;
  /** The password in the Secret of `passwordSecretName`, or null if there is no such Secret. */
  readonly chosenPassword: string | null;
  /**
   * The labels by which the cluster admits the user's namespace, or a text that says why they
   * cannot be read. Null if the user needs no admission.
   */
  readonly namespaceLabels: Readonly<Record<string, string>> | string | null;
  /** The uids that identify a tenant's namespace. It is absent if the host has or shows none. */
  readonly owner?: TenantOwner;
  /** Completes the sentence "the credentials are in". */
  readonly secretPlace: string;
  /** The command that a client is told to use if it tries to change this user. */
  readonly changeCommand: string;
  /** How people run raftctl on this host. The default is `raftctl`. */
  readonly invocation?: string;
}

export interface ClusterForUsers {
  readonly seen: Look;
  /** The host and port to which the cluster's clients connect. */
  readonly clientAddress: string;
}

/**
 * What the reconciler of users needs from Kubernetes or from the local machine. Methods throw
 * HostError. The codes FORBIDDEN and INVALID are reported in the user's status, and all other
 * errors are retried.
 */
export interface UserHost {
  /** Returns the RaftCluster's resourceVersion, or null if it is missing or being deleted. */
  clusterVersion(key: ClusterKey, signal: AbortSignal): Promise<string | null>;
  /** Observes a cluster without changing it, because its own reconcile may run at the same time. */
  lookAtCluster(key: ClusterKey, signal: AbortSignal): Promise<ClusterForUsers | null>;
  /** Returns null if there is no such RaftUser to reconcile. */
  readUser(key: ClusterKey, signal: AbortSignal): Promise<RaftUser | null>;
  observe(user: RaftUser, signal: AbortSignal): Promise<UserObservation>;
  /** Replaces the observed Secret in one step, so that a crash leaves the old or the new one. */
  writeSecret(seen: UserObservation, wanted: UserSecret, signal: AbortSignal): Promise<void>;
  writeStatus(user: RaftUser, status: RaftUserStatus, signal: AbortSignal): Promise<void>;
  /** Notes for copies of the resource that it has a Secret. A local cluster has no copies. */
  keepRecord?(user: RaftUser, signal: AbortSignal): Promise<void>;
  /** Adds or removes the finalizer. Without it, a deleted RaftUser and its Secret disappear. */
  setFinalizer(user: RaftUser, isHeld: boolean, signal: AbortSignal): Promise<void>;
  recordEvent(user: RaftUser, event: ClusterEvent): void;
}
