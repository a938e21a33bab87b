import { Buffer } from "node:buffer";
import { MemberAuth } from "../../api/auth/member-auth.ts";
import { snapshotFile } from "../../api/maintenance/snapshot-file.ts";
import type { ApplicationPort } from "../../api/node-access.ts";
import { PASSIVE_APPLY_WATCH } from "../../core/apply-watch.ts";
import type { RaftNodeDependencies } from "../../core/node-dependencies.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { FORMAT_VERSION_GUARDS } from "../../model/format-versions.ts";
import type { RowInspection } from "../../state-machine/row-inspection.ts";
import { encodeOpenSession } from "../../state-machine/sessions/session-envelope.ts";
import { SessionStateMachine } from "../../state-machine/sessions/session-state-machine.ts";
import type { RulesVersions, StateMachine, StateStore } from "../../state-machine/types.ts";
import { assert } from "../../utils/assert.ts";
import { toError } from "../../utils/thrown.ts";
import { createApplicationParts } from "../chores/application-parts.ts";
import { codeHashOf } from "../hosting/code-hash.ts";
import { guardStateStore } from "../hosting/guarded-state-store.ts";
import { createBackupSource } from "../hosting/machine-backups.ts";
import { createObserver } from "../hosting/machine-observer.ts";
import { announcedVersion } from "../hosting/rules-choice.ts";
import { importStateMachine } from "../hosting/state-machine-module.ts";
import {
  createCustomMachine,
  type CustomChoice,
  whyWrongMachine,
  withTrialMachine,
} from "../hosting/trial-machine.ts";
import { TrialQueue } from "../hosting/trial-queue.ts";
import { raiseIndex } from "../identity/index-raise.ts";
import { installOwnStore, whyOwnStoreUnfit } from "../identity/own-store.ts";
import { switchRestored } from "../identity/restored-rules.ts";
import { StoredAuthMode } from "../identity/stored-auth-mode.ts";
import { ConfigurationError } from "../process-outcome.ts";
import {
  type AssignedOptions,
  type CreatedMachine,
  formatUsedBy,
  type HostedMachine,
  type MachineDependencies,
  type MachineKind,
} from "./machine-kind.ts";

const OPEN_SESSION: Uint8Array = encodeOpenSession();

/** A state machine from a user's module, or from the program that embeds the member. */
export function customKind(choice: CustomChoice): MachineKind {
  return {
    hasKeys: false,
    hasValueFiles: false,
    baseFormatVersion: FORMAT_VERSION_GUARDS,
    raised: "index",
    carriesAccess: false,
    async load() {
      if (choice.kind === "module") {
        await importStateMachine(choice);
        await codeHashOf(choice);
      }
    },
    async watchCommands(options, parts) {
      const { CommandWatch } = await import("../poison/command-watch.ts");
      return new CommandWatch(options, parts);
    },
    createMemberAuth(options, { adminToken, logger }) {
      const setting = new StoredAuthMode(options, { logger });
      return new MemberAuth({ setting, adminToken, wallMs: Date.now });
    },
    async whyUnfit(restored, { store, dataDir, signal }) {
      const wrong = await whyWrongMachine(restored?.machine ?? null, choice);
      return wrong !== null || restored === null
        ? wrong
        : await withTrialMachine(choice, store, (machine) =>
            whyOwnStoreUnfit(machine, { dataDir, restored, signal }),
          );
    },
    foundingRows: (store, index, limits) =>
      withTrialMachine(choice, store, (machine) => switchRestored(machine, index, limits)),
    create: (options, dependencies) => create({ ...options, choice }, dependencies),
    snapshot: ({ store, header, signal }, save) =>
      withTrialMachine(choice, store, async (machine) => {
        const source = createBackupSource(choice, { node: NO_NODE, store, machine });
        await using backup = await source.open(signal);
        const facts = { ...header, revision: backup.index, stateMachine: source.describe() };
        return await save(snapshotFile(facts, backup.chunks));
      }),
  };
}

type CustomOptions = AssignedOptions & { readonly choice: CustomChoice };

interface CustomParts extends MachineDependencies {
  readonly store: StateStore;
  readonly stateMachine: StateMachine;
  readonly rulesVersions: RulesVersions | null;
  /** This is null unless the machine keeps its state in rows of JSON. */
  readonly rows: RowInspection | null;
}

async function create(
  options: CustomOptions,
  dependencies: MachineDependencies,
): Promise<CreatedMachine> {
  const { choice, dataDir } = options;
  const { storage, logger, sessionMetrics: metrics } = dependencies;
  let isServing = false;
  let readFailure: Error | null = null;
  const store = guardStateStore({
    storage,
    isServing: () => isServing,
    failed: (error) => {
      readFailure ??= toError(error);
      dependencies.failed(error);
    },
  });
  const inner = await createCustomMachine(choice, { store, logger });
  const hasSessions = inner.keepsOwnStore !== true;
  if (hasSessions) {
    checkStoreKept(inner, {
      store,
      name: choice.kind === "module" ? choice.path : "of this program",
    });
  }
  const stateMachine = hasSessions ? new SessionStateMachine({}, { store, inner, metrics }) : inner;
  const rulesVersions = inner.rulesVersions ?? null;
  rulesVersions?.check?.();
  const rows = hasSessions && rulesVersions !== null ? (inner.rowInspection ?? null) : null;
  isServing = true;
  const guards = {
    applyWatch: dependencies.applyWatch ?? PASSIVE_APPLY_WATCH,
    // Once a read from the store has failed, the state may be wrong, because the user's code may
    // have caught the error and treated the row as missing.
    whyUntrusted: () => readFailure,
  };
  await installOwnStore(dataDir, { machine: stateMachine, storage });
  await raiseIndex(dataDir, { ...guards, machine: stateMachine, storage, logger });
  const parts = { ...dependencies, store, stateMachine, rulesVersions, rows };
  // The application needs the node, which is created with this function.
  let application: ApplicationPort | null = null;
  const prepareProposal: RaftNodeDependencies["prepareProposal"] = (data, call) => {
    assert(application !== null, "nothing is proposed before the machine has started");
    const anonymous = { ...call, caller: null };
    return hasSessions && Buffer.compare(data, OPEN_SESSION) === 0
      ? application.openSession(anonymous)
      : application.prepare(data, anonymous);
  };
  return {
    stateMachine,
    rulesVersions,
    guards: { ...guards, prepareProposal },
    async start(hosts) {
      const hosted = await start(options, parts, hosts);
      ({ application } = hosted.served);
      return hosted;
    },
  };
}

async function start(
  options: CustomOptions,
  parts: CustomParts,
  { node, transport }: Parameters<CreatedMachine["start"]>[0],
): Promise<HostedMachine> {
  const { store, storage, stateMachine, rulesVersions, rows, clock, logger } = parts;
  const keepsOwnStore = stateMachine.keepsOwnStore === true;
  const observer = await createObserver(options, {
    ...parts,
    addressOf: (nodeId) => transport.reachedAddressOf(nodeId),
  });
  const trials =
    rows?.trials && stateMachine instanceof SessionStateMachine
      ? new TrialQueue(
          {
            electionTimeoutMs: options.electionTicks * options.tickMs,
            commandTimeoutSeconds: options.commandTimeoutSeconds,
          },
          {
            trials: rows.trials,
            newCommandIn: (proposal) => stateMachine.newCommandIn(proposal),
            refused: (verdict) => parts.callMetrics.countRefusal(verdict),
            watch: parts.applyWatch?.queries,
            clock,
            logger,
          },
        )
      : undefined;
  const { application, chores } = createApplicationParts(
    { ...options, keepsOwnStore },
    {
      node,
      rows,
      rules: rulesVersions,
      formatUsed: () => formatUsedBy(storage),
      ...(rulesVersions && { announced: announcedVersion(rulesVersions, options) }),
      knownBy: (nodeId) => transport.rulesVersionOf(nodeId),
      rulesLimit: parts.rulesLimit,
      wallMs: () => observer.exchange.wallMs(),
      trials,
      queryWatch: parts.applyWatch?.queries,
      clock,
      logger,
    },
  );
  const counting = rows?.administration && parts.callMetrics.observe(rows.administration, node);
  const machine = { keepsOwnStore, rulesVersions, rowInspection: rows };
  const backups = createBackupSource(options.choice, { node, store, machine });
  return {
    served: { stateMachine, kv: null, leases: null, application, backups },
    shown: { observer },
    isHashExact: false,
    readCopies: () => {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, "this node has no value files");
    },
    whileRunning: () => observer.exchange.start(),
    [Symbol.dispose]() {
      counting?.[Symbol.dispose]();
      trials?.[Symbol.dispose]();
      for (const chore of chores) {
        chore[Symbol.dispose]();
      }
    },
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

/** Only a state machine with its own store is saved through its node. */
const NO_NODE = {
  openSnapshot: () =>
    Promise.reject(
      new ConfigurationError("the state machine keeps its own store, which is not on this volume"),
    ),
};
