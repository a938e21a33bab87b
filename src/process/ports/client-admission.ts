import { isApplyingRecovery } from "../../core/members/cluster-recovery.ts";
import type { Storage } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { Ports } from "./ports.ts";

const RECOVERY_POLL_MS = 5;

interface Dependencies {
  readonly ports: Pick<Ports, "admitClients" | "refuseClients">;
  readonly storage: Pick<Storage, "memberBook" | "appliedIndex">;
  /** Returns true if the node is a member of its cluster, and is fit to serve. */
  readonly canServe: () => boolean;
  readonly isEnding: () => boolean;
  readonly opening: () => void;
  readonly failed: (error: unknown) => void;
  readonly clock: Pick<Clock, "after">;
  readonly logger: Logger;
}

/** Keeps the client port open exactly while the node can serve. */
export class ClientAdmission {
  readonly #dependencies: Dependencies;
  #isOpen = false;
  /** Settles when the most recent opening or closing of the client port is complete. */
  #change: Promise<void> = Promise.resolve();
  #recoveryTimer: Disposable | null = null;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Opens or closes the port, and resolves when that is done. Rejects with a ListenError, which is
   * fatal, if another program has taken the port.
   */
  follow(): Promise<void> {
    const { ports, canServe, isEnding, opening, failed, logger } = this.#dependencies;
    if (isEnding()) {
      return this.#change;
    }
    const isMember = canServe() && !this.#waitsForRecovery();
    if (isMember !== this.#isOpen) {
      this.#isOpen = isMember;
      if (isMember) {
        logger.info("the client port opens: this node is a member of its cluster");
        opening();
      } else {
        logger.info("the client port closes: this node is no longer a member that can serve");
      }
      this.#change = isMember ? ports.admitClients() : ports.refuseClients();
      this.#change.catch(failed);
    }
    return this.#change;
  }

  /**
   * Returns true while clients must wait for a recovery to raise the revision. It then looks again
   * soon, so that the client port opens as soon as the member is ready.
   */
  #waitsForRecovery(): boolean {
    const { storage, clock } = this.#dependencies;
    const isWaiting = isApplyingRecovery(storage);
    if (isWaiting && this.#recoveryTimer === null) {
      this.#recoveryTimer = clock.after(RECOVERY_POLL_MS, () => {
        this.#recoveryTimer = null;
        void this.follow();
      });
    }
    return isWaiting;
  }
}
