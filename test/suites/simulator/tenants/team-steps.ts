/** What a team does to its own resources. A step that is impossible at the time does nothing. */
import type { Life } from "./life.ts";
import type { Place } from "./place.ts";

export function create({ world }: Life, place: Place): void {
  if (place.resources === undefined) {
    const chosen = world.random.chance(60) ? world.unique("password") : null;
    world.note(`${place.name} is created with ${chosen ?? "a generated password"}`);
    if (place.exists && !place.hasUser) {
      world.excuse("retainedKeys");
    }
    place.model.mayLoseKeys = false;
    place.site.declare(place.key, chosen);
    noteChosen(place);
  }
}

export async function createAll(life: Life): Promise<void> {
  for (const place of life.places) {
    create(life, place);
  }
  await life.settle();
}

export function remove({ world }: Life, place: Place, whenDeleted: "Delete" | "Retain"): void {
  const { site, key, model } = place;
  if (place.resources !== undefined) {
    world.note(`${place.name} is deleted with the policy ${whenDeleted}`);
    site.patchSpec(key, { retentionPolicy: { whenDeleted } });
    site.patchMetadata(key, { deletionTimestamp: new Date(world.time.now()).toISOString() });
    model.mayLoseKeys = whenDeleted === "Delete";
    model.revoke();
    model.losesRecord();
  }
}

/** Gives the name to another team, unless the operator is interrupted. */
export async function recreate(life: Life, place: Place): Promise<void> {
  remove(life, place, life.world.random.chance(80) ? "Delete" : "Retain");
  await life.reconcile();
  create(life, place);
  await life.reconcile();
  await write(life, place);
}

export function dropFinalizer({ world }: Life, place: Place): void {
  if (place.site.resources.delete(place.key.name)) {
    world.note(`${place.name} is deleted without its finalizer`);
    place.model.lostResource();
  }
}

export function revoke({ world }: Life, place: Place): void {
  if (place.resources !== undefined) {
    world.note(`${place.name} gets a new generation`);
    place.model.revoke();
    place.site.revoke(place.key, world.unique("password"));
    noteChosen(place);
  }
}

export function loseSecret({ world }: Life, { name, resources }: Place): void {
  if (resources !== undefined) {
    const isChosen = resources.chosenPassword !== null && world.random.chance(75);
    world.note(`${name} loses the Secret with its ${isChosen ? "chosen password" : "credentials"}`);
    resources[isChosen ? "chosenPassword" : "secret"] = null;
  }
}

export function choosePassword({ world }: Life, place: Place): void {
  const { resources } = place;
  if (resources?.user.spec.authentication.passwordSecretName !== undefined) {
    resources.chosenPassword = world.unique("password");

    world.note(`${place.name} chooses ${resources.chosenPassword}`);
    noteChosen(place);
  }
}

export async function write({ world }: Life, place: Place): Promise<void> {
  const content = world.unique("value");
  if (await place.write(content)) {
    world.note(`${place.name} writes ${content}`);
  }
}

function noteChosen({ model, resources }: Place): void {
  if (typeof resources?.chosenPassword === "string") {
    model.passwords.add(resources.chosenPassword);
    // Until the status has asked for a new password, any password may be a late copy of an old one.
    resources.isStale &&= resources.user.status?.conditions?.[0]?.reason !== "PasswordOutdated";
  }
}
