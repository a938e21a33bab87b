import { LARGE_VALUE_BYTES } from "../../../src/model/key-value.ts";
import type { Operation } from "../../support/linearizability.ts";
import type { RegisterInput, RegisterOutput } from "../../support/register-model.ts";

/** Every so many values, one is large enough for a value file. */
const LARGE_EVERY = 8;

export interface RegisterOptions {
  /**
   * Keys in use at one time; a key is retired after so many requests, so that each history stays
   * short.
   */
  readonly keys: number;
  readonly requestsPerKey: number;
  /**
   * True: most commands append to a value, which shows all that took effect twice. etcd's API has
   * no such command.
   */
  readonly appends: boolean;
  /** The oldest retired keys beyond this number are deleted. By default all of them stay. */
  readonly retiredKeysMax?: number;
  /** Returns a value that was never written before. By default values are numbered texts. */
  readonly newValue?: () => string;
}

export interface WorkloadResult {
  readonly acknowledgedWrites: number;
  readonly acknowledgedReads: number;
  readonly unknownWrites: number;
  readonly refused: ReadonlyMap<string, number>;
  readonly longestPauseMs: number;
}

export type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

/** A request under way. At most one of the two is called; neither if it certainly did nothing. */
export interface AskedRegister {
  answered(output: RegisterOutput): void;
  unknown(): void;
}

/** Draws what clients ask of single keys, and notes when they did and what they were told. */
export class RegisterHistory {
  readonly #options: RegisterOptions;
  readonly #random: (bound: number) => number;
  readonly #operations: RegisterOperation[] = [];
  readonly #keys: { readonly name: string; requests: number }[] = [];
  /** The retired keys that may still have a value, oldest first. */
  readonly #retired = new Set<string>();
  readonly #known = new Map<string, string | null>();
  readonly #refused = new Map<string, number>();
  #moment = 0;
  #values = 0;
  #keyNames = 0;
  #acknowledgedWrites = 0;
  #acknowledgedReads = 0;
  #unknownWrites = 0;
  #lastAcknowledgedMs = performance.now();
  #longestPauseMs = 0;

  constructor(
    options: RegisterOptions,
    dependencies: { readonly random: (bound: number) => number },
  ) {
    this.#options = options;
    this.#random = dependencies.random;
    for (let at = 0; at < options.keys; at++) {
      this.#keys.push(this.#newKey());
    }
  }

  get operations(): readonly RegisterOperation[] {
    return this.#operations;
  }

  /** Of every key that was ever asked about. */
  get keyNames(): readonly string[] {
    return [...new Set(this.#operations.map(({ input }) => input.key))];
  }

  get result(): WorkloadResult {
    return {
      acknowledgedWrites: this.#acknowledgedWrites,
      acknowledgedReads: this.#acknowledgedReads,
      unknownWrites: this.#unknownWrites,
      refused: this.#refused,
      longestPauseMs: this.#longestPauseMs,
    };
  }

  draw(): RegisterInput {
    const random = this.#random;
    const [oldest] = this.#retired;
    const { retiredKeysMax = Infinity, newValue } = this.#options;
    if (oldest !== undefined && this.#retired.size > retiredKeysMax && random(10) === 0) {
      return { kind: "delete", key: oldest };
    }
    const at = random(this.#keys.length);
    let key = this.#keys[at]!;
    if (key.requests >= this.#options.requestsPerKey) {
      this.#retired.add(key.name);
      key = this.#newKey();
      this.#keys[at] = key;
    }
    key.requests += 1;
    this.#values += 1;
    const { name } = key;
    const isLarge = !this.#options.appends && this.#values % LARGE_EVERY === 0;
    const value = newValue?.() ?? `v${this.#values}`.padEnd(isLarge ? LARGE_VALUE_BYTES : 0, ".");
    const kind = random(10);
    if (kind < 3) {
      return { kind: "get", key: name };
    }
    if (this.#options.appends && kind < 9) {
      return { kind: "append", key: name, value };
    }
    if (kind < 5 || this.#options.appends) {
      return { kind: "compareAndSwap", key: name, expected: this.#known.get(name) ?? null, value };
    }
    if (kind < 6) {
      return { kind: "delete", key: name };
    }
    return { kind: "put", key: name, value };
  }

  ask(input: RegisterInput): AskedRegister {
    this.#moment += 1;
    const call = this.#moment;
    return {
      answered: (output) => {
        this.#moment += 1;
        this.#operations.push({ call, return: this.#moment, input, output });
        this.#acknowledge(input, output);
      },
      unknown: () => {
        if (input.kind !== "get") {
          this.#unknownWrites += 1;
          this.#operations.push({ call, return: null, input, output: null });
        }
      },
    };
  }

  /** Counts a reason for which requests fail. */
  noteFailure(reason: string): void {
    const text = reason.slice(0, 100).replaceAll(/\d+/g, "N");
    this.#refused.set(text, (this.#refused.get(text) ?? 0) + 1);
  }

  #newKey(): { readonly name: string; requests: number } {
    this.#keyNames += 1;
    return { name: `key-${this.#keyNames}`, requests: 0 };
  }

  #acknowledge(input: RegisterInput, output: RegisterOutput): void {
    if (input.kind === "get") {
      this.#acknowledgedReads += 1;
      this.#known.set(input.key, output.kind === "value" ? output.value : null);
      return;
    }
    if (input.kind === "delete") {
      this.#retired.delete(input.key);
    }
    const nowMs = performance.now();
    this.#acknowledgedWrites += 1;
    this.#longestPauseMs = Math.max(this.#longestPauseMs, nowMs - this.#lastAcknowledgedMs);
    this.#lastAcknowledgedMs = nowMs;
  }
}
