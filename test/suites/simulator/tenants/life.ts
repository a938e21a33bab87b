import type { MirrorViolation } from "../mirror/world.ts";
import type { Backup } from "./backup.ts";
import { atAllTimes, ofMove, ofTenant } from "./checks.ts";
import { situationsOf } from "./coverage.ts";
import type { Member } from "./member.ts";
import type { Move } from "./move.ts";
import { Operator } from "./operator.ts";
import { Place } from "./place.ts";
import { Site } from "./site.ts";
import type { TenantWorld } from "./world.ts";

const ROUND_MS = 1200;
/** A new pod waits about this long for a sign of its predecessor. */
const TAKEOVER_MS = 4000;
/** These rounds outlast the pause of a pod, the takeover by another, and the operator's caches. */
const ROUNDS_MAX = 25;

/** Two clusters with three tenants' names, and the programs that work on them. */
export class Life {
  readonly world: TenantWorld;
  readonly places: Place[] = [];
  readonly moves: Set<Move> = new Set();
  readonly backups: Backup[] = [];
  readonly operators: Map<Site, Operator> = new Map();

  static async create(world: TenantWorld): Promise<Life> {
    const life = new Life(world);
    const [east, west] = [await life.addSite("east"), await life.addSite("west")];
    life.places.push(
      new Place(world, east, "e"),
      new Place(world, west, "w1"),
      new Place(world, west, "w2"),
    );
    return life;
  }

  private constructor(world: TenantWorld) {
    this.world = world;
  }

  async addSite(name: string): Promise<Site> {
    const site = await Site.create(this.world, name);
    const onIssued = (user: string, password: string): void =>
      this.placesAt(site)
        .find(({ key }) => key.name === user)
        ?.model.issued(password);
    this.operators.set(site, new Operator(this.world, site, onIssued));
    this.install(site, site.member);
    return site;
  }

  install(site: Site, member: Member): void {
    site.member = member;
    member.afterEntry = () => this.observe(site);
    this.observe(site);
  }

  placesAt(site: Site): readonly Place[] {
    return this.places.filter((place) => place.site === site);
  }

  /** Tells the model when a tenant has been created or deleted, and checks what always holds. */
  observe(site: Site): void {
    for (const place of this.placesAt(site)) {
      const { model, name } = place;
      if (place.exists && model.tenant === null) {
        this.world.expect(place.resources !== undefined, "owner-rules", `nobody declared ${name}`);
        model.created();
      } else if (!place.exists && model.tenant !== null) {
        this.world.expect(model.mayLoseKeys, "own-keys", `nobody asked to delete ${name}`);
        model.deleted();
      }
      this.#report([...atAllTimes(place)]);
    }
  }

  async reconcile(): Promise<void> {
    for (const { site, hasUser, resources } of this.places) {
      // A RaftUser that is applied after a promotion may be as old as one from before it.
      if (site.wasStandby && hasUser && resources && !resources.user.status?.credentials) {
        resources.isStale ||= resources.user.spec.authentication.passwordSecretName !== undefined;
      }
    }
    for (const operator of this.operators.values()) {
      await operator.reconcile();
    }
  }

  deleteMoves(isMeant: (move: Move) => boolean): void {
    for (const move of [...this.moves].filter(isMeant)) {
      this.world.note(`${move.name} is deleted`);
      move.killPod();
      this.moves.delete(move);
    }
  }

  /** Lets the operators and mirrors work without interruptions, until all checks hold. */
  async settle(): Promise<void> {
    const { world } = this;
    const wasCalm = world.isCalm;
    world.note("everything settles");
    world.isCalm = true;
    await world.resume();
    const takesOver = [...this.moves].some(({ hasPod, model }) => !hasPod && model.isCopying);
    for (const move of this.moves) {
      move.startPod();
    }
    await world.time.sleep(takesOver ? TAKEOVER_MS : 0);
    let violations = await this.#round();
    for (let round = 1; round < ROUNDS_MAX && violations.length > 0; round += 1) {
      violations = await this.#round();
    }
    this.#report(violations);
    for (const place of this.places) {
      place.model.isSuspensionDue ||= place.model.isSuspended && place.hasUser;
    }
    for (const situation of situationsOf(this.places, this.moves)) {
      world.covered.add(situation);
    }
    world.isCalm = wasCalm;
  }

  async #round(): Promise<readonly MirrorViolation[]> {
    await this.reconcile();
    await this.world.time.sleep(ROUND_MS);
    const ofTenants = await Promise.all(this.places.map(ofTenant));
    return [...ofTenants.flat(), ...[...this.moves].flatMap((move) => [...ofMove(move)])];
  }

  #report([first]: readonly MirrorViolation[]): void {
    this.world.violation ??= first ?? null;
  }
}
