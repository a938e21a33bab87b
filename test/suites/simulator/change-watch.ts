import { FairBudget } from "../../../src/fairness/fair-budget.ts";
import { AFTER_ALL_KEYS } from "../../../src/utils/range-tree.ts";
import { isPending, type Watch, WatchHub } from "../../../src/api/watch/watch-hub.ts";
import { CLUSTER_PARTY } from "../../../src/fairness/party.ts";
import { etcdserverpb } from "../../../src/gen/proto.js";
import type { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { isValueDamaged } from "../../../src/storage/values/damage-reports.ts";
import type { Life } from "./life.ts";
import type { Simulation } from "./simulation.ts";

/** So little that most events are read from the store. */
const HISTORY_BYTES = 2000;
const MESSAGES_BYTES = 1024 * 1024;
/** How soon a client tries again at a member that waits for its state or for a repair. */
const RETRY_MS = 1000;

/**
 * A client at each place that watches all keys, and goes on where it was when the member there dies
 * or is another one. It checks `watch-whole`: every revision is told, once and in order, and by all
 * members alike.
 */
export class ChangeWatch {
  readonly #simulation: Simulation;
  /** The events of each revision, as the first member has told them. */
  readonly #events = new Map<number, string>();
  /** The revision that the client at each place waits for. */
  readonly #next = new Map<number, number>();

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
  }

  /** A member begins to serve. */
  follow(life: Life, machine: KvStateMachine): void {
    const fairness = { clock: life.clock, report: () => undefined };
    const hub = new WatchHub(
      {
        historyBytesMax: HISTORY_BYTES,
        messagesBytesMax: MESSAGES_BYTES,
        fragmentBytesMax: MESSAGES_BYTES,
      },
      // Nothing is scheduled, so a run is the same with and without watches.
      {
        machine,
        fairness,
        clients: new FairBudget(
          { name: "clients", unit: "bytes", capacity: MESSAGES_BYTES },
          fairness,
        ),
        yieldToIo: () => Promise.resolve(),
      },
    );
    const { place } = life.process;
    const revision = this.#next.get(place) ?? machine.revision() + 1;
    this.#next.set(place, revision);
    const watch: Watch = {
      range: { start: "", end: AFTER_ALL_KEYS },
      party: CLUSTER_PARTY,
      withPuts: true,
      withDeletions: true,
      withPrevious: false,
      isFragmented: false,
      next: { revision, sub: 0 },
      isInFragments: false,
      last: -1,
      notify: () => queueMicrotask(() => this.#read(life, { hub, watch })),
    };
    hub.add(watch);
  }

  #read(life: Life, parts: { readonly hub: WatchHub; readonly watch: Watch }): void {
    const { hub, watch } = parts;
    while (isPending(watch) && !life.isDead && this.#simulation.losses === 0) {
      const answer = life.storage.isStateMissing() ? null : readUnlessDamaged(hub, watch);
      if (answer === null) {
        life.clock.after(RETRY_MS, () => this.#read(life, parts));
        return;
      }
      if (answer.kind === "compacted") {
        watch.next = { revision: answer.firstRevision, sub: 0 };
        this.#next.set(life.process.place, answer.firstRevision);
      } else {
        this.#take(life, answer.events);
      }
    }
  }

  #take(life: Life, encoded: readonly Uint8Array[]): void {
    const revisions = new Map<number, string[]>();
    for (const bytes of encoded) {
      for (const { type, kv } of etcdserverpb.WatchResponse.decode(bytes).events) {
        const revision = kv?.modRevision ?? 0;
        const text = `${type} ${Buffer.from(kv?.key ?? []).toString("hex")} ${kv?.version} ${Buffer.from(kv?.value ?? []).toString("hex")}`;
        revisions.set(revision, [...(revisions.get(revision) ?? []), text]);
      }
    }
    for (const [revision, texts] of revisions) {
      this.#check(life, { revision, events: texts.join(", ") });
    }
  }

  #check(
    { process: { place }, nodeId }: Life,
    { revision, events }: { readonly revision: number; readonly events: string },
  ): void {
    const { world, coverage } = this.#simulation;
    coverage.add("revisionsWatched");
    const expected = this.#next.get(place) ?? 0;
    if (revision !== expected) {
      const sentence = `node ${nodeId} has told a watch of revision ${revision} in place of ${expected}`;
      world.violate("watch-whole", sentence);
    }
    const first = this.#events.get(revision) ?? events;
    if (first !== events) {
      const sentence = `node ${nodeId} has told a watch at revision ${revision} of ${events}, another member of ${first}`;
      world.violate("watch-whole", sentence);
    }
    this.#events.set(revision, events);
    this.#next.set(place, revision + 1);
  }
}

function readUnlessDamaged(hub: WatchHub, watch: Watch): ReturnType<WatchHub["read"]> | null {
  try {
    return hub.read(watch, Number.POSITIVE_INFINITY);
  } catch (error) {
    if (isValueDamaged(error)) {
      return null;
    }
    throw error;
  }
}
