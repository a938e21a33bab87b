import { setTimeout as pause } from "node:timers/promises";
import { etcdserverpb, raft } from "../../../src/gen/proto.js";
import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { LARGE_VALUE_BYTES } from "../../../src/model/key-value.ts";
import { type GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";
import type { Random } from "../../support/random.ts";

const REQUEST_TIMEOUT_MS = 5000;
const KEYS_PER_WRITER = 40;
const CALLERS = 3;
/** The share of the values that are large enough for a value file. */
const LARGE_PERCENT = 15;
/** Codes with which a member says that a write certainly did not happen. */
const CERTAINLY_NOT: ReadonlySet<number> = new Set([3, 8, 9, 14]);

/**
 * What one key may hold: the last acknowledged value, or that of a write whose outcome is unknown.
 * Null: no such key.
 */
interface Expected {
  acknowledged: string | null;
  unknown: string | null | undefined;
}

export interface WritersDependencies {
  /** Client addresses of the members that run now. */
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
  #acknowledgedCount = 0;
  #unknownCount = 0;
  #repeatedCount = 0;
  #isStopping = false;
  #running: Promise<unknown> | null = null;
  #failure: Error | null = null;

  constructor(dependencies: WritersDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws what a writer ended with before its time. */
  get acknowledgedCount(): number {
    if (this.#failure !== null) {
      throw this.#failure;
    }
    return this.#acknowledgedCount;
  }

  get summary(): string {
    return `${this.#acknowledgedCount} writes acknowledged, ${this.#unknownCount} of unknown outcome, ${this.#repeatedCount} of a session repeated and applied once`;
  }

  start(): void {
    const callers = Array.from({ length: CALLERS }, (_, caller) => this.#writeKeys(caller));
    this.#running = Promise.all([...callers, this.#writeInSession()]);
    this.#running.catch((error: unknown) => {
      this.#failure = error instanceof Error ? error : new Error(String(error));
    });
  }

  /** Resolves when every write has its end. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
  }

  /** @returns a sentence for each key that does not hold what it must. */
  compare(rows: readonly etcdserverpb.RangeResponse["kvs"][number][]): readonly string[] {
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

  async #writeKeys(caller: number): Promise<void> {
    const random = this.#dependencies.random.fork(`caller ${caller}`);
    const keys: string[] = [];
    let names = 0;
    let writes = 0;
    let channel: GrpcChannel | null = null;
    while (!this.#isStopping) {
      while (keys.length < KEYS_PER_WRITER) {
        names += 1;
        keys.push(`roll/${caller}/${names}`);
      }
      const at = random.below(keys.length);
      const key = keys[at] ?? "";
      writes += 1;
      const bytes = random.chance(LARGE_PERCENT)
        ? random.between(LARGE_VALUE_BYTES, 4 * LARGE_VALUE_BYTES)
        : random.below(200);
      const value = random.chance(10) ? null : `${writes}-`.padEnd(bytes, `${writes}.`);
      channel ??= this.#connect(random);
      const answer = await channel.unary(...toRequest(key, value, random.chance(30)), {
        timeoutMs: REQUEST_TIMEOUT_MS,
      });
      if (answer.kind === "answered") {
        this.#acknowledgedCount += 1;
        this.#expected.set(key, { acknowledged: value, unknown: undefined });
        if (random.chance(2)) {
          channel.close();
          channel = null;
        }
        continue;
      }
      if (!isCertainlyNot(answer)) {
        // The key is left as it is: what it may hold stays a choice of two.
        this.#unknownCount += 1;
        const before = this.#expected.get(key)?.acknowledged ?? null;
        this.#expected.set(key, { acknowledged: before, unknown: value });
        keys.splice(at, 1);
      }
      channel.close();
      channel = null;
      await pause(20);
    }
    channel?.close();
  }

  /**
   * Each proposal until it is answered, at whatever member, and one in four once more after that:
   * applied once all the same.
   */
  async #writeInSession(): Promise<void> {
    const random = this.#dependencies.random.fork("session");
    const opened = await this.#untilAnswered(random, "OpenSession", new Uint8Array(0));
    const clientId = raft.v1.OpenSessionResponse.decode(opened).clientId;
    for (let sequence = 1; !this.#isStopping; sequence += 1) {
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
        clientId,
        acknowledged: sequence - 1,
        data,
      }).finish();
      const first = await this.#untilAnswered(random, "Propose", request);
      this.#acknowledgedCount += 1;
      this.#sessionWrites.set(key, (this.#sessionWrites.get(key) ?? 0) + 1);
      if (random.chance(25)) {
        const again = await this.#untilAnswered(random, "Propose", request);
        const results = [first, again].map((bytes) => raft.v1.ProposeResponse.decode(bytes).result);
        if (!Buffer.from(results[0] ?? []).equals(Buffer.from(results[1] ?? []))) {
          throw new Error(`sequence ${sequence} of the session was answered in two ways`);
        }
        this.#repeatedCount += 1;
      }
    }
  }

  async #untilAnswered(random: Random, method: string, request: Uint8Array): Promise<Buffer> {
    for (;;) {
      const channel = this.#connect(random);
      const answer = await channel.unary(`/raft.v1.Client/${method}`, request, {
        timeoutMs: REQUEST_TIMEOUT_MS,
      });
      channel.close();
      if (answer.kind === "answered") {
        return answer.message;
      }
      await pause(20);
    }
  }

  #connect(random: Random): GrpcChannel {
    return GrpcChannel.open(random.pick(this.#dependencies.addresses()));
  }
}

function shown(value: string | null): string {
  return value === null ? "nothing" : `${value.slice(0, 20)} (${value.length} bytes)`;
}

function isCertainlyNot(answer: Exclude<GrpcAnswer, { readonly kind: "answered" }>): boolean {
  return answer.kind === "lost" ? !answer.mayBeSent : CERTAINLY_NOT.has(answer.code);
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
