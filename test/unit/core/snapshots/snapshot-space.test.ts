import { beforeEach, describe, expect, it } from "vitest";
import { SnapshotSpace } from "../../../../src/core/snapshots/snapshot-space.ts";
import type { StateStage } from "../../../../src/state-machine/types.ts";
import { MemoryStorage } from "../../../../src/storage/memory/memory-storage.ts";
import type { StorageSpace } from "../../../../src/storage/types.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

const SNAPSHOT_INDEX = 60;

let waits = 0;
let freedWhileWaiting = 0;

beforeEach(() => {
  waits = 0;
  freedWhileWaiting = 0;
});

interface Parts {
  readonly mayGiveUpState?: boolean;
  readonly isLeading?: boolean;
}

class CrampedStorage extends MemoryStorage {
  freeMib = 400;
  applied = 0;

  override appliedIndex(): number {
    return this.applied;
  }

  space(): StorageSpace {
    return {
      volumeBytes: 1024 * MIB,
      usedBytes: (1024 - this.freeMib) * MIB,
      freeBytes: this.freeMib * MIB,
      marginBytes: 128 * MIB,
      isShort: false,
      isSettling: false,
    };
  }
}

function createSpace({ mayGiveUpState = true, isLeading = false }: Parts = {}): {
  readonly space: SnapshotSpace;
  readonly storage: CrampedStorage;
} {
  const storage = new CrampedStorage();
  const space = new SnapshotSpace(
    { mayGiveUpState },
    {
      storage,
      core: {
        giveUpState: () =>
          isLeading ? { kind: "ignored", reason: "alreadyLeader" } : { kind: "stepped" },
      },
      loopTasks: async (task) => await task(),
      crashPoint: () => undefined,
      clock: {
        after: (_, run) => {
          waits += 1;
          storage.freeMib += freedWhileWaiting;
          queueMicrotask(run);
          return { [Symbol.dispose]: () => undefined };
        },
      },
      logger: SILENT_LOGGER,
    },
  );
  return { space, storage };
}

/** A snapshot of which each write leaves so much less. */
async function receive(
  space: SnapshotSpace,
  storage: CrampedStorage,
  freeMib: readonly number[],
  skipRest: () => Promise<void> = () => Promise.resolve(),
): Promise<string> {
  const stage: StateStage = { write: async () => undefined };
  try {
    await space.use(
      async (guard) => {
        const guarded = guard(stage);
        for (const left of freeMib) {
          storage.freeMib = left;
          await guarded.write([]);
        }
      },
      { index: SNAPSHOT_INDEX, skipRest },
    );
    return "received";
  } catch (error) {
    return String(error);
  }
}

describe("space for a snapshot", () => {
  it("is enough for two copies: the state is kept", async () => {
    const { space, storage } = createSpace();

    expect(await receive(space, storage, [300, 200, 161])).toBe("received");
    expect(storage.isStateMissing()).toBe(false);
  });

  it("is made by giving up the outdated state, before writes would be refused", async () => {
    const { space, storage } = createSpace();

    expect(await receive(space, storage, [300, 159])).toMatch(/159 of 1024 MiB are free: this/);
    expect(storage.isStateMissing()).toBe(true);
    expect(await receive(space, storage, [700, 97])).toBe("received");
    expect(await receive(space, storage, [95])).toMatch(/wait until the space of the old state/);
    expect(waits).toBe(50);
    freedWhileWaiting = 1;
    expect(await receive(space, storage, [90])).toBe("received");
  });

  it("is not made for a snapshot that its sender cannot complete", async () => {
    const { space, storage } = createSpace();
    const skipRest = (): Promise<void> => Promise.reject(new Error("cut short"));

    expect(await receive(space, storage, [300, 159], skipRest)).toMatch(/cut short/);
    expect(storage.isStateMissing()).toBe(false);
  });

  it("is not made if another leader has brought the state up to date meanwhile", async () => {
    const { space, storage } = createSpace();
    const skipRest = async (): Promise<void> => {
      storage.applied = SNAPSHOT_INDEX;
    };

    expect(await receive(space, storage, [300, 159], skipRest)).toMatch(/no space/);
    expect(storage.isStateMissing()).toBe(false);
  });

  it("is not made if the volume has grown meanwhile, unless it is still too small", async () => {
    const { space, storage } = createSpace();
    const skipRest = async (): Promise<void> => {
      storage.freeMib = 900;
    };

    expect(await receive(space, storage, [300, 159], skipRest)).toMatch(/no space/);
    expect(storage.isStateMissing()).toBe(false);
    expect(await receive(space, storage, [300, 159], skipRest)).toMatch(/no space/);
    expect(storage.isStateMissing()).toBe(true);
  });

  it("is not made by a leader, or where it is not allowed", async () => {
    const leading = createSpace({ isLeading: true });
    expect(await receive(leading.space, leading.storage, [100])).toMatch(/no space/);
    const forbidden = createSpace({ mayGiveUpState: false });
    expect(await receive(forbidden.space, forbidden.storage, [95])).toMatch(
      /: enlarge the volume$/,
    );

    for (const { storage } of [leading, forbidden]) {
      expect(storage.isStateMissing()).toBe(false);
    }
  });
});
