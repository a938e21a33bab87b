import { expect } from "vitest";
import { Administrator } from "../../suites/simulator/mirror/administrator.ts";
import { Checks } from "../../suites/simulator/mirror/checks.ts";
import { Pods, type Route } from "../../suites/simulator/mirror/pods.ts";
import type { Call } from "../../suites/simulator/mirror/process.ts";
import { SimKeyspace, type KeyspaceKind } from "../../suites/simulator/mirror/keyspace.ts";
import { World } from "../../suites/simulator/mirror/world.ts";
import { put } from "../../support/kv-driver.ts";

/** One mirror with one pod, in a world without random faults. */
export class Scene implements Route {
  readonly world: World;
  readonly name: string;
  readonly source: SimKeyspace;
  readonly target: SimKeyspace;
  readonly pods: Pods;
  readonly administrator: Administrator;

  constructor(world: World, source: SimKeyspace, target: SimKeyspace) {
    this.world = world;
    this.name = `from-${source.cluster.id}`;
    this.source = source;
    this.target = target;
    this.pods = new Pods(world, this, 1);
    this.administrator = new Administrator(world, this);
  }

  async catchUp(): Promise<void> {
    const nowMs = this.world.time.now();
    await this.world.eventually("it caught up", () => this.administrator.hasCaughtUp(nowMs));
  }

  async request(): Promise<void> {
    await this.catchUp();
    await this.administrator.request("planned");
  }

  /** Returns the stage in which a planned promotion has ended. */
  async tryPromotion(): Promise<unknown> {
    await this.request();
    await this.world.eventually("the request ended", () => !this.administrator.hasOpenRequest);
    return this.target.plan?.stage;
  }

  async promote(): Promise<void> {
    using _checks = new Checks(this.world, this);
    expect(await this.tryPromotion()).toMatchObject({ kind: "promoted" });
  }

  /** Acts once, just before the first pod sends a call that matches. */
  before(matches: (call: Call) => boolean, act: () => unknown): void {
    const { process } = this.pods.running[0]!;
    process.beforeCall = async (call) => {
      if (matches(call)) {
        process.beforeCall = () => undefined;
        await act();
      }
    };
  }
}

export async function play(
  [from, to]: readonly [KeyspaceKind, KeyspaceKind],
  script: (scene: Scene) => Promise<void>,
): Promise<void> {
  const world = new World(1);
  const source = await SimKeyspace.create(world, from, 1);
  const target = await SimKeyspace.create(world, to, 2);
  await source.cluster.write(put(`${source.name}a`, "1"));
  await world.play(() => script(new Scene(world, source, target)));
  expect(world.violation, world.trace.slice(-20).join("\n")).toBeNull();
}

export const failedWith = (text: string): object => ({
  outcome: { isSuccess: false, message: expect.stringContaining(text) },
});
