import { randomBytes } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { KvClient } from "../../../src/etcd-client/kv-client.ts";
import { KV } from "../../../src/gen/methods.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { poll } from "../../support/poll.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { type Running, startRaftctl } from "../../support/raftctl-child.ts";
import { type Distance, TcpProxy } from "../../support/tcp-proxy.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { memoryMib } from "../cluster/process-usage.ts";

const WRITERS = 16;
const TXN_BYTES = 256 * 1024;
const TXN_PUTS_MAX = 128;
/** The clock starts after this share of the data, so that starting and connecting do not count. */
const STARTED_SHARE = 0.01;

export interface Workload {
  readonly bytes: number;
  readonly valueBytes: number;
}

export interface Figures {
  readonly megabytesPerSecond: number;
  /** The largest resident memory during the transfer. It is 0 on other systems than Linux. */
  readonly senderMib: number;
  readonly receiverMib: number;
}

export interface Transfer {
  /** Returns the bytes that the link has carried so far, in the direction of the data. */
  readonly carried: () => number;
  readonly sender: { readonly pid?: number | undefined };
  readonly receiver: { readonly pid?: number | undefined };
  /** By default, the transfer is done when the link has carried the data. */
  readonly isDone?: () => boolean | Promise<boolean>;
}

/** A raftctl that runs until it is stopped, and serves its status. */
export interface Service {
  readonly pid: number | undefined;
  shows(fields: Readonly<Record<string, unknown>>): Promise<boolean>;
  stop(): Promise<void>;
}

/** The processes and links of one series of measurements, which all have the same distance. */
export class Stage {
  readonly folder: string;
  readonly distance: Distance;
  readonly #workload: Workload;
  readonly #closers: (() => unknown)[] = [];
  #failure: Error | null = null;

  private constructor(folder: string, distance: Distance, workload: Workload) {
    [this.folder, this.distance, this.#workload] = [folder, distance, workload];
  }

  static async create(distance: Distance, workload: Workload): Promise<Stage> {
    return new Stage(await createTempFolder("bench-distance-"), distance, workload);
  }

  /** Starts one member. Its log is short, so that a new member gets a snapshot. */
  async cluster(clusterId: string): Promise<RaftCluster> {
    const args = ["--memory-limit-mb=512", "--log-retain-entries=1"];
    const cluster = await RaftCluster.bootstrap({ clusterId, tickMs: 100, elections: [], args });
    this.#closers.push(() => cluster.close());
    await writeFile(join(this.folder, "token"), cluster.node(1).token);
    return cluster;
  }

  async linkTo({ addresses }: RaftNodeProcess): Promise<TcpProxy> {
    const link = await TcpProxy.distant(Number(addresses.client.split(":")[1]), this.distance);
    this.#closers.push(() => link.close());
    return link;
  }

  /** Overwrites all keys with values that cannot be compressed. Returns the last revision. */
  async write({ addresses }: RaftNodeProcess): Promise<number> {
    const { bytes, valueBytes } = this.#workload;
    const { signal } = new AbortController();
    const options = { endpoints: [addresses.client], timeoutMs: WAIT_MAX_MS, signal };
    using member = await new KvClient(options).open();
    const length = Math.min(TXN_PUTS_MAX, Math.ceil(TXN_BYTES / valueBytes));
    let [taken, revision] = [0, 0];
    const writer = async (): Promise<void> => {
      for (let txn = taken++; txn * length * valueBytes < bytes; txn = taken++) {
        const success = Array.from({ length }, (_, at) => ({
          requestPut: { key: Buffer.from(`key/${txn}/${at}`), value: randomBytes(valueBytes) },
        }));
        const { header } = await member.call(KV.Txn, { success });
        revision = Math.max(revision, header?.revision ?? 0);
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, writer));
    return revision;
  }

  /** Starts a raftctl, whose failure ends the benchmark. */
  raftctl(...args: readonly string[]): Running {
    const { folder } = this;
    const running = startRaftctl(args, { folder, tokenFile: join(folder, "token") });
    this.#closers.push(() => running.child.kill("SIGKILL"));
    void running.finished.then(({ code, stdout, stderr }) => {
      if (code !== 0 && code !== null) {
        this.#failure ??= new Error(`raftctl ${args.join(" ")} failed: ${stdout}${stderr}`);
      }
    });
    return running;
  }

  service(...args: readonly string[]): Service {
    const { child, finished: ended } = this.raftctl(...args, "--listen=127.0.0.1:0");
    let printed = "";
    child.stderr?.on("data", (text: string) => (printed += text));
    return {
      pid: child.pid,
      shows: async (fields) => {
        const [url] = /http:\S+\/status/.exec(printed) ?? [];
        if (url === undefined) {
          return false;
        }
        const status = (await (await fetchPage(url)).json()) as Record<string, unknown>;
        return Object.entries(fields).every(([name, value]) => status[name] === value);
      },
      stop: async () => {
        child.kill("SIGTERM");
        await ended;
      },
    };
  }

  async until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const ask = (): boolean | Promise<boolean> => {
      if (this.#failure !== null) {
        throw this.#failure;
      }
      return isDone();
    };
    await poll(what, ask, { waitMs: 3_600_000 });
  }

  /** Measures a transfer that has just been started. */
  async measure({ carried, sender, receiver, isDone }: Transfer): Promise<Figures> {
    const { bytes } = this.#workload;
    const before = carried();
    const peaks = { senderMib: 0, receiverMib: 0 };
    const sample = (): number => {
      peaks.senderMib = Math.max(peaks.senderMib, memoryMib(sender.pid ?? 0)?.now ?? 0);
      peaks.receiverMib = Math.max(peaks.receiverMib, memoryMib(receiver.pid ?? 0)?.now ?? 0);
      return carried() - before;
    };
    await this.until("the transfer begins", () => sample() >= STARTED_SHARE * bytes);
    const startMs = performance.now();
    await this.until("the transfer ends", () => sample() >= bytes && (isDone?.() ?? true));
    const seconds = (performance.now() - startMs) / 1000;
    return { megabytesPerSecond: ((1 - STARTED_SHARE) * bytes) / 1e6 / seconds, ...peaks };
  }

  async close(): Promise<void> {
    for (const close of this.#closers.toReversed()) {
      await close();
    }
    await rm(this.folder, { recursive: true, force: true });
  }
}
