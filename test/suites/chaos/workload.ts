import { etcdserverpb } from "../../../src/gen/proto.js";
import { assertNever } from "../../../src/utils/assert.ts";
import {
  type Attempt,
  LedgerWriter,
  type Outcome,
  outcomeOfAnswer,
} from "../../support/ledger-writer.ts";
import { poll } from "../../support/poll.ts";
import type { RegisterInput, RegisterOutput } from "../../support/register-model.ts";
import { type ClientDependencies, RoamingClient } from "./roaming-client.ts";
import type { RegisterHistory } from "./register-history.ts";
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
   * @throws Error when no member answers for long.
   */
  readAll(): Promise<void>;
}

export interface WorkloadDependencies extends ClientDependencies {
  readonly history: RegisterHistory;
  /** Is told of every acknowledged write. */
  readonly writes: Pick<WriteLog, "add">;
}

export const NO_ANSWER_MS_MAX = 60_000;
const RETRY_MS = 10;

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
    const { clients: loops, pauseMs = 0 } = this.#options;
    const clients = Array.from({ length: loops }, () => this.#connect());
    const request = async ({ loop }: Attempt): Promise<Outcome> => {
      const outcome = await this.#request(clients[loop]!, this.#history.draw());
      if (this.#dependencies.random(200) === 0) {
        clients[loop]!.close();
      }
      return outcome;
    };
    const writer = new LedgerWriter(request, {
      loops,
      pauseMs: ({ outcome }) => pauseMs + (outcome === "acknowledged" ? 0 : RETRY_MS),
      signal,
    });
    await writer.ended().finally(() => clients.forEach((client) => client.close()));
  }

  async readAll(): Promise<void> {
    const client = this.#connect();
    try {
      for (const key of this.#history.keyNames) {
        await poll(
          `a member answers a read of ${key} after all faults are over`,
          async () => (await this.#request(client, { kind: "get", key })) === "acknowledged",
          { waitMs: NO_ANSWER_MS_MAX, everyMs: 50 },
        );
      }
    } finally {
      client.close();
    }
  }

  #connect(): RoamingClient {
    return new RoamingClient({ timeoutMs: this.#options.requestTimeoutMs }, this.#dependencies);
  }

  async #request(client: RoamingClient, input: RegisterInput): Promise<Outcome> {
    const asked = this.#history.ask(input);
    const { values = PLAIN_VALUES } = this.#options;
    const { path, bytes } = encode(input, values);
    const answer = await client.ask(path, bytes);
    const outcome = outcomeOfAnswer(answer);
    if (answer.kind === "answered") {
      asked.answered(decode(input, answer.message, values));
      if (input.kind !== "get") {
        this.#dependencies.writes.add(readWrite(input, answer.message));
      }
    } else {
      this.#history.noteFailure(
        answer.kind === "lost" ? "connection lost" : `${answer.code} ${answer.message}`,
      );
    }
    if (outcome === "unknown") {
      asked.unknown();
    }
    return outcome;
  }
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
