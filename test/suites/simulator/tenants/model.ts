/**
 * Says who may use a tenant, according to the manual. The model imports nothing from the product.
 * It is told what people have asked for, and when an interruptible step has taken effect.
 */

/** The documented cases in which the model demands less. Each one must occur in the tests. */
export const EXCEPTIONS = {
  retainedKeys: "A new RaftUser gets the retained keys of a deleted one with the same name.",
  revivedKeys: "A restore in place brings back a deleted tenant's keys as retained data.",
  previousPassword: "A password that was replaced without a revocation works for another day.",
  undeclaredUser: "A user whose RaftUser has vanished without its finalizer can still log in.",
  reopenedByOwner: "The owner may reopen half a copy, another team's keys or a fenced tenant.",
  lostAccess: "If no old member responds, a restore in place takes the fences from the backup.",
  outdatedPassword: "A promoted standby withholds a chosen password that the primary did not have.",
  unguardedSource: "After a failover, the source is open until the mirror has fenced it.",
} as const;

/** Why a tenant is closed, apart from its suspension, in the order in which `reopen` ends them. */
export const REASONS = ["foreign", "fenced", "copy"] as const;
export type Reason = (typeof REASONS)[number];

/** One life of a tenant, which lasts until its keys are deleted with it. */
export interface Identity {
  /** Every complete state of the keys that the tenant has rightfully had. */
  readonly contents: Set<string>;
}

export interface Tenant {
  readonly identity: Identity;
  content: string;
  readonly reasons: Set<Reason>;
  /** True if the unfinished copy is that of a mirror or a discard, and not that of a restore. */
  isMirrored: boolean;
  /** The last mirror that has copied into the tenant, unless its copy was given up. */
  filledBy: { readonly mirror: string; readonly atMs: number } | null;
  /** The target of the mirror that has last fenced the tenant. */
  movedTo?: TenantModel;
}

export const EMPTY = "nothing";
/** This joins the values of a tenant whose keys are from different states. */
export const MIXED = " and ";
export const ASKED_WATCHES = 1000;

/** What must hold for one tenant's name in one cluster. */
export class TenantModel {
  tenant: Tenant | null = null;
  isSuspended = false;
  /** True once the operator has had the time to suspend this tenant. */
  isSuspensionDue = false;
  cap: number | null = null;
  /** True if the team or the owner has asked for the deletion of the keys. */
  mayLoseKeys = false;
  readonly passwords: Set<string> = new Set();
  readonly revoked: Set<string> = new Set();
  /** The passwords of a user whose RaftUser has vanished. */
  readonly undeclared: Set<string> = new Set();
  readonly #excuse: (exception: keyof typeof EXCEPTIONS) => void;

  constructor(excuse: (exception: keyof typeof EXCEPTIONS) => void) {
    this.#excuse = excuse;
  }

  /** The reasons for which the tenant must refuse its clients at this moment. */
  get closedFor(): readonly string[] {
    return [...(this.tenant?.reasons ?? []), ...(this.isSuspensionDue ? ["suspended"] : [])];
  }

  created(): void {
    const identity = { contents: new Set([EMPTY]) };
    const unmoved = { isMirrored: false, filledBy: null };
    this.tenant = { identity, content: EMPTY, reasons: new Set(), ...unmoved };
  }

  deleted(): void {
    this.tenant = null;
    this.isSuspensionDue = false;
  }

  suspend(isSuspended: boolean): void {
    this.isSuspended = isSuspended;
    this.isSuspensionDue &&= isSuspended;
  }

  revoke(): void {
    moveAll(this.passwords, this.revoked);
  }

  lostResource(): void {
    this.#excuse("undeclaredUser");
    moveAll(this.passwords, this.undeclared);
    // A revocation that the operator has not seen vanishes with the RaftUser.
    moveAll(this.revoked, this.undeclared);
  }

  /** The present RaftUser has got this password in its Secret. */
  issued(password: string): void {
    this.passwords.add(password);
    moveAll(this.undeclared, this.revoked);
  }

  written(content: string): void {
    this.tenant!.content = content;
    this.tenant!.identity.contents.add(content);
  }

  set(reason: Reason, holds: boolean): void {
    this.tenant!.reasons[holds ? "add" : "delete"](reason);
  }

  /** A mirror or a discard replaces the old copy, which then needs no fence. */
  claimed(filledBy: Tenant["filledBy"]): void {
    this.set("copy", true);
    this.set("fenced", false);
    Object.assign(this.tenant!, { isMirrored: true, filledBy });
  }

  copyEnded(content: string): void {
    this.set("copy", false);
    this.written(content);
    this.tenant!.isMirrored = false;
  }

  /** One run of `reopen` ends one reason, and the owner accepts the keys as they are. */
  reopened(content: string): void {
    const tenant = this.tenant!;
    const reason = REASONS.find((one) => tenant.reasons.has(one))!;
    this.#excuse("reopenedByOwner");
    this.set(reason, false);
    if (reason === "copy") {
      tenant.filledBy = tenant.isMirrored ? null : tenant.filledBy;
      this.copyEnded(content);
    } else if (reason === "foreign") {
      this.written(tenant.content);
    }
  }

  backUp(): Tenant | null {
    return this.tenant && copyOf(this.tenant);
  }

  /** A restore in place brings back data, and not access. */
  restored(saved: Tenant | null): void {
    const { tenant } = this;
    if (tenant === null) {
      this.tenant = saved && copyOf(saved);
      if (saved !== null) {
        this.#excuse("revivedKeys");
      }
      return;
    }
    tenant.content = saved?.content ?? EMPTY;
    const { identity = tenant.identity, reasons = new Set() } = saved ?? {};
    this.set("copy", reasons.has("copy") || tenant.isMirrored);
    this.set("foreign", reasons.has("foreign") || identity !== tenant.identity);
  }

  restoredWithoutAccess(saved: Tenant | null): void {
    this.#excuse("lostAccess");
    this.tenant = saved && copyOf(saved);
    this.isSuspensionDue = false;
  }
}

function copyOf(tenant: Tenant): Tenant {
  return { ...tenant, reasons: new Set(tenant.reasons) };
}

function moveAll(from: Set<string>, to: Set<string>): void {
  for (const password of from) {
    to.add(password);
  }
  from.clear();
}
