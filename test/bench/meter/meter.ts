import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { connect as connectSocket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { pageText } from "../../support/fetch-page.ts";
import type { H2Connection } from "../../support/h2-client.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { keyOf } from "../cluster/calls.ts";
import { connect } from "../cluster/endpoint.ts";
import { OurCluster } from "../cluster/ours.ts";
import type { Instrument, Totals } from "./probe.ts";

export const CALLS = ["put", "get"] as const;
export type Call = (typeof CALLS)[number];
export const ROLES = ["leader", "follower"] as const;
export type Role = (typeof ROLES)[number];
/** The figures for one call. Those of `follower` are the mean of both followers. */
export type Reading = Readonly<Record<Role, Totals>>;

const KEYS = 100;
const VALUE = Buffer.alloc(256, "v");
/** With rare ticks, a busy machine causes no election before the members' time is stopped. */
const RARE_TICKS = "--tick-ms=1000";
const COUNTERS = { turns: "raft_turns_total", messages: "raft_messages_sent_total" };

/** Three real members, and one client that calls their leader, one call at a time. */
export class Meter implements AsyncDisposable {
  readonly #cluster: OurCluster;
  readonly #folder: string;
  #callNumber = 0;

  private constructor(cluster: OurCluster, folder: string) {
    this.#cluster = cluster;
    this.#folder = folder;
  }

  static async start(options: {
    readonly program: string | null;
    readonly runtimeFlags: readonly string[];
  }): Promise<Meter> {
    const folder = await mkdtemp(join(tmpdir(), "meter-"));
    const outfile = join(folder, "probe.mjs");
    await build({ entryPoints: [fileURLToPath(new URL("probe.ts", import.meta.url))], outfile });
    const cluster = await OurCluster.start({
      name: "ours",
      members: 3,
      program: options.program,
      args: [RARE_TICKS],
      tlsDir: null,
      runtimeFlags: [...options.runtimeFlags, `--import=${outfile}`],
    });
    const meter = new Meter(cluster, folder);
    // The first use of the probes stops the members' time.
    await meter.read("bytes", "put", KEYS);
    return meter;
  }

  /** Makes `count` calls, and returns what the instrument has counted for each of them. */
  async read(instrument: Instrument | "metrics", call: Call, count: number): Promise<Reading> {
    await this.#catchUp();
    const leader = await this.#cluster.leader();
    const connection = await connect(leader.endpoint);
    const nodes = this.#cluster.nodes();
    const stops = await Promise.all(
      nodes.map((node) =>
        instrument === "metrics" ? startCounters(node) : this.#startProbe(node, instrument),
      ),
    );
    for (let made = 0; made < count; made += 1) {
      await this.#call(connection, call);
    }
    const totals = await Promise.all(stops.map((stop) => stop()));
    connection.close();
    const reading: Record<Role, Record<string, number>> = { leader: {}, follower: {} };
    for (const [at, { pid }] of nodes.entries()) {
      const [sums, share] = pid === leader.pid ? [reading.leader, 1] : [reading.follower, 0.5];
      for (const [name, total] of Object.entries(totals[at] ?? {})) {
        sums[name] = (sums[name] ?? 0) + (share * total) / count;
      }
    }
    return reading;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // A graceful stop needs timers, which no longer run.
    await Promise.all(this.#cluster.members().map((member) => this.#cluster.kill(member)));
    await this.#cluster.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** A linearizable get at each member lets it finish the work of all earlier calls. */
  async #catchUp(): Promise<void> {
    for (const { endpoint } of this.#cluster.members()) {
      const connection = await connect(endpoint);
      await this.#call(connection, "get");
      connection.close();
    }
  }

  async #call(connection: H2Connection, call: Call): Promise<void> {
    this.#callNumber += 1;
    const key = keyOf(0, this.#callNumber % KEYS);
    const [method, request] =
      call === "put"
        ? ["Put", etcdserverpb.PutRequest.encode({ key, value: VALUE })]
        : ["Range", etcdserverpb.RangeRequest.encode({ key })];
    const answer = await connection.unary(`/etcdserverpb.KV/${method}`, request.finish());
    if (answer.message === null) {
      throw new Error(`a ${call} has failed: ${JSON.stringify(answer)}`);
    }
  }

  async #startProbe(node: RaftNodeProcess, instrument: Instrument): Promise<() => Promise<Totals>> {
    const socket = connectSocket(join(this.#folder, `${node.pid}`));
    socket.write(`${instrument}\n`);
    await once(socket, "data");
    return async () => {
      socket.write("\n");
      return (await json(socket)) as Totals;
    };
  }
}

async function startCounters(node: RaftNodeProcess): Promise<() => Promise<Totals>> {
  const scrape = async (): Promise<string> =>
    await pageText(`http://${node.addresses.http}/metrics`);
  const before = await scrape();
  return async () => {
    const after = await scrape();
    return Object.fromEntries(
      Object.entries(COUNTERS).map(([name, metric]) => [
        name,
        sumOf(after, metric) - sumOf(before, metric),
      ]),
    );
  };
}

/** Returns the sum of a metric over all its labels. */
function sumOf(page: string, metric: string): number {
  return page
    .split("\n")
    .filter((line) => line.startsWith(metric))
    .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}
