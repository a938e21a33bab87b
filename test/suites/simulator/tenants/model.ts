/**
 * Says who may use a tenant, according to the manual. The model imports nothing from the product.
 * It is told what people have asked for, and when an interruptible step has taken effect.
 */
import { Clients } from "./clients.ts";

/** The documented cases in which the model demands less. Each one must occur in the tests. */
export const EXCEPTIONS = {
  retainedKeys: "A new RaftUser gets the retained keys of a deleted one with the same name.",
  revivedKeys: "A restore brings back a deleted tenant's keys as retained data.",
  previousPassword: "A password that was replaced without a revocation works for another day.",
  undeclaredUser: "A user whose RaftUser has vanished can log in until a start from old data.",
  reopenedByOwner: "The owner may reopen half a copy, another team's keys or a fenced tenant.",
  lostAccess: "Without an old member, the fences that no RaftUser records come from the backup.",
  outdatedPassword:
    "A promoted standby keeps the present password while it doubts a chosen one, if it can tell.",
  unguardedSource: "After a failover, the source is open until the mirror has fenced it.",
  movedEndedLease: "A lease that has ended but not expired can be renewed after a planned move.",
  restoredTarget: "A planned move ends the leases that its target already had at an earlier loss.",
} as const;

/** Why a tenant is closed, apart from its suspension, in the order in which `reopen` ends them. */
export const REASONS = ["foreign", "fenced", "copy"] as const;
export type Reason = (typeof REASONS)[number];

/** One life of a tenant, which lasts until its keys are deleted with it. */
export interface Identity {
  /** Every complete state of the keys that the tenant has rightfully had. */
  readonly contents: Set<string>;
  readonly clients: Clients;
}

export interface Tenant {
  readonly identity: Identity;
  content: string;
  readonly reasons: Set<Reason>;
  /** True if the unfinished copy is that of a mirror or a discard, and not that of a restore. */
  isMirrored: boolean;
  /** True if the unfinished copy is only the first step of a `reopen` that ends a fence. */
  isReopening: boolean;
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
  /** The passwords that were no longer valid when the cluster last started from old data. */
  readonly outdated: Set<string> = new Set();
  /** The passwords of vanished RaftUsers that the last start from old data is to end. */
  #undeclaredAtStart: readonly string[] = [];
  /** The passwords that worked at the primary when its standby was promoted. */
  copied: readonly string[] = [];
  /** True if the tenant has been suspended ever since the cluster last started from old data. */
  #wasSuspended = false;
  /** True once the operator has had the time to record the fence in the present RaftUser. */
  #isFenceRecorded = false;
  /** Where the tenant had moved when its fence was last recorded. No backup contains this. */
  #recordedMove: TenantModel | undefined;
  /** True until the operator has had the time to see that the last fence is gone. */
  mayBeFencedAgain = false;
  /** True if the leases at this place have ever been ended. */
  #hasLostWrites = false;
  readonly #excuse: (exception: keyof typeof EXCEPTIONS) => void;

  constructor(excuse: (exception: keyof typeof EXCEPTIONS) => void) {
    this.#excuse = excuse;
  }

  /** The reasons for which the tenant must refuse its clients at this moment. */
  get closedFor(): readonly string[] {
    return [...(this.tenant?.reasons ?? []), ...(this.isSuspensionDue ? ["suspended"] : [])];
  }

  /** True if a restore has lost the fence, which the operator has to raise again. */
  get lacksFence(): boolean {
    const { reasons } = this.tenant ?? {};
    return this.#isFenceRecorded && !reasons?.has("fenced") && this.tenant?.isMirrored !== true;
  }

  get clients(): Clients | undefined {
    return this.tenant?.identity.clients;
  }

  /** The reason that the next run of `reopen` ends. */
  get nextReason(): Reason | undefined {
    return REASONS.find((one) => this.tenant?.reasons.has(one));
  }

  created(): void {
    const identity = { contents: new Set([EMPTY]), clients: new Clients() };
    const unmoved = { isMirrored: false, isReopening: false, filledBy: null };
    this.tenant = { identity, content: EMPTY, reasons: new Set(), ...unmoved };
  }

  deleted(): void {
    this.tenant = null;
    this.isSuspensionDue = false;
  }

  suspend(isSuspended: boolean): void {
    this.isSuspended = isSuspended;
    this.isSuspensionDue &&= isSuspended;
    this.#wasSuspended &&= isSuspended;
  }

  /** The operator has done all that it can. */
  settled({ hasResource }: { readonly hasResource: boolean }): void {
    const isFenced = this.tenant?.reasons.has("fenced") === true;
    this.#isFenceRecorded = hasResource && isFenced;
    this.#recordedMove = isFenced ? this.tenant?.movedTo : this.#recordedMove;
    this.mayBeFencedAgain &&= this.tenant?.reasons.size !== 0;
  }

  /** The operator has raised the recorded fence again, which names the same move as before. */
  fencedAgain(): void {
    this.set("fenced", true);
    if (this.#recordedMove !== undefined) {
      this.tenant!.movedTo = this.#recordedMove;
    }
  }

  /** The RaftUser is being deleted, and its status with it. */
  losesRecord(): void {
    this.#isFenceRecorded = false;
  }

  /** The cluster was restored, or created again on its volumes. */
  startedFromOldData(): void {
    this.#wasSuspended = this.isSuspended;
    this.#undeclaredAtStart = [...this.#undeclaredAtStart, ...this.undeclared];
    moveAll(this.undeclared, this.revoked);
    for (const password of this.revoked) {
      this.outdated.add(password);
    }
  }

  /** `isDoubted` is true if the present RaftUser's chosen password is not put in force. */
  admitted({ hasUser, isDoubted }: Readonly<Record<"hasUser" | "isDoubted", boolean>>): void {
    this.isSuspensionDue ||= this.#wasSuspended && hasUser;
    for (const password of isDoubted ? this.#undeclaredAtStart : []) {
      this.#tolerate(password, this.undeclared);
    }
    this.#undeclaredAtStart = [];
  }

  /** Neither a backup of the primary nor the RaftUser shows that the cluster was a standby. */
  lostDoubt(chosen: string): void {
    this.#tolerate(chosen, this.passwords);
  }

  #tolerate(password: string, among: Set<string>): void {
    this.#excuse("outdatedPassword");
    this.revoked.delete(password);
    this.outdated.delete(password);
    among.add(password);
  }

  revoke(): void {
    moveAll(this.passwords, this.revoked);
  }

  /** An operator that meets a RaftUser for the first time cannot tell that its generation rose. */
  missedRevocation(): void {
    for (const password of this.copied.filter((one) => !this.outdated.has(one))) {
      if (this.revoked.delete(password)) {
        this.passwords.add(password);
      }
    }
  }

  lostResource(): void {
    this.#excuse("undeclaredUser");
    this.losesRecord();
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
    if (reason === "fenced") {
      this.mayBeFencedAgain ||= holds;
      this.#isFenceRecorded &&= holds;
    }
  }

  /** A mirror or a discard replaces the old copy, which then needs no fence. */
  claimed(filledBy: Tenant["filledBy"]): void {
    this.set("copy", true);
    this.set("fenced", false);
    Object.assign(this.tenant!, { isMirrored: true, isReopening: false, filledBy });
  }

  copyEnded(content: string): void {
    this.set("copy", false);
    this.written(content);
    Object.assign(this.tenant!, { isMirrored: false, isReopening: false });
  }

  beganReopening(): void {
    this.set("copy", true);
    this.tenant!.isReopening = true;
  }

  /** One run of `reopen` ends one reason, and the owner accepts the keys as they are. */
  reopened(content: string): void {
    const tenant = this.tenant!;
    const reason = this.nextReason!;
    this.#excuse("reopenedByOwner");
    this.set(reason, false);
    if (reason === "foreign") {
      this.written(tenant.content);
      return;
    }
    // Those who have used the new copy come back, without their writes.
    const returning = reason === "fenced" ? tenant.movedTo?.clients : undefined;
    tenant.identity.clients.receive(returning ?? new Clients());
    this.lostWrites();
    if (reason === "copy") {
      tenant.filledBy = tenant.isMirrored || tenant.isReopening ? null : tenant.filledBy;
    }
    if (reason === "copy" || tenant.isReopening) {
      this.copyEnded(content);
    }
  }

  lostWrites(): void {
    this.#hasLostWrites = true;
    this.clients?.endLeases();
  }

  /** A mirror has moved the clients' keys and leases here, and has lost nothing. */
  switchedOver({ isNewCluster }: { readonly isNewCluster: boolean }): void {
    if (this.clients?.forgetLeases({ isAlive: false })) {
      this.#excuse("movedEndedLease");
    }
    if (!isNewCluster && this.#hasLostWrites && this.clients?.forgetLeases({ isAlive: true })) {
      this.#excuse("restoredTarget");
    }
  }

  backUp(): Tenant | null {
    return this.tenant && copyOf(this.tenant);
  }

  /** A restore in place brings back data, and not access. */
  restored(saved: Tenant | null): void {
    const { tenant } = this;
    this.#wentBack(saved);
    if (tenant === null) {
      this.tenant = saved && copyOf(saved);
      if (saved !== null) {
        this.#excuse("revivedKeys");
      }
      return;
    }
    tenant.content = saved?.content ?? EMPTY;
    const { identity = tenant.identity, reasons = new Set() } = saved ?? {};
    this.set("copy", reasons.has("copy") || tenant.isMirrored || tenant.isReopening);
    this.set("foreign", reasons.has("foreign") || identity !== tenant.identity);
  }

  restoredWithoutAccess(saved: Tenant | null): void {
    this.#excuse("lostAccess");
    this.#wentBack(saved);
    this.tenant = saved && copyOf(saved);
    this.isSuspensionDue = false;
  }

  #wentBack(saved: Tenant | null): void {
    this.lostWrites();
    saved?.identity.clients.endLeases();
    this.mayBeFencedAgain ||= saved?.reasons.has("fenced") === true;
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
