/**
 * Why a restore of keys cannot go on.
 *
 * - `refused`: something must be changed first, such as a limit or the state of a mirror.
 * - `busy`: another program is working on the tenant, so a later attempt may succeed.
 * - `inapplicable`: the cluster or the tenant has nothing that the request could apply to.
 */
export type RestoreFailure = "refused" | "busy" | "inapplicable";

export class KeyRestoreError extends Error {
  override readonly name = "KeyRestoreError";
  readonly kind: RestoreFailure;

  constructor(message: string, kind: RestoreFailure) {
    super(message);
    this.kind = kind;
  }
}
