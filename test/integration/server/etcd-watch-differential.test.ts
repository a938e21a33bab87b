import { Client, credentials, type ServiceError } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { differentialSeeds, namedSeeds } from "../../support/differential-seeds.ts";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import { Random } from "../../support/random.ts";
import { type KvRequest, RandomKvRequests } from "../../support/random-kv-requests.ts";
import { sized } from "../../support/test-size.ts";
import { showEvent, showResponse, WatchClient } from "../../support/watch-client.ts";

const STEPS = 150;
const SEEDS =
  namedSeeds(process.env["WATCH_DIFFERENTIAL_SEEDS"]) ??
  differentialSeeds(sized({ short: [1], full: [1, 2] }));
const ALL_KEYS_ID = 1000;
/** How often progress is asked for: etcd does not answer before all watches are up to date. */
const ASK_AGAIN_MS = 50;

const pb = etcdserverpb;
const etcd = findEtcd();
const { NOPUT, NODELETE } = pb.WatchCreateRequest.FilterType;
const FILTERS = [[], [], [], [NOPUT], [NODELETE], [NOPUT, NODELETE]];
const KEY_A = Buffer.from("a");
const KEYS = ["", "a", "a\0", "ab", "a\u00ff", "b", "\u00ff"];

function encode({ method, request }: KvRequest): Uint8Array {
  const codecs = {
    Put: pb.PutRequest,
    Range: pb.RangeRequest,
    DeleteRange: pb.DeleteRangeRequest,
    Txn: pb.TxnRequest,
    Compact: pb.CompactionRequest,
  };
  return codecs[method].encode(request).finish();
}

/** One server with one stream of watches. */
class Side {
  readonly #kv: Client;
  readonly #watches: WatchClient;
  /** What every watch was told since the last look, by its id. */
  #heard = new Map<number, string[]>();
  #progressed: (revision: number) => void = () => undefined;
  /** Requests for new watches. */
  #unanswered = 0;
  #isAnswered: () => void = () => undefined;
  /** Ended by a compaction, and the cancellation is not answered yet. */
  readonly #compacted = new Set<number>();
  #allCancelled: () => void = () => undefined;

  constructor(address: string) {
    this.#kv = new Client(address, credentials.createInsecure());
    this.#watches = WatchClient.connect(address);
    void this.#listen();
  }

  /** The store's revision afterwards; null if it was refused. */
  async write(request: KvRequest): Promise<number | null> {
    return await new Promise((resolve) => {
      this.#kv.makeUnaryRequest(
        `/etcdserverpb.KV/${request.method}`,
        (bytes: Uint8Array) => Buffer.from(bytes),
        (bytes: Buffer) => bytes,
        encode(request),
        { deadline: Date.now() + 150_000 },
        (error: ServiceError | null, answer?: Buffer) =>
          // All answers begin with the same header.
          resolve(error === null ? pb.PutResponse.decode(answer!).header!.revision! : null),
      );
    });
  }

  /** Until it is answered, unless it has no answer. */
  async ask(request: etcdserverpb.WatchRequest.$Properties): Promise<void> {
    // Answers come in order, and this one, a refusal, always comes.
    const requests = [request, { createRequest: { key: Buffer.from("b"), rangeEnd: KEY_A } }];
    this.#unanswered = "createRequest" in request ? 2 : 1;
    const answered = new Promise<void>((resolve) => {
      this.#isAnswered = resolve;
    });
    for (const each of requests) {
      this.#watches.send(each);
    }
    await answered;
  }

  /** Waits until all watches are up to date, and tells what they heard. */
  async heard(): Promise<readonly string[]> {
    // With a revision of its own, no late answer to an earlier question can end this one.
    const end = await this.write({ method: "Put", request: { key: Buffer.from("~") } });
    const settled = new Promise<void>((resolve) => {
      this.#progressed = (revision) => {
        if (revision >= (end ?? 0)) {
          resolve();
        }
      };
    });
    const ask = (): void => this.#watches.requestProgress();
    ask();
    const timer = setInterval(ask, ASK_AGAIN_MS);
    await settled;
    clearInterval(timer);
    if (this.#compacted.size > 0) {
      await new Promise<void>((resolve) => {
        this.#allCancelled = resolve;
      });
    }
    const heard = this.#heard;
    this.#heard = new Map();
    const undone = undonePuts(heard.get(ALL_KEYS_ID) ?? []);
    return [...heard]
      .sort(([left], [right]) => left - right)
      .map(([id, said]) => `${id}: ${said.filter((one) => !undone.has(keyOf(one))).join(", ")}`);
  }

  async close(): Promise<void> {
    this.#kv.close();
    await this.#watches.leave();
  }

  async #listen(): Promise<void> {
    for (;;) {
      const response = await this.#watches.receive().catch(() => null);
      if (response === null) {
        return;
      }
      const { watchId, events, created, canceled } = response;
      if (created || canceled) {
        this.#noteState(response);
      } else if (events.length > 0) {
        // How many revisions a response holds is each server's own choice.
        for (const event of events) {
          this.#note(watchId, showEvent(event));
        }
      } else if (watchId === -1) {
        this.#progressed(response.header?.revision ?? 0);
      }
    }
  }

  /** To etcd, a watch that a compaction has ended is not up to date until its client cancels it. */
  #noteState(response: etcdserverpb.WatchResponse): void {
    const { watchId, created, compactRevision } = response;
    if (!created && this.#compacted.delete(watchId)) {
      // Which revision there is by then depends on when the compaction was noticed.
      this.#note(watchId, "cancelled at last");
      if (this.#compacted.size === 0) {
        this.#allCancelled();
      }
    } else {
      this.#note(watchId, showResponse(response));
    }
    if (created) {
      this.#unanswered -= 1;
      if (this.#unanswered === 0) {
        this.#isAnswered();
      }
    }
    if (compactRevision !== 0) {
      this.#compacted.add(watchId);
      this.#watches.cancel(watchId);
    }
  }

  #note(watchId: number, said: string): void {
    this.#heard.set(watchId, [...(this.#heard.get(watchId) ?? []), said]);
  }
}

/** `key@revision` of an event as text, with `=` before the value of a put. */
function keyOf(event: string): string {
  return event.replace(/ was .*/s, "").replace(/=.*@/s, "=@");
}

/**
 * A transaction may put a key and delete it again. Who watches from the past is not told of that
 * put by us, since the value was never visible and is not kept.
 */
function undonePuts(events: readonly string[]): ReadonlySet<string> {
  const keys = new Set(events.map(keyOf));
  return new Set([...keys].filter((key) => keys.has(`delete ${key}`)));
}

/**
 * etcd confirms a watch from the past with the current revision, and we with one before its first
 * event. This lowers the revision of such a response to `revisionMax`.
 */
function lowerCreated(heard: readonly string[], revisionMax: number): readonly string[] {
  const revision = /(?<= r)\d+(?= created(?! canceled))/;
  return heard.map((said) => said.replace(revision, (told) => `${Math.min(+told, revisionMax)}`));
}

/** Many are refused, or begin in the past. */
function nextWatchRequest(
  random: Random,
  { revision, compacted }: { readonly revision: number; readonly compacted: number },
): etcdserverpb.WatchRequest.$Properties {
  if (random.chance(30)) {
    return { cancelRequest: { watchId: random.below(8) } };
  }
  const key = random.pick(KEYS);
  const rangeEnd = random.pick(["", "", "\0", ...KEYS]);
  // Not below 0: etcd 3.6.6 refuses what 3.6.5 replays from the beginning. We continue the watch of
  // keys that have not changed since a compacted revision; etcd does not know that.
  const lowest = Math.max(0, compacted);
  return {
    createRequest: {
      key: Buffer.from(key, "latin1"),
      rangeEnd: Buffer.from(rangeEnd, "latin1"),
      startRevision: random.chance(40) ? 0 : Math.max(lowest, revision + 1 - random.below(40)),
      filters: [...random.pick(FILTERS)],
      prevKv: random.chance(50),
      watchId: random.chance(70) ? 0 : random.below(8),
      fragment: random.chance(20),
    },
  };
}

/**
 * The same writes and the same requests for watches to a real etcd and to a node of ours: every
 * watch must be told the same, in the same order.
 */
describe.skipIf(etcd === null)("watches beside a real etcd (needs etcd)", () => {
  let process: EtcdProcess | null = null;
  let cluster: RaftCluster | null = null;
  let sides: readonly Side[] = [];

  beforeEach(async () => {
    process = await EtcdProcess.start(etcd!.path);
    cluster = await RaftCluster.bootstrap();
    sides = [new Side(process.endpoint), new Side(cluster.node(1).addresses.client)];
  });

  afterEach(async () => {
    await Promise.all(sides.map(async (side) => await side.close()));
    await process?.stop();
    await cluster?.close();
  });

  it.each(SEEDS)("are told the same, with seed %i", async (seed) => {
    const [theirs, ours] = sides;
    const random = new Random(seed);
    const requests = new RandomKvRequests(seed);
    let revision = 1;
    let compacted = 0;
    const all = { key: Buffer.of(0), rangeEnd: Buffer.of(0), watchId: ALL_KEYS_ID };
    for (const side of sides) {
      await side.ask({ createRequest: all });
    }
    for (let step = 0; step < STEPS; step += 1) {
      let said = "";
      let start = 0;
      if (random.chance(25)) {
        const request = nextWatchRequest(random, { revision, compacted });
        said = JSON.stringify(request);
        start = request.createRequest?.startRevision ?? 0;
        await Promise.all(sides.map(async (side) => await side.ask(request)));
      } else {
        const request = requests.next();
        said = `${request.method} ${JSON.stringify(request.request)}`;
        const done = await Promise.all(sides.map(async (side) => await side.write(request)));
        expect(done[1], `seed ${seed}, step ${step}: ${said}`).toBe(done[0]);
        revision = done[0] ?? revision;
        if (request.method === "Compact" && done[0] !== null) {
          compacted = request.request.revision ?? compacted;
        }
      }
      revision += 1;
      let [expected, heard] = [await theirs!.heard(), await ours!.heard()];
      if (start > 0) {
        const before = Math.max(start - 1, 1);
        expected = lowerCreated(expected, before);
        // We skip the compacted revision if none of the watched keys changed in it.
        if (start === compacted) {
          const skipped = new RegExp(` r${start} created(?! canceled)`);
          heard = heard.map((one) => one.replace(skipped, ` r${before} created`));
        }
      }
      expect(heard, `seed ${seed}, step ${step}: ${said}`).toEqual(expected);
    }
  });

  it("are told the current revision once they have caught up, and nothing compacted", async () => {
    const addresses = [process!.endpoint, cluster!.node(1).addresses.client];
    const told = await Promise.all(
      sides.map(async (side, at) => {
        for (const [key, value] of ["a1", "a2", "a3", "b1", "b2"]) {
          const request = { key: Buffer.from(key ?? ""), value: Buffer.from(value ?? "") };
          await side.write({ method: "Put", request });
        }
        await side.write({ method: "Compact", request: { revision: 3, physical: true } });
        const watches = WatchClient.connect(addresses[at] ?? "");
        watches.create({ key: "a", prevKv: true, startRevision: 3 });
        const said = await watches.take(2);
        await watches.leave();
        return said;
      }),
    );

    const events = "0 r6 | a=2@3 | a=3@4 was a=2@3";
    expect(told).toEqual([
      ["0 r6 created", events],
      ["0 r2 created", events],
    ]);
  });
});
