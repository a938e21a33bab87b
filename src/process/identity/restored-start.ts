import { INITIAL_SNAPSHOT_INDEX } from "../../core/members/initial-cluster-state.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { StateMachine, StateStage } from "../../state-machine/types.ts";
import type { IdentityAssignment, Storage } from "../../storage/types.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { whyWrongMachine, withTrialMachine } from "../hosting/trial-machine.ts";
import type { NodeProcessOptions } from "../options.ts";
import { AccessCarrier, accessFileIn } from "./carried-access.ts";
import { type IdentityStep, whyNotStartRestored } from "./identity-checks.ts";
import {
  checkedOwnChunks,
  hasOwnChunks,
  readRestoredMachine,
  removeOwnChunks,
  type RestoredMachine,
} from "./restored-machine.ts";

type Options = Pick<NodeProcessOptions, "dataDir" | "stateMachine">;
type Initial = IdentityAssignment["initial"];

/** The status has to stay small, whatever a state machine throws. */
const REFUSAL_LENGTH_MAX = 1000;

/** A state machine with its own store has nothing to write to the node's store. */
const NO_STAGE: StateStage = {
  write: async (writes) => {
    if (writes.length > 0) {
      throw new RangeError("a state machine with keepsOwnStore must not stage rows for a restore");
    }
  },
};

/**
 * Decides whether and how a cluster begins on a volume that was filled from a backup. The restore
 * runs without the state machine's module, so the node is the first to know whether the two fit.
 */
export class RestoredStart {
  readonly #options: Options;
  readonly #storage: Storage;
  readonly #logger: Logger;
  readonly #stopping = new AbortController();
  readonly #carrier: AccessCarrier;
  #restored: RestoredMachine | null = null;
  #isChecking: boolean;
  #refusal: string | null = null;

  constructor(options: Options, { storage, logger }: { storage: Storage; logger: Logger }) {
    this.#options = options;
    this.#storage = storage;
    this.#logger = logger;
    this.#carrier = new AccessCarrier({ storage, file: accessFileIn(options.dataDir) });
    this.#isChecking = storage.isFilled?.() === true;
  }

  get isChecking(): boolean {
    return this.#isChecking;
  }

  get isFit(): boolean {
    return !this.#isChecking && this.#refusal === null;
  }

  /** Why this node cannot begin a cluster with the restored volume, or null. */
  get refusal(): string | null {
    return this.#refusal;
  }

  /** It is null unless a cluster with the key-value store can begin on a restored volume. */
  get carrier(): AccessCarrier | null {
    const isWaiting = this.#storage.isFilled?.() === true && this.isFit;
    return isWaiting && this.#options.stateMachine.kind === "kv" ? this.#carrier : null;
  }

  /** Tries the state machine on a restored volume, and changes nothing. It never rejects. */
  async check(): Promise<void> {
    if (!this.#isChecking) {
      return;
    }
    const refusal = await this.#whyUnfit().catch(
      (error: unknown) => `the state machine cannot read the backup: ${errorText(error)}`,
    );
    this.#refusal = refusal?.slice(0, REFUSAL_LENGTH_MAX) ?? null;
    this.#isChecking = false;
    if (refusal !== null && !this.#stopping.signal.aborted) {
      this.#logger.error("no cluster can begin with the restored volume", { refusal });
    }
  }

  stop(): void {
    this.#stopping.abort(new Error("the node is stopping"));
  }

  /**
   * Returns the state with which the node begins. Call it only after `check`. A custom state
   * machine uses log indexes as ids, so its log continues after that of the backup.
   *
   * @throws RpcError FAILED_PRECONDITION if the volume was restored and must not be used this way.
   */
  begin(step: { readonly name: IdentityStep; readonly initial: Initial }): Initial {
    const { name, initial } = step;
    if (this.#storage.isFilled?.() !== true) {
      return initial;
    }
    const voters = initial?.metadata.confState.voters.length ?? 0;
    const refusal = whyNotStartRestored(name, {
      misfit: this.#refusal,
      isShared: this.#restored !== null && voters > 1,
    });
    if (refusal !== null) {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, refusal);
    }
    if (initial === null || this.#restored === null) {
      const { rows } = this.#carrier;
      return initial === null || rows === null ? initial : { ...initial, rows };
    }
    const { index } = this.#restored;
    // The store adds the format version of the backup, so that a downgrade stays possible.
    const { formatVersion: _ofNewClusters, ...book } = initial.memberBook;
    return {
      metadata: { ...initial.metadata, index },
      memberBook: { ...book, configurationIndex: index },
    };
  }

  async #whyUnfit(): Promise<string | null> {
    const { dataDir, stateMachine: choice } = this.#options;
    const restored = readRestoredMachine(dataDir);
    this.#restored = restored;
    const wrong = await whyWrongMachine(restored?.machine ?? null, choice);
    if (wrong !== null || restored === null || choice.kind === "kv") {
      await this.#carrier.load();
      return wrong;
    }
    const store = { view: () => this.#storage.stateView() };
    return await withTrialMachine(choice, store, async (machine) => {
      if (machine.keepsOwnStore !== true) {
        return null;
      }
      if (machine.appliedIndex() > INITIAL_SNAPSHOT_INDEX) {
        return `the state machine's own store already has data up to index ${machine.appliedIndex()}, and a restore never overwrites data`;
      }
      await stageOwnChunks(machine, { dataDir, restored, signal: this.#stopping.signal });
      return null;
    });
  }
}

async function stageOwnChunks(
  machine: StateMachine,
  from: { dataDir: string; restored: RestoredMachine; signal: AbortSignal },
): Promise<void> {
  const chunks = await checkedOwnChunks(from.dataDir, from.restored, from.signal);
  try {
    await machine.applySnapshot(chunks, NO_STAGE);
  } finally {
    await chunks.return();
  }
}

/**
 * Hands a restored snapshot to a state machine with its own store, before the node runs. The file
 * stays until the machine reports that state as durable, so a crash only repeats this step.
 */
export async function installOwnStore(
  dataDir: string,
  { machine, storage }: { readonly machine: StateMachine; readonly storage: Storage },
): Promise<void> {
  const restored = hasOwnChunks(dataDir) ? readRestoredMachine(dataDir) : null;
  if (restored === null || machine.keepsOwnStore !== true) {
    return;
  }
  const { index } = restored;
  if (machine.appliedIndex() < index && storage.firstIndex() === index + 1) {
    await stageOwnChunks(machine, { dataDir, restored, signal: new AbortController().signal });
    machine.installed(index);
  }
  if (machine.appliedIndex() >= index) {
    await removeOwnChunks(dataDir);
  }
}
