import { describe, expect, it } from "vitest";
import { FORMAT_VERSION_CHECKPOINTS } from "../../../../src/model/format-versions.ts";
import {
  encodeKvCommand,
  formatVersionOfCommand,
} from "../../../../src/state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { freesSpace } from "../../../../src/state-machine/kv/commands/space-use.ts";
import { MemoryStateStage } from "../../../../src/state-machine/memory-state-store.ts";
import type { SnapshotOptions } from "../../../../src/state-machine/types.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";
import { declareTenant } from "../../../support/keyspace-commands.ts";

const GRANT = { type: "leaseGrant", id: 1, ttl: 600 } as const;
const REVOKE = { type: "leaseRevoke", id: 1 } as const;

function checkpoint(endMs: number, { number = 1, opening = 0, term = 1 } = {}): KvCommand {
  return {
    type: "leaseCheckpoint",
    term,
    clockMs: 50,
    leases: [{ id: 1, number, endMs, opening }],
  };
}

function saved({ machine }: KvDriver): readonly [clockMs: number, endMs: number | undefined] {
  const { checkpoints } = machine.leases();
  return [checkpoints.clock.ms, checkpoints.get(1)?.endMs];
}

async function copyOf(sender: KvDriver, to: Pick<SnapshotOptions, "reader">): Promise<KvDriver> {
  const [kv, stage] = [new KvDriver(), new MemoryStateStage()];
  const { signal } = new AbortController();
  await kv.machine.applySnapshot(
    sender.machine.createSnapshot({ chunkBytesMax: 4096, signal, ...to }),
    stage,
  );
  kv.store.inner.install(stage, sender.index);
  kv.machine.installed(sender.index);
  return kv;
}

describe("a lease checkpoint", () => {
  it("needs its format, and is allowed on a full volume and while users are in force", async () => {
    const data = encodeKvCommand(checkpoint(900));
    expect(formatVersionOfCommand(data)).toBe(FORMAT_VERSION_CHECKPOINTS);
    expect(freesSpace(data)).toBe(true);

    const kv = new KvDriver();
    await kv.apply(GRANT, declareTenant("t/", 64));
    await kv.done({ type: "auth", change: { type: "requireUsers", command: "" } });
    await kv.done(checkpoint(900));
    expect(saved(kv)).toEqual([50, 900]);
  });

  it("survives a restart, and creates no revision", async () => {
    const kv = new KvDriver();
    await kv.apply(GRANT, checkpoint(900));

    expect(saved(new KvDriver({}, { before: kv }))).toEqual([50, 900]);
    expect(kv.machine.revision()).toBe(1);
  });

  it("moves back only for another opening", async () => {
    const kv = new KvDriver();
    await kv.apply(GRANT, checkpoint(900), checkpoint(800));
    expect(saved(kv)).toEqual([50, 900]);

    await kv.apply(checkpoint(800, { opening: 2 }));
    expect(saved(kv)).toEqual([50, 800]);
  });

  it("has no effect in another term, or on a lease that was granted again", async () => {
    const kv = new KvDriver();
    await kv.apply(GRANT, checkpoint(900, { term: 2 }));
    expect(saved(kv)).toEqual([0, undefined]);

    await kv.apply(REVOKE, GRANT, checkpoint(900));
    expect(saved(kv)).toEqual([50, undefined]);
  });

  it("ends with its lease, however the commands are batched", async () => {
    const commands = [GRANT, checkpoint(900), REVOKE, GRANT];
    const [together, apart] = [new KvDriver(), new KvDriver()];
    await together.apply(...commands);
    for (const command of commands) {
      await apart.apply(command);
    }

    expect(together.rows()).toEqual(apart.rows());
    expect(saved(together)).toEqual([50, undefined]);
    expect(saved(new KvDriver({}, { before: apart }))).toEqual([50, undefined]);
  });

  it.each([true, false])(
    "is sent to peers and hashed, but not backed up (values stored once: %s)",
    async (storesOnce) => {
      const kv = new KvDriver({ mayStoreOnce: () => storesOnce });
      await kv.apply(GRANT, put("a", "", { lease: 1 }), checkpoint(900));
      const reader = { kind: "peer", formatVersion: FORMAT_VERSION_CHECKPOINTS } as const;
      const restored = await copyOf(kv, { reader: { kind: "client" } });

      expect(saved(await copyOf(kv, { reader }))).toEqual([50, 900]);
      expect(saved(await copyOf(kv, {}))).toEqual([50, 900]);
      expect(saved(restored)).toEqual([0, undefined]);
      expect(restored.machine.leases().longCount).toBe(1);
    },
  );
});
