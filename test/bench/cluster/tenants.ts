import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import { etcdserverpb as pb, raft } from "../../../src/gen/proto.js";
import { H2Connection } from "../../support/h2-client.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, tlsOptions, writeCertificates } from "../../support/test-certificates.ts";
import { tellPolicy } from "../../support/tls-cluster.ts";
import { AUTHORITY_VARIABLE, connectionAddress } from "./endpoint.ts";
import { OurCluster, type OurOptions } from "./ours.ts";
import { cpuSeconds, memoryMib } from "./process-usage.ts";
import { quantile } from "./statistics.ts";
import { settle } from "./subject.ts";
import { formatTable } from "./table.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const { v1 } = raft;
const { GREATER } = pb.Compare.CompareResult;

/** Two API servers, each with a connection and a watch for each kind of object. */
const KINDS = 60;
const API_SERVERS = 2;
const OBJECTS_OF_A_KIND = 5;
const VALUE = Buffer.alloc(2000, "value");
/** Every other one is a write: the leases of a quiet control plane with ten Kubernetes nodes. */
const CALLS_A_SECOND = 4;
const LIMITS = { storageBytes: 2 ** 31, watches: 1000, callsPerSecond: 500 };
/** Calls a second at each member. Two slow cores cannot serve the second one in full. */
const FLOOD_LIMITS = [50, LIMITS.callsPerSecond];
const FLOOD_CALLS_AT_ONCE = 256;
const CONNECTING_AT_ONCE = 32;
/** After many handshakes, members and clients collect garbage and compile code. */
const WARM_UP_SECONDS = 15;
const WAIT_MS = 300_000;

export interface TenantFigures {
  readonly phase: string;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
  readonly floodPerSecond: number;
  /** As the members count them. */
  readonly watches: number;
  /** Of the member that has most. */
  readonly memberMib: number;
  readonly memberCores: number;
  /** What all members take beyond what they took before anybody connected, for each tenant. */
  readonly tenantMib: number;
  readonly tenantMillicores: number;
}

interface Link {
  readonly tls: ConnectionOptions;
  readonly kind: number;
  node: RaftNodeProcess;
  connection: H2Connection | null;
}

interface Setting extends Pick<OurOptions, "program" | "args" | "runtimeFlags"> {
  readonly seconds: number;
  readonly progress: (line: string) => void;
}

/**
 * Hosted control planes on three members with 1 GiB each, by TLS with certificates: by themselves,
 * beside a neighbour that floods the store, and with one member down.
 */
export async function measureTenants(
  { seconds, progress, ...setting }: Setting,
  count: number,
): Promise<readonly TenantFigures[]> {
  const folder = await createTempFolder("bench-tenants-");
  const tlsDir = join(folder, "tls");
  const cas = { members: await TestCa.create("members"), users: await TestCa.create("users") };
  const pair = await cas.members.issue();
  await writeCertificates(tlsDir, { pair, trusted: [cas.members], clientAuthorities: [cas.users] });
  process.env[AUTHORITY_VARIABLE] = join(tlsDir, "ca.crt");
  const spec = { resources: { limits: { memory: "1Gi" } } };
  const cluster = await OurCluster.start({ ...setting, name: "ours", members: 3, tlsDir, spec });
  const planes = new ControlPlanes(cluster, { ...cas, seconds });
  const measure = async (phase: string, floodLimit: number | null): Promise<TenantFigures> => {
    progress(`measuring tenants: ${phase}`);
    return await planes.measure(phase, floodLimit);
  };
  try {
    progress(`creating ${count} tenants`);
    await planes.create(count);
    const figures = [await measure("alone", null)];
    for (const limit of FLOOD_LIMITS) {
      figures.push(await measure(`flood, limit ${limit}`, limit));
    }
    figures.push(await measure("flood, no limit", 0));
    await cluster.kill(await cluster.leader());
    await cluster.leader();
    return [...figures, await measure("one member down", null)];
  } finally {
    planes.close();
    await cluster.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

export function formatTenants(phases: readonly TenantFigures[], count: number): string {
  const line = (what: string, field: Exclude<keyof TenantFigures, "phase">, digits: number) => [
    what,
    ...phases.map((found) => found[field].toFixed(digits)),
  ];
  return formatTable([
    [
      `${count} tenants, each ${KINDS * API_SERVERS} connections, ${CALLS_A_SECOND} calls a second`,
      ...phases.map(({ phase }) => phase),
    ],
    line("their p50, ms", "p50Ms", 1),
    line("their p99, ms", "p99Ms", 1),
    line("their failed calls", "failures", 0),
    line("their open watches", "watches", 0),
    line("puts of the flooding neighbour a second", "floodPerSecond", 0),
    line("memory of the fullest member, MiB", "memberMib", 0),
    line("CPU of the busiest member, cores", "memberCores", 2),
    line("memory of all members for a tenant, MiB", "tenantMib", 1),
    line("CPU of all members for a tenant, millicores", "tenantMillicores", 1),
  ]);
}

class ControlPlanes {
  readonly #cluster: OurCluster;
  readonly #options: { readonly members: TestCa; readonly users: TestCa; readonly seconds: number };
  readonly #tenants: (readonly Link[])[] = [];
  readonly #idleMib = new Map<RaftNodeProcess, number>();

  constructor(cluster: OurCluster, options: { members: TestCa; users: TestCa; seconds: number }) {
    this.#cluster = cluster;
    this.#options = options;
  }

  async create(count: number): Promise<void> {
    const nodes = this.#cluster.nodes();
    const policy = { client: "Require", clientCertificates: "Require", peers: "Require" } as const;
    for (const node of nodes) {
      await settle("certificates required", async () => (await tellPolicy(node, policy)) || null);
    }
    const mode = { mode: v1.AuthMode.AUTH_MODE_REQUIRE, command: "bench" };
    await this.#manage("Admin/SetAuthMode", v1.SetAuthModeRequest.encode(mode).finish());
    for (let number = 0; number < count; number += 1) {
      const tls = await this.#declare(`tenant-${number}`, LIMITS);
      this.#tenants.push(
        Array.from({ length: KINDS * API_SERVERS }, (_, at) => ({
          tls,
          kind: at % KINDS,
          node: pick(nodes, at + Math.floor(at / KINDS)),
          connection: null,
        })),
      );
      const connection = await open(pick(nodes, 0), tls);
      await Promise.all(
        Array.from({ length: KINDS }, async (_, kind) => {
          const success = Array.from({ length: OBJECTS_OF_A_KIND }, (_, object) => ({
            requestPut: { key: keyOf(kind, object), value: VALUE },
          }));
          const request = pb.TxnRequest.encode({ success }).finish();
          await settle(
            "objects written",
            async () => await kv(connection, "Txn", request),
            WAIT_MS,
          );
        }),
      );
      connection.close();
    }
    for (const node of nodes) {
      this.#idleMib.set(node, memoryMib(node.pid)?.now ?? Number.NaN);
    }
  }

  /** Opens the connections that are missing, or whose member is down, each with its watch. */
  async #connect(): Promise<void> {
    const nodes = this.#cluster.nodes();
    const missing = this.#tenants
      .flat()
      .filter(({ connection, node }) => connection === null || !nodes.includes(node));
    const isWarmUpDue = missing.length > 0;
    const connectNext = async (): Promise<void> => {
      for (let link = missing.pop(); link !== undefined; link = missing.pop()) {
        link.connection?.close();
        link.node = nodes.includes(link.node) ? link.node : pick(nodes, missing.length);
        link.connection = await open(link.node, link.tls);
        const range = { key: keyOf(link.kind, 0), rangeEnd: keyOf(link.kind, OBJECTS_OF_A_KIND) };
        const createRequest = { ...range, prevKv: true, progressNotify: true };
        const request = pb.WatchRequest.encode({ createRequest }).finish();
        void watch(link, request);
      }
    };
    await Promise.all(Array.from({ length: CONNECTING_AT_ONCE }, connectNext));
    if (isWarmUpDue) {
      await this.#load(WARM_UP_SECONDS);
    }
  }

  /** `floodLimit`: the calls a second that a flooding neighbour may make; null: there is none. */
  async measure(phase: string, floodLimit: number | null): Promise<TenantFigures> {
    await this.#connect();
    const nodes = this.#cluster.nodes();
    const stopFlood = floodLimit === null ? null : await this.#flood(floodLimit);
    const cpuOf = (): number[] => nodes.map(({ pid }) => cpuSeconds(pid) ?? Number.NaN);
    const [cpuBefore, startMs] = [cpuOf(), performance.now()];
    const { latencies, failures } = await this.#load(this.#options.seconds);
    const seconds = (performance.now() - startMs) / 1000;
    const cores = cpuOf().map((cpu, at) => (cpu - pick(cpuBefore, at)) / seconds);
    const floodPerSecond = (await stopFlood?.()) ?? 0;
    const memory = nodes.map(({ pid }) => memoryMib(pid)?.now ?? Number.NaN);
    const idle = sum(nodes.map((node) => this.#idleMib.get(node) ?? Number.NaN));
    return {
      phase,
      p50Ms: quantile(latencies, 0.5),
      p99Ms: quantile(latencies, 0.99),
      failures,
      floodPerSecond,
      watches: sum(await Promise.all(nodes.map(watchesOf))),
      memberMib: Math.max(...memory),
      memberCores: Math.max(...cores),
      tenantMib: (sum(memory) - idle) / this.#tenants.length,
      tenantMillicores: (1000 * sum(cores)) / this.#tenants.length,
    };
  }

  close(): void {
    for (const { connection } of this.#tenants.flat()) {
      connection?.close();
    }
  }

  /** Each call begins at its time, whether earlier ones are answered or not. */
  async #load(seconds: number): Promise<{ latencies: readonly number[]; failures: number }> {
    const latencies: number[] = [];
    let failures = 0;
    const call = async ({ connection, kind }: Link, number: number): Promise<void> => {
      const key = keyOf(kind, number % OBJECTS_OF_A_KIND);
      const update = {
        compare: [{ key, target: pb.Compare.CompareTarget.MOD, result: GREATER, modRevision: 0 }],
        success: [{ requestPut: { key, value: VALUE } }],
        failure: [{ requestRange: { key } }],
      };
      const startMs = performance.now();
      const answer = await (number % 2 === 0
        ? kv(connection, "Txn", pb.TxnRequest.encode(update).finish())
        : kv(connection, "Range", pb.RangeRequest.encode({ key }).finish()));
      latencies.push(performance.now() - startMs);
      failures += answer === null ? 1 : 0;
    };
    const startMs = performance.now();
    const run = async (links: readonly Link[], at: number): Promise<void> => {
      const calls: Promise<void>[] = [];
      for (let number = 0; number < seconds * CALLS_A_SECOND; number += 1) {
        const dueMs = (1000 * (number + at / this.#tenants.length)) / CALLS_A_SECOND;
        await delay(Math.max(0, startMs + dueMs - performance.now()));
        calls.push(call(pick(links, 7 * number + at), number + at));
      }
      await Promise.all(calls);
    };
    await Promise.all(this.#tenants.map(run));
    return { latencies, failures };
  }

  /** Puts as fast as it can, at all members. The result stops it, and gives its puts a second. */
  async #flood(callsPerSecond: number): Promise<() => Promise<number>> {
    const tls = await this.#declare("flooder", { callsPerSecond });
    const connections = await Promise.all(this.#cluster.nodes().map((node) => open(node, tls)));
    const state = { puts: 0, isStopped: false };
    const running = Array.from({ length: FLOOD_CALLS_AT_ONCE }, async (_, at) => {
      const request = pb.PutRequest.encode({ key: keyOf(0, at), value: VALUE }).finish();
      while (!state.isStopped) {
        const answer = await kv(pick(connections, at), "Put", request);
        if (answer === null) {
          // A broken connection fails at once.
          await delay(0);
        } else {
          state.puts += 1;
        }
      }
    });
    // Until its burst is used up.
    await this.#load(1);
    const [putsBefore, startMs] = [state.puts, performance.now()];
    return async () => {
      const perSecond = (1000 * (state.puts - putsBefore)) / (performance.now() - startMs);
      state.isStopped = true;
      await Promise.all(running);
      for (const connection of connections) {
        connection.close();
      }
      return perSecond;
    };
  }

  async #declare(name: string, limits: raft.v1.UserLimits.$Properties): Promise<ConnectionOptions> {
    const tenant = { access: v1.UserAccess.USER_ACCESS_TENANT, keyPrefix: `tenants/team/${name}/` };
    const user = { name, ...tenant, limits, acceptsCertificates: true, command: "bench" };
    await this.#manage("ManagedUsers/PutUser", v1.PutUserRequest.encode({ user }).finish());
    const pair = await this.#options.users.issueTo(name);
    // The curve of Go's clients: with that of Node.js, a handshake takes three times as long.
    const options = { ...tlsOptions(this.#options.members, pair), ecdhCurve: "X25519" };
    // Reading the key again for each connection would take longer than its handshake.
    return { secureContext: createSecureContext(options) };
  }

  async #manage(method: string, request: Uint8Array): Promise<void> {
    const { addresses, token: bearer, tls } = pick(this.#cluster.nodes(), 0);
    const connection = await H2Connection.open(connectionAddress(addresses.admin), { bearer, tls });
    try {
      await settle(
        method,
        async () => await connection.call(`/raft.v1.${method}`, request),
        WAIT_MS,
      );
    } finally {
      connection.close();
    }
  }
}

async function open(node: RaftNodeProcess, tls: ConnectionOptions): Promise<H2Connection> {
  const address = connectionAddress(node.addresses.client);
  const connect = async () => await H2Connection.open(address, { tls }).catch(() => null);
  return await settle("a connection", connect, WAIT_MS);
}

/** If the watch ends, its link counts as broken. The members' metrics show whether it is open. */
async function watch(link: Link, request: Uint8Array): Promise<void> {
  const { connection } = link;
  await Promise.allSettled([connection?.follow("/etcdserverpb.Watch/Watch", request)]);
  connection?.close();
  link.connection = link.connection === connection ? null : link.connection;
}

/** Null if the call has failed, or its connection. */
async function kv(
  connection: H2Connection | null,
  method: string,
  request: Uint8Array,
): Promise<Buffer | null> {
  return (await connection?.call(`/etcdserverpb.KV/${method}`, request).catch(() => null)) ?? null;
}

async function watchesOf({ addresses }: RaftNodeProcess): Promise<number> {
  const page = await (await fetch(`http://${addresses.http}/metrics`)).text();
  return sum([...page.matchAll(/^raft_user_watches\{.*\} (\d+)$/gm)].map(([, n]) => Number(n)));
}

function keyOf(kind: number, object: number): Buffer {
  return Buffer.from(`/registry/kind-${kind}/default/object-${object}`);
}

function pick<T>(items: readonly T[], at: number): T {
  const item = items[at % items.length];
  if (item === undefined) {
    throw new Error("there is nothing to pick from");
  }
  return item;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
