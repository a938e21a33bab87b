/** The owner's commands for one tenant. Each may die, or pause, before any of its entries. */
import { EtcdError } from "../../../../src/etcd-client/etcd-error.ts";
import { SPACES } from "../../../../src/gen/methods.ts";
import { KeyRestoreError } from "../../../../src/key-restore/restore-error.ts";
import type { TenantClient } from "../../../../src/key-restore/tenant-client.ts";
import { TenantGate } from "../../../../src/key-restore/tenant-gate.ts";
import type { KeyspaceWriterDependencies } from "../../../../src/mirror/keyspace-writer.ts";
import { mirrorPlanOf } from "../../../../src/mirror/plans.ts";
import { MirrorProblem, Overtaken } from "../../../../src/mirror/problems.ts";
import { discardKeys, endReason } from "../../../../src/mirror/reopening.ts";
import { cancelPromotion } from "../../../../src/mirror/requests.ts";
import { closureOf } from "../../../../src/model/closure.ts";
import type { KeyspaceCommand } from "../../../../src/model/keyspaces.ts";
import { copied } from "../../../support/keyspace-commands.ts";
import { SimProcess } from "../mirror/process.ts";
import { isChange, TenantConnection } from "./connection.ts";
import { EMPTY } from "./model.ts";
import { KEYS, type Place, valueOf } from "./place.ts";
import type { Checkpoint, TenantWorld } from "./world.ts";

const FAILURES = [EtcdError, KeyRestoreError, MirrorProblem, Overtaken];

export interface CommandLink extends KeyspaceWriterDependencies {
  readonly port: TenantConnection;
  readonly clock: SimProcess;
}

/** Runs a command, which may also fail in any way that `raftctl` reports to its user. */
async function run(
  world: TenantWorld,
  name: string,
  command: (checkpoint: Checkpoint) => Promise<void>,
): Promise<void> {
  await world.run({ name, percent: 15, mayPause: true }, (checkpoint) =>
    command(checkpoint).catch((error: unknown) => {
      if (!FAILURES.some((failure) => error instanceof failure)) {
        throw error;
      }
      world.note(`  ${name} fails: ${String(error)}`);
    }),
  );
}

export async function runConnected(
  world: TenantWorld,
  {
    name,
    place,
    onEffect,
  }: { name: string; place: Place; onEffect: (entry: KeyspaceCommand) => void },
  command: (link: CommandLink) => Promise<void>,
): Promise<void> {
  await run(world, name, async (checkpoint) => {
    const clock = new SimProcess(world, { name, mayHalt: false });
    const { signal } = new AbortController();
    clock.beforeCall = (call) => isChange(call) && checkpoint();
    const port = new TenantConnection(clock, place, { side: "Target", signal, onEffect });
    await command({ port, clock, signal });
  });
}

/** Closes and opens the tenant as `tenant restore` does, and writes one key at a time between. */
export async function restoreTenant(
  world: TenantWorld,
  place: Place,
  content: string,
): Promise<void> {
  const { name, prefix, model } = place;
  const { member } = place.site;
  await run(world, "tenant restore", async (checkpoint) => {
    let hasEnded = false;
    const meant = model.tenant?.identity;
    const client: Partial<TenantClient> = {
      name,
      prefix,
      enterClosed: () => undefined,
      callAsOwner: async (method, request) => {
        if (method.path !== SPACES.Describe.path) {
          await checkpoint();
        }
        return await member.call(method, request, () => {
          world.note(`  tenant restore: ${method.name}`);
          world.expect(
            model.tenant?.identity === meant,
            "own-keys",
            `a restore has changed another team's ${name}`,
          );
          if (method.path === SPACES.Open.path) {
            hasEnded = true;
            model.copyEnded(content);
          } else if (!hasEnded) {
            model.set("copy", true);
          }
        });
      },
    };
    const gate = (await TenantGate.find(client as TenantClient))!;
    await gate.close();
    for (const key of KEYS) {
      const change = copied(0, key, content === EMPTY ? null : valueOf(content));
      await gate.copy({ changes: [change] }, "");
    }
    await gate.open();
  });
}

/** Runs `reopen --tenant` once, without `--yes`, so that it leaves a suspension alone. */
export async function reopen(world: TenantWorld, place: Place, discards: boolean): Promise<void> {
  const { model } = place;
  let entries = 0;
  const onEffect = ({ type }: KeyspaceCommand): void => {
    world.note(`  reopen: ${type}`);
    entries += 1;
    if (entries === 1 && discards) {
      model.claimed(null);
    } else if (entries === 1) {
      model.reopened(place.content);
    } else if (type === "openSpace") {
      model.copyEnded(EMPTY);
      model.set("foreign", false);
    }
  };
  await runConnected(world, { name: "reopen", place, onEffect }, async (link) => {
    const facts = await link.port.describe();
    const [reason = "suspended"] = closureOf(facts.gate).reasons;
    if (reason !== "suspended" && mirrorPlanOf(facts.gate)?.stage.kind !== "fencing") {
      await (discards
        ? discardKeys(facts, { id: world.unique("discard"), deleted: () => undefined }, link)
        : endReason(facts, { reason, keepsRevision: false }, link));
    }
  });
}

/** Runs `promote --cancel` for whichever mirror has closed the tenant. */
export async function cancelAnyPromotion(world: TenantWorld, place: Place): Promise<void> {
  await runConnected(world, { name: "promote", place, onEffect: () => undefined }, async (link) => {
    const facts = await link.port.describe();
    const plan = mirrorPlanOf(facts.gate);
    await (plan && cancelPromotion({ facts, plan }, link));
  });
}
