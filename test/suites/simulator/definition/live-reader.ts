import { RaftClientError } from "../../../../src/client/client-error.ts";
import { type Look, NAMES, type Slots } from "./alarm-machine.ts";
import type { OpenQuery } from "./definition-watch.ts";
import {
  type AlarmClient,
  createAlarmClient,
  type TypedClientDependencies,
  watchOf,
} from "./typed-clients.ts";

const QUERIES = 2;
const REPLACED_PERCENT = 25;

/** Keeps one live query open for the whole run, and often replaces a second one. */
export class LiveReader {
  readonly #dependencies: TypedClientDependencies;
  readonly #client: AlarmClient;
  readonly #queries: CheckedQuery[] = [];

  constructor(options: { readonly number: number }, dependencies: TypedClientDependencies) {
    this.#dependencies = dependencies;
    this.#client = createAlarmClient(options, dependencies);
  }

  async request(): Promise<void> {
    const { simulation, random } = this.#dependencies;
    if (this.#queries.length === QUERIES && random.chance(REPLACED_PERCENT)) {
      this.#queries.pop()?.close();
    }
    if (this.#queries.length < QUERIES) {
      const look: Look = random.chance(30)
        ? { kind: "one", name: random.pick(NAMES) }
        : { kind: "first", count: random.pick([1, 2, 9, 9]), reverse: random.chance(50) };
      const query = new CheckedQuery(look, this.#dependencies);
      this.#queries.push(query);
      query.follow(this.#client).catch((error: unknown) => {
        const detail = error instanceof RaftClientError ? error.code : "no RaftClientError";
        const sentence = `a live query failed (${detail}): ${String(error)}`;
        simulation.world.violate("client-understands", sentence);
      });
    }
    await pause(this.#dependencies);
  }
}

/** One live query. It checks `live-query-real` and `live-query-forward`. */
class CheckedQuery implements OpenQuery {
  readonly #look: Look;
  readonly #dependencies: TypedClientDependencies;
  readonly #closing = new AbortController();
  /** The next result must be that of this index, or of a later one. */
  #leastIndex: number;
  #shown: string | null = null;

  constructor(look: Look, dependencies: TypedClientDependencies) {
    const watch = watchOf(dependencies.simulation);
    this.#look = look;
    this.#dependencies = dependencies;
    this.#leastIndex = watch.acknowledgedIndex;
    watch.queries.add(this);
  }

  async follow(client: AlarmClient): Promise<void> {
    const { signal } = this.#closing;
    const isSlow = this.#dependencies.random.chance(20);
    for await (const slots of client.watch.slots(this.#look, { signal, timeoutMs: Infinity })) {
      this.#check(slots);
      if (isSlow) {
        await pause(this.#dependencies);
      }
    }
  }

  findOutdated(): string | null {
    const { journal } = watchOf(this.#dependencies.simulation);
    const newest = JSON.stringify(journal.resultsSince(Infinity, this.#look)[0]?.slots);
    return this.#shown === newest ? null : `${this.#name} shows ${this.#shown}, not ${newest}`;
  }

  close(): void {
    watchOf(this.#dependencies.simulation).queries.delete(this);
    this.#closing.abort();
  }

  get #name(): string {
    return `the live query ${JSON.stringify(this.#look)}`;
  }

  #check(slots: Slots): void {
    const { simulation } = this.#dependencies;
    const { journal } = watchOf(simulation);
    const shown = JSON.stringify(slots);
    const findSince = (index: number): number | undefined =>
      journal.resultsSince(index, this.#look).find((one) => JSON.stringify(one.slots) === shown)
        ?.index;
    const index = findSince(this.#leastIndex);
    if (index !== undefined) {
      simulation.coverage.add("liveResults");
      this.#leastIndex = index;
      this.#shown = shown;
    } else if (findSince(0) === undefined) {
      simulation.world.violate("live-query-real", `${this.#name} shows ${shown}, which never was`);
    } else {
      const sentence = `${this.#name} shows ${shown}, which was outdated at index ${this.#leastIndex}; before, it showed ${this.#shown}`;
      simulation.world.violate("live-query-forward", sentence);
    }
  }
}

async function pause({ simulation, random }: TypedClientDependencies): Promise<void> {
  const delayUs = random.exponential(simulation.options.tickMs * 2000);
  await new Promise<void>((resolve) => void simulation.world.schedule(delayUs, resolve));
}
