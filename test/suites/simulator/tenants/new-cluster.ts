/** The steps in which a RaftCluster is deleted and created again. `meanwhile` runs in between. */
import { Backup } from "./backup.ts";
import type { Life } from "./life.ts";
import type { Place } from "./place.ts";
import type { Site } from "./site.ts";

type Meanwhile = () => Promise<void>;

export async function recreateOnVolumes(
  life: Life,
  { site }: Place,
  meanwhile: Meanwhile,
): Promise<void> {
  // A restored volume belongs to no cluster before the bootstrap.
  if (site.stage !== "running") {
    return;
  }
  await deleteCluster(life, site, meanwhile);
  life.world.note(`${site.key.name} is created again on its volumes`);
  life.world.covered.add("a resource that is created again");
  site.createAgain(null);
  life.startFromOldData(site);
}

export async function restoreIntoNewCluster(
  life: Life,
  place: Place,
  meanwhile: Meanwhile,
): Promise<void> {
  const { world, backups } = life;
  const { site } = place;
  await deleteCluster(life, site, meanwhile);
  await world.beforeLoss();
  const backup = world.random.pick(backups.filter(({ tenants }) => tenants.has(place)));
  world.note(`${site.key.name} is created again from ${backup.name}`);
  const member = await backup.restoreAsNew({ keepsRevision: false });
  world.covered.add("a restore into a new cluster");
  for (const [{ model }, saved] of backup.tenants) {
    model.restoredWithoutAccess(saved);
  }
  for (const { model, resources } of life.placesAt(site)) {
    const chosen = resources?.chosenPassword ?? null;
    if (resources?.isStale && chosen !== null && !resources.user.status?.copiedPassword) {
      model.lostDoubt(chosen);
    }
  }
  site.createAgain(member);
  life.startFromOldData(site);
}

/** Restores the cluster's very last state with `keepRevision`, so that no write is lost. */
export async function migrate(life: Life, { site }: Place, meanwhile: Meanwhile): Promise<void> {
  const { world } = life;
  const old = site.member;
  // The backup is made through the client port.
  if (!site.servesClients) {
    return;
  }
  await deleteCluster(life, site, meanwhile);
  world.note(`${site.key.name} is created again from its last state, and keeps its revision`);
  const backup = await old.cluster.serially(() => Backup.take(world, old, life.placesAt(site)));
  const member = await backup.restoreAsNew({ keepsRevision: true });
  world.covered.add("a restore that keeps the revision");
  site.createAgain(member);
  life.startFromOldData(site);
}

async function deleteCluster(life: Life, site: Site, meanwhile: Meanwhile): Promise<void> {
  life.world.note(`the RaftCluster ${site.key.name} is deleted`);
  site.delete();
  if (life.world.random.chance(30)) {
    life.world.note("  its Secret is deleted too");
    site.admission = undefined;
  }
  // The requests that are on their way come to their end.
  await life.world.time.sleep(50);
  await meanwhile();
}
