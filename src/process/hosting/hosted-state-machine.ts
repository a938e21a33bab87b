import { KvStateMachine, type ValueRepairs } from "../../state-machine/kv/kv-state-machine.ts";
import type { RowInspection } from "../../state-machine/row-inspection.ts";
import { hideSessionRows } from "../../state-machine/sessions/session-rows.ts";
import type { SessionMetrics } from "../../state-machine/sessions/session-metrics.ts";
import { SessionStateMachine } from "../../state-machine/sessions/session-state-machine.ts";
import type { RulesVersions, StateMachine, StateStore } from "../../state-machine/types.ts";
import { FORMAT_VERSION_VALUES_ONCE } from "../../model/format-versions.ts";
import type { Logger } from "../../utils/logger.ts";
import { type MemoryPlan, shareRangeBytes } from "../memory/memory-plan.ts";
import type { NodeProcessOptions } from "../options.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { createStateMachine, loadStateMachine } from "./state-machine-module.ts";

export interface HostedStateMachine {
  /**
   * The state machine that the node applies entries to. It is the configured one, wrapped in a
   * layer that deduplicates retried commands (client sessions) unless it keeps its own store.
   */
  readonly stateMachine: StateMachine;
  /** The built-in key-value state machine, or null if the node runs a custom one. */
  readonly kv: KvStateMachine | null;
  /** The versions of the user's state machine code, or null if that code is not versioned. */
  readonly rulesVersions: RulesVersions | null;
  /** This is null unless the machine keeps its state in rows of JSON. */
  readonly rows: RowInspection | null;
}

/**
 * Creates the state machine that the options choose.
 *
 * @throws ConfigurationError if a module cannot be used, and whatever the machine throws while it
 * reads the rows of the store.
 */
export async function createHostedStateMachine(
  options: Pick<NodeProcessOptions, "stateMachine"> & {
    readonly limits: Pick<NodeProcessOptions["limits"], "requestBytesMax">;
  },
  dependencies: {
    readonly store: StateStore;
    readonly memory: Pick<MemoryPlan, "recordCacheBytes" | "rangeBytes">;
    /** Returns the newest storage format version that the cluster uses. */
    readonly formatUsed: () => number;
    /** Returns true unless every member is known to load only the values that it needs. */
    readonly hasOlderMembers?: () => boolean;
    readonly sessionMetrics: SessionMetrics;
    readonly repairs?: ValueRepairs | null;
    readonly logger?: Logger;
  },
): Promise<HostedStateMachine> {
  const { store, memory, formatUsed, sessionMetrics: metrics, logger } = dependencies;
  const choice = options.stateMachine;
  const own = hideSessionRows(store);
  if (choice.kind === "kv") {
    const { rangeAnswerBytesMax } = shareRangeBytes({
      rangeBytes: memory.rangeBytes,
      requestBytesMax: options.limits.requestBytesMax,
    });
    const kv = new KvStateMachine(
      {
        cacheBytesMax: memory.recordCacheBytes,
        rangeBytesMax: rangeAnswerBytesMax,
        mayStoreOnce: () => formatUsed() >= FORMAT_VERSION_VALUES_ONCE,
        hasOlderMembers: dependencies.hasOlderMembers ?? (() => false),
      },
      { store: own, repairs: dependencies.repairs ?? null },
    );
    const stateMachine = new SessionStateMachine({}, { store, inner: kv, metrics });
    return { stateMachine, kv, rulesVersions: null, rows: null };
  }
  const given = { store: own, ...(logger === undefined ? {} : { logger }) };
  const inner =
    choice.kind === "module"
      ? await loadStateMachine(choice, given)
      : await createStateMachine(choice.create, { ...given, options: {}, name: "this program" });
  const rulesVersions = inner.rulesVersions ?? null;
  if (inner.keepsOwnStore === true) {
    return { stateMachine: inner, kv: null, rulesVersions, rows: null };
  }
  const name = choice.kind === "module" ? choice.path : "of this program";
  checkStoreKept(inner, { store, name });
  const stateMachine = new SessionStateMachine({}, { store, inner, metrics });
  return {
    stateMachine,
    kv: null,
    rulesVersions,
    rows: (rulesVersions && inner.rowInspection) ?? null,
  };
}

/**
 * Throws a ConfigurationError if a custom state machine reports a different applied index than the
 * store that the node gave it. Such a state machine must be keeping its data in a store of its own,
 * which it has to declare with `keepsOwnStore: true`.
 */
function checkStoreKept(
  machine: StateMachine,
  { store, name }: { readonly store: StateStore; readonly name: string },
): void {
  const view = store.view();
  view.close();
  if (machine.appliedIndex() !== view.appliedIndex) {
    throw new ConfigurationError(
      `the state machine ${name} is at index ${machine.appliedIndex()} and the store that it was given at ${view.appliedIndex}: a machine with a store of its own must have keepsOwnStore: true`,
    );
  }
}
