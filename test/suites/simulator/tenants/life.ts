import type { MirrorViolation } from "../mirror/world.ts";
import type { Backup } from "./backup.ts";
import { atAllTimes, ofMove, ofTenant } from "./checks.ts";
import { situationsOf } from "./coverage.ts";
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
  readonly #declaredAtStart = new Map<Place, string>();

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
    const operator = new Operator(this.world, site, {
      issued: (user, password) =>
        this.placesAt(site)
          .find(({ key }) => key.name === user)
          ?.model.issued(password),
      fenced: (prefix) => this.#fencedAgain(this.places.find((one) => one.prefix === prefix)!),
    });
    site.onAdmitted = () => this.#admitted(site);
    this.operators.set(site, operator);
    this.#follow(site);
    return site;
  }

  /** The site's member is about to start from a backup, or from a deleted resource's volume. */
  startFromOldData(site: Site): void {
    for (const place of this.placesAt(site)) {
      place.model.startedFromOldData();
      this.#declaredAtStart.set(place, declarationOf(place));
    }
    if (!this.hasOperator(site)) {
      this.world.covered.add("old data while the operator is stopped");
    }
    this.#follow(site);
  }

  hasOperator(site: Site): boolean {
    return this.operators.get(site)?.isStopped === false;
  }

  #admitted(site: Site): void {
    this.world.note(`${site.key.name} admits its clients`);
    for (const place of this.placesAt(site)) {
      const isDoubted = place.resources?.isStale === true;
      place.model.admitted({ hasUser: place.hasUser, isDoubted });
      const password = place.resources?.secret?.texts["password"];
      const isDue = place.isDeclared && this.#declaredAtStart.get(place) === declarationOf(place);
      const isInForce = password === undefined || place.accepts(password);
      const isDeleted = place.resources?.user.metadata.deletionTimestamp !== undefined;
      const sentence = `${site.key.name} serves before the password of ${place.name} is in force`;
      this.world.expect(!isDue || isDeleted || isInForce, "present-users", sentence);
    }
    this.observe(site);
  }

  #fencedAgain({ name, model }: Place): void {
    const sentence = `the operator has fenced ${name}, which has not moved away`;
    this.world.expect(model.mayBeFencedAgain, "own-fence", sentence);
    this.world.covered.add("a fence that the operator has raised again");
    model.fencedAgain();
  }

  #follow(site: Site): void {
    site.member.afterEntry = () => this.observe(site);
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
      if (place.hasUser && place.isOpen) {
        const { revision } = site.member.cluster;
        model.clients!.sightings = [{ revision, content: place.content }];
      }
    }
  }

  async reconcile(): Promise<void> {
    for (const { site, hasUser, resources, model } of this.places) {
      // A RaftUser that is applied after a promotion may be as old as one from before it.
      const isChosen = resources?.user.spec.authentication.passwordSecretName !== undefined;
      if (site.wasStandby && hasUser && isChosen && !resources.user.status?.credentials) {
        resources.isStale = true;
        model.missedRevocation();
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

  /** Lets the mirrors and the running operators work undisturbed, until all checks hold. */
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
    let violations: readonly MirrorViolation[] = [];
    let isSettled = false;
    for (let round = 0; round < ROUNDS_MAX && !isSettled; round += 1) {
      const fences = this.#fences;
      violations = await this.#round();
      // A mirror may raise a fence after the operator's turn, which then needs another round.
      isSettled = violations.length === 0 && fences === this.#fences;
    }
    this.#report(violations);
    for (const { model, hasUser, resources } of this.#managedPlaces) {
      model.isSuspensionDue ||= model.isSuspended && hasUser;
      model.settled({ hasResource: resources !== undefined });
    }
    for (const situation of situationsOf(this.#managedPlaces, this.#connectedMoves)) {
      world.covered.add(situation);
    }
    world.isCalm = wasCalm;
  }

  get #fences(): string {
    return this.places.map(({ model }) => model.tenant?.reasons.has("fenced")).join();
  }

  get #managedPlaces(): readonly Place[] {
    return this.places.filter(({ site }) => this.hasOperator(site) && site.stage !== "deleted");
  }

  get #connectedMoves(): readonly Move[] {
    return [...this.moves].filter(
      ({ source, target }) => source.site.servesClients && target.site.servesClients,
    );
  }

  async #round(): Promise<readonly MirrorViolation[]> {
    await this.reconcile();
    await this.world.time.sleep(ROUND_MS);
    const ofTenants = await Promise.all(this.#managedPlaces.map(ofTenant));
    return [...ofTenants.flat(), ...this.#connectedMoves.flatMap((move) => [...ofMove(move)])];
  }

  #report([first]: readonly MirrorViolation[]): void {
    this.world.violation ??= first ?? null;
  }
}

/** Returns a text that changes whenever the team asks for other credentials. */
function declarationOf({ resources }: Place): string {
  const { user, chosenPassword, secret } = resources ?? {};
  return [user?.metadata.uid, user?.metadata.generation, chosenPassword, secret === null].join();
}
