import type { RaftCluster } from "../../support/raft-cluster.ts";
import { LargeValueClient } from "../../support/large-value-client.ts";
import {
  type Attempt,
  LedgerWriter,
  longestPauseMs,
  type Outcome,
} from "../../support/ledger-writer.ts";
import { keyOf, valueOf } from "./snapshot-data.ts";

const RECONNECT_PAUSE_MS = 50;

export interface WriteFigures {
  readonly acknowledged: number;
  readonly longestPauseMs: number;
}

/**
 * Clients of the leader that write one key after another, each with a value of its own, and know
 * which ones were acknowledged.
 */
export class SnapshotWriters {
  readonly #valueBytes: number;
  readonly #cluster: RaftCluster;
  /** The writer of each call of `run`, and the number of its first key. */
  readonly #runs: { readonly writer: LedgerWriter; readonly first: number }[] = [];
  #next = 0;

  constructor(
    options: { readonly valueBytes: number },
    dependencies: { readonly cluster: RaftCluster },
  ) {
    this.#valueBytes = options.valueBytes;
    this.#cluster = dependencies.cluster;
  }

  get acknowledgedNumbers(): readonly number[] {
    return this.#runs.flatMap(({ writer, first }) =>
      writer.acknowledged.map(({ number }) => first + number),
    );
  }

  /** Describes the writes of the current run from a time of `Date.now()` until now. */
  figuresSince(sinceMs: number): WriteFigures {
    const writes =
      this.#runs.at(-1)?.writer.acknowledged.filter(({ atMs }) => atMs >= sinceMs) ?? [];
    return {
      acknowledged: writes.length,
      longestPauseMs: longestPauseMs([{ atMs: sinceMs }, ...writes, { atMs: Date.now() }]),
    };
  }

  /** Until `bytes` were written in all, or the signal is aborted. */
  async run(options: {
    readonly clients: number;
    readonly bytesMax: number;
    /** Of each client, between an answer and its next write. */
    readonly pauseMs: number;
    readonly signal: AbortSignal;
  }): Promise<void> {
    const first = this.#next;
    const clients = new Map<number, LargeValueClient>();
    const write = async ({ loop, number }: Attempt): Promise<Outcome> => {
      this.#next = Math.max(this.#next, first + number + 1);
      const client = clients.get(loop) ?? (await this.#connect());
      clients.set(loop, client);
      if (await client.put(keyOf(first + number), valueOf(first + number, this.#valueBytes))) {
        return "acknowledged";
      }
      // The next attempt goes to the member that leads then.
      client.close();
      clients.delete(loop);
      return "unknown";
    };
    const writer = new LedgerWriter(write, {
      loops: options.clients,
      repeats: true,
      keysMax: Math.ceil(options.bytesMax / this.#valueBytes) - first,
      pauseMs: ({ outcome }) => (outcome === "acknowledged" ? options.pauseMs : RECONNECT_PAUSE_MS),
      signal: options.signal,
    });
    this.#runs.push({ writer, first });
    await writer.ended().finally(() => clients.forEach((client) => client.close()));
  }

  async #connect(): Promise<LargeValueClient> {
    const leader = await this.#cluster.leader();
    return new LargeValueClient({ address: this.#cluster.node(leader).addresses.client });
  }
}
