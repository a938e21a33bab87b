import { createNodeLeases } from "../../api/lease/node-leases.ts";
import { SNAPSHOT_CHUNK_BYTES, snapshotFile } from "../../api/maintenance/snapshot-file.ts";
import {
  FORMAT_VERSION_CHECKPOINTS,
  FORMAT_VERSION_VALUES_ONCE,
} from "../../model/format-versions.ts";
import { whyNotContinued } from "../../model/saved-machine.ts";
import type { RaftNode } from "../../node.ts";
import { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { hideSessionRows } from "../../state-machine/sessions/session-rows.ts";
import { SessionStateMachine } from "../../state-machine/sessions/session-state-machine.ts";
import type { GrpcTransport } from "../../transport/grpc-transport.ts";
import { FormatSwitch } from "../chores/format-switch.ts";
import { KeyCounter } from "../chores/key-counter.ts";
import { KvCompactor } from "../chores/kv-compactor.ts";
import { KvSweeper } from "../chores/kv-sweeper.ts";
import { createNodeHolds } from "../holds/node-holds.ts";
import { guardStateStore } from "../hosting/guarded-state-store.ts";
import { readCopies } from "../integrity/value-copies.ts";
import { shareRangeBytes } from "../memory/memory-plan.ts";
import {
  type AssignedOptions,
  type CreatedMachine,
  formatUsedBy,
  type HostedMachine,
  type MachineDependencies,
  type MachineKind,
} from "./machine-kind.ts";

/** The built-in key-value store, which serves the etcd API. */
export const KV_KIND: MachineKind = {
  hasKeys: true,
  hasValueFiles: true,
  // Higher versions mark a volume as that of a custom state machine (see `isKvFormat`).
  baseFormatVersion: FORMAT_VERSION_CHECKPOINTS,
  raised: "revision",
  carriesAccess: true,
  load: async () => undefined,
  watchCommands: async () => undefined,
  createMemberAuth: () => undefined,
  whyUnfit: async (restored) => whyNotContinued(restored?.machine ?? null, null),
  create: async (options, dependencies) => create(options, dependencies),
  async snapshot({ store, header, signal }, save) {
    const machine = new KvStateMachine({}, { store: hideSessionRows(store) });
    const { chunks, revision } = machine.openSnapshot({
      chunkBytesMax: SNAPSHOT_CHUNK_BYTES,
      signal,
      reader: { kind: "client" },
    });
    return await save(snapshotFile({ ...header, revision }, chunks));
  },
};

function create(options: AssignedOptions, dependencies: MachineDependencies): CreatedMachine {
  const { storage, memory, repairs, failed, sessionMetrics: metrics } = dependencies;
  let isServing = false;
  const store = guardStateStore({ storage, isServing: () => isServing, failed });
  const { rangeAnswerBytesMax } = shareRangeBytes({
    rangeBytes: memory.rangeBytes,
    requestBytesMax: options.limits.requestBytesMax,
  });
  const kv = new KvStateMachine(
    {
      cacheBytesMax: memory.recordCacheBytes,
      rangeBytesMax: rangeAnswerBytesMax,
      mayStoreOnce: () => formatUsedBy(storage) >= FORMAT_VERSION_VALUES_ONCE,
    },
    { store: hideSessionRows(store), repairs },
  );
  const stateMachine = new SessionStateMachine({}, { store, inner: kv, metrics });
  isServing = true;
  return {
    stateMachine,
    rulesVersions: null,
    guards: {},
    start: async (parts) =>
      start(options, { ...dependencies, ...parts, machine: kv, stateMachine }),
  };
}

function start(
  options: AssignedOptions,
  parts: MachineDependencies & {
    readonly node: RaftNode;
    readonly transport: GrpcTransport;
    readonly machine: KvStateMachine;
    readonly stateMachine: SessionStateMachine;
  },
): HostedMachine {
  const { node, machine, stateMachine, storage, clock, logger, failed } = parts;
  const { identity, dataDir, newFormatsAfterMs: delayMs } = options;
  const holds = createNodeHolds({ ...identity, dataDir }, parts);
  const common = { node, machine, clock, logger };
  const chores = [
    new KvCompactor({
      ...common,
      bounds: parts.historyBounds,
      readers: holds.wait,
      cut: holds.cut,
      times: holds.times,
      formatVersion: () => formatUsedBy(storage),
    }),
    new KvSweeper({ ...common, readers: holds.wait }),
    new FormatSwitch({ version: KV_KIND.baseFormatVersion, delayMs }, common),
    new KeyCounter({
      machine,
      isStateMissing: () => storage.isStateMissing?.() === true,
      clock,
      failed,
    }),
  ];
  const leases = createNodeLeases(
    {
      clusterId: identity.clusterId,
      electionTimeoutMs: options.electionTicks * options.tickMs,
      leasesMax: parts.memory.leasesMax,
      proposalBytesMax: options.limits.requestBytesMax,
    },
    parts,
  );
  return {
    served: { stateMachine, kv: machine, leases, holds: holds.shared, application: null },
    shown: { holds },
    isHashExact: true,
    readCopies: (wanted) => readCopies(wanted, { storage, kv: machine }),
    whileRunning: () => undefined,
    [Symbol.dispose]() {
      for (const part of [leases, holds.shared, holds.cut, ...chores]) {
        part[Symbol.dispose]();
      }
    },
  };
}
