import { setTimeout as pause } from "node:timers/promises";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { assertNever } from "../../../src/utils/assert.ts";
import type { GrpcAnswer, GrpcChannel } from "../../support/grpc-channel.ts";
import type { RegisterInput, RegisterOutput } from "../../support/register-model.ts";
import { type ClientDependencies, connectToAny } from "./roaming-client.ts";
import type { RegisterHistory } from "./register-history.ts";
import { ChaosViolation } from "./violation.ts";
import type { AcknowledgedWrite, WriteLog } from "./write-log.ts";

export interface WorkloadOptions {
  readonly clients: number;
  readonly requestTimeoutMs: number;
  /** How long each client waits between two requests. By default it does not wait. */
  readonly pauseMs?: number;
  /** By default a value is stored as the text that the history has. */
  readonly values?: ValueCodec;
}

/** Converts between the short text that stands for a value in a history and the stored bytes. */
export interface ValueCodec {
  bytesOf(text: string): Uint8Array;
  textOf(bytes: Uint8Array): string;
}

const PLAIN_VALUES: ValueCodec = {
  bytesOf: (text) => Buffer.from(text),
  textOf: (bytes) => Buffer.from(bytes).toString(),
};

/** What clients do while faults come. */
export interface Load {
  /** Resolves when the signal is aborted and every request has its end. */
  run(signal: AbortSignal): Promise<void>;
  /**
   * One linearizable read of every key that was ever written, into the history: what was
   * acknowledged must be there.
   *
   * @throws ChaosViolation when no member answers for long.
   */
  readAll(): Promise<void>;
}

export interface WorkloadDependencies extends ClientDependencies {
  readonly history: RegisterHistory;
  /** Is told of every acknowledged write. */
  readonly writes: Pick<WriteLog, "add">;
}

export const NO_ANSWER_MS_MAX = 60_000;

/**
 * The codes with which a member says that a write certainly did not happen
 * (docs/using/errors.md); every other failure leaves it open.
 */
const CERTAINLY_NOT: ReadonlySet<number> = new Set([3, 8, 9, 14]);

/**
 * Clients that put, read and compare-and-swap at any member, and write down what they asked, when,
 * and what they were told.
 */
export class Workload implements Load {
  readonly #options: WorkloadOptions;
  readonly #dependencies: WorkloadDependencies;
  readonly #history: RegisterHistory;

  constructor(options: WorkloadOptions, dependencies: WorkloadDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#history = dependencies.history;
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all(Array.from({ length: this.#options.clients }, () => this.#runClient(signal)));
  }

  async readAll(): Promise<void> {
    const names = this.#history.keyNames;
    let channel = connectToAny(this.#dependencies);
    let answeredMs = performance.now();
    for (let at = 0; at < names.length; ) {
      const input: RegisterInput = { kind: "get", key: names[at]! };
      const isDone = channel !== null && (await this.#request(channel, input));
      if (isDone) {
        at += 1;
        answeredMs = performance.now();
      } else {
        channel?.close();
        if (performance.now() - answeredMs > NO_ANSWER_MS_MAX) {
          throw new ChaosViolation(
            `all faults are over, and no member answers a read of ${names[at]} for ${NO_ANSWER_MS_MAX / 1000} s`,
          );
        }
        await pause(50);
        channel = connectToAny(this.#dependencies);
      }
    }
    channel?.close();
  }

  async #runClient(signal: AbortSignal): Promise<void> {
    let channel: GrpcChannel | null = null;
    while (!signal.aborted) {
      channel ??= connectToAny(this.#dependencies);
      if (channel === null || !(await this.#request(channel, this.#history.draw()))) {
        channel?.close();
        channel = null;
        await pause(10);
      } else if (this.#dependencies.random(200) === 0) {
        channel.close();
        channel = null;
      }
      if (this.#options.pauseMs !== undefined) {
        await pause(this.#options.pauseMs);
      }
    }
    channel?.close();
  }

  /** False where the client should look for another member. */
  async #request(channel: GrpcChannel, input: RegisterInput): Promise<boolean> {
    const asked = this.#history.ask(input);
    const { values = PLAIN_VALUES } = this.#options;
    const { path, bytes } = encode(input, values);
    const answer = await channel.unary(path, bytes, {
      timeoutMs: this.#options.requestTimeoutMs,
    });
    if (answer.kind === "answered") {
      asked.answered(decode(input, answer.message, values));
      if (input.kind !== "get") {
        this.#dependencies.writes.add(readWrite(input, answer.message));
      }
      return true;
    }
    this.#history.noteFailure(
      answer.kind === "lost" ? "connection lost" : `${answer.code} ${answer.message}`,
    );
    if (mayHaveHappened(answer)) {
      asked.unknown();
    }
    return false;
  }
}

function mayHaveHappened(answer: Exclude<GrpcAnswer, { readonly kind: "answered" }>): boolean {
  return answer.kind === "lost" ? answer.mayBeSent : !CERTAINLY_NOT.has(answer.code);
}

function encode(
  input: RegisterInput,
  values: ValueCodec,
): { readonly path: string; readonly bytes: Uint8Array } {
  const pb = etcdserverpb;
  const key = Buffer.from(input.key);
  switch (input.kind) {
    case "get":
      return { path: "/etcdserverpb.KV/Range", bytes: pb.RangeRequest.encode({ key }).finish() };
    case "put":
      return {
        path: "/etcdserverpb.KV/Put",
        bytes: pb.PutRequest.encode({ key, value: values.bytesOf(input.value) }).finish(),
      };
    case "delete":
      return {
        path: "/etcdserverpb.KV/DeleteRange",
        bytes: pb.DeleteRangeRequest.encode({ key }).finish(),
      };
    case "compareAndSwap":
      return {
        path: "/etcdserverpb.KV/Txn",
        bytes: pb.TxnRequest.encode({
          compare: [
            input.expected === null
              ? { key, target: pb.Compare.CompareTarget.CREATE, createRevision: 0 }
              : {
                  key,
                  target: pb.Compare.CompareTarget.VALUE,
                  value: values.bytesOf(input.expected),
                },
          ],
          success: [{ requestPut: { key, value: values.bytesOf(input.value) } }],
        }).finish(),
      };
    case "append":
      throw new RangeError("the key-value API has no append");
    default:
      return assertNever(input);
  }
}

/** What has changed, and at which revision. */
function readWrite(
  input: Exclude<RegisterInput, { readonly kind: "get" }>,
  message: Buffer,
): AcknowledgedWrite {
  const { key } = input;
  switch (input.kind) {
    case "put": {
      const { header } = etcdserverpb.PutResponse.decode(message);
      return { revision: header?.revision ?? 0, changes: [{ key, value: input.value }] };
    }
    case "delete": {
      const { header, deleted } = etcdserverpb.DeleteRangeResponse.decode(message);
      return {
        revision: header?.revision ?? 0,
        changes: deleted === 0 ? [] : [{ key, value: null }],
      };
    }
    case "compareAndSwap": {
      const { header, succeeded } = etcdserverpb.TxnResponse.decode(message);
      return {
        revision: header?.revision ?? 0,
        changes: succeeded ? [{ key, value: input.value }] : [],
      };
    }
    case "append":
      throw new RangeError("the key-value API has no append");
    default:
      return assertNever(input);
  }
}

function decode(input: RegisterInput, message: Buffer, values: ValueCodec): RegisterOutput {
  switch (input.kind) {
    case "get": {
      const [row] = etcdserverpb.RangeResponse.decode(message).kvs;
      return {
        kind: "value",
        value: row === undefined ? null : values.textOf(row.value ?? Buffer.alloc(0)),
      };
    }
    case "compareAndSwap":
      return {
        kind: "swapped",
        succeeded: etcdserverpb.TxnResponse.decode(message).succeeded,
      };
    case "put":
    case "delete":
    case "append":
      return { kind: "done" };
    default:
      return assertNever(input);
  }
}
