import type { Host } from "../../../../src/operator/facts/host.ts";
import type { AdminApi } from "../../../../src/operator/admin/admin-client.ts";
import { ask, type ClusterObservation } from "../../../../src/operator/facts/ask.ts";
import { look as lookAt } from "../../../../src/operator/facts/look.ts";
import { expect } from "vitest";
import { ClusterReconciler } from "../../../../src/operator/reconcile/cluster-reconciler.ts";
import type { ClusterReconcilerDependencies } from "../../../../src/operator/reconcile/options.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { FakeWorld, KEY, makeSpec } from "./fake-world.ts";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";

export const SIGNAL: AbortSignal = new AbortController().signal;

export class Killed extends Error {}

export interface ReconcilerOptions {
  readonly host?: FakeWorld;
  readonly crashPoint?: (name: string) => void;
  readonly nowMs?: () => number;
  readonly name?: string;
  /** Default 0: a single look shows in the conditions what is seen. */
  readonly transientMs?: number;
  readonly leaders?: ClusterReconcilerDependencies["leaders"];
  readonly isRunning?: () => Promise<boolean>;
}

export function makeReconciler(
  world: FakeWorld,
  options: ReconcilerOptions = {},
): ClusterReconciler {
  const host = options.host ?? world;
  return new ClusterReconciler(
    {
      defaultImage: "raftcluster:1",
      name: options.name ?? null,
      transientMs: options.transientMs ?? 0,
    },
    {
      host,
      admin: host,
      logger: SILENT_LOGGER,
      now: options.nowMs ?? ((): number => 1_000_000),
      newClusterId: () => crypto.randomUUID(),
      ...(options.crashPoint === undefined ? {} : { crashPoint: options.crashPoint }),
      ...(options.isRunning === undefined ? {} : { isRunning: options.isRunning }),
      ...(options.leaders === undefined ? {} : { leaders: options.leaders }),
    },
  );
}

/** As the main loop does: again and again until it only waits for time to pass. */
export async function settle(world: FakeWorld, options: ReconcilerOptions = {}): Promise<void> {
  const reconciler = makeReconciler(world, options);
  for (let pass = 0; pass < 60; pass += 1) {
    const { changes } = world;
    await reconciler.reconcile(KEY, SIGNAL);
    world.finishTermination();
    if (changes === world.changes) {
      return;
    }
  }
  throw new Error(`did not settle: ${world.writes.slice(-20).join(" ")}`);
}

/** What an operator sees. Rejects if there is no resource. */
export async function observe(
  world: Host,
  admin: Pick<AdminApi, "status">,
): Promise<ClusterObservation> {
  const seen = await lookAt(world, KEY, SIGNAL);
  if (seen === null) {
    throw new Error("there is no resource");
  }
  return await ask(seen, { admin, deadlineMs: 50 }, SIGNAL);
}

/** A few looks of one operator, whether or not they change anything. */
export async function look(world: FakeWorld, options: ReconcilerOptions = {}): Promise<void> {
  const reconciler = makeReconciler(world, options);
  for (let pass = 0; pass < 4; pass += 1) {
    await reconciler.reconcile(KEY, SIGNAL);
    world.finishTermination();
  }
}

/** A cluster of this size, Ready. */
export async function startCluster(
  replicas: number,
  spec: Partial<RaftClusterSpec> = {},
): Promise<FakeWorld> {
  const world = new FakeWorld(makeSpec({ replicas, ...spec }));
  await settle(world);
  if (world.condition("Ready") !== "True/MembersReady") {
    throw new Error(`not Ready: ${JSON.stringify(world.current().status, null, 1)}`);
  }
  return world;
}

/** Changes spec.replicas only: no pod is behind its template. */
export async function scale(
  world: FakeWorld,
  replicas: number,
  options: ReconcilerOptions = {},
): Promise<void> {
  world.setReplicas(replicas);
  await settle(world, options);
}

/** Ordinals of the voters, ascending. */
export function voterOrdinals(world: FakeWorld): number[] {
  return world
    .theRaft()
    .voters.map(({ address }) => Number(/^demo-(\d+)\./.exec(address)?.[1]))
    .sort((left, right) => left - right);
}

export function everyViolation(world: FakeWorld): string[] {
  return [...world.violations, ...[...world.rafts.values()].flatMap((raft) => raft.violations)];
}

function storageWith(whenScaled: "Retain" | "Delete"): Pick<RaftClusterSpec, "storage"> {
  const { storage } = makeSpec();
  return {
    storage: { ...storage, retentionPolicy: { ...storage.retentionPolicy, whenScaled } },
  };
}

export const RETAIN: Pick<RaftClusterSpec, "storage"> = storageWith("Retain");
export const DELETE: Pick<RaftClusterSpec, "storage"> = storageWith("Delete");

/** From now on, `Ready` as each new status says it. */
export function followReady(world: FakeWorld): string[] {
  const seen: string[] = [];
  const writeStatus = world.writeStatus.bind(world);
  world.writeStatus = async (...request) => {
    const written = await writeStatus(...request);
    const ready = world.condition("Ready");
    if (ready !== seen.at(-1)) {
      seen.push(ready);
    }
    return written;
  };
  return seen;
}

export function reasons(world: FakeWorld): string[] {
  return world.events.map(({ reason }) => reason);
}

/** Of the pods that exist, by ordinal. */
export function uids(world: FakeWorld): string[] {
  return [...world.pods.values()].map(({ uid }) => uid);
}

export function expectReady(world: FakeWorld, ordinals: readonly number[]): void {
  expect(everyViolation(world)).toEqual([]);
  expect(world.condition("Ready")).toBe("True/MembersReady");
  expect(voterOrdinals(world)).toEqual(ordinals);
}
