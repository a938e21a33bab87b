import { setTimeout as sleep } from "node:timers/promises";
import { KV } from "../../../src/gen/methods.ts";
import { LedgerWriter, type Outcome } from "../../support/ledger-writer.ts";
import type { SecretClient } from "../../support/secret-client.ts";
import { addressOf } from "./archives.ts";
import type { ClusterRef } from "./clients.ts";
import { connectToPod, loginOf, rootLoginOf } from "./logins.ts";
import { check, type ScenarioContext } from "./scenario.ts";

const KEYS = 1000;
const WORKERS = 50;

export interface AcknowledgedWrite {
  readonly key: string;
  readonly value: string;
  readonly revision: number;
  readonly atMs: number;
}

/** The only client of a cluster. It overwrites the same keys, and remembers every write. */
export class SteadyLoad implements Disposable {
  readonly writes: AcknowledgedWrite[] = [];
  readonly #client: SecretClient;
  readonly #root: SecretClient;
  #count = 0;

  /** It closes both clients. `root` is only used to compact. */
  constructor(client: SecretClient, root: SecretClient) {
    this.#client = client;
    this.#root = root;
  }

  /** Connects to the first member of a cluster, to write as `NAME-app`. */
  static async on(context: ScenarioContext, cluster: ClusterRef): Promise<SteadyLoad> {
    const address = await addressOf(context, cluster);
    const [app, root] = [await loginOf(context, cluster), await rootLoginOf(context, cluster)];
    return new SteadyLoad(connectToPod(address, app), connectToPod(address, root));
  }

  [Symbol.dispose](): void {
    this.#client[Symbol.dispose]();
    this.#root[Symbol.dispose]();
  }

  /** Writes at this rate until `work` is done. Returns the rate that it has reached. */
  async during(perSecond: number, work: () => Promise<unknown>): Promise<number> {
    const [startMs, first] = [Date.now(), this.#count];
    const stop = new AbortController();
    const write = async (): Promise<Outcome> => {
      const number = (this.#count += 1);
      await sleep(Math.max(0, startMs + ((number - first) * 1000) / perSecond - Date.now()));
      const [key, value] = [`key-${number % KEYS}`, String(number)];
      const request = { key: Buffer.from(key), value: Buffer.from(value) };
      const { header } = await this.#client.call(KV.Put, request);
      this.writes.push({ key, value, revision: header?.revision ?? 0, atMs: Date.now() });
      return "acknowledged";
    };
    const writer = new LedgerWriter(write, { loops: WORKERS, pauseMs: 0, signal: stop.signal });
    await Promise.all([writer.ended(), work().finally(() => stop.abort())]);
    return ((this.#count - first) * 1000) / (Date.now() - startMs);
  }

  /**
   * Drops the history before a revision, by default before the current one. Without `physical`, the
   * members would keep it for the archiver.
   */
  async compact(revision?: number): Promise<void> {
    const { header } = await this.#client.call(KV.Range, { key: Buffer.from("none") });
    await this.#root.call(KV.Compact, {
      revision: revision ?? header?.revision ?? 0,
      physical: true,
    });
  }

  /** Checks that another cluster has exactly the state of one revision, and returns that. */
  async revisionOf(context: ScenarioContext, cluster: ClusterRef, pod?: string): Promise<number> {
    const address = await addressOf(context, cluster, pod);
    using restored = connectToPod(address, await loginOf(context, cluster));
    const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const { header, kvs } = await restored.call(KV.Range, all);
    const revision = header?.revision ?? 0;
    const wanted = new Map(
      this.writes
        .filter((write) => write.revision <= revision)
        .sort((left, right) => left.revision - right.revision)
        .map((write) => [write.key, `${write.value}@${write.revision}`]),
    );
    const wrong = kvs.filter(
      ({ key, value, modRevision }) =>
        wanted.get(textOf(key)) !== `${textOf(value)}@${modRevision}`,
    );
    check(
      kvs.length === wanted.size && wrong.length === 0,
      `revision ${revision} had ${wanted.size} keys; ${kvs.length} are restored, ${wrong.length} wrongly`,
    );
    return revision;
  }
}

function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
