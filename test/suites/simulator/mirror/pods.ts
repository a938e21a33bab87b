import type { MirrorStatus } from "../../../../src/mirror/mirror-status.ts";
import { Mirror } from "../../../../src/mirror/mirror.ts";
import type { Spool } from "../../../../src/mirror/ports.ts";
import type { CopiedChange } from "../../../../src/model/keyspaces.ts";
import { compareBytes } from "../../../../src/state-machine/bytes.ts";
import { Connection } from "./connection.ts";
import { SimProcess } from "./process.ts";
import type { SimKeyspace } from "./keyspace.ts";
import type { World } from "./world.ts";

/** What a RaftMirror specifies. */
export interface Route {
  readonly name: string;
  readonly source: SimKeyspace;
  readonly target: SimKeyspace;
}

export interface Pod {
  readonly process: SimProcess;
  readonly mirror: Mirror;
  /** Aborting this controller stands for SIGTERM. */
  readonly stop: AbortController;
}

/** Keeps pods with the real mirror running, as a Deployment does. */
export class Pods {
  running: readonly Pod[] = [];
  replicas: number;
  readonly #world: World;
  readonly #route: Route;
  #started = 0;

  constructor(world: World, route: Route, replicas: number) {
    this.#world = world;
    this.#route = route;
    this.replicas = replicas;
    this.#replace();
    world.repeat(1000, () => this.#replace());
  }

  statuses(): readonly MirrorStatus[] {
    return this.running.map(({ mirror }) => mirror.status());
  }

  delete(): void {
    this.replicas = 0;
    for (const { stop } of this.running) {
      stop.abort();
    }
  }

  #replace(): void {
    for (const { stop, process } of this.running.filter(() => this.#world.hasFault(1))) {
      this.#world.note(`${process.name}: SIGTERM`);
      stop.abort();
    }
    this.running = this.running.filter((pod) => !pod.process.isDead && !pod.stop.signal.aborted);
    while (this.running.length < this.replicas) {
      this.running = [...this.running, this.#start()];
    }
  }

  #start(): Pod {
    const world = this.#world;
    const { name, target } = this.#route;
    this.#started += 1;
    const process = new SimProcess(world, { name: `${name}-${this.#started}`, mayHalt: true });
    const bytesPerSecond = world.random.pick([100_000, Number.POSITIVE_INFINITY]);
    const mirror = new Mirror(
      { name, guardId: `uid-${name}`, process: process.name, bytesPerSecond },
      {
        connectSource: async (signal) => {
          const { source } = this.#route;
          const link = { side: "Source", signal } as const;
          const call = { ...link, cluster: source.cluster, kind: "read" } as const;
          return await process.call(call, () => new Connection(process, source, link));
        },
        connectTarget: (signal) => new Connection(process, target, { side: "Target", signal }),
        newSpool,
        clock: process,
        random: () => world.random.unit(),
        event: (message) => world.note(`${process.name}: ${message}`),
        copied: () => undefined,
      },
    );
    const stop = new AbortController();
    world.spawn(mirror.run(stop.signal));
    return { process, mirror, stop };
  }
}

export function newSpool(): Spool {
  const all: CopiedChange[] = [];
  return {
    add: async (changes) => void all.push(...changes),
    sorted: async () =>
      all.sort(
        (left, right) => left.revision - right.revision || compareBytes(left.key, right.key),
      ),
    [Symbol.dispose]: () => undefined,
  };
}
