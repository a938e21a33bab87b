import { readFileSync } from "node:fs";
import { KIB, MIB } from "../../utils/byte-units.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorCode } from "../../utils/thrown.ts";
import { BEAT_MS } from "../beat-clock.ts";

/**
 * Garbage is collected once less than this is left of the memory limit. It must be enough for the
 * largest command, because nothing can be measured while that runs.
 */
const HEADROOM = { bytesMax: 64 * MIB, share: 1 / 4 };
/** The memory is measured on every beat within this distance of the limit, and rarely beyond it. */
const WATCHED_BYTES: number = 128 * MIB;
/** A collection is repeated only after this much growth, because the rest is not garbage. */
const GROWTH_BYTES: number = 12 * MIB;
const BEATS_WHILE_FAR = 10;
/** It is also measured whenever this much has been received, because a burst delays the beats. */
const RECEIVED_BYTES: number = 4 * MIB;

export interface HeadroomDependencies {
  readonly clock: Pick<Clock, "every" | "now">;
  /** Returns the memory that the kernel cannot take from this process, or null if it is unknown. */
  readonly usedBytes: () => number | null;
  readonly collect: () => void;
  readonly logger: Logger;
}

/**
 * Collects garbage before the kernel kills the process. V8 knows only the limit of its heap: it
 * keeps the pages of a past peak, and lets tens of MiB of dead Buffers pile up beside them. A
 * backup after a few large commands is enough for that to exceed the limit of a small member.
 * The returned `received` takes the size of each large read from a socket.
 */
export function keepHeadroom(
  { limitBytes }: { readonly limitBytes: number },
  { clock, usedBytes, collect, logger }: HeadroomDependencies,
): { readonly received: (bytes: number) => void } {
  const bytesMax = limitBytes - Math.min(HEADROOM.bytesMax, HEADROOM.share * limitBytes);
  /** The least memory that has been measured since the last collection. */
  let lowBytes = 0;
  let beatsToSkip = 0;
  let receivedBytes = 0;
  const measure = (): void => {
    [beatsToSkip, receivedBytes] = [0, 0];
    const bytes = usedBytes() ?? 0;
    lowBytes = Math.min(lowBytes, bytes);
    if (bytes > bytesMax && bytes >= lowBytes + GROWTH_BYTES) {
      const startMs = clock.now();
      collect();
      lowBytes = usedBytes() ?? bytes;
      logger.info("garbage was collected, because the memory was close to its limit", {
        limitBytes,
        bytesBefore: bytes,
        bytesAfter: lowBytes,
        tookMs: Math.round(clock.now() - startMs),
      });
    } else if (bytes < limitBytes - WATCHED_BYTES) {
      beatsToSkip = BEATS_WHILE_FAR - 1;
    }
  };
  clock.every(BEAT_MS, () => {
    if (beatsToSkip > 0) {
      beatsToSkip -= 1;
    } else {
      measure();
    }
  });
  return {
    received: (bytes) => {
      receivedBytes += bytes;
      if (receivedBytes >= RECEIVED_BYTES) {
        measure();
      }
    },
  };
}

/** Returns the resident memory without mapped files, or null if it cannot be read. */
export function anonymousBytes(): number | null {
  try {
    const kib = /^RssAnon:\s*(\d+)/m.exec(readFileSync("/proc/self/status", "latin1"))?.[1];
    return kib === undefined ? null : Number(kib) * KIB;
  } catch (error) {
    // Only Linux has this file, and a busy member may have no descriptor left to open it.
    if (errorCode(error) === undefined) {
      throw error;
    }
    return null;
  }
}
