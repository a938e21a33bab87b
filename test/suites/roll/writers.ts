import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { LARGE_VALUE_BYTES } from "../../../src/model/key-value.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { LedgerWriter, type Outcome, outcomeOfAnswer } from "../../support/ledger-writer.ts";
import { poll } from "../../support/poll.ts";
import type { Random } from "../../support/random.ts";
import type { RollingCluster } from "./rolling-cluster.ts";

const REQUEST_TIMEOUT_MS = 5000;
const KEYS_PER_WRITER = 40;
const CALLERS = 3;
/** The share of the values that are large enough for a value file. */
const LARGE_PERCENT = 15;
const RETRY_MS = 20;

/**
 * What one key may hold: the last acknowledged value, or that of a write whose outcome is unknown.
 * Null: no such key.
 */
interface Expected {
  acknowledged: string | null;
  unknown: string | null | undefined;
}

/** The state of one loop that writes keys. */
interface Caller {
  readonly random: Random;
  /** The keys whose values are certain. Only these are written again. */
  readonly keys: string[];
  channel: GrpcChannel | null;
}

export interface WritersDependencies {
  /** Returns the client addresses of the members, at least one. */
  readonly addresses: () => readonly string[];
  readonly random: Random;
}

/**
 * Clients that write without end, each at any member and on keys of its own, and know what must be
 * there in the end.
 */
export class Writers {
  readonly #dependencies: WritersDependencies;
  readonly #expected = new Map<string, Expected>();
  /** Of the session's writer: how often each key was written. */
  readonly #sessionWrites = new Map<string, number>();
  readonly #callers: readonly Caller[];
  readonly #keyWriter: LedgerWriter;
  readonly #sessionWriter: LedgerWriter;
  #clientId: number | null = null;
  #repeatedCount = 0;

  /** Starts to write at once. */
  constructor(dependencies: WritersDependencies) {
    this.#dependencies = dependencies;
    this.#callers = Array.from({ length: CALLERS }, (_, caller) => ({
      random: dependencies.random.fork(`caller ${caller}`),
      keys: Array.from({ length: KEYS_PER_WRITER }, (_, name) => `roll/${caller}/${name}`),
      channel: null,
    }));
    this.#keyWriter = new LedgerWriter(
      ({ loop, number }) => this.#writeKey(this.#callers[loop]!, number),
      { loops: CALLERS, pauseMs: ({ outcome }) => (outcome === "acknowledged" ? 0 : RETRY_MS) },
    );
    const random = dependencies.random.fork("session");
    this.#sessionWriter = new LedgerWriter(
      ({ number }) => this.#writeInSession(random, number + 1),
      { pauseMs: 0 },
    );
  }

  /** @throws the error with which a writer has ended early. */
  get acknowledgedCount(): number {
    this.#keyWriter.checkNoError();
    this.#sessionWriter.checkNoError();
    return this.#keyWriter.acknowledged.length + this.#sessionWriter.acknowledged.length;
  }

  get summary(): string {
    return `${this.acknowledgedCount} writes acknowledged, ${this.#keyWriter.unknown.length} of unknown outcome, ${this.#repeatedCount} of a session repeated and applied once`;
  }

  /** Resolves when every write has its end. */
  async stop(): Promise<void> {
    await Promise.all([this.#keyWriter.stop(), this.#sessionWriter.stop()]);
    for (const { channel } of this.#callers) {
      channel?.close();
    }
  }

  /** @throws Error if a member holds something else than was written. Stop the writers first. */
  async check(cluster: Pick<RollingCluster, "members" | "read">): Promise<void> {
    for (const nodeId of cluster.members) {
      const problems = this.#compare(await cluster.read(nodeId, "roll/"));
      if (problems.length > 0) {
        throw new Error(
          `node ${nodeId} holds something else than was written: ${problems.join("; ")}`,
        );
      }
    }
  }

  /** @returns a sentence for each key that does not hold what it must. */
  #compare(rows: readonly etcdserverpb.RangeResponse["kvs"][number][]): readonly string[] {
    const found = new Map(rows.map((row) => [Buffer.from(row.key ?? []).toString(), row]));
    const problems: string[] = [];
    for (const [key, { acknowledged, unknown }] of this.#expected) {
      const row = found.get(key);
      const value = row === undefined ? null : Buffer.from(row.value ?? []).toString();
      if (value !== acknowledged && value !== unknown) {
        problems.push(
          `${key} holds ${shown(value)}, acknowledged is ${shown(acknowledged)}${unknown === undefined ? "" : `, of unknown outcome ${shown(unknown)}`}`,
        );
      }
    }
    for (const [key, writes] of this.#sessionWrites) {
      const version = found.get(key)?.version ?? 0;
      if (version !== writes) {
        problems.push(
          `${key} was written ${writes} times in a session and is of version ${version}`,
        );
      }
    }
    return problems;
  }

  async #writeKey(caller: Caller, number: number): Promise<Outcome> {
    const { random, keys } = caller;
    const at = random.below(keys.length);
    const key = keys[at] ?? "";
    const bytes = random.chance(LARGE_PERCENT)
      ? random.between(LARGE_VALUE_BYTES, 4 * LARGE_VALUE_BYTES)
      : random.below(200);
    const value = random.chance(10) ? null : `${number}-`.padEnd(bytes, `${number}.`);
    const channel = (caller.channel ??= this.#connect(random));
    const request = toRequest(key, value, random.chance(30));
    const outcome = outcomeOfAnswer(
      await channel.unary(...request, { timeoutMs: REQUEST_TIMEOUT_MS }),
    );
    if (outcome === "acknowledged") {
      this.#expected.set(key, { acknowledged: value, unknown: undefined });
    } else if (outcome === "unknown") {
      // A new key takes the place of this one, so that it can only hold one of two values.
      const before = this.#expected.get(key)?.acknowledged ?? null;
      this.#expected.set(key, { acknowledged: before, unknown: value });
      keys[at] = `roll/after-unknown/${number}`;
    }
    if (outcome !== "acknowledged" || random.chance(2)) {
      channel.close();
      caller.channel = null;
    }
    return outcome;
  }

  /**
   * Sends a proposal to any member until it is answered, and one in four once more after that. It
   * must still be applied only once.
   */
  async #writeInSession(random: Random, sequence: number): Promise<Outcome> {
    this.#clientId ??= raft.v1.OpenSessionResponse.decode(
      await this.#untilAnswered(random, "OpenSession", new Uint8Array(0)),
    ).clientId;
    const key = `roll/session/${random.below(20)}`;
    const data = encodeKvCommand({
      type: "put",
      key: Buffer.from(key),
      value: Buffer.from(String(sequence)),
      lease: 0,
      prevKv: true,
      ignoreValue: false,
      ignoreLease: false,
    });
    const request = raft.v1.ProposeRequest.encode({
      sequence,
      clientId: this.#clientId,
      acknowledged: sequence - 1,
      data,
    }).finish();
    const first = await this.#untilAnswered(random, "Propose", request);
    this.#sessionWrites.set(key, (this.#sessionWrites.get(key) ?? 0) + 1);
    if (random.chance(25)) {
      const again = await this.#untilAnswered(random, "Propose", request);
      const results = [first, again].map((bytes) => raft.v1.ProposeResponse.decode(bytes).result);
      if (!Buffer.from(results[0] ?? []).equals(Buffer.from(results[1] ?? []))) {
        throw new Error(`sequence ${sequence} of the session was answered in two ways`);
      }
      this.#repeatedCount += 1;
    }
    return "acknowledged";
  }

  async #untilAnswered(random: Random, method: string, request: Uint8Array): Promise<Buffer> {
    const ask = async (): Promise<Buffer | null> => {
      const channel = this.#connect(random);
      const answer = await channel.unary(`/raft.v1.Client/${method}`, request, {
        timeoutMs: REQUEST_TIMEOUT_MS,
      });
      channel.close();
      return answer.kind === "answered" ? answer.message : null;
    };
    return await poll(`${method} is answered`, ask, { everyMs: RETRY_MS });
  }

  #connect(random: Random): GrpcChannel {
    return GrpcChannel.open(random.pick(this.#dependencies.addresses()));
  }
}

function shown(value: string | null): string {
  return value === null ? "nothing" : `${value.slice(0, 20)} (${value.length} bytes)`;
}

/** Null deletes the key. A put may come as a transaction, which is a record of another kind. */
function toRequest(
  name: string,
  text: string | null,
  isTxn: boolean,
): readonly [path: string, bytes: Uint8Array] {
  const pb = etcdserverpb;
  const key = Buffer.from(name);
  if (text === null) {
    return ["/etcdserverpb.KV/DeleteRange", pb.DeleteRangeRequest.encode({ key }).finish()];
  }
  const put = { key, value: Buffer.from(text) };
  return isTxn
    ? [
        "/etcdserverpb.KV/Txn",
        pb.TxnRequest.encode({
          compare: [{ key, target: pb.Compare.CompareTarget.VERSION, version: -1 }],
          failure: [{ requestPut: put }],
        }).finish(),
      ]
    : ["/etcdserverpb.KV/Put", pb.PutRequest.encode(put).finish()];
}
