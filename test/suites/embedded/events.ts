import assert from "node:assert/strict";
import { join } from "node:path";
import { pause } from "../../../src/utils/pause.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { runRaftctl } from "../../support/raftctl-child.ts";
import type { Random } from "../../support/random.ts";
import type { Fleet, Release } from "./fleet.ts";

const MEMBERS_MIN = 3;
const MEMBERS_MAX = 5;

interface Backup {
  readonly file: string;
  /** The writes that were acknowledged before the backup began. */
  readonly keys: ReadonlySet<string>;
}

export interface Scene {
  readonly fleet: Fleet;
  readonly random: Random;
  readonly backups: Backup[];
}

export function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const left = [...items];
  return items.flatMap(() => left.splice(random.below(left.length), 1));
}

/** Restarts one program after another with a release. Some are killed instead of closed. */
async function rollOut(release: Release, { fleet, random }: Scene): Promise<void> {
  fleet.release = release;
  for (const address of shuffled(fleet.addresses, random)) {
    if (random.chance(70)) {
      await fleet.at(address).call("close", null);
    }
    await fleet.kill(address);
    await fleet.start(address);
    await eventually(async () => assert((await fleet.at(address).call("status", null)).isReady));
  }
  await fleet.settle();
}

async function deploy(scene: Scene): Promise<void> {
  const { fees } = scene.fleet.release;
  await rollOut({ fees: [...fees, Math.max(...fees) + 1] }, scene);
}

/** Releases the code from before the last release as a further version. */
async function rollBack(scene: Scene): Promise<void> {
  if (scene.fleet.release.fees.length === 1) {
    await deploy(scene);
  }
  const { fees } = scene.fleet.release;
  await rollOut({ fees: [...fees, ...fees.slice(-2, -1)] }, scene);
}

/** Deploys a release whose switch is held back, and then returns to the old build. */
async function takeBack(scene: Scene): Promise<void> {
  const { fees } = scene.fleet.release;
  await rollOut({ fees: [...fees, 1000], maxRulesVersion: fees.length }, scene);
  await rollOut({ fees }, scene);
}

async function kill({ fleet, random }: Scene): Promise<void> {
  const count = random.pick([1, 1, 2, fleet.addresses.length]);
  const victims = shuffled(fleet.addresses, random).slice(0, count);
  await fleet.kill(...victims);
  await pause(random.below(2000), null);
  await fleet.start(...victims);
}

async function loseFolder({ fleet, random }: Scene): Promise<void> {
  const [lost = "", other = ""] = shuffled(fleet.addresses, random);
  const { nodeId } = await fleet.at(lost).call("status", null);
  await fleet.kill(lost);
  await fleet.loseFolder(lost);
  assert.match((await fleet.tryToStart(lost)) ?? "it has started", /on another volume/);
  await eventually(() => fleet.at(other).call("remove", nodeId));
  await fleet.start(lost);
}

async function joinOne(scene: Scene): Promise<void> {
  const { fleet, random } = scene;
  if (fleet.addresses.length === MEMBERS_MAX) {
    await leave(scene);
  }
  const address = await freeAddress();
  fleet.addresses = [...fleet.addresses, address];
  await fleet.start(address);
  if (random.chance(50)) {
    // It is most likely still a learner, and must not forget that it wants a vote.
    await fleet.kill(address);
    await fleet.start(address);
  }
  await fleet.settle();
}

async function leave(scene: Scene): Promise<void> {
  const { fleet, random } = scene;
  if (fleet.addresses.length === MEMBERS_MIN) {
    await joinOne(scene);
  }
  const leader = (await fleet.settle()).findIndex((one) => one.leader === one.nodeId);
  const [anyone, prefersLeader] = [random.pick(fleet.addresses), random.chance(50)];
  const address = (prefersLeader ? fleet.addresses[leader] : undefined) ?? anyone;
  await eventually(() => fleet.at(address).call("leave", null));
  await fleet.kill(address);
  fleet.addresses = fleet.addresses.filter((other) => other !== address);
  await fleet.settle();
}

export async function backUp({ fleet, random, backups }: Scene): Promise<void> {
  const file = join(fleet.folder, `${backups.length}.snapshot`);
  const [keys, member] = [new Set(fleet.acknowledged), fleet.at(random.pick(fleet.addresses))];
  await eventually(() => member.call("backup", file));
  backups.push({ file, keys });
}

/** Loses all folders, restores any earlier backup into one, and starts the programs as usual. */
async function restore({ fleet, random, backups }: Scene): Promise<void> {
  // The restore must not hide a write that was lost before it.
  await fleet.checkRows();
  await fleet.killAll();
  await Promise.all(fleet.addresses.map((address) => fleet.loseFolder(address)));
  const { file, keys } = random.pick(backups);
  const target = fleet.folderOf(random.pick(fleet.addresses));
  await runRaftctl(["snapshot", "restore", file, "--data-dir", target], { folder: fleet.folder });
  fleet.acknowledged = new Set(keys);
  fleet.expectNewCluster();
  await Promise.all(
    fleet.addresses.map(async (address) => {
      await pause(random.below(1500), null);
      await fleet.start(address);
    }),
  );
}

export const EVENTS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  deploy,
  "roll back": rollBack,
  "take a release back": takeBack,
  kill,
  "lose a folder": loseFolder,
  join: joinOne,
  leave,
  "back up": backUp,
  restore,
};
