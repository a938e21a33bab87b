import type { PromotionRequest } from "../../../../src/mirror/plans.ts";
import { put } from "../../../support/kv-driver.ts";
import { Administrator } from "./administrator.ts";
import { Checks } from "./checks.ts";
import { Pods, type Route } from "./pods.ts";
import { DELAY_MAX_MS } from "./process.ts";
import { CLIENT_PREFIX } from "./keyspace.ts";
import type { Workload } from "./workload.ts";
import type { World } from "./world.ts";

interface MoveOptions extends Route {
  readonly faultRate: number;
  readonly oldClients: Workload;
  readonly newClients: Workload;
}

/** Plays the life of one mirror, from its first copy until after its promotion. */
export class Move {
  readonly pods: Pods;
  readonly checks: Checks;
  readonly #world: World;
  readonly #options: MoveOptions;
  readonly #administrator: Administrator;

  constructor(world: World, options: MoveOptions) {
    this.#world = world;
    this.#options = options;
    this.#administrator = new Administrator(world, options);
    this.checks = new Checks(world, options);
    this.pods = new Pods(world, options, world.random.pick([1, 2, 2]));
  }

  async play(): Promise<void> {
    const world = this.#world;
    const { source, faultRate, oldClients, newClients } = this.#options;
    using checks = this.checks;
    world.faultRate = faultRate;
    const rounds = faultRate === 0 ? 0 : world.random.between(2, 7);
    for (let round = 0; round < rounds && checks.promoted === null; round += 1) {
      await world.time.sleep(world.random.below(4000));
      await this.#tryPromotion();
    }
    world.faultRate = 0;
    await this.#finish();
    oldClients.isWriting = false;
    newClients.isWriting = true;
    world.faultRate = faultRate;
    // No reverse mirror follows an etcd, so its paused pods and late requests get their time here.
    await world.time.sleep(
      source.kind === "etcd" ? DELAY_MAX_MS : world.random.pick([0, 3000, 12_000]),
    );
    world.faultRate = 0;
    if (world.random.chance(60)) {
      await this.#checkGuard();
    }
  }

  async #tryPromotion(): Promise<void> {
    const world = this.#world;
    const { random, time } = world;
    const { source, target, oldClients } = this.#options;
    const administrator = this.#administrator;
    const mode = source.kind === "prefix" || random.chance(10) ? "clientsStopped" : "planned";
    await this.#request(mode, random.chance(15));
    const isOver = (): boolean => !administrator.hasOpenRequest;
    await world.waitFor(() => isOver() || target.plan?.stage.kind === "fencing", 8000, 20);
    // This write races with the fence.
    await oldClients.write();
    await time.sleep(random.below(100));
    if (random.chance(50)) {
      await administrator.cancel();
    } else if (random.chance(70)) {
      await world.waitFor(isOver, 6000);
    }
    oldClients.isWriting = this.checks.promoted === null;
    if (random.chance(12)) {
      await time.sleep(random.below(2000));
      source.cluster.downUntilMs = time.now() + random.pick([0, 8000]);
      await administrator.giveUpSource();
    }
  }

  async #request(mode: PromotionRequest["mode"], isDryRun: boolean): Promise<void> {
    this.#options.oldClients.isWriting = mode === "planned" || this.#world.hasFault(20);
    await this.#administrator.request(mode, isDryRun);
  }

  /** Without faults, a cancellation frees the source, and a new request opens the target. */
  async #finish(): Promise<void> {
    const world = this.#world;
    const { source, faultRate } = this.#options;
    const administrator = this.#administrator;
    const isPromoted = (): boolean => this.checks.promoted !== null;
    const sinceMs = world.time.now();
    await world.eventually("a cancellation left the source writable", async () => {
      await administrator.cancel();
      return isPromoted() || (source.isWritable && !administrator.hasOpenRequest);
    });
    await world.eventually("the mirror caught up", () => administrator.hasCaughtUp(sinceMs));
    await world.eventually("the target opened", async () => {
      await this.#request(source.kind === "prefix" ? "clientsStopped" : "planned", false);
      await world.eventually("the request ended", () => !administrator.hasOpenRequest);
      // Only the remains of earlier faults, such as a paused pod, may spoil a request.
      world.expect(isPromoted() || faultRate > 0, "mirror-progress", "a request failed needlessly");
      return isPromoted() || (await world.waitFor(isPromoted, 2000));
    });
  }

  /** After the promotion, the pods keep the source fenced and report its writes. */
  async #checkGuard(): Promise<void> {
    const world = this.#world;
    const { source } = this.#options;
    const { mode, position } = this.checks.promoted!;
    if (world.random.chance(25)) {
      world.note("the source is reopened by hand");
      this.checks.mustStayFenced = false;
      await source.reopen();
      await source.cluster.write(put(`${source.name}${CLIENT_PREFIX}stray`));
    }
    if (mode !== "clientsStopped" && source.kind !== "prefix") {
      await world.eventually("the source was fenced again", () => !source.isWritable);
    }
    await world.eventually("all pods told whether the source was written", () => {
      const isWritten = source.records().some(({ revision }) => revision > position);
      return this.pods
        .statuses()
        .every(
          ({ phase, isHealthy, isSourceWritten }) =>
            phase === "Promoted" &&
            (isWritten ? isSourceWritten : isHealthy || !this.checks.mustStayFenced),
        );
    });
  }
}
