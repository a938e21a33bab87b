import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import type { AdminTarget } from "../admin/admin-client.ts";
import type { ManagedUser, TenantFence, UserRestriction } from "../admin/user-admin.ts";
import type { UserVerdict } from "./judge-user.ts";
import type { CredentialsRecord, RaftUserStatus, RecordedFence } from "./raft-user.ts";
import type { UserSecret } from "./user-host.ts";
import type { SecretSource } from "./user-secret.ts";
import type { RevokedName } from "../../tls/revoked-names.ts";

export type UserStep =
  | { readonly kind: "addFinalizer" }
  /**
   * Writes decisions that cannot be derived again later, such as when the credentials became valid,
   * to the RaftUser's status before any step relies on them.
   */
  | { readonly kind: "record"; readonly fields: RaftUserStatus }
  /**
   * Records that the password of a deleted Secret is revoked. The status then names no Secret until
   * the next one is written, so that one deletion leads to one revocation.
   */
  | { readonly kind: "revokeLost"; readonly credentials: CredentialsRecord }
  | { readonly kind: "putUser"; readonly target: AdminTarget; readonly user: ManagedUser }
  /** Sets `status.fence`, or removes it. */
  | { readonly kind: "recordFence"; readonly fence: RecordedFence | null }
  /** Raises a fence that the cluster has lost. The reconcile goes on even if that is refused. */
  | {
      readonly kind: "raiseFence";
      readonly target: AdminTarget;
      readonly keyPrefix: string;
      readonly mirror: TenantFence | null;
    }
  /** Revokes certificates at the members of a custom state machine. */
  | {
      readonly kind: "revokeName";
      readonly targets: readonly AdminTarget[];
      readonly revoked: RevokedName;
      /** True if the RaftUser is being deleted, so that its finalizer is removed afterwards. */
      readonly releases?: boolean;
    }
  | {
      readonly kind: "restrict";
      readonly target: AdminTarget;
      readonly restriction: UserRestriction;
      /** Why the whole user cannot be sent instead. */
      readonly obstacle: UserVerdict;
    }
  /** Has the owner's rules applied to this tenant now. The reconcile goes on even if that fails. */
  | { readonly kind: "applyRules" }
  | { readonly kind: "writeSecret"; readonly secret: UserSecret }
  | { readonly kind: "issue"; readonly source: SecretSource; readonly ca: CertificateFiles }
  /**
   * Deletes the user from its cluster, then the keys under `keyPrefix` if that is set, and then
   * removes the RaftUser's finalizer.
   */
  | { readonly kind: "remove"; readonly target: AdminTarget; readonly keyPrefix: string | null }
  /** Removes only the finalizer. `problem` says why the user may still exist in its cluster. */
  | { readonly kind: "release"; readonly problem: string | null }
  /**
   * Writes the `Ready` condition to the RaftUser's status, which is the last step of a reconcile.
   */
  | {
      readonly kind: "report";
      readonly verdict: UserVerdict;
      /** The part of the verdict's message that deserves a Warning event, although all works. */
      readonly warning?: string;
      readonly fields?: RaftUserStatus;
    }
  | { readonly kind: "nothing" };

export function report(verdict: UserVerdict): UserStep {
  return { kind: "report", verdict };
}
