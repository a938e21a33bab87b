import { Clients } from "./clients.ts";
import { type Identity, MIXED, type TenantModel } from "./model.ts";

/** What the manual says about one mirror between two tenants. Methods return a fault, or null. */
export class MoveModel {
  hasFencedAgain = false;
  isPlanned = false;
  readonly #name: string;
  readonly #source: TenantModel;
  readonly #target: TenantModel;
  /** The tenant that the mirror moves, whoever has its name later. */
  #moved: Identity | undefined;
  #promotedAtMs: number | null = null;

  constructor(name: string, source: TenantModel, target: TenantModel) {
    this.#name = name;
    this.#source = source;
    this.#target = target;
  }

  get isPromoted(): boolean {
    return this.#promotedAtMs !== null;
  }

  get isCopying(): boolean {
    const { tenant } = this.#target;
    return tenant?.filledBy?.mirror === this.#name && tenant.isMirrored;
  }

  /** True if the target still has the promoted copy, wherever its clients have gone since. */
  get hasNewCopy(): boolean {
    const { tenant } = this.#target;
    return this.isPromoted && tenant?.filledBy?.mirror === this.#name && !tenant.isMirrored;
  }

  /** True if the source is the moved tenant, and no later mirror has replaced its keys. */
  get hasOldCopy(): boolean {
    const { tenant } = this.#source;
    return (
      tenant !== null &&
      tenant.identity === this.#moved &&
      (tenant.filledBy?.atMs ?? 0) < (this.#promotedAtMs ?? Number.POSITIVE_INFINITY)
    );
  }

  /** True if a reverse mirror has fenced the target, so that the source counts again. */
  get isReversed(): boolean {
    const { tenant } = this.#target;
    return tenant?.movedTo === this.#source && tenant.reasons.has("fenced");
  }

  get hasStranger(): boolean {
    const { tenant } = this.#source;
    return this.#moved !== undefined && tenant !== null && tenant.identity !== this.#moved;
  }

  /** `seen` is the tenant that had the source's name when the mirror last looked. */
  claimed(seen: Identity | undefined, atMs: number): void {
    if (!this.isCopying) {
      [this.#moved, this.#promotedAtMs] = [seen, null];
      this.#target.claimed({ mirror: this.#name, atMs });
    }
  }

  /** The mirror has found that a client wrote to the target just before it was closed. */
  gaveUp(): void {
    const tenant = this.#target.tenant!;
    tenant.filledBy = null;
    this.#target.copyEnded(tenant.content);
  }

  fenced(isFenced: boolean): string | null {
    this.#source.set("fenced", isFenced);

    if (isFenced) {
      this.#source.tenant!.movedTo = this.#target;
      this.hasFencedAgain ||= this.isPromoted;
      return this.hasStranger ? "has fenced another team's tenant" : null;
    }
    return this.hasNewCopy && this.isPlanned ? "has lifted its fence after the promotion" : null;
  }

  copied(value: string): string | null {
    const isOwn = [...(this.#moved?.contents ?? [])].some((one) =>
      one.split(MIXED).includes(value),
    );
    return isOwn ? null : `has copied ${value}, which the moved tenant never had`;
  }

  promoted(
    content: string,
    { atMs, isPlanned }: { atMs: number; isPlanned: boolean },
  ): string | null {
    this.isPlanned = isPlanned;
    const isComplete = this.#moved?.contents.has(content) === true;
    this.#promotedAtMs = atMs;
    this.#target.tenant!.filledBy = { mirror: this.#name, atMs };
    this.#target.copyEnded(content);
    const clients = this.#target.clients!;
    clients.sightings = [];
    clients.leases.clear();
    clients.receive(this.#moved?.clients ?? new Clients());
    if (isPlanned) {
      this.#target.switchedOver({ isNewCluster: false });
    } else {
      this.#target.lostWrites();
    }
    return isComplete ? null : `was promoted with ${content}, which the moved tenant never had`;
  }
}
