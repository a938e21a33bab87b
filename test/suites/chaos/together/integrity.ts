import { randomUUID } from "node:crypto";
import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { raft } from "../../../../src/gen/proto.js";
import { errorCode } from "../../../../src/utils/thrown.ts";
import type { NodeStatus } from "../members.ts";
import type { Stage } from "./stage.ts";

/** Asks a member to start a check. The call is harmless if that check is already known to it. */
export async function startCheck(
  { cluster }: Stage,
  place: number,
  check: { readonly method: "StartScrub" | "StartComparison"; readonly id: string },
): Promise<void> {
  const request = raft.v1.StartCheckRequest.encode({ id: check.id }).finish();
  await cluster.call(place, check.method, request, { service: "Checks" });
}

export function hasPermanentDamage({ integrity }: NodeStatus): boolean {
  return integrity?.damage?.kind === raft.v1.Damage.Kind.PERMANENT;
}

/**
 * Has the member read all of its data, and starts over if it is killed meanwhile.
 *
 * @returns its status after the scrub has ended, or as soon as it reports permanent damage.
 */
export async function scrub(stage: Stage, place: number): Promise<NodeStatus> {
  const id = randomUUID();
  return await stage.until(`place ${place} has finished a scrub`, async () => {
    await startCheck(stage, place, { method: "StartScrub", id });
    const status = await stage.cluster.status(place);
    const hasEnded = status?.integrity?.lastScrub?.ids?.includes(id) === true;
    return status !== null && (hasEnded || hasPermanentDamage(status)) ? status : null;
  });
}

/** A scrub does not pass if a value is damaged meanwhile, so it is repeated. */
export async function untilScrubPasses(stage: Stage, place: number): Promise<void> {
  await stage.until(`place ${place} passes a scrub`, async () => {
    const status = await scrub(stage, place);
    return !hasPermanentDamage(status) && status.integrity?.lastScrub?.passed === true;
  });
}

/** The paths of a member's files with this suffix, newest first. */
export async function dataFiles(
  { cluster }: Stage,
  place: number,
  suffix: string,
): Promise<readonly string[]> {
  const folder = join(cluster.volumeFolder(place), "data");
  return ((await unlessDeleted(readdir(folder))) ?? [])
    .filter((name) => name.endsWith(suffix))
    .sort((left, right) => Number.parseInt(right, 10) - Number.parseInt(left, 10))
    .map((name) => join(folder, name));
}

/** Returns false if the file is gone, or is too short for the position. */
export async function flipBit(path: string, position: number): Promise<boolean> {
  await using file = await unlessDeleted(open(path, "r+"));
  const byte = Buffer.alloc(1);
  if (file === null || (await file.read(byte, 0, 1, position)).bytesRead === 0) {
    return false;
  }
  await file.write(Buffer.of(byte.readUInt8() ^ 0x10), 0, 1, position);
  return true;
}

/** Members delete their files at any time, and whole volumes are lost. */
export async function unlessDeleted<T>(access: Promise<T>): Promise<T | null> {
  try {
    return await access;
  } catch (error) {
    if (errorCode(error) === "ENOENT") {
      return null;
    }
    throw error;
  }
}
