import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { KV } from "../../../src/gen/methods.ts";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { PATIENT_NODE } from "../../support/patience.ts";
import {
  RaftCluster,
  type RaftClusterOptions,
  USUAL_ELECTIONS,
} from "../../support/raft-cluster.ts";
import { TestClient } from "./grpc-client.ts";

const METHOD = ["grpc_method", "grpc_service", "grpc_type"];
/** Read by the dashboards and alerts for etcd of kube-prometheus-stack, and by others. */
const EXPECTED: Readonly<Record<string, readonly [type: string, labels: readonly string[]]>> = {
  etcd_debugging_mvcc_compact_revision: ["gauge", []],
  etcd_debugging_mvcc_current_revision: ["gauge", []],
  etcd_debugging_mvcc_slow_watcher_total: ["gauge", []],
  etcd_debugging_mvcc_watcher_total: ["gauge", []],
  etcd_disk_backend_commit_duration_seconds: ["histogram", []],
  etcd_disk_wal_fsync_duration_seconds: ["histogram", []],
  etcd_mvcc_db_total_size_in_bytes: ["gauge", []],
  etcd_mvcc_db_total_size_in_use_in_bytes: ["gauge", []],
  etcd_network_client_grpc_received_bytes_total: ["counter", []],
  etcd_network_client_grpc_sent_bytes_total: ["counter", []],
  etcd_network_peer_received_bytes_total: ["counter", ["From"]],
  etcd_network_peer_round_trip_time_seconds: ["histogram", ["To"]],
  etcd_network_peer_sent_bytes_total: ["counter", ["To"]],
  etcd_network_peer_sent_failures_total: ["counter", ["To"]],
  etcd_server_has_leader: ["gauge", []],
  etcd_server_is_leader: ["gauge", []],
  etcd_server_leader_changes_seen_total: ["counter", []],
  etcd_server_proposals_applied_total: ["gauge", []],
  etcd_server_proposals_committed_total: ["gauge", []],
  etcd_server_proposals_failed_total: ["counter", []],
  etcd_server_proposals_pending: ["gauge", []],
  etcd_server_quota_backend_bytes: ["gauge", []],
  grpc_server_handled_total: ["counter", ["grpc_code", ...METHOD]],
  grpc_server_handling_seconds: ["histogram", METHOD],
  grpc_server_started_total: ["counter", METHOD],
  process_cpu_seconds_total: ["counter", []],
  process_max_fds: ["gauge", []],
  process_open_fds: ["gauge", []],
  process_resident_memory_bytes: ["gauge", []],
  process_start_time_seconds: ["gauge", []],
};
/** The `grpc_type` of etcd's methods that are not unary. */
const STREAMS = {
  "etcdserverpb.KV/RangeStream": "server_stream",
  "etcdserverpb.Lease/LeaseKeepAlive": "bidi_stream",
  "etcdserverpb.Maintenance/Snapshot": "server_stream",
  "etcdserverpb.Watch/Watch": "bidi_stream",
  "grpc.health.v1.Health/Watch": "server_stream",
};
/** Which etcd shows only with peers, or with `--metrics=extensive`. */
const NOT_OF_A_LONE_ETCD = /^(?:etcd_network_peer_|grpc_server_handling_seconds$)/;

interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** A page in Prometheus' text format. */
class Page {
  readonly types: ReadonlyMap<string, string>;
  readonly #samples: readonly Sample[];

  constructor(text: string) {
    const types = new Map<string, string>();
    const samples: Sample[] = [];
    for (const line of text.split("\n").filter((one) => one !== "" && !one.startsWith("# HELP "))) {
      const [, typed, type] = /^# TYPE (\w+) (\w+)$/.exec(line) ?? [];
      if (typed !== undefined && type !== undefined) {
        expect(types.has(typed), `${typed} is there twice`).toBe(false);
        types.set(typed, type);
        continue;
      }
      const [, name = "", labels = "", value] =
        /^(\w+)(?:\{((?:\w+="[^"]*",?)*)\})? (\S+)$/.exec(line) ?? [];
      expect(value, line).toBeDefined();
      const pairs = [...labels.matchAll(/(\w+)="([^"]*)"/g)].map(([, key, text]) => [key, text]);
      samples.push({ name, labels: Object.fromEntries(pairs), value: Number(value) });
    }
    this.types = types;
    this.#samples = samples;
  }

  static async of(address: string): Promise<Page> {
    const response = await fetchPage(`http://${address}/metrics`);
    expect(response.headers.get("content-type")).toMatch(/^text\/plain; version=0\.0\.4/);
    return new Page(await response.text());
  }

  /** Type and labels, in the form of the table; null without a value. */
  describe(name: string): readonly [type: string | undefined, labels: readonly string[]] | null {
    const type = this.types.get(name);
    const sample = this.#samples.find(
      (one) => one.name === (type === "histogram" ? `${name}_bucket` : name),
    );
    const labels = Object.keys(sample?.labels ?? {}).filter((label) => label !== "le");
    return sample === undefined ? null : [type, labels.sort()];
  }

  /** As in `STREAMS`. */
  streams(): Readonly<Record<string, string | undefined>> {
    const streams = this.#samples
      .filter(({ name }) => name === "grpc_server_started_total")
      .filter(({ labels }) => labels["grpc_type"] !== "unary")
      .map(({ labels }) => [
        `${labels["grpc_service"]}/${labels["grpc_method"]}`,
        labels["grpc_type"],
      ]);
    return Object.fromEntries(streams);
  }

  /** The sum of the values that have these labels. */
  sum(name: string, labels: Readonly<Record<string, string>> = {}): number {
    const found = this.#samples.filter(
      (sample) =>
        sample.name === name &&
        Object.entries(labels).every(([label, value]) => sample.labels[label] === value),
    );
    expect(found, `${name} ${JSON.stringify(labels)}`).not.toEqual([]);
    return found.reduce((sum, { value }) => sum + value, 0);
  }
}

let cluster: RaftCluster;

/** Runs three members for the tests of the enclosing group. */
function useCluster(options: RaftClusterOptions = {}): void {
  beforeAll(async () => {
    cluster = await RaftCluster.bootstrap({ size: 3, ...options, args: [PATIENT_NODE] });
  });

  afterAll(async () => {
    await cluster.close();
  });
}

async function pageOf(nodeId: number): Promise<Page> {
  return await Page.of(cluster.node(nodeId).addresses.client);
}

function otherThan(member: number): number {
  return [...cluster.nodes.keys()].find((nodeId) => nodeId !== member) ?? 0;
}

describe("etcd's metrics on the client port", () => {
  useCluster();

  it("stand beside the node's own, which port 2381 shows unchanged", async () => {
    const { addresses } = cluster.node(1);
    const [client, http] = [await Page.of(addresses.client), await Page.of(addresses.http)];

    expect([...http.types.keys()].filter((name) => !client.types.has(name))).toEqual([]);
    expect([...http.types.keys()].filter((name) => name.startsWith("etcd_"))).toEqual([]);
    expect(http.describe("grpc_server_handled_total")).toEqual([
      "counter",
      ["grpc_code", "grpc_method", "grpc_service"],
    ]);
    expect(http.describe("grpc_server_handling_seconds")).toEqual([
      "histogram",
      ["grpc_method", "grpc_service"],
    ]);
  });

  it("count puts, their bytes and what the disk does for them", async () => {
    const leader = await cluster.leader();
    await cluster.put(leader, "k", "first");
    const before = await pageOf(leader);
    const value = "v".repeat(1000);
    for (let count = 0; count < 10; count += 1) {
      await cluster.put(leader, "k", value);
    }
    // A put does not wait for every follower, but a linearizable read waits for its own member.
    const follower = otherThan(leader);
    const reader = new TestClient(cluster.node(follower).addresses.client);
    await reader.get("k").finally(() => reader.close());
    const after = await pageOf(leader);

    const put = { grpc_service: "etcdserverpb.KV", grpc_method: "Put", grpc_type: "unary" };
    const grown = (name: string, labels = {}): number =>
      after.sum(name, labels) - before.sum(name, labels);
    expect(grown("grpc_server_started_total", put)).toBe(10);
    expect(grown("grpc_server_handled_total", { ...put, grpc_code: "OK" })).toBe(10);
    expect(grown("grpc_server_handling_seconds_count", put)).toBe(10);
    expect(grown("etcd_server_proposals_committed_total")).toBeGreaterThanOrEqual(10);
    expect(grown("etcd_server_proposals_applied_total")).toBeGreaterThanOrEqual(10);
    expect(grown("etcd_disk_wal_fsync_duration_seconds_count")).toBeGreaterThanOrEqual(10);
    expect(grown("etcd_disk_backend_commit_duration_seconds_count")).toBeGreaterThanOrEqual(10);
    // A key of one byte, and the tags and lengths of both fields.
    expect(grown("etcd_network_client_grpc_received_bytes_total")).toBe(10 * (3 + 3 + 1000));
    expect(grown("etcd_network_client_grpc_sent_bytes_total")).toBeGreaterThan(0);
    const to = { To: String(follower) };
    expect(grown("etcd_network_peer_sent_bytes_total", to)).toBeGreaterThan(10 * value.length);
    expect(after.sum("etcd_server_has_leader")).toBe(1);
    expect(after.sum("etcd_server_is_leader")).toBe(1);
    expect(after.sum("etcd_mvcc_db_total_size_in_bytes")).toBeLessThan(
      after.sum("etcd_server_quota_backend_bytes"),
    );
  });

  it("count an open watch as started but not handled", async () => {
    const watch = { grpc_service: "etcdserverpb.Watch", grpc_type: "bidi_stream" };
    const openWatches = async (): Promise<number> => {
      const page = await pageOf(1);
      return (
        page.sum("grpc_server_started_total", watch) - page.sum("grpc_server_handled_total", watch)
      );
    };
    expect(await openWatches()).toBe(0);

    const leaving = new AbortController();
    const response = await fetch(`http://${cluster.node(1).addresses.client}/v3/watch`, {
      method: "POST",
      body: '{"create_request": {"key": "YQ=="}}',
      signal: leaving.signal,
    });
    expect(await openWatches()).toBe(1);
    // The response is used this late because garbage collection would end its stream.
    expect(response.ok).toBe(true);
    leaving.abort();
    await eventually(async () => expect(await openWatches()).toBe(0));
  });
});

describe("etcd's metrics while members fail", () => {
  useCluster({ elections: USUAL_ELECTIONS });

  it("count a new leader, and the messages that a dead member misses", async () => {
    // The pages come first, so that they cannot already count the successor of the killed leader.
    const pages = await Promise.all([1, 2, 3].map(pageOf));
    const killed = await cluster.leader();
    const survivor = otherThan(killed);
    const before = pages[survivor - 1]!;
    await cluster.kill(killed);

    await eventually(async () => {
      const after = await pageOf(survivor);
      const name = "etcd_server_leader_changes_seen_total";
      expect(after.sum("etcd_server_has_leader")).toBe(1);
      expect(after.sum(name)).toBeGreaterThan(before.sum(name));
    });
    // Followers send nothing to each other.
    const leader = await cluster.leader();
    await eventually(async () => {
      const missed = { To: String(killed) };
      const page = await pageOf(leader);
      expect(page.sum("etcd_network_peer_sent_failures_total", missed)).toBeGreaterThan(0);
    });
  });

  it("have the types and labels that etcd's rules expect", async () => {
    const leader = await cluster.leader();
    await cluster.put(leader, "a", "b");
    const page = await pageOf(leader);

    const found = Object.keys(EXPECTED).map((name) => [name, page.describe(name)]);
    expect(Object.fromEntries(found)).toEqual(EXPECTED);
    expect(page.streams()).toEqual({
      ...STREAMS,
      "grpc.reflection.v1.ServerReflection/ServerReflectionInfo": "bidi_stream",
      "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo": "bidi_stream",
      "raft.v1.Client/LiveQuery": "server_stream",
      "raft.v1.Client/ProposeStream": "bidi_stream",
      "v3electionpb.Election/Observe": "server_stream",
    });
  });

  it("show a lost quorum, and the proposals that fail without it", async () => {
    await cluster.kill(await cluster.leader());
    const [last = 0] = cluster.nodes.keys();
    await eventually(async () => {
      expect((await pageOf(last)).sum("etcd_server_has_leader")).toBe(0);
    });

    const before = await pageOf(last);
    // The node's own metric also counts that it has lost its leader.
    expect(before.sum("etcd_server_leader_changes_seen_total")).toBeLessThan(
      before.sum("raft_leader_changes_total"),
    );
    const client = new TestClient(cluster.node(last).addresses.client);
    // Again if the deadline passed before the request had arrived.
    await eventually(async () => {
      const request = { key: Buffer.from("k") };
      const put = client.unary(KV.Put, request, { timeoutMs: 300 });
      await expect(put).rejects.toThrow();
      const after = await pageOf(last);
      const grown = (name: string, labels = {}): number =>
        after.sum(name, labels) - before.sum(name, labels);
      expect(grown("etcd_server_proposals_failed_total")).toBeGreaterThan(0);
      expect(grown("grpc_server_handled_total", { grpc_method: "Put" })).toBeGreaterThan(0);
      expect(grown("grpc_server_handled_total", { grpc_code: "OK" })).toBe(0);
    });

    // This put waits until the member gives up, which then refuses the next one at once.
    await expect(client.put("k", "v")).rejects.toThrow();
    const failed = async (): Promise<number> =>
      (await pageOf(last)).sum("etcd_server_proposals_failed_total");
    const failedBefore = await failed();
    await expect(client.put("k", "v")).rejects.toThrow("no leader");
    expect(await failed()).toBe(failedBefore + 1);
    client.close();
  });
});

const etcd = findEtcd();

describe.skipIf(etcd === null)("a real etcd (needs etcd)", () => {
  it("has the same metrics with the same types and labels", async () => {
    const process = await EtcdProcess.start(etcd!.path);
    try {
      const page = await eventually(() => Page.of(process.endpoint));
      const compared = Object.entries(EXPECTED).filter(([name]) => !NOT_OF_A_LONE_ETCD.test(name));
      const found = compared.map(([name]) => [name, page.describe(name)]);
      expect(Object.fromEntries(found)).toEqual(Object.fromEntries(compared));
      expect(page.streams()).toEqual(STREAMS);
    } finally {
      await process.stop();
    }
  });
});
