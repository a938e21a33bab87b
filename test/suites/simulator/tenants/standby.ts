import { Administrator } from "../mirror/administrator.ts";
import { SimKeyspace } from "../mirror/keyspace.ts";
import { Pods } from "../mirror/pods.ts";
import type { Life } from "./life.ts";
import { isHashOf } from "./member.ts";
import type { Place } from "./place.ts";
import type { Site } from "./site.ts";

/**
 * Gives a place's cluster a standby with the same RaftUsers, lets `meanwhile` change the primary,
 * and promotes the standby. The tenants then live on there.
 */
export async function switchToStandby(
  life: Life,
  { site: primary }: Place,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const { world } = life;
  // The endpoints of these mirrors would go on leading to the old primary.
  life.deleteMoves(({ source, target }) => [source.site, target.site].includes(primary));
  life.operators.get(primary)!.start();
  await life.settle();
  const standby = await life.addSite(world.unique("standby"));
  const name = standby.key.name;
  const operator = life.operators.get(standby)!;
  if (!world.isCalm && world.random.chance(40)) {
    operator.stop();
  }
  world.note(`${primary.key.name} gets the standby ${name}`);
  const route = { name, source: keyspaceOf(primary), target: keyspaceOf(standby) };
  const [pods, administrator] = [new Pods(world, route, 1), new Administrator(world, route)];
  const catchUp = async (sinceMs = world.time.now()): Promise<void> =>
    await world.eventually("the standby caught up", () => administrator.hasCaughtUp(sinceMs));
  await catchUp();
  for (const { user, chosenPassword } of primary.resources.values()) {
    const key = { namespace: user.metadata.namespace, name: user.metadata.name };
    standby.declare(key, chosenPassword);
    standby.patchSpec(key, { authentication: user.spec.authentication });
  }
  standby.rules = primary.rules;
  await life.settle();
  await meanwhile();
  life.operators.get(primary)!.start();
  standby.rules = primary.rules;
  await life.settle();
  await catchUp();
  if (world.random.chance(50)) {
    await administrator.request("planned", false, "current");
  }
  await world.eventually("the standby took over", async () => {
    if (!administrator.hasOpenRequest) {
      await administrator.giveUpSource();
    }
    return route.target.isWritable && !route.source.isWritable;
  });
  pods.delete();
  const { stage } = route.target.plan ?? {};
  for (const { model } of life.placesAt(primary)) {
    if (stage?.kind === "promoted" && stage.mode === "sourceIsGone") {
      model.lostWrites();
    } else {
      model.switchedOver({ isNewCluster: true });
    }
  }
  takeOver(life, primary, standby);
  await life.settle();
}

function keyspaceOf({ member }: Site): SimKeyspace {
  return new SimKeyspace("cluster", member.cluster, null);
}

function takeOver(life: Life, primary: Site, standby: Site): void {
  const { world } = life;
  world.note(`${standby.key.name} is promoted`);
  world.covered.add("a promoted standby");
  if (!life.hasOperator(standby)) {
    world.covered.add("a promotion while the operator is stopped");
  }
  standby.wasStandby = true;
  life.operators.delete(primary);
  for (const place of life.placesAt(primary)) {
    world.expect(!place.isOpen, "one-writable", `${place.name} is open at the old primary`);
    const { model } = place;
    model.copied = [...model.passwords].filter((password) => place.accepts(password));
    place.site = standby;
    const { resources } = place;
    const chosen = resources?.chosenPassword ?? null;
    const issued = resources?.secret?.texts["password"];
    const copied = primary.member.auth.users.get(place.name)?.hash;
    if (place.lacksPassword || (chosen !== null && !isHashOf(chosen, copied))) {
      resources!.isStale = true;
      world.excuse("outdatedPassword");
    }
    if (chosen !== null && model.revoked.has(chosen)) {
      world.covered.add("a standby with a revoked password");
    } else if (issued !== undefined) {
      model.passwords.add(issued);
    }
  }
  life.observe(standby);
}
