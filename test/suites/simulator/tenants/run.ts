import { cancelAnyPromotion, reopen } from "./commands.ts";
import { Life } from "./life.ts";
import { migrate, recreateOnVolumes, restoreIntoNewCluster } from "./new-cluster.ts";
import * as owner from "./owner-steps.ts";
import type { Place } from "./place.ts";
import { switchToStandby } from "./standby.ts";
import * as team from "./team-steps.ts";
import { TenantWorld } from "./world.ts";

const STEPS = 24;

type Step = (life: Life, place: Place) => Promise<void> | void;
type WeightedSteps = readonly (readonly [number, Step])[];

/** These steps also happen while the RaftCluster is deleted. */
const WITHOUT_CLUSTER: WeightedSteps = [
  [6, team.revoke],
  [4, team.loseSecret],
  [2, team.choosePassword],
  [5, owner.cap],
  [10, (life, place) => owner.suspend(life, place, !place.model.isSuspended)],
  [4, owner.stopOperator],
];

const OF_RESOURCES: WeightedSteps = [
  [6, team.create],
  [2, (life, place) => team.remove(life, place, life.world.random.pick(["Delete", "Retain"]))],
  [1, team.dropFinalizer],
];

/** These steps also happen while the cluster has a standby. */
const AT_ANY_TIME: WeightedSteps = [
  ...WITHOUT_CLUSTER,
  [5, team.write],
  [6, owner.restoreOneTenant],
  [8, owner.reopenOnce],
  [6, owner.backUp],
];

const ALL_STEPS: WeightedSteps = [
  ...AT_ANY_TIME,
  ...OF_RESOURCES,
  [6, team.recreate],
  [9, owner.restoreInPlace],
  [4, withMissingCluster(restoreIntoNewCluster)],
  [3, withMissingCluster(recreateOnVolumes)],
  [1, withMissingCluster(migrate)],
  [9, owner.move],
  [8, owner.promote],
  [1, (life, place) => life.deleteMoves(({ target }) => target === place)],
  [2, ({ moves }, place) => [...moves].find(({ target }) => target === place)?.killPod()],
  [0.5, (life, place) => switchToStandby(life, place, () => play(life, AT_ANY_TIME, 4, [place]))],
];

function withMissingCluster(step: typeof migrate): Step {
  const steps = [
    ...WITHOUT_CLUSTER,
    ...OF_RESOURCES.map(([weight, one]) => [3 * weight, one] as const),
  ];
  return (life, place) =>
    step(life, place, () =>
      play(life, steps, life.world.random.below(3), life.placesAt(place.site)),
    );
}

/** Plays a random life of three tenants. The same seed always gives the same run. */
export async function simulateTenants(
  seed: number,
): Promise<Pick<TenantWorld, "violation" | "trace" | "covered">> {
  const world = new TenantWorld(seed);
  await world.play(async () => {
    const life = await Life.create(world);
    await begin(life);
    world.isCalm = false;
    // Each run favours other steps, so that long chains of a few kinds occur.
    const steps = ALL_STEPS.map(
      ([weight, step]) => [weight * world.random.pick([2, 2, 8]), step] as const,
    );
    await play(life, steps, STEPS, life.places);
    world.isCalm = true;
    await end(life);
  });
  return { violation: world.violation, trace: [...world.trace], covered: world.covered };
}

async function begin(life: Life): Promise<void> {
  const { places, world } = life;
  await team.createAll(life);
  await team.write(life, world.random.pick(places));
  for (const site of life.operators.keys()) {
    await owner.backUp(life, life.placesAt(site)[0]!);
  }
  if (world.random.chance(50)) {
    await owner.move(life);
  }
}

async function play(
  life: Life,
  steps: WeightedSteps,
  count: number,
  places: readonly Place[],
): Promise<void> {
  const { world } = life;
  const { random } = world;
  let place = random.pick(places);
  for (let step = 0; step < count && world.violation === null; step += 1) {
    place = random.chance(50) ? place : random.pick(places);
    await random.weighted(steps)(life, place);
    await world.time.sleep(random.pick([1, 1, 50, 300]));
    await random.weighted<() => Promise<void> | void>([
      [3, () => undefined],
      [4, () => life.reconcile()],
      [1, () => world.resume()],
      [2, () => life.settle()],
    ])();
    for (const operator of life.operators.values()) {
      operator.pass(1);
    }
  }
}

/** Whatever has happened, the documented commands must give each team a tenant that works. */
async function end(life: Life): Promise<void> {
  const { world, places } = life;
  for (const operator of life.operators.values()) {
    operator.start();
  }
  await life.settle();
  life.deleteMoves(() => true);
  for (const place of places) {
    team.create(life, place);
    team.choosePassword(life, place);
    owner.suspend(life, place, false);
  }
  await life.settle();
  for (const place of places.filter(({ isDeclared }) => !isDeclared)) {
    team.choosePassword(life, place);
    await life.settle();
  }
  for (const place of places) {
    await cancelAnyPromotion(world, place);
    for (let left = place.model.closedFor.length; left > 0; left -= 1) {
      await world.beforeLoss();
      await reopen(world, place, false);
    }
    world.expect(await place.write("last"), "opens-again", `${place.name} cannot be reopened`);
  }
}
