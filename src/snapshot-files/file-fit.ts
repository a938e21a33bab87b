import { escapeControls } from "../utils/printable.ts";

export interface SavedKeyspace {
  /** The user name or prefix of a tenant that was saved or exported. Other files have none. */
  readonly tenant?: string | undefined;
  readonly tenantIdentity?: string | undefined;
  /** True if the file is known to hold a whole cluster with tenants. */
  readonly hasTenants?: boolean;
}

/** The keys that a restore writes to. */
export type TargetKeyspace =
  | { readonly kind: "cluster"; readonly hasTenants: boolean }
  /** `names` has the tenant's user name, its key prefix, or both. */
  | { readonly kind: "tenant"; readonly names: readonly string[] };

export type Fit =
  | { readonly kind: "fits" }
  /** Only `tenant restore` accepts such a file: it takes one tenant's keys if they are named. */
  | { readonly kind: "otherTenant"; readonly tenant: string; readonly why: string }
  | { readonly kind: "manyTenants"; readonly why: string }
  | { readonly kind: "outsideTenant"; readonly why: string };

/**
 * Decides for all restore commands whether a file's keys mean the same in the target. A tenant's
 * file has no prefixes, so beside tenants its keys would overwrite those of other applications.
 */
export function fitOf(file: SavedKeyspace, target: TargetKeyspace): Fit {
  if (file.tenant === undefined) {
    const why =
      "this file has a whole cluster with tenants, and you are logged in as one tenant: use tenant restore, or restore the keys with the tenant's prefix as root";
    return target.kind === "tenant" && file.hasTenants === true
      ? { kind: "manyTenants", why }
      : { kind: "fits" };
  }
  const tenant = escapeControls(file.tenant);
  const only = `this file has only the keys of the tenant ${tenant}`;
  if (target.kind === "cluster") {
    const why = `${only}, and would replace keys outside that tenant: use tenant restore, or kv restore with the tenant's own login`;
    return target.hasTenants ? { kind: "outsideTenant", why } : { kind: "fits" };
  }
  const why = `${only}, and you are logged in as another tenant: to copy it, use tenant restore`;
  return isNamedBy(file.tenant, target.names)
    ? { kind: "fits" }
    : { kind: "otherTenant", tenant, why };
}

/** A file and a command may each name a tenant by its user name or by its key prefix. */
export function isNamedBy(tenant: string, names: readonly string[]): boolean {
  return names.some(
    (name) => name === tenant || name === `tenants/${tenant}/` || tenant === `tenants/${name}/`,
  );
}
