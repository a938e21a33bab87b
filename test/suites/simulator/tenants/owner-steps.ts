/** What the owner of the clusters does. A step that is impossible at the time does nothing. */
import { Backup, type Witness } from "./backup.ts";
import { reopen } from "./commands.ts";
import type { Life } from "./life.ts";
import { EMPTY } from "./model.ts";
import { Move } from "./move.ts";
import type { Place } from "./place.ts";
import { restoreTenant } from "./tenant-restore.ts";

export function cap(life: Life, place: Place): void {
  place.model.cap = life.world.random.pick([null, 10, 20, 30]);
  life.world.note(`${place.name} gets the cap ${place.model.cap}`);
  writeRules(life, place);
}

export function suspend(life: Life, place: Place, isSuspended: boolean): void {
  life.world.note(`${place.name} is ${isSuspended ? "" : "no longer "}suspended`);
  place.model.suspend(isSuspended);
  writeRules(life, place);
}

function writeRules(life: Life, { site }: Place): void {
  site.rules = life
    .placesAt(site)
    .filter(({ model }) => model.isSuspended || model.cap !== null)
    .map(({ key, model }) => ({
      ...key,
      ...(model.isSuspended && { suspend: true }),
      ...(model.cap !== null && { maxLimits: { watches: model.cap } }),
    }));
}

export function stopOperator({ operators }: Life, { site }: Place): void {
  operators.get(site)!.stop();
}

export async function backUp(life: Life, { site }: Place): Promise<void> {
  const { world } = life;
  const { member } = site;
  if (!site.servesClients) {
    return;
  }
  await world.run({ name: "backup", percent: 10, mayPause: true }, async (checkpoint) => {
    const backup = await member.cluster.serially(() =>
      Backup.take(world, member, life.placesAt(site)),
    );
    world.note(`${site.key.name} is saved as ${backup.name}`);
    await checkpoint();
    life.backups.push(backup);
  });
}

export async function restoreInPlace(life: Life, place: Place): Promise<void> {
  const { world } = life;
  const { site } = place;
  // The operator carries this restore out, and begins it only once an earlier one is complete.
  life.operators.get(site)!.start();
  await (site.servesClients || life.settle());
  const backup = world.random.pick(life.backups.filter(({ tenants }) => tenants.has(place)));
  const witness = world.random.weighted<Witness>([
    [4, "the leader"],
    [1, "a follower"],
    [2, "nobody"],
  ]);
  world.note(`${site.key.name} is restored from ${backup.name}, and ${witness} responds`);
  await world.beforeLoss();
  await world.run({ name: "restore", percent: 25, mayPause: true }, async (checkpoint) => {
    const member = await backup.restore(site, witness, checkpoint);
    if (member !== null) {
      for (const [{ model }, saved] of backup.tenants) {
        model[witness === "nobody" ? "restoredWithoutAccess" : "restored"](saved);
      }
      site.switchTo(member, { isCurrent: witness === "the leader" });
      life.startFromOldData(site);
    }
  });
}

/** The owner may restore any tenant's complete backup, which is how a tenant is copied. */
export async function restoreOneTenant({ world, backups }: Life, place: Place): Promise<void> {
  const complete = backups.flatMap((backup) =>
    [...backup.tenants]
      .filter(([, saved]) => saved?.reasons.has("copy") === false)
      .map(([from]) => ({ backup, from })),
  );
  const chosen = world.random.pick(complete);
  world.note(`${place.name} is restored from ${chosen.from.name} in ${chosen.backup.name}`);
  await restoreTenant(world, place, chosen);
}

export async function reopenOnce(life: Life, place: Place): Promise<void> {
  const { world } = life;
  if ((place.model.tenant?.reasons.size ?? 0) > 0) {
    const discards = world.random.chance(30);
    // The command refuses a tenant into which a mirror is still copying. The manual also has a
    // mirror deleted before its source is reopened, because its promotion could still complete.
    life.deleteMoves(
      ({ source, target, model }) => [source, target].includes(place) && model.isCopying,
    );
    world.note(`${place.name} is reopened${discards ? " with --discard" : ""}`);
    await world.beforeLoss();
    await reopen(world, place, discards);
  }
}

/** Starts a mirror into an empty or fenced tenant, and usually goes on to promote it. */
export async function move(life: Life): Promise<void> {
  const { world, places } = life;
  const sources = places.filter((place) => place.isOpen && place.content !== EMPTY);
  const source = world.random.pick(sources.length > 0 ? sources : places);
  const isFree = ({ model: { tenant } }: Place): boolean =>
    tenant?.isMirrored === false && (tenant.content === EMPTY || tenant.reasons.has("fenced"));
  const targets = places.filter((place) => place !== source && isFree(place));
  if (targets.length === 0) {
    return;
  }
  const started = new Move(world, source, world.random.pick(targets));
  life.deleteMoves(({ target, model }) => target === started.target && !model.isPromoted);
  world.note(`${started.name} leads from ${source.name} to ${started.target.name}`);
  life.moves.add(started);
  started.startPod();
  if (world.random.chance(60)) {
    await world.time.sleep(1000);
    await promote(life);
  }
}

export async function promote({ world, moves }: Life): Promise<void> {
  const last = [...moves].findLast(({ model }) => model.isCopying);
  if (last !== undefined) {
    const how = world.random.weighted([
      [7, "promote"],
      [3, "failOver"],
      [1, "cancel"],
    ] as const);
    world.note(`${last.name}: ${how}`);
    await (how === "failOver" && world.beforeLoss());
    await last[how]();
  }
}
