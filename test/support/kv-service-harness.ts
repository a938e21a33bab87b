import { initialClusterState } from "../../src/core/members/initial-cluster-state.ts";
import { createKvService } from "../../src/api/services/kv-service.ts";
import { createLeaseService } from "../../src/api/services/lease-service.ts";
import { UserMeters } from "../../src/api/tenants/user-meters.ts";
import { FairBudget } from "../../src/fairness/fair-budget.ts";
import type { RpcService } from "../../src/grpc/rpc.ts";
import { guardStateStore } from "../../src/process/hosting/guarded-state-store.ts";
import { KvStateMachine } from "../../src/state-machine/kv/kv-state-machine.ts";
import type { LeaseId } from "../../src/state-machine/kv/commands/operations.ts";
import type { CommandResult, StateBatch } from "../../src/state-machine/types.ts";
import { MemoryStorage } from "../../src/storage/memory/memory-storage.ts";
import type { Storage } from "../../src/storage/types.ts";
import { FORMAT_VERSION_VALUE_FILES } from "../../src/model/format-versions.ts";
import type { KeyValueWrite } from "../../src/model/key-value.ts";
import { fakeAccess } from "./fake-access.ts";
import { ManualClock } from "./manual-clock.ts";
import { fakeFairness, type FakeNode, fakeNode, fakeRangeMetrics } from "./service-fakes.ts";

export interface KvServiceHarness {
  readonly service: RpcService;
  /** The Lease service on the same node. No lease loses time. */
  readonly leases: RpcService;
  readonly node: FakeNode;
  readonly machine: KvStateMachine;
  readonly clock: ManualClock;
  readonly metrics: ReturnType<typeof fakeRangeMetrics>;
  readonly keyBudget: FairBudget;
  readonly rangeBudget: FairBudget;
  readonly longRangeBudget: FairBudget;
  /** For each time that space was reclaimed, whether all that is compacted was removed by then. */
  readonly reclaims: readonly boolean[];
  /** What would have stopped the node. */
  readonly fatalErrors: readonly unknown[];
}

/**
 * The KV service on the real state machine and an in-memory store, with a fake node that applies
 * each proposal at once.
 */
export async function createKvServiceHarness(options: {
  readonly keyBytesMax: number;
  readonly rangeBytesMax: number;
  /** The largest result of a range that is held as a whole. */
  readonly resultBytesMax?: number;
  /** What every proposal fails with, or the first ones. */
  readonly failure?: Error;
  readonly failuresMax?: number;
  /** The node has joined a cluster whose state it has not received yet. */
  readonly isJoining?: boolean;
  /** What the member applies until a linearizable read is confirmed. */
  readonly catchUp?: () => Promise<unknown>;
  /** An empty store, in place of one in memory. It gets large values in files of their own. */
  readonly storage?: Storage;
}): Promise<KvServiceHarness> {
  const { storage = new MemoryStorage({ storeId: "s1" }) } = options;
  const hasValueFiles = options.storage !== undefined;
  const initial = initialClusterState({
    nodeId: 7,
    address: "h:1",
    storeId: storage.identity().storeId,
  });
  const memberBook = hasValueFiles
    ? { ...initial.memberBook, formatVersion: FORMAT_VERSION_VALUE_FILES }
    : initial.memberBook;
  await storage.assign({
    clusterId: "c1",
    nodeId: 7,
    initial: options.isJoining === true ? null : { ...initial, memberBook },
  });
  const { resultBytesMax: rangeBytesMax } = options;
  const fatalErrors: unknown[] = [];
  const machine = new KvStateMachine(
    {
      ...(rangeBytesMax === undefined ? {} : { rangeBytesMax }),
      mayStoreOnce: () => hasValueFiles,
    },
    { store: guardStateStore({ storage, failed: (error) => void fatalErrors.push(error) }) },
  );
  let index = 1;
  const applyAtOnce = async (data: Uint8Array): Promise<CommandResult> => {
    index += 1;
    await storage.writeBatch({
      entries: [{ type: "normal", term: 1, index, data, context: new Uint8Array() }],
      hardState: null,
      snapshot: null,
      commitIndex: index,
      mustSync: true,
    });
    const stateWrites: KeyValueWrite[] = [];
    const batch: StateBatch = { write: (write) => void stateWrites.push(write) };
    const [result] = await machine.apply([{ index, term: 1, data }], batch);
    await storage.apply({
      appliedIndex: index,
      appliedTerm: 1,
      stateWrites,
      confState: null,
      memberBook: null,
    });
    machine.applied(index);
    return result!;
  };
  let failures = 0;
  const node = fakeNode({
    propose: async (data) => {
      if (options.failure !== undefined && failures < (options.failuresMax ?? Infinity)) {
        failures += 1;
        throw options.failure;
      }
      const result = await applyAtOnce(data);
      return { index, term: 1, result };
    },
    read: async () => {
      await options.catchUp?.();
      return index;
    },
  });
  const clock = new ManualClock();
  const metrics = fakeRangeMetrics();
  const budget = (bytesMax: number): FairBudget =>
    new FairBudget(
      { name: "memory for lists", unit: "bytes", capacity: bytesMax, waitersMax: 2 },
      {
        clock,
        used: (bytes) => metrics.rangeBytesReserved(bytes),
        report: (_name, { kind }) => {
          if (kind !== "delayed") {
            metrics.rangeRefused(kind);
          }
        },
      },
    );
  const keyBudget = budget(options.keyBytesMax);
  const rangeBudget = budget(options.rangeBytesMax);
  const longRangeBudget = budget(options.rangeBytesMax);
  const reclaims: boolean[] = [];
  const reclaimSpace = async (): Promise<void> => {
    reclaims.push(machine.compaction().isSwept);
    await Promise.resolve();
  };
  const timeOf = async (id: LeaseId): Promise<number | null> => {
    const lease = machine.leases().get(id);
    return await Promise.resolve(lease === null ? null : lease.ttl * 1000);
  };
  const access = fakeAccess({
    node: { ...node, reclaimSpace },
    kv: machine,
    leases: { times: { renew: timeOf, left: timeOf }, ttlMin: 2, leasesMax: 1000 },
  });
  const meters = new UserMeters({ fairness: fakeFairness(clock), machine: () => machine });
  const service = createKvService(
    {
      keyAnswerBytesMax: options.keyBytesMax,
      rangeReadBytesMax: options.rangeBytesMax,
      requestTimeoutMs: 1000,
    },
    { access, clock, meters, keyBudget, rangeBudget, longRangeBudget },
  );
  const leases = createLeaseService(
    { requestTimeoutMs: 1000, streamProposalsMax: 10, rangeReadBytesMax: options.rangeBytesMax },
    { access, clock, meters, rangeBudget },
  );
  return {
    service,
    leases,
    node,
    machine,
    clock,
    metrics,
    keyBudget,
    rangeBudget,
    longRangeBudget,
    reclaims,
    fatalErrors,
  };
}
