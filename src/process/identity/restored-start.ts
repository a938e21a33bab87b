import type { CarriedAccess } from "../../api/process-control.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { AuthMode } from "../../state-machine/kv/commands/auth-change.ts";
import type { StateStore } from "../../state-machine/types.ts";
import type { IdentityAssignment, Storage } from "../../storage/types.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { AccessCarrier, accessFileIn } from "./carried-access.ts";
import { type IdentityStep, whyNotStartRestored } from "./identity-checks.ts";
import { readRestoredMachine, type RestoredMachine } from "./restored-machine.ts";
import type { FoundingRows, OwnerLimits } from "./restored-rules.ts";

type Initial = IdentityAssignment["initial"];

export interface Beginning {
  readonly name: IdentityStep;
  readonly initial: Initial;
  /** The authentication mode that Bootstrap has asked for, if any. */
  readonly authMode: AuthMode | null;
}

/** The status has to stay small, whatever a state machine throws. */
const REFUSAL_LENGTH_MAX = 1000;

/** The part of the decision that depends on the kind of state machine. */
export interface RestoreCheck {
  /**
   * True if the state has users and fences, which a restore in place takes from the old cluster.
   */
  readonly carriesAccess: boolean;
  /**
   * Returns why the state machine cannot continue from the restored volume, or null if it can.
   * `restored` is null for a backup of the key-value store.
   */
  whyUnfit(
    restored: RestoredMachine | null,
    volume: { readonly store: StateStore; readonly dataDir: string; readonly signal: AbortSignal },
  ): Promise<string | null>;
  /** Returns what must change in the restored rows, which end at `index`, as the cluster begins. */
  foundingRows?(store: StateStore, index: number, limits: OwnerLimits): Promise<FoundingRows>;
}

/**
 * Decides whether and how a cluster begins on a volume that was filled from a backup. The restore
 * runs without the state machine's module, so the node is the first to know whether the two fit.
 */
export class RestoredStart {
  readonly #dataDir: string;
  readonly #kind: RestoreCheck;
  readonly #storage: Storage;
  readonly #logger: Logger;
  readonly #stopping = new AbortController();
  readonly #carrier: AccessCarrier;
  #restored: RestoredMachine | null = null;
  #isChecking: boolean;
  #refusal: string | null = null;

  constructor(
    options: { readonly dataDir: string },
    { storage, logger, kind }: { storage: Storage; logger: Logger; kind: RestoreCheck },
  ) {
    this.#dataDir = options.dataDir;
    this.#kind = kind;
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
    return isWaiting && this.#kind.carriesAccess ? this.#carrier : null;
  }

  /** @throws RpcError FAILED_PRECONDITION unless the volume waits for a cluster to begin. */
  async carry(access: CarriedAccess): Promise<void> {
    if (this.carrier === null) {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, "a cluster has begun on this volume");
    }
    await this.carrier.carry(access);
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
   * machine uses log indexes as ids, so its log continues after that of the backup. The key-value
   * store begins with an authentication mode that is at least `floor`.
   *
   * @throws RpcError FAILED_PRECONDITION if the volume was restored and must not be used this way.
   */
  async begin(
    { name, initial }: Beginning,
    floor: AuthMode,
    limits: OwnerLimits,
  ): Promise<Initial> {
    const isFilled = this.#storage.isFilled?.() === true;
    const voters = initial?.metadata.confState.voters.length ?? 0;
    const facts = { misfit: this.#refusal, isShared: this.#restored !== null && voters > 1 };
    const refusal = isFilled ? whyNotStartRestored(name, facts) : null;
    if (refusal !== null) {
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, refusal);
    }
    if (initial !== null && this.#kind.carriesAccess) {
      // These rows are in no log entry. Later members get them with their first snapshot.
      return { ...initial, rows: this.#carrier.rowsFor(floor, { isFilled }) };
    }
    if (initial === null || this.#restored === null) {
      return initial;
    }
    const { index } = this.#restored;
    const store = { view: () => this.#storage.stateView() };
    const rows = await this.#kind.foundingRows?.(store, index, limits);
    return {
      ...(rows === undefined ? {} : { rows }),
      metadata: { ...initial.metadata, index },
      memberBook: { ...initial.memberBook, configurationIndex: index },
    };
  }

  async #whyUnfit(): Promise<string | null> {
    const dataDir = this.#dataDir;
    this.#restored = readRestoredMachine(dataDir);
    if (this.#kind.carriesAccess) {
      await this.#carrier.load();
    }
    const store = { view: () => this.#storage.stateView() };
    const { signal } = this.#stopping;
    return await this.#kind.whyUnfit(this.#restored, { store, dataDir, signal });
  }
}
