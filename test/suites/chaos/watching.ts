import { setTimeout as pause } from "node:timers/promises";
import { type etcdserverpb, mvccpb } from "../../../src/gen/proto.js";
import { poll } from "../../support/poll.ts";
import { WatchClient } from "../../support/watch-client.ts";
import type { ClientDependencies } from "./roaming-client.ts";
import type { WatchHistory, WatchRecord } from "./watch-check.ts";

const { DELETE } = mvccpb.Event.EventType;
/** The keys that each client watches on its stream, from the first to before the second. */
const RANGES: readonly (readonly (readonly [from: string, to: string])[])[] = [
  [
    ["key-", "lease."],
    ["lease-", "lease."],
  ],
  [
    ["key-1", "key-2"],
    ["key-2", "key-6"],
  ],
  [
    ["key-6", "key-:"],
    ["key-", "key."],
  ],
  [
    ["lease-", "lease."],
    ["key-1", "key-5"],
  ],
];
/** Before any write. */
const FIRST_REVISION = 1;
const ASK_PROGRESS_MS = 200;
/** A client leaves a member that has been silent for so long, or a little longer. */
const SILENCE_MS = 1000;
/** Of so many responses, a client leaves after one, though nothing is wrong. */
const RESPONSES_BEFORE_LEAVING = 500;
const PAUSE_MS_MAX = 1500;

export interface WatchResult {
  readonly events: number;
  readonly progressNotifications: number;
  readonly streams: number;
  readonly resumedAtCompaction: number;
  /** Why streams ended, but for those that a client left without a reason. */
  readonly endings: ReadonlyMap<string, number>;
}

/**
 * Clients that watch ranges at all members, and go on where they were after every break, as real
 * ones do.
 */
export class WatchingClients {
  readonly #clients: readonly WatchingClient[];
  readonly #endings = new Map<string, number>();

  constructor(dependencies: ClientDependencies) {
    const ended = (reason: string): void => {
      const text = reason.replace(/(?: \(|\. ).*/s, "").replaceAll(/\d+/g, "N");
      this.#endings.set(text, (this.#endings.get(text) ?? 0) + 1);
    };
    this.#clients = RANGES.map(
      (ranges, at) =>
        new WatchingClient({ name: `client ${at}`, ranges }, { ...dependencies, ended }),
    );
  }

  get histories(): readonly WatchHistory[] {
    return this.#clients.flatMap(({ watches }) => watches);
  }

  get result(): WatchResult {
    const records = this.histories.flatMap((history) => history.records);
    const count = (kind: WatchRecord["kind"]): number =>
      records.filter((record) => record.kind === kind).length;
    return {
      events: records.reduce(
        (sum, record) => sum + (record.kind === "events" ? record.events.length : 0),
        0,
      ),
      progressNotifications: count("progress"),
      streams: this.#clients.reduce((sum, { streams }) => sum + streams, 0),
      resumedAtCompaction: count("compacted"),
      endings: this.#endings,
    };
  }

  /** Resolves after `finish` and `stop`. */
  async run(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.run()));
  }

  /**
   * Resolves when every watch was told all up to this revision, which is the last one.
   *
   * @throws Error when one is not told in time.
   */
  async finish(lastRevision: number, options: { readonly withinMs: number }): Promise<void> {
    const late = (): readonly string[] =>
      this.#clients
        .flatMap(({ watches }) => watches)
        .filter(({ nextRevision }) => nextRevision <= lastRevision)
        .map(
          ({ name, from, to, nextRevision }) =>
            `\n${name} of [${from}, ${to}) is not reliable: it was only told of all up to revision ${nextRevision - 1}`,
        );
    await poll(`every watch reaches revision ${lastRevision}`, () => late().length === 0, {
      waitMs: options.withinMs,
      explain: () => late().join(""),
    });
    await this.stop();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.stop()));
  }
}

class ClientWatch implements WatchHistory {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly startRevision: number = FIRST_REVISION;
  readonly records: WatchRecord[] = [];
  /** From where it goes on after a break. */
  nextRevision: number = FIRST_REVISION;

  constructor(name: string, [from, to]: readonly [string, string]) {
    this.name = name;
    this.from = from;
    this.to = to;
  }

  passed(revision: number): void {
    this.nextRevision = Math.max(this.nextRevision, revision + 1);
  }
}

interface WatchingDependencies extends ClientDependencies {
  readonly ended: (reason: string) => void;
}

class WatchingClient {
  readonly watches: readonly ClientWatch[];
  streams = 0;
  readonly #dependencies: WatchingDependencies;
  #stream: WatchClient | null = null;
  #isStopped = false;

  constructor(
    {
      name,
      ranges,
    }: { readonly name: string; readonly ranges: readonly (readonly [string, string])[] },
    dependencies: WatchingDependencies,
  ) {
    this.watches = ranges.map((range, at) => new ClientWatch(`watch ${at} of ${name}`, range));
    this.#dependencies = dependencies;
  }

  async run(): Promise<void> {
    const { places, clientAddress, random } = this.#dependencies;
    while (!this.#isStopped) {
      const place = places[random(places.length)] ?? 0;
      const address = clientAddress(place);
      if (address !== null) {
        await this.#watchAt(place, address);
      }
      // Sometimes long enough for a compaction to pass by.
      await pause(random(2) === 0 ? 10 : random(PAUSE_MS_MAX));
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#stream?.leave();
  }

  async #watchAt(place: number, address: string): Promise<void> {
    const { random, ended } = this.#dependencies;
    const client = WatchClient.connect(address, { hasOwnConnection: true });
    const stream = new WatchStream({ client, place, watches: this.watches });
    this.#stream = client;
    this.streams += 1;
    let heardMs = performance.now();
    let isSilent = false;
    const silenceMs = SILENCE_MS + random(5 * SILENCE_MS);
    const timer = setInterval(() => {
      if (performance.now() - heardMs > silenceMs) {
        isSilent = true;
        void client.leave();
      } else {
        client.requestProgress();
      }
    }, ASK_PROGRESS_MS);
    try {
      stream.openAll();
      while (!this.#isStopped && random(RESPONSES_BEFORE_LEAVING) !== 0) {
        const response = await receive(client);
        const ending = typeof response === "string" ? response : stream.read(response);
        if (ending !== null) {
          if (!this.#isStopped) {
            ended(isSilent ? "the member was silent" : ending);
          }
          break;
        }
        heardMs = performance.now();
      }
    } finally {
      clearInterval(timer);
      await client.leave();
    }
  }
}

/** A text when the stream has ended: the client goes elsewhere, whatever the reason. */
async function receive(client: WatchClient): Promise<etcdserverpb.WatchResponse | string> {
  return await client.receive().then(
    (response) => response ?? "the server has ended the stream",
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

/** The watches of a client on one stream. */
class WatchStream {
  readonly #client: WatchClient;
  readonly #place: number;
  readonly #watches: readonly ClientWatch[];
  readonly #asked = new Map<number, ClientWatch>();
  /** Those that the server has confirmed: only they are meant by progress of the whole stream. */
  readonly #open = new Map<number, ClientWatch>();
  #ids = 0;

  constructor(facts: {
    readonly client: WatchClient;
    readonly place: number;
    readonly watches: readonly ClientWatch[];
  }) {
    this.#client = facts.client;
    this.#place = facts.place;
    this.#watches = facts.watches;
  }

  openAll(): void {
    for (const watch of this.#watches) {
      this.#ask(watch);
    }
  }

  /** Why the stream is of no more use; null while it is. */
  read(response: etcdserverpb.WatchResponse): string | null {
    const { watchId, created, canceled, events } = response;
    const revision = response.header?.revision ?? 0;
    const watch = this.#open.get(watchId);
    if (canceled) {
      return this.#canceled(response);
    }
    if (created) {
      const asked = this.#asked.get(watchId);
      if (asked !== undefined) {
        this.#open.set(watchId, asked);
      }
    } else if (watchId === -1) {
      for (const each of this.#open.values()) {
        progressed(each, revision);
      }
    } else if (watch !== undefined && events.length === 0) {
      progressed(watch, revision);
    } else if (watch !== undefined) {
      const told = events.map(({ type, kv }) => ({
        revision: kv?.modRevision ?? 0,
        key: textOf(kv?.key),
        value: type === DELETE ? null : textOf(kv?.value),
      }));
      watch.records.push({ kind: "events", events: told });
      watch.passed(told.at(-1)?.revision ?? 0);
    }
    return null;
  }

  #ask(watch: ClientWatch): void {
    this.#ids += 1;
    const startRevision = watch.nextRevision;
    this.#asked.set(this.#ids, watch);
    watch.records.push({ kind: "opened", place: this.#place, startRevision });
    this.#client.create({
      key: watch.from,
      rangeEnd: watch.to,
      watchId: this.#ids,
      startRevision,
      progressNotify: true,
    });
  }

  #canceled({ watchId, compactRevision, cancelReason }: etcdserverpb.WatchResponse): string | null {
    const watch = this.#asked.get(watchId);
    this.#asked.delete(watchId);
    this.#open.delete(watchId);
    if (watch === undefined || compactRevision === 0) {
      return `watch canceled: ${cancelReason}`;
    }
    watch.records.push({ kind: "compacted", revision: compactRevision });
    watch.passed(compactRevision - 1);
    this.#ask(watch);
    return null;
  }
}

function progressed(watch: ClientWatch, revision: number): void {
  watch.records.push({ kind: "progress", revision });
  watch.passed(revision);
}

function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
