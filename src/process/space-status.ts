import { describeShortage } from "../core/space/volume-space.ts";
import { STATE_DELETED } from "../storage/space/full-volume.ts";
import type { Storage } from "../storage/types.ts";

/** Why a member refuses writes, or everything, for lack of disk space; null if it does not. */
export function spaceShortageOf(storage: Storage): string | null {
  return storage.isStateMissing?.() === true ? STATE_DELETED : describeShortage(storage.space?.());
}

/** The size of the database from which writes are refused; null if there is no limit. */
export function quotaBytesOf(storage: Storage): number | null {
  const space = storage.space?.();
  return space === undefined || !Number.isFinite(space.volumeBytes)
    ? null
    : Math.floor(space.volumeBytes - space.marginBytes);
}

/** A bulk write leaves this many margins free, so that other clients can go on writing. */
const MARGINS_LEFT = 1.25;

/** What a bulk write may add without making the volume nearly full; null if it has no limit. */
export function spareBytesOf(storage: Storage): number | null {
  const space = storage.space?.();
  return space === undefined || !Number.isFinite(space.freeBytes)
    ? null
    : Math.max(0, Math.floor(space.freeBytes - MARGINS_LEFT * space.marginBytes));
}
