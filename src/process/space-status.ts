import { describeShortage } from "../core/volume-space.ts";
import { STATE_DELETED } from "../storage/full-volume.ts";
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
