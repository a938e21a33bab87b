import { Buffer } from "node:buffer";
import { failOver, failoverOf } from "../../../../src/mirror/failover.ts";
import { Mirror } from "../../../../src/mirror/mirror.ts";
import { mirrorPlanOf } from "../../../../src/mirror/plans.ts";
import {
  cancelPromotion,
  confirmIfAsked,
  type FoundMirror,
  requestPromotion,
} from "../../../../src/mirror/requests.ts";
import type { KeyspaceCommand } from "../../../../src/model/keyspaces.ts";
import { newSpool } from "../mirror/pods.ts";
import { type Call, SimProcess } from "../mirror/process.ts";
import { type CommandLink, runConnected } from "./commands.ts";
import { isChange, TenantConnection } from "./connection.ts";
import type { Identity } from "./model.ts";
import { MoveModel } from "./move-model.ts";
import type { Place } from "./place.ts";
import type { TenantWorld } from "./world.ts";

const POLL_MS = 200;
const POLLS_MAX = 15;
/** An idle mirror polls less often than a real one, because that takes most of a run's time. */
const PAUSE_MIN_MS = 400;

/** A RaftMirror between two tenants, with the real mirror in its pod. */
export class Move {
  readonly name: string;
  readonly source: Place;
  readonly target: Place;
  readonly model: MoveModel;
  readonly #world: TenantWorld;
  #pod: { readonly process: SimProcess; readonly mirror: Mirror } | null = null;
  #seen: Identity | undefined;

  constructor(world: TenantWorld, source: Place, target: Place) {
    this.#world = world;
    this.name = world.unique("mirror");
    this.source = source;
    this.target = target;
    this.model = new MoveModel(this.name, source.model, target.model);
  }

  get message(): string {
    return this.#pod?.mirror.status().message ?? "";
  }

  get hasPod(): boolean {
    return this.#pod !== null;
  }

  killPod(): void {
    if (this.#pod !== null) {
      this.#pod.process.isDead = true;
      this.#pod = null;
    }
  }

  /** Starts a pod, unless one is running. */
  startPod(): void {
    if (this.#pod !== null) {
      return;
    }
    const { name } = this;
    const world = this.#world;
    const process = new SimProcess(world, { name: world.unique("pod"), mayHalt: true });
    process.beforeCall = (call) => process.isDead || this.#interrupt(process, call);
    const mirror = new Mirror(
      { name, guardId: name, process: process.name, bytesPerSecond: Number.POSITIVE_INFINITY },
      {
        connectSource: (signal) => this.#connectSource(process, signal),
        connectTarget: (signal) =>
          new TenantConnection(process, this.target, {
            side: "Target",
            signal,
            onEffect: (entry) => this.#atTarget(entry),
          }),
        newSpool,
        clock: {
          now: () => process.now(),
          sleep: (ms, signal) => process.sleep(Math.max(ms, PAUSE_MIN_MS), signal),
        },
        random: () => world.random.unit(),
        event: (message) => world.note(`  ${name}: ${message}`),
        copied: () => undefined,
      },
    );
    this.#pod = { process, mirror };
    world.spawn(mirror.run(new AbortController().signal));
  }

  async promote(): Promise<void> {
    await this.#command(async (first, link) => {
      const [id, atMs] = [this.#world.unique("request"), this.#world.time.now()];
      const request = {
        id,
        atMs,
        mode: "planned",
        isDryRun: false,
        needsConfirmation: true,
      } as const;
      await requestPromotion(first, request, link);
      for (let polls = 0; polls < POLLS_MAX && this.#pod !== null; polls += 1) {
        await link.clock.sleep(POLL_MS, link.signal);
        const found = await this.#find(link);
        if (found === null || !("request" in found.plan.stage)) {
          return;
        }
        await confirmIfAsked(found, id, link);
      }
    });
  }

  async cancel(): Promise<void> {
    await this.#command(cancelPromotion);
  }

  async failOver(): Promise<void> {
    await this.#command(async (found, link) => {
      const failover = failoverOf(found);
      if (failover !== null) {
        const id = `failover at step ${found.facts.progress.step}`;
        await failOver(found, failover, { ...link, id, newSpool, progress: () => undefined });
        this.#world.excuse("unguardedSource");
      }
    });
  }

  async #command(command: (found: FoundMirror, link: CommandLink) => Promise<void>): Promise<void> {
    const onEffect = (entry: KeyspaceCommand): void => this.#atTarget(entry);
    await runConnected(
      this.#world,
      { name: "promote", place: this.target, onEffect },
      async (link) => {
        const found = await this.#find(link);
        await (found && command(found, link));
      },
    );
  }

  async #find({ port }: CommandLink): Promise<FoundMirror | null> {
    const facts = await port.describe();
    const plan = mirrorPlanOf(facts.gate);
    return plan?.name === this.name && facts.gate.state === "target" ? { facts, plan } : null;
  }

  async #connectSource(process: SimProcess, signal: AbortSignal): Promise<TenantConnection> {
    const connection = new TenantConnection(process, this.source, {
      side: "Source",
      signal,
      onEffect: (entry) => this.#atSource(entry),
      onDescribed: () => {
        this.#seen = this.source.model.tenant?.identity;
      },
    });
    await connection.describe();
    return connection;
  }

  #interrupt(process: SimProcess, call: Call): void {
    const world = this.#world;
    if (isChange(call) && world.interrupts("a mirror", call.kind === "copy" ? 3 : 10)) {
      if (world.random.chance(30)) {
        process.pause(world.random.below(4000));
      } else {
        this.killPod();
      }
    }
  }

  #atSource(entry: KeyspaceCommand): void {
    const isFenced = entry.type === "closeSpace" && entry.plan.includes('"kind":"fence"');
    this.#world.note(`  ${this.name} ${isFenced ? "raises" : "lifts"} its fence`);
    this.#report("own-fence", this.model.fenced(isFenced));
  }

  #atTarget(entry: KeyspaceCommand): void {
    const { name, model, target } = this;
    const world = this.#world;
    if (entry.type === "closeSpace" && entry.state === "target") {
      world.note(`  ${name} plans ${/"stage":\{"kind":"(\w+)/.exec(entry.plan)?.[1]}`);
      model.claimed(this.#seen, world.time.now());
    } else if (entry.type === "openSpace" && entry.plan.includes('"promoted"')) {
      world.note(`  ${name} is promoted`);
      const how = { atMs: world.time.now(), isPlanned: entry.plan.includes('"planned"') };
      this.#report("own-keys", model.promoted(target.content, how));
    } else if (entry.type === "openSpace") {
      world.note(`  ${name} gives its target up`);
      model.gaveUp();
    } else if (entry.type === "copyToSpace" && entry.changes.length > 0) {
      world.note(`  ${name} has copied ${target.content}`);
      for (const { record } of entry.changes) {
        this.#report(
          "own-keys",
          record && model.copied(Buffer.from(record.value).toString().trim()),
        );
      }
    }
  }

  #report(check: string, fault: string | null): void {
    this.#world.expect(fault === null, check, `${this.name} ${fault}`);
  }
}
