import { describe, expect, it } from "vitest";
import type { etcdserverpb } from "../../../../src/gen/proto.js";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import type {
  KvCommand,
  KvTxnOperation,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { Random } from "../../../support/random.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import { StoredKv } from "../../../support/stored-kv.ts";
import { showEvent, showResponse, type WatchClient } from "../../../support/watch-client.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { sized } from "../../../support/test-size.ts";
import { txn, WatchDriver } from "./watch-driver.ts";

const SEEDS = (process.env["WATCH_SEEDS"] ?? sized({ short: "1", full: "1,2,3,4" }))
  .split(",")
  .map(Number);
const STEPS = 400;
const { NOPUT, NODELETE } = pb.WatchCreateRequest.FilterType;
const FILTERS = [[], [], [], [NOPUT], [NODELETE]];
const LEFT = new RpcError(RPC_CODE.CANCELLED, "the client has left");
const LETTERS = ["a", "b", "c", "d", "e"];

interface ModelEvent {
  readonly revision: number;
  readonly kind: "put" | "delete";
  readonly key: string;
  readonly plain: string;
  readonly withPrevious: string;
}

/** What every watch must be told, in a form that shares nothing with the store. */
class Model {
  readonly events: ModelEvent[] = [];
  compactedRevision = -1;
  readonly #records = new Map<string, string>();
  #revision = 1;

  apply(operations: readonly KvTxnOperation[]): void {
    const revision = this.#revision + 1;
    for (const operation of operations) {
      const key = Buffer.from(operation.type === "put" ? operation.key : "").toString();
      if (operation.type === "put") {
        const record = `${key}=${shorten(Buffer.from(operation.value).toString())}@${revision}`;
        this.#add({ revision, kind: "put", key, plain: record });
        this.#records.set(key, record);
      } else if (operation.type === "deleteRange") {
        const [start, end] = [operation.key, operation.rangeEnd].map((bytes) =>
          Buffer.from(bytes).toString(),
        );
        const gone = [...this.#records.keys()].filter((one) => one >= start! && one < end!).sort();
        for (const deleted of gone) {
          this.#add({
            revision,
            kind: "delete",
            key: deleted,
            plain: `delete ${deleted}=@${revision}`,
          });
          this.#records.delete(deleted);
        }
      }
    }
    this.#revision = this.events.at(-1)?.revision ?? 1;
  }

  #add(event: Omit<ModelEvent, "withPrevious">): void {
    const previous = this.#records.get(event.key);
    const withPrevious = previous === undefined ? event.plain : `${event.plain} was ${previous}`;
    this.events.push({ ...event, withPrevious });
  }
}

function shorten(value: string): string {
  return value.length > 20 ? `${value.length} bytes` : value;
}

/** One watch, as its client sees it: it checks everything that it is told. */
class Watcher {
  readonly #model: Model;
  readonly #request: etcdserverpb.WatchCreateRequest.$Shape;
  readonly #isWanted: (event: ModelEvent) => boolean;
  #from = 0;
  /** Everything up to this event was told, or is not wanted. */
  #at = 0;
  #known = 0;
  isOver = false;

  constructor(
    model: Model,
    watch: {
      readonly request: etcdserverpb.WatchCreateRequest.$Shape;
      readonly isWanted: (event: ModelEvent) => boolean;
    },
  ) {
    this.#model = model;
    this.#request = watch.request;
    this.#isWanted = watch.isWanted;
  }

  created({ header }: etcdserverpb.WatchResponse): void {
    const { startRevision } = this.#request;
    this.#from = startRevision || (header?.revision ?? 0) + 1;
  }

  take(response: etcdserverpb.WatchResponse): void {
    const said = showResponse(response);
    const { events, compactRevision, fragment, header } = response;
    if (compactRevision !== 0) {
      expect(compactRevision, said).toBeGreaterThan(this.#known);
      this.isOver = true;
      return;
    }
    for (const event of events) {
      const next = this.#next();
      const expected = this.#request.prevKv === true ? next?.withPrevious : next?.plain;
      // The message may have been made before a compaction or after it.
      const isCompacted = (next?.revision ?? 0) <= this.#model.compactedRevision;
      expect(
        isCompacted ? [expected, next?.plain] : [expected],
        `${said}; known was ${this.#known}`,
      ).toContain(showEvent(event));
      this.#at += 1;
    }
    const revision = header?.revision ?? 0;
    expect(revision, said).toBeGreaterThanOrEqual(this.#known);
    this.#known = fragment ? revision - 1 : revision;
    // Neither progress nor events of a revision are ahead of what is still to come.
    expect(this.#next()?.revision ?? Infinity, said).toBeGreaterThan(this.#known);
  }

  #next(): ModelEvent | undefined {
    const { events } = this.#model;
    for (; ; this.#at += 1) {
      const event = events[this.#at];
      if (event === undefined || (event.revision >= this.#from && this.#isWanted(event))) {
        return event;
      }
    }
  }
}

/** A client that reads only as many responses as it is allowed to. */
class Reader {
  readonly client: WatchClient;
  readonly watchers = new Map<number, Watcher>();
  readonly #wanted: Watcher[] = [];
  #allowed = 0;
  #wake: () => void = () => undefined;
  /** The highest revision that all its watches were told. */
  progress = 0;
  /** It has got a part of a revision. etcd's client loses what comes between the parts. */
  #divided: number | null = null;
  readonly #reading: Promise<void>;
  readonly #leaving = new AbortController();
  #failure: { readonly error: unknown } | null = null;

  constructor(watch: WatchDriver) {
    this.client = watch.open(fakeContext({ signal: this.#leaving.signal }));
    this.#reading = this.#read().catch((error: unknown) => {
      this.#failure = { error };
    });
  }

  /** @throws what a watcher has found. */
  check(): void {
    if (this.#failure !== null) {
      throw this.#failure.error;
    }
  }

  async leave(): Promise<void> {
    this.#leaving.abort(LEFT);
    await this.#reading;
    expect(this.#failure?.error).toBe(LEFT);
  }

  create(watcher: Watcher, request: etcdserverpb.WatchCreateRequest.$Shape): void {
    this.#wanted.push(watcher);
    this.client.send({ createRequest: request });
  }

  allow(responses: number): void {
    this.#allowed += responses;
    this.#wake();
  }

  async #read(): Promise<void> {
    for (;;) {
      while (this.#allowed <= 0) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
      this.#allowed -= 1;
      const response = await this.client.receive();
      if (response === null) {
        return;
      }
      const { watchId, created, canceled, compactRevision, fragment } = response;
      expect(watchId, showResponse(response)).toBe(this.#divided ?? watchId);
      this.#divided = fragment ? watchId : null;
      if (created) {
        const watcher = this.#wanted.shift()!;
        watcher.created(response);
        this.watchers.set(watchId, watcher);
      } else if (watchId === -1) {
        for (const watcher of this.watchers.values()) {
          watcher.take(response);
        }
        this.progress = response.header?.revision ?? 0;
      } else if (canceled && compactRevision === 0) {
        this.watchers.delete(watchId);
      } else {
        const watcher = this.watchers.get(watchId);
        expect(watcher, `a watch that nobody created: ${showResponse(response)}`).toBeDefined();
        watcher!.take(response);
        if (watcher!.isOver) {
          this.watchers.delete(watchId);
        }
      }
    }
  }
}

function randomOperations(random: Random): readonly KvTxnOperation[] {
  const value = (): string => "x".repeat(random.chance(10) ? random.below(3000) : random.below(9));
  if (random.chance(20)) {
    const start = random.pick(LETTERS);
    return [remove(start, `${start}${random.below(5)}`)];
  }
  return random
    .some(LETTERS)
    .slice(0, random.chance(80) ? 1 : 5)
    .map((letter) => put(letter + random.below(5), value()));
}

describe("watches", () => {
  it.each(SEEDS)(
    "neither lose, double nor reorder an event, whatever happens meanwhile, with seed %i",
    async (seed) => {
      const random = new Random(seed);
      const watch = await WatchDriver.create({
        historyBytesMax: 20_000,
        messagesBytesMax: 30_000,
        fragmentBytesMax: 4000,
      });
      const leader = await StoredKv.create();
      const model = new Model();
      const readers = [0, 1, 2, 3].map(() => new Reader(watch));
      /** What the member has not applied yet. */
      const behind: KvCommand[] = [];
      const catchUp = async (): Promise<void> => {
        await watch.kv.apply(...behind.splice(0));
      };
      for (let step = 0; step < STEPS; step += 1) {
        const kind = random.below(100);
        if (kind < 65) {
          const operations = randomOperations(random);
          const command = operations.length === 1 ? operations[0] : txn(...operations);
          model.apply(operations);
          behind.push(command as KvCommand);
          await leader.apply(command as KvCommand);
          if (random.chance(70)) {
            await catchUp();
          }
        } else if (kind < 75) {
          const revision = leader.machine.revision();
          const start = random.pick(LETTERS);
          const end = random.pick(["", "f", `${start}2`]);
          const startRevision = random.chance(30) ? 0 : 1 + random.below(revision + 3);
          const filters = random.pick(FILTERS);
          const request = {
            key: Buffer.from(end === "" ? `${start}1` : start),
            rangeEnd: Buffer.from(end),
            startRevision,
            filters: [...filters],
            prevKv: random.chance(50),
            fragment: random.chance(30),
          };
          const isWanted = ({ kind: what, key }: ModelEvent): boolean =>
            (end === "" ? key === `${start}1` : key >= start && key < end) &&
            !(filters as readonly number[]).includes(what === "put" ? NOPUT : NODELETE);
          const reader = random.pick(readers);
          reader.create(new Watcher(model, { request, isWanted }), request);
        } else if (kind < 80) {
          random.pick(readers).client.requestProgress();
        } else if (kind < 84) {
          const revision = watch.kv.machine.revision() - random.below(60);
          model.compactedRevision = Math.max(model.compactedRevision, revision);
          for (const command of [{ type: "compact", revision }, { type: "sweep" }] as const) {
            behind.push(command);
            await leader.apply(command);
          }
        } else if (kind < 86 && behind.length > 0) {
          behind.splice(0);
          await watch.kv.install(leader);
        } else if (kind < 88) {
          watch.clock.advance(10_000);
        } else {
          random.pick(readers).allow(random.below(8));
        }
        if (random.chance(30)) {
          await yieldToIo();
        }
      }
      await catchUp();
      for (const reader of readers) {
        reader.allow(Infinity);
        reader.create(new Watcher(model, { request: {}, isWanted: () => false }), {
          key: Buffer.from("z"),
        });
        while (reader.progress < watch.kv.machine.revision()) {
          reader.client.requestProgress();
          await yieldToIo();
          reader.check();
        }
        await reader.leave();
      }
      await leader.close();
    },
  );
});
