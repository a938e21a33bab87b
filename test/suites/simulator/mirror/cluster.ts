import { CLUSTER } from "../../../../src/model/caller.ts";
import { KEYSPACE_CLOSED } from "../../../../src/state-machine/kv/auth/closed-keyspaces.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import type { CommandResult, StateStore } from "../../../../src/state-machine/types.ts";
import { KvDriver } from "../../../support/kv-driver.ts";
import type { World } from "./world.ts";

interface PastState {
  readonly atMs: number;
  readonly revision: number;
  readonly view: ReturnType<StateStore["view"]>;
}

/**
 * An etcd or a RaftCluster, reduced to one real state machine. Elections appear to a mirror as
 * outages, lost responses and late requests, which `SimProcess` adds.
 */
export class SimCluster {
  readonly id: number;
  readonly isEtcd: boolean;
  readonly kv: KvDriver;
  /** The member ids of an etcd's CORRUPT alarms. */
  readonly alarms: Set<number> = new Set();
  /** These functions are called after each command and each change of the alarms. */
  readonly observers: Set<() => void> = new Set();
  /** All commands that have reached the state machine, from which an older state can be built. */
  readonly commands: KvCommand[] = [];
  downUntilMs = 0;
  readonly #world: World;
  readonly #past: PastState[] = [];
  #queue: Promise<unknown> = Promise.resolve();

  /** With `before`, the cluster begins with the rows of that driver's store. */
  constructor(world: World, { id, isEtcd }: Pick<SimCluster, "id" | "isEtcd">, before?: KvDriver) {
    const storesOnce = world.random.chance(70);
    this.id = id;
    this.isEtcd = isEtcd;
    this.kv = new KvDriver({ mayStoreOnce: () => storesOnce }, before && { before });
    this.#world = world;
    this.#changed();
  }

  get revision(): number {
    return this.kv.machine.revision();
  }

  /** Runs work while nobody else uses the state machine. */
  async serially<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = Promise.allSettled([result]);
    return await result;
  }

  /** Applies a command. The caller must be within `serially`. */
  async apply(command: KvCommand): Promise<CommandResult> {
    // An etcd has no sweeps, so its alarms must not hold up the events of a deletion.
    if (this.alarms.size > 0 && command.type !== "sweep") {
      return { kind: "rejected", ...KEYSPACE_CLOSED };
    }
    this.commands.push(command);
    const result = await this.kv.applyAs(CLUSTER, command);
    this.#changed();
    return result;
  }

  /** Applies a command after the earlier ones, and returns true unless it is refused. */
  async write(command: KvCommand): Promise<boolean> {
    return (await this.serially(() => this.apply(command))).kind === "applied";
  }

  changeAlarm(change: "add" | "delete", memberId: number): void {
    this.alarms[change](memberId);
    this.#world.note(`cluster ${this.id}: ${change} alarm ${memberId}`);
    this.#changed();
  }

  /** Returns the last revision that was acknowledged before the time. */
  revisionBefore(timeMs: number): number {
    return this.#past.findLast(({ atMs }) => atMs < timeMs)?.revision ?? 1;
  }

  /** Returns the state of an earlier revision, even if that has been compacted. */
  machineAt(revision: number): KvStateMachine {
    const { view } = this.#past.findLast((state) => state.revision <= revision)!;
    const kept = { ...view, close: () => undefined };
    return new KvStateMachine({}, { store: { view: () => kept } });
  }

  #changed(): void {
    const { revision } = this;
    const last = this.#past.at(-1);
    const atMs = last?.revision === revision ? this.#past.pop()!.atMs : this.#world.time.now();
    this.#past.push({ atMs, revision, view: this.kv.store.view() });
    for (const observer of this.observers) {
      observer();
    }
  }
}
