/** The owner's commands for one tenant. Each may die, or pause, before any of its entries. */
import { EtcdError } from "../../../../src/etcd-client/etcd-error.ts";
import { KeyRestoreError } from "../../../../src/key-restore/restore-error.ts";
import type { KeyspaceWriterDependencies } from "../../../../src/mirror/keyspace-writer.ts";
import { mirrorPlanOf } from "../../../../src/mirror/plans.ts";
import { MirrorProblem, Overtaken } from "../../../../src/mirror/problems.ts";
import { discardKeys, endReason } from "../../../../src/mirror/reopening.ts";
import { cancelPromotion } from "../../../../src/mirror/requests.ts";
import { closureOf } from "../../../../src/model/closure.ts";
import type { KeyspaceCommand } from "../../../../src/model/keyspaces.ts";
import { SimProcess } from "../mirror/process.ts";
import { isChange, TenantConnection } from "./connection.ts";
import { EMPTY } from "./model.ts";
import type { Place } from "./place.ts";
import type { Checkpoint, TenantWorld } from "./world.ts";

const FAILURES = [EtcdError, KeyRestoreError, MirrorProblem, Overtaken];

export interface CommandLink extends KeyspaceWriterDependencies {
  readonly port: TenantConnection;
  readonly clock: SimProcess;
}

/** Runs a command, which may also fail in any way that `raftctl` reports to its user. */
export async function runCommand(
  world: TenantWorld,
  { name, isInstant }: { readonly name: string; readonly isInstant: boolean },
  command: (checkpoint: Checkpoint) => Promise<void>,
): Promise<void> {
  await world.run({ name, percent: 15, mayPause: true, isInstant }, (checkpoint) =>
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
  await runCommand(world, { name, isInstant: false }, async (checkpoint) => {
    const clock = new SimProcess(world, { name, mayHalt: false });
    const { signal } = new AbortController();
    clock.beforeCall = (call) => isChange(call) && checkpoint();
    const port = new TenantConnection(clock, place, { side: "Target", signal, onEffect });
    await command({ port, clock, signal });
  });
}

/** Runs `reopen --tenant` once, without `--yes`, so that it leaves a suspension alone. */
export async function reopen(world: TenantWorld, place: Place, discards: boolean): Promise<void> {
  const { model } = place;
  let last: KeyspaceCommand["type"] | null = null;
  let hasEnded = false;
  const onEffect = ({ type }: KeyspaceCommand): void => {
    world.note(`  reopen: ${type}`);
    if (discards && last === null) {
      model.claimed(null);
    } else if (discards && type === "openSpace") {
      model.copyEnded(EMPTY);
      model.set("foreign", false);
      model.clients?.endLeases();
    } else if (!discards && !hasEnded && type !== "copyToSpace") {
      // Before it ends a fence, the command closes the tenant like a mirror to end the leases.
      hasEnded = type === "openSpace" || last !== null || model.nextReason !== "fenced";
      if (hasEnded) {
        model.reopened(place.content);
      } else {
        model.beganReopening();
      }
    }
    last = type;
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
