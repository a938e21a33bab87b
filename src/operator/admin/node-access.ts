import type { raft } from "../../gen/proto.js";

/** Identifies a member's users, roles, tenants and fences. `admin.proto` describes the fields. */
export interface NodeAccess {
  readonly version: string;
  readonly appliedIndex: number;
  readonly isFrozen: boolean;
}

export interface AccessChoices {
  readonly isCurrent: boolean;
  readonly isOwnBackup: boolean;
  readonly usersFromBackup: boolean;
}

/** What the node on a restored volume has received of the old cluster's access. */
export interface NodeCarriedAccess {
  readonly pageBytesMax: number;
  /** It is empty if the node has received nothing yet. */
  readonly version: string;
  readonly appliedIndex: number;
  readonly choices: AccessChoices;
  readonly differences: readonly string[];
}

export interface ReadAccessCall {
  readonly digest: string;
  readonly offset: number;
  readonly bytesMax: number;
}

/** A page holds password hashes, so it must never be logged or stored. */
export type AccessPage = raft.v1.AccessPage;

export interface CarryAccessCall {
  readonly storeId: string;
  readonly page: AccessPage;
  readonly choices: AccessChoices;
}

export function accessFrom({ access }: raft.v1.StatusResponse): { readonly access?: NodeAccess } {
  return access
    ? {
        access: {
          version: access.version ?? "",
          appliedIndex: access.appliedIndex ?? 0,
          isFrozen: access.isFrozen === true,
        },
      }
    : {};
}

export function carriedAccessFrom({ carriedAccess: found }: raft.v1.StatusResponse): {
  readonly carriedAccess?: NodeCarriedAccess;
} {
  return found
    ? {
        carriedAccess: {
          pageBytesMax: found.pageBytesMax ?? 0,
          version: found.version ?? "",
          appliedIndex: found.appliedIndex ?? 0,
          choices: {
            isCurrent: found.choices?.isCurrent === true,
            isOwnBackup: found.choices?.isOwnBackup === true,
            usersFromBackup: found.choices?.usersFromBackup === true,
          },
          differences: found.differences ?? [],
        },
      }
    : {};
}
