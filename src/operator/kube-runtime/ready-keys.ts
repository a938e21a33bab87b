import { FairQueue, type LineOwner } from "../../fairness/fair-queue.ts";

/** Says which namespace a key belongs to, and which cluster its reconcile may have to wait for. */
export interface Lane {
  readonly namespace: string;
  /** The cluster as `NAMESPACE/NAME`, or null if the key may occupy any free worker. */
  readonly cluster: string | null;
}

/** A namespace that has keys waiting. */
interface Owner extends LineOwner {
  /** The namespace's lanes, by cluster. */
  readonly lanes: Map<string | null, WaitingLane>;
}

interface WaitingLane extends Lane {
  readonly owner: Owner;
  /** The keys in order of arrival. A lane without keys is dropped. */
  readonly keys: Set<string>;
}

/**
 * Decides which of the keys that are ready a worker gets next. Namespaces are served round-robin,
 * and so are the clusters within a namespace.
 *
 * Round-robin does not help if all workers are waiting for a cluster that does not respond. So a
 * key with a cluster is only given out while its cluster and its namespace each occupy fewer
 * workers than are free. Of four workers, the first such cluster can occupy two, and the second can
 * occupy one.
 */
export class ReadyKeys {
  readonly #workers: number;
  readonly #owners = new Map<string, Owner>();
  #nextId = 0;
  #roundRobin = new FairQueue<WaitingLane>();
  /** The lanes that had to be skipped. They are queued again when a worker becomes free. */
  readonly #skipped: WaitingLane[] = [];
  readonly #running = new Map<string, Lane>();

  constructor({ workers }: { readonly workers: number }) {
    this.#workers = workers;
  }

  add(key: string, { namespace, cluster }: Lane): void {
    const owner: Owner = this.#owners.get(namespace) ?? { id: this.#nextId++, lanes: new Map() };
    this.#owners.set(namespace, owner);
    const known = owner.lanes.get(cluster);
    if (known === undefined) {
      const lane = { owner, namespace, cluster, keys: new Set([key]) };
      owner.lanes.set(cluster, lane);
      this.#roundRobin.push(owner, lane);
    } else {
      known.keys.add(key);
    }
  }

  /** Returns the next key, which occupies a worker until `finish`, or null if none may start. */
  start(): string | null {
    for (let lane = this.#roundRobin.shift(); lane !== undefined; lane = this.#roundRobin.shift()) {
      const [key] = lane.keys;
      if (key === undefined || !this.#mayStart(lane)) {
        this.#skipped.push(lane);
        continue;
      }
      lane.keys.delete(key);
      if (lane.keys.size === 0) {
        this.#drop(lane);
      } else {
        this.#roundRobin.push(lane.owner, lane);
      }
      this.#running.set(key, lane);
      return key;
    }
    return null;
  }

  finish(key: string): void {
    this.#running.delete(key);
    for (const lane of this.#skipped.splice(0)) {
      this.#roundRobin.push(lane.owner, lane);
    }
  }

  /** Drops all keys that have not been started. */
  clear(): void {
    this.#owners.clear();
    this.#roundRobin = new FairQueue();
    this.#skipped.length = 0;
  }

  #drop({ owner, namespace, cluster }: WaitingLane): void {
    owner.lanes.delete(cluster);
    if (owner.lanes.size === 0) {
      this.#owners.delete(namespace);
    }
  }

  #mayStart({ namespace, cluster }: Lane): boolean {
    if (cluster === null) {
      return true;
    }
    const running = [...this.#running.values()];
    const free = this.#workers - running.length;
    return (
      running.filter((lane) => lane.cluster === cluster).length < free &&
      running.filter((lane) => lane.namespace === namespace).length < free
    );
  }
}
