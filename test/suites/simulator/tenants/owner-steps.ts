/** What the owner of the clusters does. A step that is impossible at the time does nothing. */
import { Backup, type Witness } from "./backup.ts";
import { reopen, restoreTenant } from "./commands.ts";
import type { Life } from "./life.ts";
import { EMPTY, MIXED } from "./model.ts";
import { Move } from "./move.ts";
import type { Place } from "./place.ts";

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

export async function backUp(life: Life, { site }: Place): Promise<void> {
  const { world } = life;
  const { member } = site;
  await world.run({ name: "backup", percent: 10, mayPause: true }, async (checkpoint) => {
    const backup = await member.cluster.serially(
      () => new Backup(world, member, life.placesAt(site)),
    );
    world.note(`${site.key.name} is saved as ${backup.name}`);
    await checkpoint();
    life.backups.push(backup);
  });
}

export async function restoreInPlace(life: Life, place: Place): Promise<void> {
  const { world } = life;
  const { site } = place;
  const backup = world.random.pick(life.backups.filter(({ tenants }) => tenants.has(place)));
  const witness = world.random.weighted<Witness>([
    [4, "the leader"],
    [1, "a follower"],
    [2, "nobody"],
  ]);
  world.note(`${site.key.name} is restored from ${backup.name}, and ${witness} responds`);
  await world.run({ name: "restore", percent: 25, mayPause: true }, async (checkpoint) => {
    const member = await backup.restore(site, witness, checkpoint);
    if (member !== null) {
      for (const [{ model }, saved] of backup.tenants) {
        model[witness === "nobody" ? "restoredWithoutAccess" : "restored"](saved);
      }
      life.install(site, member);
    }
  });
}

/** The owner may restore any tenant's complete backup, which is how a tenant is copied. */
export async function restoreOneTenant({ world, backups }: Life, place: Place): Promise<void> {
  const saved = backups.flatMap(({ tenants }) => [...tenants.values()]);
  const contents = saved.map((tenant) => tenant?.content ?? EMPTY);
  const content = world.random.pick(contents.filter((one) => !one.includes(MIXED)));
  world.note(`${place.name} is restored to ${content}`);
  await restoreTenant(world, place, content);
}

export async function reopenOnce(life: Life, place: Place): Promise<void> {
  const { world } = life;
  if ((place.model.tenant?.reasons.size ?? 0) > 0) {
    const discards = world.random.chance(30);
    // The command refuses a tenant into which a mirror is still copying.
    life.deleteMoves(({ target, model }) => target === place && model.isCopying);
    world.note(`${place.name} is reopened${discards ? " with --discard" : ""}`);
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
    await last[how]();
  }
}
