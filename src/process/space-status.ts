import { describeShortage } from "../core/space/volume-space.ts";
import { STATE_DELETED } from "../storage/space/full-volume.ts";
import type { Storage } from "../storage/types.ts";

/**
 * Returns why a lack of disk space makes this member refuse writes, or null if it does not. A
 * member that has deleted its state to make room for a snapshot refuses reads too.
 */
export function spaceShortageOf(storage: Storage): string | null {
  return storage.isStateMissing?.() === true ? STATE_DELETED : describeShortage(storage.space?.());
}

/** Returns the database size at which writes are refused, or null if there is no limit. */
export function quotaBytesOf(storage: Storage): number | null {
  const space = storage.space?.();
  return space === undefined || !Number.isFinite(space.volumeBytes)
    ? null
    : Math.floor(space.volumeBytes - space.marginBytes);
}

/**
 * Returns the database size at which writes will be refused. Unlike the quota, it falls when other
 * programs fill the same disk. Returns null if there is no limit.
 */
export function diskLimitOf(storage: Storage): number | null {
  const space = storage.space?.();
  if (space === undefined || !Number.isFinite(space.freeBytes)) {
    return null;
  }
  const reachableBytes =
    storage.usage().diskBytes + Math.max(0, space.freeBytes - space.marginBytes);
  return Math.floor(Math.min(quotaBytesOf(storage) ?? Infinity, reachableBytes));
}

/**
 * A bulk write leaves this multiple of the volume's safety margin (the free space below which
 * writes are refused) unused, so that other clients can continue to write.
 */
const MARGINS_LEFT = 1.25;

/**
 * Returns how many bytes a bulk write may add without making the volume nearly full, or null if the
 * volume has no limit.
 */
export function spareBytesOf(storage: Storage): number | null {
  const space = storage.space?.();
  return space === undefined || !Number.isFinite(space.freeBytes)
    ? null
    : Math.max(0, Math.floor(space.freeBytes - MARGINS_LEFT * space.marginBytes));
}
