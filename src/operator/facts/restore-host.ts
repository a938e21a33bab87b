import type { AuthMode, RaftCluster, RestoreReport, RestoreStatus } from "../crd/api-types.ts";
import type { RestoreRequest } from "../crd/restore.ts";

/** How far the host is with writing the backup to the new volume of a restore in place. */
export type Filling =
  /** Nothing fills the volume: that has not begun, or its result has been cleared. */
  | { readonly kind: "absent" }
  | { readonly kind: "running"; readonly hasStarted: boolean; readonly problem: string | null }
  /** `report` is null if it was lost, for example with the pod of the Job. */
  | { readonly kind: "complete"; readonly report: RestoreReport | null }
  | { readonly kind: "failed"; readonly message: string };

/** A RaftUser of the cluster. */
export interface DeclaredUser {
  /** The user's name in the cluster. */
  readonly name: string;
  /** The prefix of a tenant's keys, or null for any other user. */
  readonly keyPrefix: string | null;
  /** Whether the cluster that the status names has received the user, or has refused it. */
  readonly isHandled: boolean;
  readonly isRefused?: boolean;
}

export type UserOutcome = Pick<DeclaredUser, "isHandled" | "isRefused">;

/** What only a restore in place needs to know. */
export interface RestoreObservation {
  readonly filling: Filling;
  /** The uid of the volume that was created for this restore, or null if there is none. */
  readonly volumeUid: string | null;
  /** The cluster's RaftUsers, or null if they are not known at the moment. */
  readonly users: readonly DeclaredUser[] | null;
}

/**
 * Who may use the cluster now. This is the value of `raftctl snapshot restore --in-place`, which
 * sets the mode, and compares the users and tenants with those of the backup.
 */
export interface PresentAccess {
  readonly mode?: AuthMode;
  readonly users?: readonly string[];
  readonly tenants?: readonly string[];
  /** It stands in for `tenants` where that list is too long. */
  readonly hasTenants?: boolean;
}

export function presentAccess(
  mode: AuthMode | undefined,
  users: readonly Pick<DeclaredUser, "name" | "keyPrefix">[] | null,
): PresentAccess {
  return {
    ...(mode === undefined ? {} : { mode }),
    ...(users !== null && {
      users: users.map(({ name }) => name),
      tenants: users.flatMap(({ keyPrefix }) => keyPrefix ?? []),
    }),
  };
}

/**
 * Returns the highest number that a member may have given to clients: its revision, or its last log
 * index if it runs a custom state machine, which has no revision.
 */
export function highestNumberOf(node: { revision?: number; lastIndex?: number }): number {
  const { revision = 0, lastIndex = 0 } = node;
  return revision > 0 ? revision : lastIndex;
}

export interface FillOrder {
  readonly restore: RestoreStatus;
  readonly request: RestoreRequest;
  readonly image: string;
  readonly access: PresentAccess;
  /** The highest revision that the old cluster is known to have. */
  readonly above: number;
}

/** Provides the new volume of a restore in place. Every method may be repeated. */
export interface RestoreHost {
  observe(
    cluster: RaftCluster,
    restore: RestoreStatus,
    signal: AbortSignal,
  ): Promise<RestoreObservation>;
  /**
   * Creates the volume and begins to write the backup to it. An existing volume is never touched.
   * @throws HostError INVALID or FORBIDDEN if that cannot succeed.
   */
  fill(cluster: RaftCluster, order: FillOrder, signal: AbortSignal): Promise<void>;
  /** Removes what `fill` has created, except for the volume. */
  clear(cluster: RaftCluster, restore: RestoreStatus, signal: AbortSignal): Promise<void>;
  /**
   * Sets all other volumes aside, and gives the restored one the ordinal 0, so that the members
   * keep their addresses. It is only called on a host that can rename volumes, while no pod runs.
   */
  moveToFront(cluster: RaftCluster, restore: RestoreStatus, signal: AbortSignal): Promise<void>;
}
