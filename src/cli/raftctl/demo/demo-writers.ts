import { setTimeout as sleep } from "node:timers/promises";
import { EtcdError } from "../../../etcd-client/etcd-error.ts";
import type { Clock } from "../../../utils/clock.ts";
import { KvConnection } from "../../../etcd-client/kv-client.ts";
import type { KeyValueRow } from "../../../etcd-client/kv-client.ts";
import { WriteMeter } from "./write-meter.ts";

export interface DemoWritersOptions {
  /**
   * The number of concurrent clients that write during the demo. Each has at most one write in
   * progress.
   */
  readonly writers: number;
  /** The shortest pause between two writes of one of the demo's clients. */
  readonly pauseMs: number;
}

export interface DemoWritersDependencies {
  readonly clock: Clock;
  /** Client ports of the current members. */
  readonly endpoints: () => readonly string[];
}

export interface RangeReader {
  get(request: {
    readonly key: Uint8Array;
    readonly prefix: boolean;
    readonly limit: number;
    readonly serializable: boolean;
  }): Promise<readonly KeyValueRow[]>;
}

/**
 * The timeout of the first attempt at one of the demo's writes. It doubles with each retry, because
 * the machine may only be slow.
 */
const PUT_TIMEOUT_MS = 1500;
const PUT_TIMEOUT_MS_MAX = 24_000;
const RETRY_MS = 25;
/**
 * After each write, a client of the demo pauses for this multiple of the time that the write took.
 * On a busy machine, this leaves more CPU to the nodes.
 */
const PAUSE_SHARE = 3;
const PAUSE_MS_MAX = 1000;
/**
 * The demo reads its numbered keys back in pages. The keys of one page share a prefix and differ
 * only in this many final digits.
 */
const PAGE_DIGITS = 3;
const PAGE_ROWS = 10 ** PAGE_DIGITS;

/**
 * Writes continuously: each writer writes one key after another, to any member that answers. A
 * write with an unknown outcome is repeated with the same key and value, which is harmless. So the
 * acknowledged keys of a writer are 1 to n, and one number for each writer is enough to check them
 * all.
 */
export class DemoWriters {
  readonly #options: DemoWritersOptions;
  readonly #dependencies: DemoWritersDependencies;
  readonly #stop = new AbortController();
  readonly #counts: number[];
  readonly meter: WriteMeter = new WriteMeter();
  #repeated = 0;
  #running: Promise<unknown> = Promise.resolve();

  constructor(options: DemoWritersOptions, dependencies: DemoWritersDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#counts = Array.from({ length: options.writers }, () => 0);
  }

  /** The number of writes that were retried because they were not acknowledged. */
  get repeated(): number {
    return this.#repeated;
  }

  /** The number of acknowledged keys for each of the demo's writing clients. */
  get counts(): readonly number[] {
    return this.#counts;
  }

  /**
   * True once the demo's writing clients have been told to stop. The time after that does not count
   * as a pause between writes.
   */
  get stopped(): boolean {
    return this.#stop.signal.aborted;
  }

  start(): void {
    this.#running = Promise.all(this.#counts.map((_count, writer) => this.#write(writer)));
  }

  /** Stops the writers, and resolves when no write is in progress. @throws only for a bug. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #write(writer: number): Promise<void> {
    const { signal } = this.#stop;
    const { clock, endpoints } = this.#dependencies;
    let attempt = writer;
    let endpoint = "";
    let connection: KvConnection | null = null;
    let timeoutMs = PUT_TIMEOUT_MS;
    while (!signal.aborted) {
      const known = endpoints();
      const wanted = known[attempt % Math.max(1, known.length)] ?? "";
      if (connection === null || wanted !== endpoint) {
        connection?.[Symbol.dispose]();
        endpoint = wanted;
        connection = new KvConnection({ endpoint });
      }
      const number = (this.#counts[writer] ?? 0) + 1;
      const startMs = clock.now();
      try {
        await connection.put(demoRow(writer, number), { timeoutMs, signal });
        timeoutMs = PUT_TIMEOUT_MS;
        this.#counts[writer] = number;
        const endMs = clock.now();
        this.meter.count(endMs);
        const restMs = Math.min(PAUSE_MS_MAX, PAUSE_SHARE * (endMs - startMs));
        await sleep(Math.max(this.#options.pauseMs, restMs));
      } catch (error) {
        if (!(error instanceof EtcdError)) {
          throw error;
        }
        if (!signal.aborted) {
          this.#repeated += 1;
          attempt += 1;
          timeoutMs = Math.min(PUT_TIMEOUT_MS_MAX, 2 * timeoutMs);
          await sleep(RETRY_MS);
        }
      }
    }
    connection?.[Symbol.dispose]();
  }
}

/**
 * Counts the acknowledged writes that are missing or have a wrong value. It reads page by page, and
 * calls `progress` after each page.
 */
export async function countLost(
  reader: RangeReader,
  counts: readonly number[],
  progress: (readRows: number) => void,
): Promise<number> {
  let lost = 0;
  let readRows = 0;
  for (const [writer, count] of counts.entries()) {
    for (let first = 0; first <= count; first += PAGE_ROWS) {
      const key = Buffer.from(keyOf(writer, first).slice(0, -PAGE_DIGITS));
      const rows = await reader.get({ key, prefix: true, limit: PAGE_ROWS, serializable: false });
      const found = new Map(
        rows.map((row) => [Buffer.from(row.key).toString(), Buffer.from(row.value).toString()]),
      );
      const last = Math.min(count, first + PAGE_ROWS - 1);
      for (let number = Math.max(1, first); number <= last; number += 1) {
        lost += found.get(keyOf(writer, number)) === valueOf(writer, number) ? 0 : 1;
        readRows += 1;
      }
      progress(readRows);
    }
  }
  return lost;
}

export function demoRow(
  writer: number,
  number: number,
): { readonly key: Uint8Array; readonly value: Uint8Array } {
  return {
    key: Buffer.from(keyOf(writer, number)),
    value: Buffer.from(valueOf(writer, number)),
  };
}

function keyOf(writer: number, number: number): string {
  return `demo/${writer}/${String(number).padStart(9, "0")}`;
}

function valueOf(writer: number, number: number): string {
  return `value ${number} of writer ${writer}`;
}
